import Cluster
import Environment
import Gateway
import Links
package import Payments
package import Primitives
package import Records

/// Money that a processor has paid to a merchant's own account, where no control reaches it.
package struct OwnAccountSales: Sendable {
    package let link: String
    package let isLive: Bool
    package let since: Timestamp
    /// Captured less refunded, by currency.
    package let amounts: [Money]
}

/// Keeps the default controls, and finds the money that a hold does not stop.
package actor ControlStore: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// Processors pay out within a month, so that older money has left them too.
    private static let ownSalesDayCount: Int64 = 30
    /// Of 100 payments: some seconds, where the leader is in another region.
    private static let pageCountMax = 20

    /// A node that keeps the cluster from having controls.
    package var olderNode: String? { cluster.obstacle(to: .merchantControls) }

    /// Nil when the operators' shard does not answer.
    package func defaults() async -> MerchantControls? {
        guard cluster.version.supports(.merchantControls) else { return MerchantControls() }
        let reply = await router.ask(
            .record(ControlDefaults.self, ControlDefaults.id.stem),
            by: MerchantAsker(merchant: .operators, isLive: false), deadline: deadline)
        guard case .success(let stored) = reply else { return nil }
        return (stored ?? ControlDefaults()).controls
    }

    /// False when the change was not confirmed.
    package func changeDefault(_ change: ControlChange, by maker: Maker) async -> Bool {
        // The files' present merchants are not new, also if their accounts are still to be made.
        for one in node.fileAccounts {
            guard case .success = await MerchantAccounts(node).account(one.merchant) else { break }
        }
        let reply = await node.perform(.edit(.changeDefault(change)), of: .operators, by: maker)
        return reply.record != nil
    }

    /// The command that makes the account of a merchant of the files. Nil while the defaults are
    /// not known.
    func adoption(of settings: AccountSettings, keys: [APIKeyDraft]) async -> AccountCommand? {
        // A node that has just started may not know yet that the cluster has controls.
        if !cluster.version.supports(.merchantControls), await !cluster.confirmsVersion() {
            return nil
        }
        guard let controls = await defaults()?.all else { return nil }
        if controls.isEmpty { return .adopt(settings, keys: keys) }
        return .adoptUnder(controls, settings, keys: keys)
    }

    /// The payouts that a hold names, as far as they are still stored. Nil when the shard does not
    /// answer.
    package func begunOrders(of account: Account) async -> [Payout]? {
        var rest = account.controls.begun.named.map { RecordID(.payout, $0.stem) }[...]
        var found: [Payout] = []
        while !rest.isEmpty {
            let reply = await router.ask(
                .records(ofBothModes: Array(rest.prefix(ConsoleQuery.recordCountMax))),
                by: MerchantAsker(merchant: account.id, isLive: false), deadline: deadline)
            guard case .success(let records) = reply else { return nil }
            found += records.compactMap { Payout(record: $0) }
            rest = rest.dropFirst(ConsoleQuery.recordCountMax)
        }
        return found
    }

    /// One entry for each link at which the merchant has, or lately had, its own account. The
    /// ledger lacks this money, so the payments are read. Nil when the shard does not answer.
    package func ownAccountSales(of owner: MerchantMode) async -> [OwnAccountSales]? {
        let links = node.webLinks.values.map(\.options)
            .filter { $0.payee == .merchant && $0.isLive == owner.isLive }.map(\.name)
        guard !links.isEmpty else { return [] }
        var sums: [String: [Currency: Int64]] = [:]
        for link in links
        where node.credentials.credential(of: link, merchant: owner.merchant) != nil {
            sums[link] = [:]
        }
        var since = CivilDay(now).advanced(by: -Self.ownSalesDayCount).start
        var cursor: PaymentPage.Cursor?
        for number in 1...Self.pageCountMax {
            let reply = await router.ask(
                .payments(PaymentPage(limit: 100, cursor: cursor, createdFrom: since.seconds)),
                by: MerchantAsker(merchant: owner.merchant, isLive: owner.isLive),
                deadline: deadline)
            guard case .success(let (payments, hasMore)?) = reply else { return nil }
            for payment in payments where payment.isPaidToMerchant {
                let link = payment.attempts[payment.attempts.count - 1].trace.link
                sums[link, default: [:]][payment.terms.amount.currency, default: 0] +=
                    payment.amountReceived - payment.amountRefunded
            }
            guard hasMore, let oldest = payments.last else { break }
            cursor = .after(oldest.id)
            if number == Self.pageCountMax { since = oldest.created }
        }
        return sums.sorted { $0.key < $1.key }.map { link, amounts in
            OwnAccountSales(
                link: link, isLive: owner.isLive, since: since,
                amounts: amounts.filter { $0.value != 0 }.sorted { $0.key < $1.key }
                    .map { Money(minorUnits: $0.value, currency: $0.key) })
        }
    }
}

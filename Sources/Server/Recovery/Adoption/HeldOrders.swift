import Clearing
import Cluster
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

/// Finds the `HeldOrder`s of a closed shard. Loop only.
struct HeldOrders {
    let shard: ShardGateway
    /// The sources whose journals or lists were adopted.
    var covered: Set<String> = []

    /// The rows of one entry.
    private var rowCountMax: Int { shard.options.bounds.batch(256) }

    /// Commits their breaks, which keep them from being sent once the shard is open.
    func hold() async throws {
        let rows = await breaks().map(MoneyRow.break)
        for start in stride(from: 0, to: rows.count, by: rowCountMax) {
            try await shard.commit([.stored(Array(rows[start...].prefix(rowCountMax)))])
        }
    }

    func breaks() async -> [ClearingBreak] {
        guard let position = await shard.replica.replayPosition() else { return [] }
        var found: [ClearingBreak] = []
        for case .payment(let recorded) in await shard.replica.openAggregates(.payment) {
            found += breaks(of: recorded.payment, position)
        }
        for case .record(.money(.payout(let payout))) in await shard.replica.openAggregates(.payout)
        where payout.state == .pending {
            let terms = payout.terms
            found.append(
                report(
                    .payout(payout.id), of: terms.owner, over: terms.amount, at: terms.bank,
                    isLater: position.isLater(terms.created, isLive: terms.owner.isLive)))
        }
        return found
    }

    private func breaks(of payment: Payment, _ position: ReplayPosition) -> [ClearingBreak] {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        let (amount, cancelable) = (payment.terms.amount, payment.cancelableOrders)
        var found: [ClearingBreak] = []
        if cancelable.contains(.deferral(payment.id)), let link = linkOfDeferrals(of: owner) {
            found.append(
                report(.deferral(payment.id), of: owner, over: amount, at: link, isLater: false))
        }
        for refund in payment.unansweredRefunds.map({ payment.refunds[$0] }) {
            let order = HeldOrder.refund(payment.id, number: refund.number)
            let isLater = position.isLater(refund.created, isLive: payment.isLive)
            guard isLater || cancelable.contains(order) else { continue }
            let money = Money(minorUnits: refund.amount, currency: amount.currency)
            found.append(
                report(order, of: owner, over: money, at: refund.trace.link, isLater: isLater))
        }
        return found
    }

    /// The source of a deferral's break. Nil where it needs none: in test mode, if every link has
    /// given a journal, which only a simulated host has.
    private func linkOfDeferrals(of owner: MerchantMode) -> String? {
        let directory = shard.routing.directory
        let links = directory.allLinks.filter { $0.isLive == owner.isLive }.map(\.name)
        let journaled = covered.subtracting(directory.linksWithBooks.map(\.name))
        let isSimulated = !owner.isLive && !links.isEmpty && journaled.isSuperset(of: links)
        return isSimulated ? nil : links.first ?? "offline"
    }

    private func report(
        _ order: HeldOrder, of owner: MerchantMode, over amount: Money, at source: String,
        isLater: Bool
    ) -> ClearingBreak {
        let (name, subject) =
            switch order {
            case .refund(let id, _): ("refund", "\(id)")
            case .payout(let id): ("payout", "\(id)")
            case .deferral(let id): ("deferred payment", "\(id)")
            }
        let cause =
            isLater
            ? "was ordered after the restored moment, and is not known as sent"
            : "may have been canceled by \(owner.merchant) in the window of doubt"
        return ClearingBreak(
            id: order.breakID, kind: .unproven, source: source, subject: subject,
            detail: "a \(name) of \(amount.minorUnits) \(amount.currency.code) \(cause)",
            since: shard.clock.now(isLive: owner.isLive)
        ).with(.noted(amount), in: shard.host.clusterVersion)
    }
}

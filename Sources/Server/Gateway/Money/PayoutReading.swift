package import Cluster
package import Payments
import Primitives
import Records
import StateStore

extension Replica where Machine == GatewayMachine {
    /// - Parameters:
    ///   - hasBank: whether the gateway has a bank for this mode.
    ///   - isInDoubt: whether a restore holds its payouts.
    func heldFunds(of owner: MerchantMode, hasBank: Bool, isInDoubt: Bool) async -> [HeldFunds] {
        let (plan, isHeld) = await (plan(of: owner), holdsPayouts(of: owner.merchant))
        let stopped = isHeld || isInDoubt ? await pendingPayouts(of: owner) : []
        var held: [HeldFunds] = []
        for currency in await balance(of: owner).funds.map(\.currency) {
            let obstacle: HeldFunds.Reason? =
                if !hasBank {
                    .noBank
                } else if plan.account(for: currency) == nil {
                    .noBankAccount
                } else {
                    isHeld ? .review : isInDoubt ? .restore : nil
                }
            let books = LedgerBalances(await fetch(.books(owner, currency, in: group)))
            let waiting = stopped.reduce(0) { $0 + ($1.currency == currency ? $1.minorUnits : 0) }
            held += HeldFunds.all(
                in: books, currency, obstacle: obstacle,
                stopped: isHeld || obstacle == .restore ? waiting : 0)
        }
        return held
    }

    /// The amounts of those that have not left. A hold admits no new ones, so they are the newest.
    private func pendingPayouts(of owner: MerchantMode) async -> [Money] {
        let query = AggregateQuery(group: group, kind: .payout, owner: owner.listText, limit: 1000)
        return await list(query).compactMap { $0.record.flatMap { Payout(record: $0) } }
            .filter { $0.state == .pending }.map(\.terms.amount)
    }

    /// The scheduled payout that has paid each transaction; nil while none has.
    package func payouts(of ids: [BalanceTransactionID], _ owner: MerchantMode) async
        -> [PayoutMention?]
    {
        let keys = ids.map { AggregateKey(group: group, kind: .share, id: $0.description) }
        await prefetch(keys)
        var lines: [TransactionLine?] = []
        for key in keys {
            if case .money(.share(let line))? = await fetch(key) {
                lines.append(line)
            } else {
                lines.append(nil)
            }
        }
        var wanted = Set(lines.compactMap { $0?.list })
        // No payout has ended the open period: the search for it would read all later ones.
        for list in wanted.sorted() {
            guard let code = list.split(separator: ":").dropLast().last,
                let currency = Currency(code: String(code)),
                case .money(.purse(let purse))? = await fetch(
                    .purse(owner, currency, in: group))
            else { continue }
            wanted.remove(purse.list)
        }
        var found: [String: PayoutMention] = [:]
        // A payout is younger than its transactions; the day is for leaders with other clocks.
        var position = lines.compactMap { $0?.created.milliseconds }.min().map {
            ListPosition(created: $0 - CivilDay.milliseconds, id: "")
        }
        while let start = position, !wanted.isEmpty {
            let query = AggregateQuery(
                group: group, kind: .payout, owner: owner.listText, cursor: .before(start),
                limit: 100)
            let page = await list(query).compactMap { $0.record.flatMap { Payout(record: $0) } }
            for payout in page {
                guard let period = payout.terms.period else { continue }
                let currency = payout.terms.amount.currency
                let name = Purse(owner: owner, currency: currency, period: period).list
                if wanted.remove(name) != nil { found[name] = PayoutMention(payout) }
            }
            position = page.first.map {
                ListPosition(created: $0.terms.created.milliseconds, id: $0.id.stem.text)
            }
        }
        return lines.map { $0.flatMap { found[$0.list] } }
    }
}

package import Clearing
package import Cluster
package import Payments
package import Primitives
package import Records
import StateStore
import Topology

// Reads balances, payouts and files from a replica.
extension Replica where Machine == GatewayMachine {
    private func fetch(_ kind: AggregateKind, _ id: String) async -> GatewayAggregate? {
        await fetch(AggregateKey(group: group, kind: kind, id: id))
    }

    package func payout(_ id: PayoutID) async -> Payout? { await stored(id.stem) }
    package func file(_ id: FileID) async -> EvidenceFile? { await stored(id.stem) }

    package func plan(of owner: MerchantMode) async -> PayoutPlan {
        await stored(of: owner) ?? PayoutPlan(owner: owner)
    }

    package func cursor(of source: String) async -> ClearingCursor {
        guard case .money(.cursor(let cursor))? = await fetch(.cursor, source) else {
            return ClearingCursor(source: source)
        }
        return cursor
    }

    package func clearingBreak(_ id: String) async -> ClearingBreak? {
        guard case .money(.break(let found))? = await fetch(.clearingBreak, id) else { return nil }
        // A split may have left it behind.
        guard let slot = RowFate(.break(found)).slot else { return found }
        return await servedSlots()?.contains(slot) == true ? found : nil
    }

    /// The newest resolved breaks, or the oldest open ones. Those of overdue payments come in
    /// numbers, so they get only the room that the others leave.
    package func breaks(areOpen: Bool) async -> [ClearingBreak] {
        guard areOpen else { return await breaks(areOpen: false, at: nil) }
        let (all, countMax) = (await openBreaks(), ClearingBreak.listedCountMax)
        guard all.count > countMax else { return all }
        return (all.filter(PaymentWait.owns) + all.filter { !PaymentWait.owns($0) }).suffix(
            countMax)
    }

    /// All of them, the newest first.
    package func openBreaks() async -> [ClearingBreak] { await allBreaks(areOpen: true) }

    package func allBreaks(areOpen: Bool, since time: Timestamp? = nil) async -> [ClearingBreak] {
        var pages: [[ClearingBreak]] = []
        var position = time.map { ListPosition(created: $0.milliseconds, id: "") } ?? .first
        while true {
            let page = await breaks(areOpen: areOpen, at: .before(position))
            pages.append(page)
            guard page.count == ClearingBreak.listedCountMax, let newest = page.first else {
                return pages.reversed().flatMap { $0 }
            }
            position = ListPosition(created: newest.since.milliseconds, id: newest.id)
        }
    }

    private func breaks(areOpen: Bool, at cursor: ListCursor?) async -> [ClearingBreak] {
        let query = AggregateQuery(
            group: group, kind: .clearingBreak, owner: MoneyRow.breakList(isOpen: areOpen),
            cursor: cursor, limit: ClearingBreak.listedCountMax)
        return await list(query).compactMap {
            if case .money(.break(let found)) = $0 { found } else { nil }
        }
    }

    package func balance(of owner: MerchantMode) async -> Balance {
        let keys = Currency.all.map { AggregateKey.books(owner, $0, in: group) }
        await prefetch(keys)
        var funds: [Balance.Funds] = []
        for (currency, key) in zip(Currency.all, keys) {
            if let books = await fetch(key) {
                funds.append(Balance.Funds(LedgerBalances(books), in: currency))
            }
        }
        if funds.isEmpty, let terms = await account(owner.merchant)?.settings.settlement {
            funds = [Balance.Funds(LedgerBalances(), in: terms.defaultCurrency)]
        }
        return Balance(owner: owner, funds: funds)
    }

    /// Up to `count` pieces of a file; nil when one is missing.
    package func contents(of file: EvidenceFile, from first: Int, count: Int) async -> [UInt8]? {
        let keys = (0..<file.pieceCount).dropFirst(first).prefix(count).map {
            AggregateKey.piece($0, of: file.id, in: group)
        }
        await prefetch(keys)
        var bytes: [UInt8] = []
        for key in keys {
            guard case .money(.piece(_, _, let piece))? = await fetch(key), !piece.isEmpty else {
                return nil
            }
            bytes += piece
        }
        return bytes
    }

    package func transaction(_ id: BalanceTransactionID) async -> BalanceTransaction? {
        var source = await payment(PaymentID(stem: id.stem)).map(BalanceTransaction.Source.payment)
        if source == nil { source = await payout(PayoutID(stem: id.stem)).map { .payout($0) } }
        if source == nil, let found: Adjustment = await stored(id.stem) {
            source = .adjustment(found)
        }
        return source?.transactions.first { $0.id == id }
    }

    package func branding(of owner: MerchantMode) async -> Branding {
        await stored(of: owner) ?? Branding(owner: owner)
    }

    /// Nil also for a file that was removed after a restored moment.
    package func logo(of owner: MerchantMode) async -> EvidenceFile? {
        guard let id = await branding(of: owner).logo, let file = await file(id) else { return nil }
        return file.state == .stored ? file : nil
    }

    package func sanctionsCase(_ merchant: MerchantID) async -> SanctionsCase? {
        await stored(merchant.stem)
    }

    /// By an operator's hold, or by a sanctions hit.
    package func holdsPayouts(of merchant: MerchantID) async -> Bool {
        if await account(merchant)?.controls.holdsPayouts == true { return true }
        return await sanctionsCase(merchant)?.holdsPayouts == true
    }
}

extension GatewayAggregate {
    /// Those of a payment, a payout or an adjustment.
    package var transactions: [BalanceTransaction] {
        switch self {
        case .payment(let recorded):
            BalanceTransaction.Source.payment(recorded.payment).transactions
        case .record(.money(.payout(let payout))):
            BalanceTransaction.Source.payout(payout).transactions
        case .record(.money(.adjustment(let adjustment))):
            BalanceTransaction.Source.adjustment(adjustment).transactions
        default: []
        }
    }
}

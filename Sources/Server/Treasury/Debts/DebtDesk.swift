import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Lists the debts of a shard's merchants, and books their ends.
struct DebtDesk {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    /// The debts and transactions that fill a page, so that it stays far within an ask's deadline.
    private static let readCountMax = 2000

    /// The next debts in the order of their names.
    func page(isLive: Bool, after last: String) async -> ClearingAnswer? {
        let today = CivilDay(shard.clock.now(isLive: isLive))
        var portions = replica.keyedPortions(.books) { keys, rows in
            zip(keys, rows).compactMap { key, row -> Debt? in
                let owed = LedgerBalances(row).debt
                guard owed > 0, case let parts = key.id.split(separator: ":"), parts.count == 3,
                    let merchant = MerchantID(String(parts[0])),
                    let currency = Currency(code: String(parts[1])), (parts[2] == "live") == isLive
                else { return nil }
                return Debt(
                    owner: MerchantMode(merchant: merchant, isLive: isLive),
                    amount: Money(minorUnits: owed, currency: currency), since: today, today: today)
            }
        }
        var all: [(name: String, debt: Debt)] = []
        while let portion = await portions.next() { all += portion.map { ($0.name, $0) } }
        all = all.filter { $0.name > last }.sorted { $0.name < $1.name }
        var (page, readCount) = ([Debt](), 0)
        for var debt in all.map(\.debt) where readCount < Self.readCountMax {
            readCount += await 1 + date(&debt)
            page.append(debt)
        }
        // The scan of a node that stops ends early.
        return shard.hasEnded ? nil : .debts(page, hasMore: page.count < all.count)
    }

    /// Takes back the transactions since the last scheduled payout, the newest first, until the
    /// settled balance is not negative. Returns the number that it has read.
    private func date(_ debt: inout Debt) async -> Int {
        let (owner, currency, group) = (debt.owner, debt.amount.currency, replica.group)
        let books = LedgerBalances(await replica.fetch(.books(owner, currency, in: group)))
        var owed = books[.merchantAvailable] + books[.merchantReserve]
        guard owed > 0,
            case .money(.purse(let purse))? = await replica.fetch(
                .purse(owner, currency, in: group))
        else { return 0 }
        let query = AggregateQuery(
            group: group, kind: .share, owner: purse.list, limit: AggregateQuery.limitMax)
        var readCount = 0
        for case .money(.share(let line)) in await replica.list(query) where owed > 0 {
            guard let entry = await replica.transaction(line.id)?.entry else { break }
            owed -= entry.sum(of: .merchantPending) + entry.sum(of: .merchantAvailable)
            owed -= entry.sum(of: .merchantReserve)
            debt.since = min(debt.since, CivilDay(line.created))
            readCount += 1
        }
        debt.mayBeOlder = owed > 0
        return readCount
    }

    /// In the lane. Nil when the booking was not committed.
    func book(_ booking: DebtBooking, isTrial: Bool) async -> BreakAnswer? {
        let (owner, currency) = (booking.owner, booking.amount.currency)
        guard shard.holds(owner.merchant.stem.slot) else { return .noSuchBreak }
        /// The money of converted payments' open disputes, which their links' books hold.
        func convertedHolds() async -> LedgerEntry {
            var (held, cursor) = (Int64(0), ListCursor?.none)
            repeat {
                let query = AggregateQuery(
                    group: replica.group, kind: .disputePlace, owner: owner.listText,
                    cursor: cursor.take(), limit: AggregateQuery.limitMax)
                for case .place(let place) in await replica.list(query) {
                    let id = PartID(payment: place.payment, number: place.number).text(prefix: "")
                    cursor = .after(ListPosition(created: place.created.milliseconds, id: id))
                    guard let payment = await replica.payment(place.payment),
                        payment.conversion?.currency == currency, !payment.isPaidToMerchant,
                        payment.disputes.contains(where: {
                            $0.number == place.number && $0.status.isOpen
                        })
                    else { continue }
                    for entry in payment.settlementLedger where entry.cause.dispute == place.number
                    {
                        held -= entry.merchantGross
                    }
                }
            } while cursor != nil
            var postings = LedgerPostings()
            postings.append(.conversion, debit: held)
            postings.append(.disputeHold, debit: -held)
            return LedgerEntry(.batchLine, .direct, at: shard.clock.nextStamp(), postings)
        }
        var books = LedgerBalances(await replica.fetch(.books(owner, currency, in: replica.group)))
        if !booking.isRepaid { books.post(await convertedHolds()) { $0 == .disputeHold } }
        let verb = booking.isRepaid ? "repaid" : "written off"
        let stem = owner.stem(of: "debt:\(verb):\(currency.code):\(booking.note)")
        if let known: Adjustment = await replica.stored(stem) {
            let text =
                "nothing more is booked: this note has \(known.amount.formatted) \(verb) since "
                + "\(CivilDay(known.created)). A further booking needs another note"
            return known.amount == booking.amount ? .done(text) : .refused(text)
        }
        if let reason = booking.refusal(in: books) { return .refused(reason) }
        guard booking.isRepaid || !shard.window.holdsPayouts(isLive: owner.isLive) else {
            return .refused(
                "sales that a restore has lost may cover the debt: wait until sunny backup window "
                    + "shows no open window")
        }
        if !isTrial {
            let bank = treasury.sources.first { $0.isBank && $0.isLive == owner.isLive }
            let adjustment = booking.adjustment(
                stem, bank: bank?.name ?? "", at: shard.clock.now(isLive: owner.isLive))
            shard.host.noteInUse(.merchantDebts)
            let fact = ShardEvent.recordChanged(.money(.adjustment(adjustment)), told: nil)
            guard await shard.proposeCertainly([fact]) else { return nil }
            await treasury.wake()
        }
        let rest = Money(minorUnits: books.debt - booking.amount.minorUnits, currency: currency)
        return .done(
            "\(booking.amount.formatted) are booked as \(verb), and \(owner.merchant) owes "
                + rest.formatted)
    }
}

import Clearing
import Cluster
import Payments
import Primitives
import StateStore

extension AggregateKey {
    static func bookings(of payout: PayoutID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .cursor, id: "bookings:\(payout)")
    }
}

extension Treasury {
    /// The facts of a bank's line: the payout; in ISO 20022 also its bookings, and the break that
    /// stands while the two disagree. None for a line that repeats what is known.
    func facts(
        of line: ClearingLine, from bank: ClearingSource, about payout: Payout, at now: Timestamp
    ) async throws(LineFault) -> [ShardEvent] {
        guard bank.profile != nil else {
            let next = try payout.taking(line, at: now)
            return next == payout ? [] : [next.fact(after: payout)]
        }
        var before = PayoutBookings(of: payout.id)
        if case .money(.bookings(let found))? = await replica.fetch(
            .bookings(of: payout.id, in: group))
        {
            before = found
        }
        var bookings = before
        let next = try bookings.take(line, about: payout, at: now)
        var rows: [MoneyRow] = bookings == before ? [] : [.bookings(bookings)]
        let (id, found) = ("\(payout.id):bank", bookings.disagreement(with: next))
        if let found, found != before.disagreement(with: payout) {
            rows.append(
                .break(
                    ClearingBreak(
                        id: id, kind: found.kind, source: bank.name, subject: "\(payout.id)",
                        detail: found.detail, since: now)))
        } else if found == nil, before.disagreement(with: payout) != nil,
            var ended = await replica.clearingBreak(id), ended.resolution == nil
        {
            ended.resolution = "a later message of the bank has settled it"
            rows.append(.break(ended))
        }
        return (next == payout ? [] : [next.fact(after: payout)])
            + (rows.isEmpty ? [] : [.stored(rows)])
    }
}

import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import StateStore

extension Replica where Machine == GatewayMachine {
    func bookings(of id: PayoutID) async -> PayoutBookings {
        guard case .money(.bookings(let found))? = await fetch(.bookings(of: id, in: group)) else {
            return PayoutBookings(of: id)
        }
        return found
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
        let before = await replica.bookings(of: payout.id)
        let isResent = await replica.delivery(of: payout.id)?.number ?? 1 > 1
        var bookings = before
        let next = try bookings.take(line, about: payout, isResent: isResent, at: now)
        var rows: [MoneyRow] = bookings == before ? [] : [.bookings(bookings)]
        let (id, found) = (bookings.name, bookings.disagreement(with: next))
        let money = bookings.money(against: next)
        let isOther = money != before.money(against: payout)
        if isOther || found != before.disagreement(with: payout) {
            guard let undone = await BreakDesk(treasury: self).undoing(id) else { throw .tooEarly }
            rows += undone
        }
        if let found, isOther || found != before.disagreement(with: payout) {
            rows.append(
                .break(
                    ClearingBreak(
                        id: id, kind: found.kind, source: bank.name, subject: "\(payout.id)",
                        detail: found.detail, since: now
                    ).with(money, in: shard.host.clusterVersion)))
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

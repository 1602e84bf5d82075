package import Clearing
import Cluster
import Environment
package import Payments
import Primitives
import Records

extension WatchedCharge {
    package var fact: ShardEvent { .backup(.charge(self)) }

    /// The rows of a charge that is not watched yet.
    func facts(of charged: Payment) -> [ShardEvent] {
        [self, capture(of: charged)].compactMap { $0?.fact }
    }

    /// The rows for a step that has approved or captured a payment which may repeat a lost one; or
    /// the break of a double, open again, for a step that has failed its refund. Loop only.
    package static func facts(from old: Payment, to new: Payment, in shard: ShardGateway) async
        -> [ShardEvent]
    {
        for id in new.unrefundedDoubles(since: old) {
            guard var found = await shard.replica.clearingBreak(id), found.twin != nil,
                found.twin == new.id || PaymentID(found.subject) == new.id,
                found.isRefunded || new.refunds.contains(where: { $0.breakID == id })
            else { continue }
            found.resolution = nil
            return [.stored([.break(found)])]
        }
        if new.lateWinCount > old.lateWinCount, !old.hasPayersMoney {
            return await facts(afterLateWinOf: new, in: shard)
        }
        if old.hasPayersMoney, old.amountReceived == 0, new.amountReceived > 0,
            case let key = BackupRow.charge(WatchedCharge(new, .later)).key(in: shard.group),
            case .backup(.charge(let hold))? = await shard.replica.fetch(key)
        {
            return hold.capture(of: new).map { [$0.fact] } ?? []
        }
        guard !old.hasPayersMoney, old.amountReceived == 0, new.mayKeepPayersMoney || old.isAtRisk,
            let doubt = shard.window.newest(isLive: new.isLive)
        else { return [] }
        guard new.mayKeepPayersMoney, let attempt = new.attempts.last else {
            guard new.statusName == .canceled else { return [] }
            let hasStandIn = await shard.hasStandIn(for: new)
            return doubt.watch(from: old, to: new, hasStandIn: hasStandIn).map { [$0.fact] } ?? []
        }
        let isInTime = doubt.mayBeRepeated(by: new, isOpen: shard.mayRepeatLostAttempt(of: new))
        let isLost = new.hasUnawaitedMoney(since: old, opening: doubt.end)
        if isLost || !isInTime || attempt.created < doubt.oldestEnd {
            guard await shard.replica.payment(new.id.standIn) != nil, new.id.standIn != new.id
            else { return isLost ? WatchedCharge(new, .lost).facts(of: new) : [] }
        }
        return WatchedCharge(new, .later).facts(of: new)
    }

    /// The payer has paid the charge again, so its twins and its order matter again.
    private static func facts(afterLateWinOf won: Payment, in shard: ShardGateway) async
        -> [ShardEvent]
    {
        let key = BackupRow.charge(WatchedCharge(won, .later)).key(in: shard.group)
        guard case .backup(.charge(var row))? = await shard.replica.fetch(key) else { return [] }
        row.state = .unchecked
        guard var unclaimed = await shard.replica.clearingBreak("\(won.id):unclaimed") else {
            return row.facts(of: won)
        }
        unclaimed.resolution = nil
        return row.facts(of: won) + [.stored([.break(unclaimed)])]
    }
}

/// Lists the charges that may repeat lost ones, and names those that may follow a lost cancel.
struct DoubleParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        guard let openedAt = shard.onLoop({ $0.openedAt }) else { return false }
        let lead = payment.isLive ? 0 : shard.clock.testLead
        return payment.deferral != nil || shard.mayRepeatLostAttempt(of: payment)
            || payment.created
                < openedAt.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds + lead)
    }

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        let (old, new) = (step.old, step.new)
        let facts = await WatchedCharge.facts(from: old, to: new, in: shard)
        guard new.isFirstPaid(since: old), let doubt = shard.window.newest(isLive: new.isLive)
        else { return facts }
        var begun = new.created
        if let id = new.terms.details.session {
            begun = await shard.replica.session(id)?.created ?? begun
        }
        let now = shard.clock.now(isLive: new.isLive)
        let found = doubt.reopened(from: old, to: new, begun: begun, at: now)
        return facts + (found.map { [.stored([.break($0)])] } ?? [])
    }
}

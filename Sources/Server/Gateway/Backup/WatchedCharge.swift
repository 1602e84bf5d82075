import Clearing
import Cluster
import Environment
package import Payments
public import Primitives

/// A charge that may be one half of a double. From version 21 of the cluster on.
///
///     unchecked ─ compared with the other side's list ─▶ listed ─ a break names it ─▶ named
public struct WatchedCharge: Hashable, Sendable {
    package enum Side: String, Hashable, Sendable, BinaryCodable {
        /// Adopted from the window of doubt.
        case lost
        /// Made after the opening, while a shop or a device could still repeat a lost request.
        case later
    }

    package enum State: String, Hashable, Sendable, BinaryCodable { case unchecked, listed, named }

    package let payment: PaymentID
    package let side: Side
    /// A digest of the mode and the amount.
    package let likeness: String
    /// A checksum of the merchant, and behind it the card's last four digits; zeros if unknown.
    package let rank: Int64
    /// The payment that the lost reference names.
    package let namesake: PaymentID?
    package var state = State.unchecked

    package static let uncheckedList = "unchecked"

    package init(_ charged: Payment, _ side: Side, namesake: PaymentID? = nil) {
        (payment, self.side, self.namesake) = (charged.id, side, namesake)
        likeness = Self.likeness(of: charged.terms.amount, isLive: charged.isLive)
        let digits = Int64(charged.attempts.last?.method.instrument.lastFour ?? "") ?? 0
        let merchant = CRC32C.checksum(Array(charged.merchant.stem.text.utf8), from: 0)
        rank = Int64(merchant) * 10_000 + abs(digits) % 10_000
    }

    package static func likeness(of amount: Money, isLive: Bool) -> String {
        AdoptedRequests.digest("\(isLive) \(amount.minorUnits) \(amount.currency.code)")
    }

    package static func list(of side: Side, _ likeness: String) -> String {
        "\(side.rawValue) \(likeness)"
    }

    var list: String {
        switch state {
        case .unchecked: Self.uncheckedList
        case .listed: Self.list(of: side, likeness)
        case .named: ""
        }
    }

    /// The ranks of its possible twins: a lost charge without digits fits every card.
    package var twinRanks: [ClosedRange<Int64>] {
        let blank = rank - rank % 10_000
        guard side == .lost else {
            return rank == blank ? [rank...rank] : [rank...rank, blank...blank]
        }
        return [rank...(rank == blank ? blank + 9999 : rank)]
    }

    package var fact: ShardEvent { .backup(.charge(self)) }

    /// The row for a step that has approved a payment which may repeat a lost one; or the break of
    /// a double, open again, for a step that has failed its refund. Loop only.
    package static func facts(from old: Payment, to new: Payment, in shard: ShardGateway) async
        -> [ShardEvent]
    {
        for id in new.unrefundedDoubles(since: old) {
            guard var found = await shard.replica.clearingBreak(id), found.twin != nil,
                found.twin == new.id || PaymentID(found.subject) == new.id
            else { continue }
            found.resolution = nil
            return [.stored([.break(found)])]
        }
        guard !old.hasPayersMoney, old.amountReceived == 0, new.hasPayersMoney,
            let attempt = new.attempts.last, let doubt = shard.window.newest(isLive: new.isLive)
        else { return [] }
        let life = IdempotencyRecord.lifetimeMilliseconds
        // The test clock may have moved, and a key's life is real time.
        let isInTime =
            shard.clock.nextStamp() < doubt.until.advanced(byMilliseconds: life)
            || attempt.created < doubt.end.advanced(byMilliseconds: life)
            || attempt.presence.offline.map { $0.storedAt < doubt.end } == true
        if !isInTime || attempt.created < doubt.firstEnd {
            guard await shard.replica.payment(new.id.standIn) != nil, new.id.standIn != new.id
            else { return [] }
        }
        return [WatchedCharge(new, .later).fact]
    }
}

/// Lists the charges that may repeat lost ones.
struct DoubleParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        guard let openedAt = shard.onLoop({ $0.openedAt }) else { return false }
        let lead = payment.isLive ? 0 : shard.clock.testLead
        return payment.deferral != nil
            || payment.created
                < openedAt.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds + lead)
    }

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        await WatchedCharge.facts(from: step.old, to: step.new, in: shard)
    }
}

extension WatchedCharge: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payment, side, likeness, rank)
        writer.fields(namesake, state)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        side = try reader.field()
        likeness = try reader.field()
        rank = try reader.field()
        namesake = try reader.field()
        state = try reader.field()
    }
}

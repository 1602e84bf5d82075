import Cluster
import Payments
import Primitives
import Records
package import Risk
import StateStore

// The rows of a term's slots.
//
//   kind          id       bytes
//   profile       17       the merchant's digest, and a profile
//   profile       r17      the merchant's digest, and an account of rings
//   profile       t17      the merchant's digest, and an entry of `TrailTable`
//   cardHistory   17       a card's history
//   knownProfile  its key  as a slot, for an approved card or customer that has lost its slot

extension OpaqueRow {
    fileprivate static let ringPrefix = "r"
    fileprivate static let trailPrefix = "t"

    init(profile row: SlotRow) { self.init(.profile, String(row.slot), row) }
    init(account row: SlotRow) { self.init(.profile, Self.ringPrefix + String(row.slot), row) }
    init(trail row: SlotRow) { self.init(.profile, Self.trailPrefix + String(row.slot), row) }
    init(history row: SlotRow) { self.init(.cardHistory, String(row.slot), row) }

    init(known row: KnownRow) { self.init(.knownProfile, row.key.name, row.changedAt, row.bytes) }

    private init(_ kind: AggregateKind, _ id: String, _ row: SlotRow) {
        self.init(kind, id, row.changedAt, row.bytes)
    }

    private init(_ kind: AggregateKind, _ id: String, _ changedAt: Timestamp, _ bytes: [UInt8]) {
        // By the day, so that the store's index of expiry seldom changes.
        let day = changedAt.milliseconds / 86_400_000
        self.init(kind: kind, id: id, created: day * 86_400_000, bytes: bytes)
    }

    /// Of a row of the kind `profile` or `knownProfile`; nil for an empty one.
    var merchantDigest: UInt64? {
        var reader = ByteReader(bytes)
        return try? reader.readFixed(UInt64.self)
    }
}

/// The contents of such a row.
package enum StoredSlot: Sendable {
    case profile(ProfileTable.Stored)
    case account(RingFinder.Stored)
    case trail(TrailTable.Stored)
    case history(KeyedHistory, slot: Int)

    /// Nil for an empty row, and for one that cannot be read.
    package init?(_ row: OpaqueRow) {
        let isAccount = row.id.hasPrefix(OpaqueRow.ringPrefix)
        let isTrail = row.id.hasPrefix(OpaqueRow.trailPrefix)
        guard let slot = Int(row.id.dropFirst(isAccount || isTrail ? 1 : 0)) else { return nil }
        let found: StoredSlot? =
            if row.kind == .cardHistory {
                try? .history(KeyedHistory(encoded: row.bytes), slot: slot)
            } else if isTrail {
                TrailTable.Stored(slot: slot, row.bytes).map { .trail($0) }
            } else if isAccount {
                RingFinder.Stored(slot: slot, row.bytes).map { .account($0) }
            } else {
                ProfileTable.Stored(slot: slot, row.bytes).map { .profile($0) }
            }
        guard let found else { return nil }
        self = found
    }
}

extension Replica where Machine == GatewayMachine {
    func ruleBook(of owner: MerchantMode) async -> RuleBook? { await stored(of: owner) }
}

extension GatewayMachine {
    /// Keeps the list of open reviews, and returns the event for a review that has just opened or
    /// closed. `known` is the review before the event, and then the one after it.
    static func follow(
        _ known: inout Review?, of payment: Payment, _ group: GroupID,
        _ table: inout AggregateTable<GatewayAggregate>
    ) -> Announcement? {
        let before = known
        known = payment.review
        guard let review = known, review != before,
            // A processor's own capture may revive a canceled payment.
            before?.closing == nil || review.closing == nil
        else { return nil }
        let isOpen = review.closing == nil
        let place = PaymentIndexEntry(
            payment: payment.id, number: review.attempt, created: review.opened,
            owner: isOpen ? objectOwner(payment.merchant, isLive: payment.isLive) : "")
        let id = PartID(payment: payment.id, number: review.attempt)
        table.set(.place(.reviewPlace, id, in: group), .place(place))
        return Announcement(isOpen ? .reviewOpened : .reviewClosed)
    }
}

import Cluster
import Payments
public import Primitives
import StateStore

/// A row that the leader writes whole, and that replicas store without reading it, or the row that
/// it replaces. From version 7 of the cluster on.
public struct RadarRow: Hashable, Sendable {
    let kind: AggregateKind
    package let id: String
    var owner = ""
    let created: Int64
    let bytes: [UInt8]

    static func holds(_ kind: AggregateKind) -> Bool {
        kind == .profile || kind == .models || kind == .pack || kind == .cardHistory
            || kind == .retention || RowKind.reservedForModels.contains(kind.rawValue)
    }

    func key(in group: GroupID) -> AggregateKey { AggregateKey(group: group, kind: kind, id: id) }
}

extension RadarRow: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind.rawValue, id, owner, created)
        writer.fields(bytes)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        kind = AggregateKind(rawValue: try reader.readByte())
        guard Self.holds(kind) else { throw .invalid(what: "kind of a row", offset: start) }
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        bytes = try reader.field()
    }
}

extension Replica where Machine == GatewayMachine {
    func radarRow(_ kind: AggregateKind, _ id: String) async -> RadarRow? {
        let key = AggregateKey(group: group, kind: kind, id: id)
        guard case .radar(let row)? = await fetch(key) else { return nil }
        return row
    }

    func ruleBook(of owner: MerchantMode) async -> RuleBook? { await stored(of: owner) }
}

extension GatewayMachine {
    /// Keeps the list of open reviews, and returns the event for a review that has just opened or
    /// closed.
    static func follow(
        _ before: Review?, of payment: Payment, _ group: GroupID,
        _ table: inout AggregateTable<GatewayAggregate>
    ) -> Announcement? {
        guard let review = payment.review, review != before, before?.closing == nil else {
            return nil
        }
        let isOpen = review.closing == nil
        let place = PaymentIndexEntry(
            payment: payment.id, number: review.attempt, created: review.opened,
            owner: isOpen ? objectOwner(payment.merchant, isLive: payment.isLive) : "")
        let id = PartID(payment: payment.id, number: review.attempt)
        table.set(.place(.reviewPlace, id, in: group), .place(place))
        return Announcement(isOpen ? .reviewOpened : .reviewClosed)
    }
}

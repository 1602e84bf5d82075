package import Cluster
import Payments
public import Primitives
package import StateStore

/// A row that the leader writes whole, and that replicas store without reading it, or the row that
/// it replaces. From version 7 of the cluster on.
public struct OpaqueRow: Hashable, Sendable {
    package let kind: AggregateKind
    package let id: String
    var owner: String
    let created: Int64
    package let bytes: [UInt8]

    package init(
        kind: AggregateKind, id: String, owner: String = "", created: Int64, bytes: [UInt8]
    ) {
        (self.kind, self.id, self.owner, self.created, self.bytes) = (
            kind, id, owner, created, bytes
        )
    }

    static func holds(_ kind: AggregateKind) -> Bool {
        kind == .profile || kind == .models || kind == .pack || kind == .cardHistory
            || kind == .knownProfile || kind == .retention || kind == .postingPage
            || kind == .mention
            || RowKind.reservedForModels.contains(kind.rawValue)
    }

    package func key(in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: kind, id: id)
    }
}

extension OpaqueRow: BinaryCodable {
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
    package func opaqueRow(_ kind: AggregateKind, _ id: String) async -> OpaqueRow? {
        let key = AggregateKey(group: group, kind: kind, id: id)
        guard case .opaque(let row)? = await fetch(key) else { return nil }
        return row
    }
}

public import Primitives
public import StateStore
public import Topology

/// The whole state of a group in one value, such as the topology.
public protocol GroupDocument: Sendable {
    /// The id of its row.
    static var id: String { get }
    /// Counts its changes.
    var epoch: UInt64 { get }
    var encoded: [UInt8] { get }

    init()
    init(encoded: [UInt8]) throws(Primitives.DecodingError)

    /// Applies the change in an entry; false when it was decided on another state.
    mutating func apply(encoded change: [UInt8]) throws(Primitives.DecodingError) -> Bool
}

/// A document as the one aggregate of its group.
public struct DocumentAggregate<Document: GroupDocument>: ShardAggregate {
    public var document: Document

    public func row(key: AggregateKey) -> AggregateRow {
        AggregateRow(
            key: key, owner: "", created: 0, version: document.epoch, isOpen: false,
            payload: document.encoded)
    }

    public init(row: AggregateRow) throws(Primitives.DecodingError) {
        document = try Document(encoded: row.payload)
    }

    package init(_ document: Document) {
        self.document = document
    }
}

/// The meaning of a log whose entries change one document.
public enum DocumentMachine<Document: GroupDocument>: ShardMachine {
    public typealias Aggregate = DocumentAggregate<Document>

    public static func key(in group: GroupID) -> AggregateKey {
        // The only kind of row in the group.
        AggregateKey(group: group, kind: AggregateKind(rawValue: 1), id: Document.id)
    }

    public static func addKeys(of payload: [UInt8], in group: GroupID, to keys: inout EntryKeys) {
        keys.known.append(key(in: group))
    }

    public static func expired(
        in group: GroupID, _ table: AggregateTable<Aggregate>
    ) -> [(kind: AggregateKind, createdBefore: Int64)] { [] }

    public static func apply(
        _ payload: [UInt8], in group: GroupID, to table: inout AggregateTable<Aggregate>
    ) throws(Primitives.DecodingError) -> ApplyVerdict {
        let key = key(in: group)
        var document = table[key]?.document ?? Document()
        guard try document.apply(encoded: payload) else { return .stale(key) }
        table.set(key, DocumentAggregate(document))
        return .applied
    }
}

/// The meaning of the meta group's log: each entry is a `TopologyChange`.
public typealias TopologyMachine = DocumentMachine<Topology>

extension Topology: GroupDocument {
    public static var id: String { "topology" }

    public mutating func apply(
        encoded change: [UInt8]
    ) throws(Primitives.DecodingError) -> Bool {
        apply(try TopologyChange(encoded: change))
    }
}

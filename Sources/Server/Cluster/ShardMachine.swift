public import Primitives
public import StateStore

/// An object that a shard's log changes, stored as one row.
public protocol ShardAggregate: Sendable {
    /// The row of the aggregate under its key.
    func row(key: AggregateKey) -> AggregateRow
    /// Reads a row that `row` has made.
    init(row: AggregateRow) throws(Primitives.DecodingError)
    /// Whether the next entries are unlikely to read it: a follower then keeps only this row.
    func isFinished(as row: AggregateRow) -> Bool
}

extension ShardAggregate {
    public func isFinished(as row: AggregateRow) -> Bool { false }
}

/// The meaning of a shard's log: a value that all replicas change alike.
///
/// `apply` is deterministic in the table and the entry. It reads only aggregates that `addKeys`
/// names for the entry, so that the shard can load them first.
public protocol ShardMachine: Sendable {
    associatedtype Aggregate: ShardAggregate
    associatedtype Entry: Sendable = [UInt8]

    /// Decodes a payload, once for `addKeys` and `apply`.
    static func entry(of payload: [UInt8]) throws(Primitives.DecodingError) -> Entry

    /// Names the aggregates that an entry reads.
    static func addKeys(
        of entry: Entry, in group: GroupID, to keys: inout EntryKeys
    ) throws(Primitives.DecodingError)

    /// The encoding of rows, and the result of entries: a new number for each change that gives
    /// other bytes for the same entries. Only replicas with the same number are compared.
    static var rowFormat: UInt8 { get }

    static var rowRules: RowRules { get }

    /// Rows that have expired, and can be removed: those of a kind created before a time, in
    /// milliseconds since the Unix epoch, by the shard's newest stamp.
    static func expired(
        in group: GroupID, _ table: AggregateTable<Aggregate>
    ) -> [(kind: AggregateKind, createdBefore: Int64)]

    typealias RowFilter = @Sendable (AggregateKey, Aggregate) -> Bool

    /// The rows that lists and scans show now; nil for all. A read by key finds any. Loop only.
    static func visibility(in replica: Replica<Self>) async -> RowFilter?

    /// Changes the table, or rejects the whole entry because it was decided on an outdated state.
    static func apply(
        _ entry: Entry, in group: GroupID, to table: inout AggregateTable<Aggregate>
    ) throws(Primitives.DecodingError) -> ApplyVerdict
}

extension ShardMachine {
    public static var rowFormat: UInt8 { 1 }
    public static var rowRules: RowRules { RowRules() }
    public static func visibility(in replica: Replica<Self>) async -> RowFilter? { nil }
}

extension ShardMachine where Entry == [UInt8] {
    public static func entry(of payload: [UInt8]) -> [UInt8] { payload }
}

/// The aggregates that an entry reads.
public struct EntryKeys: Hashable, Sendable {
    /// They may exist.
    public var known: [AggregateKey] = []
    /// The entry creates them, under new random ids: they need no look-up.
    public var created: [AggregateKey] = []

    public init() {}

    public var all: [AggregateKey] { known + created }

    mutating func removeAll() {
        known.removeAll(keepingCapacity: true)
        created.removeAll(keepingCapacity: true)
    }
}

/// The outcome of a committed entry.
public enum ApplyVerdict: Hashable, Sendable {
    case applied
    /// The entry names an outdated version of an aggregate; nothing was changed.
    case stale(AggregateKey)
}

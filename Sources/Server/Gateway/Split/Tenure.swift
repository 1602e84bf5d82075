package import Cluster
public import Payments
public import Primitives
public import Topology

/// A shard's own record of its slots, which stands over the topology's map. A founding shard has
/// none before its first split, and a child none before its first batch.
public indirect enum Tenure: Hashable, Sendable {
    /// A child that is not open, with the last batch that it has taken.
    case receiving(CopyMark)
    case serving(Holding)

    public var holding: Holding? { if case .serving(let holding) = self { holding } else { nil } }
}

/// The slots and STANs of a shard that serves.
public struct Holding: Hashable, Sendable {
    public let slots: SlotRange
    public let stans: STANShare
    /// The shards that it has given slots to, oldest first.
    public var children: [GroupID] = []
    /// The last split, from its fence to the end of its purge.
    public var handover: ChildShare?

    public init(slots: SlotRange, stans: STANShare) {
        self.slots = slots
        self.stans = stans
    }

    /// That of a shard without a tenure; nil for a child.
    public init?(founding group: GroupID, of count: Int) {
        let number = Int(group.rawValue)
        func first(of shard: Int) -> Int { (shard * Slot.count + count - 1) / count }
        guard number < count, let slots = SlotRange(first(of: number)..<first(of: number + 1))
        else { return nil }
        self.init(slots: slots, stans: STANShare(shard: number, of: count))
    }

    /// The parent's holding behind a fence. Nil unless `given` is an upper part of the slots, and
    /// the STANs can be halved.
    public func giving(_ given: SlotRange, to child: GroupID, at mark: CopyMark) -> Holding? {
        guard let halves = stans.halves, let parts = slots.split(at: given.first),
            parts.upper == given
        else { return nil }
        var rest = Holding(slots: parts.lower, stans: halves.parent)
        rest.children = children + [child]
        rest.handover = ChildShare(child: child, slots: given, stans: halves.child, mark: mark)
        return rest
    }
}

/// The part of a parent that its fence has given to a child.
public struct ChildShare: Hashable, Sendable {
    public let child: GroupID
    public let slots: SlotRange
    public let stans: STANShare
    /// The batch that completed the child's rows.
    public let mark: CopyMark
}

/// Orders the batches of a split: a child ignores those of a deposed leader, and late repetitions.
public struct CopyMark: Hashable, Comparable, Sendable {
    /// Of the parent's leader.
    public let term: Term
    public var number: UInt64

    public init(term: Term, number: UInt64) {
        self.term = term
        self.number = number
    }

    public static func < (left: CopyMark, right: CopyMark) -> Bool {
        (left.term, left.number) < (right.term, right.number)
    }
}

extension ShardFacts {
    /// Nil for a child that is not open.
    public func holding(of group: GroupID, foundingCount: Int) -> Holding? {
        guard let tenure else { return Holding(founding: group, of: foundingCount) }
        return tenure.holding
    }
}

extension Replica where Machine == GatewayMachine {
    package func facts() async -> ShardFacts {
        if case .shard(let facts)? = await fetch(.shard(group)) { facts } else { ShardFacts() }
    }

    package func holding() async -> Holding? {
        await facts().holding(of: group, foundingCount: host.shardCount)
    }

    /// By this replica's state; nil for a child that is not open.
    package func servedSlots() async -> SlotRange? { await holding()?.slots }
}

extension Tenure: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .receiving(let mark): writer.fields(0, mark)
        case .serving(let holding): writer.fields(1, holding)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .receiving(try reader.field())
        case 1: self = .serving(try reader.field())
        default: throw .invalid(what: "tenure of a shard", offset: start)
        }
    }
}

extension Holding: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(slots, stans, children.map { Int($0.rawValue) }, handover)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        slots = try reader.field()
        stans = try reader.field()
        children = try reader.readArray { (reader) throws(DecodingError) in
            GroupID(UInt32(try reader.readInteger(UInt16.self)))
        }
        handover = try reader.field()
    }
}

extension ChildShare: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(child.rawValue), slots, stans, mark)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        child = GroupID(try reader.readInteger(UInt32.self))
        slots = try reader.field()
        stans = try reader.field()
        mark = try reader.field()
    }
}

extension CopyMark: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(term, number)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        term = try reader.field()
        number = try reader.field()
    }
}

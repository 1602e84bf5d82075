public import Primitives

// Maps slots to shards. A cluster begins with equal ranges; a split gives the upper part of a range
// to a new shard, the child. Shards never merge, and their numbers are never reused.
//
//   begin ──▶ under way ─┬─ finish ──▶ the child serves its range
//                        └─ cancel ──▶ the child stays without slots
//
// The map is a hint for routing: a shard's own rows say which slots it serves.

/// Consecutive slots; at least one.
public struct SlotRange: Hashable, Sendable, CustomStringConvertible {
    public let first: Slot
    /// Included.
    public let last: Slot

    public init?(first: Slot, last: Slot) {
        guard first <= last else { return nil }
        (self.first, self.last) = (first, last)
    }

    public init?(_ numbers: Range<Int>) {
        guard !numbers.isEmpty, let first = Slot(numbers.lowerBound),
            let last = Slot(numbers.upperBound - 1)
        else { return nil }
        self.init(first: first, last: last)
    }

    public var numbers: Range<Int> { Int(first.rawValue)..<Int(last.rawValue) + 1 }
    public var count: Int { numbers.count }
    public var description: String { "\(first.rawValue)-\(last.rawValue)" }

    /// The first slot of the upper half; nil for a single slot.
    public var middle: Slot? { count > 1 ? Slot(numbers.lowerBound + count / 2) : nil }

    public func contains(_ slot: Slot) -> Bool { first <= slot && slot <= last }

    /// The slots below `slot`, and the rest; nil when a part would be empty.
    public func split(at slot: Slot) -> (lower: SlotRange, upper: SlotRange)? {
        guard first < slot, let upper = SlotRange(first: slot, last: last),
            let lower = SlotRange(numbers.lowerBound..<Int(slot.rawValue))
        else { return nil }
        return (lower, upper)
    }
}

/// The move of the upper part of a shard's slots to a new shard.
public struct ShardSplit: Hashable, Sendable {
    public let parent: GroupID
    public let child: GroupID
    /// The child's slots.
    public let range: SlotRange

    public init(parent: GroupID, child: GroupID, range: SlotRange) {
        (self.parent, self.child, self.range) = (parent, child, range)
    }
}

/// The shard of each slot, and the splits that led there.
public struct SlotMap: Hashable, Sendable {
    public enum SplitState: UInt8, Hashable, Sendable {
        case underWay = 0
        case finished = 1
        case cancelled = 2
    }

    /// The shards that the cluster began with: `node.shards`.
    public let foundingCount: Int
    /// The splits under way, by rising child; one for a parent.
    public private(set) var splits: [ShardSplit] = []
    /// The shards that serve slots, by rising slot.
    public private(set) var groups: [GroupID]
    /// The first slot of each of `groups`.
    private var starts: [UInt16]
    /// By number.
    private var shards: [Shard]

    private struct Shard: Hashable, Sendable {
        var range: SlotRange?
        var origin: ShardSplit?
        var state = SplitState.finished
        /// The finished splits that it and its ancestors have been through.
        var halvings = 0
        var wasLastSplitCancelled = false
    }

    /// A split halves a shard's share of a terminal's 999,999 STANs; this leaves it 15.
    private static let shareCountMax = 65_536

    /// Equal ranges, as by `Slot.shard(of:)`.
    ///
    /// - Precondition: at most `Slot.count` shards.
    public init(founding shardCount: Int) {
        func first(_ shard: Int) -> Int { (shard * Slot.count + shardCount - 1) / shardCount }
        foundingCount = shardCount
        groups = (0..<shardCount).map { GroupID(UInt32($0)) }
        starts = (0..<shardCount).map { UInt16(first($0)) }
        shards = (0..<shardCount).map { Shard(range: SlotRange(first($0)..<first($0 + 1))) }
    }

    /// The shard numbers in use, including those of children without slots.
    public var count: Int { shards.count }

    /// The shard that serves a slot; shard 0 in a map without shards.
    public func group(of slot: Slot) -> GroupID {
        groups.isEmpty ? GroupID(0) : groups[position(of: slot)]
    }

    /// Nil for a child whose split is under way or cancelled, and for other kinds of groups.
    public func range(of group: GroupID) -> SlotRange? { self[group]?.range }

    /// Nil for a shard of the founding.
    public func parent(of group: GroupID) -> GroupID? { origin(of: group)?.parent }

    /// The split that created a shard, in any state.
    public func origin(of group: GroupID) -> ShardSplit? { self[group]?.origin }

    /// The state of the split that created a shard.
    public func state(of child: GroupID) -> SplitState? {
        self[child].flatMap { $0.origin == nil ? nil : $0.state }
    }

    /// The finished splits by rising child, which is the order in which each parent made its own.
    public var finished: [ShardSplit] { shards.compactMap { $0.range == nil ? nil : $0.origin } }

    /// Whether a shard has slots and STANs enough for two.
    public func isDivisible(_ group: GroupID) -> Bool {
        guard let shard = self[group], shard.range?.middle != nil else { return false }
        return foundingCount << (shard.halvings + 1) <= Self.shareCountMax
    }

    func wasLastSplitCancelled(of parent: GroupID) -> Bool {
        self[parent]?.wasLastSplitCancelled == true
    }

    /// Adds a child for the parent's slots from `slot` on; nil when that is impossible.
    @discardableResult
    public mutating func begin(_ parent: GroupID, at slot: Slot) -> ShardSplit? {
        guard count < Topology.shardCountMax, isDivisible(parent),
            let parts = range(of: parent)?.split(at: slot),
            !splits.contains(where: { $0.parent == parent })
        else { return nil }
        let split = ShardSplit(parent: parent, child: GroupID(UInt32(count)), range: parts.upper)
        shards.append(Shard(origin: split, state: .underWay))
        splits.append(split)
        return split
    }

    /// Routes the child's slots to it; false unless its split is under way.
    @discardableResult
    public mutating func finish(_ child: GroupID) -> Bool {
        guard let split = end(child, as: .finished) else { return false }
        let (old, new) = (Int(split.parent.rawValue), Int(child.rawValue))
        shards[old].range = shards[old].range?.split(at: split.range.first)?.lower
        shards[old].halvings += 1
        shards[new].range = split.range
        shards[new].halvings = shards[old].halvings
        let place = position(of: split.range.first) + 1
        groups.insert(child, at: place)
        starts.insert(split.range.first.rawValue, at: place)
        return true
    }

    /// Leaves the slots with the parent; false unless the split is under way.
    @discardableResult
    public mutating func cancel(_ child: GroupID) -> Bool { end(child, as: .cancelled) != nil }

    private mutating func end(_ child: GroupID, as state: SplitState) -> ShardSplit? {
        guard let place = splits.firstIndex(where: { $0.child == child }) else { return nil }
        shards[Int(child.rawValue)].state = state
        shards[Int(splits[place].parent.rawValue)].wasLastSplitCancelled = state == .cancelled
        return splits.remove(at: place)
    }

    private subscript(group: GroupID) -> Shard? {
        group.rawValue < UInt32(count) ? shards[Int(group.rawValue)] : nil
    }

    private func position(of slot: Slot) -> Int {
        starts.partitionPoint { $0 > slot.rawValue } - 1
    }
}

extension Array {
    /// The index of the first element that satisfies `isAbove`, as all later ones do; else `count`.
    func partitionPoint(_ isAbove: (Element) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if isAbove(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

// MARK: - As bytes

extension ByteReader {
    package mutating func readSlot() throws(DecodingError) -> Slot {
        let start = offset
        guard let slot = Slot(try field(Int.self)) else {
            throw .invalid(what: "slot", offset: start)
        }
        return slot
    }

    mutating func readOptionalSlot() throws(DecodingError) -> Slot? {
        try readOptional { (reader) throws(DecodingError) in try reader.readSlot() }
    }

    mutating func readGroup() throws(DecodingError) -> GroupID {
        GroupID(try readInteger(UInt32.self))
    }

    mutating func readGroups() throws(DecodingError) -> [GroupID] {
        try readArray { (reader) throws(DecodingError) in try reader.readGroup() }
    }

    /// Skips a zero byte, which marks the later form of a value that begins with a positive count.
    mutating func skipLaterFormMark() throws(DecodingError) -> Bool {
        var ahead = self
        guard try ahead.readByte() == 0 else { return false }
        self = ahead
        return true
    }
}

extension SlotRange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(Int(first.rawValue), Int(last.rawValue))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        first = try reader.readSlot()
        last = try reader.readSlot()
        guard first <= last else { throw .invalid(what: "slots", offset: start) }
    }
}

extension ShardSplit: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(parent.rawValue), UInt64(child.rawValue), range)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        parent = try reader.readGroup()
        child = try reader.readGroup()
        range = try reader.field()
    }
}

/// Stored as its history, so that every map that can be read is sound.
extension SlotMap: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(foundingCount, count - foundingCount)
        for shard in shards {
            guard let split = shard.origin else { continue }
            writer.fields(
                UInt64(split.parent.rawValue), Int(split.range.first.rawValue),
                shard.state.rawValue)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let invalid = DecodingError.invalid(what: "slot map", offset: reader.offset)
        let founding: Int = try reader.field()
        guard (1...Topology.shardCountMax).contains(founding) else { throw invalid }
        self.init(founding: founding)
        for _ in 0..<(try reader.field(Int.self)) {
            guard let split = begin(try reader.readGroup(), at: try reader.readSlot()),
                let state = SplitState(rawValue: try reader.readByte())
            else { throw invalid }
            switch state {
            case .underWay: break
            case .finished: finish(split.child)
            case .cancelled: cancel(split.child)
            }
        }
    }
}

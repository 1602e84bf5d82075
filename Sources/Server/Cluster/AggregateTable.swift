import Primitives
public import StateStore

// The aggregates of one shard that are in memory.
//
//   unknown ── admit (a row was read, or none is there) ──▶ clean
//   clean   ── set ──▶ dirty ── takeDirty ──▶ writing ── written ──▶ clean ── evict ──▶ unknown
//                        ▲                       │ set, notWritten
//                        └───────────────────────┘  (dirty again; the write under way is older)
//
// Aggregates that are dirty or being written never leave memory, so a reader that looks at the
// table first and the store second always sees the newest state. Neither do those changed in the
// current window, whose checksum is taken at its end; a window's entries bound their number.

/// An aggregate whose newest state is not in the store yet.
public struct ChangedAggregate<Aggregate: ShardAggregate>: Sendable {
    public let key: AggregateKey
    public let aggregate: Aggregate
    fileprivate let encoded: AggregateRow?

    public var row: AggregateRow { encoded ?? aggregate.row(key: key) }
}

/// The aggregates in memory, and which of them the store does not have yet. A value without I/O.
///
/// Each key is looked up once, for its place. All state but the aggregates themselves has plain
/// types, and what entries call is inlinable: generic types would be looked up at run time.
public struct AggregateTable<Aggregate: ShardAggregate>: Sendable {
    @usableFromInline var places = PlaceTable()
    /// By place; nil for a key without one. A free place keeps its last aggregate until it is
    /// reused: releasing thousands at once would stall the loop.
    @usableFromInline var aggregates: [Aggregate?] = []

    /// Whether a removal may be unwritten.
    private var hasRemovals = false

    /// The clean aggregates that stay in memory, about 4 KiB each. Some more may gather before an
    /// eviction.
    public var cleanCountMax: Int

    public init(cleanCountMax: Int) {
        self.cleanCountMax = cleanCountMax
    }

    public var count: Int { places.count }
    public var dirtyCount: Int { places.dirty.count }
    /// The aggregates that the store may lack, at most: those being written may have changed again.
    public var unwrittenCount: Int { places.dirty.count + places.writing.count }

    /// True when the table knows whether the aggregate exists.
    public func knows(_ key: AggregateKey) -> Bool { places[key] != nil }

    /// The aggregate of a key that the table knows; nil when there is none.
    @inlinable
    public subscript(key: AggregateKey) -> Aggregate? { aggregates[places.known(key)] }

    /// The same for an aggregate that the caller sets next: it changes without a copy meanwhile.
    @inlinable
    public mutating func take(_ key: AggregateKey) -> Aggregate? {
        aggregates[places.known(key)].take()
    }

    /// The same as a use, which delays its eviction; nil outside for an unknown key.
    @inlinable
    public mutating func use(_ key: AggregateKey) -> Aggregate?? {
        guard let place = places[key] else { return nil }
        places.noteUse(of: place)
        return .some(aggregates[place])
    }

    mutating func findMissing(_ keys: EntryKeys, _ missing: inout [AggregateKey]) {
        for key in keys.created { admit(key, nil) }
        for key in keys.known where places[key] == nil { missing.append(key) }
    }

    /// Adds the stored aggregate of an unknown key, or that there is none.
    public mutating func admit(_ key: AggregateKey, _ aggregate: Aggregate?) {
        guard places[key] == nil else { return }
        put(aggregate, at: places.add(key))
    }

    /// Changes or creates an aggregate.
    @inlinable
    public mutating func set(_ key: AggregateKey, _ aggregate: Aggregate) {
        let place = places[key] ?? places.add(key)
        put(aggregate, at: place)
        places.noteChange(at: place)
    }

    /// Removes an aggregate, which need not be known.
    public mutating func remove(_ key: AggregateKey) {
        let place = places[key] ?? places.add(key)
        put(nil, at: place)
        places.noteChange(at: place, isCompared: false)
        hasRemovals = true
    }

    /// Removed aggregates that the store may still have. They are written with `takeDirty`.
    public var removedKeys: [AggregateKey] {
        guard hasRemovals else { return [] }
        return (places.dirty + places.writing).filter { aggregates[$0] == nil }.map(places.key)
    }

    /// Changes a known aggregate that other replicas may have removed as expired, and so leaves it
    /// out of the window's checksum.
    public mutating func amend(_ key: AggregateKey, _ aggregate: Aggregate) {
        guard let place = places[key] else { preconditionFailure("\(key) was not loaded") }
        put(aggregate, at: place)
        places.noteChange(at: place, isCompared: false)
    }

    @inlinable
    mutating func put(_ aggregate: Aggregate?, at place: Int) {
        if place == aggregates.count {
            aggregates.append(aggregate)
        } else {
            aggregates[place] = aggregate
        }
    }

    /// Every changed aggregate; the caller encodes and writes them. They stay in memory until
    /// `written`.
    public mutating func takeDirty() -> [ChangedAggregate<Aggregate>] {
        let taken = places.takeDirty()
        var changed: [ChangedAggregate<Aggregate>] = []
        changed.reserveCapacity(taken.count)
        for place in taken {
            guard let aggregate = aggregates[place] else { continue }
            changed.append(
                ChangedAggregate(
                    key: places.key(at: place), aggregate: aggregate,
                    encoded: places.takeRow(at: place)))
        }
        return changed
    }

    /// The rows of the last `takeDirty` are in the store.
    public mutating func written() {
        places.written()
        hasRemovals = !removedKeys.isEmpty
        evict()
    }

    /// The rows of the last `takeDirty` were not written: the next call returns them again.
    public mutating func notWritten() {
        places.notWritten()
    }

    /// Aggregates whose newest state may not be stored yet, in no particular order.
    public func unwritten(
        where matches: (AggregateKey, Aggregate) -> Bool
    ) -> [AggregateKey: Aggregate] {
        var found: [AggregateKey: Aggregate] = [:]
        for list in [places.dirty, places.writing] {
            for place in list {
                let key = places.key(at: place)
                if let aggregate = aggregates[place], matches(key, aggregate) {
                    found[key] = aggregate
                }
            }
        }
        return found
    }

    /// A checksum for each aggregate that was changed since the last call, in its newest state.
    package mutating func takeWindow() -> [UInt32] {
        let window = places.takeWindow()
        var checksums: [UInt32] = []
        checksums.reserveCapacity(window.count)
        for place in window {
            if let checksum = checksum(at: place) { checksums.append(checksum) }
        }
        return checksums
    }

    /// Takes the older checksums of a large window now, so that its end does not stall the loop.
    /// A window of payments stays below the count, so none of their rows is encoded twice.
    public mutating func prepareWindow(leaving count: Int = 1024) {
        for place in places.takeOldOfWindow(leaving: count) { _ = checksum(at: place) }
    }

    private mutating func checksum(at place: Int) -> UInt32? {
        if let known = places.checksum(at: place) { return known }
        guard let row = aggregates[place]?.row(key: places.key(at: place)) else { return nil }
        let checksum = row.checksum
        places.keep(row, checksum: checksum, at: place)
        return checksum
    }

    /// Evicts aggregates where nothing was written for a while.
    public mutating func trim() {
        evict()
    }

    /// Evicts the least recently used clean aggregates, down to the bound.
    private mutating func evict() {
        // Enough to spread the cost of choosing, and few enough for a short pause.
        guard places.count > cleanCountMax + min(cleanCountMax / 2, 1024) else { return }
        places.removeOldest(downTo: cleanCountMax)
    }
}

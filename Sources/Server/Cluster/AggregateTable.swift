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
//
// Each state is encoded at most once, for its checksum and for the store. A follower then sheds a
// finished aggregate: it frees the objects while the processor has them cached, and keeps the row.
// A reader gets the aggregate decoded from that row. Once the row is written, the key is unknown.

/// The aggregates in memory, and which of them the store does not have yet. A value without I/O.
///
/// Each key is looked up once, for its place. All state but the aggregates themselves has plain
/// types, and what entries call is inlinable: generic types would be looked up at run time.
public struct AggregateTable<Aggregate: ShardAggregate>: Sendable {
    @usableFromInline var places = PlaceTable()
    /// By place; nil for a key without one, and for one that is shed. A free place keeps its last
    /// aggregate until it is reused: releasing thousands at once would stall the loop.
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
    public subscript(key: AggregateKey) -> Aggregate? { aggregate(at: places.known(key)) }

    @inlinable
    func aggregate(at place: Int) -> Aggregate? {
        places.isShed(at: place) ? decodeRow(at: place) : aggregates[place]
    }

    @usableFromInline
    func decodeRow(at place: Int) -> Aggregate {
        let row = places.row(at: place)
        do { return try Aggregate(row: row) } catch {
            preconditionFailure(
                "the row of \(row.key) was just encoded, and is unreadable: \(error)")
        }
    }

    /// The same for an aggregate that the caller sets next: it changes without a copy meanwhile.
    @inlinable
    public mutating func take(_ key: AggregateKey) -> Aggregate? {
        let place = places.known(key)
        return places.isShed(at: place) ? decodeRow(at: place) : aggregates[place].take()
    }

    /// The same as a use, which delays its eviction; nil outside for an unknown key.
    @inlinable
    public mutating func use(_ key: AggregateKey) -> Aggregate?? {
        guard let place = places[key] else { return nil }
        if places.isShed(at: place) { unshed(at: place) }
        places.noteUse(of: place)
        return .some(aggregates[place])
    }

    /// A use without a read; false for an unknown key.
    @discardableResult
    mutating func keep(_ key: AggregateKey) -> Bool {
        guard let place = places[key] else { return false }
        if places.isShed(at: place) { unshed(at: place) }
        places.noteUse(of: place)
        return true
    }

    @usableFromInline
    mutating func unshed(at place: Int) {
        aggregates[place] = decodeRow(at: place)
        places.unshed(at: place)
    }

    mutating func findMissing(_ keys: EntryKeys, _ missing: inout [AggregateKey]) {
        for key in keys.created { admit(key, nil) }
        for key in keys.known where !keep(key) { missing.append(key) }
    }

    /// Adds the stored aggregate of an unknown key, or that there is none.
    public mutating func admit(_ key: AggregateKey, _ aggregate: Aggregate?) {
        let (place, isNew) = places.add(key)
        if isNew { put(aggregate, at: place) }
    }

    /// Changes or creates an aggregate.
    @inlinable
    public mutating func set(_ key: AggregateKey, _ aggregate: consuming Aggregate) {
        let place = places.add(key).place
        put(aggregate, at: place)
        places.noteChange(at: place)
    }

    /// Removes an aggregate, which need not be known.
    public mutating func remove(_ key: AggregateKey) {
        let place = places.add(key).place
        put(nil, at: place)
        places.noteChange(at: place, isCompared: false)
        hasRemovals = true
    }

    /// Removed aggregates that the store may still have. They are written with `takeDirty`.
    public var removedKeys: [AggregateKey] {
        guard hasRemovals else { return [] }
        return (places.dirty + places.writing)
            .filter { !places.isShed(at: $0) && aggregates[$0] == nil }.map(places.key)
    }

    /// Changes a known aggregate that other replicas may have removed as expired, and so leaves it
    /// out of the window's checksum.
    public mutating func amend(_ key: AggregateKey, _ aggregate: Aggregate) {
        guard let place = places[key] else { preconditionFailure("\(key) was not loaded") }
        put(aggregate, at: place)
        places.noteChange(at: place, isCompared: false)
    }

    @inlinable
    mutating func put(_ aggregate: consuming Aggregate?, at place: Int) {
        if place == aggregates.count {
            aggregates.append(aggregate)
        } else {
            aggregates[place] = aggregate
        }
    }

    /// The rows of all changed aggregates, which stay in memory until `written`. Only those of the
    /// current window are still to be encoded, and its end needs them too.
    public mutating func takeDirty() -> [AggregateRow] {
        for place in places.dirty where places.checksum(at: place) == nil { encode(at: place) }
        return places.takeDirty()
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

    /// Aggregates of a kind whose newest state may not be stored yet, in no particular order.
    @inlinable
    public func unwritten(
        _ kind: AggregateKind, where matches: (Aggregate) -> Bool = { _ in true }
    ) -> [AggregateKey: Aggregate] {
        var found: [AggregateKey: Aggregate] = [:]
        for place in places.unwritten(kind) {
            if let aggregate = aggregate(at: place), matches(aggregate) {
                found[places.key(at: place)] = aggregate
            }
        }
        return found
    }

    /// Their keys, and those of removed ones.
    func unwrittenKeys(_ kind: AggregateKind) -> [AggregateKey] {
        places.unwritten(kind).map(places.key)
    }

    /// A checksum for each aggregate that was changed since the last call, in its newest state.
    ///
    /// - Parameter sheds: whether to keep only the rows of finished aggregates.
    package mutating func takeWindow(sheds: Bool = false) -> [UInt32] {
        let window = places.takeWindow()
        var checksums: [UInt32] = []
        checksums.reserveCapacity(window.count)
        for place in window {
            if places.checksum(at: place) == nil { encode(at: place) }
            guard let checksum = places.checksum(at: place) else { continue }
            checksums.append(checksum)
            if sheds, places.shed(at: place) { aggregates[place] = nil }
        }
        return checksums
    }

    /// Takes the older checksums of a large window now, so that its end does not stall the loop.
    package mutating func prepareWindow(leaving count: Int) {
        for place in places.takeOldOfWindow(leaving: count) where places.checksum(at: place) == nil
        {
            encode(at: place)
        }
    }

    @inline(__always)
    private mutating func encode(at place: Int) {
        guard let aggregate = aggregates[place] else { return }
        let row = aggregate.row(key: places.key(at: place))
        let isFinished = aggregate.isFinished(as: row)
        places.keep(row, isFinished: isFinished, at: place)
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

import Primitives
public import StateStore

/// The places of an aggregate table's keys, and the state of each.
///
/// A place is reused once its key was removed. Keys that are dirty, being written, or changed in
/// the current window keep theirs.
@usableFromInline
struct PlaceTable: Sendable {
    private struct Mark {
        /// Nil at a free place.
        var key: AggregateKey?
        /// Says the same without a copy of the key, as an eviction asks every place.
        var isFree = false
        var isDirty = false
        var isWriting = false
        /// Changed since the last `takeWindow`.
        var isInWindow = false
        /// Whether `rows` has it.
        var isEncoded = false
        /// Of its newest state, where that was taken before the window's end.
        var checksum: UInt32?
        /// The last use, by the table's own counter.
        var usedAt: UInt64

        var mayGo: Bool { !isFree && !isDirty && !isWriting && !isInWindow }
    }

    private var index = PlaceIndex()
    private var marks: [Mark] = []
    private var free: [Int] = []
    private var window: [Int] = []
    /// The first places of the window, which `takeOldOfWindow` has returned.
    private var oldCount = 0
    private var useCount: UInt64 = 0
    /// Changed places whose newest state is not being written, in the order of their changes.
    private(set) var dirty: [Int] = []
    private(set) var writing: [Int] = []
    /// The rows of dirty places that were encoded for a checksum, and have not changed since.
    private var rows: [Int: AggregateRow] = [:]

    /// The keys that have changed since a leader last took them; nil while none asks.
    var noted: Set<AggregateKey>?
    var notedFor: Term = 0

    var count: Int { index.count }

    @usableFromInline
    subscript(key: AggregateKey) -> Int? {
        index.find(key.shortHash) { place in
            // Comparing two optionals would copy both.
            if let other = marks[place].key { other == key } else { false }
        }
    }

    @usableFromInline
    func known(_ key: AggregateKey) -> Int {
        guard let place = self[key] else {
            preconditionFailure("\(key) was read before it was loaded")
        }
        return place
    }

    func key(at place: Int) -> AggregateKey {
        guard let key = marks[place].key else { preconditionFailure("no key at place \(place)") }
        return key
    }

    /// Gives a new key a free place, or the next one.
    @usableFromInline
    mutating func add(_ key: AggregateKey) -> Int {
        useCount += 1
        let mark = Mark(key: key, usedAt: useCount)
        let place = free.popLast() ?? marks.count
        if place == marks.count { marks.append(mark) } else { marks[place] = mark }
        index.add(place, hash: key.shortHash)
        return place
    }

    @usableFromInline
    mutating func noteUse(of place: Int) {
        useCount += 1
        marks[place].usedAt = useCount
    }

    @usableFromInline
    mutating func noteChange(at place: Int, isCompared: Bool = true) {
        noteUse(of: place)
        _ = takeRow(at: place)
        marks[place].checksum = nil
        if noted != nil, let key = marks[place].key { noted?.insert(key) }
        if !marks[place].isDirty {
            marks[place].isDirty = true
            dirty.append(place)
        }
        if isCompared, !marks[place].isInWindow {
            marks[place].isInWindow = true
            window.append(place)
        }
    }

    func checksum(at place: Int) -> UInt32? { marks[place].checksum }

    /// Spares the writer, and the window's end, a second encoding.
    mutating func keep(_ row: AggregateRow, checksum: UInt32, at place: Int) {
        marks[place].checksum = checksum
        guard marks[place].isDirty else { return }
        marks[place].isEncoded = true
        rows[place] = row
    }

    mutating func takeRow(at place: Int) -> AggregateRow? {
        guard marks[place].isEncoded else { return nil }
        marks[place].isEncoded = false
        return rows.removeValue(forKey: place)
    }

    /// Dirty places are being written from now on.
    mutating func takeDirty() -> [Int] {
        precondition(writing.isEmpty, "a second write began before the first had ended")
        for place in dirty {
            marks[place].isDirty = false
            marks[place].isWriting = true
        }
        writing = dirty
        dirty = []
        return writing
    }

    mutating func written() {
        for place in writing { marks[place].isWriting = false }
        writing = []
    }

    mutating func notWritten() {
        for place in writing {
            marks[place].isWriting = false
            guard !marks[place].isDirty else { continue }
            marks[place].isDirty = true
            dirty.append(place)
        }
        writing = []
    }

    /// The places of the window but its newest, each once. They stay in it.
    mutating func takeOldOfWindow(leaving count: Int) -> [Int] {
        guard window.count - count > oldCount else { return [] }
        defer { oldCount = window.count - count }
        return Array(window[oldCount..<(window.count - count)])
    }

    /// The places that changed since the last call.
    mutating func takeWindow() -> [Int] {
        oldCount = 0
        for place in window { marks[place].isInWindow = false }
        defer { window.removeAll(keepingCapacity: true) }
        return window
    }

    /// Removes the least recently used keys that can be removed, down to the bound.
    mutating func removeOldest(downTo countMax: Int) {
        let excess = count - countMax
        guard excess > 0 else { return }
        // Halving finds the last use that goes; sorting would stall the loop for milliseconds.
        let uses = marks.indices.map { marks[$0].mayGo ? marks[$0].usedAt : .max }
        var (low, high) = (UInt64(0), useCount)
        while low < high {
            let middle = (low + high) / 2
            if uses.count(where: { $0 <= middle }) < excess {
                low = middle + 1
            } else {
                high = middle
            }
        }
        for place in uses.indices where uses[place] <= low {
            index.remove(place, hash: key(at: place).shortHash)
            (marks[place].key, marks[place].isFree) = (nil, true)
            free.append(place)
        }
    }
}

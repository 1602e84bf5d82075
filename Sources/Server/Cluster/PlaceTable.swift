import Primitives
public import StateStore

/// The places of an aggregate table's keys, the state of each, and the rows that wait for the
/// store.
///
/// A place is reused once its key was removed. Keys that are dirty, being written, or changed in
/// the current window keep theirs.
@usableFromInline
struct PlaceTable: Sendable {
    private struct Mark {
        /// At a free place, the last one that it had.
        let key: AggregateKey
        let hash: UInt32
        /// Its position in `dirtyRows`, or else in `writingRows`; negative without a row there.
        var position: Int32 = -1
        /// The last use, by the table's own counter.
        var usedAt: UInt64
        /// Of its newest state, once that was encoded.
        var checksum: UInt32?
        var isFree = false
        var isDirty = false
        var isWriting = false
        /// Changed since the last `takeWindow`.
        var isInWindow = false
        /// `ShardAggregate.isFinished` of the state that was encoded last.
        var isFinished = false
        /// The table has only its row, until that is written.
        var isShed = false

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
    /// For each of `dirty`, its newest state where that was encoded.
    private var dirtyRows: [AggregateRow?] = []
    private(set) var writing: [Int] = []
    /// Shared with the writing thread.
    private var writingRows: [AggregateRow] = []

    /// The keys that have changed since a leader last took them; nil while none asks.
    var noted: Set<AggregateKey>?
    var notedFor: Term = 0

    var count: Int { index.count }

    @usableFromInline
    subscript(key: AggregateKey) -> Int? { find(key, hash: key.shortHash) }

    @inline(__always)
    private func find(_ key: AggregateKey, hash: UInt32) -> Int? {
        index.find(hash) { marks[$0].key == key }
    }

    @usableFromInline
    func known(_ key: AggregateKey) -> Int {
        guard let place = self[key] else {
            preconditionFailure("\(key) was read before it was loaded")
        }
        return place
    }

    @usableFromInline
    func key(at place: Int) -> AggregateKey { marks[place].key }

    /// The places of a kind that are dirty or being written. One that is both comes twice.
    @usableFromInline
    func unwritten(_ kind: AggregateKind) -> [Int] {
        dirty.filter { marks[$0].key.kind == kind } + writing.filter { marks[$0].key.kind == kind }
    }

    /// The place of a key. A new one gets a free place, or the next one.
    @usableFromInline
    mutating func add(_ key: AggregateKey) -> (place: Int, isNew: Bool) {
        let hash = key.shortHash
        if let place = find(key, hash: hash) { return (place, false) }
        useCount += 1
        let mark = Mark(key: key, hash: hash, usedAt: useCount)
        let place = free.popLast() ?? marks.count
        if place == marks.count { marks.append(mark) } else { marks[place] = mark }
        index.add(place, hash: hash)
        return (place, true)
    }

    private mutating func remove(at place: Int) {
        index.remove(place, hash: marks[place].hash)
        marks[place].isFree = true
        free.append(place)
    }

    @usableFromInline
    mutating func noteUse(of place: Int) {
        useCount += 1
        marks[place].usedAt = useCount
    }

    @usableFromInline
    mutating func noteChange(at place: Int, isCompared: Bool = true) {
        noteUse(of: place)
        if noted != nil { noted?.insert(marks[place].key) }
        if !marks[place].isDirty {
            addDirty(place, nil)
        } else if marks[place].checksum != nil {
            dirtyRows[Int(marks[place].position)] = nil
        }
        marks[place].checksum = nil
        marks[place].isShed = false
        if isCompared, !marks[place].isInWindow {
            marks[place].isInWindow = true
            window.append(place)
        }
    }

    @inline(__always)
    private mutating func addDirty(_ place: Int, _ row: AggregateRow?) {
        marks[place].isDirty = true
        marks[place].position = Int32(dirty.count)
        dirty.append(place)
        dirtyRows.append(row)
    }

    // MARK: Rows

    func checksum(at place: Int) -> UInt32? { marks[place].checksum }

    /// Keeps the newest state of a dirty place for the writer and for the window's end.
    mutating func keep(_ row: consuming AggregateRow, isFinished: Bool, at place: Int) {
        precondition(marks[place].isDirty, "place \(place) was taken without its row")
        marks[place].checksum = row.checksum
        marks[place].isFinished = isFinished
        dirtyRows[Int(marks[place].position)] = consume row
    }

    /// Whether the row of an encoded place stands for its aggregate from now on.
    mutating func shed(at place: Int) -> Bool {
        guard marks[place].isFinished, marks[place].isDirty else { return false }
        marks[place].isShed = true
        return true
    }

    @usableFromInline
    func isShed(at place: Int) -> Bool { marks[place].isShed }

    /// The table has the aggregate again.
    mutating func unshed(at place: Int) { marks[place].isShed = false }

    /// The row of a place that is shed.
    func row(at place: Int) -> AggregateRow {
        let position = Int(marks[place].position)
        return marks[place].isDirty ? dirtyRows[position]! : writingRows[position]
    }

    /// Dirty places are being written from now on. Those without a row are removed ones.
    mutating func takeDirty() -> [AggregateRow] {
        precondition(writing.isEmpty, "a second write began before the first had ended")
        writingRows.reserveCapacity(dirty.count)
        for (position, place) in dirty.enumerated() {
            marks[place].isDirty = false
            marks[place].isWriting = true
            marks[place].position = -1
            guard let row = dirtyRows[position].take() else { continue }
            marks[place].position = Int32(writingRows.count)
            writingRows.append(row)
        }
        swap(&writing, &dirty)
        // The room of an unusually large batch is given back.
        dirtyRows.removeAll(keepingCapacity: dirtyRows.count * 4 >= dirtyRows.capacity)
        return writingRows
    }

    mutating func written() {
        for place in writing {
            marks[place].isWriting = false
            if marks[place].isShed, !marks[place].isDirty { remove(at: place) }
        }
        (writing, writingRows) = ([], [])
    }

    mutating func notWritten() {
        for place in writing {
            marks[place].isWriting = false
            guard !marks[place].isDirty else { continue }
            let position = Int(marks[place].position)
            addDirty(place, position < 0 ? nil : writingRows[position])
        }
        (writing, writingRows) = ([], [])
    }

    // MARK: Windows

    /// Whether `takeOldOfWindow` has any.
    func hasOldOfWindow(leaving count: Int) -> Bool { window.count - count > oldCount }

    /// The places of the window but its newest, each once. They stay in it.
    mutating func takeOldOfWindow(leaving count: Int) -> [Int] {
        guard hasOldOfWindow(leaving: count) else { return [] }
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
        for place in uses.indices where uses[place] <= low { remove(at: place) }
    }
}

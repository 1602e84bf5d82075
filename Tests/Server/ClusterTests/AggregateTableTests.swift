import Cluster
import Primitives
import StateStore
import Testing

@Suite("Aggregates in memory")
struct AggregateTableTests {
    private var table = AggregateTable<Tally>(cleanCountMax: 4)

    private func key(_ number: Int) -> AggregateKey {
        AggregateKey(group: GroupID(3), kind: AggregateKind(rawValue: 1), id: "t\(number)")
    }

    private mutating func set(_ numbers: ClosedRange<Int>, count: UInt64) {
        for number in numbers { table.set(key(number), Tally(count: count)) }
    }

    /// Which of the first so many keys are in memory.
    private func known(of count: Int) -> [Int] {
        (0..<count).filter { table.knows(key($0)) }
    }

    @Test("what was read is there once, and what is not there is known too")
    mutating func admit() {
        #expect(!table.knows(key(0)))
        table.admit(key(0), Tally(count: 1))
        table.admit(key(1), nil)
        table.admit(key(0), Tally(count: 9))
        #expect(table[key(0)]?.count == 1)
        #expect(table.knows(key(1)))
        #expect(table[key(1)] == nil)
        #expect(table.count == 2)
        #expect(table.dirtyCount == 0)
    }

    @Test("a change is taken once, and taken again where the store had no room")
    mutating func writing() {
        set(0...1, count: 1)
        set(0...0, count: 2)
        #expect(table.dirtyCount == 2)
        let taken = table.takeDirty()
        #expect(taken.map(\.key) == [key(0), key(1)])
        #expect(taken.map(\.version) == [2, 1])
        #expect(table.dirtyCount == 0)
        #expect(table.unwrittenCount == 2)

        // One changes again while it is being written.
        set(1...1, count: 5)
        #expect(table.unwritten(key(0).kind).mapValues(\.count) == [key(0): 2, key(1): 5])
        table.notWritten()
        #expect(table.takeDirty().map(\.key) == [key(1), key(0)])
        table.written()
        #expect(table.unwrittenCount == 0)
        #expect(table.takeDirty().isEmpty)
    }

    @Test("a row that was encoded for a checksum is not written once it has changed again")
    mutating func encodedOnce() throws {
        set(0...2, count: 1)
        _ = table.takeWindow()
        set(0...0, count: 2)
        table.amend(key(1), Tally(count: 3))
        #expect(try table.takeDirty().map { try Tally(row: $0).count } == [2, 3, 1])
        // Encoded while it is being written, and changed after that.
        _ = table.takeWindow()
        table.written()
        set(0...0, count: 4)
        #expect(try table.takeDirty().map { try Tally(row: $0).count } == [4])
    }

    @Test("checksums that were taken early are those of the window's end")
    mutating func earlyChecksums() {
        var late = table
        func both(_ change: (inout AggregateTable<Tally>) -> Void) {
            change(&table)
            change(&late)
            table.prepareWindow(leaving: 1)
        }
        let keys = (0...5).map(key)
        for round in 1...2 {
            for key in keys { both { $0.set(key, Tally(count: 1)) } }
            both { $0.set(keys[0], Tally(count: round == 1 ? 2 : 7)) }
            both { $0.amend(keys[1], Tally(count: 3)) }
            both { $0.remove(keys[2]) }
            let checksums = table.takeWindow()
            #expect(checksums == late.takeWindow() && checksums.count == 5)
        }
    }

    @Test("a shed aggregate is read from its row, and goes once that is written")
    mutating func shedding() {
        set(0...3, count: 2)
        set(4...4, count: 1)
        table.remove(key(5))
        var kept = table
        #expect(table.takeWindow(sheds: true) == kept.takeWindow())
        #expect(table[key(0)]?.count == 2)
        #expect(table.removedKeys == [key(5)])
        #expect(table.unwritten(key(0).kind).count == 5)
        #expect(table.takeDirty() == kept.takeDirty())
        table.notWritten()
        #expect(table[key(1)]?.count == 2)
        #expect(table.takeDirty().map(\.key) == (0...4).map(key))

        // While they are being written, one is used, and one changes and is shed again.
        #expect(table.use(key(1))??.count == 2)
        #expect(table.take(key(2))?.count == 2)
        set(2...2, count: 4)
        _ = table.takeWindow(sheds: true)
        #expect(table[key(3)]?.count == 2)
        table.written()
        #expect(known(of: 5) == [1, 2, 4])
        #expect(table[key(2)]?.count == 4)
        #expect(table.takeDirty().map(\.version) == [4])
        table.written()
        #expect(known(of: 5) == [1, 4])
    }

    @Test("the index finds what a dictionary finds, also among equal hashes", arguments: 1...10)
    func index(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var index = PlaceIndex()
        var model: [Int: UInt32] = [:]
        for _ in 0..<2000 {
            let place = Int.random(in: 0..<60, using: &random)
            if let hash = model.removeValue(forKey: place) {
                index.remove(place, hash: hash)
                #expect(index.find(hash) { $0 == place } == nil)
            } else {
                // Around the end of the slots, where a run continues at their beginning.
                let hash = UInt32.random(in: 0..<40, using: &random) &- 20
                model[place] = hash
                index.add(place, hash: hash)
            }
            #expect(index.count == model.count)
            #expect(model.allSatisfy { place, hash in index.find(hash) { $0 == place } == place })
        }
    }

    @Test("what was not used for longest goes, and nothing that is still needed")
    mutating func eviction() {
        set(0...9, count: 1)
        _ = table.takeWindow()
        _ = table.takeDirty()
        set(0...0, count: 2)
        table.trim()
        // All are being written.
        #expect(known(of: 10) == Array(0...9))

        _ = table.use(key(3))
        table.written()
        // The first has changed again, and the fourth was read after the others were written.
        #expect(known(of: 10) == [0, 3, 8, 9])
        #expect(table[key(0)]?.count == 2)
    }

    @Test("what a window has changed stays until its checksums are taken")
    mutating func window() {
        set(0...9, count: 1)
        _ = table.takeDirty()
        table.written()
        #expect(table.count == 10)
        #expect(table.takeWindow().count == 10)
        #expect(table.takeWindow().isEmpty)
        table.trim()
        #expect(known(of: 10) == [6, 7, 8, 9])
    }

    @Test("a place that was given up is another key's")
    mutating func reuse() {
        for round in 0..<50 {
            let first = round * 10
            set(first...first + 9, count: UInt64(round))
            _ = table.takeWindow()
            _ = table.takeDirty()
            table.written()
            #expect(table.count == 4)
            for number in first + 6...first + 9 {
                #expect(table[key(number)]?.count == UInt64(round))
            }
        }
        #expect(known(of: 490).isEmpty)
    }
}

import Primitives
import StateStore
import Testing

@Suite("The filter of stored keys")
struct KeyFilterTests {
    private static func rows(_ range: Range<Int>, group: GroupID = GroupID(0)) -> [AggregateRow] {
        range.map { row("key \($0)", kind: idempotencyKey, group: group) }
    }

    @Test("It never lacks a stored key: not while it is made, grows, or rows move or are installed")
    func storedKeys() throws {
        let store = try StateStore.openInMemory()
        var stored = Self.rows(0..<50) + Self.rows(50..<100, group: GroupID(3))
        try store.write([
            batch(1, Array(stored[..<50])), batch(1, group: GroupID(3), Array(stored[50...])),
        ])
        // A snapshot that was begun before the filter, and counts later.
        let generation = try store.beginGeneration(of: GroupID(5))
        stored += Self.rows(100..<130, group: GroupID(5))
        try store.write(Array(stored[100...]), to: generation)
        store.filterKeys(of: [idempotencyKey], capacities: 16...4_096)
        let absent = Self.rows(10_000..<10_200).map(\.key)
        #expect(!absent.contains(where: store.lacks))
        var next: GroupID?
        for step in 2..<40 {
            try store.scanKeys(limit: 45)
            let rows = Self.rows(step * 200..<step * 200 + 10)
            if step % 2 == 0 {
                try store.write([batch(LogIndex(step), rows)])
            } else {
                try store.write(
                    Self.rows(step * 200..<step * 200 + 10, group: GroupID(5)), to: generation)
            }
            stored += rows
            if step == 3 { try store.beginMoving() }
            if step == 20 { try store.beginBundling([payment]) }
            next = try store.moveRows(of: next) { $0 }
            #expect(!stored.contains { store.lacks($0.key) }, "step \(step)")
        }
        while store.hasKeysToScan { try store.scanKeys(limit: 45) }
        #expect(!stored.contains { store.lacks($0.key) })
        #expect(absent.count(where: store.lacks) > 190)
        #expect(!store.lacks(key("of another kind")))
    }

    @Test("Many rows of a later kind neither delay nor fill the filter of another")
    func kindsApart() throws {
        let (store, later) = (try StateStore.openInMemory(), AggregateKind(rawValue: 49))
        let stored = Self.rows(0..<10) + (0..<2_000).map { row("card \($0)", kind: later) }
        try store.write([batch(1, stored)])
        store.filterKeys(of: [idempotencyKey, later], capacities: 64...64)
        let absent = Self.rows(10_000..<10_200).map(\.key)
        while store.hasKeysToScan {
            try store.scanKeys(limit: 500)
            #expect(absent.count(where: store.lacks) > 190)
            #expect(!stored.contains { store.lacks($0.key) })
        }
    }

    @Test("Bits that are too few for good are not made again and again")
    func bound() throws {
        let store = try StateStore.openInMemory()
        store.filterKeys(of: [idempotencyKey], capacities: 16...16)
        try store.write([batch(1, Self.rows(0..<100))])
        try store.scanKeys(limit: 1_000)
        try store.write([batch(2, Self.rows(100..<150))])
        #expect(!store.hasKeysToScan)
        try store.write([batch(3, Self.rows(150..<250))])
        #expect(store.hasKeysToScan)
    }
}

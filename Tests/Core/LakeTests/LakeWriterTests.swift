import Environment
import Lake
import Primitives
import Remote
import Synchronization
import Testing

/// Objects in memory. A hook runs before each change, to fail it or to let another writer pass.
private final class MemoryStore: ExclusiveStore {
    struct Killed: Error {}

    let objects = Mutex<[String: [UInt8]]>([:])
    private let hook = Mutex<(count: Int, run: (@Sendable () throws -> Void)?)>((0, nil))
    private let ignoresConditions: Bool

    init(ignoresConditions: Bool = false) { self.ignoresConditions = ignoresConditions }

    func before(change count: Int, _ run: @escaping @Sendable () throws -> Void) {
        hook.withLock { $0 = (count, run) }
    }

    var hasHook: Bool { hook.withLock { $0.run != nil } }

    private func willChange() throws {
        let due = hook.withLock { hook in
            hook.count -= 1
            return hook.count == 0 ? hook.run.take() : nil
        }
        try due?()
    }

    func get(_ name: String) -> [UInt8]? { objects.withLock { $0[name] } }

    func put(_ bytes: [UInt8], as name: String) throws {
        try willChange()
        objects.withLock { $0[name] = bytes }
    }

    func create(_ bytes: [UInt8], as name: String) throws {
        try willChange()
        objects.withLock { if ignoresConditions || $0[name] == nil { $0[name] = bytes } }
    }

    func remove(_ name: String) throws {
        try willChange()
        objects.withLock { $0[name] = nil }
    }

    func list(_ folder: String) -> [String] {
        objects.withLock { Array($0.keys) }.filter { $0.hasPrefix(folder + "/") }
            .map { String($0.dropFirst(folder.count + 1)) }.filter { !$0.utf8.contains(0x2F) }
            .sorted()
    }

    func writer(_ seed: UInt64 = 1) throws -> LakeWriter {
        try LakeWriter(LakeCatalog(self), seed: seed)
    }

    /// Goes on from the stored position, with one charge every ten minutes.
    func export(upTo end: UInt8, seed: UInt64 = 1) throws {
        var writer = try writer(seed)
        while case let next = writer.state.position.first ?? 0, next < end {
            let number = Int(next)
            try writer.commit([charges([number])], position: [next + 1], now: time(number))
            try writer.tidy(now: time(number))
        }
    }

    func rows() throws -> [[LakeValue]] {
        var rows = LakeRows(.charges)
        for file in try LakeCatalog(self).latest()?.files(of: .charges) ?? [] {
            try rows.append(parquet: get("charges/" + file.name) ?? [], of: file)
        }
        return (0..<rows.count).map { rows[$0] }
    }

    var versions: [Int] {
        list("charges/_delta_log").filter { $0.hasSuffix(".json") }.compactMap {
            Int($0.prefix(20))
        }
    }
}

private func time(_ number: Int) -> Timestamp { Timestamp(milliseconds: Int64(number) * 600_000) }

private func charge(_ number: Int) -> [LakeValue] {
    LakeTable.charges.columns.enumerated().map { index, column in
        switch column.kind {
        case _ where column.name == "id": .text("ch_\(number)")
        case _ where column.name == "payer": .number(0x5050_5050_5050_5000 + Int64(number))
        case .time: .time(time(number))
        case _ where (number + index).isMultiple(of: 7) || column.name == "link": .null
        case .flag: .flag(number.isMultiple(of: 3))
        case .number: .number(number.isMultiple(of: 2) ? .min + Int64(number) : .max)
        case .text: .text(String(repeating: "é", count: number % index))
        }
    }
}

private func charges(_ numbers: some Sequence<Int>) throws -> LakeRows {
    var rows = LakeRows(.charges)
    for number in numbers { try rows.append(charge(number)) }
    return rows
}

@Suite("A lake's writer")
struct LakeWriterTests {
    private let store = MemoryStore()

    @Test("files give their rows back", arguments: [1, 8, 9, 700])
    func roundTrip(count: Int) throws {
        var writer = try store.writer()
        try writer.commit([charges(0..<count), charges([3, 3])], position: [], now: time(0))
        #expect(try store.rows() == (Array(0..<count) + [3, 3]).map(charge))
    }

    @Test("a lake keeps the format of older releases until a table of billing has a row")
    func laterTables() throws {
        try store.export(upTo: 3)
        var writer = try store.writer()
        #expect(writer.state.bytes.first == 1 && !writer.state.has(.invoices))
        #expect(store.list("invoices/_delta_log") == [])
        var rows = LakeRows(.invoices)
        try rows.append(
            LakeTable.invoices.columns.map { $0.kind == .time ? .time(time(3)) : .null })
        try writer.commit([rows], position: [3], now: time(3))
        try store.export(upTo: 20)

        let state = try store.writer().state
        #expect(state.bytes.first == 2 && state.has(.invoices) && !state.has(.subscriptions))
        #expect(state.files(of: .invoices).map(\.rowCount) == [1])
        #expect(store.list("invoices/_delta_log") == ["00000000000000000000.json"])
        #expect(try store.rows() == (0..<20).map(charge))
    }

    @Test("each row arrives once, wherever a writer is killed or overtaken", arguments: [0, 1, 10])
    func exactlyOnce(othersEnd: UInt8) throws {
        for change in 1... {
            let store = MemoryStore()
            store.before(change: change) {
                guard othersEnd > 0 else { throw MemoryStore.Killed() }
                try store.export(upTo: othersEnd, seed: 2)
            }
            do { try store.export(upTo: 9) } catch is MemoryStore.Killed {} catch LakeError.conflict
            {}
            if store.hasHook {
                #expect(change > 40)
                return
            }
            try store.export(upTo: 11, seed: 3)
            #expect(try store.rows() == (0..<11).map(charge), "at change \(change)")
            // Eleven commits and one compaction.
            #expect(store.versions == Array(0..<12), "at change \(change)")
        }
    }

    @Test("files, entries and states stay few, and files outlast their replacement")
    func bounded() throws {
        try store.export(upTo: 194)
        let earlier = try store.writer().state.files(of: .charges)
        try store.export(upTo: 200, seed: 2)
        #expect(try store.rows() == (0..<200).map(charge))
        #expect(try Set(earlier).isDisjoint(with: store.writer().state.files(of: .charges)))
        #expect(earlier.allSatisfy { store.get("charges/" + $0.name) != nil })
        #expect(store.list("charges").count < 24 && store.list("_export").count == 6)
        #expect(store.versions.count < 36)
        #expect(store.list("charges/_delta_log").first?.hasSuffix(".checkpoint.parquet") == true)
    }

    @Test("an erased pseudonym is in no file two hours later, and others stay")
    func erasure() throws {
        try store.export(upTo: 10)
        var writer = try store.writer(2)
        try writer.commit([charges([3])], erased: [("ch_3", time(3))], position: [], now: time(10))
        for later in 10...22 { try writer.tidy(now: time(later)) }
        let all = store.objects.withLock { Array($0.values.joined()) }
        let found = [UInt8(3), 4].map { all.firstRange(of: [$0] + Array("PPPPPPP".utf8)) != nil }
        #expect(found == [false, true])
        #expect(try store.rows().count == 11)
    }

    @Test("a damaged file is named and never copied, and a rebuild replaces it")
    func damage() throws {
        try store.export(upTo: 7)
        let name = store.list("charges")[0]
        store.objects.withLock { $0["charges/" + name]?[30] ^= 1 }
        let error = #expect(throws: LakeError.self) { try store.export(upTo: 8) }
        #expect(error?.description.contains(name) == true)
        var writer = try store.writer()
        try writer.commit([charges([5])], position: [], replacesAll: true, now: time(9))
        #expect(try store.rows() == [charge(5)])
    }

    @Test("foreign entries, emptied places, lax stores and wrong rows are refused")
    func refusals() throws {
        try store.export(upTo: 1)
        var writer = try store.writer()
        try store.put(Array("{}\n".utf8), as: "charges/_delta_log/00000000000000000001.json")
        let error = #expect(throws: LakeError.self) { try store.export(upTo: 2) }
        #expect(error?.description.hasPrefix("another program wrote") == true)
        store.objects.withLock { $0 = [:] }
        #expect(throws: LakeError.conflict) { try writer.commit([], position: [], now: time(1)) }
        #expect(throws: RemoteError.self) { try MemoryStore(ignoresConditions: true).writer() }
        var rows = LakeRows(.charges)
        #expect(throws: LakeError.self) { try rows.append(charge(1).reversed()) }
    }

    @Test("changed bytes never trap a reader, even under a fitting checksum")
    func mutations() throws {
        try store.export(upTo: 1)
        let (state, rows) = (try store.writer().state.bytes, try charges(0..<3))
        for index in state.indices {
            var bytes = state
            bytes[index] ^= 0x81
            #expect((try? LakeState(bytes: bytes)) == nil)
        }
        let (whole, empty) = (rows.parquet, LakeRows(.charges))
        let refused = whole.indices.count { index in
            var (bytes, read) = (whole, empty)
            bytes[index] = 0xFF
            let file = LakeFile(rows, bytes: bytes, sequence: 1, nonce: 1)
            return (try? read.append(parquet: bytes, of: file)) == nil
        }
        #expect(refused > 100)
    }

    @Test("a parameter cannot end its statement")
    func parameters() {
        let query = LakeQuery("SELECT $1", parameters: [.text("');\n.shell x")], tables: [])
        let script = query.script(over: LakeState(id: 1), in: "/l", megabytes: 64, threadCount: 1)
        #expect(script.hasSuffix("answer(decode(from_base64('Jyk7Ci5zaGVsbCB4')));\n"))
    }
}

import Archive
import Environment
import Primitives
import Synchronization
import Testing

final class MemoryObjects: ObjectStore {
    private let objects = Mutex<[String: [UInt8]]>([:])
    /// Runs once, just before the first write into a folder: another cluster's step.
    let beforePut = Mutex<(folder: String, step: @Sendable () throws -> Void)?>(nil)

    func get(_ name: String) -> [UInt8]? { objects.withLock { $0[name] } }
    func remove(_ name: String) { objects.withLock { $0[name] = nil } }

    func put(_ bytes: [UInt8], as name: String) throws {
        if let hook = beforePut.withLock({ $0 }), name.hasPrefix("shop/shard-0/\(hook.folder)/") {
            beforePut.withLock { $0 = nil }
            try hook.step()
        }
        objects.withLock { $0[name] = bytes }
    }

    func list(_ folder: String) -> [String] {
        objects.withLock { Array($0.keys) }.filter { $0.hasPrefix(folder + "/") }
            .map { String($0.dropFirst(folder.count + 1)) }.sorted()
    }
}

private struct PlainSealer: Sealer, SealingKey {
    let fingerprint: UInt64 = 1
    var sealingVersion: UInt32 = 1
    var versions: [UInt32] { [sealingVersion] }

    func key(for use: SealingUse, version: UInt32) -> (any SealingKey)? {
        version == sealingVersion ? self : nil
    }

    func seal(_ payload: [UInt8], number: UInt64, beside: [UInt8]) -> [UInt8] {
        payload + [UInt8](repeating: 0, count: Seal.byteCount)
    }

    func open(_ sealed: ArraySlice<UInt8>, number: UInt64, beside: [UInt8]) -> [UInt8]? {
        Array(sealed.dropLast(Seal.byteCount))
    }
}

@Suite("A copy's takeover of an archive")
struct TakeoverTests {
    private let objects: MemoryObjects
    private let archive: ShardArchive

    init() throws {
        objects = MemoryObjects()
        archive = ShardArchive(
            group: GroupID(0),
            store: SealedStore(
                objects: objects, cluster: "shop", sealer: PlainSealer(),
                random: Samples.Chance(seed: 1)))
        try write(index: 5, of: "original", at: 0)
    }

    /// A round of a cluster, which counts as alive for 30 seconds.
    private func write(index: LogIndex, of history: String, at second: Int64) throws {
        var head = ArchiveHead()
        (head.index, head.silentFrom) = (index, Timestamp(milliseconds: (second + 30) * 1000))
        try archive.write(head, of: history)
    }

    private func copy(_ name: String, at second: Int64) -> Takeover {
        Takeover(of: "original", by: name, in: archive, at: Timestamp(milliseconds: second * 1000))
    }

    private func refusal(_ step: () throws -> Void) -> String {
        do { try step() } catch { return "\(error)" }
        return ""
    }

    @Test("a declaration under a destroyed key promises nothing, and stops no adoption")
    func oldDeclaration() throws {
        try archive.write(linksArchivedFirst: ["host"], in: "original")
        let store = SealedStore(
            objects: objects, cluster: "shop", sealer: PlainSealer(sealingVersion: 3),
            random: Samples.Chance(seed: 1))
        let later = ShardArchive(group: GroupID(0), store: store)
        try later.write(ArchiveHead(), of: "original")
        let takeover = Takeover(
            of: "original", by: "copy", in: later, at: Timestamp(milliseconds: 1))
        #expect(try takeover.linksArchivedFirst().isEmpty)
    }

    @Test("marks the original only when it shuts it out, and takes that back")
    func markAndWithdrawal() throws {
        #expect(refusal { _ = try copy("a", at: 29).begin() }.hasPrefix("the original still runs"))
        #expect(try copy("a", at: 30).begin() == ["original"])
        #expect(try archive.successor(of: "original") == nil)
        for _ in 0..<2 { try copy("a", at: 31).shutOut() }
        #expect(try archive.successor(of: "original") == "a")
        try copy("a", at: 32).withdraw()
        #expect(try archive.successor(of: "original") == nil)
        try copy("b", at: 33).shutOut()
        try copy("a", at: 34).withdraw()
        #expect(try archive.successor(of: "original") == "b")
    }

    @Test("sees an original that starts just before the mark, also once it has stopped again")
    func returningOriginal() throws {
        _ = try copy("a", at: 30).begin()
        objects.beforePut.withLock {
            $0 = ("successors", { try write(index: 6, of: "original", at: 40) })
        }
        #expect(refusal { try copy("a", at: 40).shutOut() }.hasPrefix("the original still runs"))
        try copy("a", at: 41).withdraw()
        #expect(refusal { try copy("a", at: 99).shutOut() }.hasSuffix("restore it again"))
        #expect(try archive.successor(of: "original") == nil)
    }

    @Test("lets one of two copies through", arguments: ["takeovers", "successors"])
    func rivals(folder: String) throws {
        for name in ["a", "b"] { _ = try copy(name, at: 30).begin() }
        objects.beforePut.withLock { $0 = (folder, { try? copy("b", at: 40).shutOut() }) }
        let winner = folder == "takeovers" ? "b" : "a"
        #expect(refusal { try copy("a", at: 40).shutOut() }.isEmpty == (winner == "a"))
        #expect(try archive.successor(of: "original") == winner)
        #expect(try archive.successor(of: winner) == nil)
    }

    @Test("succeeds an interrupted copy after a minute, which then never opens")
    func interruptedCopy() throws {
        try copy("a", at: 30).shutOut()
        #expect(refusal { try copy("b", at: 89).shutOut() }.hasSuffix("wait a minute"))
        try copy("b", at: 90).shutOut()
        #expect(refusal { try copy("a", at: 200).shutOut() }.hasSuffix("must not open"))
        #expect(refusal { try copy("a", at: 200).withdraw() }.hasSuffix("must not open"))
        #expect(try copy("c", at: 200).silentHistories() == ["original", "a", "b"])
    }

    @Test("counts a link as archived first only if every cluster that ran has promised it")
    func promises() throws {
        try archive.write(linksArchivedFirst: ["host", "adyen"], in: "original")
        try copy("a", at: 30).shutOut()
        #expect(try copy("b", at: 99).linksArchivedFirst() == ["host", "adyen"])
        try write(index: 3, of: "a", at: 40)
        #expect(try copy("b", at: 99).linksArchivedFirst() == [])
        try archive.write(linksArchivedFirst: ["host"], in: "a")
        #expect(try copy("b", at: 99).linksArchivedFirst() == ["host"])
    }
}

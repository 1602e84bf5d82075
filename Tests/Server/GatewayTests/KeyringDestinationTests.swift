import Keyring
import Node
import Primitives
import Testing

@Suite("The keyring's destination")
struct KeyringDestinationTests {
    private static let now = Timestamp(milliseconds: 0)
    private static func key(_ byte: UInt8) -> [UInt8] { [UInt8](repeating: byte, count: 40) }

    private let objects = MemoryObjects()
    private let first = Keyring(
        check: key(0), lineage: 1, wrappedFingerprintKey: key(0), wrappedKey: key(1), created: now)
    private var second: Keyring { first.staging(Self.key(2), at: Self.now)! }
    private var home: KeyringDestination {
        KeyringDestination(objects, cluster: "shop", jurisdiction: "eu")
    }

    @Test("the late write of an outdated node loses no key, and is removed")
    func lateWrite() throws {
        #expect(try home.store(first))
        let name = "shop/" + objects.list("shop")[0]
        let bytes = try #require(objects.get(name))
        #expect(try [home.store(second), home.store(first)] == [true, false])
        try objects.put(bytes, as: name)
        #expect(try home.copies() == [first, second])
        #expect(try home.store(second))
        #expect(try home.copies() == [second])
    }

    @Test("a damaged copy is written again, and another jurisdiction writes none")
    func faults() throws {
        #expect(try home.store(first))
        try objects.put([1], as: "shop/" + objects.list("shop")[0])
        #expect(try home.store(first))
        #expect(try home.copies() == [first])
        let abroad = KeyringDestination(objects, cluster: "shop", jurisdiction: "us")
        #expect(throws: (any Error).self) { try abroad.store(second) }
    }
}

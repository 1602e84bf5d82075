import Keyring
import Primitives
import Testing

private func key(_ byte: UInt8) -> [UInt8] { [UInt8](repeating: byte, count: 40) }
private let now = Timestamp(milliseconds: 1000)

/// One data key, under the key-encryption key with this check.
private func keyring(_ check: UInt8, version: Int = 1, lineage: UInt64 = 1) -> Keyring {
    let first = Keyring(
        check: key(check), lineage: lineage, wrappedFingerprintKey: key(0), wrappedKey: key(1),
        created: now)
    return version == 1 ? first : first.marked(wrappingVersion: version, at: now)
}

private func protected(
    by maker: String? = "a", _ copies: (check: UInt8, version: Int)...
) -> ProtectedKeys {
    var keys = ProtectedKeys(owner: "shop/eu")
    keys.hsmKey = HSMKey(label: "label", mechanism: .cbcCMAC, maker: maker, created: now)
    keys.copies = copies.map { .init(version: $0.version, check: key($0.check), bytes: [1]) }
    return keys
}

struct ProtectedKeysTests {
    private let older = ProtectedKeys(owner: "shop/eu")

    private func step(
        _ keys: ProtectedKeys, _ ring: Keyring = keyring(5), peers: [ProtectedKeys?] = [],
        label: String? = nil
    ) -> ProtectedKeys.Step? {
        let goal = CustodyGoal(ring, round: 0, peers: peers.map { $0.map { KeyCustody($0, ring) } })
        return keys.step(toward: goal, node: "a", label: label)
    }

    @Test("an older vault stays as it is until a peer has followed an order")
    func migration() {
        var peer = protected(by: "b", (5, 1))
        #expect(step(older, peers: [peer], label: "operator's") == nil)
        peer.round = 1
        #expect(step(older, peers: [nil, peer]) == .replaceHSMKey)
    }

    @Test("the token's key stays while a node that may share it is silent or needs it")
    func sharedToken() {
        var keys = protected((5, 1))
        keys.hasTokenKey = true
        let migrated = protected(by: "b", (5, 1))
        #expect(step(keys, peers: [migrated, nil]) == nil)
        #expect(step(keys, peers: [migrated, older]) == nil)
        #expect(step(keys, peers: [migrated]) == .destroyTokenKey)
    }

    @Test("a node leaves another node's key, and follows the operator's label")
    func makers() {
        #expect(step(protected((5, 1))) == nil)
        #expect(step(protected(by: "b", (5, 1))) == .replaceHSMKey)
        #expect(step(protected(by: nil, (5, 1))) == .replaceHSMKey)
        #expect(step(protected(by: nil, (5, 1)), label: "label") == nil)
        #expect(step(protected(by: nil, (5, 1)), label: "another") == .replaceHSMKey)
    }

    @Test("the next key waits, and the replaced one goes with its HSM key")
    func copies() {
        let keys = protected((5, 1), (7, 2))
        #expect(step(keys) == nil)
        #expect(keys.next(after: keyring(5))?.check == key(7))
        #expect(!KeyCustody(keys, keyring(5)).hasOldKeys)
        let rotated = keyring(7, version: 2)
        #expect(keys.next(after: rotated) == nil)
        #expect(keys.needed(for: rotated).map(\.check) == [key(7)])
        #expect(KeyCustody(keys, rotated).hasOldKeys)
        #expect(step(keys, rotated) == .replaceHSMKey)
    }

    @Test("of any two rotated keyrings exactly one gives way, and none to a stranger")
    func order() {
        let rising = [
            keyring(5), keyring(9, version: 2), keyring(3, version: 2), keyring(8, version: 3),
        ]
        for (place, one) in rising.enumerated() {
            #expect(rising.map(one.supersedes) == rising.indices.map { $0 < place })
            #expect(!keyring(1, version: 9, lineage: 2).supersedes(one))
        }
        #expect(!keyring(1).supersedes(keyring(5)), "a software vault beside an HSM")
    }

    @Test("bytes of before version 11 stay; later ones are read back, and refused when cut")
    func bytes() throws {
        let first = KeyReport(keyring: keyring(5), isConfirmed: true, count: nil)
        let date: [UInt8] = [0xD0, 0x0F]
        let parts: [[UInt8]] = [
            key(5), [1, 0, 0, 0, 0, 0, 0, 0], key(0), date, [1, 1, 0, 0, 0], key(1), date,
            [1, 1, 0],
        ]
        #expect(first.encoded == Array(parts.joined()))
        var keys = protected((5, 1), (7, 2))
        (keys.discarded, keys.round, keys.hasTokenKey) = (["old"], 3, true)
        let ring = keyring(7, version: 2)
        let later = KeyReport(
            keyring: ring, isConfirmed: true, count: nil,
            custody: KeyCustody(keys, ring, trouble: "full"))
        #expect(try KeyReport(encoded: later.encoded) == later)
        #expect(try ProtectedKeys(encoded: keys.encoded) == keys)
        for count in keys.encoded.indices {
            #expect((try? ProtectedKeys(encoded: Array(keys.encoded.prefix(count)))) == nil)
        }
    }
}

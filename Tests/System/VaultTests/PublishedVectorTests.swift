import Foundation
import PostQuantum
import Primitives
import Testing
import Vault

func bytes(hex: String) -> [UInt8] {
    let digits = hex.compactMap(\.hexDigitValue)
    return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
}

/// Each primitive through our own wrapper. The large files come with the sources of swift-crypto.
struct PublishedVectorTests {
    private func vectors<Value: Decodable>(_ path: String) throws -> Value {
        let build = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()
            .deletingLastPathComponent()
        let file = build.appendingPathComponent("../../checkouts/swift-crypto/Tests/" + path)
        return try JSONDecoder().decode(Value.self, from: Data(contentsOf: file.standardized))
    }

    private struct Wycheproof: Decodable {
        struct Case: Decodable { let key, iv, aad, msg, ct, tag, result: String }
        struct Group: Decodable {
            let keySize, ivSize: Int
            let tests: [Case]
        }
        let testGroups: [Group]
    }

    @Test("AES-256-GCM of cards: Project Wycheproof")
    func wycheproof() throws {
        let cases = (try vectors("Test Vectors/aes_gcm_test.json") as Wycheproof).testGroups
            .filter { $0.keySize == 256 && $0.ivSize == 96 }.flatMap(\.tests)
        #expect(Set(cases.map(\.result)) == ["valid", "invalid"])
        for one in cases {
            let (key, beside) = (bytes(hex: one.key), bytes(hex: one.aad))
            let (plain, sealed) = (bytes(hex: one.msg), bytes(hex: one.iv + one.ct + one.tag))
            let opened = try? GCM.decrypt(sealed[...], using: key, authenticating: beside)
            #expect(opened?.reveal { $0 } == (one.result == "valid" ? plain : nil))
            let made = GCM.encrypt(
                plain, using: key, nonce: bytes(hex: one.iv), authenticating: beside)
            #expect((made == sealed) == (one.result == "valid"))
        }
    }

    @Test("AES-256-GCM of rows, entries and frames: cases 13 and 14 of the submission to NIST")
    func nist() {
        let key = AESKey([UInt8](repeating: 0, count: 32))
        #expect(
            key.seal([], number: 0, beside: []) == bytes(hex: "530f8afbc74536b9a963b4f1c4cb738b"))
        let sealed = bytes(hex: "cea7403d4d606b6e074ec5d3baf39d18 d0d1c8a799996bf0265b98b5d48ab919")
        #expect(key.open(sealed[...], number: 0, beside: []) == [UInt8](repeating: 0, count: 16))
    }

    private struct HPKECase: Decodable {
        struct Encryption: Decodable { let aad, ct, pt: String }
        enum CodingKeys: String, CodingKey {
            case mode, info, ikmE, ikmR, enc, pkRm, encryptions
            case kem = "kem_id"
            case kdf = "kdf_id"
            case aead = "aead_id"
        }
        let mode, kem, kdf, aead: Int
        let info, ikmE, ikmR, enc, pkRm: String
        let encryptions: [Encryption]
    }

    @Test("HPKE of edges and devices: the vectors of RFC 9180")
    func hpke() throws {
        let all: [HPKECase] = try vectors("CryptoTests/HPKE/hpke-test-vectors.json")
        let one = try #require(
            all.first { [$0.mode, $0.kem, $0.kdf, $0.aead] == [0, 0x10, 1, 2] })
        var seeds = (bytes(hex: one.ikmE), bytes(hex: one.ikmR))
        let (own, peer) = (HPKEKeyPair(taking: &seeds.0), HPKEKeyPair(taking: &seeds.1))
        #expect(own.publicKey == bytes(hex: one.enc) && peer.publicKey == bytes(hex: one.pkRm))
        let info = bytes(hex: one.info)
        let sender = try #require(HPKEContext(sender: own, to: peer.publicKey, info: info))
        let receiver = try #require(HPKEContext(receiver: peer, from: own.publicKey, info: info))
        #expect(one.encryptions.count == 257)
        for (number, each) in zip(UInt64.min..., one.encryptions) {
            let (plain, beside) = (bytes(hex: each.pt), bytes(hex: each.aad))
            let sealed = bytes(hex: each.ct)[...]
            #expect(sender.seal(plain, number: number, beside: beside) == sealed)
            let opened = try receiver.open(sealed, number: number, beside: beside)
            #expect(opened.reveal { $0 } == plain)
        }
    }

    @Test("AES key wrap: RFC 3394, 4.6")
    func keyWrap() throws {
        let outer = try LockedKey(Secret(Array(0..<32)))
        var wrapped = bytes(
            hex: "28C9F404C4B810F4 CBCCB35CFB87F826 3F5786E2D80ED326 CBC7F0E71A99F43B"
                + "FB988B9B7A02DD21")
        let key = bytes(hex: "00112233445566778899AABBCCDDEEFF 000102030405060708090A0B0C0D0E0F")
        #expect(try KeyWrap.unwrap(wrapped, under: outer).reveal { $0 } == key)
        wrapped[20] ^= 1
        #expect(throws: VaultError.authenticationFailed) {
            try KeyWrap.unwrap(wrapped, under: outer)
        }
    }

    @Test("HKDF: RFC 5869, A.1; HMAC: RFC 4231, 4.3; SHA-256: FIPS 180-4")
    func hashes() {
        let key = derivedKey(
            from: Secret([UInt8](repeating: 0x0B, count: 22)), salt: Array(0...12),
            info: Array(0xF0...0xF9))
        #expect(
            key.reveal { $0 }
                == bytes(hex: "3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf"))
        #expect(
            authenticationCode(
                of: Array("what do ya want for nothing?".utf8), key: Array("Jefe".utf8))
                == bytes(hex: "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"))
        #expect(
            sha256Digest(of: Array("abc".utf8))
                == bytes(hex: "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"))
    }

    @Test("HMAC under a locked key is that of swift-crypto, across the ends of blocks")
    func lockedCodes() throws {
        let key = Array<UInt8>(100..<132)
        let locked = try LockedKey(Secret(key))
        for count in 0..<UInt8(200) {
            #expect(
                locked.authenticationCode(of: Array(0..<count / 3), Array(count / 3..<count))
                    == authenticationCode(of: Array(0..<count), key: key))
        }
    }

    @Test("X-Wing: the vectors of its draft")
    func xWing() throws {
        let cases: [[String: String]] = try vectors("CryptoTests/KEM/test-vectors.json")
        #expect(cases.count == 3)
        for one in cases.map({ $0.mapValues { bytes(hex: $0) } }) {
            let key = try XWing(seed: one["seed"]!)
            #expect(key.publicKey == one["pk"])
            #expect(try key.decapsulate(one["ct"]!).reveal { $0 } == one["ss"])
        }
    }
}

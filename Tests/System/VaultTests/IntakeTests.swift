import Crypto
import Foundation
import Keyring
import Primitives
import Testing
import Vault

struct IntakeTests {
    private let random = TestRandom(seed: 7)
    private let card = Array("4242424242424242".utf8)

    private func sealed(to intake: Intake) throws -> [UInt8] {
        try #require(intake.key.seal(card, for: .device, beside: [1], random: random))
    }

    @Test("Any member opens a message, but only for its use, its facts and its jurisdiction")
    func binding() throws {
        let message = try sealed(to: Intake(vault(), policy: KeyPolicy()))
        let other = Intake(try vault(), policy: KeyPolicy())
        #expect(try other.open(message, for: .device, beside: [1]).reveal { $0 } == card)
        for (use, beside) in [(IntakeUse.edge, 1 as UInt8), (.device, 2)] {
            #expect(throws: VaultError.authenticationFailed) {
                try other.open(message, for: use, beside: [beside])
            }
        }
        #expect(throws: VaultError.unknownKey) {
            try Intake(vault(key: 2), policy: KeyPolicy()).open(message, for: .device, beside: [1])
        }
    }

    @Test("No changed or shortened message opens, and nothing is sealed to a point off the curve")
    func damage() throws {
        let intake = Intake(try vault(), policy: KeyPolicy())
        let message = try sealed(to: intake)
        for place in message.indices {
            var changed = message
            changed[place] ^= 1
            for wrong in [changed, Array(message[..<place])] {
                #expect(throws: VaultError.self) {
                    try intake.open(wrong, for: .device, beside: [1])
                }
            }
        }
        for point in [[], [0], [4] + [UInt8](repeating: 0, count: 64)] {
            #expect(
                IntakeSender(to: IntakeKey(publicKey: point), for: .edge, random: random) == nil)
        }
    }

    @Test("A key is known before it is handed out, and opens until its data key is destroyed")
    func rotation() throws {
        let (software, keys, policy) = (try softwareVault(), try vault(), KeyPolicy())
        let intake = Intake(keys, policy: policy)
        let (first, message) = (intake.key, try sealed(to: intake))
        func use(_ keyring: Keyring) throws {
            keys.replace(by: try UnwrappedKeys(keyring, by: software, random: random))
        }
        func advance(at milliseconds: Int64) throws {
            let (keyring, now) = (keys.keyring, Timestamp(milliseconds: milliseconds))
            let count = policy.goal(of: keyring, at: now).map {
                KeyReport.Count(goal: $0, residue: Residue())
            }
            let report = KeyReport(keyring: keyring, isConfirmed: true, count: count)
            try use(keyring.advanced(by: [report], at: now))
        }
        let staged = try #require(
            keys.keyring.staging(try software.makeKey(random: random), at: .init(milliseconds: 0)))
        try use(staged)
        #expect(intake.key == first)
        let late = KeyCache(try UnwrappedKeys(staged, by: software, random: random))
        try advance(at: 0)
        #expect(intake.key != first)
        _ = try Intake(late, policy: policy).open(sealed(to: intake), for: .device, beside: [1])
        try advance(at: 0)
        try advance(at: intake.keptFor.wholeMilliseconds - 1)
        keys.dropCardKeys()
        #expect(try intake.open(message, for: .device, beside: [1]).reveal { $0 } == card)
        try advance(at: intake.keptFor.wholeMilliseconds)
        #expect(throws: VaultError.unknownKey) {
            try intake.open(message, for: .device, beside: [1])
        }
    }

    @Test("A series of swift-crypto's HPKE opens in any order")
    func otherSender() throws {
        let intake = Intake(try vault(), policy: KeyPolicy())
        var sender = try HPKE.Sender(
            recipientKey: P256.KeyAgreement.PublicKey(x963Representation: intake.key.publicKey),
            ciphersuite: .P256_SHA256_AES_GCM_256, info: Data("sunny edge 1".utf8))
        let header = intake.key.id + Array(sender.encapsulatedKey)
        let series = try (0..<3).map { _ in header + Array(try sender.seal(card)) }
        let receiver = IntakeReceiver(intake, for: .edge)
        for number in [2, 0, 1] {
            let opened = try receiver.open(series[number], number: UInt64(number), beside: [])
            #expect(opened.reveal { $0 } == card)
        }
    }

    @Test("The derivation never changes: devices hold sales across an upgrade")
    func pinned() throws {
        #expect(Intake(try vault(), policy: KeyPolicy()).key.id == bytes(hex: "3163dac068c89e01"))
    }
}

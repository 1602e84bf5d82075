import Keyring
import Primitives
import Testing

private func key(_ byte: UInt8) -> [UInt8] { [UInt8](repeating: byte, count: 40) }
private func day(_ number: Int64) -> Timestamp { Timestamp(milliseconds: number * 86_400_000) }

private let first = Keyring(
    check: key(0), lineage: 1, wrappedFingerprintKey: key(0), wrappedKey: key(1), created: day(0))

/// The report of a node that has counted on this day.
private func report(_ keyring: Keyring, rows: Int = 0, on today: Int64 = 30) -> KeyReport {
    var residue = Residue()
    residue.rows = rows
    let count = KeyPolicy().goal(of: keyring, at: day(today)).map {
        KeyReport.Count(goal: $0, residue: residue)
    }
    return KeyReport(keyring: keyring, isConfirmed: true, count: count)
}

struct KeyringTests {
    private let staged = first.staging(key(2), at: day(30))!
    private var active: Keyring { staged.advanced(by: [report(staged)], at: day(30)) }
    private var retired: Keyring { active.advanced(by: [report(active)], at: day(30)) }
    private var destroyed: Keyring { retired.advanced(by: [report(retired, on: 65)], at: day(65)) }

    @Test("a key goes from staged to destroyed")
    func life() {
        #expect(
            [staged, active, retired, destroyed].map { $0.versions.map(\.stage) } == [
                [.active, .staged], [.active, .active], [.retired(at: day(30)), .active], [.active],
            ])
        #expect([staged, active, retired].map(\.sealing.number) == [1, 2, 2])
        #expect(active.staging(key(3), at: day(31)) == nil)
        #expect(KeyPolicy().erasureDate(of: first, at: day(3)) == day(65))
        #expect(KeyPolicy().erasureDate(of: first, at: day(40)) == day(75))
    }

    @Test("a recorded backup holds its key, and a restore has its data resealed")
    func backups() {
        #expect([active, retired].map(\.versionsInUse) == [1...2, 2...2])
        #expect(KeyPolicy().goal(of: retired, at: day(65), needed: 1) == nil)
        #expect(KeyPolicy().goal(of: retired, at: day(65), needed: 2)?.expiredThrough == 1)
        #expect([1, 2].map(retired.reviving) == [active, retired])
    }

    @Test("a key without a copy seals nothing, no backup needs it, and older keys still end")
    func waiting() {
        #expect(staged.advanced(by: [report(staged)], isRecoverable: false, at: day(30)) == staged)
        #expect(staged.versionsInUse == 1...1 && staged.withoutStaged == first)
        let third = retired.staging(key(3), at: day(60))!
        let later = third.advanced(by: [report(third, on: 65)], isRecoverable: false, at: day(65))
        #expect(later == destroyed.staging(key(3), at: day(60)))
        #expect(KeyPolicy().erasureDate(of: staged, at: day(31)) == day(95))
        #expect(KeyPolicy().erasureDate(of: staged, at: day(400)) == day(435))
    }

    @Test("a copy replaces only those of its own past")
    func copies() {
        for (old, new) in [(first, staged), (staged, destroyed), (first, destroyed)] {
            #expect(new.replaces(old) && !old.replaces(new))
        }
        let rival = first.staging(key(3), at: day(30))!
        #expect(!rival.replaces(staged) && !destroyed.replaces(rival))
        let rewrapped = active.rewrapped { key($0[0] + 9) }.marked(wrappingVersion: 2, at: day(31))
        #expect(rewrapped.replaces(active) && !active.replaces(rewrapped))
        let moved = active.rewrapped { key($0[0] + 9) }
        #expect(moved.replaces(first) && !moved.replaces(active) && !active.replaces(moved))
    }

    @Test("one node holds each step back")
    func consent() {
        let holders = [
            (staged, report(first)), (staged, report(first.staging(key(3), at: day(30))!)),
            (active, report(staged)), (active, report(active, rows: 1)),
            (retired, report(retired, on: 64)), (retired, report(retired, rows: 1, on: 65)),
            (retired, report(active, on: 65)),
        ]
        for (keyring, holder) in holders {
            #expect(
                keyring.advanced(by: [report(keyring, on: 65), holder], at: day(65)) == keyring)
        }
    }

    @Test("a node keeps a key that it needs, and takes no destroyed key back")
    func destruction() {
        #expect(retired.merging(destroyed, unneededThrough: 0) == retired)
        #expect(retired.merging(destroyed, unneededThrough: 1) == destroyed)
        #expect(destroyed.merging(first, unneededThrough: 0) == destroyed)
        #expect(first.merging(destroyed, unneededThrough: .max) == destroyed)
        #expect(
            first.merging(active.rewrapped { $0.map { $0 + 9 } }, unneededThrough: .max) == first)
    }

    @Test("nodes that stage at once and hear each other late seal only under keys that all have")
    func races() {
        for seed in UInt64(0)..<200 {
            var random = SeededRandom(seed: seed)
            var nodes = [first, first, first]
            var heard = nodes.map { _ in nodes }
            for step in UInt8(2)..<200 {
                let own = Int.random(in: 0..<3, using: &random)
                let peer = Int.random(in: 0..<3, using: &random)
                switch Int.random(in: 0..<4, using: &random) {
                case 0: nodes[own] = nodes[own].staging(key(step &* 37), at: day(1)) ?? nodes[own]
                case 1: heard[own][peer] = nodes[peer]
                case 2: nodes[own] = nodes[own].merging(heard[own][peer], unneededThrough: 0)
                default:
                    nodes[own] = nodes[own].advanced(by: heard[own].map { report($0) }, at: day(1))
                }
                let sealing = nodes[own].sealing.wrappedKey
                #expect(
                    nodes.allSatisfy { $0.versions.contains { $0.wrappedKey == sealing } },
                    "\(seed)")
            }
        }
    }

    @Test("a damaged report is refused, or is harmless")
    func damage() throws {
        let sound = report(retired, rows: 3, on: 65)
        #expect(try KeyReport(encoded: sound.encoded) == sound)
        for place in sound.encoded.indices {
            for change: UInt8 in [1, 2, 3, 0x80, 0xFF] {
                var bytes = sound.encoded
                bytes[place] ^= change
                guard let read = try? KeyReport(encoded: bytes) else { continue }
                let merged = active.merging(read.keyring, unneededThrough: 0)
                #expect(merged.versions.prefix(2).map(\.wrappedKey) == [key(1), key(2)])
                #expect(try Keyring(encoded: merged.encoded) == merged)
            }
        }
    }
}

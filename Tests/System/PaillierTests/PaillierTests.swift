import Paillier
import Primitives
import Testing

/// The arithmetic, with a short modulus. `test_totals.py` has a whole ceremony, and `phe`.
@Suite("Threshold Paillier")
struct PaillierTests {
    private static let primes = [1, 2].map { _ in SafePrimes().next(bitCount: 320) }

    private let key: ThresholdKey
    private let shares: [BigNumber]

    init() { (key, shares) = ThresholdKey.deal(Self.primes[0], Self.primes[1]) }

    private func parts(of ciphertext: BigNumber) -> [PartialDecryption] {
        zip(1..., shares).map { key.decrypt(ciphertext, as: $0, share: $1, context: [1]) }
    }

    /// Numbers that have no inverse, or are too long.
    private var oddNumbers: [BigNumber] {
        [0, 1, Self.primes[0], key.modulus, key.modulus * key.modulus * 7]
    }

    @Test("the primes are safe, and their product has all its bits")
    func safePrimes() {
        for prime in Self.primes { #expect(prime.isPrime && (prime / 2).isPrime) }
        #expect(Self.primes[0] != Self.primes[1])
        #expect(key.modulus.bitCount == 640)
    }

    @Test("any two holders open a sum, in either order")
    func pairs() {
        let plain: [BigNumber] = [0, 1099, 5_000_000_000]
        let sum = key.add(plain.map { key.encrypt($0, context: []).value })
        let parts = parts(of: sum)
        for one in parts {
            #expect(key.accepts(one, of: sum, context: [1]))
            for other in parts where other.holder != one.holder {
                #expect(key.combine(one, other) == 5_000_001_099)
            }
        }
    }

    @Test("a part is bound to its holder, share, ciphertext and context")
    func wrongParts() {
        let (sum, other) = (key.encrypt(5, context: []).value, key.encrypt(5, context: []).value)
        let right = parts(of: sum)[0]
        #expect(!key.accepts(right, of: other, context: [1]))
        #expect(!key.accepts(right, of: sum, context: [2]))
        var wrong = [key.decrypt(sum, as: 1, share: shares[1], context: [1])]
        func change(_ edit: (inout PartialDecryption) -> Void) {
            wrong.append(right)
            edit(&wrong[wrong.count - 1])
        }
        for holder in [.min, 0, 2, 4] { change { $0.holder = holder } }
        // This one would open to another total.
        change { $0.value = key.add([$0.value, key.modulus + 1]) }
        for number in oddNumbers {
            change { $0.value = number }
            change { $0.challenge = number }
            change { $0.response = number }
        }
        for part in wrong { #expect(!key.accepts(part, of: sum, context: [1])) }
    }

    @Test("another's ciphertext cannot be sent as one's own, nor a multiple of it")
    func copiedCiphertexts() {
        let sent = key.encrypt(42, context: [1])
        #expect(key.accepts(sent, context: [1]))
        #expect(!key.accepts(sent, context: [2]))
        for number in oddNumbers + [key.add([sent.value, sent.value])] {
            for field in [\ProvenCiphertext.value, \.challenge, \.plainResponse, \.randomResponse] {
                var changed = sent
                changed[keyPath: field] = number
                #expect(!key.accepts(changed, context: [1]))
            }
        }
    }

    @Test("the extremes of all contributors stay in their slots", arguments: [2, 32])
    func slots(count: Int) throws {
        let most: Int64 = 1 << 58 - 1
        var counters = TotalsCounters()
        try counters.add([most, most, -most, 0, -1, 1, most, -most, -most])
        let sent = try (0..<count).map { _ in key.encrypt(try counters.packed(), context: []) }
        let parts = parts(of: key.add(sent.map(\.value)))
        let total = try TotalsCounters(sum: key.combine(parts[0], parts[2]), of: count)
        #expect(total.values == counters.values.map { $0 * Int64(count) })

        counters[.charges] += 1
        #expect(throws: TotalsRefusal.outOfRange) { try counters.packed() }
        #expect(throws: TotalsRefusal.outOfRange) {
            try counters.add(counters.values.map { _ in .max })
        }
        for sum in [0, key.modulus] {
            #expect(throws: TotalsRefusal.outOfRange) { try TotalsCounters(sum: sum, of: count) }
        }
    }

    @Test("a period has one name, and the length of its key")
    func periods() {
        func days(_ name: String, _ length: TotalsPeriod.Length) -> String? {
            TotalsPeriod(name, isLive: true).days(as: length).map {
                "\($0.lowerBound) \($0.upperBound)"
            }
        }
        #expect(days("2028-02", .month) == "2028-02-01 2028-03-01")
        #expect(days("2026-12", .month) == "2026-12-01 2027-01-01")
        #expect(days("2026-12-31", .day) == "2026-12-31 2027-01-01")
        for name in ["2026-13", "2026-1", "2026-11-01", "../../x", ""] {
            #expect(days(name, .month) == nil)
        }
        for name in ["2026-11", "2026-02-29"] { #expect(days(name, .day) == nil) }
    }
}

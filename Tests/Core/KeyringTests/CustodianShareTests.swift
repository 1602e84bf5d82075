import Keyring
import Primitives
import Synchronization
import Testing

private final class Chance: RandomSource {
    private let state = Mutex(SeededRandom(seed: 1))

    func next() -> UInt64 { state.withLock { $0.next() } }
}

struct CustodianShareTests {
    private static let key = [UInt8](100..<132)
    private let shares = CustodianShare.split(
        Secret(key), wrapping: Array(0..<40), of: "shop/eu", random: Chance())

    @Test("the field is that of FIPS 197, 4.2")
    func field() {
        #expect(CustodianShare.product(0x57, 0x83) == 0xC1)
        #expect(CustodianShare.product(0x57, 0x13) == 0xFE)
    }

    @Test("any three shares give the key, and fewer are refused")
    func subsets() throws {
        for mask in 0..<32 {
            let some = try shares.filter { mask >> ($0.number - 1) & 1 == 1 }
                .map { try CustodianShare(encoded: $0.encoded) }
            let key = try? CustodianShare.combine(some).reveal { $0 }
            #expect(key == (some.count >= 3 ? Self.key : nil))
        }
    }

    @Test("the key and two shares are on no line: 2·f(1) + f(2) would be 3·f(0)")
    func degree() {
        let values = shares.map { Array($0.encoded.dropLast(4).suffix(32)) }
        let matches = Self.key.indices.count {
            CustodianShare.product(2, values[0][$0]) ^ values[1][$0]
                == CustodianShare.product(3, Self.key[$0])
        }
        #expect(matches < 3)
    }

    @Test("a wrong byte is found")
    func damage() {
        for place in shares[0].encoded.indices {
            var bytes = shares[0].encoded
            bytes[place] ^= 4
            #expect(throws: DecodingError.self) { try CustodianShare(encoded: bytes) }
        }
    }
}

import Paillier
import Primitives
import Vault

/// ECDSA over P-256 (FIPS 186-5, 6.4.1) with seeded nonces, as the libraries draw theirs from the
/// machine. It keeps nothing secret.
struct DeviceSigner {
    let publicKey: [UInt8]
    private let secret: BigNumber
    private let random: SimulatedRandom

    /// The power that inverts, by Fermat's little theorem.
    private static let orderLessTwo = BigNumber(bytes: [
        0xFF, 0xFF, 0xFF, 0xFF, 0x00, 0x00, 0x00, 0x00, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF,
        0xFF, 0xBC, 0xE6, 0xFA, 0xAD, 0xA7, 0x17, 0x9E, 0x84, 0xF3, 0xB9, 0xCA, 0xC2, 0xFC, 0x63,
        0x25, 0x4F,
    ])

    init(_ random: SimulatedRandom) {
        self.random = random
        (secret, publicKey) = Self.pair(random)
    }

    private static func pair(_ random: SimulatedRandom) -> (BigNumber, [UInt8]) {
        // Below the curve's order, and not zero.
        let bytes = [1] + random.bytes(31)
        return (BigNumber(bytes: bytes), DeviceKey.point(of: bytes)!)
    }

    func signature(of message: [UInt8]) -> [UInt8] {
        let order = Self.orderLessTwo + 2
        let (nonce, point) = Self.pair(random)
        let r = BigNumber(bytes: Array(point[1...32])) % order
        let sum = BigNumber(bytes: sha256Digest(of: message)) + r * secret
        let s = nonce.power(Self.orderLessTwo, modulo: order) * sum % order
        return [r.bytes, s.bytes].flatMap { [UInt8](repeating: 0, count: 32 - $0.count) + $0 }
    }
}

public import Primitives

// Shamir's scheme over GF(2⁸) with the polynomial of AES: each byte of the recovery key is the
// constant of a random polynomial of degree two, and a share has their values at its number.

/// One custodian's part of a recovery key, with the key-encryption key that it wraps.
public struct CustodianShare: Sendable {
    /// Reasons why shares give no key. Places count from 0.
    public enum Mistake: Error, Hashable, Sendable {
        case tooFew
        case givenTwice(Int, Int)
        case otherSet(Int)
    }

    public static let count = 5
    public static let threshold = 3

    /// From 1 to `count`.
    public let number: UInt8
    /// The label of the key-encryption key.
    public let owner: String
    /// The same in all shares of a set.
    public let wrappedKey: [UInt8]
    private let values: Secret<[UInt8]>

    public static func split(
        _ key: Secret<[UInt8]>, wrapping wrappedKey: [UInt8], of owner: String,
        random: any RandomSource
    ) -> [CustodianShare] {
        let polynomials = key.reveal { $0.map { random.bytes(threshold - 1) + [$0] } }
        return (1...UInt8(count)).map { number in
            let values = polynomials.map { $0.reduce(0) { product($0, number) ^ $1 } }
            return CustodianShare(
                number: number, owner: owner, wrappedKey: wrappedKey, values: Secret(values))
        }
    }

    /// The recovery key, by Lagrange interpolation at zero.
    public static func combine(_ shares: [CustodianShare]) throws(Mistake) -> Secret<[UInt8]> {
        for (place, share) in shares.enumerated() {
            guard share.wrappedKey == shares[0].wrappedKey else { throw .otherSet(place) }
            if let first = shares[..<place].firstIndex(where: { $0.number == share.number }) {
                throw .givenTwice(first, place)
            }
        }
        guard shares.count >= threshold else { throw .tooFew }
        var key = [UInt8](repeating: 0, count: valueCount)
        for share in shares {
            let weight = shares.filter { $0.number != share.number }.reduce(UInt8(1)) {
                product($0, product($1.number, inverse($1.number ^ share.number)))
            }
            share.values.reveal { values in
                for place in key.indices { key[place] ^= product(values[place], weight) }
            }
        }
        return Secret(key)
    }

    /// Without a branch or a table, whose times would depend on the key.
    package static func product(_ left: UInt8, _ right: UInt8) -> UInt8 {
        var (power, sum) = (left, UInt8(0))
        for bit in UInt8(0)..<8 {
            sum ^= power & (0 &- (right >> bit & 1))
            power = power << 1 ^ 0x1B & (0 &- (power >> 7))
        }
        return sum
    }

    /// The 254th power.
    private static func inverse(_ value: UInt8) -> UInt8 {
        (0..<254).reduce(1) { result, _ in product(result, value) }
    }
}

extension CustodianShare: BinaryCodable {
    private static let form: UInt8 = 1
    private static let valueCount = 32

    private var body: [UInt8] {
        var writer = ByteWriter()
        writer.fields(Self.form, number, owner)
        writer.writeRaw(wrappedKey)
        values.reveal { writer.writeRaw($0) }
        return writer.bytes
    }

    /// The checksum finds a share that was typed wrongly.
    public func encode(to writer: inout ByteWriter) {
        writer.writeRaw(body)
        writer.writeFixed(CRC32C.checksum(body))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let form = try reader.readByte()
        number = try reader.readByte()
        owner = try reader.field()
        wrappedKey = Array(try reader.readRaw(Keyring.wrappedByteCount))
        values = Secret(Array(try reader.readRaw(Self.valueCount)))
        guard try reader.readFixed(UInt32.self) == CRC32C.checksum(body), form == Self.form,
            (1...Self.count).contains(Int(number))
        else { throw .invalid(what: "share", offset: 0) }
    }
}

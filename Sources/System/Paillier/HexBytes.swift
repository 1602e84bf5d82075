import Crypto
import Primitives

/// Bytes that files have in hexadecimal.
package struct HexBytes: Codable, Equatable, Sendable, CustomStringConvertible {
    struct Unreadable: Error {}

    package let bytes: [UInt8]

    package init(_ bytes: some Sequence<UInt8>) { self.bytes = Array(bytes) }

    /// SHA-256 of a purpose and of parts, each with its length, so that no two lists read alike.
    init(digestFor purpose: String, _ parts: [[UInt8]]) {
        var writer = ByteWriter()
        writer.fields("sunny totals 1 " + purpose, parts)
        self.init(SHA256.hash(data: writer.bytes))
    }

    package init(from decoder: any Decoder) throws {
        let text = try String(from: decoder).utf8
        var digits = text.compactMap { Character(UnicodeScalar($0)).hexDigitValue }
        guard digits.count == text.count else { throw Unreadable() }
        if !digits.count.isMultiple(of: 2) { digits.insert(0, at: 0) }
        bytes = stride(from: 0, to: digits.count, by: 2).map {
            UInt8(digits[$0] << 4 | digits[$0 + 1])
        }
    }

    package func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }

    package var description: String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    /// The start of a digest, for people to compare.
    package var short: String { HexBytes(bytes.prefix(8)).description }
}

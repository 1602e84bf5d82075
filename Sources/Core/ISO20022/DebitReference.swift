public import Connectors

/// The id of a direct debit or of its refund, as it travels through banks: `DD-` or `DR-`, our
/// reference in capitals, and two hexadecimal digits that say which of its last letters were small.
public struct DebitReference: Hashable, Sendable, CustomStringConvertible {
    public let reference: ProcessorReference
    public let isRefund: Bool

    private static let byteCount = 3 + ProcessorReference.characterCount + 3
    /// Only the chance at the end of a reference has small letters.
    private static let mixedCount = 5

    /// Drops the reference's tail, for which an id of ISO 20022 has no room.
    public init(_ reference: ProcessorReference, isRefund: Bool) {
        let head = reference.description.prefix(ProcessorReference.characterCount)
        self.reference = ProcessorReference(String(head)) ?? reference
        self.isRefund = isRefund
    }

    /// The first one that a text names, in any case, and with any white space.
    public init?(in text: String) {
        guard text.utf8.count >= Self.byteCount else { return nil }
        let bytes = text.utf8.filter { $0 > 0x20 }
        for start in bytes.indices.dropLast(Self.byteCount - 1)
        where bytes[start + 2] == UInt8(ascii: "-") && bytes[start] | 0x20 == UInt8(ascii: "d") {
            let name = String(decoding: bytes[start..<start + Self.byteCount], as: UTF8.self)
            guard let found = Self.named(name.uppercased()) else { continue }
            self = found
            return
        }
        return nil
    }

    public var description: String {
        let text = reference.description
        let mask = text.utf8.suffix(Self.mixedCount).reduce(1) {
            $0 << 1 | ($1 >= UInt8(ascii: "a") ? 1 : 0)
        }
        return "\(isRefund ? "DR" : "DD")-\(text)-\(String(mask, radix: 16))".uppercased()
    }

    private static func named(_ name: String) -> DebitReference? {
        guard name.utf8.count == byteCount, let mask = UInt8(name.suffix(2), radix: 16) else {
            return nil
        }
        var letters = Array(name.utf8.dropFirst(3).dropLast(3))
        for place in 0..<mixedCount where mask >> place & 1 == 1 {
            letters[letters.count - 1 - place] |= 0x20
        }
        let found = ProcessorReference(String(decoding: letters, as: UTF8.self)).map {
            DebitReference($0, isRefund: name.hasPrefix("DR"))
        }
        return found?.description == name ? found : nil
    }
}

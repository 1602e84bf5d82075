public import Primitives

/// A field in which a merchant may send numbers that cannot be told from a card's, such as those of
/// gift cards. It covers every object and any depth, since objects pass their texts on to others.
public struct ExemptField: Hashable, Sendable {
    /// `metadata[KEY]`, `description` or `client_reference_id`.
    public let name: String

    /// For one merchant. Each is an exception that an assessor has to read.
    public static let countMax = 20

    /// Nil for other fields: payers type into them, or answers and statements repeat them.
    public init?(_ name: String) {
        let (isMetadata, key) = Self.lastParts(of: name)
        let isKey =
            !key.isEmpty && name.utf8.elementsEqual(Array("metadata[".utf8) + key + Array("]".utf8))
        let isPlain = ["description", "client_reference_id"].contains {
            $0.utf8.elementsEqual(name.utf8)
        }
        guard isMetadata ? isKey : isPlain else { return nil }
        self.name = name
    }

    /// - Parameter parameter: a whole name, such as `payment_intent_data[metadata][voucher]`.
    public func covers(_ parameter: String) -> Bool {
        Self.lastParts(of: parameter) == Self.lastParts(of: name)
    }

    private static func lastParts(of name: String) -> (isMetadata: Bool, key: [UInt8]) {
        let parts = Array(name.utf8).split { $0 == UInt8(ascii: "[") || $0 == UInt8(ascii: "]") }
        return (
            parts.dropLast().last?.elementsEqual("metadata".utf8) == true, Array(parts.last ?? [])
        )
    }
}

extension ExemptField: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(name) }
    public init(from reader: inout ByteReader) throws(DecodingError) { name = try reader.field() }
}

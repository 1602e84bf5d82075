public import Primitives

/// A merchant in one mode: the owner of a balance, of payouts, and of a feed of events.
public struct MerchantMode: Hashable, Sendable {
    public let merchant: MerchantID
    public let isLive: Bool

    public init(merchant: MerchantID, isLive: Bool) {
        self.merchant = merchant
        self.isLive = isLive
    }
}

extension MerchantMode: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, isLive)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        isLive = try reader.field()
    }
}

extension MerchantID {
    /// Owns the audit log, and is no merchant.
    public static let operators = MerchantID(
        stem: IdentifierStem(String(repeating: "0", count: IdentifierStem.characterCount))!)
}

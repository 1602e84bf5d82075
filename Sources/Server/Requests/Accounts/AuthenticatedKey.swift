public import Payments
public import Primitives

/// The mode, rights and limits of a key, from its account.
public struct AuthenticatedKey: Hashable, Sendable {
    public let isLive: Bool
    public let access: KeyAccess
    /// The merchant's name on statements; may be empty.
    public let merchantName: String
    public let limits: TrafficLimits

    public init(
        isLive: Bool, access: KeyAccess, merchantName: String,
        limits: TrafficLimits = TrafficLimits()
    ) {
        self.limits = limits
        self.isLive = isLive
        self.access = access
        self.merchantName = merchantName
    }
}

extension AuthenticatedKey: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(isLive, access, merchantName, limits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        isLive = try reader.field()
        access = try reader.field()
        merchantName = try reader.field()
        limits = try reader.field()
    }
}

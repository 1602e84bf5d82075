public import Primitives
public import Records

/// The mode, rights and limits of a key, from its account.
public struct AuthenticatedKey: Hashable, Sendable {
    public let isLive: Bool
    public let access: KeyAccess
    /// The merchant's name on statements; may be empty.
    public let merchantName: String
    public let limits: TrafficLimits
    /// See `APIKey.guardsSecrets`.
    public let guardsSecrets: Bool

    public init(
        isLive: Bool, access: KeyAccess, merchantName: String,
        limits: TrafficLimits = TrafficLimits(), guardsSecrets: Bool = false
    ) {
        self.guardsSecrets = guardsSecrets
        self.limits = limits
        self.isLive = isLive
        self.access = access
        self.merchantName = merchantName
    }
}

extension AuthenticatedKey: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        let flags: UInt8 = (isLive ? 1 : 0) | (guardsSecrets ? 2 : 0)
        writer.fields(flags, access, merchantName, limits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags < 4 else { throw .invalid(what: "flags of a key", offset: start) }
        (isLive, guardsSecrets) = (flags & 1 != 0, flags & 2 != 0)
        access = try reader.field()
        merchantName = try reader.field()
        limits = try reader.field()
    }
}

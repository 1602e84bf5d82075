public import Primitives

/// How much of a merchant's traffic is taken, so that stolen cards are not tried out in its shop.
/// Nil stands for the usual number, which is above what shops reach.
public struct TrafficLimits: Hashable, Sendable {
    /// Declines of one card within an hour.
    public var cardDeclines: Int?
    /// Declines of requests from one address within an hour, at one node.
    public var addressDeclines: Int?
    /// Requests with one key within a second, at one node.
    public var keyRequests: Int?

    public init(
        cardDeclines: Int? = nil, addressDeclines: Int? = nil, keyRequests: Int? = nil
    ) {
        self.cardDeclines = cardDeclines
        self.addressDeclines = addressDeclines
        self.keyRequests = keyRequests
    }

    /// A cardholder who mistypes gives up long before.
    public static let usualCardDeclines = 30
    /// A shop with a hundred payments a second, a tenth of them declined, all from one server.
    public static let usualAddressDeclines = 36_000
    /// A customer at the payment page, or the few behind one carrier's address.
    public static let usualPayerDeclines = 100
    /// More than one node answers.
    public static let usualKeyRequests = 10_000

    /// The largest numbers of declines; nil for none. Test mode has cards that are to be declined.
    public func cardDeclineMax(isLive: Bool) -> Int? {
        cardDeclines ?? (isLive ? Self.usualCardDeclines : nil)
    }

    public func addressDeclineMax(isLive: Bool) -> Int? {
        addressDeclines ?? (isLive ? Self.usualAddressDeclines : nil)
    }

    public var keyRequestMax: Int { keyRequests ?? Self.usualKeyRequests }
}

extension TrafficLimits: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        for limit in [cardDeclines, addressDeclines, keyRequests] {
            writer.writeOptional(limit) { $0.fields(UInt64($1)) }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        cardDeclines = try reader.field()
        addressDeclines = try reader.field()
        keyRequests = try reader.field()
    }
}

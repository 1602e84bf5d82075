public import Payments
public import Primitives

/// The payments of a merchant in one mode and hour, counted in the entries that change them.
public struct HourTotals: Hashable, Sendable {
    /// Captured minor units of one currency.
    public struct Volume: Hashable, Sendable {
        public let currency: Currency
        public fileprivate(set) var minorUnits: Int64
    }

    public let owner: MerchantMode
    /// Counted from 1970, by the real clock.
    public let hour: Int64
    public private(set) var approvedCount: Int64 = 0
    public private(set) var declinedCount: Int64 = 0
    public private(set) var volumes: [Volume] = []

    package init(owner: MerchantMode, hour: Int64) {
        self.owner = owner
        self.hour = hour
    }

    /// The rows are a ring of 32 days: an hour takes the row of an old one, alike on all replicas.
    public static let hourCount: Int64 = 32 * 24

    public static func hour(of time: Timestamp) -> Int64 { max(0, time.seconds) / 3600 }

    /// - Parameter captured: by these events; negative where a smaller capture replaces ours.
    package mutating func count(_ events: [PaymentEvent], captured: Int64, _ currency: Currency) {
        for event in events {
            switch event {
            case .approved(.authorization, _, _, _, _): approvedCount += 1
            case .declined(.authorization, _, _):
                // An issuer that asks for the cardholder has not decided yet.
                if case .actionRequired? = events.last { continue }
                declinedCount += 1
            default: continue
            }
        }
        guard captured != 0 else { return }
        if let place = volumes.firstIndex(where: { $0.currency == currency }) {
            volumes[place].minorUnits += captured
        } else {
            volumes.append(Volume(currency: currency, minorUnits: captured))
        }
    }
}

extension HourTotals: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, hour, approvedCount, declinedCount)
        writer.writeArray(volumes) { $0.fields($1.currency, $1.minorUnits) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        hour = try reader.field()
        approvedCount = try reader.field()
        declinedCount = try reader.field()
        volumes = try reader.readArray { (reader) throws(DecodingError) in
            Volume(currency: try reader.field(), minorUnits: try reader.field())
        }
    }
}

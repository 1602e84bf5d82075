import Cluster
public import Payments
public import Primitives
import StateStore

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

    /// The rows are a ring of 32 days: an hour takes the row of an old one, alike on all replicas.
    public static let hourCount: Int64 = 32 * 24

    public static func hour(of time: Timestamp) -> Int64 { max(0, time.seconds) / 3600 }

    /// - Parameter captured: by these events.
    mutating func count(_ events: [PaymentEvent], captured: Int64, _ currency: Currency) {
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
        guard captured > 0 else { return }
        if let place = volumes.firstIndex(where: { $0.currency == currency }) {
            volumes[place].minorUnits += captured
        } else {
            volumes.append(Volume(currency: currency, minorUnits: captured))
        }
    }
}

extension ShardEvent {
    /// Whether it may change a merchant's totals.
    var isCounted: Bool {
        guard case .payment(_, _, let events) = self else { return false }
        return events.contains { event in
            switch event {
            case .approved, .declined, .captured: true
            default: false
            }
        }
    }
}

extension GatewayMachine {
    static func count(
        _ events: [PaymentEvent], of scope: PaymentScope, captured: Int64, _ context: EntryContext,
        _ table: inout Table
    ) {
        let (owner, hour) = (MerchantMode(scope), HourTotals.hour(of: context.stamp))
        let key = AggregateKey.totals(owner, at: context.stamp, in: context.group)
        var totals = HourTotals(owner: owner, hour: hour)
        if case .totals(let found) = table[key], found.hour == hour { totals = found }
        totals.count(events, captured: captured, scope.currency)
        table.set(key, .totals(totals))
    }
}

extension AggregateKey {
    static func totals(_ owner: MerchantMode, at time: Timestamp, in group: GroupID) -> Self {
        let place = HourTotals.hour(of: time) % HourTotals.hourCount
        return AggregateKey(group: group, kind: .totals, name: "\(owner):\(String(place))")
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

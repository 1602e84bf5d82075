public import Payments
public import Primitives

/// An operator's terms that keep a merchant's money at the gateway for a while.
public struct ReserveTerms: Hashable, Sendable {
    /// A share of each day's sales, before fees.
    public struct Rolling: Hashable, Sendable {
        public let basisPoints: Int64
        public let dayCount: Int64

        /// Nil beyond 1 to 10,000 basis points, or 1 to `dayCountMax` days.
        public init?(basisPoints: Int64, dayCount: Int64) {
            guard (1...10_000).contains(basisPoints),
                (1...ReserveTerms.dayCountMax).contains(dayCount)
            else { return nil }
            (self.basisPoints, self.dayCount) = (basisPoints, dayCount)
        }
    }

    /// Card schemes admit disputes for up to 540 days. A purse has a sum for each day.
    public static let dayCountMax: Int64 = 540

    /// The days from a charge to its first possible payout; 0 for no delay.
    public var delayDayCount: Int64
    public var rolling: Rolling?
    /// At most one for each currency.
    public var fixed: [Money]

    /// Whether they need `KeptSales`.
    public var keepsSales: Bool { rolling != nil || delayDayCount > 0 }

    public init(delayDayCount: Int64 = 0, rolling: Rolling? = nil, fixed: [Money] = []) {
        (self.delayDayCount, self.rolling, self.fixed) = (delayDayCount, rolling, fixed)
    }
}

extension ReserveTerms.Rolling: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(basisPoints, dayCount) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let read = Self(basisPoints: try reader.field(), dayCount: try reader.field()) else {
            throw .invalid(what: "rolling reserve", offset: start)
        }
        self = read
    }
}

extension ReserveTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(delayDayCount, rolling, fixed) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        delayDayCount = try reader.field()
        rolling = try reader.field()
        fixed = try reader.field()
        guard (0...Self.dayCountMax).contains(delayDayCount) else {
            throw .invalid(what: "delay of payouts", offset: start)
        }
    }
}

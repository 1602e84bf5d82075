public import Primitives

/// The length of a recurring price's periods.
public struct Recurrence: Hashable, Sendable {
    public enum Interval: String, CaseIterable, Sendable, BinaryCodable {
        case day, week, month, year
    }

    public let interval: Interval
    /// From 1 on; together at most three years, as the public API allows.
    public let count: Int
    /// The trial that `trial_from_plan` takes.
    public var trialDays: Int?

    public init(interval: Interval, count: Int) {
        self.interval = interval
        self.count = count
    }
}

/// The time from a start up to, and without, an end. Billing counts whole seconds.
public struct Period: Hashable, Sendable {
    public var start: Timestamp
    public var end: Timestamp

    public init(start: Timestamp, end: Timestamp) {
        self.start = start
        self.end = end
    }
}

/// A share of an amount, as a coupon or a tax rate has it.
public struct Percentage: Hashable, Sendable {
    /// From 0 to `whole`: a percentage has at most four decimal places.
    public let millionths: Int64

    public init(millionths: Int64) {
        self.millionths = millionths
    }

    public static let whole: Int64 = 1_000_000
}

// MARK: Binary forms

extension Recurrence: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(interval, count, trialDays)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        interval = try reader.field()
        count = try reader.field()
        trialDays = try reader.field()
    }
}

extension Period: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(start, end)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        start = try reader.field()
        end = try reader.field()
    }
}

extension Percentage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(millionths)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        millionths = try reader.field()
    }
}

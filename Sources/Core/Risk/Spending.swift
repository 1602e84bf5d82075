import Primitives

/// A subject's usual amount in its usual currency. Outliers move it little, so that a thief's
/// first payments do not make the next ones look usual.
struct Spending: Hashable, Sendable {
    private var currency: UInt32 = 0
    private(set) var samples: Int64 = 0
    /// In 256ths of a minor unit, as the next two.
    private var usual: Int64 = 0
    private var deviation: Int64 = 0
    /// The mean of about the last six amounts, outliers included.
    private var recent: Int64 = 0
    /// One bit for each of the last 16 amounts, the newest lowest: set for an outlier.
    private var outlierBits: UInt16 = 0

    /// The usual amount is the mean of about so many.
    private static let memory: Int64 = 64

    /// Amounts above 2^38 minor units count as that: products stay within 64 bits.
    private static func scaled(_ amount: Int64) -> Int64 { min(max(amount, 0), 1 << 38) << 8 }

    /// Returns whether the amount is an outlier.
    mutating func add(_ amount: Int64, in currency: UInt32) -> Bool {
        let value = Self.scaled(amount)
        if samples > 0, currency != self.currency {
            // Another currency takes over once it is the more frequent one.
            samples = min(samples, Self.memory) - 1
            return false
        }
        guard samples > 0 else {
            self = Spending()
            (self.currency, samples, usual, deviation) = (currency, 1, value, value / 2)
            recent = value
            return false
        }
        let limit = usual + 3 * spread
        let isOutlier = samples >= 5 && value > limit + spread / 2
        let clipped = samples >= 5 ? min(value, limit) : value
        samples = min(samples + 1, 1 << 20)
        let weight = min(samples, Self.memory) * (isOutlier ? 4 : 1)
        deviation += (abs(clipped - usual) - deviation) / weight
        usual += (clipped - usual) / weight
        recent += (value - recent) / min(samples, 6)
        outlierBits = outlierBits << 1 | (isOutlier ? 1 : 0)
        return isOutlier
    }

    /// Never zero, also for a subject that always pays the same.
    private var spread: Int64 { max(deviation, usual / 16, 256) }

    func usualAmount(in currency: UInt32) -> Int64? {
        samples > 0 && currency == self.currency ? usual >> 8 : nil
    }

    /// The amount in per cent of the usual one.
    func ratio(of amount: Int64, in currency: UInt32) -> Int64? {
        usualAmount(in: currency).map { _ in Self.scaled(amount) * 100 / max(usual, 256) }
    }

    /// The amount's distance from the usual one, in hundredths of the mean deviation.
    func distance(of amount: Int64, in currency: UInt32) -> Int64? {
        usualAmount(in: currency).map { _ in (Self.scaled(amount) - usual) * 100 / spread }
    }

    var recentRatio: Int64? { samples > 0 ? recent * 100 / max(usual, 256) : nil }
    var outlierCount: Int64 { Int64(outlierBits.nonzeroBitCount) }
}

extension Spending: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(currency), samples, usual, deviation)
        writer.fields(recent, UInt64(outlierBits))
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        currency = try reader.readInteger(UInt32.self)
        samples = try reader.readBounded()
        usual = try reader.readBounded()
        deviation = try reader.readBounded()
        recent = try reader.readBounded()
        outlierBits = try reader.readInteger(UInt16.self)
    }
}

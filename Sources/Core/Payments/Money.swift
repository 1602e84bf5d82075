public import Primitives

/// An amount of one currency in its minor unit: 1099 of `usd` is $10.99. Never a fraction.
public struct Money: Hashable, Sendable {
    /// The amount in the currency's minor unit.
    public let minorUnits: Int64
    public let currency: Currency

    public init(minorUnits: Int64, currency: Currency) {
        self.minorUnits = minorUnits
        self.currency = currency
    }

    /// The part that can be paid: whole krónur and shillings, tens of fils.
    public var roundedDown: Money {
        Money(minorUnits: minorUnits - minorUnits % currency.amountStep, currency: currency)
    }

    /// The largest amount of one payment: twelve digits, as the API and acquirers have them.
    public static let chargeMaximum: Int64 = 999_999_999_999

    /// The same in a cluster of version 1, whose nodes read no larger one.
    public static let firstChargeMaximum: Int64 = 99_999_999

    /// The largest movement of one payment: a capture of twice the largest amount, as over-capture
    /// is 100 per cent at most, or a dispute of the largest amount with its fee. A payment has
    /// fewer than a thousand movements, so that no sum of them comes near Int64.
    public static let movementMaximum = 2 * chargeMaximum
}

extension Money: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(minorUnits, currency)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        minorUnits = try reader.field()
        currency = try reader.field()
    }
}

/// The fee for a charge: a share of the amount, and a fixed sum.
public struct FeeSchedule: Hashable, Sendable {
    /// Hundredths of a per cent of the amount, 0 to 10,000.
    public let basisPoints: Int64
    /// Minor units of `currency`.
    public let fixedMinorUnits: Int64
    /// Minor units for each dispute that takes money, won or lost.
    public let disputeMinorUnits: Int64
    /// Of both fixed sums; nil for that of each charge. From version 18 of the cluster on.
    public let currency: Currency?

    public init(
        basisPoints: Int64, fixedMinorUnits: Int64, disputeMinorUnits: Int64 = 0,
        currency: Currency? = nil
    ) {
        precondition((0...10_000).contains(basisPoints))
        precondition((0...Money.chargeMaximum).contains(fixedMinorUnits))
        precondition((0...Money.chargeMaximum).contains(disputeMinorUnits))
        self.basisPoints = basisPoints
        self.fixedMinorUnits = fixedMinorUnits
        self.disputeMinorUnits = disputeMinorUnits
        self.currency = currency
    }

    package var fixed: FixedFees { FixedFees(charge: fixedMinorUnits, dispute: disputeMinorUnits) }

    package func with(_ fixed: FixedFees, in currency: Currency?) -> FeeSchedule {
        FeeSchedule(
            basisPoints: basisPoints, fixedMinorUnits: fixed.charge,
            disputeMinorUnits: fixed.dispute, currency: currency)
    }

    /// The fee for an amount, rounded half to even on the currency's step, and never above the
    /// amount.
    public func fee(for amount: Money) -> Int64 {
        let step = amount.currency.amountStep
        let (fixedSteps, fixedRest) = fixedMinorUnits.quotientAndRemainder(dividingBy: step)
        // An amount has at most twelve digits and a rate at most five: the product fits.
        let scaled = amount.minorUnits * basisPoints + fixedRest * 10_000
        let steps = Self.rounded(scaled, dividedBy: step * 10_000) + fixedSteps
        return min(amount.roundedDown.minorUnits, steps * step)
    }

    /// The fee for a dispute, rounded half to even on the currency's step.
    public func disputeFee(in currency: Currency) -> Int64 {
        Self.onStep(disputeMinorUnits, of: currency)
    }

    static func onStep(_ amount: Int64, of currency: Currency) -> Int64 {
        rounded(amount, dividedBy: currency.amountStep) * currency.amountStep
    }

    private static func rounded(_ value: Int64, dividedBy divisor: Int64) -> Int64 {
        let (whole, rest) = value.quotientAndRemainder(dividingBy: divisor)
        return whole + (2 * rest > divisor || (2 * rest == divisor && whole % 2 == 1) ? 1 : 0)
    }
}

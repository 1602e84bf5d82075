import Payments
import Records

/// Divides in 128 bits, and rounds to amounts that a currency can pay.
struct Rounding {
    private let step: Int128

    init(_ currency: Currency) { step = Int128(currency.amountStep) }

    /// For the amounts of lines: to the nearest, and ties downward, so -2.5 is -3 and 4.5 is 4.
    func line(_ amount: Int64, times part: Int64, over whole: Int64) -> Int64 {
        whole > 0 ? tiesDownward(Int128(amount) * Int128(part), Int128(whole)) : 0
    }

    /// - Precondition: the quantity is at most `BillingBounds.quantityMax`.
    func line(_ unit: DecimalAmount, times quantity: Int64) -> Int64 {
        let scale = Int128(DecimalAmount.partCount)
        let exact = Int128(unit.parts.whole) * scale + Int128(unit.parts.fraction)
        return tiesDownward(exact * Int128(quantity), scale)
    }

    /// For taxes and percentages off: to the nearest, and ties away from zero, so that a credit
    /// mirrors its charge.
    func share(of amount: Int64, times part: Int64, over whole: Int64) -> Int64 {
        let (size, divisor) = (Int128(amount.magnitude) * Int128(part), Int128(whole) * step)
        return Int64(clamping: (2 * size + divisor) / (2 * divisor) * step) * amount.signum()
    }

    /// - Precondition: no argument is negative, and `whole` is positive.
    func floor(_ amount: Int64, times part: Int64 = 1, over whole: Int64 = 1) -> Int64 {
        Int64(clamping: Int128(amount) * Int128(part) / (Int128(whole) * step) * step)
    }

    private func tiesDownward(_ value: Int128, _ whole: Int128) -> Int64 {
        let divisor = whole * step
        var (steps, rest) = value.quotientAndRemainder(dividingBy: divisor)
        if rest < 0 { (steps, rest) = (steps - 1, rest + divisor) }
        return Int64(clamping: (steps + (2 * rest > divisor ? 1 : 0)) * step)
    }
}

public import Primitives

/// The minor units of one currency that a minor unit of another buys, as a fraction in its lowest
/// terms.
public struct ExchangeRate: Hashable, Sendable {
    public let numerator: Int64
    public let denominator: Int64

    /// Ten times a remainder fits Int64.
    private static let termMax: Int64 = 1 << 59
    /// Seventy times the largest charge. Results end here, so that no rate can overflow the books.
    public static let resultMax: Int64 = 1 << 46

    /// Nil unless both terms are positive, and within their bound.
    public init?(_ numerator: Int64, over denominator: Int64) {
        guard min(numerator, denominator) > 0, max(numerator, denominator) <= Self.termMax else {
            return nil
        }
        var (divisor, rest) = (numerator, denominator)
        while rest > 0 { (divisor, rest) = (rest, divisor % rest) }
        self.numerator = numerator / divisor
        self.denominator = denominator / divisor
    }

    package var inverse: ExchangeRate { ExchangeRate(denominator, over: numerator)! }

    /// The amount in `currency`, rounded half to even on its step.
    public func convert(_ amount: Int64, to currency: Currency) -> Int64 {
        let step = currency.amountStep
        let (whole, part) = numerator.quotientAndRemainder(dividingBy: denominator)
        // Bit by bit: the product needs 128 bits, which WebAssembly lacks.
        var (units, rest): (Int64, Int64) = (0, 0)
        for bit in (0..<64 - amount.magnitude.leadingZeroBitCount).reversed() {
            let digit = Int64(amount.magnitude >> bit & 1)
            rest = 2 * rest + digit * part
            units = 2 * units + digit * whole + rest / denominator
            rest %= denominator
            if units >= Self.resultMax - step {
                return amount.signum() * (Self.resultMax / step * step)
            }
        }
        let (steps, halves) = (units / step, 2 * (units % step) + 2 * rest / denominator)
        let isTie = halves == step && 2 * rest % denominator == 0
        let roundsUp = isTie ? steps % 2 == 1 : halves >= step
        return amount.signum() * (steps + (roundsUp ? 1 : 0)) * step
    }

    /// A decimal number, cut off after 15 significant digits: as many as a double keeps.
    public var decimal: String {
        var text = Array(String(numerator / denominator).utf8)
        var digitCount = numerator < denominator ? 0 : text.count
        var rest = numerator % denominator
        if rest > 0, digitCount < 15 { text.append(UInt8(ascii: ".")) }
        while rest > 0, digitCount < 15 {
            let digit = rest * 10 / denominator
            rest = rest * 10 % denominator
            text.append(UInt8(ascii: "0") + UInt8(digit))
            if digitCount > 0 || digit > 0 { digitCount += 1 }
        }
        return String(decoding: text, as: UTF8.self)
    }
}

extension ExchangeRate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(numerator, denominator) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let numerator: Int64 = try reader.field()
        guard let rate = ExchangeRate(numerator, over: try reader.field()),
            rate.numerator == numerator
        else { throw .invalid(what: "exchange rate", offset: start) }
        self = rate
    }
}

public import Primitives

/// A rate from a payment's currency to its merchant's, as it is committed.
public struct Quote: Hashable, Sendable {
    public enum Source: Hashable, Sendable {
        case pack(PackID, CivilDay)
        /// Of test mode without a pack.
        case invented
        /// A processor has exchanged the item that is settled next. It counts for no other entry.
        case processor
    }

    /// The settlement currency.
    public let currency: Currency
    public let rate: ExchangeRate
    /// The conversion fee of captures.
    public let feeBasisPoints: Int64
    public let source: Source
    /// In the settlement currency; nil where they are in the payment's. From version 18 on.
    public let fixedFees: FixedFees?

    public init(
        to currency: Currency, at rate: ExchangeRate, feeBasisPoints: Int64, _ source: Source,
        fixedFees: FixedFees? = nil
    ) {
        self.fixedFees = fixedFees
        precondition((0...10_000).contains(feeBasisPoints))
        self.currency = currency
        self.rate = rate
        self.feeBasisPoints = feeBasisPoints
        self.source = source
    }

    public func convert(_ amount: Int64) -> Int64 { rate.convert(amount, to: currency) }

    /// The fixed fees in a payment's own currency, in which its decisions and its ledger count.
    func fixedFees(in own: Currency) -> FixedFees? {
        fixedFees?.converted(at: rate.inverse, to: own)
    }

    /// An entry's fee in the settlement currency. The fixed part is taken as it was set, since the
    /// way there and back would round it twice.
    func fee(of entry: LedgerEntry, in own: Currency) -> Int64 {
        guard let fixedFees, let presented = self.fixedFees(in: own) else {
            return convert(entry.fee)
        }
        if entry.cause.dispute != nil { return entry.fee == 0 ? 0 : fixedFees.dispute }
        // A small charge pays no more than it brings.
        guard entry.fee >= max(1, presented.charge) else { return convert(entry.fee) }
        let fee = convert(entry.fee - presented.charge) + fixedFees.charge
        return min(fee, convert(entry.merchantGross))
    }

    /// The largest amount of a payment that converts to no more than `limit`.
    public func largestAmount(within limit: Int64) -> Int64 {
        var (low, high): (Int64, Int64) = (0, Money.movementMaximum)
        while low < high {
            let middle = (low + high + 1) / 2
            if convert(middle) <= limit {
                low = middle
            } else {
                high = middle - 1
            }
        }
        return low
    }
}

/// The rates of one payment, all to the same currency. From version 12 of the cluster on.
public struct Conversion: Hashable, Sendable {
    fileprivate struct Step: Hashable, Sendable {
        /// The place of the first ledger entry that has this rate.
        let place: Int
        let quote: Quote
    }

    /// By rising place. The first is at 0, and is no processor's.
    private var steps: [Step]

    public var currency: Currency { steps[0].quote.currency }

    /// The rate of the next movement, unless a newer one is committed with it.
    public var latest: Quote { quote(at: .max) }

    func quote(at place: Int) -> Quote {
        let found = steps.last {
            $0.quote.source == .processor ? $0.place == place : $0.place <= place
        }
        return (found ?? steps[0]).quote
    }

    /// The payment's conversion after the event `quoted`. The currency can change, or the
    /// conversion end, only while the merchant has had no money of the payment.
    static func after(_ quote: Quote?, of payment: Payment) throws(Misfit) -> Conversion? {
        guard quote?.currency != payment.terms.amount.currency else { throw .unexpectedState }
        guard payment.ledger.contains(where: { $0.concernsMerchant }) else {
            guard quote?.source != .processor else { throw .unexpectedState }
            return quote.map { Conversion(steps: [Step(place: 0, quote: $0)]) }
        }
        guard let quote, var next = payment.conversion, quote.currency == next.currency else {
            throw .unexpectedState
        }
        next.steps.removeAll { $0.place >= payment.ledger.count }
        next.steps.append(Step(place: payment.ledger.count, quote: quote))
        return next
    }
}

extension Quote: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(currency, rate, feeBasisPoints)
        if let fixedFees { writer.fields(3, fixedFees) }
        switch source {
        case .pack(let id, let day): writer.fields(0, id, day)
        case .invented: writer.fields(1)
        case .processor: writer.fields(2)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        currency = try reader.field()
        rate = try reader.field()
        feeBasisPoints = try reader.field()
        var tag = try reader.readByte()
        fixedFees = tag == 3 ? try reader.field(FixedFees.self) : nil
        if tag == 3 { tag = try reader.readByte() }
        switch tag {
        case 0: source = .pack(try reader.field(), try reader.field())
        case 1: source = .invented
        case 2: source = .processor
        default: throw .invalid(what: "source of a rate", offset: start)
        }
        guard (0...10_000).contains(feeBasisPoints) else {
            throw .invalid(what: "conversion fee", offset: start)
        }
    }
}

extension Conversion: BinaryCodable {
    /// The first byte of a converted payment; its conversion follows, and then the usual form.
    static let mark: UInt8 = 105

    static func readPrefix(from reader: inout ByteReader) throws(DecodingError) -> Conversion? {
        try reader.readTag(mark) ? try reader.field(Conversion.self) : nil
    }

    public func encode(to writer: inout ByteWriter) {
        writer.writeArray(steps) { $0.fields($1.place, $1.quote) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        steps = try reader.readArray { (reader) throws(DecodingError) in
            Step(place: try reader.field(), quote: try reader.field())
        }
        guard let first = steps.first, first.place == 0, first.quote.source != .processor,
            zip(steps, steps.dropFirst()).allSatisfy({
                $0.place < $1.place && $0.quote.currency == $1.quote.currency
            })
        else { throw .invalid(what: "conversion", offset: start) }
    }
}

public import Primitives

/// A merchant's fee for one payment method, or for the cards of one origin. Needs
/// `ClusterFeature.methodPrices`.
public struct MethodPrice: Hashable, Sendable {
    public let method: Instrument.Kind
    /// Nil for the cards that no other price is for, and for other methods.
    public let origin: CardOrigin?
    public let basisPoints: Int64
    /// In the currency of the merchant's other fixed fees.
    public let fixedMinorUnits: Int64

    /// As for a merchant's usual fee.
    public static let fixedMinorUnitsMax: Int64 = 100_000

    /// Nil beyond the bounds, and for a price that no payment can have.
    public init?(
        _ method: Instrument.Kind, origin: CardOrigin? = nil, basisPoints: Int64,
        fixedMinorUnits: Int64
    ) {
        guard method == method.priced, origin == nil || method == .card,
            (0...10_000).contains(basisPoints),
            (0...Self.fixedMinorUnitsMax).contains(fixedMinorUnits)
        else { return nil }
        (self.method, self.origin) = (method, origin)
        (self.basisPoints, self.fixedMinorUnits) = (basisPoints, fixedMinorUnits)
    }
}

extension MethodPrice: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(method.rawValue, origin != nil)
        if let origin { writer.fields(origin.rawValue) }
        writer.fields(basisPoints, fixedMinorUnits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let price = MethodPrice(
            try reader.readEnum(), origin: try reader.readOptionalEnum(),
            basisPoints: try reader.field(), fixedMinorUnits: try reader.field())
        guard let price else { throw .invalid(what: "price of a method", offset: start) }
        self = price
    }
}

/// Chooses among a merchant's prices: that of a card's origin, else of the method, else the usual.
public final class PriceList: Sendable {
    private let prices: [MethodPrice]
    private let origin: @Sendable (_ issuer: Country) -> CardOrigin?

    public init(_ prices: [MethodPrice], origin: @escaping @Sendable (Country) -> CardOrigin?) {
        self.prices = prices
        self.origin = origin
    }

    public func fees(for instrument: Instrument, else usual: FeeSchedule) -> FeeSchedule {
        func price(_ origin: CardOrigin?) -> MethodPrice? {
            prices.first { $0.method == instrument.kind.priced && $0.origin == origin }
        }
        guard let found = price(instrument.card?.issuance.country.flatMap(origin)) ?? price(nil)
        else { return usual }
        return FeeSchedule(
            basisPoints: found.basisPoints, fixedMinorUnits: found.fixedMinorUnits,
            disputeMinorUnits: usual.disputeMinorUnits, currency: usual.currency)
    }
}

extension Instrument.Kind {
    /// A card has one price, wherever it is entered.
    public var priced: Instrument.Kind { self == .processorPage ? .card : self }
}

public import Payments
public import Primitives
import Rules

/// A payment, or the saving of a card, as rule packs see it. Nil is missing.
public struct LawFacts: Sendable {
    /// A card is saved without a payment.
    public var isSetup = false
    public var amount: Money?
    public var rates: RateTable?
    /// The real day, by which a rate is stale. Nil for rates that never are.
    public var ratesDay: CivilDay?
    public var method = Instrument.Kind.card
    public var brand: CardBrand?
    public var funding: CardFunding?
    public var cardCountry: Country?
    public var merchantCountry: Country?
    /// The four digits of ISO 18245.
    public var merchantCategory: String?
    public var isMerchantInitiated = false
    public var isMailOrder = false
    public var storesCard = false
    /// The card has the scheme's id of its setup or first payment.
    public var hasMandate = false
    public var isElevatedRisk = false
    /// In thousandths of a per cent, rounded up.
    public var fraudRate: Int64?

    public init() {}

    /// Reads facts such as `amount=25.50 eur` and `stores_card=true`.
    public init(written facts: [String]) throws(LawError) {
        for fact in facts {
            let (name, value) = (fact.prefix { $0 != "=" }, fact.drop { $0 != "=" }.dropFirst())
            try set(String(name), to: String(value))
        }
    }

    private mutating func set(_ name: String, to text: String) throws(LawError) {
        func read<Value>(_ value: Value?, _ sample: String) throws(LawError) -> Value {
            guard let value else { throw LawError("\(name) takes a value such as \(sample)") }
            return value
        }
        switch LawAttribute(name: name) {
        case .isSetup: isSetup = try read(Bool(text), "true")
        case .isMerchantInitiated: isMerchantInitiated = try read(Bool(text), "true")
        case .isMailOrder: isMailOrder = try read(Bool(text), "true")
        case .storesCard: storesCard = try read(Bool(text), "true")
        case .hasMandate: hasMandate = try read(Bool(text), "true")
        case .isElevatedRisk: isElevatedRisk = try read(Bool(text), "true")
        case .method: method = try read(Instrument.Kind(name: text), "card")
        case .brand: brand = .some(try read(CardBrand.allCases.first { $0.name == text }, "visa"))
        case .funding:
            funding = .some(try read(CardFunding.allCases.first { $0.name == text }, "debit"))
        case .cardCountry: cardCountry = try read(Country(code: text), "DE") as Country
        case .merchantCountry: merchantCountry = try read(Country(code: text), "DE") as Country
        case .merchantCategory: merchantCategory = text
        case .fraudRate: fraudRate = try read(RuleValue.thousandths(in: text), "0.13") as Int64
        case nil where name == "amount": amount = try read(Self.money(text), "25.50 eur") as Money
        case .isCard, .cardIsInArea, .currency: throw LawError("\(name) follows from other facts")
        case nil: throw LawError("unknown fact \(name)")
        }
    }

    private static func money(_ text: String) -> Money? {
        let words = text.split(separator: " ")
        guard words.count == 2, let currency = Currency(code: words[1]),
            let thousandths = RuleValue.thousandths(in: String(words[0])),
            thousandths % currency.thousandthsOfUnit == 0,
            (1...Money.chargeMaximum).contains(thousandths / currency.thousandthsOfUnit)
        else { return nil }
        return Money(minorUnits: thousandths / currency.thousandthsOfUnit, currency: currency)
    }

    /// Nil without a current rate.
    func minorUnits(in currency: Currency) -> Int64? {
        guard let amount, amount.currency != currency else { return amount?.minorUnits }
        guard let found = try? rates?.rate(from: amount.currency, to: currency),
            ratesDay.map(found.oldest.isStale) != true
        else { return nil }
        return found.rate.convert(amount.minorUnits, to: currency)
    }
}

extension Currency {
    /// The minor unit, in the thousandths that rules compare.
    var thousandthsOfUnit: Int64 {
        (min(apiExponent, 3)..<3).reduce(1) { power, _ in power * 10 }
    }
}

import Payments
import Primitives
import Rules

/// The attributes of rule packs, besides amounts and parameters.
enum LawAttribute: Int, CaseIterable {
    case isCard, isSetup, isMerchantInitiated, isMailOrder, storesCard, hasMandate, isElevatedRisk
    case cardIsInArea, method, brand, funding, currency, cardCountry, merchantCountry
    case merchantCategory, fraudRate

    init?(name: String) {
        guard let found = Self.allCases.first(where: { $0.entry.name == name }) else { return nil }
        self = found
    }

    var entry: (name: String, kind: Attribute.Kind) {
        switch self {
        case .isCard: ("is_card", .flag)
        case .isSetup: ("is_setup", .flag)
        case .isMerchantInitiated: ("is_merchant_initiated", .flag)
        case .isMailOrder: ("is_mail_order", .flag)
        case .storesCard: ("stores_card", .flag)
        case .hasMandate: ("has_mandate", .flag)
        case .isElevatedRisk: ("is_elevated_risk", .flag)
        case .cardIsInArea: ("card_is_in_area", .flag)
        case .method: ("payment_method_type", .word(Instrument.Kind.allCases.map(\.name)))
        case .brand: ("card_brand", .word(CardBrand.allCases.map(\.name)))
        case .funding: ("card_funding", .word(CardFunding.allCases.map(\.name)))
        case .currency: ("currency", .text)
        case .cardCountry: ("card_country", .text)
        case .merchantCountry: ("merchant_country", .text)
        case .merchantCategory: ("merchant_category", .identifier)
        case .fraudRate: ("fraud_rate_percent", .number)
        }
    }
}

/// The names in one pack's rules. Ids count through attributes, amounts and parameters.
struct LawVocabulary: Vocabulary {
    let names: [String]

    static let currencies = Currency.all
    static let firstAmount = LawAttribute.allCases.count
    static let ownNames =
        LawAttribute.allCases.map(\.entry.name)
        + currencies.map { "converted_amount_in_\($0.code)" }

    init(parameters: [String]) { names = Self.ownNames + parameters }

    func attribute(named name: String) -> Attribute? {
        names.firstIndex(of: name).map {
            Attribute(id: $0, kind: LawAttribute(rawValue: $0)?.entry.kind ?? .number)
        }
    }
}

/// The values of those names at one time.
struct LawCase: RuleFacts {
    let facts: LawFacts
    let pack: RulePack
    let time: Timestamp

    func metadata(_ key: String) -> String? { nil }

    func value(of attribute: Attribute) -> RuleValue? {
        switch LawAttribute(rawValue: attribute.id) {
        case .isCard: .flag(facts.method == .card)
        case .isSetup: .flag(facts.isSetup)
        case .isMerchantInitiated: .flag(facts.isMerchantInitiated)
        case .isMailOrder: .flag(facts.isMailOrder)
        case .storesCard: .flag(facts.storesCard)
        case .hasMandate: .flag(facts.hasMandate)
        case .isElevatedRisk: .flag(facts.isElevatedRisk)
        case .cardIsInArea: facts.cardCountry.map { .flag(pack.covers($0)) }
        case .method: .text(facts.method.name)
        case .brand: facts.brand.map { .text($0.name) }
        case .funding: facts.funding.map { .text($0.name) }
        case .currency: facts.amount.map { .text($0.currency.code) }
        case .cardCountry: facts.cardCountry.map { .text($0.code) }
        case .merchantCountry: facts.merchantCountry.map { .text($0.code) }
        case .merchantCategory: facts.merchantCategory.map { .text($0) }
        case .fraudRate: facts.fraudRate.map { .number(thousandths: $0) }
        case nil: number(attribute.id - LawVocabulary.firstAmount).map { .number(thousandths: $0) }
        }
    }

    private func number(_ place: Int) -> Int64? {
        guard place < LawVocabulary.currencies.count else {
            let name = place - LawVocabulary.currencies.count
            return pack.value(ofParameter: name, at: time)?.thousandths
        }
        let currency = LawVocabulary.currencies[place]
        return facts.minorUnits(in: currency).map {
            min(max($0, 0), ExchangeRate.resultMax) * currency.thousandthsOfUnit
        }
    }
}

package import Environment
public import Payments
public import Primitives
package import Risk
public import Rules

/// The attributes of rules: Radar's names where the meaning is Radar's, and every feature of the
/// models under its own name.
public struct RuleAttributes: Vocabulary, Sendable {
    fileprivate struct Entry: Sendable {
        let name: String
        let kind: Attribute.Kind
        let read: @Sendable (ScreenedPayment) -> RuleValue?
    }

    private let version: ClusterVersion

    /// The brands that nodes of version 7 know.
    private static let firstBrands = [
        "unknown", "visa", "mc", "amex", "dscvr", "diners", "jcb", "cup",
    ]

    /// - Parameter version: has only the attributes and words that its nodes can read.
    public init(version: ClusterVersion = SupportedVersions.current.newest) {
        self.version = version
    }

    public func attribute(named name: String) -> Attribute? {
        guard let id = Self.places[name] else { return nil }
        if !version.supports(.issuerCheckRules) {
            if name == "cvc_check" { return nil }
            if name == "card_brand" { return Attribute(id: id, kind: .word(Self.firstBrands)) }
        }
        if !version.supports(.firewall), name == "ip_country" { return nil }
        if !version.supports(.regionalMethods), name == "payment_method_type" { return nil }
        if !version.supports(.cardRanges), ["card_country", "card_product"].contains(name) {
            return nil
        }
        return Attribute(id: id, kind: Self.entries[id].kind)
    }

    /// Of the amounts only one.
    public var names: [String] {
        Self.entries.map(\.name).filter { !$0.hasPrefix("amount_in_") || $0 == "amount_in_usd" }
    }

    fileprivate static let entries: [Entry] =
        ofRisk + ofPayment + ofAddresses + ofFeatures + amounts
    private static let places: [String: Int] = Dictionary(
        entries.enumerated().map { ($1.name, $0) }, uniquingKeysWith: { first, _ in first })

    private static let ofRisk: [Entry] = [
        number("risk_score") { $0.decision.score.map { Int64($0) } },
        Entry(name: "risk_level", kind: .word(RiskDecision.Level.allCases.map(\.name))) {
            switch $0.decision.level {
            case .notAssessed, .unknown: .placeholder($0.decision.level.name)
            case .normal, .elevated, .highest: .text($0.decision.level.name)
            }
        },
        number("ring_size") { $0.decision.ringSize == 0 ? nil : Int64($0.decision.ringSize) },
        flag("is_card_testing") { $0.decision.findings.contains(.cardTesting) },
        flag("is_3d_secure") {
            $0.decision.findings.contains(.challenged)
                || $0.presence.authentication?.isImportedAuthentication == true
        },
    ]

    private static let ofPayment: [Entry] = [
        text("currency", .word(Currency.all.map(\.code))) { $0.amount.currency.code },
        text("card_brand", .word(CardBrand.allCases.map(\.ruleWord))) {
            $0.method.instrument.card?.brand.ruleWord
        },
        Entry(name: "card_funding", kind: .word(["credit", "debit", "prepaid", "unknown"])) {
            guard $0.method.instrument.regional == nil else { return nil }
            let funding = $0.method.instrument.card?.funding ?? .unknown
            return funding == .unknown ? .placeholder(funding.name) : .text(funding.name)
        },
        text("card_country", .word(Country.all.map { $0.code.lowercased() })) {
            $0.method.instrument.card?.issuance.country?.code
        },
        text("card_product") { $0.method.instrument.card?.issuance.product },
        text("cvc_check", .word(VerificationCodeCheck.allCases.map(\.ruleWord))) {
            $0.method.instrument.regional == nil ? $0.check?.ruleWord : nil
        },
        text("card_fingerprint", .identifier) { $0.method.instrument.card?.fingerprint },
        text("cardholder_name") { $0.method.billing.name },
        text("charge_description") { $0.terms.description },
        text("customer", .identifier) { $0.terms.details.customer?.description },
        text("email") { $0.email },
        text("email_domain") { $0.email?.split(separator: "@").last.map(String.init) },
        text("ip_address") { $0.presence.screening?.payer.address },
        text("ip_country", .word(Country.all.map { $0.code.lowercased() })) { $0.payerCountry },
        text("radar_session", .identifier) { $0.presence.screening?.payer.device },
        Entry(name: "has_cvc", kind: .flag) {
            let instrument = $0.method.instrument
            return instrument.regional == nil ? .flag(instrument.hasVerificationCode) : nil
        },
        text("payment_method_type", .word(Instrument.Kind.allCases.map(\.name))) {
            $0.method.instrument.kind.name
        },
        flag("is_checkout") { $0.terms.details.session != nil },
        flag("is_off_session") { $0.presence.isOffSession },
    ]

    private static let ofAddresses: [Entry] =
        address("billing") { $0.method.billing } + address("shipping") { $0.terms.details.shipping }

    private static let radarNames: [(String, Feature)] = [
        ("total_charges_per_card_number_hourly", .cardPaymentsHour),
        ("total_charges_per_card_number_daily", .cardPaymentsDay),
        ("total_charges_per_customer_daily", .customerPaymentsDay),
        ("total_charges_per_ip_address_hourly", .addressPaymentsHour),
        ("declined_charges_per_card_number_daily", .cardDeclinesDay),
        ("declined_charges_per_customer_daily", .customerDeclinesDay),
        ("declined_charges_per_ip_address_hourly", .addressDeclinesHour),
        ("card_count_for_customer_daily", .customerCardsDay),
        ("card_count_for_ip_address_daily", .addressCardsDay),
    ]

    /// The feature `amount` has no currency, and would mislead.
    private static let ofFeatures: [Entry] =
        (radarNames + Feature.allCases.filter { $0 != .amount }.map { ($0.name, $0) })
        .map { name, feature in number(name) { $0.features[feature] } }

    /// Nothing is converted: the amount of a payment in another currency is missing.
    private static let amounts: [Entry] = Currency.all.map { currency in
        let factor = (min(currency.apiExponent, 3)..<3).reduce(Int64(1)) { power, _ in power * 10 }
        return Entry(name: "amount_in_\(currency.code)", kind: .number) {
            $0.amount.currency == currency
                ? .number(thousandths: $0.amount.minorUnits.multipliedOrSaturated(by: factor)) : nil
        }
    }

    private static func address(
        _ name: String, _ read: @escaping @Sendable (ScreenedPayment) -> BillingDetails?
    ) -> [Entry] {
        [
            text("\(name)_address_line1") { read($0)?.line1 },
            text("\(name)_address_line2") { read($0)?.line2 },
            text("\(name)_address_postal_code") { read($0)?.postalCode },
            text("\(name)_address_city") { read($0)?.city },
            text("\(name)_address_state") { read($0)?.state },
            text("\(name)_address_country") { read($0)?.country },
        ]
    }

    private static func number(
        _ name: String, _ read: @escaping @Sendable (ScreenedPayment) -> Int64?
    ) -> Entry {
        Entry(name: name, kind: .number) { read($0).map { .number(thousandths: $0 * 1000) } }
    }

    private static func flag(
        _ name: String, _ read: @escaping @Sendable (ScreenedPayment) -> Bool
    ) -> Entry {
        Entry(name: name, kind: .flag) { .flag(read($0)) }
    }

    private static func text(
        _ name: String, _ kind: Attribute.Kind = .text,
        _ read: @escaping @Sendable (ScreenedPayment) -> String?
    ) -> Entry {
        Entry(name: name, kind: kind) { read($0).flatMap { $0.isEmpty ? nil : .text($0) } }
    }
}

/// A confirmation as rules see it: the same when it is decided, and when a rule is tested on it.
public struct ScreenedPayment: RuleFacts {
    let terms: PaymentTerms
    let amount: Money
    let method: PaymentMethodSnapshot
    let presence: ConfirmationContext
    let features: FeatureVector
    package var decision: RiskDecision
    let customerEmail: String?
    /// Nil until the issuer has approved, unless the card has no code.
    package var check: VerificationCodeCheck?
    fileprivate var payerCountry: String?

    package init(
        terms: PaymentTerms, amount: Money, method: PaymentMethodSnapshot,
        presence: ConfirmationContext, features: FeatureVector, decision: RiskDecision,
        customerEmail: String?, check: VerificationCodeCheck?
    ) {
        self.terms = terms
        self.amount = amount
        self.method = method
        self.presence = presence
        self.features = features
        self.decision = decision
        self.customerEmail = customerEmail
        self.check = check
    }

    /// Looks up the country of the payer's address, which is not stored.
    package mutating func locate(in atlas: (any AddressAtlas)?) {
        guard let atlas, let text = presence.screening?.payer.address else { return }
        payerCountry = PayerAddress(text).flatMap { atlas.country(of: $0.bytes) }
    }

    /// The first of the charge, the card and the customer, as in Radar.
    fileprivate var email: String? {
        [terms.receiptEmail, method.billing.email, customerEmail].lazy.compactMap { $0 }
            .first { !$0.isEmpty }
    }

    public func value(of attribute: Attribute) -> RuleValue? {
        RuleAttributes.entries[attribute.id].read(self)
    }

    public func metadata(_ key: String) -> String? { terms.metadata.first { $0.key == key }?.value }
}

extension ScreenedPayment {
    /// A past attempt with the features and the score that it had then.
    public init(_ attempt: Attempt, of payment: Payment, customerEmail: String?) {
        let decision = attempt.presence.screening?.decision ?? RiskDecision()
        self.init(
            terms: payment.terms,
            amount: Money(minorUnits: attempt.amount, currency: payment.terms.amount.currency),
            method: attempt.method, presence: attempt.presence,
            features: decision.assessment?.features ?? FeatureVector(), decision: decision,
            customerEmail: customerEmail,
            check: attempt.hold?.approval.verificationCodeCheck ?? attempt.blockedCheck
                ?? attempt.method.instrument.certainCheck)
    }
}

extension Condition {
    /// Whether it needs the customer, who may have to be read from the disk.
    public var readsEmail: Bool { reads("email") || reads("email_domain") }
    /// Whether it needs a risk model.
    public var readsRisk: Bool { reads("risk_level") || reads("risk_score") }

    package func reads(_ name: String) -> Bool {
        RuleAttributes().attribute(named: name).map { reads($0) } ?? false
    }
}

extension Instrument {
    /// The result of the check where it does not depend on the issuer.
    package var certainCheck: VerificationCodeCheck? { hasVerificationCode ? nil : .absent }
}

extension VerificationCodeCheck {
    public var ruleWord: String { name ?? "not_provided" }
}

extension CardBrand {
    fileprivate var ruleWord: String {
        switch self {
        case .mastercard: "mc"
        case .discover: "dscvr"
        case .unionpay: "cup"
        default: name
        }
    }
}

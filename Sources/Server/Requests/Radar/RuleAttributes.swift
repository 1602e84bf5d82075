public import Payments
public import Primitives
package import Risk
public import Rules

/// The attributes of rules: Radar's names where the meaning is Radar's, and every feature of the
/// models under its own name.
public struct RuleAttributes: Vocabulary, Sendable {
    /// The place where an attribute's value is found. Decisions keep only the first.
    package enum Origin: Hashable, Sendable {
        case payment, rates, counts
        case outcomes(CardTesting.Source)
    }

    struct Entry: Sendable {
        let name: String
        let kind: Attribute.Kind
        var origin = Origin.payment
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
        if !version.supports(.valueLists), id >= Self.earlier.count { return nil }
        if !version.supports(.fraudReports), Self.ofReports.contains(where: { $0.name == name }) {
            return nil
        }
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

    public var hasRecords: Bool { version.supports(.valueLists) }

    /// Of the amounts only those in dollars.
    public var names: [String] {
        Self.entries.map(\.name).filter {
            !($0.hasPrefix("amount_in_") || $0.hasPrefix("converted_")) || $0.hasSuffix("_usd")
        }
    }

    static func name(of attribute: Attribute) -> String { entries[attribute.id].name }

    /// Those that nodes before version 15 know.
    private static let earlier: [Entry] = ofRisk + ofPayment + ofAddresses + ofFeatures + amounts
    static let entries: [Entry] = earlier + ofFifteenth + ofCounts + convertedAmounts + ofReports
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

    private static let ofReports: [Entry] = [
        flag("is_card_reported_here") { $0.decision.findings.contains(.reportedHere) },
        flag("is_card_reported_elsewhere") { $0.decision.findings.contains(.reportedElsewhere) },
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
        text("customer", .identifier) {
            $0.records.importedCustomer ?? $0.terms.details.customer?.description
        },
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
        (radarNames
        + Feature.allCases.filter { $0 != .amount && !$0.isRecent }.map { ($0.name, $0) })
        .map { name, feature in number(name) { $0.features[feature] } }

    /// Nothing is converted: the amount of a payment in another currency is missing.
    private static let amounts: [Entry] = Currency.all.map { currency in
        Entry(name: "amount_in_\(currency.code)", kind: .number) {
            $0.amount.currency == currency ? majorUnits($0.amount.minorUnits, currency) : nil
        }
    }

    /// Radar's `amount_in_…`. That name keeps its meaning for the rules that have it.
    private static let convertedAmounts: [Entry] = Currency.all.map { currency in
        Entry(name: "converted_amount_in_\(currency.code)", kind: .number, origin: .rates) {
            let (units, source) = ($0.amount.minorUnits, $0.amount.currency)
            if source == currency { return majorUnits(units, currency) }
            let rate = try? $0.records.rates?.rate(from: source, to: currency).rate
            return rate.map { majorUnits($0.convert(units, to: currency), currency) }
        }
    }

    private static func majorUnits(_ minorUnits: Int64, _ currency: Currency) -> RuleValue {
        let factor = (min(currency.apiExponent, 3)..<3).reduce(Int64(1)) { power, _ in power * 10 }
        return .number(thousandths: minorUnits.multipliedOrSaturated(by: factor))
    }

    private static let wallets = ["android_pay", "apple_pay", "samsung_pay", "unknown", "none"]

    private static let ofFifteenth: [Entry] = {
        let entries: [Entry] = [
            number("anomaly_score") { $0.decision.anomalyScore.map { Int64($0) } },
            flag("is_3d_secure_authenticated") { $0.isAuthenticated },
            // Only a processor's page takes wallets, and tells of them after the payment.
            text("digital_wallet", .word(wallets)) {
                $0.method.instrument.card == nil ? nil : "none"
            },
            flag("has_cryptogram") { _ in false },
            text("sepa_debit_fingerprint", .identifier) {
                $0.method.instrument.kind == .sepaDebit ? $0.method.instrument.fingerprint : nil
            },
            text("statement_descriptor") { $0.terms.statementDescriptor },
            text("billing_address") { $0.method.billing.wholeAddress },
            text("shipping_address") { $0.terms.details.shipping?.wholeAddress },
            Entry(name: "is_new_card_on_customer", kind: .flag, origin: .counts) { payment in
                payment.records.counts.map {
                    .flag(
                        payment.method.instrument.card != nil && $0[.customer]?.hasSeenCard == false
                    )
                }
            },
            count("seconds_since_card_first_seen", .card) { $0.secondsSinceFirstSeen },
            count("seconds_since_email_first_seen", .email) { $0.secondsSinceFirstSeen },
        ]
        let features = Feature.allCases.filter { $0.isRecent && !$0.isPlace }
        return entries + features.map { feature in number(feature.name) { $0.features[feature] } }
    }()

    private static let ofCounts: [Entry] = {
        let subjects: [(String, CardTesting.Source)] = [
            ("card_number", .card), ("customer", .customer), ("email", .email),
            ("ip_address", .address),
        ]
        var entries: [Entry] = []
        for (subject, source) in subjects {
            for window in ChargeCounts.Window.allCases {
                let end = subject + ["_hourly", "_daily", "_weekly", "_all_time"][window.rawValue]
                entries.append(count("total_charges_per_\(end)", source) { $0.total(window) })
                entries += ChargeCounts.Outcome.allCases.map { outcome in
                    count("\(outcome)_charges_per_\(end)", source, .outcomes(source)) {
                        $0.count(outcome, window)
                    }
                }
                guard source != .card, window != .week else { continue }
                entries.append(count("card_count_for_\(end)", source) { $0.cards(window) })
            }
        }
        return entries.filter { entry in !radarNames.contains { $0.0 == entry.name } }
    }()

    /// A count that is not known is not missing either: no card may look new for that.
    private static func count(
        _ name: String, _ source: CardTesting.Source, _ origin: Origin = .counts,
        _ read: @escaping @Sendable (ChargeCounts) -> Int64?
    ) -> Entry {
        Entry(name: name, kind: .number, origin: origin) { payment in
            guard let counts = payment.records.counts else { return .placeholder("unknown") }
            return counts[source].flatMap(read).map { .number(thousandths: $0 * 1000) }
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

extension Condition {
    /// Whether it needs the customer, who may have to be read from the disk.
    public var readsCustomer: Bool {
        let words = attributes.flatMap { RuleAttributes.name(of: $0).split(separator: "_") }
        return readsCustomerMetadata || words.contains("email") || reads("customer")
    }

    package var origins: [RuleAttributes.Origin] {
        attributes.map { RuleAttributes.entries[$0.id].origin }
    }

    /// Whether it needs a risk model.
    public var readsRisk: Bool { reads("risk_level") || reads("risk_score") }

    package func reads(_ name: String) -> Bool {
        RuleAttributes().attribute(named: name).map { reads($0) } ?? false
    }
}

extension RiskDecision {
    /// Whether the cardholder has to pass a challenge, or has passed one elsewhere.
    package func isAuthenticated(_ presence: ConfirmationContext) -> Bool {
        let proof = presence.authentication
        return findings.contains(.challenged)
            || proof?.imported != nil && [2, 5].contains(proof?.indicator)
    }
}

extension ScreenedPayment {
    var isAuthenticated: Bool { decision.isAuthenticated(presence) }
}

extension StoredRule {
    /// Nil for a rule of a newer release.
    package var condition: Condition? { try? Condition(predicate, RuleAttributes()) }
}

extension BillingDetails {
    fileprivate var wholeAddress: String {
        [line1, line2, city, state, postalCode, country].compactMap { $0 }.joined(separator: " ")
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

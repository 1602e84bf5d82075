import Gateway
import Payments
import Primitives
import Records
import Risk
import Rules
import Testing

/// The rules of Radar's reference and of its guide to rules (docs.stripe.com/radar/rules), by their
/// attributes and operators and with values of our own.
@Suite struct RadarExampleTests {
    private static let plainCard =
        "not :is_off_session: and :digital_wallet: != 'apple_pay' and "
        + "not(:digital_wallet: = 'android_pay' and :has_cryptogram:)"

    /// Each with whether it matches `facts`.
    private static let accepted: [(String, Bool)] = [
        // The reference.
        ("Block if :amount_in_usd: > 900.00", true),
        ("Block if :card_country: != :ip_country:", false),
        ("Review if ::Buyer Age:: < 25", true),
        ("Review if ::Article:: = 'M-17' and :amount_in_usd: > 900", true),
        ("Review if ::Article:: IN ('m-17', 'M-18')", false),
        ("Review if ::Article:: INCLUDES '-1'", true),
        ("Allow if ::customer:Known:: = 'true'", true),
        ("Block if :cvc_check: = 'fail'", false),
        ("Block if :card_country: = 'FJ' OR :card_country: = 'NZ'", true),
        ("Block if :card_country: IN ('FJ', 'WS')", false),
        ("Block if :card_country: in @far_away", true),
        ("Block if :email_domain: = 'bad.example'", true),
        ("Review if :email_domain: != 'good.example'", true),
        ("Review if NOT (:email_domain: = 'bad.example')", false),
        ("Review if is_missing(:email_domain:)", false),
        ("Review if !(is_missing(::Article::))", true),
        ("Review if is_missing(:email_domain:) OR :email_domain: IN ('bad.example')", true),
        // The guide.
        ("Review if :risk_level: = 'elevated'", true),
        ("Request 3D Secure if :risk_level: != 'normal' and :amount_in_usd: > 30", true),
        (
            "Block if not :is_3d_secure: and :risk_level: != 'normal' and :amount_in_usd: > 30 and "
                + plainCard, true
        ),
        ("Block if :is_3d_secure: and not :is_3d_secure_authenticated:", false),
        ("Request 3D Secure if ::Article:: = 'M-17'", true),
        ("Block if ::Article:: = 'M-17' and not :is_3d_secure: and \(plainCard)", true),
        ("Request 3D Secure if is_missing(:seconds_since_card_first_seen:)", true),
        ("Request 3D Secure if :is_new_card_on_customer:", false),
        ("Review if not :is_3d_secure: and \(plainCard)", true),
        ("Request 3D Secure if :card_country: in @far_away", true),
        ("Block if :card_country: in @far_away and not :is_3d_secure: and \(plainCard)", true),
        ("Request 3D Secure if :risk_level: != 'normal'", true),
        ("Block if not :is_3d_secure: and :risk_level: != 'normal' and \(plainCard)", true),
        (
            "Review if not :is_3d_secure_authenticated: and :risk_level: != 'normal' and "
                + plainCard, true
        ),
        ("Review if :card_funding: = 'prepaid'", true),
        ("Block if :card_country: != 'NZ'", false),
        ("Block if :card_country: != 'FJ' and :risk_level: = 'elevated'", true),
        ("Allow if :ip_country: = 'NZ'", false),
        ("Allow if :ip_country: = 'NZ' and :risk_level: != 'highest'", false),
    ]

    /// 1,000 dollars of an elevated risk, by a prepaid card from New Zealand.
    private var facts: ScreenedPayment {
        let terms = PaymentTerms(
            amount: Money(minorUnits: 100_000, currency: Samples.usd), capture: .automatic,
            description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil,
            metadata: [.init(key: "Article", value: "M-17"), .init(key: "Buyer Age", value: "19")])
        let card = CardFacts(
            brand: .visa, lastFour: "1111", expiry: CardExpiry(month: 12, year: 2034)!,
            funding: .prepaid, fingerprint: "card", hasVerificationCode: true,
            issuance: CardIssuance(country: Country(code: "NZ")))
        var decision = RiskDecision()
        decision.level = .elevated
        var facts = ScreenedPayment(
            terms: terms, amount: terms.amount,
            method: PaymentMethodSnapshot(
                id: Samples.method.id, instrument: .card(card), billing: BillingDetails()),
            presence: ConfirmationContext(), features: FeatureVector(), decision: decision,
            customerEmail: "eve@bad.example", check: .pass)
        var lists = ShopLists()
        try! lists.add("nz", to: lists.create("far_away", .country))
        facts.records.lists = lists.shelf.lists
        facts.records.customerMetadata = [.init(key: "Known", value: "true")]
        facts.records.counts = [:]
        return facts
    }

    @Test("36 examples work")
    func working() throws {
        #expect(Self.accepted.count == 36)
        for (text, matches) in Self.accepted {
            #expect(try Rule(text, RuleAttributes()).condition.matches(facts) == matches, "\(text)")
        }
    }

    @Test(
        "five name a fact that the gateway lacks, and are rejected",
        arguments: [
            "Review if ::destination:Kind:: = 'new'", "Block if :ip_state: = 'TX'",
            "Block if :address_line1_check: = 'fail'", "Block if :address_zip_check: in ('fail')",
            "Review if :is_disposable_email: and :card_funding: = 'prepaid'",
        ])
    func lacking(text: String) {
        #expect(throws: RuleError.self) { try Rule(text, RuleAttributes()) }
    }

    @Test(
        "version 14 takes nothing that its nodes would leave out",
        arguments: [
            ":email: in @bad", "::customer:a:: = 'b'", ":anomaly_score: > 1", ":fields_pasted: > 1",
            ":total_charges_per_email_daily: > 1", ":converted_amount_in_eur: > 1",
        ])
    func older(text: String) throws {
        _ = try Condition(text, RuleAttributes())
        #expect(throws: RuleError.self) {
            try Condition(text, RuleAttributes(version: .fourteenth))
        }
    }

    @Test("only a converted amount is converted, and a list that is gone matches in neither way")
    func records() throws {
        var facts = facts
        func holds(_ text: String) throws -> Bool {
            try Condition(text, RuleAttributes()).matches(facts)
        }
        #expect(try holds("is_missing(:converted_amount_in_eur:)"))
        let rate = try #require(
            EuroRate(Samples.usd, millionths: 1_250_000, on: .init(Samples.now)))
        facts.records.rates = RateTable([rate])
        #expect(try holds(":converted_amount_in_eur: = 800 and is_missing(:amount_in_eur:)"))
        #expect(try !holds(":email: in @gone or not :email: in @gone"))
        facts.records.counts = nil
        #expect(try !holds("is_missing(:seconds_since_card_first_seen:)"))
    }
}

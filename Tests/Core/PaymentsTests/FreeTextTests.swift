import Payments
import Primitives
import Records
import Testing

/// Every stored field that can hold text is emptied by an erasure, or is listed here with the
/// reason why it stays. `docs/reference/cluster/vault.md` tells operators the same.
struct FreeTextTests {
    private static let staying: [String: [String]] = [
        "the merchant's or an operator's, about no buyer": [
            "Account", "WebhookEndpoint", "AuditLine", "Payout", "PayoutPlan", "Coupon", "Discount",
            "DiscountSource", "Tax", "Mandate.formerCreditor",
        ],
        "written for bank statements": [
            "TermsParts.statementDescriptor", "TermsParts.statementDescriptorSuffix",
            "TermsDetails.inlineStatementText", "Mandate.reference", "Options.mandatePrefix",
        ],
        "shown on receipts": [
            "CardFacts.lastFour", "BankAccountFacts.lastFour", "PhoneFacts.lastFour",
        ],
        "names from a rule pack": ["AppliedRule.pack", "AppliedRule.name", "Demand.route"],
        "currencies, rates and amounts": ["Conversion"],
        "the countries and the rate of a sale's tax": ["AutomaticTax"],
        "one of a list of banks": ["RegionalInstrument.ideal.bank"],
        "a code or a number of an acquirer or an issuer": [
            "Approval.code", "CardholderAuthentication.transactionID",
            "CardholderAuthentication.verificationValue", "Decline.responseCode",
            "Dispute.caseNumber", "PaymentEvent.effectRefused.responseCode",
            "RefundFailure.refused.responseCode", "State.refused.responseCode",
            "PaymentMethod.networkTransactionID", "Status.succeeded.networkTransactionID",
            "StoredCredential.networkTransactionID", "Import", "ProcessorFacts",
            "AssignedTerminal", "Surplus", "ProcessorRefusal", "RefundIdentity",
        ],
        "a processor's page or code, which soon ends": ["CustomerAction"],
        "figures of a model, without a name or an address": ["RiskDecision.evidence"],
        "made by the gateway, or taken from its configuration": [
            "AcquirerTrace.link", "Candidate.link", "Route.policy", "Route.rule", "Route.shadow",
            "CheckoutSession.form", "CheckoutTerms.origin", "Redirect.inlineOrigin",
            "PaymentCreated.inlineSecret", "SetupCreated.clientSecret",
            "TermsDetails.inlineReceiptOrigin", "Acceptance.testPage", "OfflineFacts.device",
            "Refund.breakID",
        ],
    ]

    @Test("a stored field of free text is erased, or listed as staying") func stored() throws {
        let staying = Set(Self.staying.values.joined())
        var (before, after) = (TextCensus(skipping: staying), TextCensus(skipping: staying))
        for outcome in try Self.outcomes() {
            before.add(outcome)
            after.add(outcome.erased)
        }
        let noted = PaymentEvent.disputeUpdated(number: 0, Samples.metadata)
        for event in Samples.events + Samples.moreEvents + Samples.clearingEvents + [noted] {
            before.add(event)
            after.add(event.erased)
        }
        #expect(after.filled.sorted() == [], "erase these, or list them as staying")
        #expect(before.unproven.sorted() == [], "give these a sample with text")
        #expect(staying.subtracting(before.skipped).sorted() == [], "these are not stored")
    }

    @Test("a new field is found, with or without a sample") func census() {
        struct Inner { var text = "" }
        struct Stored {
            var name = "Ada"
            var note: String?
            var parts: [Inner] = []
            var count: Int?
        }
        var census = TextCensus(skipping: [])
        census.add(Stored())
        #expect(census.filled == ["Stored.name"])
        #expect(census.unproven == ["Stored.note", "Inner"])
    }

    private static func outcomes() throws -> [Outcome] {
        var decision = RiskDecision()
        decision.rule = StoredRule(
            id: RuleID(stem: Fixture.stem), action: .review, predicate: ":email: = 'ada@a.b'")
        decision.afterCheck = [
            RiskDecision.CheckVerdict(check: .fail, action: .block, rule: decision.rule)
        ]
        var presence = ConfirmationContext(
            authentication: CardholderAuthenticationTests.proof,
            redirect: Redirect(origin: "https://a", returnURL: "https://b/ada"),
            screening: Screening(Payer(address: "192.0.2.1", device: "d"), decision: decision))
        presence.regional = RegionalConfirmation(mandate: mandate)
        presence.offline = OfflineFacts(storedAt: Samples.at, device: "dev_1", number: 1)
        presence.law = AppliedLaw([
            AppliedRule(.route(["east"]), pack: "p", version: 1, packID: PackID(1), name: "r")
        ])
        let route = Route(
            policy: "p", rule: "r", reason: .only,
            candidates: [Route.Candidate(link: "east", standing: .degraded)], shadow: "s")
        var payment = Samples.payment
        payment.deferral = Deferral(
            method: Samples.method, presence: presence, stamp: Samples.at, expires: Samples.at)
        payment.attempts += Samples.attempts
        let start = AttemptStarted(
            number: 0, trace: Samples.trace, method: Samples.method, presence: presence,
            at: Samples.at, route: route)
        payment.attempts.append(Attempt(start, amount: 1099, capture: .automatic, state: .pending))
        let acceptance = Acceptance(action: CustomerAction(url: "https://c"), deadline: Samples.at)
        payment.attempts.append(
            Attempt(start, amount: 1099, capture: .manual, state: .accepted(acceptance)))
        payment.refunds += Samples.refunds
        payment.effects += Samples.effects
        payment.disputes[0].metadata = Samples.metadata
        let card = CardFacts(
            brand: .visa, lastFour: "4242", expiry: Fixture.visa.instrument.card!.expiry,
            funding: .credit, fingerprint: "f", hasVerificationCode: false,
            issuance: CardIssuance(product: "Visa Classic"))
        let ranged = AttemptStarted(
            number: 0, trace: Samples.trace,
            method: PaymentMethodSnapshot(
                id: Samples.method.id, instrument: .card(card), billing: Samples.billing),
            presence: presence, at: Samples.at, route: route)
        payment.attempts.append(Attempt(ranged, amount: 1099, capture: .automatic, state: .pending))
        let payments = Samples.statuses.map { status in
            payment.status = status
            return Outcome.payment(payment)
        }
        var update = Samples.customerUpdate
        update.profile.locales = ["de"]
        (update.profile.businessName, update.profile.individualName) = (.set("B"), .set("Ada"))
        var details = update.applied(to: Customer.Details())
        (details.billing.footer, details.billing.customFields) = ("For Ada", Samples.metadata)
        details.billing.taxIDs = [
            CustomerTaxID(
                id: ObjectID(stem: Fixture.stem), created: Samples.at,
                number: CustomerTaxID.Number(type: "eu_vat", value: "DE123456789"))
        ]
        let customer = Customer(
            id: Samples.customer.id, merchant: Fixture.merchant, isLive: true, created: Samples.at,
            details: details)
        let money = Samples.moneyRecords.map { MerchantRecord.money($0) }
        let records = try sessions() + methods() + money + [.customer(customer), subscribing]
        return Samples.outcomes + payments + records.map { .record($0) }
    }

    private static let mandate = Mandate(
        reference: "R", accepted: Samples.at, ipAddress: "192.0.2.1", userAgent: "Lynx")

    private static func methods() throws -> [MerchantRecord] {
        let phone = try #require(PhoneNumber("0712345678".utf8))
        let instruments: [RegionalInstrument] = [
            .sepaDebit(try IBAN("NL91ABNA0417164300".utf8).facts(fingerprint: "f")),
            .mobileMoney(phone.facts(provider: .mpesa, fingerprint: "f")), .ideal(bank: "ing"),
        ]
        return instruments.map { instrument in
            var method = PaymentMethod(
                id: Samples.method.id, merchant: Fixture.merchant, isLive: false,
                created: Samples.at,
                instrument: .regional(instrument), sealedCard: [1], billing: Samples.billing,
                metadata: [])
            method.mandate = MandateState(mandate)
            return .method(method)
        }
    }

    private static var subscribing: MerchantRecord {
        var order = SubscriptionOrder(mode: .flexible)
        order.lines = [.init(price: PriceID(stem: Fixture.stem), recurring: nil, taxRates: [])]
        (order.description, order.metadata, order.quote.code) = ("Ada's", Samples.metadata, "ADA")
        order.agreement = .init(
            subscription: SubscriptionID(stem: Fixture.stem), invoice: InvoiceID(stem: Fixture.stem)
        )
        var terms = CheckoutTerms(.payment(Samples.fullTerms, []), origin: "https://a")
        order.quote.place = PayerPlace(country: "FR", postalCode: "75001")
        var invoice = SaleTerms.InvoiceData()
        (invoice.description, invoice.footer) = ("Ada's", "For Ada")
        (invoice.customFields, invoice.metadata) = (Samples.metadata, Samples.metadata)
        (terms.quoted, terms.sale.invoice) = (order, invoice)
        let session = CheckoutSession(
            id: SessionID(stem: Fixture.stem), owner: Samples.owner, created: Samples.at,
            expires: Samples.at, link: nil, intent: Fixture.stem, terms: terms)
        return .checkout(.session(session))
    }

    private static func sessions() throws -> [MerchantRecord] {
        var item = LineItem(name: "For Ada", unitAmount: 1099, quantity: 1)
        (item.description, item.images) = ("Ada's", ["https://b/ada.png"])
        (item.metadata, item.productMetadata) = (Samples.metadata, Samples.metadata)
        let amount = Samples.fullTerms.amount
        let product = Product(
            NewProduct(ProductUpdate()), id: ProductID("for-ada")!, stem: Fixture.stem,
            owner: Samples.owner, at: Samples.at, hasPrices: false)
        var draft = OrderDraft(currency: nil)
        draft.lines = [OrderDraft.Line()]
        draft.lines[0].source = .product(product.id, amount)
        let items = [item] + (try Order(draft, products: [product]).items)
        var field = CustomField(key: "ada", label: "Ada's size", kind: .dropdown)
        (field.options, field.defaultValue) = ([.init(label: "Ada's", value: "ada")], "ada")
        var answers = Answers()
        (answers.shipping, answers.values) = (Samples.method.billing, ["ada"])
        (answers.language, answers.businessName) = ("fr", "Ada Ltd")
        let purposes: [CheckoutTerms.Purpose] = [
            .payment(Samples.fullTerms, items), .setup(description: "Ada", Samples.metadata, nil),
        ]
        return try purposes.map { purpose in
            var terms = CheckoutTerms(purpose, origin: "https://a")
            (terms.email, terms.reference, terms.locale) = ("ada@example.org", "Ada", "de")
            (terms.successURL, terms.cancelURL) = ("https://b/ada", "https://c/ada")
            (terms.metadata, terms.confirmation) = (Samples.metadata, "Thank you, Ada")
            (terms.questions.fields, terms.questions.shippingCountries) = ([field], ["DE"])
            var options = MethodTerms.Options()
            options.mandatePrefix = "SHOP"
            terms.methods = MethodTerms(kinds: [.sepaDebit], options: options)
            let session = CheckoutSession(
                id: SessionID(stem: Fixture.stem), owner: Samples.owner, created: Samples.at,
                expires: Samples.at.advanced(byMilliseconds: 1000), link: nil,
                intent: Fixture.stem, terms: terms)
            let tried = session.admitting(
                Samples.method, form: "f", answers: answers, customer: nil, isNew: false,
                at: Samples.at)
            return .checkout(.session(try tried.get()))
        }
    }
}

/// The fields of text or bytes in values, by reflection. A field is found by its declared type, so
/// that one which every sample leaves empty is not missed.
private struct TextCensus {
    /// Types and fields that are not looked into.
    let skipping: Set<String>
    private(set) var skipped: Set<String> = []
    /// Fields with text in some value.
    private(set) var filled: Set<String> = []
    /// Fields of text, and types that may have some.
    private var declared: Set<String> = []
    private var visited: Set<String> = []

    init(skipping: Set<String>) { self.skipping = skipping }

    /// Fields that no value fills, and types of which there was no value.
    var unproven: Set<String> { declared.subtracting(filled).subtracting(visited) }

    mutating func add(_ value: Any, in field: String = "") {
        if let inline = value as? InlineText { return add(inline.text, in: field) }
        var held: Any.Type = type(of: value)
        while held != [UInt8].self, let wrapper = held as? any Wrapper.Type {
            held = wrapper.wrapped
        }
        guard !Self.isPlain(held) else { return }
        let texts: [Any.Type] = [String.self, InlineText.self, [UInt8].self, MetadataEntry.self]
        let isText = texts.contains { $0 == held }
        let name = isText ? field : "\(held)"
        guard !skipping.contains(name) else { return _ = skipped.insert(name) }
        let mirror = Mirror(reflecting: value)
        if mirror.displayStyle != .tuple { declared.insert(name) }
        if type(of: value) != held {
            for child in mirror.children { add(child.value, in: field) }
        } else if isText {
            if (value as? String)?.isEmpty == false || !mirror.children.isEmpty {
                filled.insert(field)
            }
        } else {
            visited.insert(name)
            let owner = mirror.displayStyle == .tuple ? field : name
            for child in mirror.children {
                let label = (child.label ?? "").drop { "._".contains($0) }
                add(child.value, in: "\(owner).\(label)")
            }
        }
    }

    /// Whether a type has no storage outside itself, and so no text.
    private static func isPlain<Value>(_: Value.Type) -> Bool { _isPOD(Value.self) }
}

private protocol Wrapper {
    static var wrapped: Any.Type { get }
}

extension Optional: Wrapper {
    fileprivate static var wrapped: Any.Type { Wrapped.self }
}

extension Box: Wrapper {
    fileprivate static var wrapped: Any.Type { Value.self }
}

extension Boxed: Wrapper {
    fileprivate static var wrapped: Any.Type { Value.self }
}

extension Array: Wrapper {
    fileprivate static var wrapped: Any.Type { Element.self }
}

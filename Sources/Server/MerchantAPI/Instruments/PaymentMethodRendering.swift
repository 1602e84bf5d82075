import Payments
import Primitives
import Records

extension JSONWriter {
    /// The members of a `payment_method`.
    mutating func paymentMethod(_ method: PaymentMethod, _ expansion: Expansion = .none) {
        paymentMethod(
            method.snapshot, created: method.created, isLive: method.isLive,
            metadata: method.metadata, customer: method.customer, expansion)
    }

    /// The members of the `payment_method` that a payment was made with, as far as the payment
    /// keeps them: created with the payment, and without metadata.
    fileprivate mutating func paymentMethod(_ method: PaymentMethodSnapshot, of payment: Payment) {
        paymentMethod(
            method, created: payment.created, isLive: payment.isLive, metadata: [], customer: nil,
            .none)
    }

    private mutating func paymentMethod(
        _ method: PaymentMethodSnapshot, created: Timestamp, isLive: Bool, metadata: Metadata,
        customer: CustomerID?, _ expansion: Expansion
    ) {
        declare(.paymentMethod)
        member("id", method.id.description)
        member("object", "payment_method")
        member("allow_redisplay", "unspecified")
        billingDetails(method.billing)
        object(method.instrument.kind.name) { writer in
            switch method.instrument {
            case .card(let card): writer.card(card)
            case .processorPage: break
            case .regional(let regional): writer.regional(regional)
            }
        }
        let kind = method.instrument.shownKind
        if kind != method.instrument.kind { object(kind.name) { _ in } }
        member("created", created.seconds)
        self.customer(customer, expansion)
        null("customer_account")
        member("livemode", isLive)
        self.metadata(metadata)
        object("radar_options") { _ in }
        member("type", kind.name)
    }

    /// The `payment_method_types` of an intent or a session.
    mutating func paymentMethodTypes(
        _ methods: MethodTerms? = nil, with used: Instrument.Kind? = nil
    ) {
        array("payment_method_types") { writer in
            if let methods {
                for kind in methods.kinds { writer.element(kind.name) }
            } else {
                writer.element(Instrument.Kind.card.name)
            }
            if let used, used == .processorPage { writer.element(used.name) }
        }
    }

    private mutating func card(_ card: CardFacts) {
        declare(.card)
        member("brand", card.brand.name)
        object("checks") { writer in
            writer.null("address_line1_check")
            writer.null("address_postal_code_check")
            writer.member("cvc_check", card.hasVerificationCode ? "unchecked" : nil)
        }
        issuance(of: card)
        member("display_brand", card.brand.name)
        member("exp_month", Int64(card.expiry.month))
        member("exp_year", Int64(card.expiry.year))
        member("fingerprint", card.shownFingerprint)
        member("funding", card.funding.name)
        null("generated_from")
        member("last4", card.lastFour)
        object("networks") { writer in
            writer.array("available") { $0.element(card.brand.name) }
            writer.null("preferred")
        }
        if let reference = card.custody.reference { processor(reference) }
        null("regulated_status")
        null("three_d_secure_usage")
        wallet(of: card)
    }

    /// The names in the gateway's own account are not a merchant's to use.
    private mutating func processor(_ reference: CardReference) {
        let name = reference.payee == .merchant ? reference.name : nil
        object("processor") { writer in
            writer.member("customer", name?.customer)
            writer.member("link", reference.link)
            writer.member("payment_method", name?.method)
        }
    }

    mutating func wallet(of card: CardFacts) {
        guard let wallet = card.wallet else { return null("wallet") }
        object("wallet") { writer in
            writer.object(wallet.name) { writer in
                guard wallet == .masterpass || wallet == .visaCheckout else { return }
                for name in ["billing_address", "email", "name", "shipping_address"] {
                    writer.null(name)
                }
            }
            writer.null("dynamic_last4")
            writer.member("type", wallet.name)
        }
    }
}

extension CardFacts {
    /// Nil where a processor has told none. An erased card of the vault has an empty one.
    var shownFingerprint: String? { fingerprint.isEmpty && custody != .vault ? nil : fingerprint }
}

extension JSONWriter {
    /// The member `payment_method` of a payment or of one of its parts.
    mutating func method(
        _ method: PaymentMethodSnapshot?, of payment: Payment, _ expansion: Expansion
    ) {
        reference("payment_method", method?.id.description, expansion["payment_method"]) {
            writer, expansion in
            guard let method else { return }
            if let whole = expansion.objects.records[method.id.stem] {
                writer.record(whole, expansion)
            } else {
                writer.paymentMethod(method, of: payment)
            }
        }
    }

    /// The member `payment_method` of an error.
    mutating func embed(_ method: PaymentMethodSnapshot, of payment: Payment) {
        embed("payment_method", of: .paymentMethods) { $0.paymentMethod(method, of: payment) }
    }

    /// The issuer's `country`, and where it is known the product as `description`.
    mutating func issuance(of card: CardFacts) {
        member("country", card.issuance.country?.code)
        if let product = card.issuance.product { member("description", product) }
    }

    mutating func billingDetails(_ billing: BillingDetails) {
        object("billing_details") { writer in
            writer.object("address") { writer in
                writer.member("city", billing.city)
                writer.member("country", billing.country)
                writer.member("line1", billing.line1)
                writer.member("line2", billing.line2)
                writer.member("postal_code", billing.postalCode)
                writer.member("state", billing.state)
            }
            writer.member("email", billing.email)
            writer.member("name", billing.name)
            writer.member("phone", billing.phone)
            writer.null("tax_id")
        }
    }
}

extension PaymentMethod: APIObject {
    var resource: APIResource { .paymentMethods }
    var shownID: String? { id.description }

    var references: [(String, Reference?)] {
        [("customer", customer.map { .customer($0) })]
    }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.paymentMethod(self, expansion)
    }
}

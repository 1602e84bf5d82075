import Gateway
import Payments
import Primitives

/// The expansion of an answer about sessions, with the intents and links that it shows whole.
struct CheckoutExpansion: Sendable {
    var members = Expansion.none
    var payments: [PaymentID: Payment] = [:]
    /// Setup intents and links.
    var records: [IdentifierStem: MerchantRecord] = [:]
}

extension JSONWriter {
    mutating func checkout(_ record: CheckoutRecord, _ expansion: CheckoutExpansion) {
        switch record {
        case .session(let session): self.session(session, expansion)
        case .link(let link): self.link(link, expansion.members)
        }
    }

    /// The members of a `checkout.session`.
    private mutating func session(_ session: CheckoutSession, _ expansion: CheckoutExpansion) {
        let (terms, record) = (session.terms, CheckoutRecord.session(session))
        let amount = terms.payment?.amount
        member("id", session.id.text(isLive: session.owner.isLive))
        member("object", "checkout.session")
        member("amount_subtotal", amount?.minorUnits)
        member("amount_total", amount?.minorUnits)
        member("cancel_url", terms.cancelURL)
        member("client_reference_id", terms.reference)
        member("created", session.created.seconds)
        switch terms.purpose {
        case .payment: member("currency", amount?.currency.code)
        case .setup(_, _, let currency): member("currency", currency?.code)
        }
        customer(terms.customer, expansion.members)
        let hadCustomer = terms.customer != nil && !terms.createsCustomer
        member("customer_creation", hadCustomer ? nil : terms.customerCreation)
        customerDetails(session)
        member("customer_email", terms.email)
        member("expires_at", session.expires.seconds)
        lineItems(of: record, expansion.members)
        member("livemode", session.owner.isLive)
        member("locale", terms.locale)
        metadata(terms.metadata)
        member("mode", amount == nil ? "setup" : "payment")
        intents(of: session, expansion)
        let isPaid = session.status == .complete(isCaptured: true)
        member("payment_status", amount == nil ? "no_payment_required" : isPaid ? "paid" : "unpaid")
        member("status", CheckoutPage.Status(record).rawValue)
        member("submit_type", terms.submit?.rawValue)
        member("success_url", terms.successURL)
        if amount == nil {
            null("total_details")
        } else {
            object("total_details") { writer in
                for name in ["amount_discount", "amount_shipping", "amount_tax"] {
                    writer.member(name, 0)
                }
            }
        }
        member("ui_mode", "hosted_page")
        member(
            "url", session.status == .open ? terms.origin + PaymentPageAddress(record).path : nil)
        absentFeatures()
        for name in Self.nullsOfSessions { null(name) }
    }

    private static let nullsOfSessions = [
        "adaptive_pricing", "after_expiration", "allow_promotion_codes",
        "billing_address_collection", "client_secret", "collected_information", "consent",
        "currency_conversion", "customer_account", "discounts", "invoice", "origin_context",
        "payment_method_collection", "payment_method_configuration_details", "permissions",
        "recovered_from", "saved_payment_method_options", "shipping_cost", "subscription",
        "wallet_options",
    ]

    private mutating func intents(of session: CheckoutSession, _ expansion: CheckoutExpansion) {
        let members = expansion.members
        if let below = members["payment_intent"],
            let whole = session.payment.flatMap({ expansion.payments[$0] })
        {
            object("payment_intent") { $0.payment(whole, below) }
        } else {
            member("payment_intent", session.payment?.description)
        }
        for (name, id, stem) in [
            ("payment_link", session.link?.description, session.link?.stem),
            ("setup_intent", session.setup?.description, session.setup?.stem),
        ] {
            if let below = members[name], let whole = stem.flatMap({ expansion.records[$0] }) {
                object(name) { $0.record(whole, below) }
            } else {
                member(name, id)
            }
        }
    }

    /// The page's entries once the session is complete, and before that the merchant's.
    private mutating func customerDetails(_ session: CheckoutSession) {
        var payer = BillingDetails()
        payer.email = session.terms.email
        if case .complete = session.status { payer = session.payer }
        guard payer != BillingDetails() else { return null("customer_details") }
        object("customer_details") { writer in
            writer.null("address")
            writer.member("email", payer.email)
            writer.member("name", payer.name)
            writer.null("phone")
            writer.member("tax_exempt", "none")
            writer.array("tax_ids") { _ in }
        }
    }

    /// The members of sessions and links for features that this gateway does not have.
    private mutating func absentFeatures() {
        for name in ["automatic_tax", "phone_number_collection", "tax_id_collection"] {
            object(name) { $0.member("enabled", false) }
        }
        for name in ["custom_fields", "shipping_options"] { array(name) { _ in } }
        object("custom_text") { writer in
            for name in [
                "after_submit", "shipping_address", "submit", "terms_of_service_acceptance",
            ] {
                writer.null(name)
            }
        }
        array("payment_method_types") { $0.element("card") }
        for name in [
            "consent_collection", "invoice_creation", "payment_method_options",
            "shipping_address_collection",
        ] {
            null(name)
        }
    }

    /// The members of a `payment_link`.
    private mutating func link(_ link: PaymentLink, _ expansion: Expansion) {
        let terms = link.terms
        member("id", link.id.description)
        member("object", "payment_link")
        member("active", link.isActive)
        object("after_completion") { writer in
            if let url = terms.successURL {
                writer.object("redirect") { $0.member("url", url) }
            } else {
                writer.object("hosted_confirmation") {
                    $0.member("custom_message", terms.confirmation)
                }
            }
            writer.member("type", terms.successURL == nil ? "hosted_confirmation" : "redirect")
        }
        member("allow_promotion_codes", false)
        member("billing_address_collection", "auto")
        member("currency", terms.payment?.amount.currency.code)
        member("customer_creation", terms.customerCreation)
        member("inactive_message", link.inactiveMessage)
        lineItems(of: .link(link), expansion)
        member("livemode", link.owner.isLive)
        metadata(terms.metadata)
        object("payment_intent_data") { writer in
            guard let payment = terms.payment else { return }
            let automatic = payment.details.capturesAsynchronously ? "automatic_async" : "automatic"
            writer.member("capture_method", payment.capture == .manual ? "manual" : automatic)
            writer.member("description", payment.description)
            writer.metadata(payment.metadata)
            writer.member("setup_future_usage", payment.details.futureUsage?.word)
            writer.null("statement_descriptor")
            writer.member("statement_descriptor_suffix", payment.statementDescriptorSuffix)
            writer.null("transfer_group")
        }
        member("payment_method_collection", "always")
        member("submit_type", (terms.submit ?? .auto).rawValue)
        member("url", terms.origin + PaymentPageAddress(.link(link)).path)
        absentFeatures()
        for name in [
            "application", "application_fee_amount", "application_fee_percent", "on_behalf_of",
            "restrictions", "subscription_data", "transfer_data",
        ] {
            null(name)
        }
    }

    /// The first page of the lines, where they are expanded.
    private mutating func lineItems(of record: CheckoutRecord, _ expansion: Expansion) {
        guard let below = expansion["line_items"] else { return }
        let places = record.terms.items.indices
        object("line_items") { writer in
            writer.list(url: record.linesURL, hasMore: places.count > 10) { writer in
                for place in places.prefix(10) {
                    writer.object { $0.lineItem(place, of: record, below["data"] ?? .none) }
                }
            }
        }
    }

    /// The members of an `item`.
    mutating func lineItem(_ place: Int, of record: CheckoutRecord, _ expansion: Expansion) {
        let (item, currency) = (record.terms.items[place], record.terms.payment?.amount.currency)
        member("id", record.lineID("li_", place))
        member("object", "item")
        null("adjustable_quantity")
        member("amount_discount", 0)
        member("amount_subtotal", item.amount)
        member("amount_tax", 0)
        member("amount_total", item.amount)
        member("currency", currency?.code)
        member("description", item.name)
        metadata(item.metadata)
        object("price") { writer in
            writer.inline("price", record.lineID("price_", place), record)
            writer.member("billing_scheme", "per_unit")
            writer.member("currency", currency?.code)
            writer.metadata([])
            let product = record.lineID("prod_", place)
            writer.reference("product", product, expansion["price"]?["product"]) { writer, _ in
                writer.inline("product", product, record)
                writer.member("description", item.description)
                writer.array("images") { for image in item.images { $0.element(image) } }
                writer.metadata(item.productMetadata)
                writer.member("name", item.name)
            }
            writer.member("tax_behavior", "unspecified")
            writer.member("type", "one_time")
            writer.member("unit_amount", item.unitAmount)
            writer.member("unit_amount_decimal", "\(item.unitAmount)")
            for name in [
                "custom_unit_amount", "lookup_key", "nickname", "recurring", "tiers_mode",
                "transform_quantity",
            ] {
                writer.null(name)
            }
        }
        member("quantity", item.quantity)
    }

    /// The first members of a price or a product that exists only within its line.
    private mutating func inline(_ kind: String, _ id: String, _ record: CheckoutRecord) {
        member("id", id)
        member("object", kind)
        member("active", false)
        member("created", record.created.seconds)
        member("livemode", record.owner.isLive)
    }
}

extension CheckoutTerms {
    fileprivate var customerCreation: String { createsCustomer ? "always" : "if_required" }
}

extension CheckoutRecord {
    var linesURL: String {
        switch self {
        case .session(let session):
            "/v1/checkout/sessions/\(session.id.text(isLive: owner.isLive))/line_items"
        case .link(let link): "/v1/payment_links/\(link.id)/line_items"
        }
    }

    /// The id of a line, or of its price or product. It does not give away the id of a session.
    func lineID(_ prefix: String, _ place: Int) -> String {
        let stem = if case .session(let session) = self { session.intent } else { stem }
        return prefix + stem.text + Base36.text(UInt64(place), width: 2)
    }
}

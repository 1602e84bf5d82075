import Payments
import Primitives

extension JSONWriter {
    /// The members of a `payment_method`.
    mutating func paymentMethod(_ method: PaymentMethod, _ expansion: Expansion = .none) {
        paymentMethod(
            method.snapshot, created: method.created, isLive: method.isLive,
            metadata: method.metadata, customer: method.customer, expansion)
    }

    /// The members of the `payment_method` that a payment was made with, as far as the payment
    /// keeps them: created with the payment, and without metadata.
    mutating func paymentMethod(_ method: PaymentMethodSnapshot, of payment: Payment) {
        paymentMethod(
            method, created: payment.created, isLive: payment.isLive, metadata: [], customer: nil,
            .none)
    }

    private mutating func paymentMethod(
        _ method: PaymentMethodSnapshot, created: Timestamp, isLive: Bool, metadata: Metadata,
        customer: CustomerID?, _ expansion: Expansion
    ) {
        member("id", method.id.description)
        member("object", "payment_method")
        member("allow_redisplay", "unspecified")
        billingDetails(method.billing)
        object(method.instrument.kind.name) { writer in
            switch method.instrument {
            case .card(let card): writer.card(card)
            }
        }
        member("created", created.seconds)
        self.customer(customer, expansion)
        null("customer_account")
        member("livemode", isLive)
        self.metadata(metadata)
        object("radar_options") { _ in }
        member("type", method.instrument.kind.name)
    }

    /// The `payment_method_types` of an intent or a session, which takes every kind.
    mutating func paymentMethodTypes() {
        array("payment_method_types") { writer in
            for name in Instrument.Kind.names { writer.element(name) }
        }
    }

    private mutating func card(_ card: CardFacts) {
        member("brand", card.brand.name)
        object("checks") { writer in
            writer.null("address_line1_check")
            writer.null("address_postal_code_check")
            writer.member("cvc_check", card.hasVerificationCode ? "unchecked" : nil)
        }
        null("country")
        member("display_brand", card.brand.name)
        member("exp_month", Int64(card.expiry.month))
        member("exp_year", Int64(card.expiry.year))
        member("fingerprint", card.fingerprint)
        member("funding", card.funding.name)
        null("generated_from")
        member("last4", card.lastFour)
        object("networks") { writer in
            writer.array("available") { $0.element(card.brand.name) }
            writer.null("preferred")
        }
        null("regulated_status")
        null("three_d_secure_usage")
        null("wallet")
    }
}

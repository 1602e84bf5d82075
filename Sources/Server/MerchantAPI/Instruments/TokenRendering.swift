import Payments
import Primitives
import Records

extension JSONWriter {
    /// The members of a `token`: a payment method, as programs from before payment methods know it.
    mutating func token(_ method: PaymentMethod) {
        declare(.token)
        member("id", "tok_\(method.id.stem.text)")
        member("object", "token")
        // Every card has a token's id, which must not open the stored cards of customers.
        let resource: APIResource = method.owner == .none ? .tokens : .paymentMethods
        embed(method.instrument.kind.name, of: resource) { writer in
            switch method.instrument {
            case .card(let card):
                writer.tokenCard(card, method.id, method.billing)
                writer.metadata([])
            case .processorPage, .regional: break
            }
        }
        null("client_ip")
        member("created", method.created.seconds)
        member("livemode", method.isLive)
        member("type", method.instrument.kind.name)
        // A token works until its card belongs to a customer.
        member("used", method.owner != .none)
    }

    /// The members of a `card` that is a customer's source.
    mutating func source(_ method: PaymentMethod) {
        guard let card = method.instrument.card else { return }
        tokenCard(card, method.id, method.billing)
        member("customer", method.customer?.description)
        metadata(method.header.metadata)
    }

    private mutating func tokenCard(
        _ card: CardFacts, _ id: PaymentMethodID, _ billing: BillingDetails
    ) {
        declare(.tokenCard)
        member("id", id.ofSource)
        member("object", "card")
        member("address_city", billing.city)
        member("address_country", billing.country)
        member("address_line1", billing.line1)
        null("address_line1_check")
        member("address_line2", billing.line2)
        member("address_state", billing.state)
        member("address_zip", billing.postalCode)
        null("address_zip_check")
        member("brand", card.brand.title)
        issuance(of: card)
        member("cvc_check", card.hasVerificationCode ? "unchecked" : nil)
        null("dynamic_last4")
        member("exp_month", Int64(card.expiry.month))
        member("exp_year", Int64(card.expiry.year))
        member("fingerprint", card.fingerprint)
        member("funding", card.funding.name)
        member("last4", card.lastFour)
        member("name", billing.name)
        null("tokenization_method")
        null("wallet")
    }
}

extension CardBrand {
    /// The name that `card` objects have.
    fileprivate var title: String {
        switch self {
        case .unknown: "Unknown"
        case .visa: "Visa"
        case .mastercard: "MasterCard"
        case .amex: "American Express"
        case .discover: "Discover"
        case .diners: "Diners Club"
        case .jcb: "JCB"
        case .unionpay: "UnionPay"
        case .maestro: "Maestro"
        case .elo: "Elo"
        case .mir: "Mir"
        case .troy: "Troy"
        }
    }
}

import Payments
import Primitives

extension JSONWriter {
    /// The members of a `token`: a payment method, as programs from before payment methods know it.
    mutating func token(_ method: PaymentMethod) {
        let (card, billing) = (method.card, method.billing)
        member("id", "tok_\(method.id.stem.text)")
        member("object", "token")
        object("card") { writer in
            writer.member("id", "card_\(method.id.stem.text)")
            writer.member("object", "card")
            writer.member("address_city", billing.city)
            writer.member("address_country", billing.country)
            writer.member("address_line1", billing.line1)
            writer.null("address_line1_check")
            writer.member("address_line2", billing.line2)
            writer.member("address_state", billing.state)
            writer.member("address_zip", billing.postalCode)
            writer.null("address_zip_check")
            writer.member("brand", card.brand.title)
            writer.null("country")
            writer.member("cvc_check", card.hasVerificationCode ? "unchecked" : nil)
            writer.null("dynamic_last4")
            writer.member("exp_month", Int64(card.expiry.month))
            writer.member("exp_year", Int64(card.expiry.year))
            writer.member("fingerprint", card.fingerprint)
            writer.member("funding", card.funding.name)
            writer.member("last4", card.lastFour)
            writer.metadata([])
            writer.member("name", billing.name)
            writer.null("tokenization_method")
            writer.null("wallet")
        }
        null("client_ip")
        member("created", method.created.seconds)
        member("livemode", method.isLive)
        member("type", "card")
        // A token works until its card belongs to a customer.
        member("used", method.owner != .none)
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

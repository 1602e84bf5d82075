import Payments
import Primitives
import Records
import Requests

/// Reads commands about payment methods and tokens.
enum PaymentMethodParameters {
    /// For a secret key.
    static func createOrBringIn(
        _ id: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.group(StoredCardParameters.group)
            ? StoredCardParameters.bringIn(&parameters, in: context)
            : create(id, &parameters, in: context)
    }

    static func create(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard try !parameters.group(StoredCardParameters.group) else {
            throw .invalid(
                "A card at a processor can only be brought in with a secret key.",
                param: StoredCardParameters.group)
        }
        if let token = try parameters.text("card[token]") {
            return try redeem(token, &parameters, in: context)
        }
        // First, so that `customer` is named before an error about other missing parameters.
        let method = try MethodDraft.readNew(&parameters, below: "", in: context)
        try parameters.finish()
        return .createPaymentMethod(method)
    }

    private static func redeem(
        _ token: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard try parameters.choice("type", of: [("card", true)]) != nil else {
            throw .missing("type")
        }
        let method = try MethodDraft.read(token: token, &parameters, in: context) { $0 }
        try parameters.finish()
        guard case .token(let id, let update) = method else { return .createPaymentMethod(method) }
        return .object(.command(.storedCard(.redeemToken(id, update))))
    }

    static func details(
        _ parameters: inout Parameters, _ name: (String) -> String = { $0 }
    ) throws(APIError) -> PaymentMethodUpdate {
        var update = PaymentMethodUpdate()
        let billing = name("billing_details")
        if try parameters.group(billing) {
            update.billing = try parameters.contactChanges { "\(billing)[\($0)]" }
        }
        update.metadata = try parameters.metadataUpdate(name("metadata"))
        return update
    }

    static func createToken(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let card = try CardDraft(ofToken: &parameters, in: context)
        try parameters.finish()
        return .createToken(card)
    }

    static func update(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try PaymentMethodID.named(text)
        var update = try details(&parameters)
        update.expiryMonth = try parameters.integer("card[exp_month]").map { Int($0) }
        update.expiryYear = try parameters.integer("card[exp_year]").map { Int($0) }
        if let month = update.expiryMonth, !(1...12).contains(month) {
            throw .card(
                "Your card's expiration month is invalid.", code: "invalid_expiry_month",
                param: "exp_month")
        }
        if let year = update.expiryYear, !(CivilTime(context.now).year...2099).contains(year) {
            throw .card(
                "Your card's expiration year is invalid.", code: "invalid_expiry_year",
                param: "exp_year")
        }
        try parameters.finish()
        return .object(.command(.edit(.updateMethod(id, update))))
    }

    /// A route of its own, so that updates, which carry no card, work in every jurisdiction.
    static func addNumber(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard let number = try CardDraft(numberOf: .named(text), &parameters, in: context) else {
            throw .missing("card[number]")
        }
        try parameters.finish()
        return .object(.addNumber(number))
    }

    static func attach(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let method = try MethodDraft.method(text, in: context, status: 404)
        let customer = try parameters.required("customer")
        guard let id = CustomerID(customer) else {
            throw .noSuch("customer", customer, param: "customer", status: 400)
        }
        try parameters.finish()
        // Programs test a refused card with this token. Sunny asks no issuer here, so every other
        // declining card can be attached.
        if ["pm_card_chargeDeclined", "pm_card_visa_chargeDeclined"].contains(text),
            context.clusterVersion.supports(.billing)
        {
            throw .card(
                "Your card was declined.", code: "card_declined", declineCode: "generic_decline")
        }
        return .object(.attachMethod(method, to: id))
    }

    static func detach(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.detachMethod(try PaymentMethodID.named(text))))
    }
}

extension CommandDraft {
    var redeemedToken: PaymentMethodID? {
        if case .object(.command(.storedCard(.redeemToken(let id, _)))) = self { id } else { nil }
    }
}

extension APIError {
    /// The same for a used token, so that no caller learns of another person's card.
    static func noSuchToken(_ id: PaymentMethodID, param: String = "card[token]") -> APIError {
        var error = noSuch("token", id.stem.text(prefix: "tok_"), param: param, status: 400)
        error.message += ". A token makes only one payment method."
        return error
    }
}

extension PaymentMethodID {
    static func named(_ text: String) throws(APIError) -> PaymentMethodID {
        guard let id = PaymentMethodID(text) else {
            throw .noSuch("PaymentMethod", text, param: "payment_method", status: 404)
        }
        return id
    }
}

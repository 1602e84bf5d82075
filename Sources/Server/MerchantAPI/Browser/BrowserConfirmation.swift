import Payments
import Primitives
import Records
import Requests

/// Confirms a payment or a setup intent for a browser.
enum BrowserConfirmation {
    private static let names: Set = [
        "client_secret", "expand", "payment_method", "payment_method_data", "return_url", "rhythm",
        "use_stripe_sdk", "mandate_data",
    ]
    private static let namesOfPayments = names.union([
        "receipt_email", "setup_future_usage", "shipping",
        // Other options, such as the expiry of a Pix, are the merchant's.
        "payment_method_options[wechat_pay][client]",
    ])

    /// A browser pays with a card that it has just entered. An older card without a customer may
    /// be another person's, whose id has leaked.
    static let looseCardMilliseconds: Int64 = 3_600_000

    static func answer(
        _ call: inout BrowserCall, _ kind: BrowserIntent.Kind
    ) async throws(APIError) -> Answer {
        try call.allow(kind == .payment ? namesOfPayments : names)
        try call.parameters.skipRedisplay("payment_method_data[allow_redisplay]")
        let method = try MethodDraft.read(&call.parameters, in: call.context, mayUsePage: true)
        let presence = try readPresence(&call, kind)
        var update = PaymentUpdate()
        update.receiptEmail = try call.parameters.emailUpdate("receipt_email")
        update.shipping = try call.parameters.shippingUpdate()
        update.futureUsage = try call.parameters.futureUsageUpdate()
        _ = try call.parameters.required("client_secret")
        try call.parameters.finish()
        call.parameters.wipeSecrets()
        try PaymentParameters.check(method, with: presence)

        let intent = try await call.intent(kind)
        try intent.refuseIfOfSession()
        if case .payment(let payment) = intent { try check(update, of: payment, intent) }
        if case .stored(let id) = method, id != intent.method { try await check(id, intent, call) }
        if case .token(let id, _) = method { try await check(id, intent, call) }
        guard intent.takesAnotherCard else { throw .tooManyCards(in: intent) }
        try await call.service.countCommand(on: intent.stem)
        switch intent {
        case .payment(let payment):
            return try await call.send(
                .confirmPayment(
                    payment.id, method, presence, update == PaymentUpdate() ? nil : update))
        case .setup(let setup):
            return try await call.send(.object(.setUp(.confirm(setup.facts.id, presence), method)))
        }
    }

    private static func readPresence(
        _ call: inout BrowserCall, _ kind: BrowserIntent.Kind
    ) throws(APIError) -> ConfirmationContext {
        var presence =
            try PaymentParameters.readPresence(
                &call.parameters, confirms: true, ofSetup: kind == .setup, in: call.context)
            ?? ConfirmationContext()
        // The gateway's pages lead there, and must not run a stranger's script.
        if let url = try call.parameters.returnAddress()?.lowercased(),
            !url.hasPrefix("https://"), !url.hasPrefix("http://")
        {
            throw .invalid("Not a valid URL", code: "url_invalid", param: "return_url")
        }
        presence.screening = Screening(try call.payer())
        let request = call.exchange.request
        let client = (request.remoteAddress ?? "", request.header("user-agent") ?? "")
        presence.regional = try MethodParameters.confirmation(
            &call.parameters, client: client, in: call.context)
        return presence
    }

    private static func check(
        _ update: PaymentUpdate, of payment: Payment, _ intent: BrowserIntent
    ) throws(APIError) {
        guard !payment.terms.details.confirmsManually else {
            throw intent.invalid(
                "This PaymentIntent cannot be confirmed with a publishable key, because its "
                    + "confirmation_method is manual. Please use a secret API key.",
                param: "confirmation_method")
        }
        if let old = payment.terms.details.futureUsage, case .set(let new) = update.futureUsage,
            new != old, new != .offSession
        {
            throw intent.invalid(
                "A publishable key can change setup_future_usage only from on_session to "
                    + "off_session.", param: "setup_future_usage")
        }
    }

    /// Another person's card does not exist for the caller.
    private static func check(
        _ id: PaymentMethodID, _ intent: BrowserIntent, _ call: BrowserCall
    ) async throws(APIError) {
        if let method = try await call.method(id) {
            let ends = method.created.advanced(byMilliseconds: looseCardMilliseconds)
            switch method.owner {
            case .customer(let customer): if customer == intent.customer { return }
            case .none: if call.context.now < ends { return }
            case .detached: break
            }
        }
        throw .noSuch("PaymentMethod", "\(id)", param: "payment_method", status: 400)
    }
}

extension BrowserIntent {
    /// As many cards as one session of the payment page takes. An intent that waits for none goes
    /// on to its shard, which may have a retry's answer.
    fileprivate var takesAnotherCard: Bool {
        let (count, progress) =
            switch self {
            case .payment(let payment): (payment.attempts.count, CheckoutProgress(payment))
            case .setup(let intent): (intent.verificationCount, CheckoutProgress(intent))
            }
        switch progress {
        case .untried, .declined, .notAuthenticated: return count < CheckoutSession.cardCountMax
        case .challenged, .atProcessor, .processing, .debiting, .succeeded, .canceled: return true
        }
    }
}

extension APIError {
    fileprivate static func tooManyCards(in intent: BrowserIntent) -> APIError {
        tooMany(
            "\(CheckoutSession.cardCountMax) cards were tried for this \(intent.name), which is "
                + "the most for a publishable key. Create a new \(intent.name).")
    }
}

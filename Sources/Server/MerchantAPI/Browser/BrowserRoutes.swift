import Payments
import Primitives
import Requests

// Everything that a publishable key may do. Anyone has such a key, so a request commits nothing
// before it has shown a client secret or was counted against a bound.

enum BrowserRoutes {
    static let all: [APIRoute] = [
        .browser("POST", "/v1/payment_methods", createMethod, mayCarryCard: true),
        .browser("POST", "/v1/tokens", createToken, mayCarryCard: true),
        .browser("POST", "/v1/payment_methods/:id/detach", detach),
        .browser("GET", "/v1/payment_intents/:id", retrieve(.payment)),
        .browser("POST", "/v1/payment_intents/:id/confirm", confirm(.payment), mayCarryCard: true),
        .browser("POST", "/v1/payment_intents/:id/source_cancel", abandon(.payment)),
        .browser("GET", "/v1/setup_intents/:id", retrieve(.setup)),
        .browser("POST", "/v1/setup_intents/:id/confirm", confirm(.setup), mayCarryCard: true),
        .browser("POST", "/v1/setup_intents/:id/source_cancel", abandon(.setup)),
        .browser("GET", "/v1/elements/sessions", elements),
        .browser("GET", "/v1/payment_pages/:id", paymentPage),
    ]

    private static let elementsSession = ObjectSchema(
        [],
        publicMembers: """
            object card_fields creditor customer_session livemode merchant_name
            mobile_money_providers ordered_payment_method_types payment_intent processor_page
            processor_page_saves setup_intent
            """)
    private static let page = ObjectSchema([], publicMembers: "object url")

    private static func createMethod(_ call: inout BrowserCall) async throws(APIError) -> Answer {
        let names: Set = [
            "allow_redisplay", "billing_details", "card", "metadata", "rhythm", "type",
        ]
        try call.allow(names.union(Instrument.Kind.regional.map(\.name)))
        try call.parameters.skipRedisplay("allow_redisplay")
        return try await call.storeCard(PaymentMethodParameters.create)
    }

    private static func createToken(_ call: inout BrowserCall) async throws(APIError) -> Answer {
        try call.allow(["card", "rhythm"])
        return try await call.storeCard(PaymentMethodParameters.createToken)
    }

    private static func detach(_ call: inout BrowserCall) async throws(APIError) -> Answer {
        try call.allow([CustomerSession.parameter])
        guard let session = try await CustomerSession.read(&call) else {
            throw .missing(CustomerSession.parameter)
        }
        try call.parameters.finish()
        guard session.features.contains(.remove) else {
            throw .invalid(
                "This CustomerSession does not have payment_method_remove enabled.",
                param: CustomerSession.parameter)
        }
        let id = try PaymentMethodID.named(call.id)
        guard try await call.method(id)?.customer == session.customer else {
            throw .noSuch("PaymentMethod", call.id, param: "payment_method", status: 404)
        }
        return try await call.send(.object(.command(.detachMethod(id))))
    }

    private static func retrieve(_ kind: BrowserIntent.Kind) -> APIRoute.Browser {
        { (call) throws(APIError) in
            try call.allow(["client_secret", "expand"])
            let intent = try await call.intent(kind)
            try call.parameters.finish()
            return try await intent.answer(call)
        }
    }

    private static func confirm(_ kind: BrowserIntent.Kind) -> APIRoute.Browser {
        { (call) throws(APIError) in try await BrowserConfirmation.answer(&call, kind) }
    }

    /// The payer gives up a challenge, a code or a bank's page.
    private static func abandon(_ kind: BrowserIntent.Kind) -> APIRoute.Browser {
        { (call) throws(APIError) in
            try call.allow(["client_secret", "expand"])
            let intent = try await call.intent(kind)
            try call.parameters.finish()
            try intent.refuseIfOfSession()
            guard let command = intent.abandonment else { return try await intent.answer(call) }
            try await call.service.countCommand(on: intent.stem)
            try await call.perform(command)
            return try await call.intent(kind).answer(call)
        }
    }

    /// The facts that a frame needs to show its form.
    private static func elements(_ call: inout BrowserCall) async throws(APIError) -> Answer {
        try call.allow(["client_secret", "deferred_intent", CustomerSession.parameter])
        var intent: BrowserIntent?
        if let secret = try call.parameters.text("client_secret") {
            let id = secret.split(separator: "_").prefix(2).joined(separator: "_")
            intent = try await call.intent(id.hasPrefix("seti_") ? .setup : .payment, id: id)
        }
        let session = try await CustomerSession.read(&call)
        let deferred = try ElementMethods.Deferred(&call.parameters)
        try call.parameters.finish()
        if let session, let intent, intent.customer != session.customer {
            throw .invalid(
                "The CustomerSession and the intent must have the same customer.",
                param: CustomerSession.parameter)
        }
        let cards = try await session?.cards(call.reader) ?? []
        let linksNeedPage = try await call.reader.ask(.needsProcessorPage)
        let needsProcessorPage = linksNeedPage || !call.context.takesCardNumbers
        // In test mode the processors' tokens stand for the numbers of test cards.
        let hasFields = call.context.takesCardNumbers && !(linksNeedPage && call.caller.isLive)
        let methods = try await ElementMethods(intent, deferred, call)
        let saves = call.service.savesAtProcessor
        return Answer(for: call.viewer) { [caller = call.caller] writer in
            writer.declare(elementsSession)
            writer.member("object", "elements_session")
            writer.member("card_fields", hasFields)
            if let session {
                writer.object("customer_session") { $0.elements(of: session, cards: cards) }
            } else {
                writer.null("customer_session")
            }
            writer.member("livemode", caller.isLive)
            writer.member("merchant_name", caller.name)
            methods.write(to: &writer)
            if case .payment(let payment) = intent {
                writer.object("payment_intent") { $0.payment(payment, .none) }
            } else {
                writer.null("payment_intent")
            }
            writer.member("processor_page", needsProcessorPage)
            writer.member("processor_page_saves", needsProcessorPage && saves)
            if case .setup(let setup) = intent {
                writer.object("setup_intent") { $0.setup(setup) }
            } else {
                writer.null("setup_intent")
            }
        }
    }

    /// The address of an open session's page.
    private static func paymentPage(_ call: inout BrowserCall) async throws(APIError) -> Answer {
        try call.allow([])
        guard let id = SessionID(call.id, isLive: call.caller.isLive),
            let record = try await call.reader.ask(.checkout(.session(id)))
        else { throw .noSuch("checkout.session", call.id, param: "session", status: 404) }
        let status = CheckoutPage.Status(record)
        guard status == .open else {
            throw .invalid("This Checkout Session is \(status.rawValue).", param: "session")
        }
        let url = (call.context.origin ?? "") + PaymentPageAddress(record).path
        return Answer(for: call.viewer) { writer in
            writer.declare(page)
            writer.member("object", "payment_page")
            writer.member("url", url)
        }
    }
}

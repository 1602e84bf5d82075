public import Connectors
public import Payments
public import Primitives
public import WebWire

// The calls of each operation. Those behind an arrow follow an answer that does not decide.
//
//   prepare     create an intent with manual capture, or a Checkout Session, in a move after its
//               customer
//   authorize   confirm
//   lookUp      read the intent or the session; so does resume, as a browser proves nothing
//   capture     capture ─▶ read the intent ─▶ capture without a key
//   refund      refund ─▶ list the intent's refunds; after the key's life the other way round
//   reverse     cancel ─▶ read the intent, or expire ─▶ read the session ─▶ cancel
//               ─▶ read the card ─▶ detach
//   verify      create and confirm a setup intent
//
// A setup has the same calls with a setup intent. A page saves its card under a new customer, or
// under `LinkOperation.pageCustomer`. A payment by reference names both.
//
// The intent of a regional method has automatic capture: its confirmation asks for the money.
//
// Stripe replays the first result of a key, also a 500. An intent is captured or canceled at most
// once, so these calls are safe without a key. A refund is not, and always has one.

/// Stripe's API for payment intents.
public struct StripeConnector: WebConnector {
    /// The version of every call. It is that of the SDK whose types the tests hold the calls to.
    public static let version = "2026-12-16.endive"

    public init() {}

    public var abilities: LinkAbilities {
        var abilities = LinkAbilities()
        abilities.holdsFirst = true
        (abilities.takesDerivedKeys, abilities.naming) = (true, .payment(nil))
        abilities.methods = [.card] + StripeMethod.kinds
        abilities.prepares = true
        abilities.showsHolds = true
        abilities.casePrefixes = ["du_", "dp_"]
        abilities.challenges = true
        abilities.hostsPage = true
        abilities.parametersOnRequest = [StripeCalls.exemptionParameter]
        abilities.currencies = Self.currencies
        // Keys live at least 24 hours. One is left for queues and clocks.
        abilities.keyLifetime = .seconds(23 * 3600)
        abilities.liveRequestsPerSecond = 100
        abilities.testRequestsPerSecond = 25
        abilities.endpointRequestsPerSecond = 25
        return abilities
    }

    /// Stripe counts as this gateway's API does: isk and ugx in hundredths, mga whole.
    private static let currencies = AcquirerCurrencies(
        exponents: Dictionary(
            uniqueKeysWithValues: Currency.all.filter { $0.apiExponent != $0.exponent }
                .map { ($0, $0.apiExponent) }))!

    public func message(for operation: LinkOperation) -> LinkMessage? {
        StripeCalls(operation).first?.message
    }

    public func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        StripeAnswer(answer).map { StripeReader(operation, $0).reading } ?? .unknown
    }

    public func refusal(in answer: LinkMessage) -> ProcessorRefusal? {
        if let answer = StripeAnswer(answer) { return answer.refusal }
        guard let answer = WebAnswer(answer), (400..<500).contains(answer.status) else {
            return nil
        }
        // The usual answer to a move's preview of a subscription that ends.
        let code = JSONValue(parsing: answer.body)?["error"]["code"].text
        guard code != "invoice_upcoming_none" else { return nil }
        return ProcessorRefusal(
            status: answer.status, code: nil, cause: StripeAnswer.cause(ofStatus: answer.status))
    }

    /// Each attempt confirms its own intent, and the error's message quotes both endpoints.
    public func firstUse(in answer: LinkMessage, to operation: LinkOperation) -> FirstUse? {
        guard let error = StripeAnswer(answer)?.error else { return nil }
        if error["code"] == "idempotency_key_in_use" { return .running }
        let words = (error["message"].text ?? "").split(separator: "/").map(String.init)
        let other = words.first { $0.hasPrefix("pi_") && $0 != operation.processor?.id }
        return other.map(FirstUse.object)
    }

    public func name(of message: LinkMessage) -> String { WebCall(message)?.name ?? "" }

    public func summary(of answer: LinkMessage) -> AnswerSummary {
        guard let answer = StripeAnswer(answer) else {
            return AnswerSummary(isApproval: false, responseCode: nil)
        }
        return AnswerSummary(
            isApproval: answer.isSuccess,
            responseCode: answer.decline?.responseCode ?? (answer.isSuccess ? "00" : nil))
    }

    public func address(of service: WebCall.Service, isLive: Bool) -> String? {
        service == .files ? "https://files.stripe.com/v1" : "https://api.stripe.com/v1"
    }

    public func objection(to credential: LinkCredential, isLive: Bool) -> String? {
        let mode = isLive ? "live" : "test"
        func fits(_ key: Secret<String>) -> Bool {
            key.reveal { key in
                (key.hasPrefix("sk_\(mode)_") || key.hasPrefix("rk_\(mode)_"))
                    && key.utf8.allSatisfy { (0x21...0x7E).contains($0) }
            }
        }
        guard fits(credential.apiKey), credential.reportKey.map(fits) ?? true else {
            return "the key of a \(mode) link is one word that begins with sk_\(mode)_ or "
                + "rk_\(mode)_"
        }
        let areSecrets = credential.noticeSecrets.allSatisfy { secret in
            secret.reveal { $0.hasPrefix("whsec_") }
        }
        return areSecrets ? nil : "the signing secret of a Stripe webhook begins with whsec_"
    }

    public func headers(of credential: LinkCredential, for service: WebCall.Service) -> WebHeaders {
        let key = (service == .reports ? credential.reportKey : nil) ?? credential.apiKey
        return [("Authorization", key.reveal { "Bearer \($0)" })]
    }

    /// A list of intents, which even a restricted key has to be allowed.
    public var probe: WebCall { StripeCall.probe.get("/payment_intents", [("limit", "1")]) }

    public var accountCall: WebCall? { StripeCall.readAccount.get("/account", []) }

    /// The refusal of a restricted key names the account too, in its message.
    public func account(of credential: LinkCredential, in answer: WebAnswer?) -> String? {
        guard let answer, let body = JSONValue(parsing: answer.body) else { return nil }
        if answer.status == 200, body["object"] == "account" { return body.objectID }
        let parts = (body["error"]["message"].text ?? "").split(separator: "'")
        let named = parts.drop { !$0.hasSuffix(" on account ") }.dropFirst().first
        guard answer.status == 403, let named else { return nil }
        return JSONValue.string(String(named)).objectID
    }

    public func limits(of call: WebCall) -> CallLimits {
        // The shop paces its own requests, and those for usage have a far higher limit.
        if call.name == "move_pass" { return CallLimits(work: "shop") }
        let path = call.target.prefix { $0 != "?" }.split(separator: "/").drop { $0 == "checkout" }
        // Every second word is an id.
        let words = path.enumerated().map { $0.offset % 2 == 0 ? String($0.element) : "*" }
        return CallLimits(
            endpoint: call.method + " " + words.joined(separator: "/"),
            work: call.name.hasPrefix("move_") ? "move" : nil)
    }

    public func health(of answer: WebAnswer) -> LinkHealth {
        switch answer.status {
        // A restricted key without the permission for saved cards still takes payments.
        case 403 where [.readCard, .detach].contains(StripeCall(rawValue: answer.call)): .fine
        // A move reports the permissions that it lacks.
        case 403 where answer.call.hasPrefix("move_"): .fine
        case 403 where [.readAccount, .createCustomer].contains(StripeCall(rawValue: answer.call)):
            .fine
        case 401, 403: .keyRefused
        case 429: .rateLimited
        case 200..<300, 400, 402, 404, 409: .fine
        default: .failing
        }
    }

    public func notices(
        in request: WebRequest, credential: LinkCredential, isLive: Bool, now: Timestamp
    ) throws(NoticeFault) -> [ProcessorNotice] {
        try StripeEvent(request, credential: credential, isLive: isLive, now: now).notices
    }

    public func lookUp(for request: WebRequest) -> WebCall? {
        StripeEvent(verified: request)?.lookUp
    }

    public func notices(in request: WebRequest, lookedUp answer: WebAnswer) -> [ProcessorNotice]? {
        StripeAnswer(answer.message).flatMap {
            StripeEvent(verified: request)?.notices(lookedUp: $0)
        }
    }

    public func notices(in answer: WebAnswer, to operation: LinkOperation) -> [ProcessorNotice] {
        StripeAnswer(answer.message).map { StripeReader(operation, $0).notices } ?? []
    }

    public var storedCards: (any StoredCardCalls)? { StripeCards() }

    public var acknowledgement: WebResponse { WebResponse(200, json: ["received": true]) }
}

import WebWire

/// A payment intent, or without an amount a setup intent.
struct StripeIntent: StripeObject {
    struct Terms: Sendable {
        var amount: Int64 = 0
        var currency = ""
        var capture = "automatic_async"
        var metadata: JSONValue = [:]
        var statementSuffix: String?
        var futureUsage: String?
        var customer: String?
        var methods = ["card"]

        var isManual: Bool { capture == "manual" }
    }

    enum State: Sendable {
        case open(lastError: JSONValue)
        case challenged(StripeConfirmation, url: String)
        /// Until this time of the test clock.
        case held(until: Int64)
        /// The payer of a regional method is awaited.
        case asking(page: String, until: Int64)
        /// A debit is under way.
        case processing
        case succeeded(received: Int64)
        case canceled(at: Int64, reason: String?)
    }

    let id: String
    let created: Int64
    let isLive: Bool
    var terms: Terms
    var session: String?
    /// The saved card of its approval.
    var method: String?
    /// Of a setup of debits.
    var mandate: String?
    var state = State.open(lastError: .null)
    /// The latest charge, or the latest attempt of a setup.
    var latest: String?
    /// The latest confirmation with a regional method, and the count of those.
    var regional: StripeRegional?
    var confirmationCount = 0

    /// Names its payer's page: the first value of the metadata, if that is a word.
    var reference: String {
        let given = terms.metadata.members.first?.value.text ?? ""
        return !given.isEmpty && FormText.escaped(given) == given ? given : id
    }

    var waitsForPayer: Bool {
        switch state {
        case .asking, .processing: true
        case .open, .challenged, .held, .succeeded, .canceled: false
        }
    }

    var isSetup: Bool { terms.amount == 0 }
    var kind: String { isSetup ? "setup_intent" : "payment_intent" }

    var status: String {
        switch state {
        case .open: "requires_payment_method"
        case .challenged, .asking: "requires_action"
        case .processing: "processing"
        case .held: "requires_capture"
        case .succeeded: "succeeded"
        case .canceled: "canceled"
        }
    }

    var clientSecret: String { "\(id)_secret_\(String(id.suffix(12).reversed()))" }

    var json: JSONValue {
        var (lastError, action) = (JSONValue.null, JSONValue.null)
        var (canceledAt, reason) = (JSONValue.null, JSONValue.null)
        var (capturable, received): (Int64, Int64) = (0, 0)
        switch state {
        case .open(let error): lastError = error
        case .challenged(let confirmation, let url):
            action = ["type": "use_stripe_sdk", "use_stripe_sdk": [:]]
            if let returnURL = confirmation.returnURL {
                let redirect: JSONValue = ["return_url": .string(returnURL), "url": .string(url)]
                action = ["type": "redirect_to_url", "redirect_to_url": redirect]
            }
        case .asking(let page, let until):
            action = regional?.action(page: page, expires: until) ?? .null
        case .processing: break
        case .held: capturable = terms.amount
        case .succeeded(let amount): received = amount
        case .canceled(let at, let why): (canceledAt, reason) = (JSONValue(at), JSONValue(why))
        }
        let common: JSONValue = [
            "id": .string(id), "object": .string(kind), "cancellation_reason": reason,
            "client_secret": .string(clientSecret), "created": JSONValue(created),
            "customer": JSONValue(terms.customer), "payment_method": JSONValue(method),
            "livemode": .bool(isLive), "metadata": terms.metadata, "next_action": action,
            "payment_method_types": .array(terms.methods.map(JSONValue.string)),
            "status": .string(status),
        ]
        if isSetup {
            let setup: JSONValue = [
                "last_setup_error": lastError, "latest_attempt": JSONValue(latest),
                "mandate": JSONValue(mandate), "usage": JSONValue(terms.futureUsage),
            ]
            return .object(common.members + setup.members)
        }
        let payment: JSONValue = [
            "amount": JSONValue(terms.amount), "amount_capturable": JSONValue(capturable),
            "amount_received": JSONValue(received), "canceled_at": canceledAt,
            "capture_method": .string(terms.capture),
            "confirmation_method": "automatic", "currency": .string(terms.currency),
            "last_payment_error": lastError, "latest_charge": JSONValue(latest),
            "setup_future_usage": JSONValue(terms.futureUsage),
            "statement_descriptor_suffix": JSONValue(terms.statementSuffix),
        ]
        return .object(common.members + payment.members)
    }

    func unexpectedState(for verb: String) -> StripeError {
        let name = isSetup ? "SetupIntent" : "PaymentIntent"
        return StripeError(
            400, "You cannot \(verb) this \(name) because it has a status of \(status).",
            code: "\(kind)_unexpected_state"
        ).adding(kind, json)
    }
}

/// One answer of an issuer, or one payment by a regional method.
struct StripeCharge: StripeObject {
    enum Status: String { case pending, succeeded, failed }

    enum Source: Sendable {
        case card(StripeConfirmation)
        case regional(StripeRegional.Method)
    }

    let id: String
    let created: Int64
    let isLive: Bool
    let intent: String
    let terms: StripeIntent.Terms
    let source: Source
    var status: Status
    /// Of a card that is approved.
    var approval: (code: String, networkID: String)?
    var captured: Int64 = 0
    var refunded: Int64 = 0
    /// Also failed ones.
    var hasRefunds = false
    var transaction: String?
    /// The end of its hold, by the test clock.
    var captureBefore: Int64?
    var disputes: [String] = []
    /// A chargeback has its money, for now or for good.
    var isChargedBack = false

    var isDisputed: Bool { !disputes.isEmpty }
    var card: SimulatedCard? { if case .card(let used) = source { used.card } else { nil } }

    var json: JSONValue {
        let issuer: JSONValue = [
            "authorization_code": JSONValue(approval?.code),
            "capture_before": captureBefore.map { JSONValue($0) } ?? .null,
            "network_transaction_id": JSONValue(approval?.networkID),
        ]
        let details: JSONValue =
            switch source {
            case .card(let used): ["type": "card", "card": .object(used.details + issuer.members)]
            case .regional(let method): ["type": .string(method.rawValue), method.rawValue: [:]]
            }
        let isRefunded = captured > 0 && refunded == captured
        return [
            "id": .string(id), "object": "charge", "amount": JSONValue(terms.amount),
            "amount_captured": JSONValue(captured), "amount_refunded": JSONValue(refunded),
            "balance_transaction": JSONValue(transaction), "billing_details": [:],
            "captured": .bool(transaction != nil), "created": JSONValue(created),
            "currency": .string(terms.currency), "customer": JSONValue(terms.customer),
            "disputed": .bool(isDisputed),
            "livemode": .bool(isLive), "metadata": terms.metadata,
            "paid": .bool(status == .succeeded),
            "payment_intent": .string(intent),
            "payment_method_details": details,
            "refunded": .bool(isRefunded), "status": .string(status.rawValue),
        ]
    }
}

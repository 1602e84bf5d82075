import Crypto
import Primitives
import WebWire

/// The first answer to an idempotency key.
struct StripeStoredAnswer {
    let path: String
    let digest: [UInt8]
    let response: WebResponse
    let at: Timestamp

    func isAlive(at now: Timestamp) -> Bool { now.seconds - at.seconds < 24 * 3600 }
}

/// The routes below `/v1`, behind idempotency keys.
enum StripeAPI {
    static func answer(
        _ request: WebRequest, _ path: [String], fault: CallFault?, _ book: inout StripeBook
    ) -> WebResponse {
        guard request.method == "POST", let key = request.header("idempotency-key") else {
            return run(request, path, fault: fault, &book).response
        }
        guard key.utf8.count <= 255 else {
            return StripeError(400, "An idempotency key has at most 255 characters.").response
        }
        let digest = Array(SHA256.hash(data: Array(request.target.utf8) + [0] + request.body))
        if let stored = book.keys[key], stored.isAlive(at: book.turn.now) {
            guard stored.digest == digest else {
                let message =
                    stored.path == request.path
                    ? "A key can only be used with the parameters of its first request."
                    : "A key can only be used for the endpoint of its first request "
                        + "('\(request.path)' vs '\(stored.path)')."
                return StripeError(400, message, type: "idempotency_error").response
            }
            var response = stored.response
            response.headers.append(("Idempotent-Replayed", "true"))
            return response
        }
        let (response, hasBegun) = run(request, path, fault: fault, &book)
        if hasBegun {
            book.keys[key] = StripeStoredAnswer(
                path: request.path, digest: digest, response: response, at: book.turn.now)
        }
        return response
    }

    /// A call has begun once its parameters are valid. From then on its errors are stored too.
    private static func run(
        _ request: WebRequest, _ path: [String], fault: CallFault?, _ book: inout StripeBook
    ) -> (response: WebResponse, hasBegun: Bool) {
        var form = StripeForm(request)
        var response: WebResponse
        (book.fault, book.request) = (fault, request)
        defer { (book.fault, book.request) = (nil, nil) }
        do {
            let expansions = try form.expansions()
            var object = try route(request, path, &form, &book)
            for path in expansions { object = book.expanding(object, path[...]) }
            response = WebResponse(200, json: distorted(book.shown(object), by: fault))
        } catch {
            response = error.response
        }
        if fault == .storedError, form.isFinished {
            response = StripeError(500, "An unknown error occurred.", type: "api_error").response
        }
        return (response, form.isFinished)
    }

    private static func route(
        _ request: WebRequest, _ path: [String], _ form: inout StripeForm, _ book: inout StripeBook
    ) throws(StripeError) -> JSONValue {
        if request.path.hasPrefix("/v2/") {
            try form.finish()
            return try StripeExtras.meterEvent(request)
        }
        var words = path
        let place = path.first == "checkout" ? 2 : 1
        let id = words.count > place ? words[place] : ""
        if words.count > place { words[place] = "ID" }
        let url = request.path
        switch "\(request.method) \(words.joined(separator: "/"))" {
        case "POST payment_intents": return try StripeIntents.create(&form, &book)
        case "POST payment_intents/ID/confirm": return try StripeIntents.confirm(id, &form, &book)
        case "POST payment_intents/ID/capture": return try StripeIntents.capture(id, &form, &book)
        case "POST payment_intents/ID/cancel": return try StripeIntents.cancel(id, &form, &book)
        case "POST setup_intents": return try StripeIntents.setUp(&form, &book)
        case "POST setup_intents/ID/cancel": return try StripeIntents.cancel(id, &form, &book)
        case "POST payment_methods/ID/attach": return try StripeCards.attach(id, &form, &book)
        case "POST payment_methods/ID/detach": return try StripeCards.detach(id, &form, &book)
        case "POST checkout/sessions": return try StripeSessions.create(&form, &book)
        case "POST checkout/sessions/ID/expire": return try StripeSessions.expire(id, &form, &book)
        case "POST refunds": return try StripeRefunds.create(&form, &book)
        case "POST disputes/ID": return try StripeDisputes.update(id, &form, &book)
        case "POST files": return try StripeFiles.create(request, &form, &book)
        case "POST disputes/ID/close": return try StripeDisputes.close(id, &form, &book)
        case "GET balance":
            try form.finish()
            return book.balance
        case "GET payment_intents":
            let customer = form.text("customer")
            return try book.intents.list(url, &form) {
                !$0.isSetup && (customer == nil || $0.terms.customer == customer)
            }
        case "GET checkout/sessions":
            let (customer, status) = (form.text("customer"), form.text("status"))
            return try book.sessions.list(url, &form) {
                (customer == nil || $0.customer == customer)
                    && (status == nil || $0.status.rawValue == status)
            }
        case "GET payouts": return try book.payouts.list(url, &form) { _ in true }
        case "GET setup_intents":
            let (customer, method) = (form.text("customer"), form.text("payment_method"))
            return try book.intents.list(url, &form) {
                $0.isSetup && (customer == nil || $0.terms.customer == customer)
                    && (method == nil || $0.method == method)
            }
        case "GET charges":
            let (customer, intent) = (form.text("customer"), form.text("payment_intent"))
            return try book.charges.list(url, &form) {
                (customer == nil || $0.terms.customer == customer)
                    && (intent == nil || $0.intent == intent)
            }
        case "GET refunds":
            let intent = form.text("payment_intent")
            return try book.refunds.list(url, &form) { intent == nil || $0.intent == intent }
        case "GET disputes":
            let intent = form.text("payment_intent")
            return try book.disputes.list(url, &form) { intent == nil || $0.intent == intent }
        case "GET balance_transactions":
            let (payout, type) = (form.text("payout"), form.text("type"))
            let currency = form.text("currency")
            if let payout, try !book.payouts.get(payout).isAutomatic { throw .invalid("payout") }
            return try book.transactions.list(url, &form) {
                (payout == nil || $0.payout == payout) && (type == nil || $0.type == type)
                    && (currency == nil || $0.currency == currency)
            }
        case "GET payment_intents/ID", "GET setup_intents/ID", "GET checkout/sessions/ID",
            "GET charges/ID", "GET refunds/ID", "GET disputes/ID", "GET payouts/ID",
            "GET balance_transactions/ID", "GET files/ID",
            "GET payment_methods/ID":
            try form.finish()
            guard let object = book.object(id),
                object["object"].text.map({ $0 + "s" }) == path[..<place].joined(separator: ".")
            else { throw .missing(id) }
            return object
        default:
            if let object = try StripeBilling.route(request.method, path, &form, &book) {
                return object
            }
            throw StripeError(404, "Unrecognized request URL.")
        }
    }

    private static func distorted(_ object: JSONValue, by fault: CallFault?) -> JSONValue {
        guard fault == .unknownStatus || fault == .otherAmount else { return object }
        return .object(
            object.members.map { member in
                if fault == .unknownStatus, member.name == "status" {
                    return JSONValue.Member(member.name, "requires_patience")
                }
                guard fault == .otherAmount, member.name.hasPrefix("amount"),
                    let amount = member.value.integer, amount > 0
                else { return member }
                return JSONValue.Member(member.name, JSONValue(amount + 1))
            })
    }
}

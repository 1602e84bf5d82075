import Payments
import Primitives
import Requests
import Telemetry

/// One request on its way through the service.
package struct Exchange: Sendable {
    let request: APIRequest
    /// `req_`, fourteen characters and, with an idempotency key, `APIVersion.requestMark`.
    let id: String
    let deadline: MonotonicInstant
    var headers = RequestHeaders()
    /// Nil until it is known, and when there is none.
    var match: RouteMatch?
    /// The fault that the caller has ordered.
    var fault: OrderedFault?
    /// Nil until the caller is known.
    var merchant: MerchantID?
    /// Nil until the request has passed the checks and limits.
    var admitted: MerchantMode?
    /// The mode and the key for the merchant's request log; nil for a request that stays out of it.
    var logged: (isLive: Bool, key: String)?
    /// Of its idempotency key in `BegunKeys`, once it is admitted.
    var keyMark: UInt32?
    /// Nil while the firewall is off.
    var passage: Passage?
    /// Nil while traces are off.
    var timeline: Timeline?
    var trace: TraceContext?

    init(request: APIRequest, id: String, deadline: MonotonicInstant) {
        self.request = request
        self.id = id
        self.deadline = deadline
    }

    /// Adds the common headers.
    func response(_ answer: Answer) -> APIResponse {
        var list: [(name: String, value: String)] = []
        list.reserveCapacity(6)
        list.append(("Content-Type", answer.contentType))
        list.append(("Cache-Control", "no-cache, no-store"))
        list.append(("Request-Id", id))
        list.append(("Stripe-Version", headers.version))
        if let key = headers.idempotencyKey { list.append(("Idempotency-Key", key)) }
        if let original = answer.replayOf {
            list.append(("Idempotent-Replayed", "true"))
            list.append(("Original-Request", original))
        }
        if let shouldRetry = answer.shouldRetry {
            list.append(("Stripe-Should-Retry", shouldRetry ? "true" : "false"))
        }
        if let id = passage?.refusal { list.append((RefusalPage.header, id)) }
        if let trace { list.append(("traceparent", trace.header)) }
        if answer.status == 401, let challenge = answer.challenge {
            list.append(("WWW-Authenticate", challenge))
        }
        if let location = answer.location { list.append(("Location", location)) }
        var response = APIResponse(status: answer.status, headers: list, body: answer.body)
        response.rest = answer.rest
        response.slot = merchant?.stem.slot
        return response
    }
}

import Payments
import Primitives
import Requests

// Errors that the gateway causes, whatever the route.
extension APIError {
    /// The outcome is unknown at the deadline; a retry with the same key gets it.
    package static let unavailable = APIError(
        status: 503, kind: .apiError,
        message: "The outcome of this request is not known yet, or it could not be taken. Retry it "
            + "with the same idempotency key.", shouldRetry: true)

    /// The only link that can charge a card by reference is down or drained.
    static let cardLinkUnavailable = APIError(
        status: 503, kind: .apiError,
        message: "The link to the processor that keeps this card is unavailable. Nothing was "
            + "charged. Retry this request later, with the same idempotency key.",
        shouldRetry: true)

    /// No card can be sealed or opened now.
    static let vaultUnavailable = APIError(
        status: 503, kind: .apiError, code: "vault_unavailable",
        message: "Cards cannot be processed at the moment. Retry this request with the same "
            + "idempotency key.", shouldRetry: true)

    /// The operator has configured no link for the key's mode, so that no retry helps.
    static func noLink(isLive: Bool) -> APIError {
        let mode = isLive ? "live" : "test"
        return APIError(
            status: 400, kind: .invalidRequest, code: isLive ? "testmode_charges_only" : nil,
            message: "This gateway has no link to an acquirer in \(mode) mode that can take "
                + "this payment or verify this card. Nothing was charged. Its operator has to add "
                + "a link with `mode: \(mode)` to the nodes' configuration, or give a link its "
                + "credential for this account (`sunny links credentials set`).",
            shouldRetry: false)
    }

    /// Says nothing about an earlier request with the same key.
    package static let overloaded = APIError(
        status: 429, kind: .invalidRequest, code: "rate_limit",
        message: "Too many requests are under way, and this one was not begun. Retry it with the "
            + "same idempotency key, which also gives the outcome of any earlier try.",
        shouldRetry: true)

    static func declined(_ payment: Payment, by request: AcquirerRequest) -> APIError {
        let hasAttempt = payment.attempts.indices.contains(request.attempt)
        let kind = (hasAttempt ? payment.failure(of: request) : nil)?.reason.errorKind ?? .cardError
        // The members of the error come from the request; these are for one without a reason.
        return APIError(
            status: kind == .cardError ? 402 : 400, kind: kind, code: "card_declined",
            declineCode: "generic_decline", message: "Your card was declined.", payment: payment,
            request: request)
    }

    init(_ failure: GatewayFailure, key: String?) {
        switch failure {
        case .unavailable, .nothingStored:
            self = .unavailable
        case .overloaded:
            self = .overloaded
        case .keyInUse:
            self.init(
                status: 409, kind: .invalidRequest, code: "idempotency_key_in_use",
                message: "There is currently another in-progress request using this Idempotent Key "
                    + "(that probably means you submitted twice, and the other request is still "
                    + "going through): \(key ?? ""). Please try again later.")
        case .keyMismatch:
            self.init(
                status: 400, kind: .idempotencyError,
                message: "Keys for idempotent requests can only be used with the same parameters "
                    + "they were first used with. Try using a key other than '\(key ?? "")' if you "
                    + "meant to execute a different request.")
        case .keyEnded:
            self = .endedKey("")
        case .vaultUnavailable:
            self = .vaultUnavailable
        case .closed:
            self.init(
                status: 503, kind: .apiError,
                message: "The gateway is being restored. Nothing was done; retry this request "
                    + "later with the same idempotency key.", shouldRetry: true)
        case .adopted(let id):
            self.init(
                status: 409, kind: .invalidRequest, code: "duplicate_of_adopted_payment",
                message:
                    "The gateway was restored and has lost some idempotency keys. This request "
                    + "matches \(id), which the acquirer has processed. Nothing was "
                    + "done: retrieve that payment.", shouldRetry: false)
        case .cardBlocked:
            self.init(
                status: 429, kind: .invalidRequest, code: "card_decline_rate_limit_exceeded",
                message: "This card was declined too often within the last hour. It was not tried "
                    + "again, and nothing was charged.")
        case .searchTooWide:
            self.init(
                status: 400, kind: .invalidRequest,
                message: "None of the newest objects matches. Name a range of time with `created` "
                    + "to look further. A search for a value reaches older objects once they are "
                    + "indexed; try again in a minute.", param: "created")
        case .lockTimeout:
            self.init(
                status: 429, kind: .invalidRequest, code: "lock_timeout",
                message: "This object cannot be accessed right now because another API request is "
                    + "currently accessing it. If you see this error intermittently, retry the "
                    + "request. If you see this error frequently and are making multiple "
                    + "concurrent requests to a single object, make your requests serially or at a "
                    + "lower rate.",
                shouldRetry: true)
        }
    }
}

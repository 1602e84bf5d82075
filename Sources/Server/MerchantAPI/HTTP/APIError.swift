package import Payments
package import Primitives

/// An error of a request, as the caller sees it.
package struct APIError: Error, Sendable {
    /// The `type`s that errors have; there are no others.
    package enum Kind: String, Sendable {
        case apiError = "api_error"
        case cardError = "card_error"
        case idempotencyError = "idempotency_error"
        case invalidRequest = "invalid_request_error"
    }

    package var status: Int
    package var kind: Kind
    package var code: String?
    package var declineCode: String?
    /// Of a setup, for its advice.
    var decline: Decline?
    package var message: String
    /// The parameter at fault, in bracket form.
    package var param: String?
    /// The payment as it is, for errors that show it.
    package var payment: Payment?
    /// The request that failed, for declines: its charge and card are shown.
    package var request: AcquirerRequest?
    /// The setup intent as it is, for errors that show it. It is boxed, as every `try` has room
    /// for an error in its task's frame.
    @Boxed package var setup: SetupIntent?
    /// The value of `Stripe-Should-Retry`; nil without one.
    package var shouldRetry: Bool?
    /// The value of `Location`: the address for this request.
    package var location: String?

    package init(
        status: Int, kind: Kind, code: String? = nil, declineCode: String? = nil,
        message: String, param: String? = nil, payment: Payment? = nil,
        request: AcquirerRequest? = nil, shouldRetry: Bool? = nil,
        location: String? = nil
    ) {
        self.status = status
        self.kind = kind
        self.code = code
        self.declineCode = declineCode
        self.message = message
        self.param = param
        self.payment = payment
        self.request = request
        self.shouldRetry = shouldRetry
        self.location = location
    }

    /// A feature of the next version, while some node still runs an older release.
    package static let beingUpdated = APIError(
        status: 503, kind: .apiError,
        message: "This is available once all nodes of this gateway have been updated. Nothing was "
            + "done; please try again later.", shouldRetry: true)

    /// 400: the request is not one that can be served.
    package static func invalid(_ message: String, code: String? = nil, param: String? = nil)
        -> APIError
    {
        APIError(status: 400, kind: .invalidRequest, code: code, message: message, param: param)
    }

    /// 402: the card cannot be used, which is known without asking its issuer.
    static func card(
        _ message: String, code: String, declineCode: String? = nil, param: String? = nil
    ) -> APIError {
        APIError(
            status: 402, kind: .cardError, code: code, declineCode: declineCode,
            message: message, param: param)
    }

    package static func missing(_ name: String) -> APIError {
        invalid("Missing required param: \(name).", code: "parameter_missing", param: name)
    }

    /// An object that is not there. `status` is 404 where the address names it, 400 where a
    /// parameter does.
    package static func noSuch(_ kind: String, _ id: String, param: String, status: Int) -> APIError
    {
        APIError(
            status: status, kind: .invalidRequest, code: "resource_missing",
            message: "No such \(kind): '\(shown(id))'", param: param)
    }

    package static func cardNumber(in place: String, param: String?) -> APIError {
        invalid(
            "\(place) contains what looks like a card number. Card numbers are only accepted in "
                + "the `number` of a card; remove it and try again.", param: param)
    }

    init(_ refusal: BillingRefusal) {
        let (status, kind): (Int, Kind) =
            switch refusal.kind {
            case .invalid: (400, .invalidRequest)
            case .missing: (404, .invalidRequest)
            case .unpaid: (402, .cardError)
            case .busy: (429, .invalidRequest)
            }
        self.init(
            status: status, kind: kind, code: refusal.code, message: refusal.message,
            param: refusal.param)
    }

    /// Caller's text that is fit to be repeated in a message: printable, and not endless.
    static func shown(_ text: String) -> String {
        var scalars = String.UnicodeScalarView()
        // Longer than any id that this API makes, and short enough to read.
        for scalar in text.unicodeScalars.prefix(80) {
            let isControl = scalar.value < 0x20 || (0x7F..<0xA0).contains(scalar.value)
            scalars.append(isControl ? "?" : scalar)
        }
        return String(scalars)
    }
}

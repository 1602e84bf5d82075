import Environment
import Payments
import Primitives
import Records
import Requests

// Faults that a shop's developers order for a request of test mode, to see what their program does:
// `Sunny-Fault: webhook-twice`, or `+fault=webhook-twice` after the key for each of its POSTs.

extension MerchantService {
    private static let header = "Sunny-Fault"
    /// More than a test needs before it begins anew.
    private static let faultedKeyCountMax = 10_000

    /// Notes the fault that the request orders; throws the answer of one that is not done.
    func readFault(_ exchange: inout Exchange, _ caller: Caller) throws(APIError) {
        let ofRequest = exchange.request.header("sunny-fault")
        guard
            let name = ofRequest
                ?? Authentication.fault(authorization: exchange.request.header("authorization"))
        else { return }
        guard !caller.isLive else {
            throw .invalid("\(Self.header) works in test mode only. Nothing was done.")
        }
        guard caller.access != .publishable else {
            throw .invalid("\(Self.header) needs a secret key. Nothing was done.")
        }
        guard let fault = OrderedFault(rawValue: name) else {
            let names = OrderedFault.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalid(
                "\(Self.header): there is no fault of this name. Nothing was done. They are: "
                    + names
            )
        }
        guard ofRequest != nil || exchange.request.method == "POST" else { return }
        guard gateway.clusterVersion.supports(.chaosFlag) else { throw .beingUpdated }
        if let key = exchange.headers.idempotencyKey {
            if faultedKeys.count >= Self.faultedKeyCountMax { faultedKeys = [] }
            guard faultedKeys.insert("\(caller.merchant) \(key)").inserted else { return }
        }
        exchange.fault = fault
        if let error = fault.refusal { throw error }
    }

    /// The answer as the merchant's program gets it.
    @inline(never)
    func applyingFault(_ fault: OrderedFault, to response: APIResponse) async -> APIResponse {
        switch fault {
        // The SDKs give up after 80 s.
        case .answerNever:
            await loop.sleep(for: .seconds(100))
            return .none
        case .answerLost, .requestLost: return .none
        case .answerLate: await loop.sleep(for: .seconds(30))
        case .answerSlow: await loop.sleep(for: .seconds(5))
        case .webhookFirst: await loop.sleep(for: .seconds(2))
        case .answer500:
            let error = Answer(.ordered(500, nil, "Something went wrong on our end."))
            return APIResponse(status: 500, headers: response.headers, body: error.body)
        case .answerPage:
            let page = "<html><body><h1>502 Bad Gateway</h1></body></html>"
            return APIResponse(
                status: 502, headers: [("Content-Type", "text/html")], body: Array(page.utf8))
        default: break
        }
        return response
    }
}

extension OrderedFault {
    /// The answer to a request that is not done; nil for one that is.
    fileprivate var refusal: APIError? {
        switch self {
        case .request500: .ordered(500, nil, "Something went wrong on our end.")
        case .request503: .ordered(503, nil, "The service is not available.")
        case .request409:
            .ordered(
                409, "idempotency_key_in_use",
                "There is currently another in-progress request using this Idempotent Key.")
        case .request429: .ordered(429, "rate_limit", "Too many requests.")
        case .requestLockTimeout:
            .ordered(
                429, "lock_timeout",
                "This object cannot be accessed right now because another API request is currently "
                    + "accessing it.")
        case .requestLost: .ordered(503, nil, "This answer is not sent.")
        default: nil
        }
    }
}

extension APIError {
    fileprivate static func ordered(_ status: Int, _ code: String?, _ message: String) -> APIError {
        APIError(
            status: status, kind: status >= 500 ? .apiError : .invalidRequest, code: code,
            message: message + " (ordered by Sunny-Fault)")
    }
}

extension APIResponse {
    /// The connection ends without an answer.
    public static let none = APIResponse(status: 0, headers: [], body: [])
}

import Payments
import Primitives
import Records
import Requests

/// Bounds callers at this node: by their keys, and by the addresses that they come from.
struct CallerLimits: Sendable {
    private struct Place: Hashable {
        let merchant: MerchantID
        let isLive: Bool
        /// Payers' declines must not lock out the secret keys behind their proxy.
        let isPayer: Bool
        let address: String

        init(_ caller: Caller, _ address: String) {
            merchant = caller.merchant
            isLive = caller.isLive
            isPayer = caller.keyDigest?.isEmpty == true || caller.access == .publishable
            self.address = IPAddress.subscriber(of: address)
        }
    }

    /// Of each address.
    private var wrongKeys = PeriodCounter<String>(period: .seconds(60))
    private var declines = PeriodCounter<Place>(period: .seconds(3600))
    private var requests = PeriodCounter<Int>(period: .seconds(1))

    /// More than a program with an old key sends before a person sees it.
    static let wrongKeyCountMax = 300

    /// Counts a request with a wrong key; false when its address has sent too many.
    mutating func takeWrongKey(from address: String?, at now: MonotonicInstant) -> Bool {
        guard let address = address.map(IPAddress.subscriber) else { return true }
        wrongKeys.add(address, at: now)
        return wrongKeys.count(of: address, at: now) <= Self.wrongKeyCountMax
    }

    /// Counts a request with a valid key.
    mutating func take(_ caller: Caller, at now: MonotonicInstant) throws(APIError) {
        // A merchant's whole team counts as one key.
        let key =
            caller.keyDigest?.prefix(8).reduce(0) { $0 << 8 | Int($1) }
            ?? caller.merchant.hashValue
        guard requests.count(of: key, at: now) < caller.limits.keyRequestMax else {
            throw .tooManyRequests(caller.limits.keyRequestMax)
        }
        requests.add(key, at: now)
    }

    /// The limit of an address with too many declines, from which no more cards are tried.
    func exceededDeclines(
        of caller: Caller, from address: String?, at now: MonotonicInstant
    ) -> Int? {
        guard let address, let maximum = caller.limits.addressDeclineMax(isLive: caller.isLive)
        else { return nil }
        let place = Place(caller, address)
        return declines.count(of: place, at: now) < maximum ? nil : maximum
    }

    mutating func addDecline(
        of caller: Caller, from address: String?, at now: MonotonicInstant
    ) {
        guard let address else { return }
        declines.add(Place(caller, address), at: now)
    }
}

extension APIError {
    static let tooManyWrongKeys = tooMany(
        "This API key is unknown or has expired, and too many requests with such keys came from "
            + "your address in the last minute. Correct the key: valid keys still work.")

    fileprivate static func tooManyRequests(_ maximum: Int) -> APIError {
        var error = tooMany(
            "This API key may be used for \(maximum) requests a second. Nothing was done; please "
                + "try again more slowly.")
        error.shouldRetry = true
        return error
    }

    static func tooManyDeclines(_ maximum: Int) -> APIError {
        tooMany(
            "\(maximum) cards were declined within an hour of requests from your address. Nothing "
                + "was charged. If these are no stolen cards that are tried out, ask for a higher "
                + "limit.")
    }

    static func tooMany(_ message: String) -> APIError {
        APIError(status: 429, kind: .invalidRequest, code: "rate_limit", message: message)
    }
}

public import Payments
public import Primitives

// The schemes' rules for retries of a declined payment: breaking them costs fees.

/// Visa's classes of declines (Core Rules, table 7-2).
public enum DeclineCategory: UInt8, Hashable, Sendable {
    /// The issuer will never approve.
    case never = 1
    /// The issuer cannot approve at this time.
    case later
    /// The data have to be corrected first.
    case dataQuality
    case generic

    /// The class of a response code.
    public init(responseCode: String) {
        switch responseCode {
        case "04", "07", "12", "14", "15", "41", "43", "46", "57", "R0", "R1", "R3":
            self = .never
        case "03", "19", "39", "51", "52", "53", "58", "59", "61", "62", "65", "75", "78", "86",
            "91", "93", "96", "N3", "N4", "Z5", "5C", "9G":
            self = .later
        case "54", "55", "70", "82", "1A", "6P", "N7":
            self = .dataQuality
        default:
            self = .generic
        }
    }
}

/// An earlier decline of the same card at the same merchant.
public struct PastDecline: Hashable, Sendable {
    public let at: Timestamp
    public let amount: Int64
    public let category: DeclineCategory

    public init(at: Timestamp, amount: Int64, responseCode: String) {
        self.at = at
        self.amount = amount
        category = DeclineCategory(responseCode: responseCode)
    }
}

public enum RetryPolicy {
    /// Visa: attempts with a card in 30 days, after declines of the classes 2 to 4.
    public static let visaCountMax = 20
    /// Mastercard: attempts with the same amount in a day, and in 30 days.
    public static let mastercardDayCountMax = 10
    public static let mastercardMonthCountMax = 35
    /// The time for which a decline counts, in milliseconds.
    public static let period: Int64 = 30 * day

    private static let day: Int64 = 86_400_000

    /// Whether the unchanged request may follow a decline with this code.
    public static func allowsRetry(after responseCode: String) -> Bool {
        switch DeclineCategory(responseCode: responseCode) {
        case .never, .dataQuality: false
        // Without a code no acquirer has declined.
        case .later, .generic: !responseCode.isEmpty
        }
    }

    /// Whether the scheme allows one more attempt with a card after its declines.
    public static func allowsAttempt(
        _ brand: CardBrand, amount: Int64, after declines: [PastDecline], at now: Timestamp
    ) -> Bool {
        func count(within milliseconds: Int64, where matches: (PastDecline) -> Bool) -> Int {
            declines.count { now < $0.at.advanced(byMilliseconds: milliseconds) && matches($0) }
        }
        guard count(within: period, where: { $0.category == .never }) == 0 else { return false }
        switch brand {
        case .mastercard, .maestro:
            return count(within: day) { $0.amount == amount } < mastercardDayCountMax
                && count(within: period) { $0.amount == amount } < mastercardMonthCountMax
        case .visa, .amex, .discover, .diners, .jcb, .unionpay, .elo, .mir, .troy, .unknown:
            // The other schemes publish no lower bound: Visa's is kept for all.
            return count(within: period) { _ in true } < visaCountMax
        }
    }
}

extension Decline {
    /// The response code for routing and retries: 1A for any scheme's demand to authenticate.
    public var routingCode: String { reason == .authenticationRequired ? "1A" : responseCode }
}

extension Payment {
    /// The `fallbackCause`, unless the schemes forbid a retry of the same request.
    public var permittedFallbackCause: Route.FallbackCause? {
        guard case .declined(let decline)? = attempts.last?.state else { return fallbackCause }
        return RetryPolicy.allowsRetry(after: decline.routingCode) ? fallbackCause : nil
    }
}

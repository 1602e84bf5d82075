/// Something that goes wrong on purpose for one request of test mode, as its `Sunny-Fault` header
/// orders it: a shop's developers see what their own program does then.
public enum OrderedFault: String, CaseIterable, Sendable {
    // What the shop's program is answered. The request is done, unless the name begins with
    // `request`.
    case answerNever = "answer-never"
    case answerLost = "answer-lost"
    case answerLate = "answer-late"
    case answerSlow = "answer-slow"
    case answer500 = "answer-500"
    case answerPage = "answer-page"
    case requestLost = "request-lost"
    case request500 = "request-500"
    case request503 = "request-503"
    case request409 = "request-409"
    case request429 = "request-429"
    case requestLockTimeout = "request-lock-timeout"

    // The events that the request causes.
    case webhookFirst = "webhook-first"
    case webhookTwice = "webhook-twice"
    case webhookManyTimes = "webhook-many-times"
    case webhookLate = "webhook-late"
    case webhookRetried = "webhook-retried"
    case webhookNever = "webhook-never"
    case webhookReversed = "webhook-reversed"
    case webhookReplayed = "webhook-replayed"
    case webhookOldSignature = "webhook-old-signature"
    case webhookWrongSignature = "webhook-wrong-signature"
    case webhookUnsigned = "webhook-unsigned"
    case webhookAltered = "webhook-altered"
    case webhookUnknownType = "webhook-unknown-type"

    // What the bank does.
    case bankSilent = "bank-silent"
    case bankSlow = "bank-slow"
    case bankDeclines = "bank-declines"
    case bankBroken = "bank-broken"
    case bankAsksCardholder = "bank-asks-cardholder"
    case refundSlow = "refund-slow"
    case refundFails = "refund-fails"

    /// What happens, as a sentence without its subject.
    public var summary: String {
        switch self {
        case .answerNever: "is done, and never answered"
        case .answerLost: "is done, and the connection ends without an answer"
        case .answerLate: "is done, and answered after half a minute"
        case .answerSlow: "is done, and answered after five seconds"
        case .answer500: "is done, and answered with 500"
        case .answerPage: "is done, and answered with a proxy's page instead of JSON"
        case .requestLost: "is not done, and the connection ends without an answer"
        case .request500: "is not done, and answered with 500"
        case .request503: "is not done, and answered with 503"
        case .request409: "is not done, and answered with 409: the same key is in use"
        case .request429: "is not done, and answered with 429: too many requests"
        case .requestLockTimeout: "is not done, and answered with 429: the object is in use"
        case .webhookFirst: "is answered after its events were sent"
        case .webhookTwice: "has each of its events sent twice"
        case .webhookManyTimes: "has each of its events sent five times"
        case .webhookLate: "has its events sent after half a minute"
        case .webhookRetried: "has its events lost once, and sent again after ten seconds"
        case .webhookNever: "has its events lost for ever"
        case .webhookReversed: "has its events sent in the wrong order"
        case .webhookReplayed: "has its events sent once more after half a minute"
        case .webhookOldSignature: "has its events signed an hour ago"
        case .webhookWrongSignature: "has its events signed with another secret"
        case .webhookUnsigned: "has its events sent without a signature"
        case .webhookAltered: "has its events changed after they were signed"
        case .webhookUnknownType: "has an event of an unknown type sent before its own"
        case .bankSilent: "is charged by a bank that does not say so: it is reversed"
        case .bankSlow: "waits eight seconds for the bank"
        case .bankDeclines: "is declined by the bank, whatever the card"
        case .bankBroken: "meets a bank that cannot process it"
        case .bankAsksCardholder: "has the bank ask the cardholder (3-D Secure)"
        case .refundSlow: "has its refund pending for half a minute"
        case .refundFails: "has its refund refused by the bank, after it was answered"
        }
    }
}

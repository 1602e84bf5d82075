/// Every state in which money waits, with its deadline. `WaitTests` holds the states of payments,
/// payouts and balances to this list, and the table in `docs/reference/money/deadlines.md` too.
public enum Wait: String, Hashable, Sendable, CaseIterable {
    // Of a payment: see `Payment.waits`.
    case answer, customer, debit, hold, link, proof, turn, capture, refund, close, surplus
    case refusedSurplus = "refused surplus"
    case dispute, settlement
    // Of the treasury.
    case transfer, departure, order, payout, review
    case bankAccount = "bank account"
    case restore, reserve, debt

    public enum Deadline: Hashable, Sendable {
        /// The link's `answer_timeout`, or the next leader, gives the request up.
        case timeout
        /// The scheduler acts at `Payment.expires`.
        case expiry
        /// The wait before it has one.
        case inherited
        /// A break opens after so many days.
        case days(Int64)
        /// A break opens after the link's `overdue_days`.
        case overdueDays
        /// Its break or alert begins with it, and an operator ends it.
        case atOnce
        /// The merchant's `ReserveTerms` give the day, or an operator lifts them.
        case terms
    }

    /// A processor's reports come within three working days, and a weekend with holidays has four
    /// days. It is less than a hold's seven days, and than the six of Adyen's keys.
    public static let silentDayCount: Int64 = 5
    /// A weekly batch that pays the sales of a week before.
    public static let usualOverdueDayCount = 14
    /// An issuer has 75 days to judge the evidence.
    public static let disputeDayCount: Int64 = 90

    public var deadline: Deadline {
        switch self {
        case .answer: .timeout
        case .customer, .debit, .hold, .link: .expiry
        case .turn: .inherited
        case .capture, .refund, .close, .surplus, .order, .payout: .days(Self.silentDayCount)
        case .transfer: .days(Transfer.overdueDayCount)
        case .dispute: .days(Self.disputeDayCount)
        case .reserve: .terms
        case .settlement: .overdueDays
        case .proof, .refusedSurplus, .departure, .review, .bankAccount, .restore, .debt: .atOnce
        }
    }
}

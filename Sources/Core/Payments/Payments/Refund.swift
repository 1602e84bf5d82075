public import Primitives

/// The reason for a refund.
public enum RefundReason: UInt8, Sendable, CaseIterable {
    case duplicate = 0
    case fraudulent, requestedByCustomer

    public var name: String {
        switch self {
        case .duplicate: "duplicate"
        case .fraudulent: "fraudulent"
        case .requestedByCustomer: "requested_by_customer"
        }
    }
}

/// A refund on its way.
///
///     requested ──▶ pending ──▶ succeeded
///         │  │         │            │      the bank may send money back later
///         │  └─────────┴─▶ failed ◀─┘
///         └─▶ canceled                     while its message waits behind another
public struct Refund: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        /// Committed here, and not acknowledged by the acquirer yet.
        case requested
        /// The acquirer has accepted it, and the bank's result is open.
        case pending(at: Timestamp)
        case succeeded(at: Timestamp)
        case failed(RefundFailure, at: Timestamp)
        case canceled(at: Timestamp)
    }

    public let number: Int
    public let amount: Int64
    public let reason: RefundReason?
    public package(set) var metadata: Metadata
    public let created: Timestamp
    public let trace: AcquirerTrace
    public package(set) var state: State

    public init(
        number: Int, amount: Int64, reason: RefundReason?, metadata: Metadata,
        created: Timestamp, trace: AcquirerTrace, state: State
    ) {
        self.number = number
        self.amount = amount
        self.reason = reason
        self.metadata = metadata
        self.created = created
        self.trace = trace
        self.state = state
    }

    /// The amount, unless the refund failed or was returned.
    var amountThatCounts: Int64 { counts ? amount : 0 }

    /// True unless the refund failed or was returned.
    public var counts: Bool {
        switch state {
        case .requested, .pending, .succeeded: true
        case .failed, .canceled: false
        }
    }
}

/// The reason why a refund did not reach the cardholder.
public enum RefundFailure: Hashable, Sendable {
    /// The acquirer rejected the message.
    case refused(responseCode: String)
    /// The bank returned the money.
    case returned
}

/// The bank's result of a refund that the acquirer has accepted.
public enum RefundConclusion: UInt8, Sendable {
    case paid = 0
    case returned
}

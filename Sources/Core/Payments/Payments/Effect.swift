public import Primitives

/// A message that has to reach the acquirer, however long it takes: the outbox of a payment.
///
/// Open effects of a payment are sent one at a time, in the order of their numbers, and repeated
/// until they are answered. An effect behind an open one was certainly never sent.
public struct Effect: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// Releases everything that the request may hold.
        case reversal(AcquirerRequest)
        /// Releases the part that was not captured; `captured` stays.
        case partialReversal(attempt: Int, captured: Int64)
        /// Captures the amount of the attempt's capture `number`.
        case capture(attempt: Int, number: Int, amount: Int64)
        /// Pays back the amount of the refund `number`.
        case refund(number: Int)
    }

    public enum State: Hashable, Sendable {
        /// Must be sent, or repeated.
        case open
        /// Received by the processor, whose notice or report has the result. From version 9 on.
        case accepted(at: Timestamp)
        case acknowledged(at: Timestamp)
        /// The acquirer rejected an advice, which it must not do: a break for people to look at.
        case refused(responseCode: String, at: Timestamp)
        /// Withdrawn before it could be sent.
        case withdrawn(at: Timestamp)
    }

    public let number: Int
    public let kind: Kind
    public internal(set) var trace: AcquirerTrace
    public package(set) var state: State
    /// Set between two sendings of a refund, if the processor has refused all so far: the time of
    /// its first lasting refusal. It is cleared before the next one. From version 20 on.
    public internal(set) var refusedSince: Timestamp?

    /// True until its result is known.
    public var isOpen: Bool {
        switch state {
        case .open, .accepted: true
        case .acknowledged, .refused, .withdrawn: false
        }
    }

    public init(number: Int, kind: Kind, trace: AcquirerTrace, state: State = .open) {
        self.number = number
        self.kind = kind
        self.trace = trace
        self.state = state
    }
}

// The behaviour of a payment towards its merchant, one request after the other.
//
// A request is two operations of the history: it takes effect (`submit`), and its outcome is
// reported (`outcome`), both between its call and its answer. In between others may see the effect:
// a capture shows before the acquirer has acknowledged it. Other events can happen at any time: an
// issuer approves or declines, a hold expires (`PaymentPossibility.movedOn`). So the state is the
// set of all possibilities, and each answer keeps those that agree with it.
//
// The model shares no code with the gateway.

/// Checks the answers about one payment: a key of the history is a payment.
public struct PaymentModel: SequentialModel {
    /// The status of a payment, in the API's words.
    public enum Status: String, Hashable, Sendable {
        case requiresConfirmation = "requires_confirmation"
        case processing
        case requiresPaymentMethod = "requires_payment_method"
        case requiresCapture = "requires_capture"
        case succeeded, canceled
    }

    /// The command of a request. Amounts are in minor units.
    public enum Command: Hashable, Sendable {
        /// `isFlexible`: the hold may be raised, captured in parts, and 15 % beyond its amount.
        case create(amount: Int64, isManual: Bool, isFlexible: Bool, confirms: Bool)
        case confirm
        case increment(total: Int64)
        case capture(amount: Int64, isFinal: Bool)
        case cancel
        case refund(amount: Int64)
    }

    public enum Input: Hashable, Sendable {
        /// A request takes effect, or is refused. `request` is its idempotency key.
        case submit(Command, request: String)
        case outcome(request: String)
        case retrieve
    }

    /// The payment as an answer shows it.
    public struct Snapshot: Hashable, Sendable {
        public let id: String
        public let status: Status
        /// The hold, once there is one.
        public let amount: Int64
        public let capturable: Int64
        public let received: Int64
        /// Nil where the answer does not have it, or means something else by it.
        public let refunded: Int64?

        public init(
            id: String, status: Status, amount: Int64, capturable: Int64, received: Int64,
            refunded: Int64?
        ) {
            self.id = id
            self.status = status
            self.amount = amount
            self.capturable = capturable
            self.received = received
            self.refunded = refunded
        }
    }

    public enum Output: Hashable, Sendable {
        /// The request took effect; nothing else is known of it.
        case taken
        case shown(Snapshot)
        case declined(Snapshot)
        /// The refund's number within its payment, from 0 on.
        case refund(number: Int, amount: Int64)
        /// The code of the error.
        case refused(String, Snapshot?)
        /// There is no such payment.
        case absent
    }

    /// All possibilities, with those that can follow without a request.
    public struct State: Hashable, Sendable, CustomStringConvertible {
        fileprivate var all: Set<PaymentPossibility>

        /// One line for all, in the order of the texts.
        public var description: String {
            Set(all.map(\.description)).sorted().joined(separator: " | ")
        }
    }

    public var initialState: State { State(all: [PaymentPossibility()]) }

    public init() {}

    public func step(_ state: State, _ input: Input, _ output: Output?) -> State? {
        let next: [PaymentPossibility]
        switch input {
        case .submit(let command, let request):
            // Open holds are refunded from cluster version 8 on, and a history has no version.
            let choices = if case .refund = command { [true, false] } else { [true] }
            next = choices.flatMap { choice in
                state.all.compactMap { $0.submitting(command, request, refundsOpenHolds: choice) }
            }
        case .outcome(let request):
            guard let output else { return state }
            next = state.all.compactMap { $0.telling(output, of: request) }
        case .retrieve:
            guard let output else { return state }
            next = state.all.compactMap { $0.showing(output) }
        }
        return next.isEmpty ? nil : Self.closed(next)
    }

    /// Adds the possibilities that can follow without a request.
    private static func closed(_ given: [PaymentPossibility]) -> State {
        var found = Set(given)
        var open = Array(found)
        while let next = open.popLast() {
            for other in next.movedOn where found.insert(other).inserted { open.append(other) }
        }
        return State(all: found)
    }
}

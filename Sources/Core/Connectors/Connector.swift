public import Payments

// The way of one operation. Only the connector and its transport know the processor's protocol.
//
//   the payment's shard                    the link's owner
//   ------------------------------------   --------------------------------------------------
//   LinkOperation ─ message(for:) ───────▶ lease, breaker, card ─▶ LinkTransport ─▶ processor
//   Reading ◀────── read(_:to:) ────────── answered, not sent or unanswered ◀──────────┘

/// Translates between the gateway's operations and one protocol of processors. It is a pure value:
/// the shard and the link's owner may be two nodes, and each has its own.
public protocol Connector: Sendable {
    /// By default those of an ISO 8583 host.
    var abilities: LinkAbilities { get }

    /// The message of an operation, without card number and verification code; nil when the
    /// protocol cannot express it.
    func message(for operation: LinkOperation) -> LinkMessage?

    /// Reads the answer to an operation's message. An answer that is unreadable, or does not fit
    /// the operation, is `unknown`: success is never inferred.
    func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading

    /// The processor's error in an answer to any call; nil for a success, an issuer's decline, and
    /// by default. Only the reading says whether the call has done anything.
    func refusal(in answer: LinkMessage) -> ProcessorRefusal?

    /// For an answer that reads as `keyUsed`; nil where it tells no more.
    func firstUse(in answer: LinkMessage, to operation: LinkOperation) -> FirstUse?

    /// The type of a message, for traces: "0100".
    func name(of message: LinkMessage) -> String

    /// An answer as metrics and traces show it. No decision depends on it.
    func summary(of answer: LinkMessage) -> AnswerSummary

    /// The kind of an authorization whose message came from another node, as the peer wire has no
    /// field for it. With nil, the default, only the breaker of the whole link judges it.
    func kind(of message: LinkMessage) -> PaymentKind?

    /// The request of `attempt` that an approval answers; by default none. Only a transport that
    /// receives answers apart from their requests reports such approvals.
    func request(answeredBy approval: UnmatchedApproval, of attempt: Attempt) -> AcquirerRequest?
}

extension Connector {
    public var abilities: LinkAbilities { LinkAbilities() }

    public func refusal(in answer: LinkMessage) -> ProcessorRefusal? { nil }

    public func firstUse(in answer: LinkMessage, to operation: LinkOperation) -> FirstUse? { nil }

    public func kind(of message: LinkMessage) -> PaymentKind? { nil }

    public func request(
        answeredBy approval: UnmatchedApproval, of attempt: Attempt
    ) -> AcquirerRequest? { nil }
}

/// A message or an answer in the form of its connector. It prints only its size.
public struct LinkMessage: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    public let bytes: [UInt8]

    public init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    public var description: String { "\(bytes.count) bytes" }
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}

/// The facts of an answer that can be read without its operation.
public struct AnswerSummary: Hashable, Sendable {
    public let isApproval: Bool
    /// Nil when the answer has none.
    public let responseCode: String?

    public init(isApproval: Bool, responseCode: String?) {
        self.isApproval = isApproval
        self.responseCode = responseCode
    }
}

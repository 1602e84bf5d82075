package import ISO8583
public import Payments
public import Primitives

// A request of a merchant shard to the owner of a link, and its result. Owner and shard may be on
// one node or on two; `LinkWire.swift` has the binary form.
//
//   reply        what is certain
//   -----------  ------------------------------------------------------------------------------
//   answered     the host has answered, in this session
//   notSent      no byte of it was written, and none will be
//   unanswered   it was written in this session, or it may have been written, up to its `sendBy`

/// One connection of a link, in one term of its owner: within it messages arrive in order.
package struct LinkSession: Hashable, Sendable {
    /// The owner's group.
    package let group: GroupID
    /// The owner's term.
    package let term: Term
    /// The number of the connection in this term, from 1.
    package let stream: UInt64

    package init(group: GroupID, term: Term, stream: UInt64) {
        self.group = group
        self.term = term
        self.stream = stream
    }
}

/// The outcome of a message.
package enum LinkReply: Hashable, Sendable {
    case answered(Message, session: LinkSession)
    case notSent(NotSent)
    /// Without a session it is unknown whether the message was written.
    case unanswered(UnknownReason, session: LinkSession?)
}

/// Reasons why nothing was written.
package enum NotSent: Hashable, Sendable {
    /// The link is down, closed by its breaker or drained, or has too much in flight.
    case refused
    /// Too late, or the card cannot be opened, or the request has no form as a message: no fault of
    /// the link.
    case impossible
    /// The node does not own the links any more, or is about to transfer them.
    case elsewhere
    /// The message to be reversed may still arrive after this one: not before this time has passed.
    case tooEarly(Duration)
}

/// The payment that waits for an answer, so that a late one finds it.
package struct LinkSubject: Hashable, Sendable {
    let payment: PaymentID
    let request: AcquirerRequest

    package init(payment: PaymentID, request: AcquirerRequest) {
        self.payment = payment
        self.request = request
    }
}

/// The shard and term of a sender: messages of an older term are rejected.
package struct LinkFence: Hashable, Sendable {
    let group: GroupID
    let term: Term

    package init(group: GroupID, term: Term) {
        self.group = group
        self.term = term
    }
}

/// A card sealed by the vault, with the facts needed to open it.
public struct SealedCard: Hashable, Sendable {
    public let method: PaymentMethodID
    public let merchant: MerchantID
    public let bytes: [UInt8]

    init(_ method: PaymentMethod) {
        self.init(method: method.id, merchant: method.merchant, bytes: method.sealedCard)
    }

    package init(method: PaymentMethodID, merchant: MerchantID, bytes: [UInt8]) {
        self.method = method
        self.merchant = merchant
        self.bytes = bytes
    }
}

/// Opens sealed cards.
public protocol CardOpener: Sendable {
    /// The digits of the card number; nil when the seal cannot be opened. Only a link's owner calls
    /// it, right before it writes.
    func open(_ card: SealedCard) -> Secret<[UInt8]>?
    /// Whether it is under the sealing key. From any thread.
    func isCurrent(_ card: SealedCard) -> Bool
    /// The same card under the sealing key; nil when the seal cannot be opened.
    func resealed(_ card: SealedCard) -> SealedCard?
}

/// A message for a link's owner to write, once.
package struct LinkOrder: Sendable {
    /// A request for money. The owner adds card number and verification code right before it
    /// writes.
    struct Request: Sendable {
        let subject: LinkSubject
        let card: SealedCard
        /// Wiped by the sender, once it has the reply.
        let code: Secret<[UInt8]>?
        /// Whether it increments an existing hold: a drained link accepts that.
        let followsAuthorization: Bool
    }

    enum Kind: Sendable {
        case request(Request)
        /// Captures, refunds and reversals: they follow an authorization. With the card where the
        /// host requires it.
        case advice(undoes: ReversedRequest?, card: SealedCard?)
    }

    /// The message that a reversal reverses, and must not overtake.
    package struct ReversedRequest: Hashable, Sendable {
        /// The session in which it was written, if known.
        let session: LinkSession?
        /// Whether it was last written so long ago that it has arrived, or never will.
        let isQuiet: Bool

        package init(session: LinkSession?, isQuiet: Bool) {
            self.session = session
            self.isQuiet = isQuiet
        }
    }

    let link: String
    let message: Message
    let fence: LinkFence
    let kind: Kind
}

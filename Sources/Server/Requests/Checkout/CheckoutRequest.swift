public import Payments
public import Primitives
public import Records
import Vault

/// A command about a session or a link. From version 7 of the cluster on, as the queries.
public indirect enum CheckoutCommand: Sendable {
    /// Without a time, it lives as long as a session can. The shard reads an order with stored
    /// prices or products, and puts it into the terms.
    case createSession(CheckoutTerms, expires: Timestamp?, order: OrderDraft? = nil)
    case expireSession(SessionID)
    case createLink(CheckoutTerms, inactiveMessage: String?, order: OrderDraft? = nil)
    case updateLink(PaymentLinkID, PaymentLinkUpdate)
    /// Of the page.
    case pay(CheckoutForm, NewPaymentMethod)
    case updateSession(SessionID, SessionUpdate)
    /// Of the page, for an order of zero.
    case complete(CheckoutForm, payer: BillingDetails)
    /// From version 23 on.
    case subscribe(SubscribeCommand)

    /// Whether it needs the feature `checkoutDetails` of the cluster.
    public var hasDetails: Bool {
        switch self {
        case .createSession(let terms, _, let order), .createLink(let terms, _, let order):
            terms.hasDetails || order != nil
        case .updateLink(_, let update): update.questions != QuestionsUpdate()
        case .pay(let form, _): form.hasDetails
        case .updateSession, .complete, .subscribe: true
        case .expireSession: false
        }
    }
}

/// A command about a session or a link that sells a subscription.
public indirect enum SubscribeCommand: Sendable {
    case createSession(CheckoutTerms, expires: Timestamp?, SubscriptionOrder, OrderDraft)
    /// Without a recurring price it makes the link of a single payment.
    case createLink(CheckoutTerms, inactiveMessage: String?, SubscriptionOrder, OrderDraft)
    /// Of the page, before `pay` or `complete`: fixes the amounts whose `fingerprint` is the form's
    /// revision. Answered with the session, whose revision the next command needs.
    /// A place needs version 26.
    case agree(CheckoutForm, code: String?, place: PayerPlace? = nil)
    /// Of the page, after a failure: gives the redemption of the session's coupon back.
    case release(SessionID)
}

extension CheckoutTerms {
    /// The number that a form sends back. For a subscription it follows from all that the payer
    /// agrees to, as its amounts change without a new revision.
    public var fingerprint: UInt64 {
        guard let quote = quoted?.quote else { return revision }
        var writer = ByteWriter()
        writer.fields(questions, quote.due, quote.hasTrial, quote.promotionCode)
        writer.fields(quote.renewalTotal, quote.lastingTotal)
        if !sale.isPlain {
            writer.fields(quote.place, quote.taxAmount, quote.taxIDs, quote.taxExemption)
        }
        return sha256Digest(of: writer.bytes).prefix(6).reduce(0) { $0 << 8 | UInt64($1) }
    }
}

/// A form that a customer has sent, without its card. It has no amount: that is the session's.
public struct CheckoutForm: Hashable, Sendable {
    public enum Source: Hashable, Sendable {
        case session(SessionID)
        /// With the merchant's name for the order, which the link's address may have.
        case link(PaymentLinkID, reference: String?)
    }

    public let source: Source
    /// Random, and new each time that the page shows a form.
    public let name: String
    public let presence: ConfirmationContext
    /// Of the terms that the form has shown.
    public var revision: UInt64 = 0
    public var answers = Answers()

    var hasDetails: Bool { revision > 0 || answers != Answers() }

    public init(_ source: Source, name: String, presence: ConfirmationContext) {
        self.source = source
        self.name = name
        self.presence = presence
    }

    /// The session that the form pays. That of a link follows from the form's name, so that a form
    /// that is sent twice meets its own session.
    public static func session(of source: Source, name: String) -> SessionID {
        switch source {
        case .session(let id): id
        case .link(let link, _): SessionID(stem: link.stem.derived(for: "session \(name)"))
        }
    }

    package var session: SessionID { Self.session(of: source, name: name) }
}

extension IdentifierStem {
    /// Another stem of the same slot, from which this one cannot be found.
    func derived(for purpose: String) -> IdentifierStem {
        let chance = sha256Digest(of: Array("\(text) \(purpose)".utf8)).map {
            Base62.alphabet[Int($0) % 62]
        }
        let bytes = (text.utf8.prefix(3) + chance).prefix(Self.characterCount)
        guard let stem = IdentifierStem(utf8: bytes) else {
            preconditionFailure("the slot of a stem and digits of base 62 make no stem")
        }
        return stem
    }
}

extension SessionID {
    /// The stem of the session's intent.
    package var intent: IdentifierStem { stem.derived(for: "intent") }

    /// In place of the customer of a form that a restore has lost.
    package var lostCustomer: CustomerID { CustomerID(stem: stem.derived(for: "customer")) }

    package var agreement: SubscriptionOrder.Agreement {
        SubscriptionOrder.Agreement(
            subscription: SubscriptionID(stem: stem.derived(for: "subscription")),
            invoice: InvoiceID(stem: stem.derived(for: "invoice")))
    }
}

public enum CheckoutQuery: Hashable, Sendable {
    case record(CheckoutSubject)
    /// Everything that the page shows.
    case view(CheckoutSubject)
    case list(CheckoutPage)
    /// The session or link with this `lineStem`. From version 18 on.
    case withLines(IdentifierStem)
    /// A `view`, with a promotion code that the payer has entered. From version 23 on.
    case viewWithCode(CheckoutSubject, String)
    /// A `view` with the tax of a place. From version 26 on.
    indirect case viewAtPlace(CheckoutSubject, PayerPlace, code: String?)
}

public enum CheckoutSubject: Hashable, Sendable {
    case session(SessionID)
    case link(PaymentLinkID)

    public init(_ record: CheckoutRecord) {
        switch record {
        case .session(let session): self = .session(session.id)
        case .link(let link): self = .link(link.id)
        }
    }
}

/// A page of a merchant's sessions or links, newest first.
public struct CheckoutPage: Hashable, Sendable {
    public var isOfLinks: Bool
    /// From 1 to 100.
    public var limit: Int
    public var cursor: IdentifierStem?
    /// Whether the page comes before its cursor.
    public var isBefore = false
    /// Seconds since the Unix epoch, both inclusive; nil for an open end.
    public var createdFrom: Int64?
    public var createdThrough: Int64?
    /// The filters; nil lets all pass. A link is `open` while it is active, and else `expired`.
    public var status: Status?
    public var customer: CustomerID?
    public var email: String?
    public var link: PaymentLinkID?
    public var payment: PaymentID?
    /// From version 23 on.
    public var subscription: SubscriptionID?

    public enum Status: String, Sendable, CaseIterable, BinaryCodable {
        case open, complete, expired

        public init(_ record: CheckoutRecord) {
            switch record {
            case .link(let link): self = link.isActive ? .open : .expired
            case .session(let session):
                switch session.status {
                case .open, .subscribing: self = .open
                case .complete: self = .complete
                case .expired: self = .expired
                }
            }
        }
    }

    public init(isOfLinks: Bool, limit: Int) {
        self.isOfLinks = isOfLinks
        self.limit = limit
    }
}

/// A session or a link with all else that its page shows.
public struct CheckoutView: Hashable, Sendable {
    public var record: CheckoutRecord
    public var progress = CheckoutProgress.untried
    public var merchantName = ""
    public var limits = TrafficLimits()
    /// The address that the page does not ask for: the merchant's, or that of its customer.
    public var knownEmail: String?
    /// False once it is due, its link is inactive, or its customer is gone.
    public var takesCards = true
    /// No link takes card numbers: the customer pays on a processor's page. From version 9 on.
    public var usesProcessorPage = false
    /// That page can also save a card. It is never sent: the node that shows the page sets it.
    public var savesAtProcessor = false
    /// The shop has not answered the event of the completion yet. From version 10 on.
    public var awaitsWebhook = false
    /// From version 10 on, as the receipt's path.
    public var logo: FileID?
    public var receipt: String?
    /// The kinds that can pay it. Other values of these three need version 12.
    public var methods: [Instrument.Kind] = [.card]
    public var creditor: Creditor?
    public var attempt: PayerAttempt?
    /// The promotion code that the query has named, as long as the quote does not have it. From
    /// version 23 on.
    public var unusedCode: String?
    /// The place that the query has named, for the leader's quote. It is never sent.
    public var place: PayerPlace?

    public init(_ record: CheckoutRecord) {
        self.record = record
    }

    /// Leaves out the methods that no link serves. Cards stay as the last: their form tells why.
    public mutating func keep(_ served: [Instrument.Kind], creditor: Creditor?) {
        let kept = methods.filter(served.contains)
        methods = kept.isEmpty ? methods.filter { $0 == .card } : kept
        self.creditor = methods.contains(.sepaDebit) ? creditor : nil
    }
}

public import Payments
public import Primitives

//   atSource ─▶ marking ─▶ promised ─▶ done
//     ▲   ▲        │ a reason  │         │ the way back
//     │   └────────┘           ▼         │
//     └─────────────────── returning ◀───┘

/// The side that bills a copied customer. It has the customer's stem, and changes in its lane.
public struct Handover: Hashable, Sendable {
    /// Stripe ends a subscription at a time, from which the gateway bills it.
    public struct Promise: Hashable, Sendable {
        public let subscription: SubscriptionID
        public var until: Timestamp
        /// A digest of its terms at the cut-over.
        public var terms: [UInt8]

        public init(subscription: SubscriptionID, until: Timestamp, terms: [UInt8]) {
            self.subscription = subscription
            self.until = until
            self.terms = terms
        }
    }

    public enum State: Hashable, Sendable {
        case atSource
        /// The promises are those of an earlier cut-over.
        case marking([Promise])
        case promised([Promise])
        case done
        case returning([Promise])
    }

    public let customer: CustomerID
    public let owner: MerchantMode
    public let created: Timestamp
    public var version: UInt64 = 1
    public var state = State.atSource
    /// Stripe's balance without the gateway's own transactions there, as far as it is booked here.
    public var copiedBalance: Int64 = 0
    /// The time of a change that was passed on to Stripe, and may still act or be repeated.
    public var unansweredCall: Timestamp?
    /// A part of the idempotency keys of its writes at Stripe.
    public var attempt = 0
    /// By the clock of its mode.
    public var due: Timestamp?

    public init(customer: CustomerID, owner: MerchantMode, created: Timestamp) {
        self.customer = customer
        self.owner = owner
        self.created = created
    }
}

extension Handover: StoredRecord {
    public static var kind: RecordKind { .handover }

    public init?(record: MerchantRecord) {
        guard case .handover(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: customer.stem, owner: owner, created: created, version: version, due: due)
    }

    public var erased: Self { self }

    /// The customer's payments are at Stripe, so its periods count from the import.
    public var aging: Aging {
        // Without it, the next copy would book Stripe's balance again.
        Aging(
            followsTestClock: true, isUnfinished: state != .atSource && state != .done,
            uses: customer.stem, keeper: customer)
    }

    public var label: String { "handover of \(customer)" }
    public var texts: FreeTexts { [:] }
}

extension Subscription {
    /// The side that bills it.
    public enum Custody: Hashable, Sendable {
        case own
        /// It mirrors a subscription that Stripe bills.
        case source
        /// Stripe ends it at this time. It renews here once that is confirmed.
        case promised(until: Timestamp)
    }
}

extension CustomerBilling {
    /// Stands among the digests of `seenAtSource` while a moved customer has a method that only
    /// Stripe can charge, such as Link or ACH.
    public static let stayingMethodMark: UInt64 = 0

    public var hasStayingMethod: Bool { seenAtSource.contains(Self.stayingMethodMark) }
}

extension PaymentMethod {
    /// Whether it is an Indian card that pays by reference, and so without its e-mandate.
    public var lacksCardMandate: Bool {
        reference != nil && instrument.card?.issuance.country == Country(code: "IN")
    }
}

// MARK: Binary forms

extension Handover: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(customer, owner, created, version)
        writer.fields(state, copiedBalance, unansweredCall, attempt)
        writer.fields(due)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        customer = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        version = try reader.field()
        state = try reader.field()
        copiedBalance = try reader.field()
        unansweredCall = try reader.field()
        attempt = try reader.field()
        due = try reader.field()
    }
}

extension Handover.Promise: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(subscription, until, terms)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        subscription = try reader.field()
        until = try reader.field()
        terms = try reader.field()
    }
}

extension Handover.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .atSource: writer.fields(0)
        case .marking(let promise): writer.fields(1, promise)
        case .promised(let promise): writer.fields(2, promise)
        case .done: writer.fields(3)
        case .returning(let promise): writer.fields(4, promise)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .atSource
        case 1: self = .marking(try reader.field())
        case 2: self = .promised(try reader.field())
        case 3: self = .done
        case 4: self = .returning(try reader.field())
        default: throw .invalid(what: "handover state", offset: start)
        }
    }
}

extension Subscription.Custody: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .own: writer.fields(0)
        case .source: writer.fields(1)
        case .promised(let until): writer.fields(2, until)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .own
        case 1: self = .source
        case 2: self = .promised(until: try reader.field())
        default: throw .invalid(what: "subscription custody", offset: start)
        }
    }
}

public import Payments
public import Primitives

public enum PaymentLinkKind: ObjectKind {
    public static var prefix: String { "plink_" }
}

public typealias PaymentLinkID = ObjectID<PaymentLinkKind>

/// An address at which any number of customers pay the same order, each in a session of their own.
public struct PaymentLink: Hashable, Sendable {
    public let id: PaymentLinkID
    public let owner: MerchantMode
    public let created: Timestamp
    public private(set) var version: UInt64 = 1
    public private(set) var terms: CheckoutTerms
    public private(set) var isActive = true
    /// Shown instead of the form while it is not active.
    public private(set) var inactiveMessage: String?
    public let maker: Maker?

    public init(
        id: PaymentLinkID, owner: MerchantMode, created: Timestamp, terms: CheckoutTerms,
        inactiveMessage: String?, maker: Maker? = nil
    ) {
        self.maker = maker
        self.id = id
        self.owner = owner
        self.created = created
        self.terms = terms
        self.inactiveMessage = inactiveMessage
    }

    public func applying(_ update: PaymentLinkUpdate) -> PaymentLink {
        var next = self
        next.isActive = update.isActive ?? isActive
        next.inactiveMessage = update.inactiveMessage.applied(to: inactiveMessage)
        next.terms.metadata = update.metadata.applied(to: terms.metadata)
        next.terms.questions = update.questions.applied(to: terms.questions)
        if next.terms.questions != terms.questions { next.terms.revision += 1 }
        next.terms.subscription = terms.subscription.map { update.subscription.applied(to: $0) }
        if let kinds = update.methods {
            let options = terms.methods?.options ?? MethodTerms.Options()
            next.terms.methods = MethodTerms(kinds: kinds, options: options).unlessPlain
        }
        if next != self { next.version += 1 }
        return next
    }

    /// The same version, with other words and pictures for its lines.
    public func showing(_ items: [LineItem]) -> PaymentLink {
        var copy = self
        if case .payment(let payment, _) = terms.purpose {
            copy.terms.purpose = .payment(payment, items)
        }
        return copy
    }

    /// The same version, with the present amounts of its subscription.
    public func showing(_ quote: SubscriptionQuote) -> PaymentLink {
        var copy = self
        copy.terms = terms.with(quote)
        return copy
    }
}

public struct PaymentLinkUpdate: Hashable, Sendable {
    public var isActive: Bool?
    public var inactiveMessage = FieldUpdate<String>.keep
    public var metadata = MetadataUpdate.none
    public var questions = QuestionsUpdate()
    /// Empty for automatic ones. From version 12 on.
    public var methods: [Instrument.Kind]?
    /// Without effect on the link of a single payment. From version 23 on.
    public var subscription = SubscriptionOrderUpdate()
    /// From version 26 on.
    public var sale = SaleSwitches()

    public init() {}
}

public struct SessionUpdate: Hashable, Sendable {
    public var metadata = MetadataUpdate.none
    /// Replaces all lines.
    public var order: OrderDraft?

    public init() {}
}

/// A merchant's object of the payment page. From version 7 of the cluster on.
public indirect enum CheckoutRecord: Hashable, Sendable {
    case session(CheckoutSession)
    case link(PaymentLink)

    public var owner: MerchantMode {
        switch self {
        case .session(let session): session.owner
        case .link(let link): link.owner
        }
    }

    public var terms: CheckoutTerms {
        switch self {
        case .session(let session): session.terms
        case .link(let link): link.terms
        }
    }

    public var stem: IdentifierStem {
        switch self {
        case .session(let session): session.id.stem
        case .link(let link): link.id.stem
        }
    }

    public var created: Timestamp {
        switch self {
        case .session(let session): session.created
        case .link(let link): link.created
        }
    }

    /// The beginning of the ids of its lines. It does not give away the id of a session.
    public var lineStem: IdentifierStem {
        if case .session(let session) = self { session.intent } else { stem }
    }

    /// The id of a line, or of its price or product.
    public func lineID(_ prefix: String, _ place: Int) -> String {
        let stem = lineStem
        let number = terms.items[place].number ?? UInt64(place)
        return prefix + stem.text + Base36.text(number, width: number < LineItem.countMax ? 2 : 8)
    }
}

extension PaymentLink: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeMakerPrefix(maker)
        writer.fields(id, owner, created, version)
        writer.fields(terms, isActive, inactiveMessage)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        maker = try reader.readMakerPrefix()
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        version = try reader.field()
        terms = try reader.field()
        isActive = try reader.field()
        inactiveMessage = try reader.field()
    }
}

extension PaymentLinkUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        if sale != SaleSwitches() { writer.fields(ByteWriter.saleTag, sale) }
        writer.writeBillingPrefix(subscription == SubscriptionOrderUpdate() ? nil : subscription)
        writer.writeRegionalPrefix(methods)
        if questions != QuestionsUpdate() {
            writer.fields(ByteWriter.checkoutDetailsTag, questions)
        }
        writer.fields(isActive, inactiveMessage, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        if try reader.readTag(ByteWriter.saleTag) { sale = try reader.field() }
        if let update = try reader.readBillingPrefix(SubscriptionOrderUpdate.self) {
            subscription = update
        }
        methods = try reader.readRegionalPrefix([Instrument.Kind].self)
        if reader.hasCheckoutDetails() { questions = try reader.field() }
        isActive = try reader.field()
        inactiveMessage = try reader.field()
        metadata = try reader.field()
    }
}

extension SessionUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(metadata, order) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        metadata = try reader.field()
        order = try reader.field()
    }
}

extension CheckoutRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .session(let session): writer.fields(0, session)
        case .link(let link): writer.fields(1, link)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .session(try reader.field())
        case 1: self = .link(try reader.field())
        default: throw .invalid(what: "record of a checkout", offset: start)
        }
    }
}

extension PaymentLink: StoredRecord {
    public static var kind: RecordKind { .paymentLink }

    public init?(record: MerchantRecord) {
        guard case .checkout(.link(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            metadata: terms.metadata, outlivesRestore: !isActive, maker: maker)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "payment link \(id)" }
    public var texts: FreeTexts { terms.texts.with("inactive_message", [inactiveMessage]) }
}

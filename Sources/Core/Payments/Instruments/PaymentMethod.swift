public import Primitives

/// A billing address. Every part is the caller's text, or absent.
public struct BillingDetails: Hashable, Sendable {
    /// Empty where all are absent, as in most payments.
    private var parts: [String?] = []

    private static let partCount = 9

    public var name: String? {
        get { self[place: 0] }
        set { self[place: 0] = newValue }
    }
    public var email: String? {
        get { self[place: 1] }
        set { self[place: 1] = newValue }
    }
    public var phone: String? {
        get { self[place: 2] }
        set { self[place: 2] = newValue }
    }
    public var line1: String? {
        get { self[place: 3] }
        set { self[place: 3] = newValue }
    }
    public var line2: String? {
        get { self[place: 4] }
        set { self[place: 4] = newValue }
    }
    public var city: String? {
        get { self[place: 5] }
        set { self[place: 5] = newValue }
    }
    public var state: String? {
        get { self[place: 6] }
        set { self[place: 6] = newValue }
    }
    public var postalCode: String? {
        get { self[place: 7] }
        set { self[place: 7] = newValue }
    }
    /// Two letters of ISO 3166-1.
    public var country: String? {
        get { self[place: 8] }
        set { self[place: 8] = newValue }
    }

    private subscript(place place: Int) -> String? {
        get { parts.isEmpty ? nil : parts[place] }
        set {
            guard newValue != nil || !parts.isEmpty else { return }
            if parts.isEmpty { parts = Array(repeating: nil, count: Self.partCount) }
            parts[place] = newValue
            if parts.allSatisfy({ $0 == nil }) { parts = [] }
        }
    }

    public init() {}
}

/// One pair of a merchant's metadata.
public struct MetadataEntry: Hashable, Sendable {
    /// 1 to 40 characters.
    public let key: String
    /// Up to 500 characters.
    public let value: String

    public init(key: String, value: String) {
        self.key = key
        self.value = value
    }
}

/// The metadata of an object: up to 50 entries, sorted by key.
public typealias Metadata = [MetadataEntry]

extension Metadata {
    /// The public API's limits, counted in bytes of UTF-8 with room for four a character.
    public var isWithinLimits: Bool {
        count <= 50
            && allSatisfy { $0.key.utf8.count <= 160 && $0.value.utf8.count <= 2000 }
    }

    var isWithinEvidenceLimits: Bool {
        count <= Dispute.evidenceCountMax
            && allSatisfy {
                $0.key.utf8.count <= 160
                    && $0.value.utf8.count <= Dispute.evidenceTextByteCountMax
            }
            && reduce(0) { $0 + $1.value.utf8.count } <= Dispute.evidenceByteCountMax
    }
}

/// An instrument that a merchant may charge. Its number is sealed: only the link that sends it
/// opens it.
public struct PaymentMethod: Hashable, Sendable {
    /// The customer that the method is attached to, if any.
    public enum Owner: Hashable, Sendable {
        /// It was made for a payment, or was never attached.
        case none
        case customer(CustomerID)
        /// It was detached, and is not charged again.
        case detached
    }

    public let id: PaymentMethodID
    public let merchant: MerchantID
    public let isLive: Bool
    public let created: Timestamp
    public private(set) var instrument: Instrument
    /// The number of the card, account, phone or taxpayer, encrypted by the vault.
    public private(set) var sealedCard: [UInt8]
    public private(set) var billing: BillingDetails
    public private(set) var metadata: Metadata
    /// Counts from 1.
    public private(set) var version: UInt64 = 1
    public private(set) var owner: Owner
    /// The network's id of the transaction with which the card was set up for later payments.
    public package(set) var networkTransactionID: String?
    /// Like the sealed number it changes without a new version, as debits are decided in another
    /// lane. From version 12 of the cluster on.
    public package(set) var mandate: MandateState?

    public init(
        id: PaymentMethodID, merchant: MerchantID, isLive: Bool, created: Timestamp,
        instrument: Instrument, sealedCard: [UInt8], billing: BillingDetails, metadata: Metadata,
        owner: Owner = .none
    ) {
        self.owner = owner
        self.id = id
        self.merchant = merchant
        self.isLive = isLive
        self.created = created
        self.instrument = instrument
        self.sealedCard = sealedCard
        self.billing = billing
        self.metadata = metadata
    }

    /// The part of the method that a payment stores.
    public var snapshot: PaymentMethodSnapshot {
        PaymentMethodSnapshot(id: id, instrument: instrument, billing: billing)
    }

    public var customer: CustomerID? {
        if case .customer(let id) = owner { id } else { nil }
    }

    /// The same for places where the card itself must not be.
    public var withoutSealedCard: PaymentMethod { with(sealedCard: []) }

    /// The same version, with the card under another key.
    public func with(sealedCard: [UInt8]) -> PaymentMethod {
        var copy = self
        copy.sealedCard = sealedCard
        return copy
    }

    /// The same version without the card, its data key, and personal data.
    public var erased: PaymentMethod {
        var copy = withoutSealedCard
        copy.instrument = instrument.erased
        copy.billing = BillingDetails()
        copy.metadata = []
        copy.mandate = mandate?.erased
        if owner == .none { copy.owner = .detached }
        return copy
    }

    public var hasActiveMandate: Bool { mandate?.hasEnded == false && owner != .detached }

    /// The mandate of a new debit or setup: the method's own, or else the one just accepted.
    public func mandate(
        accepting accepted: Mandate?, _ terms: MethodTerms?, isKept: Bool
    ) throws(MethodRefusal) -> Mandate {
        if let own = mandate?.mandate {
            guard hasActiveMandate, own.isMultiUse else {
                throw MethodRefusal(instrument.kind, .mandateInactive)
            }
            if lacksAccountNumber { throw MethodRefusal(instrument.kind, .accountNumberMissing) }
            return own
        }
        guard let accepted else { throw MethodRefusal(instrument.kind, .mandateMissing) }
        return accepted.under(terms, isMultiUse: isKept || customer != nil)
    }

    /// The same version after a change of a payment that debits it.
    public func following(_ payment: Payment) -> PaymentMethod {
        var copy = self
        let state = MandateState.following(payment, from: mandate)
        copy.mandate = sealedCard.isEmpty ? state?.erased : state
        return copy
    }

    /// This version with the parts that may have changed in the stored one since it was decided.
    public func replacing(_ stored: PaymentMethod) -> PaymentMethod {
        // Nothing has debited or resealed it, and this version may bring its IBAN.
        if stored.lacksAccountNumber { return self }
        // A card by reference gets and loses its number with a version.
        var copy =
            isByReference || stored.isByReference ? self : with(sealedCard: stored.sealedCard)
        if let old = stored.mandate, old.hasEnded || mandate?.hasEnded != true {
            copy.mandate = old
        }
        return copy
    }

    private var isByReference: Bool { reference != nil && !instrument.hasSealedNumber }

    /// Whether it is a SEPA method that was copied from a processor, and waits for its IBAN. Only
    /// the shard can tell, as answers have no sealed numbers.
    public var lacksAccountNumber: Bool {
        instrument.kind == .sepaDebit && sealedCard.isEmpty
            && id.stem.text.hasSuffix(IdentifierStem.aliasMark)
            && self != erased
    }

    /// The next version of such a method; nil for another, and for another account.
    public func adding(_ account: BankAccountFacts, sealedCard: [UInt8]) -> PaymentMethod? {
        guard lacksAccountNumber, account.lastFour == instrument.lastFour else { return nil }
        var next = self
        next.version += 1
        (next.instrument, next.sealedCard) = (.regional(.sepaDebit(account)), sealedCard)
        return next
    }

    /// The next version that follows a fresh copy from its processor; nil where nothing changes. A
    /// number that it has stays, unless the processor's card has another one now.
    public func mirroring(_ copy: PaymentMethod) -> PaymentMethod? {
        var next = self
        (next.billing, next.metadata) = (copy.billing, copy.metadata)
        if let own = instrument.card {
            let isSame = own.custody == .vault || own.fingerprint == copy.instrument.fingerprint
            let keeps = own.custody.hasNumber && isSame
            let joined = (keeps ? try? copy.adding(own, sealedCard: sealedCard) : nil) ?? copy
            (next.instrument, next.sealedCard) = (joined.instrument, joined.sealedCard)
        }
        if let own = mandate, copy.mandate?.hasEnded == true {
            next.mandate = MandateState(own.mandate, amount: own.amount, hasEnded: true)
        }
        guard next != self else { return nil }
        next.version += 1
        return next
    }

    /// The next version of a card, with other facts.
    func changing(to card: CardFacts, sealedCard: [UInt8]) -> PaymentMethod {
        var next = self
        next.version += 1
        (next.instrument, next.sealedCard) = (.card(card), sealedCard)
        return next
    }

    /// The next version, with another owner.
    public func owned(by owner: Owner) -> PaymentMethod {
        var next = self
        next.version += 1
        next.owner = owner
        return next
    }

    /// The next version, ready for payments without the cardholder.
    public func setUp(
        for customer: CustomerID?, networkTransactionID: String?
    ) -> PaymentMethod {
        var next = self
        next.version += 1
        if owner == .none, let customer { next.owner = .customer(customer) }
        next.networkTransactionID = networkTransactionID ?? self.networkTransactionID
        return next
    }

    /// The next version of a page's method, with the card that the payer has entered.
    public func entered(
        _ card: CardFacts, keptFor owner: Owner, networkTransactionID: String?
    ) -> PaymentMethod {
        var next = owned(by: owner)
        next.instrument = .card(card)
        next.networkTransactionID = owner == .detached ? nil : networkTransactionID
        return next
    }

    /// The next version, after a change by the merchant.
    public func applying(_ update: PaymentMethodUpdate) -> PaymentMethod {
        var next = self
        next.version += 1
        next.billing = billing.applying(update.billing)
        next.metadata = update.metadata.applied(to: metadata)
        next.instrument = instrument.applying(update)
        return next
    }
}

/// A merchant's change of a payment method.
public struct PaymentMethodUpdate: Hashable, Sendable {
    public var billing: [ContactChange] = []
    public var metadata = MetadataUpdate.none
    /// 1 to 12; nil for no change, as the year.
    public var expiryMonth: Int?
    public var expiryYear: Int?

    public init() {}
}

/// The payment's copy of its method, which may change or be deleted later. An object, as payment
/// and attempt share it.
public final class PaymentMethodSnapshot: Hashable, Sendable {
    public let id: PaymentMethodID
    public let instrument: Instrument
    public let billing: BillingDetails

    public init(id: PaymentMethodID, instrument: Instrument, billing: BillingDetails) {
        self.id = id
        self.instrument = instrument
        self.billing = billing
    }

    public static func == (left: PaymentMethodSnapshot, right: PaymentMethodSnapshot) -> Bool {
        left === right
            || (left.id == right.id && left.instrument == right.instrument
                && left.billing == right.billing)
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(id)
    }
}

extension BillingDetails: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        for place in 0..<Self.partCount { writer.fields(self[place: place]) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        for place in 0..<Self.partCount { self[place: place] = try reader.field() }
    }
}

extension MetadataEntry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(key, value)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        key = try reader.field()
        value = try reader.field()
    }
}

extension PaymentMethodSnapshot: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, instrument, billing)
    }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            id: try reader.field(), instrument: try reader.field(), billing: try reader.field())
    }
}

extension PaymentMethod: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        let hasMore = version > 1 || owner != .none
        writer.fields(id, merchant)
        writer.fields(
            (isLive ? Self.liveFlag : 0) | (hasMore ? Self.moreFlag : 0)
                | (networkTransactionID == nil ? 0 : Self.setUpFlag)
                | (mandate == nil ? 0 : Self.mandateFlag))
        writer.fields(created, instrument, sealedCard, billing)
        writer.fields(metadata)
        if let mandate { writer.fields(mandate) }
        guard hasMore else { return }
        writer.fields(version)
        switch owner {
        case .none: writer.fields(0)
        case .customer(let id): writer.fields(1, id)
        case .detached: writer.fields(2)
        }
        if let networkTransactionID { writer.fields(networkTransactionID) }
    }

    private static let liveFlag: UInt8 = 1
    /// Version and owner follow at the end. Older forms have none.
    private static let moreFlag: UInt8 = 2
    /// The network's transaction id follows behind them.
    private static let setUpFlag: UInt8 = 4
    /// A mandate follows the metadata.
    private static let mandateFlag: UInt8 = 8

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        merchant = try reader.field()
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags & ~(Self.liveFlag | Self.moreFlag | Self.setUpFlag | Self.mandateFlag) == 0
        else {
            throw .invalid(what: "flag", offset: start)
        }
        isLive = flags & Self.liveFlag != 0
        created = try reader.field()
        instrument = try reader.field()
        sealedCard = try reader.field()
        billing = try reader.field()
        metadata = try reader.field()
        if flags & Self.mandateFlag != 0 { mandate = try reader.field(MandateState.self) }
        owner = .none
        guard flags & Self.moreFlag != 0 else { return }
        version = try reader.field()
        let ownerStart = reader.offset
        switch try reader.readByte() {
        case 0: owner = .none
        case 1: owner = .customer(try reader.field())
        case 2: owner = .detached
        default: throw .invalid(what: "owner of a method", offset: ownerStart)
        }
        if flags & Self.setUpFlag != 0 { networkTransactionID = try reader.field(String.self) }
    }
}

extension PaymentMethodUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(billing, metadata, expiryMonth.map(Int64.init), expiryYear.map(Int64.init))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        billing = try reader.field()
        metadata = try reader.field()
        expiryMonth = try reader.field(Int64?.self).map { Int(truncatingIfNeeded: $0) }
        expiryYear = try reader.field(Int64?.self).map { Int(truncatingIfNeeded: $0) }
    }
}

extension PaymentMethod {
    /// The next version of a customer's method; the same one where nothing changes.
    package func edited(by update: PaymentMethodUpdate) throws(Refusal) -> PaymentMethod {
        guard customer != nil else { throw .object(.methodNotAttached(id)) }
        try requireProcessorsExpiry(in: update)
        let next = applying(update)
        return next.snapshot == snapshot && next.metadata == metadata ? self : next
    }
}

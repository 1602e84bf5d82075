public import Payments
public import Primitives

/// A merchant's object that is stored whole in each of its versions.
///
/// With this and its row in the table of `RecordKind`, a shard stores, retrieves, lists, erases and
/// restores it, and keeps its events. No requirement has a default: each is a decision.
public protocol StoredRecord: BinaryCodable, Hashable, Sendable {
    static var kind: RecordKind { get }
    var header: RecordHeader { get }
    /// Nil for a record of another kind.
    init?(record: MerchantRecord)
    /// The same version without personal data. Replicas apply it, so its result never changes.
    var erased: Self { get }
    var aging: Aging { get }
    /// Its name in the report of a restore, without personal data.
    var label: String { get }
    var texts: FreeTexts { get }
}

/// The facts by which retention judges a record, beside its header. A record that stays also keeps
/// the customer and the objects of the header's `person`.
public struct Aging: Sendable {
    /// Nil for its creation.
    package var lastUsed: Timestamp?
    /// Whether its times in test mode are those of the test clock, and not stamps.
    package var followsTestClock = false
    /// Whether it stays at any age, as a record with an open header does.
    package var isUnfinished = false
    /// The same, but only while its merchant is open and its customer exists, as for a contract.
    package var awaitsParties = false
    /// A further object that stays as long as it does.
    package var uses: IdentifierStem?
    /// The customer that it goes with, in place of its own period.
    package var customer: CustomerID?
    /// The payment with whose changes it changes.
    package var payment: PaymentID?
    /// The customer for whose sake it stays at any age, until that is deleted.
    package var keeper: CustomerID?

    public static var sinceCreation: Aging { Aging() }
}

/// A question to a record of any kind, without the box of an existential.
protocol RecordVisitor {
    associatedtype Answer
    func visit<Record: StoredRecord>(_ record: Record, _ wrap: (Record) -> MerchantRecord) -> Answer
}

/// The facts that a shard needs of any record.
public struct RecordHeader: Sendable {
    /// Nil for a record of which each owner has one.
    public let stem: IdentifierStem?
    /// Records without a mode count as of test mode.
    public let owner: MerchantMode
    public let created: Timestamp
    /// Counts from 1.
    public let version: UInt64
    public var metadata: Metadata = []
    /// Whether only its id is left. Lists leave it out.
    public var isDeleted = false
    /// Whether a new leader has work with it.
    public var isOpen = false
    /// Whether a restore carries this version though not its kind, as it withdraws a consent.
    public var outlivesRestore = false
    /// Nil for a record that names no person.
    public var person: DataSubject?
    /// Only records that act or receive have one.
    public var maker: Maker?
    /// The time at which the scheduler hands the record to the service of its kind, by the clock
    /// of its mode, and again until this changes. A record with a timer needs a stem.
    public var due: Timestamp?
}

/// The person whose data an object has.
public struct DataSubject: Sendable {
    public let customer: CustomerID?
    /// The stems of the object and of its cards, which identify a person who is no customer.
    public let objects: [IdentifierStem]

    public init(customer: CustomerID?, objects: [IdentifierStem]) {
        self.customer = customer
        self.objects = objects
    }
}

extension MerchantRecord {
    public var kind: RecordKind { accept(KindVisitor()) }
    public var header: RecordHeader { accept(HeaderVisitor()) }
    public var erased: MerchantRecord { accept(ErasingVisitor()) }
    public var aging: Aging { accept(AgingVisitor()) }
    public var label: String { accept(LabelVisitor()) }
    public var texts: FreeTexts { accept(TextsVisitor()) }

    /// Whether a restore must not undo this version.
    public var outlivesRestore: Bool {
        kind.policy.restore == .carried || header.outlivesRestore || isDeleted
    }

    public var stem: IdentifierStem? { header.stem }
    public var id: RecordID? { stem.map { RecordID(kind, $0) } }
    public var owner: MerchantMode { header.owner }
    public var merchant: MerchantID { owner.merchant }
    public var isLive: Bool { owner.isLive }
    public var created: Timestamp { header.created }
    public var version: UInt64 { header.version }
    public var metadata: Metadata { header.metadata }
    public var isDeleted: Bool { header.isDeleted }
    public var maker: Maker? { header.maker }

    /// The first field whose text has changed since the stored version, and has a card number.
    package func fieldWithCardNumber(
        after stored: MerchantRecord?, except exempt: [ExemptField] = []
    ) -> String? {
        guard kind.policy.texts == .searched else { return nil }
        return texts.subtracting(stored?.texts ?? [:]).without(exempt).fieldWithCardNumber
    }

    /// The event that the table has for the change that led to this version.
    public var event: EventType? {
        let events = kind.schema.events
        return isDeleted ? events.deleted : version == 1 ? events.created : events.updated
    }
}

private struct KindVisitor: RecordVisitor {
    func visit<R: StoredRecord>(_ record: R, _: (R) -> MerchantRecord) -> RecordKind { R.kind }
}

private struct HeaderVisitor: RecordVisitor {
    func visit<R: StoredRecord>(_ record: R, _: (R) -> MerchantRecord) -> RecordHeader {
        record.header
    }
}

private struct ErasingVisitor: RecordVisitor {
    func visit<R: StoredRecord>(_ record: R, _ wrap: (R) -> MerchantRecord) -> MerchantRecord {
        wrap(record.erased)
    }
}

private struct AgingVisitor: RecordVisitor {
    func visit<R: StoredRecord>(_ record: R, _: (R) -> MerchantRecord) -> Aging { record.aging }
}

private struct LabelVisitor: RecordVisitor {
    func visit<R: StoredRecord>(_ record: R, _: (R) -> MerchantRecord) -> String { record.label }
}

private struct TextsVisitor: RecordVisitor {
    func visit<R: StoredRecord>(_ record: R, _: (R) -> MerchantRecord) -> FreeTexts { record.texts }
}

import Payments
import Primitives
import Records

/// The records of one customer while the engine decides one input. Reading sees earlier changes,
/// and throws for a row that the context lacks. Versions stay as stored until `decision()`.
final class BillingWork {
    let context: BillingContext
    let ids: BillingIDs
    /// A preview stops at the draft, and needs no payment method.
    let isPreview: Bool
    /// By the customer's clock, in whole seconds.
    private(set) var now: Timestamp
    private(set) var clock: TestClock?

    private(set) var customerID: CustomerID
    /// The customer before the input; nil if it is deleted, erased or lost.
    private(set) var customer: Customer?
    var billing = CustomerBilling()

    /// In the order of their first change.
    private(set) var changed: [RecordID] = []
    private var records: [RecordID: MerchantRecord] = [:]
    private var residents: [BillingNeed: MerchantRecord?] = [:]
    private(set) var stored: [RecordID: MerchantRecord] = [:]
    /// The events that `FactList` does not derive from the changes. They show the last version.
    private(set) var events: [(record: RecordID, type: EventType)] = []
    /// Without its facts and its answer.
    var outcome = BillingDecision()
    var shown: RecordID?
    var redeemed: [Discount] = []
    /// The void invoices whose codes for first purchases were given back.
    var givenBack: Set<InvoiceID> = []
    /// The customer's new default.
    var keptMethod: PaymentMethodID?
    /// The preview that `invoice.upcoming` shows.
    var upcoming: Invoice?
    /// The prices and tax rates that stay usable though they are archived.
    var onSale: Set<IdentifierStem> = []
    /// The tax that a payer has seen and paid, which no later change replaces.
    var agreedTax: AutomaticTax?

    /// While it is set, new ids follow from this invoice, and not from the request.
    var renewal: InvoiceID?
    private let seed: [UInt8]
    private var idCount = 0
    private var unprobed: [RecordID] = []
    private var lastCreated: Timestamp?

    init(_ context: BillingContext, seed: [UInt8], isPreview: Bool = false) {
        (self.context, self.isPreview) = (context, isPreview)
        self.seed = seed
        ids = BillingIDs(of: context.owner, digest: context.digest)
        now = context.now.wholeSeconds
        customerID = CustomerID(stem: context.owner.merchant.stem)
    }

    var owner: MerchantMode { context.owner }
    var isCustomerGone: Bool { customer == nil }

    // MARK: The customer and its time

    /// Whether a step of this time has waited through a closure of the merchant. The customer got
    /// nothing meanwhile, so only the merchant may decide to charge. A test clock has its own time.
    func precedesReopening(_ time: Timestamp) -> Bool {
        guard let reopened = context.reopened, billing.testClock == nil else { return false }
        return time < reopened.wholeSeconds
    }

    /// Begins with a customer, who may be gone. The other rows are loaded in the same round.
    func open(_ id: CustomerID, alongWith others: [BillingNeed] = []) throws(BillingStop) {
        try load([.record(RecordID(.customer, id.stem))] + others)
        customerID = id
        if let found: Customer = try record(id.stem) { try open(found) }
    }

    /// Begins with a customer that need not be stored.
    func open(_ given: Customer) throws(BillingStop) {
        customerID = given.id
        guard let details = given.details else { return }
        (customer, billing) = (given, details.billing)
        if let id = billing.testClock, let found: TestClock = try record(id.stem) { follow(found) }
    }

    /// - Parameter param: nil if the address names the customer.
    func openExisting(_ id: CustomerID, param: String? = "customer") throws(BillingStop) {
        try open(id)
        guard !isCustomerGone else { throw .noSuch("customer", id, param: param) }
        try requireCustody()
    }

    /// For a preview without a customer.
    func openWithoutCustomer() {
        customer = Customer(
            id: customerID, merchant: owner.merchant, isLive: owner.isLive, created: now,
            details: Customer.Details())
    }

    /// The same entry deletes the customer.
    func forgetCustomer() { customer = nil }

    func follow(_ clock: TestClock) { (self.clock, now) = (clock, clock.frozen.wholeSeconds) }

    /// Whether a step's time has come. If it is no later than `until`, it becomes the present.
    func reaches(_ time: Timestamp, until: Timestamp?) -> Bool {
        if let until, time <= until { now = max(now, time.wholeSeconds) }
        return time.wholeSeconds <= now
    }

    /// The time of a new record. Its milliseconds rise within the present second, and order lists.
    func newCreated() -> Timestamp {
        let earliest = clock == nil ? max(now, context.now) : now
        let next = (billing.lastCreated ?? lastCreated)?.advanced(byMilliseconds: 1) ?? earliest
        let created = min(max(earliest, next), now.advanced(byMilliseconds: 999))
        if clock == nil { lastCreated = created } else { billing.lastCreated = created }
        return created
    }

    // MARK: Reading

    /// The row before any change; nil outside if the context lacks it.
    func loaded(_ need: BillingNeed) -> MerchantRecord?? {
        if let row = context.rows[need] { return .some(row) }
        if let row = residents[need] { return .some(row) }
        guard let row = context.resident(need) else { return nil }
        residents.updateValue(row, forKey: need)
        return .some(row)
    }

    func load(_ needs: [BillingNeed]) throws(BillingStop) {
        let lacking = needs.filter { need in
            if case .record(let id) = need, records[id] != nil { return false }
            return loaded(need) == nil
        }
        guard !lacking.isEmpty else { return }
        var seen: Set<BillingNeed> = []
        throw .needs(lacking.filter { seen.insert($0).inserted })
    }

    func row<Record: StoredRecord>(_ need: BillingNeed) throws(BillingStop) -> Record? {
        if case .record(let id) = need, let found = records[id] { return Record(record: found) }
        guard let loaded = loaded(need) else { throw .needs([need]) }
        guard let found = loaded else { return nil }
        guard let id = found.id else { return Record(record: found) }
        stored[id] = found
        return Record(record: records[id] ?? found)
    }

    func record<Record: StoredRecord>(_ stem: IdentifierStem) throws(BillingStop) -> Record? {
        try row(.record(RecordID(Record.kind, stem)))
    }

    /// Those that exist, loaded in one round.
    func all<Record: StoredRecord>(_ stems: [IdentifierStem]) throws(BillingStop) -> [Record] {
        try load(stems.map { .record(RecordID(Record.kind, $0)) })
        var found: [Record] = []
        for stem in stems { if let one: Record = try record(stem) { found.append(one) } }
        return found
    }

    func subscription(_ id: SubscriptionID?) throws(BillingStop) -> Subscription? {
        guard let id else { return nil }
        return try record(id.stem)
    }

    func invoice(_ id: InvoiceID?) throws(BillingStop) -> Invoice? {
        guard let id else { return nil }
        return try record(id.stem)
    }

    func taxSettings() throws(BillingStop) -> TaxSettings {
        try row(.taxSettings) ?? TaxSettings(owner: owner)
    }

    func taxRule() throws(BillingStop) -> TaxRule {
        let settings = try taxSettings()
        guard let rates = context.vatRates else { throw .refused(Taxing.ratesLoading) }
        return TaxRule(settings, rates: rates)
    }

    func settings() throws(BillingStop) -> BillingSettings {
        try row(.settings) ?? BillingSettings(owner: owner)
    }

    /// The last version of a record that was read or changed.
    func latest(_ id: RecordID) -> MerchantRecord? { records[id] ?? stored[id] }

    func changedRecords<Record: StoredRecord>() -> [Record] {
        changed.compactMap { $0.kind == Record.kind ? records[$0].flatMap(Record.init) : nil }
    }

    // MARK: Changing

    /// A record that was stored has to be read first.
    func put(_ record: MerchantRecord) {
        guard let id = record.id else { return }
        if records.updateValue(record, forKey: id) == nil { changed.append(id) }
    }

    func put(_ subscription: Subscription) { put(.subscription(subscription)) }
    func put(_ invoice: Invoice) { put(.invoice(invoice)) }
    func put(_ item: InvoiceItem) { put(.invoiceItem(item)) }

    func tell(_ type: EventType, _ id: RecordID) { events.append((id, type)) }

    /// - Parameter kind: nil for an object without a row.
    func newID<Kind>(_ kind: RecordKind?) -> ObjectID<Kind> { ObjectID(stem: newStem(kind)) }

    func newStem(_ kind: RecordKind?) -> IdentifierStem {
        idCount += 1
        if let renewal { return ids.stem("object \(idCount)", of: renewal) }
        let stem = ids.stem("object \(idCount)", seed)
        if let kind { unprobed.append(RecordID(kind, stem)) }
        return stem
    }

    /// False if an earlier request with the same idempotency key has used one of the new ids.
    func hasFreeIDs() throws(BillingStop) -> Bool {
        let needs = unprobed.map(BillingNeed.record)
        let lacking = needs.filter { loaded($0) == nil }
        guard lacking.isEmpty else { throw .needs(lacking) }
        return needs.allSatisfy { loaded($0) == .some(nil) }
    }

    func decision() throws(BillingStop) -> BillingDecision {
        guard outcome.directive == nil else { return outcome }
        try FirstPurchase(work: self).followChanges()
        try Timers(work: self).update()
        var (decision, list) = (outcome, FactList(work: self))
        decision.facts = list.collect()
        decision.shown = shown.flatMap(list.version)
        return decision
    }
}

extension ObjectID where Kind == SubscriptionKind {
    var row: RecordID { RecordID(.subscription, stem) }
}

extension ObjectID where Kind == InvoiceKind {
    var row: RecordID { RecordID(.invoice, stem) }
}

extension ObjectID where Kind == InvoiceItemKind {
    var row: RecordID { RecordID(.invoiceItem, stem) }
}

extension Array where Element: Equatable {
    mutating func set(_ element: Element, isListed: Bool) {
        if !isListed {
            removeAll { $0 == element }
        } else if !contains(element) {
            append(element)
        }
    }
}

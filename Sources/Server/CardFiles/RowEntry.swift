import CardText
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StoredCards

/// The records of one entry of an import, over those of the replica. Loop only.
struct RowEntry: Sendable {
    private let replica: Replica<GatewayMachine>
    private let owner: MerchantMode
    private var records: [MerchantRecord] = []
    private var places: [RecordID: Int] = [:]
    private(set) var byteCount = 0

    init(_ replica: Replica<GatewayMachine>, of owner: MerchantMode) {
        (self.replica, self.owner) = (replica, owner)
    }

    var facts: [ShardEvent] { records.map { .recordChanged($0, told: nil) } }

    func has(_ id: RecordID) -> Bool { places[id] != nil }

    func record(_ id: RecordID) async -> MerchantRecord? {
        if let place = places[id] { records[place] } else { await replica.record(id) }
    }

    /// Nil for one that is still to be made.
    func record(of target: RowTarget) async throws(RowRefusal) -> MerchantRecord? {
        let found = await record(target.id)
        if let found, found.owner != owner { throw .idTaken }
        guard let aliasID = target.aliasID else { return found }
        guard case .alias(let alias)? = await record(aliasID) else {
            if found != nil { throw .idTaken }
            return nil
        }
        guard alias.owner == owner, alias.foreign == target.alias else { throw .idTaken }
        // Retention has removed it.
        if found == nil { throw .deleted }
        return found
    }

    mutating func add(_ verdict: RowVerdict, of row: PlacedRow) async -> RowOutcome {
        if row.method.alias == nil, await record(row.trail) == nil {
            var trail = Alias(
                stem: row.trail.stem, owner: owner, created: verdict.method.created, foreign: "")
            trail.target = "\(verdict.method.id)"
            store(.alias(trail), as: row.trail)
        }
        switch verdict {
        case .create(let method):
            await addCustomer(of: row, with: method)
            store(.method(method), as: row.method)
            return .created(await ids(of: method))
        case .join(let method):
            store(.method(method), as: row.method.id)
            return .joined(await ids(of: method))
        case .keep(let method): return .unchanged(await ids(of: method))
        }
    }

    /// Makes the customer of a new method. One that exists only gains a source or a default.
    private mutating func addCustomer(of row: PlacedRow, with method: PaymentMethod) async {
        let (file, id) = (row.open.row, row.customer.id)
        let known = await record(id).flatMap { Customer(record: $0) }
        var details = known?.details ?? Customer.Details()
        if known == nil {
            (details.contact, details.description) = (file.contact, file.description)
            details.metadata = file.metadata
        }
        // While Stripe bills the customer, the copy follows Stripe.
        guard !details.billing.isAtSource else { return }
        let isSource =
            row.method.alias?.hasPrefix("card_") == true && method.instrument.card != nil
            && details.billing.sources.count < CustomerBilling.sourceCountMax
        if isSource { details.billing.sources.append(method.id) }
        if file.isDefault, details.defaultMethod == nil {
            details.defaultMethod = method.id
            details.billing.chosenSource = isSource ? method.id : nil
        }
        guard let known else {
            let customer = Customer(
                id: CustomerID(stem: id.stem), merchant: owner.merchant, isLive: owner.isLive,
                created: method.created, details: details)
            return store(.customer(customer), as: row.customer)
        }
        guard details != known.details else { return }
        store(.customer(has(id) ? known.amending(details) : known.with(details)), as: id)
    }

    /// Stores a new record with its alias.
    private mutating func store(_ record: MerchantRecord, as target: RowTarget) {
        store(record, as: target.id)
        guard let foreign = target.alias, let id = target.aliasID else { return }
        store(
            .alias(Alias(stem: id.stem, owner: owner, created: record.created, foreign: foreign)),
            as: id)
    }

    private mutating func store(_ record: MerchantRecord, as id: RecordID) {
        if let place = places[id] { return records[place] = record }
        places[id] = records.count
        records.append(record)
        byteCount += record.encoded.count
    }

    private func ids(of method: PaymentMethod) async -> StoredRow {
        var customer = ""
        if let id = method.customer { customer = await foreign(of: id.stem) ?? "\(id)" }
        return StoredRow(
            customer: customer, method: await foreign(of: method.id.stem) ?? "\(method.id)",
            lastFour: method.instrument.lastFour)
    }

    private func foreign(of stem: IdentifierStem) async -> String? {
        guard stem.text.hasSuffix(Alias.mark),
            case .alias(let alias)? = await record(RecordID(.alias, stem)), alias.owner == owner
        else { return nil }
        return alias.foreign
    }
}

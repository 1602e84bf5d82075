import CardText
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import StoredCards

/// A row with its number in clear, for the time of one entry.
struct OpenRow: Sendable {
    let row: FileRow
    let number: SensitiveBytes
    let instrument: Instrument
}

/// A row with its customer and its method.
struct PlacedRow: Sendable {
    let open: OpenRow
    var customer: RowTarget
    var method: RowTarget
    /// The trail of the method that the file names.
    let trail: RecordID
}

/// Finds the customers and methods of rows. Those that are new get derived ids, so that a second
/// import finds them. Loop only.
struct RowFinder: Sendable {
    private let replica: Replica<GatewayMachine>
    private let vault: any CardFileVault
    private let owner: MerchantMode
    /// Nil until it is needed. Without such cards a row costs no search.
    private var mayHaveReferences: Bool?

    /// The cards by reference that are read to find that out: a millisecond of the reading thread.
    private static let lookCount = 100

    init(_ replica: Replica<GatewayMachine>, _ vault: any CardFileVault, of owner: MerchantMode) {
        (self.replica, self.vault, self.owner) = (replica, vault, owner)
    }

    mutating func place(_ rows: [Result<OpenRow, RowRefusal>]) async -> [Result<
        PlacedRow, RowRefusal
    >] {
        let named = rows.map { $0.map { name($0) } }
        let ids = named.compactMap { try? $0.get() }.flatMap {
            $0.customer.records + $0.method.records + [$0.trail]
        }
        await replica.prefetch(ids.map { .record($0, in: replica.group) })
        var placed: [Result<PlacedRow, RowRefusal>] = []
        for row in named {
            do throws(RowRefusal) { placed.append(.success(try await find(row.get()))) } catch {
                placed.append(.failure(error))
            }
        }
        return placed
    }

    func hasSameNumber(_ method: PaymentMethod, _ row: OpenRow) -> Bool {
        guard !method.sealedCard.isEmpty else { return false }
        if method.instrument.fingerprint == row.instrument.fingerprint { return true }
        // A card that has gained its number keeps its processor's fingerprint.
        let number = vault.open(method.sealedCard, as: method.id, of: owner.merchant)
        return number?.read { own in row.number.read { own.elementsEqual($0) } } ?? false
    }

    // MARK: By id

    private func name(_ open: OpenRow) -> PlacedRow {
        let row = open.row
        // An account may have several mandates.
        let mandate = if case .debit(let reference, _, _) = row.kind { reference } else { "" }
        let facts = [open.instrument.fingerprint, mandate, row.customer].joined(separator: "\n")
        let method =
            row.method.map { RowTarget(method: $0, of: owner) }
            ?? RowTarget(id: RecordID(.method, owner.stem(of: "file number:\(facts)")))
        return PlacedRow(
            open: open, customer: RowTarget(customer: row.customer, of: owner), method: method,
            trail: method.trail)
    }

    private func resolved(_ target: RowTarget) async -> RowTarget {
        guard let native = target.native, await replica.record(native)?.owner == owner else {
            return RowTarget(id: target.id, alias: target.alias)
        }
        return RowTarget(id: native)
    }

    private mutating func find(_ named: PlacedRow) async throws(RowRefusal) -> PlacedRow {
        var row = named
        row.customer = await resolved(named.customer)
        row.method = await resolved(named.method)
        for id in row.method.records where await replica.record(id) != nil { return row }
        let trail: Alias? = await replica.stored(row.trail.stem)
        var found = trail?.target.flatMap { PaymentMethodID($0) }
        if found == nil, let card = row.open.instrument.card { found = try await search(card, row) }
        if let found { row.method = RowTarget(id: RecordID(.method, found.stem)) }
        return row
    }

    // MARK: By search

    /// The card that has the row's ids at its processor, or else the customer's only one that fits.
    private mutating func search(
        _ card: CardFacts, _ row: PlacedRow
    ) async throws(RowRefusal) -> PaymentMethodID? {
        let file = row.open.row
        guard await hasReferences() else { return nil }
        if let name = file.method.flatMap({ StoredCardName(customer: file.customer, method: $0) }) {
            for entry in await replica.storedCards(named: name) where entry.owner == owner {
                return entry.method
            }
        }
        guard await replica.record(row.customer.id) != nil else { return nil }
        let customer = CustomerID(stem: row.customer.id.stem)
        let list = objectOwner(owner.merchant, isLive: owner.isLive, of: customer)
        let query = AggregateQuery(
            group: replica.group, kind: .method, owner: list, limit: AggregateQuery.limitMax)
        // The plain list would encode each of the import's unwritten methods, for each row.
        let methods = await replica.list(
            query, unwritten: { $0.method?.customer == customer || $0.method?.owner == .detached },
            { $0.compactMap(\.method).filter { $0.customer == customer } })
        let fitting = (methods ?? []).filter { method in
            guard let own = method.instrument.card, own.brand == card.brand,
                own.lastFour == card.lastFour, method.reference != nil
            else { return false }
            guard file.method != nil else { return true }
            // Two ids that the shop goes on using are two objects, also for the same number.
            let isOther = row.method.alias != nil && method.id.stem.text.hasSuffix(Alias.mark)
            return own.expiry == card.expiry && !isOther
        }
        if let same = fitting.first(where: { hasSameNumber($0, row.open) }) { return same.id }
        let waiting = fitting.filter(\.sealedCard.isEmpty)
        guard waiting.count <= 1 else { throw .ambiguous }
        return waiting.first?.id
    }

    private mutating func hasReferences() async -> Bool {
        if let mayHaveReferences { return mayHaveReferences }
        let (owner, start) = (owner, owner.slotText)
        let kind = AggregateKind(RecordKind.storedCard)
        let found = await replica.page(kind, after: start, limit: Self.lookCount) { rows, next in
            next?.hasPrefix(start) == true || rows.contains { $0.record?.owner == owner }
        }
        mayHaveReferences = found
        return found ?? true
    }
}

extension MerchantMode {
    /// The beginning of all its stems, which sorts before them.
    var slotText: String { String(merchant.stem.text.prefix(3)) }
}

extension GatewayAggregate {
    var method: PaymentMethod? { if case .method(let method) = self { method } else { nil } }
}

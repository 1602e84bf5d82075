import CardText
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StoredCards

/// Commits the rows of a verified file. Each row commits whole, with its customer and its aliases,
/// and causes no event. Loop only.
///
///     open the numbers ─▶ find the records ─▶ take their lanes ─▶ decide ─▶ one entry
struct RowStore: Sendable {
    private let shard: ShardGateway
    private let vault: any CardFileVault
    private let owner: MerchantMode
    private var finder: RowFinder

    /// The rows of one entry: some ten milliseconds of the loop, or beside callers a few.
    private var rowCountMax: Int { shard.budget.hasCallers ? 8 : 32 }
    /// The work of such an entry.
    static let stepCount = 2
    /// An entry ends behind this size, and a row has at most as much. With a stored customer that
    /// is within the log's bound.
    private static let byteCountMax = 256 << 10

    init(_ shard: ShardGateway, _ vault: any CardFileVault, of owner: MerchantMode) {
        (self.shard, self.vault, self.owner) = (shard, vault, owner)
        finder = RowFinder(shard.replica, vault, of: owner)
    }

    /// Commits as many rows as one entry takes, and at least one.
    mutating func commitFirst(of rows: ArraySlice<SealedRow>) async throws(AskFailure)
        -> [RowOutcome]
    {
        var opened: [Result<OpenRow, RowRefusal>] = []
        for row in rows.prefix(rowCountMax) { opened.append(try await open(row)) }
        let placed = await finder.place(opened)
        let store = self
        let outcomes = await shard.lanes.holding {
            await store.lanes(of: placed.compactMap { try? $0.get() })
        } _: {
            await store.commit(placed)
        }
        guard let outcomes else { throw .retry }
        return outcomes
    }

    private func open(_ sealed: SealedRow) async throws(AskFailure) -> Result<OpenRow, RowRefusal> {
        let row = sealed.row
        guard let number = vault.open(sealed.sealed, as: sealed.sealedFor, of: owner.merchant)
        else { throw .refused(.unreadableSeal) }
        guard row.metadata.isWithinLimits, row.encoded.count <= Self.byteCountMax else {
            return .failure(.unfit)
        }
        switch row.kind {
        case .card(let expiry, _):
            guard let card = number.read({ try? CardNumber($0) }) else { return .failure(.unfit) }
            guard let facts = await vault.facts(of: card, expiry: expiry, for: owner) else {
                throw .retry
            }
            var digits = Secret(card.asciiDigits)
            defer { digits.wipe() }
            let plain = digits.reveal { SensitiveBytes(copying: $0) }
            return .success(OpenRow(row: row, number: plain, instrument: .card(facts)))
        case .debit:
            guard let iban = number.read({ try? IBAN($0) }) else { return .failure(.unfit) }
            shard.host.noteInUse(.regionalMethods)
            let account = RegionalInstrument.sepaDebit(vault.facts(of: iban, for: owner))
            return .success(
                OpenRow(row: row, number: iban.characters, instrument: .regional(account)))
        }
    }

    /// Also those of new records: their ids are derived, so another run or a move may make them.
    private func lanes(of rows: [PlacedRow]) async -> [Lane] {
        var lanes: [Lane] = []
        for row in rows {
            lanes.append(.customer(CustomerID(stem: row.customer.id.stem)))
            lanes += await shard.replica.lanes(ofMethod: PaymentMethodID(stem: row.method.id.stem))
            lanes.append(.record(row.method.aliasID ?? row.trail))
            if let alias = row.customer.aliasID { lanes.append(.record(alias)) }
        }
        return lanes
    }

    /// Nil when nothing was committed.
    private func commit(_ rows: [Result<PlacedRow, RowRefusal>]) async -> [RowOutcome]? {
        guard vault.maySeal else { return nil }
        var entry = RowEntry(shard.replica, of: owner)
        var outcomes: [RowOutcome] = []
        for placed in rows where entry.byteCount < Self.byteCountMax {
            // An entry has one version of a method, and the search did not see this one.
            let isRepeated = (try? placed.get()).map { entry.has($0.method.id) } ?? false
            let (row, verdict): (PlacedRow, RowVerdict)
            do throws(RowRefusal) {
                row = try placed.get()
                guard let decided = try await decide(row, in: entry) else { return nil }
                verdict = decided
            } catch {
                if isRepeated { break }
                outcomes.append(.refused(error))
                continue
            }
            if isRepeated, verdict != .keep(verdict.method) { break }
            outcomes.append(await entry.add(verdict, of: row))
        }
        guard case let facts = entry.facts, !facts.isEmpty else { return outcomes }
        shard.host.noteInUse(.moving)
        return await shard.proposeCertainly(facts) ? outcomes : nil
    }

    /// Nil while the vault or the rule packs are not there.
    private func decide(_ row: PlacedRow, in entry: RowEntry) async throws(RowRefusal)
        -> RowVerdict?
    {
        let customer = try await entry.record(of: row.customer)
        let found = try await entry.record(of: row.method).flatMap { PaymentMethod(record: $0) }
        guard customer?.isDeleted != true else { throw .deleted }
        // Retention has removed the method.
        if found == nil, await entry.record(row.trail) != nil { throw .deleted }
        if let holder = found?.customer,
            await entry.record(RecordID(.customer, holder.stem))?.isDeleted != false
        {
            throw .deleted
        }
        let id = PaymentMethodID(stem: row.method.id.stem)
        guard let sealed = vault.seal(row.open.number, as: id, of: owner.merchant) else {
            return nil
        }
        let bare = PaymentMethod(
            id: id, merchant: owner.merchant, isLive: owner.isLive,
            created: shard.clock.now(isLive: owner.isLive), instrument: row.open.instrument,
            sealedCard: sealed, billing: row.open.row.billing, metadata: [],
            owner: .customer(CustomerID(stem: row.customer.id.stem)))
        let verdict = try RowVerdict.decide(
            row.open.row, as: bare, found: found,
            hasSameNumber: found.map { finder.hasSameNumber($0, row.open) } ?? false)
        guard found?.sealedCard.isEmpty != false else { return verdict }
        switch await shard.refusal(toStore: verdict.method) {
        case nil: return verdict
        case .object(.law)?: throw .forbidden
        case .some: return nil
        }
    }
}

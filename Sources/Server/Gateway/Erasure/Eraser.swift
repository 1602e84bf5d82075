import Cluster
import Environment
import Payments
import Primitives
import StateStore

// Erases a person. Copies of personal data are in payments, events and stored answers, which no
// index lists by person, so the shard is searched.
//
//   search ─┬─ more objects of the person ──▶ search
//           ├─ some need their card ────────▶ waiting
//           ├─ files of their disputes ─────▶ remove those that no open dispute has ──▶ search
//           ├─ rows with personal data ─────▶ commit their erasure ──▶ search
//           └─ none ────────────────────────▶ erased
actor Eraser: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    /// Erasures that run, and those whose result was not fetched yet.
    private var erasures: [ErasureSubject: ErasureState] = [:]

    /// Searches of one shard at a time: they share the reading thread with requests.
    private static let searchCountMax = 4
    /// Results whose operator has gone away.
    private static let erasureCountMax = 256
    /// The rows of one entry, and the open objects that an operator is shown.
    private static let erasedCountMax = 256
    private static let shownCountMax = 20

    init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    /// Begins an erasure unless it runs, and waits for it until `deadline`.
    func erase(_ subject: ErasureSubject, until deadline: MonotonicInstant) async -> ErasureState {
        while loop.now < deadline, !shard.hasEnded {
            let running = erasures.filter { $0.value == .searching }
            if let state = erasures[subject], state != .searching {
                erasures[subject] = nil
                return state
            }
            if erasures[subject] == nil, running.count < Self.searchCountMax {
                if erasures.count >= Self.erasureCountMax { erasures = running }
                erasures[subject] = .searching
                _ = Task { self.erasures[subject] = await self.runErasure(of: subject) }
            }
            await loop.sleep(for: .milliseconds(20))
        }
        return .searching
    }

    /// Nil when the term ends before.
    private func runErasure(of subject: ErasureSubject) async -> ErasureState? {
        guard await shard.host.readBarrier() else { return nil }
        switch subject {
        case .customer(let id):
            guard let customer = await replica.customer(id) else { return .unknown }
            return await erase(ErasureScope(customer: id, objects: []), of: customer.header.owner)
        case .method(let id):
            guard let method = await replica.method(id) else { return .unknown }
            if let customer = method.customer { return .attached(customer) }
            return await erase(
                ErasureScope(customer: nil, objects: [id.stem]), of: method.header.owner)
        case .session(let id, let isLive):
            guard let session = await replica.session(id), session.owner.isLive == isLive else {
                return .unknown
            }
            if let customer = session.terms.customer { return .attached(customer) }
            return await erase(
                ErasureScope(customer: nil, objects: [id.stem]), of: session.owner)
        }
    }

    private func erase(_ first: ErasureScope, of owner: MerchantMode) async -> ErasureState? {
        var scope = first
        var erased: Set<AggregateKey> = []
        var shared: Set<FileID> = []
        while let findings = await search(scope) {
            guard findings.objects.isSubset(of: scope.objects) else {
                scope.objects.formUnion(findings.objects)
                continue
            }
            guard findings.open.isEmpty else {
                return .waiting(Array(findings.open.prefix(Self.shownCountMax)))
            }
            let files = findings.files.subtracting(scope.files).subtracting(shared)
            if !files.isEmpty, shard.host.clusterVersion.supports(.evidenceErasure) {
                for id in files.sorted() {
                    guard let isRemoved = await shard.treasury?.erase(id) else { return nil }
                    if isRemoved { scope.files.insert(id) } else { shared.insert(id) }
                }
                continue
            }
            let items = await shard.lists.items(naming: findings.rows)
            guard items.isSubset(of: scope.objects) else {
                scope.objects.formUnion(items)
                continue
            }
            // Only the person's other rows lead to items of value lists, so those go first.
            let item = AggregateKind(RecordKind.listItem)
            let others = findings.fileRows + findings.rows.filter { $0.kind != item }
            let rows = findings.rows.filter { $0.kind == item } + others
            guard !rows.isEmpty else {
                guard await shard.treasury?.reporter.erase(for: owner) == true else { return nil }
                return .erased(
                    cardCount: erased.count { $0.kind == .method },
                    rowCount: erased.count + scope.files.count, links: findings.links.sorted(),
                    sharedFiles: shared.sorted().map { "\($0)" })
            }
            guard await commitErasure(of: rows, owner.merchant) else { return nil }
            erased.formUnion(rows)
        }
        return nil
    }

    private func search(_ scope: ErasureScope) async -> ErasureScope.Findings? {
        var findings = ErasureScope.Findings()
        for kind in ErasureScope.kinds {
            var portions = replica.keyedPortions(kind) { scope.search($0, $1) }
            while !shard.hasEnded, let found = await portions.next() { findings.add(found) }
        }
        return shard.hasEnded ? nil : findings
    }

    /// In the lane of the merchant's objects: a change that was decided before would bring the
    /// whole object back.
    private func commitErasure(of rows: [AggregateKey], _ id: MerchantID) async -> Bool {
        for start in stride(from: 0, to: rows.count, by: Self.erasedCountMax) {
            let merchant = await shard.merchant(id)
            await merchant.enterObjectsCertainly()
            let names = rows[start...].prefix(Self.erasedCountMax).map { RowName($0) }
            let facts = await shard.screener.forgetting(names) + [.erased(names)]
            let isCommitted = await shard.proposeCertainly(facts)
            await merchant.leaveObjects()
            await shard.passivate(merchant)
            guard isCommitted else { return false }
        }
        return true
    }
}

import Cluster
package import Environment
package import Gateway
import Payments
package import Primitives
import Records
import StateStore

// Erases a person, with the copies of its data in payments, events and stored answers.
//
//   search ─┬─ more objects of the person ──▶ search
//           ├─ a legal hold ────────────────▶ held
//           ├─ some need their card ────────▶ waiting
//           ├─ files of their disputes ─────▶ remove those that no open dispute has ──▶ search
//           ├─ rows with personal data ─────▶ copy invoices ──▶ commit their erasure ──▶ search
//           └─ none ────────────────────────▶ erased
package actor ErasureService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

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

    package init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    /// Begins an erasure unless it runs, and waits for it until `deadline`.
    package func answer(_ subject: ErasureSubject, deadline: MonotonicInstant) async
        -> ErasureState?
    {
        guard shard.serves(subject.slot) else { return nil }
        while loop.now < deadline, !shard.hasEnded {
            let running = erasures.filter { $0.value == .searching }
            if let state = erasures[subject], state != .searching {
                erasures[subject] = nil
                return state
            }
            if erasures[subject] == nil, running.count < Self.searchCountMax {
                if erasures.count >= Self.erasureCountMax { erasures = running }
                erasures[subject] = .searching
                loop.spawn {
                    await shard.run(job: "erasure") {
                        self.erasures[subject] = await self.runErasure(of: subject)
                    }
                }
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
            return await erase(
                ErasureScope(customers: [id], objects: []), of: customer.header.owner)
        case .method(let id):
            guard let method = await replica.method(id) else { return .unknown }
            if let customer = method.customer { return .attached(customer) }
            return await erase(
                ErasureScope(customers: [], objects: [id.stem]), of: method.header.owner)
        case .session(let id, let isLive):
            guard let session = await replica.session(id), session.owner.isLive == isLive else {
                return .unknown
            }
            if let customer = session.terms.customer { return .attached(customer) }
            return await erase(
                ErasureScope(customers: [], objects: [id.stem]), of: session.owner)
        }
    }

    /// Nil when the term ends before.
    func erase(_ first: ErasureScope, of owner: MerchantMode) async -> ErasureState? {
        var scope = first
        var erased: Set<AggregateKey> = []
        var shared: Set<FileID> = []
        while let findings = await survey(&scope, of: owner) {
            let stems = findings.stems
            if await replica.isHeld(stems, of: owner.merchant) { return .held }
            guard findings.open.isEmpty else {
                let shown = findings.open.prefix(Self.shownCountMax)
                return .waiting(shown.compactMap { $0.object?.description })
            }
            let files = findings.files.subtracting(scope.files).subtracting(shared)
            if !files.isEmpty, shard.host.clusterVersion.supports(.evidenceErasure) {
                for id in files.sorted() {
                    if await replica.isHeld(stems, of: owner.merchant) { return .held }
                    guard let isRemoved = await shard.treasury?.erase(id) else { return nil }
                    if isRemoved { scope.files.insert(id) } else { shared.insert(id) }
                }
                continue
            }
            let rows = findings.orderedRows
            guard !rows.isEmpty else {
                guard await shard.services.eraseCopies(of: owner) else { return nil }
                return .erased(
                    cardCount: erased.count { $0.kind == .method },
                    rowCount: erased.count + scope.files.count, links: findings.links.sorted(),
                    sharedFiles: shared.sorted().map { "\($0)" },
                    kept: await DocumentKeeper(shard: shard).kept(among: findings.members))
            }
            guard let isDone = await commitErasure(of: rows, owner, unlessHeld: stems)
            else { return nil }
            guard isDone else { return .held }
            erased.formUnion(rows)
        }
        return nil
    }

    /// Searches, and widens the scope until it has all objects of its persons. Nil when the term
    /// ends before.
    func survey(_ scope: inout ErasureScope, of owner: MerchantMode) async -> ErasureScope.Findings?
    {
        // A merchant's lists have an imported customer under the imported id.
        let stems = scope.customers.map(\.stem).sorted()
        let names = await ImportedNames(of: owner, for: stems) { await replica.stored($0) }
        let imported = stems.compactMap { names[$0] }.map(PersonalValue.id)
        while var findings = await PersonSearch(shard: shard, owner: owner).findings(in: scope) {
            let items = await shard.lists.items(with: findings.values.union(imported), of: owner)
            let found = findings.objects.union(items)
            if found.isSubset(of: scope.objects) {
                for stem in stems { await addTraces(of: stem, owner, to: &findings) }
                return shard.hasEnded ? nil : findings
            }
            scope.objects.formUnion(found)
        }
        return nil
    }

    private func addTraces(
        of stem: IdentifierStem, _ owner: MerchantMode, to findings: inout ErasureScope.Findings
    ) async {
        for service in shard.services.customerDependents {
            guard let traces = await service.traces(of: CustomerID(stem: stem), owner) else {
                continue
            }
            findings.traceRows += traces.rows
            guard traces.areInUse else { continue }
            let object = PersonalObject(.record(.customer), stem, isLive: owner.isLive)
            findings.open.append(PrivacyObstacle(.unfinished, object))
        }
    }

    /// In the lanes of the rows: a change that was decided before would bring the whole object
    /// back. Legal holds are placed in the lane of the settings. False when one has come, and nil
    /// when the term ends before.
    private func commitErasure(
        of rows: [AggregateKey], _ owner: MerchantMode, unlessHeld stems: [IdentifierStem]
    ) async -> Bool? {
        let id = owner.merchant
        var rest = rows[...]
        while case let keys = Self.nextEntry(from: &rest), !keys.isEmpty {
            let end = CustomerEnd.erasure(Array(keys))
            let standings = await replica.standings(ofRows: keys)
            let isDone: Bool? = await shard.lanes.holding {
                let own = await replica.lanes(ofRows: Array(keys) + standings) + [.settings(id)]
                return await own + shard.services.lanes(for: end, of: owner)
            } _: {
                if await replica.isHeld(stems, of: id) { return false }
                guard await DocumentKeeper(shard: shard).keep(keys) else { return nil }
                // The next search erases the copies in the events of these facts.
                var facts = await shard.services.facts(for: end, of: owner)
                let names = keys.map { RowName($0) }
                facts += await shard.screener.forgetting(names) + [.erased(names)]
                if !standings.isEmpty { facts.append(.removed(standings.map { RowName($0) })) }
                return await shard.proposeCertainly(facts) ? true : nil
            }
            guard isDone == true else { return isDone }
        }
        // New payments and sessions copy from a customer without its lane. The next search has to
        // find those that have read it already.
        await shard.finishCommands(of: id)
        return true
    }

    /// At most one customer, as its entry also has the facts of all its dependents.
    private static func nextEntry(
        from rows: inout ArraySlice<AggregateKey>
    ) -> ArraySlice<AggregateKey> {
        let most = rows.prefix(erasedCountMax)
        let second = most.indices.filter { most[$0].kind == .customer }.dropFirst().first
        let keys = most[..<(second ?? most.endIndex)]
        rows = rows[keys.endIndex...]
        return keys
    }
}

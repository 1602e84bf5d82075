import Cluster
package import Environment
package import Gateway
import Payments
package import Primitives
import StateStore

// Erases a person. Copies of personal data are in payments, events and stored answers, which no
// index lists by person, so the shard is searched.
//
//   search ─┬─ more objects of the person ──▶ search
//           ├─ a legal hold ────────────────▶ held
//           ├─ some need their card ────────▶ waiting
//           ├─ files of their disputes ─────▶ remove those that no open dispute has ──▶ search
//           ├─ rows with personal data ─────▶ commit their erasure ──▶ search
//           └─ none ────────────────────────▶ erased
package actor ErasureService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    /// Whether a search leaves two thirds of the reading thread to requests.
    private let isPaced: Bool
    /// Erasures that run, and those whose result was not fetched yet.
    private var erasures: [ErasureSubject: ErasureState] = [:]

    /// Searches of one shard at a time: they share the reading thread with requests.
    private static let searchCountMax = 4
    /// Results whose operator has gone away.
    private static let erasureCountMax = 256
    /// The rows of one entry, and the open objects that an operator is shown.
    private static let erasedCountMax = 256
    private static let shownCountMax = 20

    package init(_ shard: ShardGateway, isPaced: Bool = false) {
        self.isPaced = isPaced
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
                    sharedFiles: shared.sorted().map { "\($0)" })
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
        while var findings = await search(scope) {
            let items = await shard.lists.items(with: findings.values.union(imported), of: owner)
            let found = findings.objects.union(items)
            if found.isSubset(of: scope.objects) {
                for stem in stems {
                    guard let name = names[stem] else { continue }
                    await add(name, of: stem, owner, to: &findings)
                }
                return shard.hasEnded ? nil : findings
            }
            scope.objects.formUnion(found)
        }
        return nil
    }

    /// Adds the rows with a customer's imported id, if that is personal.
    private func add(
        _ name: String, of stem: IdentifierStem, _ owner: MerchantMode,
        to findings: inout ErasureScope.Findings
    ) async {
        guard Alias.isPersonal(customer: name), shard.host.clusterVersion.supports(.adoptionFacts)
        else { return }
        let handover: Handover? = await replica.stored(stem)
        switch handover?.state {
        // Its calls to Stripe need the id.
        case .marking?, .returning?:
            let object = PersonalObject(.record(.customer), stem, isLive: owner.isLive)
            findings.open.append(PrivacyObstacle(.unfinished, object))
        case .atSource?, .promised?, .done?, nil: break
        }
        findings.nameRows += await replica.findings(naming: [name], of: owner)
        findings.nameRows.append(.record(RecordID(.alias, stem), in: shard.group))
    }

    private func search(_ scope: ErasureScope) async -> ErasureScope.Findings? {
        var findings = ErasureScope.Findings()
        for kind in ErasureScope.kinds {
            var portions = replica.keyedPortions(kind) { scope.search($0, $1) }
            while !shard.hasEnded, case let begun = loop.now, let found = await portions.next() {
                findings.add(found)
                // Bounded, as the reading may have waited for a repair.
                if isPaced { await loop.sleep(for: min((loop.now - begun) * 2, .seconds(1))) }
            }
        }
        return shard.hasEnded ? nil : findings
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
            let customer = keys.first { $0.kind == .customer }
                .flatMap { IdentifierStem($0.id) }.map { CustomerID(stem: $0) }
            let standings = await replica.standings(ofRows: keys)
            let aliases = keys.filter { $0.kind == AggregateKind(RecordKind.alias) }
            let isDone: Bool? = await shard.lanes.holding {
                var lanes = await replica.lanes(ofRows: Array(keys) + standings) + [.settings(id)]
                if let customer, let billing = shard.billing {
                    lanes += await billing.lanes(ending: customer, of: owner)
                }
                if !aliases.isEmpty, let move: Move = await replica.stored(owner.moveID.stem) {
                    lanes.append(Lane(of: .move(move)))
                }
                return lanes
            } _: {
                if await replica.isHeld(stems, of: id) { return false }
                var facts: [ShardEvent] = []
                // The next search erases the copies in the events of these facts.
                if let customer, let billing = shard.billing {
                    facts = await billing.facts(ending: customer, of: owner)
                }
                let names = keys.map { RowName($0) }
                facts += await shard.screener.forgetting(names) + [.erased(names)]
                if !standings.isEmpty { facts.append(.removed(standings.map { RowName($0) })) }
                if !aliases.isEmpty, let move: Move = await replica.stored(owner.moveID.stem),
                    let next = move.erasing(aliases.compactMap { IdentifierStem($0.id) })
                {
                    facts.append(.recordChanged(.move(next), told: nil))
                }
                return await shard.proposeCertainly(facts) ? true : nil
            }
            guard isDone == true else { return isDone }
        }
        // New payments and sessions copy from a customer without its lane. The next search has to
        // find those that have read it already.
        await shard.finishCommands(of: id)
        return true
    }

    /// At most one customer, as its entry also ends all its subscriptions.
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

extension Replica<GatewayMachine> {
    /// The rows of a move's findings that have one of these customers' imported ids.
    func findings(naming names: Set<String>, of owner: MerchantMode) async -> [AggregateKey] {
        var portions = keyedPortions(AggregateKind(RecordKind.moveFinding)) { keys, rows in
            zip(keys, rows).compactMap { key, row -> AggregateKey? in
                guard case .record(.moveFinding(let one)) = row, one.owner == owner,
                    one.object == .customer && names.contains(one.foreign)
                        || names.contains(one.detail ?? "")
                else { return nil }
                return key
            }
        }
        var found: [AggregateKey] = []
        while let keys = await portions.next() { found += keys }
        return found
    }
}

extension Move {
    /// The next version, whose shares have these customers' native ids. Nil if none names them.
    func erasing(_ stems: [IdentifierStem]) -> Move? {
        func shown(_ id: String) -> String {
            let stem = owner.stem(ofImported: id)
            return stems.contains(stem) ? CustomerID(stem: stem).description : id
        }
        func erased(_ kind: Kind) -> Kind {
            switch kind {
            case .cutOver(.customers(let ids)): .cutOver(.customers(ids.map(shown).sorted()))
            case .back(.customers(let ids)): .back(.customers(ids.map(shown).sorted()))
            case .copy, .cutOver(.percent), .back(.percent): kind
            }
        }
        let old = run.order
        var order = MoveOrder(kind: erased(old.kind), isDry: old.isDry, origin: old.origin)
        (order.link, order.trustsMarkers) = (old.link, old.trustsMarkers)
        (order.oldEndpoint, order.endpoint) = (old.oldEndpoint, old.endpoint)
        var next = self
        next.run = Run(number: run.number, order: order, started: run.started)
        (next.run.maker, next.run.state, next.run.phase) = (run.maker, run.state, run.phase)
        (next.run.cursor, next.run.report) = (run.cursor, run.report)
        next.finished = finished.map { .init(kind: erased($0.kind), at: $0.at, report: $0.report) }
        guard next != self else { return nil }
        next.version += 1
        return next
    }
}

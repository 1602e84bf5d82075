import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Erases the imported ids of customers that are personal data, such as email addresses. They are
/// in aliases, in the findings of a move and in its shares. Loop only.
struct PersonalIDs {
    let shard: ShardGateway
    let owner: MerchantMode
    private var replica: Replica<GatewayMachine> { shard.replica }

    func traces(of customer: CustomerID) async -> CustomerTraces? {
        let aliases = await personalAliases(of: [customer.stem])
        guard !aliases.isEmpty else { return nil }
        let handover: Handover? = await replica.stored(customer.stem)
        let callsStripe =
            switch handover?.state {
            case .marking?, .returning?: true
            case .atSource?, .promised?, .done?, nil: false
            }
        return CustomerTraces(rows: await rows(with: aliases), areInUse: callsStripe)
    }

    func lanes(for end: CustomerEnd) async -> [Lane] {
        guard await !endingAliases(end).isEmpty,
            let move: Move = await replica.stored(owner.moveID.stem)
        else { return [] }
        return [Lane(of: .move(move))]
    }

    func facts(for end: CustomerEnd) async -> [ShardEvent] {
        let stems = await endingAliases(end)
        guard !stems.isEmpty else { return [] }
        var facts: [ShardEvent] = []
        // An erasure has these rows from `traces`.
        if case .expiry = end {
            facts.append(.erased(await rows(with: personalAliases(of: stems)).map(RowName.init)))
        }
        if let move: Move = await replica.stored(owner.moveID.stem), let next = move.erasing(stems)
        {
            facts.append(.recordChanged(.move(next), told: nil))
        }
        return facts
    }

    /// The stems of the aliases that the entry erases.
    private func endingAliases(_ end: CustomerEnd) async -> [IdentifierStem] {
        func stems(of kind: AggregateKind, in rows: [AggregateKey]) -> [IdentifierStem] {
            rows.filter { $0.kind == kind }.compactMap { IdentifierStem($0.id) }
        }
        switch end {
        case .deletion: return []
        case .erasure(let rows): return stems(of: AggregateKind(RecordKind.alias), in: rows)
        case .expiry(let rows):
            return await personalAliases(of: stems(of: .customer, in: rows)).map(\.stem)
        }
    }

    private func personalAliases(of customers: [IdentifierStem]) async -> [Alias] {
        guard shard.host.clusterVersion.supports(.adoptionFacts) else { return [] }
        var aliases: [Alias] = []
        for stem in customers where stem.isMarked {
            guard let alias: Alias = await replica.stored(stem), alias.owner == owner,
                Alias.isPersonal(customer: alias.foreign)
            else { continue }
            aliases.append(alias)
        }
        return aliases
    }

    /// The findings come first, as only the aliases lead to them.
    private func rows(with aliases: [Alias]) async -> [AggregateKey] {
        await replica.findings(naming: Set(aliases.map(\.foreign)), of: owner)
            + aliases.map { .record(RecordID(.alias, $0.stem), in: shard.group) }
    }
}

extension Replica<GatewayMachine> {
    /// The rows of a move's findings that have one of these customers' imported ids.
    fileprivate func findings(naming names: Set<String>, of owner: MerchantMode) async
        -> [AggregateKey]
    {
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
    fileprivate func erasing(_ stems: [IdentifierStem]) -> Move? {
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

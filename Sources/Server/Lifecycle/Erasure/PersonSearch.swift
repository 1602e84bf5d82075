import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Reads the rows that may be in an erasure's scope. Loop only.
///
/// The index of mentions leads to the lasting ones. Copies in events, stored answers and mails are
/// searched one by one, as they expire. Until the index is complete, so are all others.
struct PersonSearch {
    let shard: ShardGateway
    let owner: MerchantMode
    private var replica: Replica<GatewayMachine> { shard.replica }

    /// Rows of one read, for which payments may wait.
    private static let pageCount = 256

    /// Nil when the term ends before.
    func findings(in scope: ErasureScope) async -> ErasureScope.Findings? {
        let index = await MentionSearch(shard)
        var found: [AggregateKind: ErasureScope.Findings] = [:]
        // The long part comes first, so that what is found to be in use is recent.
        for kind in Mentions.unindexedKinds { found[kind] = await scan(kind, scope) }
        var named: [AggregateKind: [AggregateKey]]?
        if let index { named = await Dictionary(grouping: keys(in: scope, by: index), by: \.kind) }
        var findings = ErasureScope.Findings()
        for kind in ErasureScope.kinds {
            if let scanned = found[kind] {
                findings.add(scanned)
            } else if let named {
                guard let own = await read(named[kind] ?? [], scope) else { return nil }
                findings.add(own)
            } else {
                findings.add(await scan(kind, scope))
            }
        }
        return shard.hasEnded ? nil : findings
    }

    private func scan(_ kind: AggregateKind, _ scope: ErasureScope) async -> ErasureScope.Findings {
        var findings = ErasureScope.Findings()
        var portions = replica.keyedPortions(kind) { ($0.count, scope.search($0, $1)) }
        while !shard.hasEnded, let (count, found) = await portions.next() {
            findings.add(found)
            // Its own party, so that an erasure does not queue behind the merchant's renewals.
            await shard.budget.spend(WorkBudget.steps(forRows: count), for: WorkParty("privacy"))
        }
        return findings
    }

    private func read(_ keys: [AggregateKey], _ scope: ErasureScope) async -> ErasureScope.Findings?
    {
        var findings = ErasureScope.Findings()
        let count = shard.options.bounds.page(Self.pageCount)
        for part in keys.sorted(by: { $0.name < $1.name }).chunks(of: count) {
            let found = await replica.read(part) { rows in
                scope.search(part.filter { rows[$0] != nil }, part.compactMap { rows[$0] })
            }
            guard let found else { return nil }
            findings.add(found)
        }
        return findings
    }

    private func keys(in scope: ErasureScope, by index: MentionSearch) async -> Set<AggregateKey> {
        let (group, customers) = (shard.group, scope.customers.sorted())
        var keys = Set(await index.objects(naming: customers.map(\.stem)))
        for customer in customers {
            keys.formUnion(await index.rows(of: customer, owner))
            var cursor: ListCursor?
            repeat {
                let page = await index.payments(
                    of: customer, owner, at: cursor, limit: Self.pageCount)
                keys.formUnion(page.keys)
                cursor = page.next
            } while cursor != nil && !shard.hasEnded
        }
        // A stem does not tell its kind. Those that the customers have led to are known.
        let known = Set(keys.filter { $0.kind != .method }.map(\.name))
        let others = scope.objects.filter { !known.contains(AggregateName($0)) }
        for kind in ErasureScope.kinds where !Mentions.unindexedKinds.contains(kind) {
            keys.formUnion(
                others.map { AggregateKey(group: group, kind: kind, name: AggregateName($0)) })
        }
        for part in scope.objects.sorted().chunks(of: Self.pageCount) {
            keys.formUnion(await index.objects(naming: part))
        }
        for time in Set(others.map(MentionSearch.time)).sorted() {
            keys.formUnion(await index.payments(ofTimes: [time]))
        }
        return keys.union(scope.files.map { .record(RecordID(.file, $0.stem), in: group) })
    }
}

public import Environment
public import Journal
public import Primitives
public import Raft
public import StateStore

// A shard as its users see it: its host, and its typed aggregates, whether they are in memory, in
// the store, or changed and not stored yet.

/// One node's copy of a shard: a member of the group, with the aggregates of its machine.
public struct Replica<Machine: ShardMachine>: Sendable {
    public let host: ShardHost
    @usableFromInline let table: MachineTable<Machine>

    /// Restores the shard from disk: the journal's entries, and the rows up to `stored`.
    ///
    /// - Parameters:
    ///   - configuration: the members at the log's start, or at `stored`.
    ///   - seed: a random value that differs between starts.
    ///   - cleanCountMax: the stored aggregates that stay in memory.
    public init(
        group: GroupID, node: ClusterNode, loop: any NodeLoop, journal: Journal,
        log: RecoveredLog.Group?, configuration: Configuration, store: StateStore,
        stored: AppliedState?, reader: any BlockingWorker, snapshots: SnapshotStorage,
        halt: any NodeHalt, seed: UInt64, cleanCountMax: Int = 16_384
    ) {
        let sealer = group == ClusterNode.metaGroup ? nil : node.sealer
        table = MachineTable(
            group, cleanCountMax: cleanCountMax,
            sealing: sealer.map { RowSealing(group, $0, life: seed) })
        host = ShardHost(
            group: group, node: node, loop: loop, journal: journal, log: log,
            configuration: configuration, table: table, store: store, stored: stored,
            reader: reader, snapshots: snapshots, halt: halt, seed: seed)
    }

    public var group: GroupID { host.group }

    /// An aggregate that was loaded or written in this turn. Loop only.
    public func aggregate(_ key: AggregateKey) -> Machine.Aggregate? {
        host.onLoop { _ in table.aggregates.knows(key) ? table.aggregates[key] : nil }
    }

    /// The same as `fetch` for an aggregate that is in memory; nil outside for others. Loop only.
    @inlinable
    public func resident(_ key: AggregateKey) -> Machine.Aggregate?? {
        host.loop.checkIsolated()
        return table.aggregates.use(key)
    }

    /// Loads one aggregate and returns it. Loop only.
    @inlinable
    public func fetch(_ key: AggregateKey) async -> Machine.Aggregate? {
        // Between the load and the look it can only be evicted if very many others were loaded.
        while true {
            if let found = resident(key) { return found }
            await prefetch([key])
        }
    }

    /// The changed aggregates that wait for the store. Loop only.
    public var unwrittenCount: Int { host.onLoop { _ in table.aggregates.unwrittenCount } }

    /// Sets the number of stored aggregates that stay in memory. Loop only.
    package func keepInMemory(atMost count: Int) {
        host.onLoop { _ in table.aggregates.cleanCountMax = count }
    }

    /// Begins to note the keys that entries change, for the leader of a term. Loop only.
    package func noteChanges(for term: Term) {
        host.loop.checkIsolated()
        table.aggregates.places.noted = []
        table.aggregates.places.notedFor = term
    }

    package func stopNotingChanges(for term: Term) {
        if takeNotedChanges(for: term) != nil { table.aggregates.places.noted = nil }
    }

    package var notedChangeCount: Int {
        host.onLoop { _ in table.aggregates.places.noted?.count ?? 0 }
    }

    /// The keys since the last call; nil when they are unknown, as after a repair.
    package func takeNotedChanges(for term: Term) -> Set<AggregateKey>? {
        host.loop.checkIsolated()
        guard table.aggregates.places.notedFor == term, let keys = table.aggregates.places.noted
        else { return nil }
        table.aggregates.places.noted = []
        return keys
    }

    /// Leaves out the rows that are removed or hidden; nil without any.
    fileprivate func filter(withHidden: Bool = false) async -> Machine.RowFilter? {
        let shows = withHidden ? nil : await Machine.visibility(in: self)
        let removed = host.onLoop { _ in Set(table.aggregates.removedKeys) }
        guard !removed.isEmpty else { return shows }
        return { !removed.contains($0) && shows?($0, $1) != false }
    }

    /// Loads aggregates in one read, ahead of their `fetch`. Loop only.
    public func prefetch(_ keys: [AggregateKey]) async { await host.load(keys) }

    /// A page of `openAggregates` behind an id, and the id for the next page; nil at the end.
    public func openPage(
        _ kind: AggregateKind, after last: String?
    ) async -> (aggregates: [Machine.Aggregate], next: String?) {
        let (store, group) = (host.store, group)
        let shows = await filter()
        let (stored, waiting) = await storedRows(kind) { () throws(StateStoreError) in
            try store.openRows(group: group, kind: kind, after: last)
        }
        let end = stored.count == AggregateQuery.limitMax ? stored.last?.row.key.id : nil
        var found = stored.filter { waiting[$0.row.key] == nil }
        for (key, aggregate) in waiting where key.id > last ?? "" && key.id <= end ?? key.id {
            let row = aggregate.row(key: key)
            if row.isOpen { found.append((aggregate, row)) }
        }
        if let shows { found.removeAll { !shows($0.row.key, $0.aggregate) } }
        return (found.sorted { $0.row.key.name < $1.row.key.name }.map { $0.aggregate }, end)
    }

    /// All aggregates of a kind with unfinished work, sorted by id. Loop only.
    public func openAggregates(_ kind: AggregateKind) async -> [Machine.Aggregate] {
        let (store, group) = (host.store, group)
        let stored = await merged(kind) { () throws(StateStoreError) in
            try Self.pages { last throws(StateStoreError) in
                try store.openRows(group: group, kind: kind, after: last)
            }
        } where: {
            $0.isOpen
        }
        return stored.found.sorted { $0.row.key.name < $1.row.key.name }.map { $0.aggregate }
    }

    /// All aggregates of a kind, sorted by id: for checks. Memory grows with the shard. Loop only.
    public func allAggregates(_ kind: AggregateKind) async -> [Machine.Aggregate] {
        let (store, group) = (host.store, group)
        let stored = await merged(kind) { () throws(StateStoreError) in
            try Self.pages { last throws(StateStoreError) in
                try store.scan(group: group, kind: kind, after: last)
            }
        } where: { _ in
            true
        }
        return stored.found.sorted { $0.row.key.name < $1.row.key.name }.map { $0.aggregate }
    }

    /// All aggregates of a kind, in portions. The reading thread turns stored rows into `Output`,
    /// so that neither the loop nor memory carries a whole shard. An aggregate that changes
    /// meanwhile appears in one of its states.
    public func portions<Output: Sendable>(
        _ kind: AggregateKind,
        _ transform: @escaping @Sendable ([Machine.Aggregate]) -> Output
    ) -> AggregatePortions<Machine, Output> {
        keyedPortions(kind) { _, aggregates in transform(aggregates) }
    }

    /// The same with the aggregates' keys.
    ///
    /// - Parameter withHidden: whether to ignore `ShardMachine.visibility`.
    public func keyedPortions<Output: Sendable>(
        _ kind: AggregateKind, withHidden: Bool = false,
        _ transform: @escaping @Sendable ([AggregateKey], [Machine.Aggregate]) -> Output
    ) -> AggregatePortions<Machine, Output> {
        AggregatePortions(self, kind, withHidden: withHidden, transform)
    }

    /// The next aggregates behind an id, hidden ones too and in no order, as the reading thread
    /// turns them into `Output`. It also gets the id for the next page; nil at the end. Nil when
    /// the node ends. Loop only.
    ///
    /// - Parameter limit: of stored rows, 1 to `AggregateQuery.limitMax`.
    public func page<Output: Sendable>(
        _ kind: AggregateKind, after last: String?, limit: Int = AggregateQuery.limitMax,
        _ transform: @escaping @Sendable ([Machine.Aggregate], _ next: String?) -> Output
    ) async -> Output? {
        await keyedPage(kind, after: last, limit: limit) { transform($1, $2) }
    }

    /// The same with the aggregates' keys.
    public func keyedPage<Output: Sendable>(
        _ kind: AggregateKind, after last: String?, limit: Int = AggregateQuery.limitMax,
        _ transform:
            @escaping @Sendable ([AggregateKey], [Machine.Aggregate], _ next: String?) -> Output
    ) async -> Output? {
        let (store, group, decoder) = (host.store, group, table.decoder)
        return await readAside {
            let (waiting, removed) = (newerStates(of: kind), Set(table.aggregates.removedKeys))
            return {
                let rows = try store.scan(group: group, kind: kind, after: last, limit: limit)
                let end = rows.count == limit ? rows.last?.key.id : nil
                let newer = waiting.filter { key, _ in
                    key.id > last ?? "" && key.id <= end ?? key.id
                }
                let stored = rows.filter { waiting[$0.key] == nil && !removed.contains($0.key) }
                return transform(
                    stored.map(\.key) + newer.keys, try decoder(stored) + newer.values, end)
            }
        }
    }

    /// The next stored portion behind an id; nil at the end.
    fileprivate func portion<Output: Sendable>(
        _ kind: AggregateKind, after last: String?, except told: Set<String>,
        _ transform: @escaping @Sendable ([AggregateKey], [Machine.Aggregate]) -> Output
    ) async -> StoredPortion<Output>? {
        let (store, group, decoder) = (host.store, group, table.decoder)
        return await readAside {
            {
                let rows = try store.scan(group: group, kind: kind, after: last)
                guard let end = rows.last else { return nil }
                let wanted = rows.filter { !told.contains($0.key.id) }
                return StoredPortion(
                    output: transform(wanted.map(\.key), try decoder(wanted)), last: end.key.id,
                    isEnd: rows.count < AggregateQuery.limitMax)
            }
        }
    }

    /// The aggregates of a stored page and those unwritten ones that are `wanted`, each once and
    /// in no order, as the reading thread turns them into `Output`. Nil when the node ends. Loop
    /// only.
    ///
    /// - Parameter wanted: must hold for every newer state of the page's rows.
    @inlinable
    public func list<Output: Sendable>(
        _ query: AggregateQuery, unwritten wanted: @Sendable (Machine.Aggregate) -> Bool,
        _ transform: @escaping @Sendable ([Machine.Aggregate]) -> Output
    ) async -> Output? {
        await list(
            query, newer: { table.aggregates.unwritten(query.kind, where: wanted) }, transform)
    }

    @usableFromInline
    func list<Output: Sendable>(
        _ query: AggregateQuery, newer: @Sendable () -> [AggregateKey: Machine.Aggregate],
        _ transform: @escaping @Sendable ([Machine.Aggregate]) -> Output
    ) async -> Output? {
        let (store, decoder) = (host.store, table.decoder)
        return await readAside {
            let waiting = newer()
            return {
                let stored = try store.list(query).filter { waiting[$0.key] == nil }
                return transform(try decoder(stored) + waiting.values)
            }
        }
    }

    /// The keys whose ids have one of these beginnings, which are of one length. Sorted by id, with
    /// hidden ones, and with some that were just removed. Loop only.
    public func keys(_ kind: AggregateKind, beginning starts: [String]) async -> [AggregateKey] {
        guard let length = starts.first?.utf8.count else { return [] }
        let (store, group) = (host.store, group)
        let keys: [AggregateKey]? = await readAside {
            let waiting = table.aggregates.unwrittenKeys(kind)
            return {
                let wanted = Set(starts)
                var found = Set(waiting.filter { wanted.contains(String($0.id.prefix(length))) })
                for start in starts {
                    // Most beginnings have few rows.
                    var (last, limit) = (String?(start), 4)
                    while let after = last {
                        let rows = try store.scan(
                            group: group, kind: kind, after: after, limit: limit)
                        let own = rows.map(\.key).prefix { $0.id.hasPrefix(start) }
                        found.formUnion(own)
                        last = own.count == limit ? own.last?.id : nil
                        limit = min(2 * limit, AggregateQuery.limitMax)
                    }
                }
                return found.sorted { $0.name < $1.name }
            }
        }
        return keys ?? []
    }

    /// The aggregates that these keys have, as the reading thread turns them into `Output`. Unlike
    /// `fetch` it evicts nothing from memory. Nil when the node ends. Loop only.
    public func read<Output: Sendable>(
        _ keys: [AggregateKey],
        _ transform: @escaping @Sendable ([AggregateKey: Machine.Aggregate]) -> Output
    ) async -> Output? {
        let (store, decoder) = (host.store, table.decoder)
        return await readAside {
            var known: [AggregateKey: Machine.Aggregate] = [:]
            for key in keys where table.aggregates.knows(key) { known[key] = table.aggregates[key] }
            let missing = keys.filter { !table.aggregates.knows($0) }
            return { [known] in
                let rows = try store.load(missing)
                return transform(known.merging(zip(rows.map(\.key), try decoder(rows))) { $1 })
            }
        }
    }

    /// Runs the work that `prepare` makes on the reading thread, until it meets a sound state.
    private func readAside<Output: Sendable>(
        _ prepare: @Sendable () -> @Sendable () throws -> Output?
    ) async -> Output? {
        while true {
            let result = await host.readStored {
                let work = prepare()
                return await host.reader.run(on: host.loop) { Result(catching: work) }
            }
            switch result {
            case .success(let output): return output
            case .failure(let damage as RowDamage): await host.repair("\(damage)")
            case .failure(let error):
                await host.end(unreadable: error)
                return nil
            }
        }
    }

    fileprivate func unwritten(_ kind: AggregateKind) -> [AggregateKey: Machine.Aggregate] {
        host.onLoop { _ in newerStates(of: kind) }
    }

    /// A page of an owner's aggregates, newest first. Loop only.
    public func list(_ query: AggregateQuery) async -> [Machine.Aggregate] {
        let store = host.store
        var page = ListedPage<Machine.Aggregate>(query)
        while let read = page.nextRead {
            let (found, stored) = await merged(query.kind) { () throws(StateStoreError) in
                try store.list(read)
            } where: {
                read.contains($0)
            }
            page.take(found, stored: stored)
        }
        return page.aggregates
    }

    private typealias Stored = (aggregate: Machine.Aggregate, row: AggregateRow)

    /// The stored rows that `read` returns, merged with newer states in memory, in no order; and
    /// those rows themselves.
    private func merged(
        _ kind: AggregateKind,
        _ read: @escaping @Sendable () throws(StateStoreError) -> [AggregateRow],
        where matches: (AggregateRow) -> Bool
    ) async -> (found: [Stored], rows: [AggregateRow]) {
        let shows = await filter()
        let (stored, waiting) = await storedRows(kind, read)
        var found = stored.filter { waiting[$0.row.key] == nil }
        for (key, aggregate) in waiting {
            let row = aggregate.row(key: key)
            if matches(row) { found.append((aggregate, row)) }
        }
        if let shows { found.removeAll { !shows($0.row.key, $0.aggregate) } }
        return (found, stored.map(\.row))
    }

    private func storedRows(
        _ kind: AggregateKind,
        _ read: @escaping @Sendable () throws(StateStoreError) -> [AggregateRow]
    ) async -> ([Stored], [AggregateKey: Machine.Aggregate]) {
        while true {
            let (rows, waiting) = await host.storedRows(read) { newerStates(of: kind) }
            do throws(RowDamage) {
                let aggregates = try table.decode(rows)
                return (zip(aggregates, rows).map { ($0, $1) }, waiting)
            } catch {
                // The next read waits until the state is repaired.
                await host.repair("\(error)")
            }
        }
    }

    /// Of all owners: a row may be stored under another than it has now.
    private func newerStates(of kind: AggregateKind) -> [AggregateKey: Machine.Aggregate] {
        table.aggregates.unwritten(kind)
    }

    /// All rows, page by page; each page starts behind an id.
    private static func pages(
        _ read: (String?) throws(StateStoreError) -> [AggregateRow]
    ) throws(StateStoreError) -> [AggregateRow] {
        var rows: [AggregateRow] = []
        while true {
            let page = try read(rows.last?.key.id)
            rows += page
            if page.count < AggregateQuery.limitMax { return rows }
        }
    }
}

private struct StoredPortion<Output: Sendable>: Sendable {
    let output: Output
    let last: String
    let isEnd: Bool
}

/// See `Replica.portions`. Used by one caller at a time, on the shard's loop.
public struct AggregatePortions<Machine: ShardMachine, Output: Sendable>: Sendable {
    private let replica: Replica<Machine>
    private let kind: AggregateKind
    private let withHidden: Bool
    private var transform: @Sendable ([AggregateKey], [Machine.Aggregate]) -> Output
    /// Aggregates that were not stored yet when the first portion was read: they come first.
    private var told: Set<String>?
    private var last: String?
    private var hasEnded = false

    fileprivate init(
        _ replica: Replica<Machine>, _ kind: AggregateKind, withHidden: Bool,
        _ transform: @escaping @Sendable ([AggregateKey], [Machine.Aggregate]) -> Output
    ) {
        self.replica = replica
        self.kind = kind
        self.withHidden = withHidden
        self.transform = transform
    }

    /// Nil at the end.
    public mutating func next() async -> Output? {
        guard let told else {
            if let shows = await replica.filter(withHidden: withHidden) {
                self.transform = { [all = self.transform] keys, aggregates in
                    let shown = zip(keys, aggregates).filter { shows($0, $1) }
                    return all(shown.map { $0.0 }, shown.map { $0.1 })
                }
            }
            let waiting = replica.unwritten(kind)
            self.told = Set(waiting.keys.map(\.id))
            let sorted = waiting.sorted { $0.key.name < $1.key.name }
            let transform = transform
            return await replica.host.reader.run(on: replica.host.loop) {
                transform(sorted.map(\.key), sorted.map(\.value))
            }
        }
        guard !hasEnded,
            let portion = await replica.portion(kind, after: last, except: told, transform)
        else { return nil }
        last = portion.last
        hasEnded = portion.isEnd
        return portion.output
    }
}

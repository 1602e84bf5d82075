public import Environment
public import Primitives
public import StateStore

/// A shard's changes, sealed on the writing thread and not on the loop.
struct TakenChanges: Sendable {
    let group: GroupID
    let appliedIndex: LogIndex
    let batch: @Sendable () -> StateBatch
}

/// A shard as the state writer sees it. Loop only.
protocol WrittenBack: Sendable {
    var group: GroupID { get }
    /// Sets the observer of the first change after each `takeChanges`, and of present changes.
    func observeChanges(_ observer: @escaping @Sendable () -> Void)
    /// Whether there are applied changes that were not taken.
    var hasChanges: Bool { get }
    /// The aggregates that wait to be written.
    var changedCount: Int { get }
    func takeChanges(after written: LogIndex) -> TakenChanges?
    func changesWritten()
    /// The store has no room for the changes that were taken.
    func changesNotWritten()
    /// The changes that were taken have a row that is too large.
    func changesNotWritten(oversized row: AggregateRow)
    /// The store's disk is full, or has room again.
    func storeHasRoom(_ hasRoom: Bool)
    func expiredRows() -> [(kind: AggregateKind, createdBefore: Int64)]
    func stateIsDurable(through index: LogIndex)
    var clusterVersion: ClusterVersion { get }
    /// Packs the rows that it seals from now on.
    func beginPacking(as form: RowPacking)
    /// `RowSealing.repack` for a page; nil while the shard seals nothing.
    func repack() -> (@Sendable ([AggregateRow]) -> [AggregateRow])?
}

extension ShardHost: WrittenBack {
    nonisolated func observeChanges(_ observer: @escaping @Sendable () -> Void) {
        onLoop { host in
            host.changeObserver = observer
            host.noteChange()
        }
    }

    nonisolated var hasChanges: Bool { onLoop { $0.isChangeNoted } }

    nonisolated var changedCount: Int { onLoop { $0.table.dirtyCount } }

    nonisolated func takeChanges(after written: LogIndex) -> TakenChanges? {
        onLoop { $0.takeBatch(after: written) }
    }

    nonisolated func changesWritten() {
        onLoop { $0.written() }
    }

    nonisolated func changesNotWritten() {
        onLoop { $0.notWritten() }
    }

    nonisolated func changesNotWritten(oversized row: AggregateRow) {
        onLoop { $0.notWritten(oversized: row) }
    }

    nonisolated func storeHasRoom(_ hasRoom: Bool) {
        onLoop { $0.isStoreFull = !hasRoom }
    }

    nonisolated func expiredRows() -> [(kind: AggregateKind, createdBefore: Int64)] {
        onLoop { $0.expired() }
    }

    nonisolated func stateIsDurable(through index: LogIndex) {
        onLoop { $0.compactLog(through: index) }
    }

    nonisolated func beginPacking(as form: RowPacking) {
        onLoop { host in
            let kinds = host.table.rowRules.packedKinds
            host.table.sealing?.packedKinds = kinds
            host.table.sealing?.packing = form
        }
    }

    nonisolated func repack() -> (@Sendable ([AggregateRow]) -> [AggregateRow])? {
        onLoop { host in
            guard host.node.maySeal else { return nil }
            return host.table.sealing?.repack(ofRows: StateStore.pageRowCountMax)
        }
    }
}

/// Writes the shards' changes to the state store, many in one transaction, and lets the journal
/// drop what a synced checkpoint covers.
///
/// Beside a large job, it writes in each `WriteTurn`: small writes delay callers less. At the peak
/// of payments they would cost a tenth more processor time.
///
/// When its disk is full, the store keeps what it has. The shards reject new proposals until a
/// write succeeds, which is tried twice a second; the journal has everything meanwhile.
public actor StateWriter: LoopActor {
    public struct Options: Sendable {
        /// The longest time that a change stays in memory only. The journal has it; this bounds the
        /// replay. A payment changes some eight times within a second, and is written once for
        /// that.
        public var interval: Duration = .seconds(1)
        /// Writes earlier with this many changed aggregates: each list request searches their keys,
        /// and a batch should be written before requests wait for it. Earlier writes would combine
        /// fewer changes of an aggregate.
        public var changedCountMax = 8_192
        /// The pause between two checkpoints, which sync the store and compact the journal.
        public var checkpointInterval: Duration = .seconds(10)
        /// Notified of each checkpoint before the journal drops entries. Loop only.
        public var checkpointed: (@Sendable ([GroupID: LogIndex]) -> Void)?

        public init() {}
    }

    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let store: StateStore
    private let worker: any BlockingWorker
    private let halt: any NodeHalt
    private let budget: WorkBudget
    private let writeTurn: WriteTurn
    private let options: Options
    private var shards: [any WrittenBack] = []
    /// Indexes in `shards` of those that changed, in the order of their changes.
    private var changed: [Int] = []
    /// The time of the oldest change that is not being written.
    private var changedSince: MonotonicInstant
    private var writtenIndexes: [GroupID: LogIndex] = [:]
    /// Indexes of those that may have expired rows.
    private var expiring: Set<Int> = []
    /// Indexes of those whose removal of expired rows goes on in the next turn.
    private var removing: Set<Int> = []
    /// Of all shards.
    private var bundledKinds: Set<AggregateKind> = []
    /// The group whose old rows move next.
    private var moving: GroupID?
    /// The result of the last checkpoint, and the store's transactions up to it.
    private var synced: (covered: [GroupID: LogIndex], transactions: UInt64)?
    private var isWriting = false
    private var isStopped = false
    private var timer: (any LoopTimer)?
    /// There is no work before the next checkpoint.
    private var isResting = false
    private var lastCheckpoint: MonotonicInstant
    private var hasRoom = true
    private var roomObserver: (@Sendable (_ hasRoom: Bool) -> Void)?

    /// The pause between two looks at the number of changes: some ten thousand changes at most.
    private static let lookInterval = Duration.milliseconds(200)
    /// The pause between two attempts while the disk is full.
    static let fullPause = Duration.milliseconds(500)

    public init(
        node: ClusterNode, store: StateStore, worker: any BlockingWorker, halt: any NodeHalt,
        options: Options = Options()
    ) {
        (loop, budget, writeTurn) = (node.loop, node.budget, WriteTurn(of: node.seat.member))
        self.store = store
        self.worker = worker
        self.halt = halt
        self.options = options
        lastCheckpoint = node.loop.now
        changedSince = node.loop.now
    }

    /// Adds a shard; `written` is the index of its stored state.
    public func add(_ shard: ShardHost, written: LogIndex) {
        let place = shards.count
        shards.append(shard)
        if !hasRoom { shard.storeHasRoom(false) }
        writtenIndexes[shard.group] = written
        expiring.insert(place)
        let rules = shard.onLoop { $0.table.rowRules }
        store.setListing(of: shard.group, rules.isListed)
        store.filterKeys(of: rules.filteredKinds)
        bundledKinds.formUnion(rules.bundledKinds)
        if let form = store.layout.packing { shard.beginPacking(as: form) }
        shard.observeChanges { [weak self] in self?.onLoop { $0.noteChange(place) } }
    }

    public func start() {
        scheduleTick()
    }

    /// Sets the observer of a full disk, and of its end, called on the loop.
    public func observeRoom(_ observer: @escaping @Sendable (_ hasRoom: Bool) -> Void) {
        roomObserver = observer
    }

    /// Writes everything back, syncs, and stops.
    public func stop() async {
        isStopped = true
        timer?.cancel()
        while isWriting { await loop.sleep(for: .milliseconds(1)) }
        await write()
        await checkpoint()
    }

    private func noteChange(_ place: Int) {
        if changed.isEmpty { changedSince = loop.now }
        changed.append(place)
        guard isResting, !isStopped else { return }
        timer?.cancel()
        scheduleTick()
    }

    private func scheduleTick() {
        let hasChores =
            store.mayHaveStaleRows || !removing.isEmpty || store.layout.isMoving
            || isBundlingDue || store.hasKeysToScan
        isResting = hasRoom && changed.isEmpty && !hasChores
        let pause =
            if isResting {
                max(.zero, lastCheckpoint + options.checkpointInterval - loop.now)
            } else if !hasRoom {
                Self.fullPause
            } else {
                budget.hasJob ? writeTurn.pause(at: loop.wallTime) : Self.lookInterval
            }
        timer = loop.schedule(after: pause) { [self] in onLoop { $0.tick() } }
    }

    private func tick() {
        isResting = false
        guard !isStopped else { return }
        loop.spawn { await self.turn() }
    }

    private func turn() async {
        if !isStopped { await beginMoving() }
        // `stop` writes the rest; there must never be two writes at once.
        guard !isStopped, !isWriting else { return }
        if isWriteDue || (budget.hasJob && !changed.isEmpty) { await write() }
        if store.mayHaveStaleRows { await removeStaleRows() }
        await moveRows()
        if !isStopped, store.hasKeysToScan { await scanKeys() }
        // `stop` makes the last checkpoint, and the store is closed behind it.
        guard !isStopped else { return }
        if loop.now - lastCheckpoint >= options.checkpointInterval {
            await checkpoint()
        } else {
            await removeExpired()
        }
        if !isStopped { scheduleTick() }
    }

    private var isWriteDue: Bool {
        guard hasRoom else { return true }
        guard !changed.isEmpty else { return false }
        return loop.now - changedSince >= options.interval
            || changed.reduce(0) { $0 + shards[$1].changedCount } >= options.changedCountMax
    }

    private func write() async {
        isWriting = true
        defer { isWriting = false }
        let places = changed.sorted()
        let writers = places.map { shards[$0] }
        changedSince = loop.now
        let taken = writers.compactMap { $0.takeChanges(after: writtenIndexes[$0.group] ?? 0) }
        // A shard that installs a snapshot gave no changes.
        changed.removeAll { !shards[$0].hasChanges }
        // Without changes, the next write finds out.
        guard !taken.isEmpty else { return setRoom(true) }
        let store = store
        let result = await worker.run(on: loop) {
            StoreResult { () throws(StateStoreError) in
                try Self.write(taken.map { $0.batch() }, to: store)
            }
        }
        let takenGroups = Set(taken.map(\.group))
        let written = writers.filter { takenGroups.contains($0.group) }
        switch result {
        case .success(let oversized):
            let stored = takenGroups.subtracting(oversized.keys)
            for changes in taken where stored.contains(changes.group) {
                writtenIndexes[changes.group] = changes.appliedIndex
            }
            expiring.formUnion(places.filter { stored.contains(shards[$0].group) })
            setRoom(true)
            for shard in written {
                if let row = oversized[shard.group] {
                    shard.changesNotWritten(oversized: row)
                } else {
                    shard.changesWritten()
                }
            }
        case .failure(.full):
            setRoom(false)
            for shard in written { shard.changesNotWritten() }
        case .failure(let error):
            halt.halt("state store: \(error)")
        }
    }

    /// Leaves out each batch that has an oversized row, and returns those rows. On the worker.
    private static func write(_ batches: [StateBatch], to store: StateStore)
        throws(StateStoreError) -> [GroupID: AggregateRow]
    {
        var oversized: [GroupID: AggregateRow] = [:]
        for batch in batches {
            let row = batch.rows.first { $0.payload.count > StateStore.rowByteCountMax }
            if let row { oversized[batch.group] = row }
        }
        guard oversized.count < batches.count else { return oversized }
        try store.write(oversized.isEmpty ? batches : batches.filter { oversized[$0.group] == nil })
        try store.writeBack()
        return oversized
    }

    private func setRoom(_ hasRoom: Bool) {
        guard hasRoom != self.hasRoom else { return }
        self.hasRoom = hasRoom
        for shard in shards { shard.storeHasRoom(hasRoom) }
        roomObserver?(hasRoom)
    }

    /// Rows of obsolete generations that one turn removes: some ten milliseconds, a twentieth of
    /// the time between two turns.
    private static let staleCountMax = 1_000

    private func removeStaleRows() async {
        _ = await attempt { store throws(StateStoreError) in
            _ = try store.removeStaleRows(limit: Self.staleCountMax)
            try store.writeBack()
        }
    }

    /// Runs work that can be retried later; nil when the disk is full, or a long read, as that of
    /// a snapshot, is in its way.
    private func attempt<Value: Sendable>(
        _ work: @escaping @Sendable (StateStore) throws(StateStoreError) -> Value
    ) async -> Value? {
        let result = await worker.run(on: loop) { [store] in
            StoreResult { () throws(StateStoreError) in try work(store) }
        }
        switch result {
        case .success(let value): return value
        case .failure(.full), .failure(.busy): break
        case .failure(let error): halt.halt("state store: \(error)")
        }
        return nil
    }

    private var isBundlingDue: Bool {
        store.layout == .compact && !bundledKinds.isEmpty
            && shards.first?.clusterVersion.supports(.leanPayments) == true
    }

    /// Takes the store to its next layout, once every node reads that.
    private func beginMoving() async {
        if store.layout == .wide, shards.first?.clusterVersion.supports(.compactRows) == true {
            _ = await attempt { store throws(StateStoreError) in try store.beginMoving() }
        } else if isBundlingDue {
            _ = await attempt { [bundledKinds] store throws(StateStoreError) in
                try store.beginBundling(bundledKinds)
            }
        } else {
            return
        }
        guard let form = store.layout.packing else { return }
        for shard in shards { shard.beginPacking(as: form) }
    }

    /// Keys that one turn reads for the store's filter: 20,000 a second, in some ten milliseconds.
    private static let scannedCountMax = 4_000

    private func scanKeys() async {
        _ = await attempt { store throws(StateStoreError) in
            try store.scanKeys(limit: Self.scannedCountMax)
        }
    }

    /// Pages of old rows that one turn moves: up to 10,000 rows a second.
    private static let movedPageCountMax = 4

    /// Changes go first, but one page moves in every turn.
    private func moveRows() async {
        for _ in 0..<Self.movedPageCountMax {
            guard store.layout.isMoving, hasRoom, !isStopped else { return }
            let group = moving
            let repack = shards.first { $0.group == group }?.repack()
            let next: GroupID?? = await attempt { store throws(StateStoreError) -> GroupID? in
                let next = try store.moveRows(of: group) { repack?($0) ?? $0 }
                try store.writeBack()
                return next
            }
            guard let next else { return }
            moving = next
            if isWriteDue { return }
        }
    }

    /// Expired rows of a kind that one turn removes, each from a page of its own at worst: about
    /// 10,000 a second, more than a shard makes.
    private static let expiredCountMax = 2_000
    /// Unlisted rows that one turn looks at: a day of a thousand keys a second in half an hour.
    private static let sweptCountMax = 10_000

    private func removeExpired() async {
        let places = removing.sorted()
        removing = []
        let expired = places.flatMap { place in
            let group = shards[place].group
            return shards[place].expiredRows().map {
                ExpiredRows(group: group, kind: $0.kind, createdBefore: $0.createdBefore)
            }
        }
        guard !expired.isEmpty else { return }
        let ended = await attempt { store throws(StateStoreError) in
            let counts = try store.removeExpired(expired, limit: Self.expiredCountMax)
            let swept = try store.sweepExpired(expired, limit: Self.sweptCountMax)
            try store.writeBack()
            return zip(counts, swept).map { $0 < Self.expiredCountMax && $1 }
        }
        guard let ended else { return expiring.formUnion(places) }
        let unfinished = Set(zip(expired, ended).filter { !$1 }.map(\.0.group))
        removing.formUnion(places.filter { unfinished.contains(shards[$0].group) })
    }

    private func checkpoint() async {
        lastCheckpoint = loop.now
        // Without writes, the time by which rows expire does not advance.
        removing.formUnion(expiring)
        expiring = []
        let wasStopped = isStopped
        await removeExpired()
        guard isStopped == wasStopped else { return }
        if isStopped || synced?.transactions != store.counts.transactions {
            // After a failure the journal is kept, and the next checkpoint covers more.
            synced = await attempt { store throws(StateStoreError) in
                let count = store.counts.transactions
                return (covered: try store.checkpoint(), transactions: count)
            }
        }
        guard let covered = synced?.covered else { return }
        options.checkpointed?(covered)
        for shard in shards {
            if let index = covered[shard.group] { shard.stateIsDurable(through: index) }
        }
    }
}

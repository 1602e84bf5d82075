import Archive
import Clearing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import StateStore
import Topology

/// Returns a restored shard to service, for one term. No payment's actor runs while it is closed.
///
///     take over   the original is silent ─▶ its later log is replayed
///     adopt       the records of acquirers and processors, and the banks' payouts
///     open        the original is shut out ─▶ the window of doubt, traces jump ─▶ the work begins
actor Adopter: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    let shard: ShardGateway
    nonisolated let replica: Replica<GatewayMachine>
    private let directory: ShardDirectory
    private let exchange: ExchangeParts?
    private let archiver: Archiver?
    /// Those with an account, or with events.
    private(set) var merchants: [MerchantID] = []
    /// `LaterLogReader.attempts`.
    private(set) var laterAttempts: [String: [(merchant: MerchantID, trace: AcquirerTrace)]] = [:]
    /// Nil until this term has read the later log.
    var named: NamedPayments?
    private(set) var tally: ReplayTally?
    /// Whether the later log was replayed to its end.
    private var isWhole = false
    private var takeover: BackupAnswer?
    private var lane = Mailbox()

    /// The held orders of one answer; each also gets a break.
    private static let namedCountMax = 1000

    init(_ shard: ShardGateway, exchange: ExchangeParts?, archiver: Archiver?) {
        (directory, self.exchange) = (shard.place.directory, exchange)
        self.shard = shard
        self.archiver = archiver
        replica = shard.replica
        loop = shard.loop
    }

    func answer(_ ask: BackupAsk) async throws -> BackupAnswer {
        if lane.tryEnter() != .entered { await loop.suspend { lane.wait($0) } }
        defer { lane.leave() }
        if ask == .withdraw, let restoration = await replica.restoration() {
            guard restoration.openedAt == nil else { throw ArchiveError.alreadyOpen }
            try await Succession(shard, archiver, restoration).withdraw()
            return .done(count: 0, conflicts: [])
        }
        // A new leader needs the later log too.
        if named == nil, ask != .takeOver, ask != .checkOriginal,
            let restoration = await replica.restoration(), restoration.phase == .adopting
        {
            _ = try await takeOver(restoration)
        }
        if case .claim(let records, let listed) = ask { return try await claims(records, listed) }
        guard let restoration = await replica.restoration(), restoration.openedAt == nil else {
            return .done(count: 0, conflicts: [])
        }
        switch (ask, restoration.phase) {
        case (.checkOriginal, _):
            _ = try await Succession(shard, archiver, restoration).silentHistories()
            try await checkLayout(since: restoration.stamp)
        case (.takeOver, _): return pollTakeover(restoration)
        case (.summary, .adopting): return await summary(since: restoration.stamp)
        case (.adopt(let records, let payouts), .adopting):
            return try await adopt(records.map { HostRecord($0) }, payouts)
        case (.adoptNamed(let records), .adopting): return try await adopt(records, [])
        case (.keepSTANs(let link, let sent), .adopting):
            guard shard.host.clusterVersion.supports(.acquirerIdentities) else { break }
            shard.traces.use { traces in
                for one in sent { traces.terminals.keep(one.stans, of: one.terminal, at: link) }
            }
            try await shard.commit([])
        case (.adoptListed(let records), .adopting): return try await adopt(listed: records)
        case (.shutOut, .adopting): try await Succession(shard, archiver, restoration).shutOut()
        case (.open, .adopting): try await open(restoration, covered: [])
        case (.openCovered(let sources), .adopting): try await open(restoration, covered: sources)
        default: throw ArchiveError("the cluster is closed until sunny reconcile --adopt has run")
        }
        return .done(count: 0, conflicts: [])
    }

    private func open(_ restoration: Restoration, covered: [String]) async throws {
        let succession = Succession(shard, archiver, restoration)
        try await succession.shutOut()
        try await cancelUnsent()
        try await HeldOrders(shard: shard, covered: Set(covered)).hold()
        let replayed = await replica.replayPosition()?.stamp
        let now = shard.clock.nextStamp()
        let jump = try await WindowOpening(shard: shard).begin(
            from: replayed ?? restoration.stamp, until: now, covered: Set(covered),
            archivedFirst: isWhole ? succession.linksArchivedFirst() : [],
            clusterCount: succession.silentHistories().count)
        try await MerchantNotices(shard: shard)
            .tell(of: restoration, from: replayed ?? restoration.stamp, until: now)
        var opened = restoration
        opened.phase = .open(since: now)
        try await shard.commit([jump, .backup(.restoration(opened))])
        await shard.begin()
    }

    func readMerchants() async {
        guard merchants.isEmpty else { return }
        merchants = await AdoptionClerk(shard).merchants()
    }

    private func summary(since moment: Timestamp) async -> BackupAnswer {
        let held = await HeldOrders(shard: shard).breaks().map { "\($0.id): \($0.detail)" }
        let rest = held.count - Self.namedCountMax
        return .replayed(
            payments: tally?.paymentCount ?? 0, payouts: tally?.payoutCount ?? 0,
            through: await replica.replayPosition()?.stamp ?? moment,
            held: held.prefix(Self.namedCountMax)
                + (rest > 0 ? ["\(rest) more in shard \(replica.group.rawValue)"] : []))
    }

    private func pollTakeover(_ restoration: Restoration) -> BackupAnswer {
        let working = BackupAnswer.working(byteCount: 0)
        guard let answer = takeover else {
            takeover = working
            loop.spawn {
                do { takeover = try await takeOver(restoration) } catch {
                    takeover = .failed("\(error)")
                }
            }
            return working
        }
        if answer != working { takeover = nil }
        return answer
    }

    /// The references and logs of a shard that this cluster lacks would be lost.
    private func checkLayout(since time: Timestamp) async throws {
        guard replica.group == GroupID(0), let archiver else { return }
        let count = try await archiver.shared.run { try LayoutShelf($0).shardCount(since: time) }
        guard count <= directory.count else {
            throw ArchiveError(
                "the original has split into \(count) shards since this copy was restored; "
                    + "restore it again")
        }
    }

    /// The logs in which the original had this shard's merchants before the split, oldest first.
    private func ancestors(_ own: Restoration, _ archiver: Archiver) async throws -> [LaterLog] {
        let topology = archiver.node.confirmedTopology
        var (logs, group, origin) = ([LaterLog](), replica.group, own)
        while origin.index == 0, let split = topology.slots.origin(of: group),
            !topology.changesJurisdiction(split)
        {
            group = split.parent
            guard
                case .restoration(let found?)? = await directory.shard(group)?.ask(
                    BackupAsk.restoration, deadline: loop.now + .seconds(10))
            else { throw ArchiveError("shard \(group.rawValue) does not answer") }
            origin = found
            logs.insert(
                contentsOf: try await archiver.run(of: group) {
                    try LaterLog.all(after: found, in: $0)
                },
                at: 0)
        }
        return logs
    }

    private func takeOver(_ restoration: Restoration) async throws -> BackupAnswer {
        let histories = try await Succession(shard, archiver, restoration).begin()
        var (logs, conflicts) = ([LaterLog](), [String]())
        if let archiver { logs = try await ancestors(restoration, archiver) }
        let eraCount = Dictionary(grouping: logs, by: \.group).values.map { $0.count - 1 }.max()
        if let archiver, !histories.isEmpty {
            if try await archiver.run({ try $0.head(of: restoration.history) }) == nil {
                conflicts.append(
                    "backup.destination lacks the original's log of shard "
                        + "\(replica.group.rawValue): its later revocations and erasures are lost")
            }
            logs += histories.map { LaterLog(replica.group, $0, after: restoration) }
        }
        let reader = try await LaterLogReader(shard, restoration, of: logs, archiver)
        let (count, dropped) = (reader.changeCount, reader.dropped)
        conflicts += reader.conflicts
        (named, laterAttempts) = (reader.named, reader.attempts)
        (tally, isWhole) = (reader.replay?.tally, reader.replay != nil && conflicts.isEmpty)
        if restoration.phase == .restored {
            var next = restoration
            next.phase = .adopting
            // A later copy finds its fork by this position.
            let end = reader.replay.map { [ShardEvent.backup(.replay($0.position))] } ?? []
            try await shard.commit(
                end + [
                    .idRangesSkipped(eras: max(1, histories.count, eraCount ?? 0), traces: 0),
                    .backup(.restoration(next)),
                ])
        }
        merchants = []
        guard case .done(_, let more) = try await adopt([], try await readFolders()) else {
            throw ArchiveError.leaderChanged
        }
        guard replica.host.clusterVersion.supports(.risingShares) else {
            return .done(count: UInt64(count), conflicts: conflicts + more)
        }
        var restored: [AggregateKey: GatewayAggregate] = [:]
        for key in dropped.keys { restored[key] = await replica.fetch(key) }
        return .tookOver(
            count: UInt64(count), conflicts: conflicts + more,
            dropped: dropped.lines(against: restored))
    }

    /// Sets the test clock, and returns the orders that lie or are recorded in the banks' folders:
    /// no journal has the first, and a real bank has no journal.
    private func readFolders() async throws -> [BankOrder] {
        guard let exchange else { return [] }
        var orders: [BankOrder] = []
        for source in shard.options.sources {
            let (lead, lines) = try await exchange.run { files -> (Int64?, [ClearingLine]) in
                func read(_ path: String) throws -> [String] {
                    guard try files.revision(of: path) != nil else { return [] }
                    return TextDecoder.lenientText(try files.read(path, at: 0, count: 4096))
                        .split(whereSeparator: \.isNewline).map(String.init)
                }
                let paths = try [source.folder.outgoing, source.folder.sent].flatMap { folder in
                    try files.list(folder).filter {
                        $0.hasPrefix(PayoutKind.prefix) && $0.hasSuffix(".csv")
                    }.map { "\(folder)/\($0)" }
                }
                let leads = try [source.folder.clock, source.folder.nextClock].flatMap(read)
                return (
                    leads.compactMap { Int64($0) }.max(),
                    try paths.flatMap(read).compactMap { try? ClearingLine(text: $0) }
                )
            }.get()
            if let lead, !source.isLive {
                _ = await shard.setTestClock(lead: min(lead, ClearingFolder.clockLeadMax))
            }
            orders += lines.map { BankOrder(bank: source.name, line: $0) }
        }
        return orders
    }
}

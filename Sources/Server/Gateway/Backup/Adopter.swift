import Archive
import Clearing
import Cluster
import Environment
import Payments
import Primitives
import StateStore

/// Takes a restored shard back to work, for one term. No payment's actor runs while it is closed.
///
///     take over   the original is silent ─▶ fence it ─▶ its later revocations and erasures
///     adopt       the records of acquirers and processors, and the banks' payouts
///     open        traces jump ─▶ the open work begins
actor Adopter: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    let shard: ShardGateway
    nonisolated let replica: Replica<GatewayMachine>
    private let archiver: Archiver?
    /// Those with an account, or with events.
    private(set) var merchants: [MerchantID] = []
    /// The attempts of the original's later log that have an assigned terminal, by their link and
    /// name: a merchant number may be that of several merchants.
    private(set) var laterAttempts: [String: [(merchant: MerchantID, trace: AcquirerTrace)]] = [:]
    private var takeover: BackupAnswer?
    private var lane = Mailbox()

    /// Beyond the messages that leave no record at an acquirer, such as verifications of cards.
    private static let traceJump: UInt64 = 10_000_000

    init(_ shard: ShardGateway, archiver: Archiver?) {
        self.shard = shard
        self.archiver = archiver
        replica = shard.replica
        loop = shard.loop
    }

    func answer(_ ask: BackupAsk) async throws -> BackupAnswer {
        if lane.tryEnter() != .entered { await loop.suspend { lane.wait($0) } }
        defer { lane.leave() }
        guard var restoration = await replica.restoration(), restoration.openedAt == nil else {
            return .done(count: 0, conflicts: [])
        }
        switch (ask, restoration.phase) {
        case (.checkOriginal, _): _ = try await silentHistories(restoration)
        case (.takeOver, _): return pollTakeover(restoration)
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
        case (.open, .adopting):
            restoration.phase = .open(since: shard.clock.nextStamp())
            try await shard.commit([
                .idRangesSkipped(eras: 0, traces: Self.traceJump),
                .backup(.restoration(restoration)),
            ])
            await shard.begin()
        default: throw ArchiveError("the cluster is closed until sunny reconcile --adopt has run")
        }
        return .done(count: 0, conflicts: [])
    }

    func readMerchants() async {
        guard merchants.isEmpty else { return }
        var found = Set(await replica.feedOwners().map(\.merchant))
        for case .record(.account(let account)) in await replica.allAggregates(.account) {
            found.insert(account.id)
        }
        merchants = found.sorted()
    }

    private func pollTakeover(_ restoration: Restoration) -> BackupAnswer {
        let working = BackupAnswer.working(byteCount: 0)
        guard let answer = takeover else {
            takeover = working
            _ = Task {
                do { takeover = try await takeOver(restoration) } catch {
                    takeover = .failed("\(error)")
                }
            }
            return working
        }
        if answer != working { takeover = nil }
        return answer
    }

    /// The original's history, and those of earlier copies that have succeeded it.
    private func silentHistories(_ restoration: Restoration) async throws -> [String] {
        guard !restoration.history.isEmpty else { return [] }
        guard let archiver else {
            throw ArchiveError("the original has an archive: name it under backup.destination")
        }
        let own = await replica.catalog().history
        var histories: [String] = []
        var next: String? = restoration.history
        while let history = next, history != own, !histories.contains(history) {
            let head = try await archiver.run { try $0.head(of: history) }
            if let head, shard.clock.nextStamp() < head.silentFrom {
                throw ArchiveError("the original still runs: it has just written to the archive")
            }
            histories.append(history)
            next = try await archiver.run { try $0.successor(of: history) }
        }
        return histories
    }

    private func takeOver(_ restoration: Restoration) async throws -> BackupAnswer {
        let histories = try await silentHistories(restoration)
        var (count, conflicts) = (0, [String]())
        var dropped = DroppedSettings(of: replica.group)
        laterAttempts = [:]
        if let archiver, let last = histories.last {
            if await replica.catalog().history.isEmpty {
                try await Archiver.beginHistory(of: shard)
            }
            let own = await replica.catalog().history
            try await archiver.run { try $0.write(successor: own, of: last) }
            if try await archiver.run({ try $0.head(of: restoration.history) }) == nil {
                conflicts.append(
                    "backup.destination lacks the original's log of shard "
                        + "\(replica.group.rawValue): its later revocations and erasures are lost")
            }
            for history in histories {
                // The log of a copy begins behind its restored state.
                let start = history == restoration.history ? restoration.index : 1
                if try await !carry(history, after: start, archiver, &count, &dropped) {
                    conflicts.append(
                        "the archived log has a gap: revocations and erasures in it are lost")
                }
            }
        }
        if restoration.phase == .restored {
            var next = restoration
            next.phase = .adopting
            try await shard.commit([
                .idRangesSkipped(eras: max(1, histories.count), traces: 0),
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

    /// False when a part of the log is missing.
    private func carry(
        _ history: String, after start: LogIndex, _ archiver: Archiver, _ count: inout Int,
        _ dropped: inout DroppedSettings
    ) async throws -> Bool {
        var (index, isWhole) = (start, true)
        let end = try await archiver.run { try $0.head(of: history)?.index ?? 0 }
        for segment in try await archiver.run(
            isLong: true, { try $0.segments(of: history, after: start) })
        {
            if segment.indexes.lowerBound > index + 1 { isWhole = false }
            let events = try await archiver.run(isLong: true) { [index] archive in
                try archive.commands(in: segment, after: index).flatMap {
                    try ShardEntry(encoded: $0.payload).events
                }
            }
            dropped.note(events)
            for case .payment(let scope, _, let facts) in events {
                for case .attemptStarted(let start) in facts where start.trace.assigned != nil {
                    let key = "\(start.trace.link) \(MessageName(start.trace).key)"
                    laterAttempts[key, default: []].append((scope.merchant, start.trace))
                    // An adopted attempt without a reference must not get this one's.
                    shard.traces.use { $0.next = max($0.next, start.trace.sequence + 1) }
                }
            }
            for event in events where event.outlivesRestore {
                var facts = [event.carried]
                if case .erased(let rows) = event { facts += await shard.screener.forgetting(rows) }
                try await shard.commit(facts)
                count += 1
            }
            index = max(index, segment.indexes.upperBound)
        }
        return isWhole && index >= end
    }

    /// Sets the test clock, and returns the orders that lie or are recorded in the banks' folders:
    /// no journal has the first, and a real bank has no journal.
    private func readFolders() async throws -> [BankOrder] {
        guard let exchange = shard.exchange else { return [] }
        var orders: [BankOrder] = []
        for source in shard.options.sources {
            let (lead, lines) = try await exchange.run { files -> (Int64?, [ClearingLine]) in
                func read(_ path: String) throws -> [String] {
                    guard try files.revision(of: path) != nil else { return [] }
                    return String(decoding: try files.read(path, at: 0, count: 4096), as: UTF8.self)
                        .split(whereSeparator: \.isNewline).map(String.init)
                }
                let paths = try [source.folder.outgoing, source.folder.sent].flatMap { folder in
                    try files.list(folder).filter {
                        $0.hasPrefix(PayoutKind.prefix) && $0.hasSuffix(".csv")
                    }.map { "\(folder)/\($0)" }
                }
                return (
                    try read(source.folder.clock).first.flatMap { Int64($0) },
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

extension ShardEvent {
    /// Whether a restore must not undo it.
    var outlivesRestore: Bool {
        switch self {
        case .erased: true
        case .recordChanged(let record, _): record.header.outlivesRestore || record.isDeleted
        default: false
        }
    }

    fileprivate var carried: ShardEvent {
        if case .recordChanged(let record, _) = self { .recordCarried(record) } else { self }
    }
}

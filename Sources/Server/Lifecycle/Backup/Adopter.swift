package import Archive
import Clearing
import Cluster
import Environment
package import Gateway
import Payments
package import Primitives
import StateStore
import Topology

/// Returns a restored shard to service, for one term. No payment's actor runs while it is closed.
///
///     take over   the original is silent ─▶ its later revocations and erasures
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
    /// The attempts of the original's later log that have an assigned terminal, by their link and
    /// name: a merchant number may be that of several merchants.
    private(set) var laterAttempts: [String: [(merchant: MerchantID, trace: AcquirerTrace)]] = [:]
    /// Nil until this term has read the later log.
    var named: NamedPayments?
    private var takeover: BackupAnswer?
    private var lane = Mailbox()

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
        try await Succession(shard, archiver, restoration).shutOut()
        try await cancelUnsent()
        let now = shard.clock.nextStamp()
        let jump = try await WindowOpening(shard: shard, exchange: exchange).begin(
            from: restoration.stamp, until: now, covered: Set(covered), archivedFirst: [])
        var opened = restoration
        opened.phase = .open(since: now)
        try await shard.commit([jump, .backup(.restoration(opened))])
        await shard.begin()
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
        var (count, conflicts) = (0, [String]())
        var dropped = DroppedSettings(of: replica.group, slots: shard.slots)
        var payments = NamedPayments()
        laterAttempts = [:]
        var logs: [LaterLog] = []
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
        for log in logs {
            guard let archiver, try await !carry(log, archiver, &count, &dropped, &payments) else {
                continue
            }
            conflicts.append("the archived log has a gap: revocations and erasures in it are lost")
        }
        named = payments
        if restoration.phase == .restored {
            var next = restoration
            next.phase = .adopting
            try await shard.commit([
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

    /// False when a part of the log is missing.
    private func carry(
        _ log: LaterLog, _ archiver: Archiver, _ count: inout Int,
        _ dropped: inout DroppedSettings, _ payments: inout NamedPayments
    ) async throws -> Bool {
        let (group, history, start) = (log.group, log.history, log.start)
        var (index, isWhole) = (start, true)
        let end = try await archiver.run(of: group) { try $0.head(of: history)?.index ?? 0 }
        for segment in try await archiver.run(
            of: group, isLong: true, { try $0.segments(of: history, after: start) })
        {
            if segment.indexes.lowerBound > index + 1 { isWhole = false }
            let entries = try await archiver.run(of: group, isLong: true) { [index] archive in
                try archive.commands(in: segment, after: index).map {
                    try ShardEntry(encoded: $0.payload).events
                }
            }
            for entry in entries { payments.note(entry, in: shard) }
            let events = Array(entries.joined())
            dropped.note(events)
            for case .payment(let scope, _, let facts) in events {
                for case .attemptStarted(let start) in facts where start.trace.assigned != nil {
                    let key = "\(start.trace.link) \(MessageName(start.trace).key)"
                    if shard.serves(scope.merchant.stem.slot) {
                        laterAttempts[key, default: []].append((scope.merchant, start.trace))
                    }
                    // An adopted attempt without a reference must not get this one's.
                    shard.traces.use { $0.next = max($0.next, start.trace.sequence + 1) }
                }
            }
            for event in events where event.outlivesRestore {
                guard await isOwn(event, of: log) else { continue }
                var facts = [await carried(event)]
                if case .erased(let rows) = event { facts += await shard.screener.forgetting(rows) }
                try await shard.commit(facts)
                count += 1
            }
            index = max(index, segment.indexes.upperBound)
        }
        return isWhole && index >= end
    }

    /// The restore has lost the entries of operators' bookings, so they are due again. A line that
    /// has not been read yet may fit its payment this time: its booking waits for it to break.
    private func carried(_ event: ShardEvent) async -> ShardEvent {
        if case .recordChanged(let record, _) = event { return .recordCarried(record) }
        guard case .stored(let rows) = event else { return event }
        var carried: [ClearingBreak] = []
        var spared: [IdentifierStem] = []
        for case .break(var found) in rows where found.booking != nil {
            let known = await replica.clearingBreak(found.id)
            // It follows from a capture's failure, which is lost too, and has to come again.
            if known == nil, let own = found.booking?.adjustment, own.from == .acquirerReceivable {
                if let stem = own.undone { spared.append(stem) }
                continue
            }
            let isDue = !found.isOfLine || known != nil && known?.booking?.isDue != false
            found.booking?.isDue = isDue
            carried.append(found)
        }
        carried.removeAll { found in spared.contains { $0 == found.booking?.adjustment.stem } }
        return .stored(carried.map(MoneyRow.break))
    }

    private func isOwn(_ event: ShardEvent, of log: LaterLog) async -> Bool {
        if case .recordChanged(let record, _) = event {
            return shard.holds(record.merchant.stem.slot)
        }
        if case .stored(let rows) = event {
            // The break of a line stays in the shard that has read the line.
            return rows.filter(\.hasBooking).allSatisfy {
                RowFate($0).slot.map(shard.holds) ?? (log.group == replica.group)
            }
        }
        if case .opaque(let rows) = event {
            return rows.compactMap { RetentionRows.fate(of: $0).slot }.allSatisfy(shard.holds)
        }
        guard case .erased(let rows) = event, log.group != replica.group else { return true }
        for row in rows where await replica.fetch(row.key(in: replica.group)) != nil { return true }
        return false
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

/// A part of an archived log that follows a restored moment.
package struct LaterLog: Sendable {
    package let group: GroupID
    package let history: String
    /// The entry before it.
    package let start: LogIndex

    init(_ group: GroupID, _ history: String, after restoration: Restoration) {
        (self.group, self.history) = (group, history)
        // The log of a copy begins behind its restored state, and no first entry is a command.
        start = history == restoration.history ? max(1, restoration.index) : 1
    }

    /// Of the original, and of the copies that have succeeded it. Blocks.
    package static func all(after restoration: Restoration, in archive: ShardArchive) throws
        -> [LaterLog]
    {
        var (logs, next) = ([LaterLog](), Optional(restoration.history))
        while let history = next, !history.isEmpty, !logs.contains(where: { $0.history == history })
        {
            logs.append(LaterLog(archive.group, history, after: restoration))
            next = try archive.successor(of: history)
        }
        return logs
    }
}

extension ShardEvent {
    /// Whether a restore must not undo it.
    package var outlivesRestore: Bool {
        switch self {
        case .erased: true
        case .opaque(let rows): rows.contains(where: RetentionRows.outlivesRestore)
        case .recordChanged(let record, _): record.outlivesRestore
        case .stored(let rows): rows.contains(where: \.hasBooking)
        default: false
        }
    }
}

extension MoneyRow {
    fileprivate var hasBooking: Bool {
        if case .break(let found) = self { found.booking != nil } else { false }
    }
}

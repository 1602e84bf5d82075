import Archive
import Cluster
import Environment
import Gateway
import Primitives
import StateStore

// A shard's part in a backup.
//
//   prepare ─▶ a base copy, unless the last one is recent ─▶ a stamp
//   finish at the greatest stamp of all shards ─▶ log ─▶ all is there ─▶ manifest ─▶ record
//   ─▶ expired objects go

extension Archiver {
    struct Job {
        enum Phase {
            case working
            case prepared(BaseCopy, expires: Timestamp)
            case done
            case failed(String)
            case interrupted
        }

        let id: String
        var phase = Phase.working
        var byteCount: UInt64 = 0
        var firstIndex: LogIndex = 0
    }

    /// A restore replays at most a week of log, in milliseconds.
    private static let baseAgeMax: Int64 = 7 * 86_400_000
    /// Entries that are replayed in seconds, and so are no reason for a base copy.
    private static let entryCountMin: UInt64 = 100_000

    func answer(_ ask: BackupAsk, _ gateway: ShardGateway) async throws -> BackupAnswer {
        switch isExempt ? nil : ask {
        case .lastBackup?: .stamp(try await lastBackup(gateway))
        case .prepare(let id, let keep, let isFull)?:
            await prepare(id, keep: keep, isFull: isFull, gateway)
        case .finish(let id, let stamp, let count)?:
            await finish(id, at: stamp, among: count ?? replica.host.shardCount, gateway)
        default: .done(count: 0, conflicts: [])
        }
    }

    private func lastBackup(_ gateway: ShardGateway) async throws -> Timestamp {
        let (head, catalog) = (try await ship(gateway), await replica.catalog())
        guard let base = catalog.base, base.index >= head.wholeAfter,
            let last = catalog.backups.last, last.expires > head.stamp,
            try await run({ try $0.hasManifest(last.id) })
        else { return Timestamp(milliseconds: 0) }
        return last.stamp
    }

    /// Fails unless this node finds the head that the leader has just written: with a folder on
    /// each machine, no place would have a whole backup.
    func checkShared(since time: Timestamp) async throws {
        guard !isExempt else { return }
        guard await replica.host.readBarrier() else { throw ArchiveError.leaderChanged }
        let history = await replica.catalog().history
        guard let head = try await run({ try $0.head(of: history) }), head.stamp >= time else {
            throw ArchiveError(
                "\(node.seat.name) and the leader of shard \(replica.group.rawValue) "
                    + "do not share backup.destination")
        }
    }

    private func prepare(_ id: String, keep: Int64?, isFull: Bool, _ gateway: ShardGateway) async
        -> BackupAnswer
    {
        guard keep ?? 0 <= parts.retention else {
            return .failed("keys are kept for vault.backup_days, and no backup longer")
        }
        if job?.id != id {
            if case .working? = job?.phase { return .failed("another backup is being made") }
            job = Job(id: id)
            work(gateway) { try await $0.findBase(id, keep: keep, isFull: isFull, $1) }
        }
        return await answer(gateway)
    }

    private func finish(
        _ id: String, at stamp: Timestamp, among count: Int, _ gateway: ShardGateway
    ) async -> BackupAnswer {
        guard job?.id == id else {
            return interrupted("it got another leader, or began another backup")
        }
        if case .prepared(let base, let expires)? = job?.phase {
            let record = BackupRecord(
                id: id, stamp: stamp, expires: expires, oldestKey: base.oldestKey,
                newestKey: Int(parts.keysInUse().upperBound))
            work(gateway) { try await $0.complete(record, base, among: count, $1) }
        }
        return await answer(gateway)
    }

    private func answer(_ gateway: ShardGateway) async -> BackupAnswer {
        switch job!.phase {
        case .working: .working(byteCount: job!.byteCount)
        case .prepared: .stamp(gateway.clock.nextStamp())
        case .done: .done(count: job!.byteCount, conflicts: [])
        case .failed(let reason): .failed(reason)
        case .interrupted: interrupted("\(ArchiveError.leaderChanged)")
        }
    }

    private func interrupted(_ reason: String) -> BackupAnswer {
        node.version.supports(.backupInterruptions) ? .interrupted(reason) : .failed(reason)
    }

    private func work(
        _ gateway: ShardGateway,
        _ step: @escaping @Sendable (isolated Archiver, ShardGateway) async throws -> Job.Phase
    ) {
        job?.phase = .working
        loop.spawn {
            let phase: Job.Phase
            do {
                let mark = try beginWork("backup", gateway)
                defer { mark.end() }
                phase = try await step(self, gateway)
            } catch {
                // A split replaces the gateway within its term.
                while gateway.hasEnded, replica.host.servingTerm == gateway.term {
                    if let next = current, !next.hasEnded { return work(next, step) }
                    await loop.sleep(for: MerchantShard.pause)
                }
                phase =
                    error as? ArchiveError == .leaderChanged ? .interrupted : .failed("\(error)")
            }
            job?.phase = phase
        }
    }

    private func findBase(_ id: String, keep: Int64?, isFull: Bool, _ gateway: ShardGateway)
        async throws -> Job.Phase
    {
        let head = try await ship(gateway)
        job?.firstIndex = head.index
        let catalog = await replica.catalog()
        let start = max(catalog.base?.index ?? 0, head.wholeAfter)
        let hole = try await run(isLong: true) {
            try $0.coverage(of: catalog.history).firstMissing(after: start, through: head.index)
        }
        // A new base copy is of the stored state, which may be older than the hole.
        if let hole { try await ship(gateway, from: hole) }
        let expires = head.stamp.advanced(byMilliseconds: keep ?? parts.retention)
        let needed = head.stamp.advanced(
            byMilliseconds: keep ?? parts.retention - min(Self.baseAgeMax, parts.retention / 2))
        if !isFull, hole == nil, let last = catalog.base, last.expires >= needed,
            last.index >= head.wholeAfter,
            head.index < last.index + max(Self.entryCountMin, last.rowCount / 2),
            try await run(isLong: true, { try $0.hasAllParts(of: last) })
        {
            return .prepared(last, expires: min(expires, last.expires))
        }
        let base = BaseCopy(
            name: "\(id)-\(gateway.term)", expires: expires,
            oldestKey: Int(parts.keysInUse().lowerBound))
        return .prepared(try await copy(base), expires: expires)
    }

    /// The rows go to this disk first: their transaction holds up the store's checkpoints, and must
    /// not wait for a bucket.
    private func copy(_ empty: BaseCopy) async throws -> BaseCopy {
        let spool = Spool(parts: parts, group: replica.group)
        do {
            let base = try await run(isLong: true) { _ in try spool.fill(empty) }
            for number in 0..<base.partCount {
                let byteCount = try await run(isLong: true) { archive in
                    let part = try spool.take(number)
                    try archive.write(part: part, number, of: base)
                    return part.count
                }
                job?.byteCount += UInt64(byteCount)
                // Even at the budget's floor, a shard of 8 GB takes only some twenty minutes.
                await node.budget.spend(byteCount >> 17, for: WorkParty("backup"))
            }
            return base
        } catch {
            try await run(isLong: true) { _ in try spool.clear() }
            guard (error as? ArchiveError)?.isDamage == true, !replica.host.isAlone else {
                throw error
            }
            // The read of the damaged row starts its repair, and another leader makes the backup.
            for kind in AggregateKind.all {
                var portions = replica.portions(kind) { $0.count }
                while replica.host.servingTerm != nil, await portions.next() != nil {}
            }
            throw ArchiveError.leaderChanged
        }
    }

    private func complete(
        _ record: BackupRecord, _ base: BaseCopy, among count: Int, _ gateway: ShardGateway
    )
        async throws -> Job.Phase
    {
        // An entry that is later than the stamp marks the backup's end.
        while gateway.clock.nextStamp() <= record.stamp, !gateway.hasEnded {
            await loop.sleep(for: .milliseconds(10))
        }
        var catalog = await replica.catalog()
        catalog.backups =
            catalog.backups.filter { $0.expires > record.stamp && $0.id != record.id } + [record]
        catalog.base = base
        guard catalog.backups.count <= BackupCatalog.countMax else {
            throw ArchiveError(
                "there are \(BackupCatalog.countMax) backups; wait until some expire")
        }
        try await gateway.commit([])
        let head = try await ship(gateway)
        guard head.wholeAfter <= base.index else {
            throw ArchiveError("the log grew faster than it was archived")
        }
        let isWhole = try await run(isLong: true) { [history = catalog.history] archive in
            let hole = try archive.coverage(of: history).firstMissing(
                after: base.index, through: head.index)
            return try hole == nil && archive.hasAllParts(of: base)
        }
        guard isWhole else {
            throw ArchiveError("the destination has lost a part of it; make another backup")
        }
        let manifest = BackupManifest(
            record: record, cluster: node.seat.cluster.rawValue,
            shardCount: count, history: catalog.history, base: base,
            firstIndex: job?.firstIndex ?? 0, lastIndex: head.index)
        try await shared.writeLayout(for: record.id)
        try await run { try $0.write(manifest) }
        try await gateway.commit([.backup(.catalog(catalog))])
        // Removes expired objects last, so that a wrong clock leaves at least this backup.
        try await run(isLong: true) { try $0.removeExpired(at: record.stamp) }
        try await shared.removeExpired(after: record)
        return .done
    }
}

/// The parts of a base copy on this node's disk. Every call blocks.
private struct Spool {
    let parts: ArchiveParts
    let group: GroupID

    private var prefix: String { "backup-\(group.rawValue)-" }

    private func path(_ number: Int) -> String { "\(parts.spool)/\(prefix)\(number)" }

    func fill(_ empty: BaseCopy) throws -> BaseCopy {
        var base = empty
        var failure: (any Error)?
        var sealing = RowSealing(group, parts.objects.sealer, life: 0)
        _ = try parts.state.export(group, countMax: 8192, byteCountMax: ShardArchive.partByteCount)
        { applied, rows in
            base.index = applied.index
            guard !rows.isEmpty else { return true }
            do {
                // Each replica of a restored cluster would have the damage, beyond repair.
                for row in rows where sealing.open(row) == nil {
                    throw ArchiveError(
                        "a stored row of shard \(group.rawValue) is damaged, and no other node has "
                            + "the shard: restore the last backup with --latest", isDamage: true)
                }
                let byteCount = Int(clamping: base.byteCount)
                guard parts.files.missingByteCount(at: parts.spool, for: 0, of: byteCount) == 0
                else {
                    throw ArchiveError(
                        "the data folder's disk has no room for a copy of the shard, which is "
                            + "larger than \(byteCount / 1_000_000) MB")
                }
                let (part, file) = (
                    ShardArchive.part(of: rows),
                    try parts.files.open(path(base.partCount), create: true)
                )
                defer { file.close() }
                try file.write(part, at: 0)
                // Gigabytes that the system writes at once would stall the journal.
                try file.synchronize()
                base.partCount += 1
                base.rowCount += UInt64(rows.count)
                base.byteCount += UInt64(part.count)
            } catch { failure = error }
            return failure == nil
        }
        if let failure { throw failure }
        return base
    }

    func take(_ number: Int) throws -> [UInt8] {
        let file = try parts.files.open(path(number), create: false)
        defer { file.close() }
        let part = try file.read(at: 0, count: file.byteCount())
        try parts.files.remove(path(number))
        return part
    }

    func clear() throws {
        for name in try parts.files.list(parts.spool) where name.hasPrefix(prefix) {
            try parts.files.remove("\(parts.spool)/\(name)")
        }
    }
}

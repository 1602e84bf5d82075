package import Archive
import Clearing
import Cluster
package import Environment
package import Gateway
import Lifecycle
import Payments
package import Primitives
import Records
import Topology

/// Answers asks about backups and restores, and tells the archiver about urgent entries.
package actor BackupService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway
    private let exchange: ExchangeParts?
    /// Nil without a destination for backups.
    private let archiver: Archiver?
    /// Nil unless the shard has been asked while it was closed.
    private var adopter: Adopter?
    /// Whether the archive should not wait for its next round.
    private var isUrgent = true

    package init(_ shard: ShardGateway, exchange: ExchangeParts?) {
        (self.shard, self.exchange) = (shard, exchange)
        (loop, archiver) = (shard.loop, shard.place.archiver)
    }

    package func open() { isUrgent = true }

    package nonisolated func committed(_ events: [ShardEvent]) {
        onLoop { $0.isUrgent = $0.isUrgent || events.contains { $0.outlivesRestore } }
    }

    func takeUrgency() -> Bool {
        defer { isUrgent = false }
        return isUrgent
    }

    package func addBacklog(to backlog: inout GatewayBacklog) async {
        backlog.archiveLag = max(backlog.archiveLag, await archiver?.lag ?? .zero)
    }

    package func answer(_ ask: BackupAsk, deadline: MonotonicInstant) async -> BackupAnswer? {
        guard await shard.confirmLeadership() else { return nil }
        if ask == .restoration { return .restoration(await shard.replica.restoration()) }
        if ask == .accounts {
            let entries = await shard.replica.credentialBook()?.entries ?? []
            return .accounts(entries.map { "\(BookSource(link: $0.link, merchant: $0.merchant))" })
        }
        shard.host.noteInUse(.backups)
        do {
            if await shard.isClosed {
                let present = adopter ?? Adopter(shard, exchange: exchange, archiver: archiver)
                adopter = present
                return try await present.answer(ask)
            }
            // An interrupted adoption may have opened a part of a family.
            if case .claim = ask {
                return try await Adopter(shard, exchange: exchange, archiver: nil).answer(ask)
            }
            if ask == .withdraw { throw ArchiveError.alreadyOpen }
            guard !ask.isOfAdoption else { return .done(count: 0, conflicts: []) }
            return try await archiver?.answer(ask, shard)
                ?? .failed("\(shard.place.node.seat.name) has no backup.destination")
        } catch { return shard.hasEnded ? nil : .failed("\(error)") }
    }
}

extension Archiver: ReplicaService {
    package nonisolated func entryApplied() { onLoop { $0.wake() } }
    package nonisolated func shardChanged() { onLoop { $0.wake() } }
}

extension Archiver: SplitArchive {
    package func catchUp(with gateway: ShardGateway) async -> Bool {
        (try? await ship(gateway)) != nil
    }

    package func archive(child: MerchantShard, deadline: MonotonicInstant) async {
        _ = await child.ask(BackupAsk.lastBackup, deadline: deadline)
    }
}

extension MerchantShard {
    nonisolated var archiver: Archiver? {
        onLoop { $0.services }.lazy.compactMap { $0 as? Archiver }.first
    }
}

extension ShardGateway {
    /// Commits facts of a backup or restore, whose work ends by an error.
    func commit(_ events: [ShardEvent]) async throws {
        guard await proposeCertainly(events) else { throw ArchiveError.leaderChanged }
    }
}

extension GatewayRouter {
    /// Archives the last entries of the shards that are led here, as their next leader may end too.
    /// Those of former replicas follow, as this node may never start again.
    package func stopArchiving() async {
        let end = loop.now + .seconds(5)
        for shard in shards {
            guard let archiver = shard.archiver else { continue }
            await within(end, else: ()) { await archiver.stop(await shard.serving.server) }
        }
        for archiver in owingArchivers { await within(end, else: ()) { await archiver.follow() } }
    }

    /// Hurries the former replicas that have entries to archive; false once there are none.
    package func hurryFormerReplicas() -> Bool {
        let owing = owingArchivers
        for archiver in owing { archiver.onLoop { $0.hurry() } }
        return !owing.isEmpty
    }

    private var owingArchivers: [Archiver] {
        shards.compactMap { $0.archiver }.filter { one in one.onLoop { $0.owesEntries } }
    }

    package func ask(_ ask: BackupAsk, of place: Int) async -> BackupAnswer {
        let (shard, deadline) = (shards[place], loop.now + Self.askPatience)
        return await within(deadline, else: nil) { await shard.ask(ask, deadline: deadline) }
            ?? .failed("its leader does not answer")
    }

    /// The same, where records of an adoption go on to the shard's descendants.
    package func ask(_ ask: BackupAsk, ofFamily place: Int) async -> BackupAnswer {
        let family = ask.isOfAdoption ? shards.slots.family(of: shards[place].group) : []
        guard family.count > 1 else { return await self.ask(ask, of: place) }
        let adoption = FamilyAdoption(router: self, family: family.map { Int($0.rawValue) })
        do { return try await adoption.answer(ask) } catch { return .failed("\(error)") }
    }

    /// Lets the nodes that share this node's destination archive there although it is empty.
    package func declareDestinationNew() async throws {
        guard let archiver = shards.lazy.compactMap({ $0.archiver }).first else {
            throw ArchiveError("this node has no backup.destination")
        }
        try await archiver.shared.run { [version = archiver.node.version] in
            try $0.declareNew(version: version)
        }
    }

    /// See `Archiver.checkShared`.
    package func checkArchiveIsShared(by count: Int, since time: Timestamp) async throws {
        for shard in shards.prefix(count)
        where shard.host.isReplica && shard.host.servingTerm == nil {
            try await shard.archiver?.checkShared(since: time)
        }
    }

    /// The backups that this node's replicas have recorded, a list for each.
    package func recordedBackups() async -> [[BackupRecord]] {
        var lists: [[BackupRecord]] = []
        for shard in shards where shard.host.isReplica {
            let backups = await shard.replica.catalog().backups
            // Until its first backup, a child is restored from its parent's and its own log.
            if !backups.isEmpty || shards.slots.parent(of: shard.group) == nil {
                lists.append(backups)
            }
        }
        return lists
    }
}

import Archive
package import Cluster
package import Environment
import Gateway
import Primitives
import Topology

/// Archives the facts that a node's shards share: the cluster's splits, and that its idle shards
/// have nothing new.
package actor NodeArchiver: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    nonisolated let parts: ArchiveParts
    private let node: ClusterNode
    private var writtenSlots: SlotMap?
    /// The last backups for which the layout was written, and expired ones were removed.
    private var renewedFor = ""
    private var sweptFor = ""
    /// A shard's head stays when it wakes: until its next round, no newer one is archived.
    private var resting = RestingHeads()
    private var sleepers: [GroupID: Archiver] = [:]
    private var isRunning = false
    private var archivers: [Archiver] = []

    package init(_ parts: ArchiveParts, _ node: ClusterNode) {
        self.parts = parts
        self.node = node
        loop = node.loop
    }

    func add(_ archiver: Archiver) {
        archivers.append(archiver)
        node.reach.add(.archive, isLive: true) { await self.probe() }
    }

    /// Whether this node's destination is the cluster's, and can be written and read.
    private func probe() async -> Bool {
        guard node.maySeal,
            let archiver = archivers.first(where: { one in
                one.replica.host.isReplica && !one.onLoop { $0.isExempt }
            })
        else { return false }
        let (name, version) = ("probes/\(node.seat.member.rawValue)", node.version)
        do {
            try await archiver.checkDestination()
            try await run { store in
                try store.put([], as: name, version: version)
                _ = try store.require(name)
                try? store.remove(name)
            }
            return true
        } catch { return false }
    }

    /// Writes the layout if it has changed, and once for each backup: under its key, and for at
    /// least as long.
    func writeLayout(for backup: String? = nil) async throws {
        let topology = node.confirmedTopology
        guard topology.slots.count > topology.slots.foundingCount,
            topology.slots != writtenSlots || backup ?? renewedFor != renewedFor
        else { return }
        let now = node.time.timestamp
        let life = now...now.advanced(byMilliseconds: parts.retention + 3_600_000)
        try await run { [cluster = node.seat.cluster] in
            try LayoutShelf.write(ShardLayout(topology), of: cluster, to: $0, life: life)
        }
        (writtenSlots, renewedFor) = (topology.slots, backup ?? renewedFor)
    }

    func removeExpired(after backup: BackupRecord) async throws {
        guard writtenSlots != nil, sweptFor != backup.id else { return }
        sweptFor = backup.id
        try await run { try LayoutShelf($0).removeExpired(at: backup.stamp) }
    }

    /// Writes a shard's head in each round, until the shard wakes.
    func standIn(for archiver: Archiver) {
        sleepers[archiver.replica.group] = archiver
        guard !isRunning else { return }
        isRunning = true
        loop.spawn {
            while !sleepers.isEmpty {
                await loop.sleep(for: parts.interval)
                await runRound()
            }
            isRunning = false
        }
    }

    private func runRound() async {
        let groups = sleepers.keys.sorted()
        for group in groups {
            guard let (history, head) = sleepers[group]?.onLoop({ $0.restingHead() }) else {
                sleepers.removeValue(forKey: group)?.onLoop { $0.wake() }
                continue
            }
            resting.heads[history] = head
        }
        guard !sleepers.isEmpty else { return }
        var hasFailed = false
        node.reach.beginCall(to: .archive)
        defer { node.reach.endCall(to: .archive, hasFailed: hasFailed) }
        do {
            try await writeLayout()
            try await run { [resting, seat = node.seat] in
                try resting.write(to: $0, as: seat.member, of: seat.cluster)
            }
        } catch {
            hasFailed = true
            // A shard's own rounds report the failure, and its duration.
            await groups.lazy.compactMap { [sleepers] in sleepers[$0] }.first?.wake()
        }
    }

    func run<Value: Sendable>(_ work: @escaping @Sendable (SealedStore) throws -> Value)
        async throws -> Value
    {
        try await parts.logWorker.run(on: loop) { [parts] in Result { try work(parts.objects) } }
            .get()
    }
}

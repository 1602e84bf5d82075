import Archive
import Cluster
import Environment
import Gateway
import Node
import Primitives
import Recovery
import StateStore
import Topology
import Vault

/// A destination for backups that fails now and then, also after it has stored an object.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
final class SimulatedArchive: ObjectStore, @unchecked Sendable {
    var objects: [String: [UInt8]] = [:]
    private var random: SeededRandom
    var isFaulty = true
    var isDown = false
    /// As `isDown`, by a plan's step, which may overlap a restore.
    var hasOutage = false
    private(set) var failureCount = 0
    /// Limits `isDown` to the names with this prefix.
    var downPrefix = ""
    /// Refuses the next part of a log, once.
    var refusesNextLog = false
    private var newestLog: String?

    init(_ world: World) { random = world.makeRandom("archive") }

    private func mayFail(_ name: String) throws {
        let isDown = (isDown || hasOutage) && name.hasPrefix(downPrefix)
        if isDown || isFaulty && random.next() % 60 == 0 {
            failureCount += 1
            throw ArchiveError("status 503")
        }
    }

    func get(_ name: String) throws -> [UInt8]? {
        try mayFail(name)
        return objects[name]
    }

    func put(_ bytes: [UInt8], as name: String) throws {
        if refusesNextLog, name.contains("/log/") {
            (refusesNextLog, failureCount) = (false, failureCount + 1)
            throw ArchiveError("status 503")
        }
        try mayFail(name)
        objects[name] = bytes
        if name.contains("/log/") { newestLog = name }
        try mayFail(name)
    }

    func list(_ folder: String) -> [String] {
        objects.keys.filter { $0.hasPrefix(folder + "/") }.map {
            String($0.dropFirst(folder.count + 1))
        }.sorted()
    }

    func remove(_ name: String) { objects[name] = nil }

    var keyrings: KeyringDestination {
        KeyringDestination(self, cluster: "keys", jurisdiction: "eu")
    }

    func copies(of vault: NodeVault, _ incarnation: Incarnation) -> NodeEnvironment.KeyringCopies {
        let record = KeptKeyring(self, cluster: "record", vault: vault)
        return (record, incarnation.makeWorker(), keyrings, incarnation.makeWorker())
    }

    /// Leaves half of the log's last object, as an interrupted copy of the archive does.
    func cutNewestLog() {
        if let newestLog, let count = objects[newestLog]?.count {
            objects[newestLog]?.removeLast(count / 2)
        }
    }

    /// Entries that a head counts as archived, and that are not. The next backup would mend them.
    func holes(seenBy node: SimulatedNode) throws -> [String] {
        guard let (configuration, vault) = node.parts, let incarnation = node.process.incarnation,
            let topology = node.topology
        else { return ["P1 the node does not run"] }
        let store = SealedStore(
            objects: self, cluster: configuration.backup.cluster, sealer: vault.keys,
            random: incarnation.random)
        var found: [String] = []
        for group in configuration.plan.ownGroups(in: ShardLayout(topology)) {
            let archive = ShardArchive(group: group, store: store)
            for (history, head) in try archive.heads() {
                let log = try archive.coverage(of: history)
                guard let index = log.firstMissing(after: head.wholeAfter, through: head.index)
                else { continue }
                found.append("P1 the archive of \(group) lacks entry \(index)")
            }
        }
        return found.sorted()
    }

    /// Restores the oldest backup that the log continues, and compares it with a node at rest. The
    /// log has a gap only behind a leader that came by a snapshot.
    ///
    /// - Returns: whether that was the very first backup, and the differences.
    func check(against node: SimulatedNode) throws -> (isFirst: Bool, violations: [String]) {
        var failures: [String] = []
        for (place, backup) in try wholeBackups(seenBy: node).enumerated() {
            do {
                let copy = try restore(to: .latest, from: backup, seenBy: node)
                var found = try copy.groups.compactMap { group -> String? in
                    let names = try ReplicaChecks.differences(
                        Self.rows(of: group, in: copy.store, node),
                        Self.rows(of: group, in: node.openStore, node))
                    return names.isEmpty
                        ? nil : "P1 \(group) differs from its restored copy in \(names)"
                }
                if copy.groups.count != node.topology?.shards.count {
                    found.append("P1 the restored copy has \(copy.groups.count) shards")
                }
                return (place == 0, found)
            } catch let error as ArchiveError { failures.append("\(error)") }
        }
        return (false, ["P1 no backup can be restored: \(failures)"])
    }

    /// The backups that are whole, oldest first.
    func backups(seenBy node: SimulatedNode) throws -> [(id: String, stamp: Timestamp)] {
        try wholeBackups(seenBy: node).compactMap(\.record).map { ($0.id, $0.stamp) }
    }

    private func wholeBackups(seenBy node: SimulatedNode) throws -> [BackupShelf.Backup] {
        try Copy(of: node, self).shelf.list().filter { $0.problem == nil }
    }

    func restore(
        to point: RestorePoint, from backup: BackupShelf.Backup? = nil, seenBy node: SimulatedNode
    ) throws -> (store: StateStore, groups: [GroupID]) {
        let (copy, store) = (try Copy(of: node, self), try StateStore.openInMemory())
        var state = try RestoredState(
            RestoringNode(copy.configuration, copy.vault),
            from: copy.shelf.plan(to: point, from: backup), into: store,
            random: copy.random)
        try state.restore(scratch: .openInMemory()) { _, _ in }
        return (store, state.groups)
    }

    /// A single node with the keys and the configuration of one that runs, a day later.
    private struct Copy {
        var configuration: NodeConfiguration
        let vault: NodeVault
        let random: any RandomSource
        let shelf: BackupShelf

        init(of node: SimulatedNode, _ archive: SimulatedArchive) throws {
            guard let parts = node.parts, let incarnation = node.process.incarnation else {
                throw WorldFailure.violated(
                    "P1 the node does not run", elapsed: node.process.world.elapsed)
            }
            (configuration, vault, random) = (parts.configuration, parts.vault, incarnation.random)
            configuration.plan = .alone(
                name: "copy", region: "eu", jurisdiction: configuration.jurisdiction)
            let later = incarnation.loop.wallTime.advanced(byMilliseconds: CivilDay.milliseconds)
            shelf = BackupShelf(
                archive, RestoringNode(configuration, vault), random: random, now: later)
        }
    }

    /// Without rows that replicas remove in their own time, and those that a restore sets.
    private static func rows(of group: GroupID, in store: StateStore, _ node: SimulatedNode) throws
        -> [AggregateRow]
    {
        try node.clearRows(of: group, in: store).filter { row in
            switch try GatewayAggregate(row: row) {
            case .backup, .shard, .due(_, nil), .money(.piece(_, _, [])): false
            default: !GatewayMachine.expiringKinds.contains(row.key.kind)
            }
        }
    }
}

import Archive
import Cluster
import Environment
import Gateway
import Node
import Primitives
import StateStore
import Topology
import Vault

/// A destination for backups that fails now and then, also after it has stored an object.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
final class SimulatedArchive: ObjectStore, @unchecked Sendable {
    private var objects: [String: [UInt8]] = [:]
    private var random: SeededRandom
    var isFaulty = true

    init(_ world: World) { random = world.makeRandom("archive") }

    private func mayFail() throws {
        if isFaulty, random.next() % 60 == 0 { throw ArchiveError("status 503") }
    }

    func get(_ name: String) throws -> [UInt8]? {
        try mayFail()
        return objects[name]
    }

    func put(_ bytes: [UInt8], as name: String) throws {
        try mayFail()
        objects[name] = bytes
        try mayFail()
    }

    func list(_ folder: String) -> [String] {
        objects.keys.filter { $0.hasPrefix(folder + "/") }.map {
            String($0.dropFirst(folder.count + 1))
        }.sorted()
    }

    func remove(_ name: String) { objects[name] = nil }

    /// Entries that a head counts as archived, and that are not. The next backup would mend them.
    func holes(seenBy node: SimulatedNode) throws -> [String] {
        guard let (configuration, vault) = node.parts, let incarnation = node.process.incarnation
        else { return ["P1 the node does not run"] }
        let store = SealedStore(
            objects: self, cluster: configuration.backup.cluster, sealer: vault.keys,
            random: incarnation.random)
        var found: [String] = []
        for group in configuration.ownGroups {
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
        guard case (var configuration, let vault)? = node.parts,
            let incarnation = node.process.incarnation
        else { return (false, ["P1 the node does not run"]) }
        configuration.plan = .alone(
            name: "copy", region: "eu", jurisdiction: configuration.jurisdiction)
        let later = incarnation.loop.wallTime.advanced(byMilliseconds: CivilDay.milliseconds)
        let shelf = BackupShelf(self, configuration, vault, random: incarnation.random, now: later)
        for (place, backup) in try shelf.list().filter({ $0.problem == nil }).enumerated() {
            let store = try StateStore.openInMemory()
            var state = try RestoredState(
                configuration, from: ClusterID(1), into: store, vault, random: incarnation.random)
            do {
                for group in state.groups {
                    let route = RestoreRoute(backup.manifests[group]!)
                    try state.restore(group, along: route, on: shelf, to: .latest) { _ in }
                }
            } catch is ArchiveError { continue }
            let differing = try state.groups.filter {
                try Self.rows(of: $0, in: store, node)
                    != Self.rows(of: $0, in: node.openStore, node)
            }
            return (place == 0, differing.map { "P1 \($0) differs from its restored copy" })
        }
        return (false, ["P1 no backup can be restored"])
    }

    /// Without rows that replicas remove in their own time, and those that a restore sets.
    private static func rows(of group: GroupID, in store: StateStore, _ node: SimulatedNode) throws
        -> [AggregateRow]
    {
        var (sealing, found) = (node.rowSealing(of: group), [AggregateRow]())
        _ = try store.export(group, countMax: 1000, byteCountMax: 1 << 20) { _, rows in
            found += rows.map { sealing.open($0) ?? $0 }
            return true
        }
        return try found.filter { row in
            switch try GatewayAggregate(row: row) {
            case .backup, .shard, .due(_, nil), .money(.piece(_, _, [])): false
            default: !GatewayMachine.expiringKinds.contains(row.key.kind)
            }
        }
    }
}

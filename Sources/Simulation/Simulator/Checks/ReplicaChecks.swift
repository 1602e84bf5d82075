import Cluster
import Gateway
import Node
import Primitives
import StateStore

/// Whether every node has the same state of every shard, once no request is in flight.
///
/// Stored rows are compared, which shows losses of the tables in memory. Rows that expire are left
/// out: each node removes them in its own time.
struct ReplicaChecks {
    /// A node's stored state of a shard.
    struct Replica: Hashable {
        var index: LogIndex = 0
        var rowCount = 0
        /// CRC-32C of the rows' own.
        var checksum: UInt32 = 0
    }

    private let gateway: GatewayWorld

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
    }

    /// Runs the world until all nodes are at the same index and equal, or `limit` has passed, and
    /// returns the differences.
    func violations(in world: World, limit: Duration) throws -> [String] {
        let end = world.elapsed + limit
        // Those that are equal stay so, as nothing is under way.
        var groups = gateway.groups
        while true {
            groups = try groups.filter(differs)
            if groups.isEmpty || world.elapsed >= end { return try groups.map(violation) }
            try world.run(for: .milliseconds(500))
        }
    }

    /// A node finds a damaged row when it reads it, and no payment may have needed a merchant's
    /// books since their damage.
    func readBooks() {
        for node in gateway.nodes {
            node.begin { [groups = gateway.groups] node in
                for group in groups {
                    _ = await node.router.shards.shard(group)?.replica.allAggregates(.books)
                }
            }
        }
    }

    private func differs(_ group: GroupID) throws -> Bool {
        let nodes = gateway.placements()[group] ?? []
        // Rows are costly to read, so they wait until no replica lags.
        let indexes = try nodes.map { try $0.openStore.appliedState(of: group)?.index ?? 0 }
        return try Set(indexes).count > 1 || Set(nodes.map { try Self.read(group, $0) }).count > 1
    }

    private func violation(of group: GroupID) throws -> String {
        let nodes = gateway.placements()[group] ?? []
        let replicas = try nodes.map { try Self.read(group, $0) }
        let list = replicas.map { "\($0.index): \($0.rowCount) rows, \($0.checksum)" }
        let rows = try nodes.map { try $0.clearRows(of: group, in: $0.openStore) }
        let names = rows.dropFirst().flatMap { Self.differences(rows[0], $0) }
        return "P5 the replicas of \(group) differ: \(list), in \(names)"
    }

    /// The kinds and ids of the first rows that only one side has in this form.
    static func differences(_ one: [AggregateRow], _ other: [AggregateRow]) -> [String] {
        let names = Set(one).symmetricDifference(other).map {
            "\($0.key.kind.rawValue)/\($0.key.id)"
        }
        return Array(names.sorted().prefix(6))
    }

    private static func read(_ group: GroupID, _ node: SimulatedNode) throws -> Replica {
        let store = try node.openStore
        var replica = Replica()
        var sealing = node.rowSealing(of: group)
        _ = try store.export(group, countMax: 1_000, byteCountMax: 1 << 20) { applied, rows in
            replica.index = applied.index
            for row in rows where !GatewayMachine.expiringKinds.contains(row.key.kind) {
                // One that does not open differs from all others.
                let row = sealing.open(row) ?? row
                // The line of an object that is no longer due expires at once.
                if case .due(_, nil)? = try? GatewayAggregate(row: row) { continue }
                replica.rowCount += 1
                var writer = ByteWriter(capacity: 4)
                writer.writeFixed(row.checksum)
                replica.checksum = CRC32C.checksum(writer.bytes, from: replica.checksum)
            }
            return true
        }
        return replica
    }
}

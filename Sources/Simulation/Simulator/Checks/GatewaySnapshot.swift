import Acquirer
import Cluster
import Environment
import Gateway
import Node
import Payments
import Primitives

/// Both sides' books at one moment.
// Proof: a world and all its loops run on one thread, and only they touch a snapshot.
final class GatewaySnapshot: @unchecked Sendable {
    private(set) var payments: [Payment] = []
    private(set) var booksTotals: [Int64] = []
    private(set) var inFlightKeyCount = 0
    private(set) var transactions: [AcquirerTransaction] = []
    private(set) var money: [ShardMoney] = []
    private var readsMoney = false
    private var unreadGroups: Set<GroupID>
    private var isHostRead = false

    /// Nothing was read yet.
    init(of groups: [GroupID] = []) {
        unreadGroups = Set(groups)
    }

    /// Asks the nodes and the acquirer, and runs the world until the books of the given shards, or
    /// of all, were read at their leaders, and the acquirer's. It outwaits faults and restores.
    static func read(
        _ gateway: GatewayWorld, of groups: [GroupID]? = nil, withMoney: Bool = false
    ) throws -> GatewaySnapshot {
        let (world, end) = (gateway.world, gateway.calmTime + .seconds(30))
        var patience = Duration.seconds(2)
        while true {
            let snapshot = GatewaySnapshot(of: groups ?? gateway.groups)
            snapshot.readsMoney = withMoney
            if let host = gateway.host, let loop = gateway.acquirer.incarnation?.loop {
                loop.start(host) { host in
                    snapshot.transactions = host.snapshot()
                    snapshot.isHostRead = true
                }
            }
            for node in gateway.nodes { snapshot.read(node) }
            let isRead = try world.run(limit: world.elapsed + patience) {
                snapshot.isHostRead && snapshot.unreadGroups.isEmpty
            }
            if isRead { return snapshot }
            if gateway.calmTime >= end {
                let reasons = snapshot.isHostRead ? try snapshot.obstacles(gateway) : ["no host"]
                world.fail("the books could not be read: " + reasons.joined(separator: ", "))
                return snapshot
            }
            // Ends its readers: other processes may have started since.
            snapshot.unreadGroups = []
            patience = min(patience * 2, .seconds(16))
        }
    }

    /// What each node says of the shards that were not read.
    private func obstacles(_ gateway: GatewayWorld) throws -> [String] {
        try gateway.nodes.flatMap { node in
            let groups = try gateway.status(of: node)?.groups ?? []
            return groups.filter { unreadGroups.contains($0.group) }
                .map { "\(node.process.name) \($0)" }
        }
    }

    /// Reads the books that the node serves, repeatedly until all were read.
    private func read(_ node: SimulatedNode) {
        guard let running = node.running, let loop = node.process.incarnation?.loop else { return }
        loop.start(running) { [self] running in
            while !unreadGroups.isEmpty {
                for books in await running.servedBooks(of: unreadGroups) {
                    add(
                        books, readsMoney ? [await ShardMoney.read(beside: books, at: running)] : []
                    )
                }
                await loop.sleep(for: .milliseconds(100))
            }
        }
    }

    private func add(_ books: ShardBooks, _ own: [ShardMoney]) {
        guard unreadGroups.remove(books.group) != nil else { return }
        money += own
        payments += books.payments
        booksTotals += books.totals
        inFlightKeyCount += books.inFlightKeyCount
    }
}

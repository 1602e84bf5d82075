import Chaos
import Clearing
import Gateway
import Lifecycle
import Node
import Payments
import Primitives
import Records
import StateStore
import Telemetry
import Topology
import Treasury

/// A shop's settled month outlives its period, while its shard splits and its leaders die. Then all
/// clocks jump by years.
public struct RetentionScenario {
    public struct Verdict: Sendable {
        /// By the number of their kind, the rows that do not expire: before the period, with one
        /// payment held, after its release, and years after a second merchant was closed.
        public var rows: [[UInt8: Int]] = []
        /// Of customers: behind the jump, and once an operator has set the period at that time.
        public var customerCounts: [Int] = []
        public var violations: [String] = []
    }

    private let gateway: GatewayWorld
    private let client: ShopClient
    private var world: World { gateway.world }
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }

    public static func run(seed: UInt64, size: Int, speaksISO20022: Bool) throws -> Verdict {
        var cluster = ChaosCluster(nodeCount: 3)
        cluster.options["iso20022"] = "\(speaksISO20022)"
        var load = ChaosLoad([WorkloadPlan(.money, size: size)])
        load.merchantCount = 2
        let plan = ChaosScenario(name: "retention", seed: seed, cluster: cluster, load: load)
        return try SimulatedChaos.play(plan) { run, seen in
            try Self(gateway: run.gateway, client: ShopClient(run.gateway)).play(
                after: seen.violations)
        }
    }

    private func play(after violations: [String]) throws -> Verdict {
        // A row of the second merchant, which only its closure lets go.
        let owner = MerchantMode(merchant: gateway.otherMerchants[0].id, isLive: false)
        _ = try desk.operate {
            _ = try await MoneyOperations($0).change(
                PayoutPlan(owner: owner), schedule: .manual, account: nil)
            return []
        }
        let books = try GatewaySnapshot.read(gateway)
        var verdict = Verdict(rows: [try rows()], violations: violations)
        let balance = try funds()
        guard let held = books.payments.first.flatMap({ HoldSubject("\($0.id)") }) else {
            return verdict
        }
        try order(.place(held, matter: "case", by: "anna"))
        try order(.set(jurisdiction: "eu", .payments, days: DataKind.disputeDayCount))
        try ageUnderFaults()
        verdict.rows.append(try rows())
        try order(.release(held, matter: "case"))
        // The other shards remove their journal with their next pass.
        try order(.set(jurisdiction: "eu", .payments, days: DataKind.disputeDayCount))
        verdict.rows.append(try rows())
        if try funds() != balance
            || GatewaySnapshot.read(gateway).booksTotals.contains(where: { $0 != 0 })
        {
            verdict.violations.append("P6 retention has changed the books")
        }
        verdict.violations += try ReplicaChecks(gateway).violations(in: world, limit: .seconds(60))
        verdict.customerCounts = try jumpClocks()
        verdict.rows.append(try rows())
        return verdict
    }

    /// Only the shards' test clock moves: the others would write a file for each day.
    private func ageUnderFaults() throws {
        let orders = OperatorOrders(gateway)
        let age: @Sendable (isolated Node) async throws -> [ClearingAnswer] = {
            try await MoneyOperations($0).ask(.setClock(lead: 700 * CivilDay.milliseconds))
        }
        desk.begin { _ = try await age($0) }
        orders.split(at: gateway.merchant.stem.slot)
        for _ in 0..<2 {
            var sweeper: SimulatedNode?
            _ = try world.run(limit: world.elapsed + .seconds(10)) {
                sweeper = gateway.nodes.first {
                    $0.running?.metrics.value("sunny_retention_objects_total", "removed") ?? 0 > 0
                }
                return sweeper != nil
            }
            sweeper?.crash(.kill)
            sweeper?.restart()
        }
        _ = try desk.operate(age)
        try desk.wait("the split") { orders.isAtRest && gateway.topology.splits.isEmpty }
        try order(.status)
    }

    private func jumpClocks() throws -> [Int] {
        let set = RetentionAsk.set(jurisdiction: "eu", .customers, days: DataKind.disputeDayCount)
        client.send("POST", "/v1/customers", "name=Ada")
        try desk.wait("the customer") { client.openCount == 0 }
        try order(set)
        let closed = gateway.otherMerchants[0].id
        _ = try desk.operate {
            _ = await MerchantAccounts($0).change(.close(isForced: false), of: closed)
            return []
        }
        for node in gateway.nodes {
            node.crash(.kill)
            node.process.jumpWallClock(by: .seconds(1000 * 86_400))
        }
        for node in gateway.nodes { node.restart() }
        return try [.status, set].map { ask in
            try order(ask)
            return try client.list("/v1/customers").count
        }
    }

    /// Returns once the passes that are due have ended.
    private func order(_ ask: RetentionAsk) throws {
        _ = try desk.operate {
            _ = try await MoneyOperations($0).retention(ask)
            return []
        }
        _ = try desk.operate { node in
            if try await MoneyOperations(node).retention(.status).contains(where: \.isSweeping) {
                throw MoneyObstacle.noLeader
            }
            return []
        }
    }

    private func funds() throws -> [Int64?] {
        try client.get("/v1/balance")["available"]?.elements.map { $0["amount"]?.integer }
            ?? []
    }

    private func rows() throws -> [UInt8: Int] {
        try world.run(for: .seconds(5))
        var (node, counts) = (gateway.nodes[0], [UInt8: Int]())
        for group in gateway.groups {
            for row in try node.clearRows(of: group, in: node.openStore)
            where !GatewayMachine.expiringKinds.contains(row.key.kind) {
                switch try GatewayAggregate(row: row) {
                case .due(_, nil): continue
                // A month's sums count merchants and links. Its lines have to go.
                case .opaque where row.owner.hasSuffix(":sums"): continue
                // A part of the register of files, which stays.
                case .money(.break(let found)) where found.kind == .file: continue
                default: counts[row.key.kind.rawValue, default: 0] += 1
                }
            }
        }
        return counts
    }
}

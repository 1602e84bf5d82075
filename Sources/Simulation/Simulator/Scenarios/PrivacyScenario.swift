import Node
import Primitives
import Telemetry

/// Erases one customer after another by a redaction job that has to cancel a hold. The leader is
/// killed after the first entry of the first run, after the second of the second, and so on.
public struct PrivacyScenario {
    public struct Verdict: Sendable {
        public let killCount: Int
        /// Of all payments in the end, the oldest first: status, cancellation reason, description.
        public let payments: [String]
        public let successEventCount: Int
    }

    private let gateway: GatewayWorld
    private let shop: ShopClient
    private var world: World { gateway.world }
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }

    /// The entries of a run: its start, the cancellation and its answer, the erasure, its end.
    public static let jobCount = 5
    private static let jobs = "/v1/privacy/redaction_jobs"

    public static func run(seed: UInt64) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
            return try PrivacyScenario(gateway: gateway, shop: ShopClient(gateway)).play()
        }
    }

    private func play() throws -> Verdict {
        // The world's usual holds expire within the scenario.
        gateway.holdSeconds = 86_400
        gateway.start()
        try desk.wait("the start") { try gateway.becomesReady(within: .seconds(30)) }
        _ = try shop.get(Self.jobs)
        _ = try customerWithHold("Constance")
        var killCount = 0
        for count in 1...Self.jobCount {
            let form = "validation_behavior=fix&objects[customers][]=\(try customerWithHold("Ada"))"
            let job = "\(Self.jobs)/\(try create(Self.jobs, form))"
            try desk.wait("the validation") { try shop.get(job)["status"]?.text == "ready" }
            // Leaders move back after a restart, and one node has to count all entries of the run.
            try world.run(for: .seconds(60))
            shop.send("POST", job + "/run", "")
            if try killLeader(afterEntries: Int64(count)) { killCount += 1 }
            try desk.wait("the redaction") { try shop.get(job)["status"]?.text == "succeeded" }
        }
        let payments = try shop.list("/v1/payment_intents").reversed().map { payment in
            ["status", "cancellation_reason", "description"].compactMap { payment[$0]?.text }
                .joined(separator: " ")
        }
        let events = try shop.list("/v1/events", "type=privacy.redaction_job.succeeded")
        return Verdict(killCount: killCount, payments: payments, successEventCount: events.count)
    }

    private func customerWithHold(_ name: String) throws -> String {
        let customer = try create("/v1/customers", "name=\(name)")
        _ = try create(
            "/v1/payment_intents",
            "amount=1000&currency=usd&payment_method=pm_card_visa&confirm=true"
                + "&capture_method=manual&customer=\(customer)&description=\(name)")
        return customer
    }

    private func create(_ path: String, _ form: String) throws -> String {
        var id: String?
        shop.send("POST", path, form) { id = $0["id"]?.text ?? "" }
        try desk.wait(path) { id != nil }
        return id ?? ""
    }

    private func killLeader(afterEntries count: Int64) throws -> Bool {
        func entries(_ node: SimulatedNode) -> Int64 {
            node.running?.metrics.value("sunny_proposals_total") ?? 0
        }
        let before = gateway.nodes.map(entries)
        var leader: SimulatedNode?
        _ = try world.run(limit: world.elapsed + .seconds(30)) {
            leader = zip(gateway.nodes, before).first { entries($0) >= $1 + count }?.0
            return leader != nil
        }
        leader?.crash(.kill)
        leader?.restart()
        try desk.wait("the restart") { try gateway.becomesReady(within: .seconds(30)) }
        return leader != nil
    }
}

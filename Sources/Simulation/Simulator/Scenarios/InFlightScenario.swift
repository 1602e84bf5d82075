import Acquirer
import Chaos
import Cluster
import Links
import Node
import Primitives

/// One seeded run of three nodes. The shard's leader and the links' owner are killed in turn, while
/// the acquirer has made some sales and not answered them.
public enum InFlightScenario {
    public struct Verdict: Sendable {
        /// For each payment: its status, and the check of its verification code.
        public var answers: [String] = []
        /// For each kill, the time until its last payment had an answer.
        public var times: [Duration] = []
        /// The states of the acquirer's sales.
        public var sales: [String] = []
        /// Empty when every promise was kept.
        public var violations: [String] = []
    }

    public static let killCount = 3
    /// For each kill.
    public static let paymentCount = 8

    private static let sale =
        "amount=1099&currency=usd&confirm=true&expand[]=latest_charge"
        + "&payment_method_data[type]=card"
        + ["[number]=4242424242424242", "[exp_month]=12", "[exp_year]=2044", "[cvc]=123"]
        .map { "&payment_method_data[card]" + $0 }.joined()

    /// - Parameter regions: of the three nodes. Different ones are 40 to 80 ms apart.
    public static func run(seed: UInt64, regions: [String]) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0, regions) }
    }

    private static func play(_ world: World, _ regions: [String]) throws -> Verdict {
        let gateway = try GatewayWorld(
            world, nodeCount: 3, grows: false,
            places: regions.map { ChaosCluster.Place(region: $0) }, hostForgets: true)
        if Set(regions).count > 1 { gateway.spreadOut(20_000...40_000) }
        // With the quiet period of a node's file.
        gateway.otherLinks = [
            LinkOptions(name: "acquirer", address: GatewayWorld.acquirerAddress, isLive: false)
        ]
        gateway.start()
        let shop = ShopClient(gateway)
        var verdict = Verdict()
        for round in 0..<killCount {
            try world.run(for: .seconds(12))
            guard let victim = try victim(in: gateway, regions, isOwner: round == 1) else {
                return Verdict(violations: ["no node leads"])
            }
            gateway.balancedNodes = gateway.nodes.indices.filter { $0 != victim }
            gateway.tellAcquirer(.set(Fault(.silence, .authorization)))
            for _ in 0..<paymentCount {
                shop.send("POST", "/v1/payment_intents", sale) { payment in
                    let card = payment["latest_charge"]?["payment_method_details"]?["card"]
                    let words = [payment["status"], card?["checks"]?["cvc_check"]]
                    verdict.answers.append(words.map { $0?.text ?? "none" }.joined(separator: " "))
                }
            }
            try world.run(for: .seconds(1))
            gateway.tellAcquirer(.reset)
            gateway.nodes[victim].crash(.kill)
            let killed = world.elapsed
            _ = try world.run(limit: killed + .seconds(30)) { shop.openCount == 0 }
            verdict.times.append(world.elapsed - killed)
            gateway.nodes[victim].restart()
        }
        let final = try GatewayScenario.settle(gateway, until: world.elapsed + .seconds(60)) {
            shop.openCount == 0
        }
        verdict.sales = final.transactions.map { $0.approval?.capturedAmount ?? 0 }
            .map { $0 > 0 ? "captured" : "reversed" }
        verdict.violations =
            GatewayChecks(final, clients: []).violations() + gateway.links.violations
            + gateway.nodes.flatMap(\.process.haltReasons)
        return verdict
    }

    private static func victim(
        in gateway: GatewayWorld, _ regions: [String], isOwner: Bool
    ) throws -> Int? {
        let statuses = try gateway.nodes.map { try gateway.status(of: $0) }
        let leader = statuses.firstIndex { status in
            status?.shards.contains { $0.group == gateway.askedGroup && $0.isServing } == true
        }
        guard isOwner, let leader else { return leader }
        return statuses.firstIndex { status in
            status?.linkShards.contains { $0.region == regions[leader] && $0.status.isServing }
                == true
        }
    }
}

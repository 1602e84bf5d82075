import Chaos
import Environment
import MerchantAPI
import Node
import Payments
import Primitives
import Telemetry
import Topology

/// One seeded run in which cards are reported at one merchant and tried at those of other shards,
/// under crashes.
package struct CardScenario {
    private let gateway: GatewayWorld
    private var world: World { gateway.world }

    /// Throws where a promise was broken.
    package static func run(nodeCount: Int, jurisdictions: [String], seed: UInt64) throws {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        try World.simulate(seed: seed, parameters: parameters) { world in
            let gateway = try GatewayWorld(
                world, nodeCount: nodeCount, shardCount: 4, grows: false,
                jurisdictions: jurisdictions,
                places: (0..<nodeCount).map {
                    .init(region: "region\($0 * jurisdictions.count / nodeCount + 1)")
                }, hostForgets: false)
            gateway.addMerchants(3)
            gateway.start()
            try MeshScenario.awaitRest(gateway)
            try Self(gateway: gateway).play()
        }
    }

    private func play() throws {
        let own = places(of: 0)
        try report("nz")
        try expectHistories(1, at: own, "after a report")
        try expectHistories(0, at: gateway.nodes.indices.filter { !own.contains($0) }, "abroad")
        try expectStopped("nz", "after a report")

        let away = gateway.nodes[own[Int.random(in: own.indices, using: &world.random)]]
        away.crash(.kill)
        try report("de")
        away.restart()
        try MeshScenario.awaitRest(gateway)
        try expectHistories(2, at: own, "after a restart")

        for node in gateway.nodes { node.crash(.powerLoss) }
        for node in gateway.nodes { node.restart() }
        try MeshScenario.awaitRest(gateway)
        try expectHistories(2, at: own, "after a power loss")
        try expectStopped("de", "after a power loss")

        func messageCounts() throws -> [Int] {
            try world.run(for: .seconds(3))
            return try own.map { try metric("sunny_card_history_messages_total", at: $0) }
        }
        try require(try messageCounts() == messageCounts(), "idle nodes send histories")
    }

    /// The nodes of a merchant's jurisdiction.
    private func places(of merchant: Int) -> [Int] {
        let topology = gateway.topology
        let law = topology.rule(of: gateway.merchantGroups[merchant])?.jurisdiction
        return gateway.nodes.indices.filter {
            law == nil || topology[MemberID(UInt64($0 + 1))]?.jurisdiction == law
        }
    }

    private func report(_ country: String) throws {
        let paid = try pay(country, at: 0)
        guard let id = paid.split(separator: "\"").first(where: { $0.hasPrefix("ch_") }) else {
            return try require(false, "no charge in \(paid)")
        }
        _ = try post("/v1/charges/\(id)", "fraud_details[user_report]=fraudulent", as: 0)
        try world.run(for: .seconds(2))
    }

    private func expectStopped(_ country: String, _ moment: String) throws {
        for merchant in gateway.merchants.indices {
            // The first payment of a term may go without its features.
            _ = try pay("us", at: merchant)
            try world.run(for: .milliseconds(500))
            // The reporting merchant blocks the card, and the others ask its holder.
            let sign = merchant == 0 ? "\"fraudulent\"" : "\"requires_action\""
            let isStopped = try pay(country, at: merchant).contains(sign)
            try require(
                isStopped == (places(of: merchant) == places(of: 0)),
                "merchant \(merchant) \(isStopped ? "stops" : "takes") the card \(moment)")
        }
    }

    private func expectHistories(_ count: Int, at places: [Int], _ moment: String) throws {
        let limit = world.elapsed + .seconds(30)
        for place in places {
            while case let found = try metric("sunny_card_histories", at: place), found != count {
                try require(world.elapsed < limit, "node\(place + 1) has \(found) cards \(moment)")
                try world.run(for: .milliseconds(500))
            }
        }
    }

    private func pay(_ country: String, at merchant: Int) throws -> String {
        let sale = "amount=1000&currency=usd&confirm=true&payment_method=pm_card_"
        return try post("/v1/payment_intents", sale + country, as: merchant)
    }

    /// Repeats a request until it succeeds or is blocked.
    private func post(_ path: String, _ form: String, as merchant: Int) throws -> String {
        let message = ClientMessage(
            method: "POST", path: path, query: "",
            headers: [
                (name: "authorization", value: "Bearer \(gateway.merchants[merchant].secretKey)"),
                (name: "content-type", value: "application/x-www-form-urlencoded"),
            ], body: form, origin: WorldBalancer.origin)
        let (limit, places) = (world.elapsed + .seconds(60), places(of: merchant))
        while true {
            var answer: APIResponse??
            let place = places[Int.random(in: places.indices, using: &world.random)]
            gateway.ask(place, message) { response, _ in answer = .some(response) }
            _ = try world.run(limit: limit) { answer != nil }
            let text = String(decoding: answer??.body ?? [], as: UTF8.self)
            if answer??.status == 200 || text.contains("\"fraudulent\"") { return text }
            try require(world.elapsed < limit, "\(path) fails: \(text)")
            try world.run(for: .milliseconds(500))
        }
    }

    /// The sum of its series.
    private func metric(_ name: String, at place: Int) throws -> Int {
        let text = gateway.nodes[place].running?.metrics.exposition()
        try require(text != nil, "node\(place + 1) is down")
        return (text ?? "").split(separator: "\n").filter { $0.hasPrefix(name) }
            .compactMap { Int($0.split(separator: " ").last ?? "") }.reduce(0, +)
    }

    private func require(_ isKept: Bool, _ violation: String) throws {
        if !isKept { throw WorldFailure.violated(violation, elapsed: world.elapsed) }
    }
}

import Environment
import Firewall
import MerchantAPI
import Node
import Primitives

/// One seeded run in which bans, a lift and a limit spread over three regions, under faults.
package struct ReputationScenario {
    package struct Figures: Codable, Sendable {
        package let nodes: Int
        /// From a decoy's touch until all nodes refuse its address; the longest of the run.
        package let spreadMilliseconds: Int64
        /// The largest deviation of admitted requests from a limit.
        package let limitErrorPercent: Double
    }

    // Proof: a world and all its loops run on one thread.
    private final class Answers: @unchecked Sendable {
        var values: [Int] = []
    }

    private let gateway: GatewayWorld
    /// In an order by chance.
    private let nodes: [SimulatedNode]
    private var world: World { gateway.world }

    private static let decoy = Decoy(id: "decoy_1", kind: .path, place: "wiki", shown: "/old/dump")
    /// Requests a second.
    private static let limit = 100

    /// Throws where a promise was broken.
    package static func run(nodeCount: Int, seed: UInt64) throws -> Figures {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            let gateway = try MeshScenario.cluster(
                in: world, nodeCount: nodeCount, founderCount: nodeCount, shardCount: 1)
            gateway.spreadOut(40_000...110_000)
            gateway.start()
            try MeshScenario.awaitRest(gateway)
            return try Self(gateway: gateway, nodes: gateway.nodes.shuffled(using: &world.random))
                .play()
        }
    }

    private func play() throws -> Figures {
        let changes: [FirewallChange] = [
            .setMode(.block), .plant(Self.decoy), .setLimit(name: "merchant", Self.limit),
        ]
        for change in changes {
            _ = try ask([nodes[0]]) { try await $0.firewall.change(change).decoys.count }
        }
        try world.run(for: .seconds(2))
        let spread = try playBans()
        var error = try limitError(at: nodes)
        nodes[0].crash(.kill)
        error = max(error, try limitError(at: Array(nodes.dropFirst())))
        try require(error <= 5, "a limit is missed by \(error) %")

        try world.run(for: .seconds(6))
        let counts = { try ask(nodes.dropFirst()) { await $0.reputation.messageCount }.sorted() }
        let before = try counts()
        try world.run(for: .seconds(3))
        try require(counts() == before, "an idle cluster gossips")
        return Figures(
            nodes: nodes.count, spreadMilliseconds: spread.wholeMilliseconds,
            limitErrorPercent: error)
    }

    private func playBans() throws -> Duration {
        let (first, second) = ("203.0.113.1", "2001:db8::1")
        let plain = try ban(first)
        let shop = try statuses(
            "/v1/payment_intents", from: first, key: gateway.secretKey, at: nodes)
        try require(shop == [200], "a shop at a banned address gets \(shop)")
        world.fabric.partition(nodes[0].process, nodes[1].process)
        let around = try ban(second)
        world.fabric.healAll()

        nodes[0].crash(.powerLoss)
        nodes[0].restart()
        try world.run(for: .seconds(2))
        try expect(403, from: first, within: 30, "a restarted node learns its own ban again")

        // The node that misses the lift renews the ban meanwhile.
        for node in nodes.dropFirst() { world.fabric.partition(nodes[0].process, node.process) }
        _ = try ask([nodes[1]]) { await $0.reputation.local.lift(first) ? 1 : 0 }
        _ = try statuses(Self.decoy.shown, from: first, at: [nodes[0]])
        try world.run(for: .seconds(4))
        world.fabric.healAll()
        try expect(401, from: first, within: 30, "a lift reaches a node that was cut off")
        try expect(403, from: second, within: 1, "a lift leaves other bans")
        try world.run(for: .seconds(10))
        return max(plain, around, try ban(first))
    }

    private func ban(_ address: String) throws -> Duration {
        let start = world.elapsed
        _ = try statuses(Self.decoy.shown, from: address, at: [nodes[0]])
        try expect(403, from: address, within: 2, "all nodes refuse a scanner")
        return world.elapsed - start
    }

    /// Sends three times the limit, more than half of it to one node, and counts from the fourth
    /// second on.
    private func limitError(at nodes: [SimulatedNode]) throws -> Double {
        let (answers, key, start) = (Answers(), gateway.secretKey, world.elapsed)
        while world.elapsed < start + .seconds(9) {
            let place = Int.random(in: -nodes.count..<nodes.count, using: &world.random)
            let isCounted = world.elapsed >= start + .seconds(3)
            nodes[max(0, place)].begin {
                let status = await httpStatus(
                    "/v1/payment_intents/none", from: nil, key: key, at: $0)
                if isCounted { answers.values.append(status) }
            }
            let pause = Int.random(in: 0...2_000_000 / (3 * Self.limit), using: &world.random)
            try world.run(for: .microseconds(pause))
        }
        let (admitted, wanted) = (answers.values.count { $0 != 429 }, 6 * Self.limit)
        return Double(1000 * abs(admitted - wanted) / wanted) / 10
    }

    private func expect(_ status: Int, from address: String, within seconds: Int, _ what: String)
        throws
    {
        let end = world.elapsed + .seconds(seconds)
        while try statuses("/v1/charges", from: address, at: nodes) != [status] {
            try world.run(for: .milliseconds(10 * seconds))
            try require(world.elapsed <= end, "not within \(seconds) s: \(what)")
        }
    }

    private func statuses(
        _ path: String, from address: String, key: String? = nil, at nodes: [SimulatedNode]
    ) throws -> Set<Int> {
        Set(try ask(nodes) { await httpStatus(path, from: address, key: key, at: $0) })
    }

    private func ask(
        _ nodes: some Collection<SimulatedNode>,
        _ work: @escaping @Sendable (isolated Node) async throws -> Int
    ) throws -> [Int] {
        let answers = Answers()
        for node in nodes {
            node.begin {
                let value = try await work($0)
                answers.values.append(value)
            }
        }
        let isDone = try world.run(limit: world.elapsed + .seconds(30)) {
            answers.values.count == nodes.count
        }
        try require(isDone, "a node does not answer")
        return answers.values
    }

    private func require(_ isKept: Bool, _ violation: String) throws {
        if !isKept { throw WorldFailure.violated("P7 " + violation, elapsed: world.elapsed) }
    }
}

private func httpStatus(
    _ path: String, from address: String?, key: String?, at node: isolated Node
) async -> Int {
    let request = APIRequest(
        method: "GET", path: path, headers: key.map { [("authorization", "Bearer " + $0)] } ?? [],
        receivedAt: node.loop.now, remoteAddress: address)
    return await node.service.respond(to: request).status
}

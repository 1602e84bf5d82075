import Chaos
import Cluster
import Dialects
import ISO8583
import ISO8583Connector
import Links
import Node
import Payments
import Primitives
import Topology

/// The course of a simulated release.
public enum ReleaseCase: String, CaseIterable, Sendable {
    /// A good canary, a switch and a finish, while nodes of both sets crash.
    case finish
    /// A switch that is turned back, at its end or amid it, while nodes crash.
    case rollback
    /// Green has another dialect than the link's owner, and so fails every payment.
    case declines
    /// Green is far from all other nodes.
    case latency
    /// All of green loses its power during the canary, and returns after its removal.
    case silent
}

/// One seeded release from three nodes to three others, under the payments of six merchants.
public enum ReleaseScenario {
    /// Consecutive seeds take the cases in turn.
    public static func run(
        seed: UInt64, onTraceLine: (@Sendable (String) -> Void)? = nil
    ) throws -> MoneyScenario.Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        let kind = ReleaseCase.allCases[Int(seed % UInt64(ReleaseCase.allCases.count))]
        return try World.simulate(seed: seed, parameters: parameters) {
            try ReleaseRun($0, kind).play()
        }
    }
}

private final class ReleaseRun {
    private let world: World
    private let kind: ReleaseCase
    private let gateway: GatewayWorld
    private let story: GrowthStory
    private let merchants: GrowthMerchants
    private var roundCount = 0
    private var desk: SimulatedOperator {
        SimulatedOperator(gateway: gateway, pauseMax: .milliseconds(300))
    }
    private var blue: ArraySlice<SimulatedNode> { gateway.nodes[..<3] }
    private var green: ArraySlice<SimulatedNode> { gateway.nodes[3...] }

    /// So that one page lists a merchant's payments.
    private static let roundCountMax = 80

    init(_ world: World, _ kind: ReleaseCase) throws {
        (self.world, self.kind) = (world, kind)
        let regionCount = world.random.chance(1, in: 2) ? 3 : 1
        gateway = try GatewayWorld(
            world, nodeCount: 6, shardCount: 2, founderCount: 3,
            places: (0..<6).map { .init(region: "region\($0 % regionCount + 1)") },
            hostForgets: false)
        gateway.addMerchants(5)
        gateway.balancedNodes = [0, 1, 2]
        story = GrowthStory(gateway)
        story.tell("\(kind) in \(regionCount) regions", as: "case_\(kind)")
        merchants = GrowthMerchants(gateway, .leaders)
        guard kind == .declines, let dialect = Dialect.shipped("iso1987-bcd") else { return }
        let other = ISO8583Connector(dialect)
        for node in green { node.adjust = { $0.links[0].ownConnector = other } }
    }

    func play() -> MoneyScenario.Verdict {
        var found: [String]
        do {
            try begin()
            if kind != .rollback { try tryCanary() }
            try end()
            found = try check()
        } catch {
            found = ["\(error)"]
        }
        found += world.processes.flatMap(\.haltReasons).filter { !SimulatedNode.isOfDeparture($0) }
        return MoneyScenario.Verdict(
            traceHash: world.traceHash, counts: story.counts,
            violations: found.isEmpty ? [] : found.prefix(10) + story.report(open: []))
    }

    private func begin() throws {
        gateway.start(joins: 15_000...16_000)
        try desk.wait("the start") { gateway.topology.version.supports(.releases) }
        try merchants.open()
        try take(.begin) { $0 != nil }
        try desk.wait("the green nodes") { try green.allSatisfy(gateway.isReady) }
        let topology = gateway.topology
        try require(topology.nodes(of: .green).count == 3, "green is not whole")
        try require(topology.isReleaseSettled, "green has taken replicas by itself")
    }

    private func tryCanary() throws {
        try shop(until: "a baseline") { roundCount >= 12 }
        let shard = GroupID(UInt32.random(in: 0...1, using: &world.random))
        let terms = CanaryTerms(shards: [shard], merchants: [:], limits: CanaryLimits())
        try take(.canary(terms)) { $0?.canary != nil }
        try desk.wait("the canary's start") { green.contains { $0.servingTerm(of: shard) != nil } }
        guard kind != .finish else {
            try shop(until: "the canary") { roundCount >= 24 }
            return try require(gateway.topology.release?.canary != nil, "a good canary went back")
        }
        if kind == .silent { for node in green { node.crash(.powerLoss) } }
        if kind == .latency { setGreenDistance(microseconds: 150_000) }
        // The judge may change, too.
        if kind == .declines, world.random.chance(1, in: 2) {
            crash(blue.first { $0.servingTerm(of: ClusterNode.metaGroup) != nil })
        }
        try shop(until: "the canary") { gateway.topology.release?.verdict != nil }
        let verdict = gateway.topology.release?.verdict
        story.tell(verdict?.description ?? "", as: "went_back")
        // Payments wait for the election that follows a silent leader, which may show first.
        var reasons: [String?] = kind == .silent ? ["silent", "latency"] : [kind.rawValue]
        // A payment that reaches no issuer counts under both verdicts.
        if kind == .declines { reasons.append("errors") }
        try require(reasons.contains(verdict?.name), "the canary went back for another reason")
        guard kind == .silent else { return }
        try world.run(for: .seconds(50))
        let clocks = blue.map { $0.peek { $0.clockState } }
        try require(clocks.allSatisfy { $0 == .right }, "blue has no agreed time without green")
    }

    private func end() throws {
        if kind == .finish || kind == .rollback {
            try take(.promote(isForced: false)) { $0?.serving == .green }
            if kind == .finish || world.random.chance(1, in: 2) { try moveUnderFaults() }
        }
        if kind == .rollback {
            try world.run(for: .milliseconds(Int.random(in: 0...1500, using: &world.random)))
            try take(.rollBack) { $0?.serving == .blue }
            try moveUnderFaults()
        }
        if kind == .finish { gateway.balancedNodes = [3, 4, 5] }
        try take(kind == .finish ? .finish : .abort) { $0 == nil }
        let (staying, going) = kind == .finish ? (green, blue) : (blue, green)
        try desk.wait("the removal") {
            gateway.topology.nodes.map(\.name).sorted() == staying.map(\.process.name)
        }
        if kind == .silent { for node in going { node.restart() } }
        try desk.wait("the other set") { going.allSatisfy(\.hasDeparted) }
        // Breaks their clients' connections.
        for node in going { node.crash(.kill) }
    }

    private func moveUnderFaults() throws {
        crash(gateway.nodes.randomElement(using: &world.random))
        let end = world.elapsed + .seconds(3)
        try shop(until: "the move") { gateway.topology.isReleaseSettled && world.elapsed > end }
    }

    /// Within three seconds it runs again.
    private func crash(_ node: SimulatedNode?) {
        let delay = Duration.milliseconds(Int.random(in: 0...1900, using: &world.random))
        world.schedule(after: delay) { [unowned self] in
            story.tell("\(node?.process.name ?? "") crashes", as: "crash")
            node?.crash(world.random.chance(1, in: 3) ? .powerLoss : .kill)
        }
        world.schedule(after: delay + .seconds(1)) { node?.restart() }
    }

    private func setGreenDistance(microseconds way: Int64) {
        for one in green {
            for other in blue {
                world.fabric.setLatency(
                    one.process, other.process, LatencyModel(microseconds: way...way))
            }
        }
    }

    /// Asks one node at a time, so that no late request undoes the next step.
    private func take(_ step: ReleaseStep, until isDone: (Release?) -> Bool) throws {
        story.tell("\(step)")
        try desk.wait("\(step)") {
            desk.begin { _ = await $0.change(.release(step)) }
            return try world.run(limit: world.elapsed + .seconds(11)) {
                isDone(gateway.topology.release)
            }
        }
    }

    private func shop(until what: String, _ isDone: () -> Bool) throws {
        try desk.wait(what) {
            roundCount += 1
            if roundCount <= Self.roundCountMax { merchants.visitAll() }
            return isDone()
        }
    }

    private func require(_ holds: Bool, _ violation: String) throws {
        if !holds { throw WorldFailure.violated(violation, elapsed: world.elapsed) }
    }

    private func check() throws -> [String] {
        merchants.close()
        try desk.wait("the merchants' requests") { merchants.isDone }
        story.counts["replay"] = try merchants.askAgain()
        try SimulatedOperator(gateway: gateway).wait("the open work") {
            let books = try GatewaySnapshot.read(gateway)
            return books.inFlightKeyCount == 0
                && !books.payments.contains { $0.hasUnfinishedWork || $0.expires != nil }
        }
        let books = try GatewaySnapshot.read(gateway)
        story.counts["payment"] = books.payments.count
        return try merchants.moneyViolations(books) + merchants.eventViolations(books)
            + gateway.links.violations
            + ReplicaChecks(gateway).violations(in: world, limit: .seconds(60))
    }
}

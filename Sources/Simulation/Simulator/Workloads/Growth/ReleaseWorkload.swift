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

/// A release from the three founders to three other nodes, under the payments of all merchants.
final class ReleaseWorkload: Workload {
    /// A restored copy has no release.
    private struct Restored: Error {}

    private unowned let run: SimulationRun
    private var world: World { run.world }
    private var gateway: GatewayWorld { run.gateway }
    private let plan: WorkloadPlan
    private let kind: ReleaseCase
    private let story: GrowthStory
    private let merchants: GrowthMerchants
    private var random: SeededRandom
    private var roundCount = 0
    private var isRestored = false
    private var isOver = false
    private var blue: ArraySlice<SimulatedNode> { gateway.nodes[..<3] }
    private var green: ArraySlice<SimulatedNode> { gateway.nodes[3...] }

    /// So that one page lists a merchant's payments.
    private static let roundCountMax = 80

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        (kind, story) = (plan.options.choice("case") ?? .finish, GrowthStory(run.gateway))
        merchants = GrowthMerchants(plan, run)
        (gateway.balancedNodes, run.joins) = ([0, 1, 2], 0...0)
        for node in green { node.holdStart() }
        let name = gateway.dialect.isStandard ? "iso1987-bcd" : Dialect.standard.name
        guard kind == .declines, !issuersDecline, let dialect = Dialect.shipped(name) else {
            return
        }
        for node in green {
            node.adjust = { [unowned self, earlier = node.adjust] in
                earlier(&$0)
                if !isRestored { $0.links[0].ownConnector = ISO8583Connector(dialect) }
            }
        }
    }

    var counts: [String: Int] { story.counts.merging(merchants.counts, uniquingKeysWith: +) }

    /// Otherwise faults, or other workloads' declines, may rightly decide about the canary.
    private var isUndisturbed: Bool { run.scenario.steps.isEmpty && run.isAlone(plan) }

    private var issuersDecline: Bool { kind == .declines && plan.options.flag("issuers") }

    func open() throws {
        try merchants.open()
        // After an upgrade from an old version it opens amid the steps.
        do { try begin() } catch is Restored {}
    }

    private func begin() throws {
        try take(.begin) { $0 != nil }
        for node in green { node.releaseStart() }
        try wait("the green nodes") { try green.allSatisfy(gateway.isReady) }
        let topology = gateway.topology
        try require(topology.nodes(of: .green).count == 3, "green is not whole")
        try require(topology.isReleaseSettled, "green has taken replicas by itself")
    }

    func play() throws {
        story.tell("\(kind)", as: "case_\(kind)")
        merchants.start()
        defer { merchants.stop() }
        do {
            if kind != .rollback { try tryCanary() }
            if kind == .finish || kind == .rollback { try promote() }
            // These workloads wait for the new version, which a release holds back.
            let isAwaited = run.scenario.load.workloads.contains {
                [.refusals, .controls, .move, .mail, .records].contains($0.kind)
            }
            guard run.scenario.has(.upgrade), isAwaited else { return }
            merchants.stop()
            try wait("the steps") { run.chaos.isOver && run.injector.isAtRest }
            try removeOneSet()
        } catch is Restored {}
    }

    func willRestore() {
        (isRestored, gateway.balancedNodes) = (true, nil)
        merchants.willRestore()
    }

    private func tryCanary() throws {
        try shop(until: "a baseline") { roundCount >= 12 }
        let shard = gateway.merchantGroups.randomElement(using: &random)!
        let terms = CanaryTerms(shards: [shard], merchants: [:], limits: CanaryLimits())
        var verdict: CanaryVerdict? { gateway.topology.release?.verdict }
        // A removed node returns as a green one, and a canary needs three blue replicas.
        var isBlueShort: Bool { gateway.topology.nodes(of: .blue).count < blue.count }
        try take(.canary(terms)) { $0?.canary != nil || $0?.verdict != nil || isBlueShort }
        if isBlueShort { return try require(run.scenario.has(.remove), "blue has lost a node") }
        try wait("the canary's start") {
            verdict != nil || green.contains { $0.servingTerm(of: shard) != nil }
        }
        guard kind != .finish else {
            try shop(until: "the canary") { roundCount >= 24 }
            let stays = gateway.topology.release?.canary != nil
            return try require(stays || !isUndisturbed, "a good canary went back")
        }
        if kind == .silent { for node in green { node.crash(.powerLoss) } }
        if kind == .latency { setGreenDistance(microseconds: 150_000) }
        if issuersDecline { merchants.declinedShard = shard }
        defer { merchants.declinedShard = nil }
        // The judge may change, too.
        if kind == .declines, random.chance(1, in: 2) {
            blue.firstIndex { $0.servingTerm(of: ClusterNode.metaGroup) != nil }.map(crash)
        }
        try shop(until: "the canary") { verdict != nil }
        story.tell(verdict?.description ?? "", as: "went_back")
        guard isUndisturbed else { return }
        // Payments wait for the election that follows a silent leader, which may show first.
        var reasons: [String?] = kind == .silent ? ["silent", "latency"] : [kind.rawValue]
        // A payment that reaches no issuer counts under both verdicts.
        if kind == .declines, !issuersDecline { reasons.append("errors") }
        try require(reasons.contains(verdict?.name), "the canary went back for another reason")
        guard kind == .silent else { return }
        // A reading of a peer's clock counts for a minute.
        try world.run(for: .seconds(65))
        let clocks = blue.map { $0.peek { $0.clockState } }
        try require(clocks.allSatisfy { $0 == .right }, "blue has no agreed time without green")
    }

    private func promote() throws {
        try take(.promote(isForced: !isUndisturbed)) { $0?.serving == .green }
        if kind == .finish || random.chance(1, in: 2) { try moveUnderFaults() }
        guard kind == .rollback else { return }
        try world.run(for: .milliseconds(Int.random(in: 0...1500, using: &random)))
        try take(.rollBack) { $0?.serving == .blue }
        try moveUnderFaults()
    }

    /// Removes one set only now, as steps and other workloads count on all nodes.
    func finish() throws {
        if !isRestored, !isOver { try removeOneSet() }
        try merchants.finish()
    }

    private func removeOneSet() throws {
        let names = gateway.topology.nodes(of: kind == .finish ? .green : .blue).map(\.name)
        let going = gateway.nodes.filter { !names.contains($0.process.name) }
        gateway.balancedNodes = gateway.nodes.indices.filter {
            names.contains(gateway.nodes[$0].process.name)
        }
        try take(kind == .finish ? .finish : .abort) { $0 == nil }
        try wait("the removal") { Set(gateway.topology.nodes.map(\.name)) == Set(names) }
        if kind == .silent { for node in going { node.restart() } }
        try wait("the other set") { going.allSatisfy(\.hasDeparted) }
        // Breaks their clients' connections.
        for node in going { node.crash(.kill) }
        isOver = true
    }

    func violations(in books: Books) throws -> [String] { try merchants.violations(in: books) }

    private func moveUnderFaults() throws {
        crash(Int.random(in: gateway.nodes.indices, using: &random))
        let end = world.elapsed + .seconds(3)
        try shop(until: "the move") { gateway.topology.isReleaseSettled && world.elapsed > end }
    }

    /// Within three seconds it runs again.
    private func crash(_ node: Int) {
        guard plan.isAimed else { return }
        let kind: CrashKind = random.chance(1, in: 3) ? .powerLoss : .kill
        world.schedule(after: .milliseconds(Int.random(in: 0...1900, using: &random))) {
            [unowned self] in
            if run.injector.crash(node, kind, for: .seconds(1)) {
                story.tell("a crash", as: "crash")
            }
        }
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
        try wait("\(step)") {
            run.desk.begin { _ = await $0.change(.release(step)) }
            return try world.run(limit: world.elapsed + .seconds(11)) {
                isRestored || isDone(gateway.topology.release)
            }
        }
    }

    private func shop(until what: String, _ isDone: () -> Bool) throws {
        try wait(what) {
            roundCount += 1
            if roundCount <= Self.roundCountMax { merchants.visitAll() }
            return isDone()
        }
    }

    private func wait(_ what: String, _ isDone: () throws -> Bool) throws {
        try story.wait(what, pauseMax: .milliseconds(300)) { try isRestored || isDone() }
        if isRestored { throw Restored() }
    }

    private func require(_ holds: Bool, _ violation: String) throws {
        if !holds { throw WorldFailure.violated(violation, elapsed: world.elapsed) }
    }
}

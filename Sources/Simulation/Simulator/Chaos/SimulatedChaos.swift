public import Chaos
import Cluster
import Node
import Primitives
import Topology

/// Plays a scenario in virtual time.
public enum SimulatedChaos {
    /// - Parameters:
    ///   - onTraceLine: receives every step of the world.
    ///   - onProgress: called once a second of the scenario, with its time.
    public static func run(
        _ scenario: ChaosScenario, onTraceLine: (@Sendable (String) -> Void)? = nil,
        onProgress: (@Sendable (Duration, String) -> Void)? = nil, scrapes: SimulatedScrapes? = nil
    ) throws -> ChaosObservation {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        let box = ObservationBox()
        do {
            return try World.simulate(seed: scenario.seed, parameters: parameters) { world in
                let stage: any ChaosStage =
                    try scenario.has(.restore)
                    ? RestoreStage(world, scenario) : SimulatedStage(world, scenario)
                stage.run.onProgress = onProgress
                let seen = try stage.play(scrapes)
                box.seen = seen
                return seen
            }
        } catch let failure as WorldFailure {
            guard var seen = box.seen else { throw failure }
            if seen.violations.isEmpty { seen.violations = ["\(failure)"] }
            return seen
        }
    }

    /// Holds the observation of a run that throws it away.
    // Proof: the world's thread has ended when the caller's looks.
    private final class ObservationBox: @unchecked Sendable {
        var seen: ChaosObservation?
    }
}

/// The simulated cluster of a scenario, and the checks of its books.
protocol ChaosStage {
    var run: ChaosRun { get }
    func play(_ scrapes: SimulatedScrapes?) throws -> ChaosObservation
}

private final class SimulatedStage: ChaosStage {
    let run: ChaosRun
    private let world: World
    private let load: ChaosLoad
    private let gateway: GatewayWorld
    private let processors: ChaosProcessors?
    private let devices: ChaosDevices
    private let injector: SimulatedInjector
    private let inspection: GatewayInspection
    /// Nil for a load without webhooks.
    private let shop: SimulatedShop?

    init(_ world: World, _ scenario: ChaosScenario) throws {
        self.world = world
        load = scenario.load
        let places = scenario.cluster.places
        gateway = try GatewayWorld(
            world, nodeCount: places.count, grows: false, places: places, hostForgets: false,
            replicaCount: scenario.cluster.replicaCount ?? ClusterPlan.replicaCountDefault)
        if let time = scenario.cluster.replaceAfter {
            for node in gateway.nodes { node.adjust = { $0.plan.growth.replaceAfter = time } }
        }
        if scenario.has(.backup) {
            gateway.archive = SimulatedArchive(world)
            gateway.archive?.isFaulty = false
        }
        if scenario.has(.dayEnd) {
            let days = try BusinessDays(gateway, shops: [], isMapped: false, speaksISO20022: false)
            days.folders.isFaulty = false
            days.startBank()
        }
        gateway.addEdges(scenario.cluster.edgeCount)
        gateway.addMerchants(load.merchantCount - 1)
        if scenario.has(.upgrade) {
            for node in gateway.nodes { node.versions = .ofFirstRelease }
        }
        for first in places.indices {
            for second in places.indices where first < second {
                guard let way = scenario.cluster.roundTrip(first, second) else { continue }
                let microseconds = way.wholeNanoseconds / 2000
                world.fabric.setLatency(
                    gateway.nodes[first].process, gateway.nodes[second].process,
                    LatencyModel(microseconds: microseconds...(microseconds + microseconds / 20)))
            }
        }
        processors = try ChaosProcessors(scenario, gateway)
        devices = ChaosDevices(scenario, gateway)
        injector = SimulatedInjector(gateway, processors?.first, devices)
        run = ChaosRun(
            scenario, gateway, injector, otherKeys: gateway.otherMerchants.map(\.secretKey))
        inspection = GatewayInspection(gateway, run.customers.recorders[0])
        shop =
            load.hasWebhooks
            ? SimulatedShop(gateway, roundCount: 3, seed: derivedSeed(world.seed, "shop")) : nil
    }

    func play(_ scrapes: SimulatedScrapes?) throws -> ChaosObservation {
        do {
            guard try prepare() else {
                return run.observation(violations: ["the cluster did not start"])
            }
            run.start()
            devices.keepSelling()
            scrapes?.start(gateway, run)
            while !run.isOver { try world.run(for: .milliseconds(500)) }
            return run.observation(violations: try settle())
        } catch let failure as WorldFailure {
            return run.observation(violations: ["\(failure)"] + injector.unexpectedEnds)
        }
    }

    private func prepare() throws -> Bool {
        gateway.start()
        try processors?.start()
        guard try gateway.becomesReady(within: .seconds(60)) else { return false }
        guard try wait(until: { gateway.edges.allSatisfy(\.isReady) }) else { return false }
        let filler = ShardFiller(gateway, megabytes: load.storedMegabytes)
        guard try world.run(limit: world.elapsed + .seconds(600), until: { filler.isDone }) else {
            return false
        }
        if let shop {
            inspection.watch(shop)
            shop.start()
            // A cluster of the first version has no webhooks until it is upgraded.
            _ = try world.run(limit: world.elapsed + .seconds(10)) { shop.isListening }
        }
        devices.register()
        run.subscribers.enroll()
        guard try wait(until: { devices.areReady && run.subscribers.areEnrolled }) else {
            return false
        }
        SimulatedMonitor(gateway, run).start()
        try world.run(for: .milliseconds(100))
        return true
    }

    private func wait(until condition: () -> Bool) throws -> Bool {
        let end = world.elapsed + .seconds(60)
        while !condition(), world.elapsed < end { try world.run(for: .milliseconds(100)) }
        return condition()
    }

    /// The liveness phase: nothing is broken any more, and everything has to come to rest.
    private func settle() throws -> [String] {
        devices.close()
        run.subscribers.audit()
        _ = try world.run(limit: world.elapsed + .seconds(240)) { run.subscribers.areAudited }
        try processors?.closeDay()
        let final = try GatewayScenario.settle(gateway, until: world.elapsed + .seconds(240)) {
            if run.isAtRest, !devices.areDone { try processors?.resendOfflinePayments() }
            return run.isAtRest && devices.areDone && (shop?.isDone ?? true)
        }
        let end = world.elapsed + run.audit()
        while !run.isAtRest, world.elapsed < end { try world.run(for: .milliseconds(500)) }
        var found = run.isAtRest ? [] : ["P7 payments still wait or fail, or a node is missing"]
        found += GatewayChecks(final, clients: run.customers.clients)
            .violations(money: processors?.violations(final))
        if let shop { found += try inspection.eventViolations(final, of: shop) }
        found += try ReplicaChecks(gateway).violations(in: world, limit: .seconds(60))
        found += run.subscribers.violations
        return found + devices.violations + gateway.links.violations + injector.unexpectedEnds
    }
}

import Chaos
import Node
import Primitives

/// Plays a scenario with a restore in the world of `sunny simulate restore`, with its shops, its
/// operator and its verdict. The usual customers' history cannot be linearizable once the archive
/// has lost answers.
///
///     the step ─▶ the archive fails ─lag─▶ power loss ─▶ restore, adoption ─▶ the original returns
final class RestoreStage: ChaosStage {
    let run: ChaosRun
    private let world: World
    private let restore: RestoreRun
    private let shops: RestoreShops
    private let devices: ChaosDevices
    private let injector: SimulatedInjector
    /// Set when the archive first fails.
    private var isDoomed = false
    /// The orders that were begun while the archive was down.
    private var unarchivedCount = 0

    init(_ world: World, _ scenario: ChaosScenario) throws {
        self.world = world
        restore = try RestoreRun(world, for: scenario)
        devices = ChaosDevices(scenario, restore.gateway)
        restore.devices = devices.devices
        shops = RestoreShops(scenario.load, restore, devices)
        injector = SimulatedInjector(restore.gateway, restore.others.processors.first, devices)
        run = ChaosRun(scenario, restore.gateway, injector, otherKeys: [])
        run.load = shops
    }

    func play(_ scrapes: SimulatedScrapes?) throws -> ChaosObservation {
        do {
            _ = try restore.prepare()
            SimulatedMonitor(restore.gateway, run).start()
            try world.run(for: .milliseconds(100))
            run.start()
            scrapes?.start(restore.gateway, run)
            noteArchived()
            while !run.isOver || !injector.restoreLags.isEmpty {
                guard let lag = injector.restoreLags.first else {
                    try pass(.milliseconds(50))
                    continue
                }
                try loseCluster(after: lag)
                injector.restoreLags.removeFirst()
            }
            shops.stopWatching()
            let verdict = try restore.verdict()
            var seen = run.observation(violations: verdict.violations)
            let story =
                "; \(unarchivedCount) orders began while the archive was down; seen: "
                + verdict.counts.keys.sorted().joined(separator: ", ")
            for (number, step) in seen.steps where step.disturbance.fault == .restore {
                seen.steps[number]?.evidence = step.evidence.map { $0 + story }
            }
            return seen
        } catch let failure as WorldFailure {
            return run.observation(violations: ["\(failure)"] + injector.unexpectedEnds)
        }
    }

    private func loseCluster(after lag: Duration) throws {
        let (original, orderCount) = (restore.gateway.nodes, restore.book.orders.count)
        (isDoomed, restore.archive.isDown) = (true, true)
        try pass(lag)
        unarchivedCount += restore.book.orders.count - orderCount
        for node in original { node.crash(.powerLoss) }
        let lost = restore.shops.flatMap(\.lastAnswered)
        try restore.recover(to: .latest)
        restore.revive(original, isCutOff: false)
        for request in lost { request() }
        try pass(RestoreRun.revival + .milliseconds(1))
    }

    /// Runs the world, with its payers.
    private func pass(_ time: Duration) throws {
        let end = world.elapsed + time
        while world.elapsed < end {
            restore.others.playPayers()
            try world.run(for: min(end - world.elapsed, .milliseconds(200)))
        }
    }

    private func noteArchived() {
        let told = restore.book.orders.flatMap(\.payments)
        world.schedule(after: RestoreRun.archiving) { [self] in
            guard !isDoomed else { return }
            restore.archived = told
            noteArchived()
        }
    }
}

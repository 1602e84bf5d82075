import Chaos
import Links
import Node
import Primitives
import Topology

/// Plays any plan, and judges it by the same checks.
///
///     start ─▶ open ─▶ steps beside workloads ─▶ heal ─▶ finish ─▶ close the books ─▶ checks
struct PlanRunner {
    let run: SimulationRun
    let scrapes: SimulatedScrapes?
    private var world: World { run.world }
    private var gateway: GatewayWorld { run.gateway }
    private var hookServers: [SimulatedHooks] { [gateway.hooks] + gateway.hooks.others.values }

    private static let tick = Duration.milliseconds(250)
    /// Waits do not time out during faults, so those after the last step need a bound of their own.
    /// A restore whose first copy cannot open takes about two minutes.
    private static let troubleMax = Duration.seconds(400)
    /// Beyond the load: many times a year of renewals, which is the longest workload.
    private static let overtimeMax = Duration.seconds(3600)

    func play() throws -> ChaosObservation {
        defer { world.endFibers() }
        var (found, counts) = ([String](), [String: Int]())
        do {
            try start()
            try live()
            try heal()
            try judge(into: &found, &counts)
        } catch let failure as WorldFailure {
            found.append("\(failure)")
        }
        found += gateway.links.violations + run.injector.unexpectedEnds
        var seen = run.chaos.observation(violations: found)
        seen.counts = ([run.counts, run.operations.counts] + run.workloads.map(\.counts))
            .reduce(counts) { $0.merging($1, uniquingKeysWith: +) }
        if run.scenario.has(workload: .growth) {
            seen.counts["virtual_second"] = Int(world.elapsed.wholeMilliseconds / 1000)
        }
        seen.idleWorkloads = run.namedWorkloads.filter {
            found.isEmpty && !$0.workload.counts.values.contains { $0 > 0 }
        }.map(\.name)
        seen.traceHash = world.traceHash
        return seen
    }

    private func start() throws {
        gateway.otherLinks = run.counterparts.links
        if run.counterparts.links.contains(where: \.archivesFirst) { run.keepBackups() }
        let refusals: [ChaosFault] = [.acquirerRefusing, .acquirerCommand]
        if run.scenario.cluster.hasProcessors || run.scenario.has(workload: .money)
            || run.scenario.has(workload: .controls) || refusals.contains(where: run.scenario.has)
        {
            gateway.revisions = Revisions(run)
        }
        gateway.hooks.clocks = { [unowned run] in (run.calendar.now, run.gateway.calmTime) }
        gateway.hooks.meetsErasures = run.scenario.load.workloads.contains {
            [.records, .savedCards, .cardFiles, .mail].contains($0.kind)
        }
        // They configure the nodes.
        _ = (run.operations, run.chaos)
        gateway.start(joins: run.joins)
        run.counterparts.start()
        countTrouble(since: .zero)
        if !run.scenario.meetsFounding { try awaitFounding() }
        let filler = ShardFiller(gateway, megabytes: run.scenario.load.storedMegabytes)
        try run.desk.wait("the stored data") { filler.isDone }
        for processor in run.counterparts.processors { try processor.giveCredentials() }
        try run.events.open()
        try inEachWorkload("open") { if !awaitsUpgrade($0) { try $0.open() } }
        try run.operations.prepare()
    }

    private func awaitFounding() throws {
        let founders = gateway.nodes.prefix(run.scenario.cluster.founderCount ?? .max)
        try SimulatedOperator(gateway: gateway, pauseMax: Self.tick).wait("the start") {
            try founders.allSatisfy {
                try gateway.isReady($0)
                    && gateway.status(of: $0)?.connected.count ?? 0 >= founders.count - 1
            } && gateway.edges.allSatisfy(\.isReady)
        }
        try run.awaitVersion()
    }

    private func awaitsUpgrade(_ workload: any Workload) -> Bool {
        run.scenario.firstVersion < .ofAllWorkloads && !workload.worksInAnyVersion
    }

    private func live() throws {
        if !run.scenario.steps.isEmpty { SimulatedMonitor(run).start() }
        try world.run(for: .milliseconds(100))
        run.chaos.beforeHealing = { [unowned run] heal in
            run.world.spawn("the payments under lasting faults") {
                try ProgressChecks(run).requireUnderFaults()
                heal()
            }
        }
        run.chaos.start()
        scrapes?.start(gateway, run.chaos)
        try inEachWorkload("play") { workload in
            if awaitsUpgrade(workload) {
                try run.desk.wait("the upgrade") { gateway.topology.version >= .ofAllWorkloads }
                try run.awaitVersion()
                try workload.open()
            }
            try workload.play()
        }
        while !run.chaos.isOver { try world.run(for: Self.tick) }
    }

    private func heal() throws {
        world.note("phase: heal")
        try run.desk.wait("the restore") { !run.operations.isRestoring }
        run.injector.heal()
        for server in hookServers { server.isHealed = true }
        try run.desk.wait("the repairs and orders", why: { waits }) {
            run.injector.isAtRest && run.operations.isAtRest
        }
        try ProgressChecks(run).requireAfterHealing()
        try run.events.finish()
        try inEachWorkload("finish") { try $0.finish() }
    }

    private func judge(into found: inout [String], _ counts: inout [String: Int]) throws {
        world.note("phase: close")
        let books: Books
        (books, found, counts) = try BookClosing(run).close()
        world.note("phase: check")
        for payment in books.payments { gateway.revisions?.note(payment) }
        found += try run.operations.violations(in: books) + run.events.violations(in: books)
        found += try run.operations.notices.violations()
        found += try run.providerBooks.violations(in: books)
        for workload in run.workloads { found += try workload.violations(in: books) }
        if gateway.doubtfulRequestCount > 0 {
            try run.desk.wait("the requests in doubt") { gateway.doubtfulRequestCount == 0 }
        }
        if run.scenario.has(.stateBitFlip) { ReplicaChecks(gateway).readBooks() }
        var (different, snapshots) = ([String](), SlowSnapshots(run))
        repeat {
            different = try ReplicaChecks(gateway).violations(in: world, limit: .seconds(60))
        } while try !different.isEmpty && snapshots.haveAdvanced()
        found += different
        found += try MentionChecks(gateway: gateway).violations()
        world.note("phase: end")
    }

    /// Runs a script for all workloads side by side, and waits for the last.
    private func inEachWorkload(_ phase: String, _ script: @escaping (any Workload) throws -> Void)
        throws
    {
        world.note("phase: \(phase)")
        let fibers = run.namedWorkloads.map { name, workload in
            world.spawn(name) { try script(workload) }
        }
        let end = world.elapsed + run.scenario.load.duration + Self.overtimeMax
        while !fibers.allSatisfy(\.isDone) {
            if world.elapsed > end { world.fail("P3 no end of the phase \(phase): \(waits)") }
            try world.run(for: .milliseconds(50))
        }
    }

    /// Stops the clock of all waits during faults.
    private func countTrouble(since begun: Duration) {
        world.schedule(after: Self.tick) {
            let isCalm = run.isCalm
            if !isCalm { gateway.troubledTime += Self.tick }
            if world.elapsed - begun > Self.troubleMax {
                world.fail("P3 no end of a restore or a repair: \(waits)")
            }
            countTrouble(since: isCalm || !run.chaos.lasting.isEmpty ? world.elapsed : begun)
        }
    }

    private var waits: String {
        let fibers = world.fibers.all.map { "\($0.name) awaits \($0.awaited ?? "a timer")" }
        let absent = gateway.nodes.filter { $0.topology == nil }.map { "\($0.process) is away" }
        return (fibers + run.operations.orders.open + absent).joined(separator: "; ")
    }
}

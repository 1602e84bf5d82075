package import Chaos
import Primitives

/// Plays a scenario on any back-end: brings the customers, does the conductor's directives, and
/// collects the proofs. The back-end lets the time pass, and checks its books afterwards.
///
///     waiting ─start─▶ playing ─load and steps over─────────────▶ over
///                         └─abort─▶ removing ─probes find nothing─┘
package final class ChaosRun {
    private enum State {
        case waiting, playing, removing, over
    }

    private let scenario: ChaosScenario
    private let front: any GatewayFront
    private let injector: any FaultInjector
    let customers: ChaosCustomers
    /// The back-end has them enrolled before the start, and audited at the end.
    package let subscribers: ChaosSubscribers
    private var state = State.waiting
    private var conductor: ChaosConductor
    package private(set) var view: ClusterView
    private var seen = ChaosObservation()
    private var origin = Duration.zero
    private var now: Duration { front.elapsed - origin }
    /// The steps in force, in the order of their beginning. Momentary ones stay until the end.
    private var active: [(number: Int, record: StepRecord)] = []
    private var probes: [Int: FaultInjector.Probe] = [:]
    /// Every direction that a step has met, with the faults that the back-end has for it.
    private var ways: [(way: ChaosWay, faults: TroubledWay.Faults)] = []
    private var clockOffsets: [Duration]
    private var reportedSecond: Int64 = 0

    /// Gets a line for each second of the scenario.
    package var onProgress: ((Duration, String) -> Void)?
    /// Asked before each fault; a reason aborts the run instead.
    package var objection: (Disturbance) -> String? = { _ in nil }

    /// Called when the load is over and only faults `for: ever` are left. Its callback ends them.
    var beforeHealing: (@escaping () -> Void) -> Void = { $0() }
    private var isHealing = false
    /// When those were ended. Orders that they have blocked get their time from then on.
    private var healedAt = Duration.zero

    private static let tickInterval = Duration.milliseconds(50)
    /// Steps that have not ended so long after the load are given up.
    private static let overtimeMax = Duration.seconds(120)
    private static let removalMax = Duration.seconds(10)

    /// - Parameter otherKeys: of the merchants beside the shop.
    package init(
        _ scenario: ChaosScenario, _ front: any GatewayFront, _ injector: any FaultInjector,
        otherKeys: [String]
    ) {
        self.scenario = scenario
        self.front = front
        self.injector = injector
        customers = ChaosCustomers(scenario, front, otherKeys: otherKeys)
        subscribers = ChaosSubscribers(scenario, front)
        conductor = ChaosConductor(scenario)
        view = ClusterView(places: scenario.cluster.places)
        clockOffsets = scenario.cluster.places.map { _ in .zero }
    }

    package var isOver: Bool { state == .over }
    /// Whether every request has its answer, payments succeed again, and every process is back.
    package var isAtRest: Bool { customers.isDone && injector.isAtRest }

    var isLoadOver: Bool {
        state != .waiting && (state != .playing || now >= scenario.load.duration)
    }
    /// The faults in force, without momentary and counted ones.
    var lasting: [Disturbance] { active.map(\.record.disturbance).filter { $0.duration > .zero } }
    var begun: [Disturbance] { seen.steps.sorted { $0.key < $1.key }.map(\.value.disturbance) }

    package func start() {
        origin = front.elapsed
        state = .playing
        noteLeader()
        customers.start()
        tick()
    }

    /// Reads every payment once more. Returns the time within which the run is at rest again.
    package func audit() -> Duration { customers.audit(at: Array(view.places.indices)) }

    /// The record of the run, with the promises that the back-end has found broken.
    package func observation(violations: [String]) -> ChaosObservation {
        var seen = seen
        seen.traffic = customers.traffic
        seen.paymentCount = customers.paymentCount
        seen.violations = violations + customers.violations
        seen.duration = front.elapsed
        return seen
    }

    // MARK: The cluster

    package func take(_ sight: NodeSight?, of node: Int) {
        view.take(sight, of: node)
        if state == .playing { noteLeader() }
    }

    package func takeBreakers(isAnyOpen: Bool) {
        guard state == .playing, isAnyOpen != view.isBreakerOpen else { return }
        view.isBreakerOpen = isAnyOpen
        seen.breakers.append((now, isAnyOpen))
    }

    private var leaderName: String? { view.leader.map { ChaosMachine.node($0).name } }

    private func noteLeader() {
        guard let leaderName, leaderName != seen.leaders.last?.node else { return }
        seen.leaders.append((now, leaderName))
    }

    // MARK: Steps

    private func tick() {
        guard state == .playing else { return }
        collectProofs()
        for directive in conductor.advance(to: now, view, customers.traffic)
        where state == .playing {
            switch directive {
            case .begin(let number, let disturbance): begin(number, disturbance)
            case .end(let number, _): end(number)
            case .abort(let reason): abort(reason)
            }
        }
        guard state == .playing else { return }
        enforce()
        report()
        let overtime = now - max(scenario.load.duration, healedAt)
        if lasting.contains(where: \.isPermanent) {
            if overtime >= (lasting.allSatisfy(\.isPermanent) ? .zero : Self.overtimeMax) { heal() }
        } else if overtime >= (conductor.isOver && injector.isAtRest ? .zero : Self.overtimeMax) {
            collectProofs()
            endAll()
            return state = .over
        }
        front.schedule(after: Self.tickInterval) { [self] in tick() }
    }

    /// Ends the faults that never heal by themselves, as the books cannot be read under them.
    private func heal() {
        guard !isHealing else { return }
        isHealing = true
        beforeHealing { [self] in
            for (number, record) in active where record.disturbance.isPermanent { end(number) }
            (isHealing, healedAt) = (false, now)
        }
    }

    private func begin(_ number: Int, _ disturbance: Disturbance) {
        if let reason = objection(disturbance) { return abort(reason) }
        let fault = disturbance.fault
        front.note("fault: \(fault.rawValue) of \(disturbance.subject) begins")
        let record = StepRecord(disturbance, begun: now)
        seen.steps[number] = record
        active.append((number, record))
        for way in disturbance.ways where !ways.contains(where: { $0.way == way }) {
            ways.append((way, []))
        }
        if fault.isOfWays {
            probes[number] = Self.probe("data between the machines met it") { [injector] in
                disturbance.ways.reduce(0) { $0 + injector.metCount(of: fault, on: $1) }
            }
        } else if fault.isOfLoad {
            probes[number] = Self.probe("additional requests were sent") { [customers] in
                customers.addedCounts[fault] ?? 0
            }
        } else {
            probes[number] = injector.begin(disturbance)
        }
    }

    /// A probe that has its proof once a counter has risen.
    package static func probe(
        _ evidence: String, _ count: @escaping () -> Int
    ) -> FaultInjector.Probe {
        let before = count()
        return { count() > before ? evidence : nil }
    }

    private func collectProofs() {
        for number in probes.keys.sorted() {
            guard let evidence = probes[number]?() else { continue }
            seen.steps[number]?.evidence = evidence
            probes[number] = nil
        }
    }

    private func end(_ number: Int) {
        guard let place = active.firstIndex(where: { $0.number == number }) else { return }
        let disturbance = active.remove(at: place).record.disturbance
        let fault = disturbance.fault
        front.note("fault: \(fault.rawValue) of \(disturbance.subject) ends")
        if !fault.isOfWays, !fault.isOfLoad { injector.end(disturbance) }
        // Damage to real files may outlast a short step; the node starts only after it.
        if !fault.destroysData { probes[number] = nil }
        if !fault.isMomentary { seen.steps[number]?.ended = now }
    }

    private func endAll() {
        for (number, _) in active { end(number) }
        enforce()
        customers.stop()
    }

    /// Derives connections, clocks and load from the steps in force, which may overlap.
    private func enforce() {
        let now = now
        let inForce = active.map(\.record).filter { $0.isInForce(at: now) }
        for (place, old) in ways.enumerated() {
            let faults = inForce.map(\.disturbance).filter {
                $0.fault.isOfWays && $0.ways.contains(old.way)
            }
            guard faults != old.faults else { continue }
            ways[place].faults = faults
            injector.set(faults, of: old.way)
        }
        for (node, old) in clockOffsets.enumerated() {
            let offset = inForce.reduce(Duration.zero) { $0 + $1.clockOffset(of: node, at: now) }
            guard offset != old else { continue }
            clockOffsets[node] = offset
            injector.setWallClock(of: node, offBy: offset)
        }
        func factor(of fault: ChaosFault) -> Int {
            let amount = inForce.last { $0.disturbance.fault == fault }?.disturbance.amount
            return if case .factor(let factor)? = amount { factor } else { 1 }
        }
        customers.spikeFactor = factor(of: .spike)
        customers.stormFactor = factor(of: .retryStorm)
    }

    private func report() {
        let second = now.wholeMilliseconds / 1000
        guard let onProgress, second > reportedSecond else { return }
        reportedSecond = second
        let served = customers.traffic.recent(.served, at: now) ?? 100
        let broken = active.map(\.record.disturbance).filter { !$0.fault.isMomentary }
        let parts = [
            "\(customers.traffic.count) requests", "\(ChaosText.figure(served, .served)) served",
            "leader \(leaderName ?? "none")",
        ]
        onProgress(
            .seconds(second),
            (parts + broken.map { "\($0.fault.rawValue) \($0.subject)" }).joined(separator: ", "))
    }

    // MARK: Abort

    /// Ends the load and every fault, and has probes confirm that.
    package func abort(_ reason: String) {
        guard state == .playing else { return }
        state = .removing
        seen.abortReason = reason
        let begun = now
        endAll()
        confirmRemoval(since: begun)
    }

    private func confirmRemoval(since begun: Duration) {
        injector.findLeftovers(on: ways.map(\.way)) { [self] leftovers in
            guard leftovers.isEmpty || now - begun >= Self.removalMax else {
                return front.schedule(after: Self.tickInterval) { [self] in
                    confirmRemoval(since: begun)
                }
            }
            seen.removal = (now - begun, leftovers)
            state = .over
        }
    }
}

extension ChaosFault {
    fileprivate var isOfWays: Bool { subject == .connections && self != .reset }
    fileprivate var isOfLoad: Bool { self == .spike || self == .retryStorm }
}

extension StepRecord {
    /// False between two cuts of a flapping connection.
    fileprivate func isInForce(at now: Duration) -> Bool {
        disturbance.fault != .flapping || Int((now - begun) / disturbance.time) % 2 == 0
    }

    fileprivate func clockOffset(of node: Int, at now: Duration) -> Duration {
        guard disturbance.nodes.contains(node) else { return .zero }
        return switch (disturbance.fault, disturbance.amount) {
        case (.clockJump, _): disturbance.time
        case (.clockDrift, .percent(let percent)?): (now - begun) * percent / 100
        default: .zero
        }
    }
}

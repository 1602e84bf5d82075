import Primitives

/// Decides when each step begins and ends, from what its back-end tells it some times a second. The
/// same scenario and seed give the same order on every back-end; chance, where a target leaves it
/// something, comes from the seed and the step's name.
public struct ChaosConductor: Sendable {
    public enum Directive: Hashable, Sendable {
        /// The step's number, and what to break.
        case begin(Int, Disturbance)
        case end(Int, Disturbance)
        /// Everything has to be mended at once.
        case abort(String)
    }

    private enum State {
        case waiting
        case lasting(Disturbance, until: Duration)
        case over(at: Duration)
    }

    private let scenario: ChaosScenario
    private var states: [State]
    /// Since when figures of aborts are out of their bounds.
    private var badSince: [Duration?]
    private var firstLeader: Int?
    private var firstReplicas: Set<String>?
    public private(set) var isAborted = false

    public init(_ scenario: ChaosScenario) {
        self.scenario = scenario
        states = scenario.steps.map { _ in .waiting }
        badSince = scenario.aborts.map { _ in nil }
    }

    public var isOver: Bool {
        isAborted || states.allSatisfy { if case .over = $0 { true } else { false } }
    }

    /// - Parameter now: the time since the first customer.
    public mutating func advance(
        to now: Duration, _ view: ClusterView, _ traffic: TrafficLog
    ) -> [Directive] {
        guard !isAborted else { return [] }
        firstLeader = firstLeader ?? view.leader
        firstReplicas = firstReplicas ?? view.replicas
        var directives: [Directive] = []
        for (number, state) in states.enumerated() {
            if case .lasting(let disturbance, let end) = state, now >= end {
                states[number] = .over(at: now)
                directives.append(.end(number, disturbance))
            }
        }
        for (number, step) in scenario.steps.enumerated() {
            // A condition that the load has not brought about will not come.
            if case .waiting = states[number], case .when = step.start,
                now >= scenario.load.duration
            {
                states[number] = .over(at: now)
            }
            guard case .waiting = states[number], isDue(step, now, view, traffic),
                let disturbance = step.disturbance(
                    in: view, seed: scenario.seed,
                    link: scenario.cluster.place(ofLink: step.link) ?? 0)
            else { continue }
            directives.append(.begin(number, disturbance))
            states[number] =
                step.duration == .zero || step.isPermanent
                ? .over(at: now) : .lasting(disturbance, until: now + step.duration)
        }
        if let reason = abortReason(now, traffic) {
            isAborted = true
            directives.append(.abort(reason))
        }
        return directives
    }

    private func isDue(
        _ step: ChaosStep, _ now: Duration, _ view: ClusterView, _ traffic: TrafficLog
    ) -> Bool {
        switch step.start {
        case .at(let time): return now >= time
        case .after(let place, let pause):
            guard case .over(let end) = states[place] else { return false }
            return now >= end + pause
        case .payments(let count): return traffic.paymentCount >= count
        case .when(.noLeader): return firstLeader != nil && view.leader == nil
        case .when(.newLeader): return view.leader != nil && view.leader != firstLeader
        case .when(.newReplicas): return view.replicas != firstReplicas
        case .when(.breakerOpen): return view.isBreakerOpen
        case .when(.slowAnswers): return (traffic.recent(.prompt, at: now) ?? 100) < 80
        }
    }

    private mutating func abortReason(_ now: Duration, _ traffic: TrafficLog) -> String? {
        for (number, abort) in scenario.aborts.enumerated() {
            guard let figure = traffic.recent(abort.probe, at: now),
                !abort.bound.holds(figure)
            else {
                badSince[number] = nil
                continue
            }
            let since = badSince[number] ?? now
            badSince[number] = since
            if now - since >= abort.patience {
                return "\(abort.probe.rawValue) is \(ChaosText.figure(figure, abort.probe)) for "
                    + ChaosText.time(abort.patience)
            }
        }
        return nil
    }
}

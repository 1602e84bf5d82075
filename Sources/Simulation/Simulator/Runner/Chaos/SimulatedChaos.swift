public import Chaos
package import Node
import Primitives

/// Plays a plan in virtual time.
public enum SimulatedChaos {
    /// - Parameters:
    ///   - onTraceLine: receives every step of the world.
    ///   - onProgress: called once a second of the scenario, with its time.
    public static func run(
        _ scenario: ChaosScenario, onTraceLine: (@Sendable (String) -> Void)? = nil,
        onProgress: (@Sendable (Duration, String) -> Void)? = nil, scrapes: SimulatedScrapes? = nil
    ) throws -> ChaosObservation {
        try play(
            scenario, onTraceLine: onTraceLine, scrapes: scrapes,
            prepare: { $0.chaos.onProgress = onProgress }, { $1 })
    }

    /// - Parameters:
    ///   - plantedDefect: the name of a service that a test has made to fail.
    ///   - adjust: changes the configuration of all nodes.
    package static func verdict(
        _ scenario: ChaosScenario, onTraceLine: (@Sendable (String) -> Void)? = nil,
        plantedDefect: String? = nil,
        adjust: @escaping @Sendable (inout NodeConfiguration) -> Void = { _ in }
    ) throws -> MoneyScenario.Verdict {
        let prepare: @Sendable (SimulationRun) -> Void = { run in
            run.adjust(adjust)
            guard let plantedDefect else { return }
            for node in run.gateway.nodes {
                node.onDefect = { [fail = node.onDefect] text in
                    if !text.split(separator: " ").contains(plantedDefect[...]) { fail(text) }
                }
            }
        }
        return try play(scenario, onTraceLine: onTraceLine, prepare: prepare) {
            MoneyScenario.Verdict(
                traceHash: $1.traceHash, counts: $1.counts, violations: $1.violations)
        }
    }

    /// - Parameters:
    ///   - prepare: runs before the nodes start.
    ///   - report: also runs after a failure, which is then among the violations.
    static func play<Output: Sendable>(
        _ scenario: ChaosScenario, onTraceLine: (@Sendable (String) -> Void)? = nil,
        scrapes: SimulatedScrapes? = nil,
        prepare: @escaping @Sendable (SimulationRun) throws -> Void = { _ in },
        _ report: @escaping @Sendable (SimulationRun, ChaosObservation) throws -> Output
    ) throws -> Output {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        return try World.simulate(seed: scenario.seed, parameters: parameters) { world in
            let run = try SimulationRun(scenario, in: world)
            try prepare(run)
            var seen = try PlanRunner(run: run, scrapes: scrapes).play()
            if let failure = world.takeFailure(), !seen.violations.contains("\(failure)") {
                seen.violations.append("\(failure)")
            }
            return try report(run, seen)
        }
    }
}

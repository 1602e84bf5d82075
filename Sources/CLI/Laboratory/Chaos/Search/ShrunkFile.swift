import Chaos
import CommandKit
import ConfigText

/// A failing plan, made small and written as a scenario.
struct ShrunkFile: Encodable {
    let path: String
    private(set) var steps: Int
    private(set) var runs = 0

    /// Writes each smaller plan at once, so that an interruption loses nothing.
    ///
    /// - Parameter outcome: has a violation, whose symptom the smaller plans have to keep.
    init(
        _ plan: ChaosScenario, _ outcome: PlanOutcome, to path: String, within time: Duration,
        isStopped: () -> Bool = { false }
    ) throws {
        (self.path, steps) = (path, plan.steps.count)
        let (symptom, end) = (outcome.symptoms[0], ContinuousClock.now + time)
        try write(plan, outcome.violations[0])
        _ = try PlanShrinker.shrink(plan) { candidate in
            guard ContinuousClock.now < end, !isStopped() else { return false }
            runs += 1
            let seen = try PlanOutcome.playApart(candidate)
            guard let place = seen.symptoms.firstIndex(of: symptom) else { return false }
            steps = candidate.steps.count
            try write(candidate, seen.violations[place])
            Console.progress("shrinking \(plan.name): run \(runs), steps: \(steps)")
            return true
        }
    }

    var line: String {
        "shrunk to \(steps) \(steps == 1 ? "step" : "steps"): "
            + "sunny chaos run \(ChaosPlayer.shellWord(path))"
    }

    private func write(_ plan: ChaosScenario, _ violation: String) throws(CommandFailure) {
        var lines = ["# Failed with:"]
        // YAML allows no control characters, not even in a comment.
        for word in violation.prefix(600).split(whereSeparator: { $0.isWhitespace || $0 < " " }) {
            if lines[lines.count - 1].count + word.count >= 100 { lines.append("#") }
            lines[lines.count - 1] += " " + word
        }
        try Files.write(
            (lines + [ScenarioWriter.text(plan), ""]).joined(separator: "\n"), to: path)
    }
}

import Primitives

/// The result of a plan, as far as a search needs it.
public struct PlanOutcome: Codable, Sendable {
    public var violations: [String]
    public var payments = 0
    public var virtualSeconds: Int64 = 0
    /// A name for each step that is proved to have taken effect.
    public var faults: [String] = []
    public var counts: [String: Int] = [:]
    /// The workloads that did something, the links, and the operations and faults with an effect.
    public var features: [String] = []

    /// Of a run that gave no observation.
    public init(failure: String) { violations = [failure] }

    public init(_ plan: ChaosScenario, _ seen: ChaosObservation) {
        let proved = plan.steps.indices.filter { seen.steps[$0]?.evidence != nil }
            .map { plan.steps[$0] }
        (violations, payments, counts) = (seen.violations, seen.paymentCount, seen.counts)
        virtualSeconds = seen.duration.wholeMilliseconds / 1000
        faults = proved.map(\.fault.rawValue)
        features = PairTable.features(of: plan, proved: proved, idle: seen.idleWorkloads)
    }

    /// The first words of each violation, without ids, amounts and times. Two runs with the same
    /// symptom count as the same failure.
    public var symptoms: [String] {
        violations.map { violation in
            let words = violation.prefix { !$0.isNewline }.split { " ,:;".contains($0) }
            return words.enumerated().filter { place, word in
                place == 0 && word.count == 2 || !word.contains { $0.isNumber || $0 == "_" }
            }.prefix(8).map(\.element).joined(separator: " ")
        }
    }
}

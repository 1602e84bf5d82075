import Chaos
import Simulator
import Testing

/// Plays a preset's seeds until every case has occurred. Each seed has to keep every promise.
///
/// - Parameter least: the number of seeds that are played in any case.
func expectCases(
    _ cases: [String], in seeds: some Sequence<UInt64>, least: Int,
    sourceLocation: SourceLocation = #_sourceLocation, of preset: (UInt64) -> ChaosScenario
) throws {
    var missing = cases
    for (count, seed) in seeds.enumerated() where count < least || !missing.isEmpty {
        let verdict = try SimulatedChaos.verdict(preset(seed))
        #expect(verdict.violations == [], "seed \(seed)", sourceLocation: sourceLocation)
        missing.removeAll { verdict.counts[$0, default: 0] > 0 }
    }
    #expect(missing == [], sourceLocation: sourceLocation)
}

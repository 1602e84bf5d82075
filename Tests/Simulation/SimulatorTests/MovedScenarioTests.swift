import Simulator
import Testing

/// Nodes whose addresses change.
@Suite struct MovedScenarioTests {
    @Test("nodes with new addresses find each other", .tags(.long))
    func found() throws {
        for seed in 1...4 as ClosedRange<UInt64> {
            let violations = try MovedScenario.run(seed: seed)
            #expect(violations == [], "seed \(seed)")
        }
    }
}

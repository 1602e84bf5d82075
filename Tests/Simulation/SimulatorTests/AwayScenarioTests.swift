import Simulator
import Testing

/// A node that is away for a while.
@Suite struct AwayScenarioTests {
    @Test("it comes back by the log, and is ready once it has everything", .tags(.long))
    func returns() throws {
        for seed in 1...4 as ClosedRange<UInt64> {
            let violations = try AwayScenario.run(seed: seed)
            #expect(violations == [], "seed \(seed)")
        }
    }
}

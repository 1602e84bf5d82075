import Simulator
import Testing

/// A cluster with a node of the first release.
@Suite struct VersionScenarioTests {
    @Test("the version rises once the last older node is replaced", .tags(.long))
    func rises() throws {
        for seed in 1...4 as ClosedRange<UInt64> {
            let violations = try VersionScenario.run(seed: seed)
            #expect(violations == [], "seed \(seed)")
        }
    }
}

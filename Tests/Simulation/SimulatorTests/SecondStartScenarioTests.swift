import Simulator
import Testing

/// A node that is started twice.
@Suite struct SecondStartScenarioTests {
    @Test("a second start with an empty folder does not end the node that runs", .tags(.long))
    func refused() throws {
        for seed in 1...4 as ClosedRange<UInt64> {
            let violations = try SecondStartScenario.run(seed: seed)
            #expect(violations == [], "seed \(seed)")
        }
    }
}

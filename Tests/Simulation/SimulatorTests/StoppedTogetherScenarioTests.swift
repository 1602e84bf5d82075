import Simulator
import Testing

/// Nodes that are stopped at the same moment.
@Suite struct StoppedTogetherScenarioTests {
    @Test(
        "two nodes that end together do not hand the leadership to each other again and again",
        .tags(.long))
    func together() throws {
        for seed in 1...6 as ClosedRange<UInt64> {
            let termCount = try StoppedTogetherScenario.run(seed: seed)
            #expect(termCount <= StoppedTogetherScenario.termCountMax, "seed \(seed)")
        }
    }
}

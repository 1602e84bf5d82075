import Simulator
import Testing

/// A node that cannot reach a leader, and a third one that reaches both.
@Suite struct RelayScenarioTests {
    @Test(
        "a follower that is cut off from its leader is served by way of the third node",
        .tags(.long))
    func relayed() throws {
        for seed in 1...4 as ClosedRange<UInt64> {
            #expect(try RelayScenario.run(seed: seed), "seed \(seed)")
        }
    }
}

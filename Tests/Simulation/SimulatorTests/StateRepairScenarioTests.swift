import Simulator
import Testing

/// Rows of the stored state that cannot be read.
@Suite struct StateRepairScenarioTests {
    @Test(
        "a node whose books cannot be read gets them from a peer, and nothing is lost", .tags(.long)
    )
    func repaired() throws {
        for seed in 1...3 as ClosedRange<UInt64> {
            let verdict = try StateRepairScenario.run(seed: seed)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(verdict.paymentCount > 0, "seed \(seed)")
            #expect(verdict.repairCount == 1, "seed \(seed)")
        }
    }
}

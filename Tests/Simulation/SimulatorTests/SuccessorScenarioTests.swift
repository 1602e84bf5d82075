import Simulator
import Testing

@Suite struct SuccessorScenarioTests {
    @Test("a node that loses power makes a majority with another's successor", .tags(.long))
    func losesPower() throws {
        for seed: UInt64 in 1...8 {
            #expect(try SuccessorScenario.violations(seed: seed) == [], "seed \(seed)")
        }
    }
}

import Simulator
import Testing

@Suite struct PackScenarioTests {
    @Test("every node uses the current pack after crashes, snapshots and a rollback", .tags(.long))
    func packs() throws {
        var snapshotCount = 0
        for seed in 1...3 as ClosedRange<UInt64> {
            let verdict = try PackScenario.run(seed: seed)
            #expect(verdict.violations == [], "seed \(seed)")
            #expect(verdict.paymentCount > 0, "seed \(seed)")
            snapshotCount += verdict.snapshotCount
        }
        #expect(snapshotCount > 0)
    }

    @Test("no change of rule packs is lost, and a node that cannot know them says so", .tags(.long))
    func rulePacks() throws {
        for seed in 1...2 as ClosedRange<UInt64> {
            #expect(try RulePackScenario.run(seed: seed) == [], "seed \(seed)")
        }
    }
}

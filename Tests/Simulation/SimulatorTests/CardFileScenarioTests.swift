import Chaos
import Simulator
import Testing

@Suite struct CardFileScenarioTests {
    @Test("card files keep every promise, under kills and through a restore", .tags(.long))
    func seeds() throws {
        var seen: Set<String> = []
        for seed: UInt64 in 2...5 {
            let verdict = try SimulatedChaos.verdict(.cardFiles(seed: seed))
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.keys)
        }
        let wanted = ["leader_killed", "restored_within_export", "succeeded", "card_declined"]
        #expect(wanted.filter { !seen.contains($0) } == [])
    }
}

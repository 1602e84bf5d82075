import Chaos
import Simulator
import Testing

@Suite struct GrowthScenarioTests {
    @Test(
        "shards split, and nothing is lost or doubled", .tags(.long), arguments: GrowthCase.allCases
    )
    func seeds(kind: GrowthCase) throws {
        let first = 2 * UInt64(try #require(GrowthCase.allCases.firstIndex(of: kind))) + 1
        for seed in first...first + 1 {
            let verdict = try SimulatedChaos.verdict(.growth(seed: seed, kind))
            #expect(verdict.violations == [], "seed \(seed)")
            #expect(verdict.counts["split", default: 0] >= 2, "seed \(seed)")
            #expect(verdict.counts["payment", default: 0] > 0, "seed \(seed)")
        }
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long)) func replay()
        throws
    {
        let first = try SimulatedChaos.verdict(.growth(seed: 1, .returning))
        #expect(first.violations == [])
        #expect(
            try SimulatedChaos.verdict(.growth(seed: 1, .returning)).traceHash == first.traceHash)
    }
}

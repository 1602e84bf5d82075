import Chaos
import Simulator
import Testing

@Suite struct ReleaseScenarioTests {
    @Test("a release loses and doubles nothing", .tags(.long), arguments: ReleaseCase.allCases)
    func seeds(kind: ReleaseCase) throws {
        let place = try #require(ReleaseCase.allCases.firstIndex(of: kind))
        let verdict = try SimulatedChaos.verdict(.releases(seed: UInt64(place)))
        #expect(verdict.violations == [])
        #expect(verdict.counts["case_\(kind)"] == 1)
        #expect(verdict.counts["payment", default: 0] > 50)
    }
}

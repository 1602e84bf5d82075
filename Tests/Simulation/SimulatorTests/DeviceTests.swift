import Chaos
import Simulator
import Testing

@Suite struct DeviceScenarioTests {
    @Test(
        "each sale has one payment, through faults and a split", .tags(.long),
        arguments: 1...4 as ClosedRange<UInt64>)
    func seeds(seed: UInt64) throws {
        let verdict = try SimulatedChaos.verdict(.devices(seed: seed))
        #expect(verdict.violations == [])
        #expect(verdict.counts["split"] == 1)
        #expect(verdict.counts["charged_sale", default: 0] > 0)
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long)) func replay()
        throws
    {
        let first = try SimulatedChaos.verdict(.devices(seed: 5))
        #expect(first.violations == [])
        #expect(try SimulatedChaos.verdict(.devices(seed: 5)).traceHash == first.traceHash)
    }
}

import Chaos
import Simulator
import Testing

@Suite struct RestoreScenarioTests {
    @Test("no money moves twice without a name, at any kind of link", .tags(.long))
    func seeds() throws {
        var seen: Set<String> = []
        for seed in 3...24 as ClosedRange<UInt64> {
            let run = try SimulatedChaos.run(.restore(seed: seed))
            #expect(run.violations == [], "seed \(seed)")
            seen.formUnion(run.counts.keys)
        }
        let paths =
            ["iso8583", "stripe", "adyen", "pix", "paystack", "sepa"].map { "link_\($0)" } + [
                "restored_latest", "restored_earlier", "second_restore", "original_returned",
                "leader_killed", "counterparts_dark", "charge_adopted", "double_refunded",
                "paid_out",
            ]
        #expect(paths.filter { !seen.contains($0) } == [])
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long)) func replay()
        throws
    {
        let runs = try [22, 22].map { try SimulatedChaos.run(.restore(seed: $0)) }
        #expect(runs.flatMap(\.violations) == [])
        #expect(runs[0].traceHash == runs[1].traceHash)
    }
}

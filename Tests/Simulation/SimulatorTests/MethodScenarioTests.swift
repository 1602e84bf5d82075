import Chaos
import Simulator
import Testing

@Suite struct MethodScenarioTests {
    @Test("all that payers send is the merchant's, or goes back once", .tags(.long)) func seeds()
        throws
    {
        var seen: Set<String> = []
        for seed in 1...20 as ClosedRange<UInt64> {
            let verdict = try SimulatedChaos.verdict(.methods(seed: seed))
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.keys)
        }
        let cases = [
            "_at_pix", "_at_paystack", "_at_sepa", "_at_stripe", "_at_adyen", "sent_back_late",
            "sent_back_second", "sent_back_canceled", "sent_back_too_", "expired", "refund",
            "converted", "reclaimed_after_payout", "leader_killed_while_payer_waits",
        ]
        #expect(cases.filter { name in !seen.contains { $0.contains(name) } } == [])
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long)) func replay()
        throws
    {
        let first = try SimulatedChaos.verdict(.methods(seed: 2))
        #expect(first.violations == [])
        #expect(try SimulatedChaos.verdict(.methods(seed: 2)).traceHash == first.traceHash)
    }
}

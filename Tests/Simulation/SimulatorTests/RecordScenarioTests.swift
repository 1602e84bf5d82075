import Chaos
import Simulator
import Testing

@Suite struct RecordScenarioTests {
    @Test("racing commands of one merchant keep every promise", .tags(.long)) func firstSeed()
        throws
    {
        #expect(try SimulatedChaos.verdict(.records(seed: 1)).violations == [])
    }

    @Test("further seeds do too, and see both ends of the races", .tags(.long)) func seeds() throws
    {
        var seen: Set<String> = []
        for seed: UInt64 in 2...7 {
            let verdict = try SimulatedChaos.verdict(.records(seed: seed))
            #expect(verdict.violations == [], "seed \(seed)")
            #expect(verdict.counts["split"] == 1)
            seen.formUnion(verdict.counts.keys)
        }
        let contested = [
            "attach", "default", "detach", "payment", "setup", "price", "item", "plan", "voucher",
        ]
        let wanted =
            contested + contested.map { $0 + "_refused" } + [
                "kill", "partition", "redaction_succeeded", "checkout.session.completed",
                "checkout.session.expired", "first_purchase", "first_purchase_by_session", "pay",
                "pay_refused",
            ]
        #expect(wanted.filter { !seen.contains($0) } == [])
    }
}

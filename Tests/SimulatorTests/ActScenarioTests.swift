import Simulator
import Testing

@Suite struct ActScenarioTests {
    @Test("the merchants get what the processors paid, whatever those do unasked", .tags(.long))
    func seeds() throws {
        var seen: Set<String> = []
        for seed in 3...20 as ClosedRange<UInt64> {
            let verdict = try ActScenario.run(seed: seed)
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.keys)
        }
        let verbs = [
            "refund", "capture", "cancel", "expire", "dispute", "reverse-dispute", "dispute-again",
        ]
        let paths =
            verbs.flatMap { ["stripe_\($0)", "adyen_\($0)"] } + [
                "adopted_refund", "adopted_capture", "adopted_second_dispute",
                "break_settled_elsewhere", "fault_notices_never", "fault_leader_killed",
                "paid_to_merchant", "merchants_paid", "decision_outlived_its_leader",
            ]
        #expect(paths.filter { !seen.contains($0) } == [])
    }

    // Adyen refuses our capture before it tells its own; a refused refund gets Stripe's 500;
    // one batch has a surplus and its refund by hand; the refund of a surplus is lost; Paystack
    // fails a refund that it has confirmed; a refund waits for the last batch; Adyen replays a 500,
    // and its notice is lost; a merchant's line is early; a capture is found only at the end of its
    // hold; only a line tells a second dispute.
    @Test(
        "seeds that have failed", .tags(.long),
        arguments: [90, 114, 555, 1151, 1279, 1432, 1888, 566, 936, 1040] as [UInt64])
    func regressions(seed: UInt64) throws {
        #expect(try ActScenario.run(seed: seed).violations == [])
    }

    @Test("two seeds keep every promise, and one goes the same way twice") func replay() throws {
        let verdicts = try [1, 2, 1].map { try ActScenario.run(seed: $0) }
        #expect(verdicts.flatMap(\.violations) == [])
        #expect(verdicts[0].traceHash == verdicts[2].traceHash)
    }
}

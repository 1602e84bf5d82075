import Chaos
import Simulator
import Testing

@Suite struct ActScenarioTests {
    @Test("the merchants get what the processors paid, whatever those do unasked", .tags(.long))
    func seeds() throws {
        let verbs = [
            "refund", "capture", "cancel", "expire", "dispute", "reverse-dispute", "dispute-again",
        ]
        let paths =
            verbs.flatMap { ["stripe_\($0)", "adyen_\($0)"] } + [
                "adopted_refund", "adopted_capture", "adopted_second_dispute",
                "break_settled_elsewhere", "fault_notices_never", "fault_leader_killed",
                "paid_to_merchant", "merchants_paid", "decision_outlived_its_leader",
            ]
        try expectCases(paths, in: 3...40, least: 18) { .acts(seed: $0) }
    }

    @Test("two seeds keep every promise, and one goes the same way twice", .tags(.long))
    func replay() throws {
        let verdicts = try [1, 2, 1].map { try SimulatedChaos.verdict(.acts(seed: $0)) }
        #expect(verdicts.flatMap(\.violations) == [])
        #expect(verdicts[0].traceHash == verdicts[2].traceHash)
    }
}

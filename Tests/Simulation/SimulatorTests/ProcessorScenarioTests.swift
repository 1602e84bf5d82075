import Chaos
import Simulator
import Testing

@Suite struct ProcessorScenarioTests {
    @Test(
        "each payment is charged once at Stripe, Adyen or the acquirer, whatever breaks",
        .tags(.long))
    func seeds() throws {
        let paths = [
            "captured_at_stripe", "captured_at_adyen", "captured_at_acquirer", "fallback_declined",
            "fallback_notSent", "fallback_reversed", "challenge_passed_at_stripe",
            "challenge_passed_at_adyen", "challenge_closed", "unproven_close", "late_hold_closed",
        ]
        try expectCases(paths, in: 2...40, least: 20) { .processors(seed: $0) }
    }

    @Test(
        "a rule pack binds each payment by its stamp, through restarts and soft declines",
        .tags(.long))
    func law() throws {
        let paths = [
            "rule_small", "rule_large", "rule_huge", "rule_home", "before_the_turn",
            "after_the_turn", "challenge_after_soft_decline",
        ]
        try expectCases(paths, in: 1...12, least: 2) { .processors(seed: 23 * $0) }
    }

    @Test(
        "a key that is reused after Sunny has forgotten it is a new payment at Adyen", .tags(.long))
    func reusedKey() throws {
        let outcome = try ReusedKeyScenario.run(seed: 1)
        try #require(outcome.statuses == Array(repeating: "requires_capture", count: 4))
        let ids = outcome.ids
        #expect(ids[0] == ids[1] && ids[1] != ids[2] && ids[2] == ids[3])
        #expect(outcome.holdCount == 2)
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long)) func replay()
        throws
    {
        let first = try SimulatedChaos.verdict(.processors(seed: 1))
        #expect(first.violations == [])
        #expect(try SimulatedChaos.verdict(.processors(seed: 1)).traceHash == first.traceHash)
    }
}

import Chaos
import Simulator
import Testing

@Suite struct SavedCardScenarioTests {
    @Test("a saved card pays once and for its customer, and goes when it is given up", .tags(.long))
    func seeds() throws {
        var seen: Set<String> = []
        for seed in 2...8 as ClosedRange<UInt64> {
            let verdict = try SimulatedChaos.verdict(.savedCards(seed: seed))
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.keys)
        }
        let cases = [
            "saving_payment_succeeded", "setup_succeeded", "checkout_succeeded",
            "second_setup_succeeded", "charge_succeeded", "hold", "refund", "request_repeated",
            "error_authentication_required", "challenge_passed_after_refusal",
            "error_payment_method_not_available", "kept_at_stripe_gateway",
            "kept_at_stripe_merchant", "kept_at_adyen_gateway", "kept_at_adyen_merchant",
            "brought_in", "bringing_in_refused_other_merchant", "bringing_in_refused_other_mode",
            "bringing_in_refused_shared_account", "charge_refused_for_other_customer",
            "charge_refused_for_other_merchant", "charge_refused_for_other_mode", "detached",
            "customer_deleted", "erasure_succeeded", "removed_at_stripe", "removed_at_adyen",
            "unwanted_removed", "_update-card", "_replace-card", "_remove-card", "page_late",
            "page_never", "return_twice", "return_late", "return_never", "fault_notices_early",
            "fault_notices_twice", "fault_notices_never", "leader_killed_after_request",
            "leader_killed_after_notice_or_browser", "restored", "card_lost_by_restore",
        ]
        #expect(
            cases.filter { name in
                !seen.contains { name.hasPrefix("_") ? $0.hasSuffix(name) : $0 == name }
            } == [])
    }
}

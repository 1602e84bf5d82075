import Gateway
import Payments
import Primitives
import Records
import Risk
import Rules
import Testing

/// The effects of a fraud policy that its author sees beforehand.
@Suite struct PolicyPreviewTests {
    @Test(
        "a Block rule warns where the payer's absence helps it to match",
        arguments: [
            ("not :is_3d_secure:", true), (":cvc_check: != 'pass'", true), ("not :has_cvc:", true),
            ("is_missing(:ip_address:) or ::a:: = 'b'", true), ("not :is_checkout:", true),
            (":amount_in_usd: > 50 and not :is_3d_secure:", true),
            ("not (:is_3d_secure: or :amount_in_usd: < 50)", true),
            ("not (:is_3d_secure: or :is_off_session:)", false),
            ("not :is_off_session: and :cvc_check: != 'pass'", false),
            (":card_country: != :ip_country: and not :is_3d_secure:", false),
            (":declined_charges_per_ip_address_hourly: > 5 and not :is_3d_secure:", false),
            (":cvc_check: = 'fail'", false), ("is_missing(:email:)", false),
        ] as [(String, Bool)])
    func renewals(text: String, warns: Bool) throws {
        let warnings = RuleWarnings(hasModel: true)
            .about(try Condition(text, RuleAttributes()), requestsChallenge: false, blocks: true)
        #expect(warnings.contains { $0.hasPrefix("This rule would block renewals") } == warns)
    }

    @Test("a rule over a count that is not kept counts where it decided, until it is removed")
    func unrepeatable() {
        let rule = StoredRule(
            id: RuleID(stem: Samples.merchant.stem), action: .block,
            predicate: ":total_charges_per_email_weekly: > 3")
        var decision = RiskDecision()
        (decision.action, decision.rule) = (.block, rule)
        let terms = Payment(Samples.creation(Samples.payment(1), amount: 900)).terms
        let method = PaymentMethodSnapshot(
            id: Samples.method.id, instrument: .processorPage, billing: BillingDetails())
        let facts = ScreenedPayment(
            terms: terms, amount: terms.amount, method: method, presence: ConfirmationContext(),
            features: FeatureVector(), decision: decision, customerEmail: nil, check: nil)
        for (rules, action) in [([rule], PolicyPreview.Action.blocked), ([], .allowed)] {
            var preview = PolicyPreview(rules, .standard, takesReported: true)
            preview.add(facts, isApproved: false, isFraud: false)
            #expect(preview.sums[terms.amount.currency.code]?[action]?[.proposed]?.amount == 900)
        }
    }
}

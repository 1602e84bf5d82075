package import Payments
import Primitives
package import Records
import Rules

/// Past payments by the action that screening took, and by the one that another policy would take.
package struct PolicyPreview {
    /// The strongest comes last, and is the one that a payment counts for.
    package enum Action: Comparable, Hashable, CaseIterable {
        case allowed, challenged, reviewed, blocked

        fileprivate init(_ decision: RiskDecision, _ check: VerificationCodeCheck?) {
            switch (check.map(decision.after) ?? decision).action {
            case .block: self = .blocked
            case .review: self = .reviewed
            case .allow: self = decision.causesChallenge ? .challenged : .allowed
            }
        }
    }

    /// `succeeded` and `fraudulent` are the approved parts of `proposed`.
    package enum Column: String, CaseIterable {
        case actual, proposed, succeeded, fraudulent
    }

    package typealias Sum = (count: Int64, amount: Int64)

    /// By currency. One preview reads too few payments for a sum to overflow.
    package private(set) var sums: [String: [Action: [Column: Sum]]] = [:]
    /// The rules with attributes that past payments do not keep.
    package let unrepeatable: [RuleID]
    private let rules: RuleSet
    private let takesReported: Bool

    package init(_ stored: [StoredRule], _ thresholds: RiskThresholds, takesReported: Bool) {
        rules = RuleSet(stored, thresholds: thresholds)
        unrepeatable = stored.filter { $0.condition?.origins.contains { $0 != .payment } == true }
            .map(\.id)
        self.takesReported = takesReported
    }

    package mutating func add(_ facts: ScreenedPayment, isApproved: Bool, isFraud: Bool) {
        func count(_ column: Column, _ action: Action) {
            let currency = facts.amount.currency.code
            let sum = sums[currency]?[action]?[column] ?? (0, 0)
            sums[currency, default: [:]][action, default: [:]][column] = (
                sum.count + 1, sum.amount &+ facts.amount.minorUnits
            )
        }
        let proposed = action(for: facts)
        count(.actual, Action(facts.decision, facts.check))
        count(.proposed, proposed)
        if isApproved { count(isFraud ? .fraudulent : .succeeded, proposed) }
    }

    private func action(for facts: ScreenedPayment) -> Action {
        let past = facts.check.map(facts.decision.after) ?? facts.decision
        let wasAsked = past.findings.contains(.challenged) && !past.causesChallenge
        let decision = rules.decide(
            facts.atConfirmation, authenticates: wasAsked, takesReported: takesReported)
        let action = Action(decision, facts.check)
        // Such a rule is known to have matched where it decided.
        guard let rule = past.rule, unrepeatable.contains(rule.id) else { return action }
        return rule.action == .allow ? Action(past, nil) : max(action, Action(past, nil))
    }
}

extension RiskDecision {
    /// Whether the cardholder is asked because screening wants it, and not only the shop or a law.
    package var causesChallenge: Bool { findings.contains([.challenged, .challengeWanted]) }
}

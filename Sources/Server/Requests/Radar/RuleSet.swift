package import Payments
import Primitives
package import Records
package import Risk
import Rules

// The decision about an assessed confirmation is the first of these that applies:
//
//     the test card that is always blocked         block
//     a Request 3D Secure rule                     ask the cardholder, and go on
//     an Allow rule                                allow
//     card testing                                 block
//     a Block rule, the level highest              block
//     a Review rule, the level elevated            review
//
// `FraudPolicy` gives the level. 3-D Secure clears one that only a report or a run of approved
// cards has made elevated.
//
// Rules with `:cvc_check:` are held against each result that the issuer may give. The payment is
// sent unless all of them block it, and the decision keeps the action for each.

/// The facts beyond a payment that a merchant's rules name. Only those are looked up.
package struct RuleNeeds: Sendable {
    package let lists: Bool
    package let customer: Bool
    package let rates: Bool
    package let counts: Bool
    /// The subjects whose charges are counted by their outcome.
    package let tallied: Set<CardTesting.Source>

    init(_ conditions: [Condition]) {
        let origins = conditions.flatMap(\.origins)
        lists = conditions.contains { !$0.lists.isEmpty }
        customer = conditions.contains(where: \.readsCustomer)
        rates = origins.contains(.rates)
        tallied = Set(origins.compactMap { if case .outcomes(let it) = $0 { it } else { nil } })
        counts = origins.contains(.counts) || !tallied.isEmpty
    }

    package var readsRecords: Bool { lists || customer || rates }
}

/// A merchant's rules and thresholds, ready for payments.
package final class RuleSet: Sendable {
    private let rules: [(stored: StoredRule, condition: Condition)]
    private let thresholds: RiskThresholds
    package let needs: RuleNeeds
    package let readsCheck: Bool
    package let readsCountry: Bool

    /// Leaves out rules with attributes of a newer release.
    package init(_ stored: [StoredRule], thresholds: RiskThresholds = .standard) {
        self.thresholds = thresholds
        rules = stored.compactMap { rule in
            (try? Condition(rule.predicate, RuleAttributes())).map { (rule, $0) }
        }
        needs = RuleNeeds(rules.map(\.condition))
        readsCheck = rules.contains { $0.condition.reads("cvc_check") }
        readsCountry = rules.contains { $0.condition.reads("ip_country") }
    }

    /// Decides a past attempt anew, from the evidence in its decision.
    package func decide(_ facts: ScreenedPayment, authenticates: Bool, takesReported: Bool = true)
        -> RiskDecision
    {
        var facts = facts
        (facts.decision.rule, facts.decision.afterCheck) = (nil, [])
        facts.decision.findings.subtract([.challengeWanted, .challenged])
        return decide(
            facts, modelScore: facts.decision.assessment?.champion?.score,
            authenticates: authenticates, takesReported: takesReported)
    }

    /// Completes a decision that has only its findings and evidence.
    ///
    /// - Parameter takesReported: false blocks a card that another merchant has reported.
    package func decide(
        _ given: ScreenedPayment, modelScore: Int?, authenticates: Bool, takesReported: Bool
    ) -> RiskDecision {
        var facts = given
        let (findings, instrument) = (facts.decision.findings, facts.method.instrument)
        let test = findings.contains(.testCard) ? instrument.card.flatMap(TestCards.risk) : nil
        let score = test.map { max($0.score, modelScore ?? 0) } ?? modelScore
        let policy = FraudPolicy(
            reviewScore: thresholds.review, blockScore: thresholds.block,
            takesReported: takesReported)
        let isTesting = facts.decision.isCardTesting
        var report: CardReport? = findings.contains(.reportedElsewhere) ? .elsewhere : nil
        if findings.contains(.reportedHere) {
            let canProve = facts.presence.canAuthenticate || facts.isAuthenticated
            report = findings.contains(.agedReport) && canProve ? .agedHere : .here
        }
        var verdict = facts.decision.rate(by: policy, score, report, isProven: false)
        if test?.isAlwaysBlocked == true {
            (facts.decision.action, facts.decision.level) = (.block, .highest)
            return facts.decision
        }
        // Only cards have 3-D Secure.
        let challenge = instrument.regional == nil ? first(.challenge, facts) : nil
        let isRun = findings.contains(.approvedRun)
        let isDue = instrument.regional == nil && (verdict == .challenge || isRun)
        let isWanted = challenge != nil || (isDue && first(.allow, facts) == nil)
        if isWanted { facts.decision.findings.insert(.challengeWanted) }
        if facts.presence.canAuthenticate, authenticates || isWanted {
            facts.decision.findings.insert(.challenged)
        }
        if isRun, instrument.regional == nil, facts.isAuthenticated {
            verdict = facts.decision.rate(by: policy, score, report, isProven: true)
        }
        var result = conclude(facts, verdict, isTesting: isTesting, challenge: challenge)
        if result.action == .block { result.findings.remove(.challenged) }
        return result
    }

    private func conclude(
        _ facts: ScreenedPayment, _ byPolicy: FraudPolicy.Verdict, isTesting: Bool,
        challenge: StoredRule?
    ) -> RiskDecision {
        func verdict(_ check: VerificationCodeCheck?) -> (RiskDecision.Action, StoredRule?) {
            var checked = facts
            checked.check = check
            if let rule = first(.allow, checked) { return (.allow, rule) }
            if isTesting { return (.block, nil) }
            if let rule = first(.block, checked) { return (.block, rule) }
            if byPolicy == .block { return (.block, nil) }
            if let rule = first(.review, checked) { return (.review, rule) }
            let isCleared = byPolicy == .allow || (byPolicy == .challenge && facts.isAuthenticated)
            return isCleared ? (.allow, challenge) : (.review, nil)
        }
        var result = facts.decision
        (result.action, result.rule) = verdict(facts.check)
        // A card tester must not get the issuer's answers, whatever they would allow.
        let isStopped = result.action == .block && isTesting
        guard readsCheck, facts.check == nil, !isStopped else { return result }
        let verdicts = VerificationCodeCheck.allCases.filter { $0 != .absent }.map { check in
            let (action, rule) = verdict(check)
            return RiskDecision.CheckVerdict(check: check, action: action, rule: rule)
        }
        guard verdicts.contains(where: { $0.action != .block }) else {
            if result.action != .block { (result.action, result.rule) = (.block, verdicts[0].rule) }
            return result
        }
        if result.action == .block { (result.action, result.rule) = (.allow, challenge) }
        result.afterCheck = verdicts.filter { $0.action != result.action || $0.rule != result.rule }
        return result
    }

    private func first(_ action: StoredRule.Action, _ facts: ScreenedPayment) -> StoredRule? {
        rules.first { $0.stored.action == action && $0.condition.matches(facts) }?.stored
    }
}

extension RiskDecision {
    /// Whether the attempt belongs to a run that blocks.
    package var isCardTesting: Bool {
        findings.contains(.cardTesting) && !findings.contains(.approvedRun)
    }

    /// Sets score and level.
    fileprivate mutating func rate(
        by policy: FraudPolicy, _ modelScore: Int?, _ report: CardReport?, isProven: Bool
    )
        -> FraudPolicy.Verdict
    {
        let rated = policy.decide(
            modelScore: modelScore, report: report, isCardTesting: isCardTesting,
            isApprovedRun: findings.contains(.approvedRun) && !isProven)
        score = rated.score.map { UInt8(clamping: min($0, 100)) }
        level =
            switch rated.verdict {
            case .block: .highest
            case .challenge, .review: .elevated
            case .allow where score != nil: .normal
            case .allow: findings.contains(.featuresMissing) ? .unknown : .notAssessed
            }
        return rated.verdict
    }
}

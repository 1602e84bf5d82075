package import Environment
package import Payments
package import Primitives
package import Risk
import Rules

// The decision about a confirmation, at the shard's leader.
//
//   profiles ─▶ features ─▶ model ─▶ level ─▶ the first of these that applies:
//
//     the test card that is always blocked         block
//     a Request 3D Secure rule                     ask the cardholder, and go on
//     an Allow rule                                allow
//     card testing                                 block
//     a Block rule, the level highest              block
//     a Review rule, the level elevated            review
//
// A model is the only way from the page's rhythm to a level.
//
// Rules with `:cvc_check:` are held against each result that the issuer may give. The payment is
// sent unless all of them block it, and the decision keeps the action for each.

/// A merchant's rules, ready for payments.
package struct RuleSet: Sendable {
    private let rules: [(stored: StoredRule, condition: Condition)]
    let readsEmail: Bool
    let readsCheck: Bool
    let readsCountry: Bool

    /// Leaves out rules with attributes of a newer release.
    package init(_ stored: [StoredRule]) {
        rules = stored.compactMap { rule in
            (try? Condition(rule.predicate, RuleAttributes())).map { (rule, $0) }
        }
        readsEmail = rules.contains { $0.condition.readsEmail }
        readsCheck = rules.contains { $0.condition.reads("cvc_check") }
        readsCountry = rules.contains { $0.condition.reads("ip_country") }
    }

    fileprivate func first(_ action: StoredRule.Action, _ facts: ScreenedPayment) -> StoredRule? {
        rules.first { $0.stored.action == action && $0.condition.matches(facts) }?.stored
    }
}

/// The state of fraud screening for one term.
package struct Radar: Sendable {
    package var scorers = Scorers()
    /// Nil until all stored profiles are read.
    package var profiles: ProfileTable?
    /// Of this term's payments only.
    var rings = RingFinder()
    private let atlas: (any AddressAtlas)?

    /// Larger rings count as this size: the search is within the request.
    private static let ringSizeMax = 10

    package init(atlas: (any AddressAtlas)? = nil) { self.atlas = atlas }

    package mutating func decide(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ presence: ConfirmationContext,
        authenticates: Bool, _ rules: RuleSet, customerEmail: String? = nil, at now: Timestamp
    ) -> RiskDecision {
        let amount = payment.terms.amount
        let seen = Observation(
            payment, amount: amount.minorUnits, instrument: method.instrument,
            presence.screening?.payer ?? Payer())
        let (decision, features) = assess(seen, at: now)
        var facts = ScreenedPayment(
            terms: payment.terms, amount: amount, method: method, presence: presence,
            features: features, decision: decision, customerEmail: customerEmail,
            check: method.instrument.certainCheck)
        if rules.readsCountry { facts.locate(in: atlas) }
        facts.decision.ringSize = link(seen, at: now)
        if !payment.isLive, let risk = method.instrument.card.flatMap(TestCards.risk) {
            facts.decision.findings.insert(.testCard)
            facts.decision.rate(risk.score)
            if risk.isAlwaysBlocked {
                facts.decision.action = .block
                return facts.decision
            }
        }
        // Only cards have 3-D Secure.
        let challenge = method.instrument.regional == nil ? rules.first(.challenge, facts) : nil
        if challenge != nil { facts.decision.findings.insert(.challengeWanted) }
        if presence.canAuthenticate, authenticates || challenge != nil {
            facts.decision.findings.insert(.challenged)
        }
        var result = Self.conclude(facts, rules, challenge: challenge)
        if result.action == .block { result.findings.remove(.challenged) }
        return result
    }

    private static func conclude(
        _ facts: ScreenedPayment, _ rules: RuleSet, challenge: StoredRule?
    ) -> RiskDecision {
        func verdict(_ check: VerificationCodeCheck?) -> (RiskDecision.Action, StoredRule?) {
            var checked = facts
            checked.check = check
            let (action, rule) = Self.action(for: checked, rules)
            return (action, action == .allow ? rule ?? challenge : rule)
        }
        var result = facts.decision
        (result.action, result.rule) = verdict(facts.check)
        // A card tester must not get the issuer's answers, whatever they would allow.
        let isTesting = result.action == .block && result.findings.contains(.cardTesting)
        guard rules.readsCheck, facts.check == nil, !isTesting else { return result }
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

    /// The size of the payer's ring, with this payment. A card alone links nothing.
    private mutating func link(_ seen: Observation, at now: Timestamp) -> UInt8 {
        guard seen.customer != nil || seen.device != nil || seen.address != nil else { return 0 }
        rings.observe(seen, at: now)
        return UInt8(clamping: rings.size(of: seen, countMax: Self.ringSizeMax))
    }

    private func assess(_ seen: Observation, at now: Timestamp) -> (RiskDecision, FeatureVector) {
        var decision = RiskDecision()
        guard let known = profiles?.profiles(of: seen, at: now) else {
            let bare = Observation(amount: seen.amount, rhythm: seen.rhythm)
            let features = FeatureVector(Profiles(of: bare, at: now) { _, _ in nil })
            (decision.level, decision.findings) = (.unknown, .featuresMissing)
            decision.keep(Scorers().assess(features), nil)
            return (decision, features)
        }
        let unit = AmountUnit(currency: seen.currency)
        let (assessment, run) = (scorers.assess(FeatureVector(known), in: unit), known.cardTesting)
        decision.keep(assessment, run)
        if let model = scorers.champion, model.unit != unit {
            decision.findings.insert(.amountLeftOut)
        }
        if let champion = assessment.champion { decision.rate(champion.score) }
        if run != nil {
            decision.findings.insert(.cardTesting)
            decision.rate(99)
        }
        return (decision, assessment.features)
    }

    private static func action(
        for facts: ScreenedPayment, _ rules: RuleSet
    ) -> (RiskDecision.Action, StoredRule?) {
        if let rule = rules.first(.allow, facts) { return (.allow, rule) }
        if facts.decision.findings.contains(.cardTesting) { return (.block, nil) }
        if let rule = rules.first(.block, facts) { return (.block, rule) }
        if facts.decision.level == .highest { return (.block, nil) }
        if let rule = rules.first(.review, facts) { return (.review, rule) }
        return (facts.decision.level == .elevated ? .review : .allow, nil)
    }

    // MARK: Counting

    /// Counts a confirmation when it is decided, so that those that arrive together see each other.
    package mutating func count(
        _ payment: Payment, _ instrument: Instrument, _ screening: Screening, at now: Timestamp
    ) {
        let seen = Observation(
            payment, amount: payment.terms.amount.minorUnits, instrument: instrument,
            screening.payer)
        change(seen, at: now) {
            $0.observe(
                isBlocked: screening.decision?.action == .block,
                chargeMinimum: payment.terms.amount.currency.chargeMinimum)
        }
    }

    package mutating func count(
        _ decline: Decline, of attempt: Attempt, _ payment: Payment, at now: Timestamp
    ) {
        switch decline.reason {
        // These say nothing about the card.
        case .processingError, .issuerNotAvailable, .authenticationRequired: return
        default: change(Observation(attempt, of: payment), at: now) { $0.decline() }
        }
    }

    mutating func countFraud(of payment: Payment, at now: Timestamp) {
        guard let attempt = payment.attempts.last else { return }
        change(Observation(attempt, of: payment), at: now) {
            $0.reportFraud(paidAt: attempt.created)
        }
    }

    private mutating func change(
        _ seen: Observation, at now: Timestamp, _ body: (inout Profiles) -> Void
    ) {
        // An erased payment must not bring its customer's profile back.
        guard seen.card != nil, var known = profiles?.profiles(of: seen, at: now) else { return }
        body(&known)
        profiles?.store(known)
    }
}

extension RiskDecision {
    /// Raises the score, and the level with it.
    fileprivate mutating func rate(_ given: Int) {
        let value = max(Int(score ?? 0), min(given, 100))
        score = UInt8(value)
        level =
            value >= ScoreScale.highest
            ? .highest : value >= ScoreScale.elevated ? .elevated : .normal
    }
}

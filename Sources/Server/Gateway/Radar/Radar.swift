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
// A model is the only way from the page's rhythm to a level. Scores see a card's history at all
// merchants. A report of fraud at this merchant makes the level highest. One at another makes it
// elevated, and a challenge then takes the place of the review. Rules see the merchant's own
// payments, and whether there is a report.
//
// Rules with `:cvc_check:` are held against each result that the issuer may give. The payment is
// sent unless all of them block it, and the decision keeps the action for each.

/// A merchant's rules, ready for payments.
package final class RuleSet: Sendable {
    private let rules: [(stored: StoredRule, condition: Condition)]
    let needs: RuleNeeds
    let readsCheck: Bool
    let readsCountry: Bool

    /// Leaves out rules with attributes of a newer release.
    package init(_ stored: [StoredRule]) {
        rules = stored.compactMap { rule in
            (try? Condition(rule.predicate, RuleAttributes())).map { (rule, $0) }
        }
        needs = RuleNeeds(rules.map(\.condition))
        readsCheck = rules.contains { $0.condition.reads("cvc_check") }
        readsCountry = rules.contains { $0.condition.reads("ip_country") }
    }

    fileprivate var isEmpty: Bool { rules.isEmpty }

    fileprivate func first(_ action: StoredRule.Action, _ facts: ScreenedPayment) -> StoredRule? {
        rules.first { $0.stored.action == action && $0.condition.matches(facts) }?.stored
    }
}

/// The state of fraud screening for one term.
package struct Radar: Sendable {
    package var scorers = Scorers()
    /// Nil until all stored profiles are read.
    package var profiles: ProfileTable?
    package var rings = RingFinder()
    package var trails = TrailTable()
    package var histories: HistoryRows
    /// Whether the cluster has version 15.
    package var hasSharedRisk = false
    /// Whether it has version 18.
    package var hasFraudReports = false
    private var signals = SignalReader()
    private let atlas: (any AddressAtlas)?

    /// Larger rings count as this size: the search is within the request.
    private static let ringSizeMax = 10
    /// Of a card that is blocked for a report.
    private static let reportedScore = 90
    /// Of accounts, and of histories, in one entry: those from before a rise of the version or from
    /// a term's first moments would not fit.
    private static let rowCountMax = 64

    package init(atlas: (any AddressAtlas)? = nil, cards: SharedCards = SharedCards()) {
        self.atlas = atlas
        histories = HistoryRows(cards)
    }

    /// - Parameter takesReported: false blocks a card that another merchant has reported.
    package mutating func decide(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ presence: ConfirmationContext,
        authenticates: Bool, _ rules: RuleSet, customerEmail: String? = nil,
        records: RuleRecords = RuleRecords(), takesReported: Bool = true, at now: Timestamp
    ) -> RiskDecision {
        let amount = payment.terms.amount
        let payer = presence.screening?.payer ?? Payer()
        var seen = Observation(
            payment, amount: amount.minorUnits, instrument: method.instrument, payer)
        if hasSharedRisk {
            seen.signals = signals.read(seen, method, payment.terms, payer, atlas: atlas)
        }
        var records = records
        let run = follow(
            payment, method, payer, customerEmail: customerEmail, rules.needs, &records, at: now)
        var (decision, features) = assess(
            seen, otherRun: run, isOffSession: presence.isOffSession, at: now)
        if decision.findings.contains(.reportedElsewhere) {
            decision.rate(takesReported ? ScoreScale.elevated : Self.reportedScore)
        }
        decision.ringSize = link(seen, of: payment, at: now)
        let isReported = decision.findings.contains(.reportedElsewhere)
        if !payment.isLive, let risk = method.instrument.card.flatMap(TestCards.risk) {
            decision.findings.insert(.testCard)
            decision.rate(risk.score)
            if risk.isAlwaysBlocked {
                decision.action = .block
                return decision
            }
        }
        func noteChallenge(isWanted: Bool) {
            if isWanted { decision.findings.insert(.challengeWanted) }
            guard presence.canAuthenticate, authenticates || isWanted else { return }
            decision.findings.insert(.challenged)
        }
        if rules.isEmpty {
            noteChallenge(isWanted: isReported)
            decision.action = Self.action(for: decision, presence) { _ in nil }.0
        } else {
            var facts = ScreenedPayment(
                terms: payment.terms, amount: amount, method: method, presence: presence,
                features: features, decision: decision, customerEmail: customerEmail,
                check: method.instrument.certainCheck)
            facts.records = records
            if rules.readsCountry { facts.locate(in: atlas) }
            // Only cards have 3-D Secure.
            let rule = method.instrument.regional == nil ? rules.first(.challenge, facts) : nil
            noteChallenge(
                isWanted: rule != nil || (isReported && rules.first(.allow, facts) == nil))
            facts.decision = decision
            decision = Self.conclude(facts, presence, rules, challenge: rule)
        }
        if decision.action == .block { decision.findings.remove(.challenged) }
        return decision
    }

    private static func conclude(
        _ facts: ScreenedPayment, _ presence: ConfirmationContext, _ rules: RuleSet,
        challenge: StoredRule?
    ) -> RiskDecision {
        func verdict(_ check: VerificationCodeCheck?) -> (RiskDecision.Action, StoredRule?) {
            var checked = facts
            checked.check = check
            let (action, rule) = Self.action(for: facts.decision, presence) {
                rules.first($0, checked)
            }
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
    private mutating func link(_ seen: Observation, of payment: Payment, at now: Timestamp) -> UInt8
    {
        guard seen.customer != nil || seen.device != nil || seen.address != nil else { return 0 }
        let size = rings.link(seen, at: now, countMax: Self.ringSizeMax) {
            payment.terms.details.customer?.description ?? payment.id.description
        }
        return UInt8(clamping: size)
    }

    /// The decision so far, and the features that the merchant may know.
    private func assess(
        _ seen: Observation, otherRun: CardTesting?, isOffSession: Bool, at now: Timestamp
    ) -> (RiskDecision, FeatureVector) {
        var decision = RiskDecision()
        guard let known = profiles?.profiles(of: seen, at: now, histories.cards.table) else {
            let bare = Observation(amount: seen.amount, rhythm: seen.rhythm)
            let features = FeatureVector(Profiles(of: bare, at: now) { _, _ in nil })
            (decision.level, decision.findings) = (.unknown, .featuresMissing)
            decision.keep(Scorers().assess(features), nil)
            return (decision, features)
        }
        let unit = AmountUnit(currency: seen.currency)
        let (own, run) = (FeatureVector(known), known.cardTesting ?? otherRun)
        let assessment = scorers.assess(known.modelFeatures(own), in: unit)
        decision.keep(assessment, run)
        if seen.historyKey != nil
            || own[.merchantUsualFrauds] != assessment.features[.merchantUsualFrauds]
        {
            decision.keep(own: own, beside: assessment.features)
        }
        if hasSharedRisk { decision.anomalyScore = UInt8(Anomaly.score(of: assessment.features)) }
        switch known.report {
        case .here?:
            decision.findings.insert(.reportedHere)
            decision.rate(Self.reportedScore)
        // A busy shard has evicted a subscriber's profile by the next payment.
        case .elsewhere? where !isOffSession: decision.findings.insert(.reportedElsewhere)
        case .elsewhere?, nil: break
        }
        if let model = scorers.champion, model.unit != unit {
            decision.findings.insert(.amountLeftOut)
        }
        if let champion = assessment.champion { decision.rate(champion.score) }
        if run != nil {
            decision.findings.insert(.cardTesting)
            decision.rate(99)
        }
        return (decision, own)
    }

    /// - Parameter first: the merchant's first rule with an action that matches.
    private static func action(
        for decision: RiskDecision, _ presence: ConfirmationContext,
        first: (StoredRule.Action) -> StoredRule?
    ) -> (RiskDecision.Action, StoredRule?) {
        if let rule = first(.allow) { return (.allow, rule) }
        if decision.findings.contains(.cardTesting) { return (.block, nil) }
        if let rule = first(.block) { return (.block, rule) }
        if decision.level == .highest { return (.block, nil) }
        if let rule = first(.review) { return (.review, rule) }
        guard decision.level == .elevated else { return (.allow, nil) }
        // Where only a report at another merchant has raised the level, 3-D Secure answers it.
        let isCleared =
            decision.findings.contains(.reportedElsewhere) && decision.isAuthenticated(presence)
            && decision.assessment?.champion?.score ?? 0 < ScoreScale.elevated
        return (isCleared ? .allow : .review, nil)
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

    /// - Parameter isFirst: whether the payment was not known as fraud before.
    package mutating func countFraud(
        of payment: Payment, by source: FraudReport.Source, isFirst: Bool, at now: Timestamp
    ) {
        guard let attempt = payment.attempts.last else { return }
        // Older nodes cannot read it.
        guard !source.endsDispute || hasFraudReports else { return }
        let (seen, keepsLocal) = (Observation(attempt, of: payment), hasFraudReports)
        if isFirst { rings.reportFraud(seen) }
        change(seen, at: now) {
            if isFirst { $0.reportFraud(paidAt: attempt.created) }
            // Knowing a card's number must not be enough to stop it.
            guard attempt.hold != nil else { return }
            $0.shareReport(by: source, paidAt: attempt.created, keepsLocal: keepsLocal)
        }
    }

    private mutating func change(
        _ seen: Observation, at now: Timestamp, _ body: (inout Profiles) -> Void
    ) {
        let cards = histories.cards
        // An erased payment must not bring its customer's profile back.
        guard seen.card != nil, var known = profiles?.profiles(of: seen, at: now, cards.table)
        else { return }
        body(&known)
        profiles?.store(known, &cards.table)
        guard let key = known.changedHistoryKey else { return }
        histories.noteChange(of: key)
        cards.onChange([])
    }

    // MARK: Rows

    /// The rows that have changed since the last call.
    package mutating func takeRows() -> [OpaqueRow] {
        var rows = profiles?.takeRows().map { OpaqueRow(profile: $0) } ?? []
        for row in trails.takeRows() { rows.append(OpaqueRow(trail: row)) }
        // The slots of rings are read with the profiles.
        if hasSharedRisk, profiles != nil {
            for row in rings.takeRows(countMax: Self.rowCountMax) {
                rows.append(OpaqueRow(account: row))
            }
        }
        for row in histories.take(countMax: Self.rowCountMax) { rows.append(row) }
        return rows
    }

    /// Removes a person, and returns the rows that replace theirs.
    mutating func forget(_ seen: Observation, at now: Timestamp) -> [OpaqueRow] {
        var rows = profiles?.forget(seen).map { OpaqueRow(profile: $0) } ?? []
        let accounts = rings.forget(seen)
        if hasSharedRisk { rows += accounts.map { OpaqueRow(account: $0) } }
        if let key = seen.historyKey {
            histories.cards.table.erase(key, by: seen.merchant ?? 0, at: now)
            histories.noteChange(of: key)
        }
        return rows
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

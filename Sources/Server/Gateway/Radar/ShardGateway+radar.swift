import Cluster
import Environment
import Payments
import Primitives
import Risk
import StateStore

// Screening within a term: the decision travels in the attempt's presence, and the profiles that it
// has changed in the same entry (`entry`).

extension ShardGateway {
    /// The time for which a term's payments wait for the stored profiles, before they go by rules
    /// alone.
    private static let profilePatience = Duration.milliseconds(250)
    /// Merchants whose rules stay parsed.
    private static let ruleSetCountMax = 1024

    /// Decides a command on the payment's present state; a confirmation is screened first, and an
    /// approval that its decision blocks is reversed.
    func decide(
        _ payment: Payment, _ given: PaymentCommand
    ) async -> Result<[PaymentEvent], Refusal> {
        let command = payment.screened(given)
        if case .confirm(let given, let presence, let authenticates) = command,
            let method = given ?? payment.method, !continues(payment, with: method)
        {
            if presence.screening != nil { host.noteInUse(.radar) }
            if host.clusterVersion.supports(.radar) {
                return await confirm(payment, method, presence, authenticates)
            }
        }
        let decision = await decideWithinBalance(payment, command)
        if let (number, decline) = command.refusedAttempt, case .success(let events) = decision,
            !events.isEmpty
        {
            let now = now(isLive: payment.isLive)
            radar.count(decline, of: payment.attempts[number], payment, at: now)
        }
        return decision
    }

    /// Whether a confirmation follows a passed challenge, whose own confirmation was screened.
    private func continues(_ payment: Payment, with method: PaymentMethodSnapshot) -> Bool {
        payment.passedChallenge(of: method).map { now(isLive: payment.isLive) < $0.expires }
            ?? false
    }

    private func confirm(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ given: ConfirmationContext,
        _ authenticates: Bool
    ) async -> Result<[PaymentEvent], Refusal> {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        if radar.profiles == nil { await loadProfiles(within: Self.profilePatience) }
        let rules = if let known = radar.ruleSets[owner] { known } else { await loadRules(owner) }
        // Such a rule is accepted only in that version.
        if rules.readsCheck { host.noteInUse(.issuerCheckRules) }
        var email: String?
        if rules.readsEmail, let id = payment.terms.details.customer {
            email = await customer(id)?.details?.contact.email
        }
        let now = now(isLive: payment.isLive)
        var risk = radar.decide(
            payment, method, given, authenticates: authenticates, rules, customerEmail: email,
            at: now)
        if !host.clusterVersion.supports(.modelUnits) { risk.findings.remove(.amountLeftOut) }
        let screening = Screening(given.screening?.payer ?? Payer(), decision: risk)
        var presence = given
        presence.screening = screening
        let decision = await decideWithinBalance(
            payment,
            .confirm(method: method, presence, authenticates: risk.findings.contains(.challenged)))
        guard case .success(let events) = decision else { return decision }
        radar.count(payment, method.instrument, screening, at: now)
        guard case .attemptStarted(let start)? = events.first, start.isBlocked else {
            return decision
        }
        return .success(events + [.notSent(.authorization(attempt: start.number), at: start.at)])
    }

    private func loadRules(_ owner: MerchantMode) async -> RuleSet {
        let rules = RuleSet(await replica.ruleBook(of: owner)?.rules ?? [])
        if radar.ruleSets.count >= Self.ruleSetCountMax { radar.ruleSets.removeAll() }
        radar.ruleSets[owner] = rules
        return rules
    }

    /// Reads the stored profiles, once a term and only for a shard that needs them.
    ///
    /// - Parameter patience: of the caller that begins the reading; nil waits for its end.
    private func loadProfiles(within patience: Duration?) async {
        if radar.loadingSince == nil {
            radar.loadingSince = loop.now
            _ = Task { radar.profiles = await readProfiles() }
        }
        while radar.profiles == nil, !hasEnded, let since = radar.loadingSince,
            patience.map({ loop.now < since + $0 }) ?? true
        { await loop.sleep(for: .milliseconds(1)) }
    }

    private func readProfiles() async -> ProfileTable {
        var table = ProfileTable()
        var portions = replica.portions(.profile) { aggregates in
            aggregates.compactMap {
                if case .radar(let row) = $0 { ProfileTable.Stored(row) } else { nil }
            }
        }
        while !hasEnded, let portion = await portions.next() {
            for stored in portion { table.admit(stored) }
        }
        return table
    }

    /// Follows committed changes of rules, and reports of fraud.
    func radarCommitted(_ facts: [ShardEvent]) {
        for fact in facts {
            switch fact {
            case .recordChanged(.rules(let book), _), .recordCarried(.rules(let book)):
                radar.ruleSets[book.owner] = nil
            case .payment(let scope, let base, let events)
            where events.contains(where: { $0.mayReportFraud })
                && host.clusterVersion.supports(.radar):
                let key = AggregateKey.payment(scope.payment, in: group)
                guard case .payment(let recorded)? = replica.aggregate(key),
                    recorded.payment.isReportedAsFraud,
                    recorded.state(at: base)?.isReportedAsFraud == false
                else { continue }
                _ = Task {
                    await loadProfiles(within: nil)
                    let now = now(isLive: scope.isLive)
                    radar.countFraud(of: recorded.payment, at: now)
                }
            default: continue
            }
        }
    }

    /// The facts that remove the profiles of the people in rows that are about to be erased.
    func forgetting(_ rows: [RowName]) async -> [ShardEvent] {
        guard host.clusterVersion.supports(.radar) else { return [] }
        await loadProfiles(within: nil)
        var people: [Observation] = []
        for row in rows {
            switch await replica.fetch(row.key(in: group)) {
            case .payment(let recorded)?:
                people += recorded.payment.attempts.map { Observation($0, of: recorded.payment) }
                // A cardholder who has failed a challenge has no attempt.
                for case .actionRequired(let challenge) in recorded.events {
                    people.append(
                        Observation(
                            recorded.payment, amount: 0, instrument: challenge.method.instrument,
                            challenge.presence.screening?.payer ?? Payer()))
                }
            case .method(let method)?:
                let owner = MerchantMode(merchant: method.merchant, isLive: method.isLive)
                people.append(Observation(of: owner, instrument: method.instrument, customer: nil))
            default: continue
            }
        }
        if !people.isEmpty { radar.rings = RingFinder() }
        let emptied = people.flatMap { radar.profiles?.forget($0) ?? [] }
        return emptied.isEmpty ? [] : [.radar(emptied)]
    }
}

extension MerchantActor {
    /// The merchant's rules in their next version. In the lane of its objects.
    func decide(
        _ change: RuleChange, isLive: Bool, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        shard.host.noteInUse(.radar)
        let (owner, now) = (MerchantMode(merchant: id, isLive: isLive), await shard.nextStamp())
        let book = await shard.replica.ruleBook(of: owner) ?? RuleBook(owner: owner, created: now)
        switch book.applying(change) {
        case .failure(let refusal): return .failure(.object(.rules(refusal)))
        case .success(let next):
            facts.append(.recordChanged(.rules(next), told: nil))
            return .success(.rules(next))
        }
    }
}

extension PaymentCommand {
    /// The attempt that the issuer has declined, or that was blocked for the issuer's check.
    fileprivate var refusedAttempt: (number: Int, Decline)? {
        switch self {
        case .answered(.authorization(let number), .declined(let decline)): (number, decline)
        case .unanswered(.authorization(let number), .blocked):
            (number, Decline(reason: .fraudulent))
        default: nil
        }
    }
}

extension PaymentEvent {
    fileprivate var mayReportFraud: Bool {
        switch self {
        case .disputeOpened, .cleared(.fraudWarned): true
        case .refundCreated(let refund): refund.reason == .fraudulent
        case .updated(let terms, _): terms.details.judgement.report == .fraudulent
        default: false
        }
    }
}

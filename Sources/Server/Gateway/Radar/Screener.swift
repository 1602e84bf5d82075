import Cluster
import Environment
import Payments
import Primitives
import Risk
import StateStore

/// Feeds a term's `Radar` with models, rules and profiles, and screens confirmations with it.
///
/// The decision travels in the attempt's context, and the profiles that it has changed in the same
/// entry.
actor Screener: LoopActor {
    /// A confirmation with the decision about it.
    struct Screened {
        let command: PaymentCommand
        fileprivate let instrument: Instrument
        fileprivate let screening: Screening
        fileprivate let at: Timestamp
    }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let replica: Replica<GatewayMachine>
    private var host: ShardHost { replica.host }
    private let clock: ShardClock
    private var radar: Radar
    private var ruleSets: [MerchantMode: RuleSet] = [:]
    /// The start of the reading of stored profiles.
    private var loadingSince: MonotonicInstant?
    private var hasEnded = false

    /// The time for which a term's payments wait for the stored profiles, before they go by rules
    /// alone.
    private static let profilePatience = Duration.milliseconds(250)
    /// Merchants whose rules stay parsed.
    private static let ruleSetCountMax = 1024

    init(_ replica: Replica<GatewayMachine>, clock: ShardClock, atlas: (any AddressAtlas)?) {
        radar = Radar(atlas: atlas)
        self.replica = replica
        self.clock = clock
        loop = replica.host.loop
    }

    func use(_ models: ModelShelf) { radar.scorers = models.scorers }

    func end() { hasEnded = true }

    /// Nil for a command that needs no screening.
    func screen(_ command: PaymentCommand, of payment: Payment) async -> Screened? {
        guard case .confirm(let given, let context, let authenticates) = command,
            let method = given ?? payment.method, !continues(payment, with: method)
        else { return nil }
        if context.screening != nil { host.noteInUse(.radar) }
        guard host.clusterVersion.supports(.radar) else { return nil }
        return await screen(payment, method, context, authenticates)
    }

    /// Counts a confirmation that the payment has accepted, and returns its events: a blocked
    /// attempt ends at once.
    func count(_ screened: Screened, of payment: Payment, _ events: [PaymentEvent])
        -> [PaymentEvent]
    {
        radar.count(payment, screened.instrument, screened.screening, at: screened.at)
        guard case .attemptStarted(let start)? = events.first, start.isBlocked else {
            return events
        }
        return events + [.notSent(.authorization(attempt: start.number), at: start.at)]
    }

    /// Counts the decline that a command reports, if any.
    func countDecline(in command: PaymentCommand, of payment: Payment) {
        guard let (number, decline) = command.refusedAttempt else { return }
        let now = clock.now(isLive: payment.isLive)
        radar.count(decline, of: payment.attempts[number], payment, at: now)
    }

    /// The rows of the profiles that have changed since the last call.
    func takeChangedProfiles() -> [RadarRow] { radar.profiles?.takeRows() ?? [] }

    /// Whether a confirmation follows a passed challenge, whose own confirmation was screened.
    private func continues(_ payment: Payment, with method: PaymentMethodSnapshot) -> Bool {
        payment.passedChallenge(of: method).map { clock.now(isLive: payment.isLive) < $0.expires }
            ?? false
    }

    private func screen(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ given: ConfirmationContext,
        _ authenticates: Bool
    ) async -> Screened {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        if radar.profiles == nil { await loadProfiles(within: Self.profilePatience) }
        let rules = if let known = ruleSets[owner] { known } else { await loadRules(owner) }
        // Such a rule is accepted only in that version.
        if rules.readsCheck { host.noteInUse(.issuerCheckRules) }
        if rules.readsCountry { host.noteInUse(.firewall) }
        var email: String?
        if rules.readsEmail, let id = payment.terms.details.customer {
            email = await replica.customer(id)?.details?.contact.email
        }
        let now = clock.now(isLive: payment.isLive)
        var risk = radar.decide(
            payment, method, given, authenticates: authenticates, rules, customerEmail: email,
            at: now)
        if !host.clusterVersion.supports(.modelUnits) { risk.findings.remove(.amountLeftOut) }
        let screening = Screening(given.screening?.payer ?? Payer(), decision: risk)
        var context = given
        context.screening = screening
        return Screened(
            command: .confirm(
                method: method, context, authenticates: risk.findings.contains(.challenged)),
            instrument: method.instrument, screening: screening, at: now)
    }

    private func loadRules(_ owner: MerchantMode) async -> RuleSet {
        let rules = RuleSet(await replica.ruleBook(of: owner)?.rules ?? [])
        if ruleSets.count >= Self.ruleSetCountMax { ruleSets.removeAll() }
        ruleSets[owner] = rules
        return rules
    }

    /// Reads the stored profiles, once a term and only for a shard that needs them.
    ///
    /// - Parameter patience: of the caller that begins the reading; nil waits for its end.
    private func loadProfiles(within patience: Duration?) async {
        if loadingSince == nil {
            loadingSince = loop.now
            _ = Task { radar.profiles = await readProfiles() }
        }
        while radar.profiles == nil, !hasEnded, let since = loadingSince,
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
    func committed(_ facts: [ShardEvent]) {
        for fact in facts {
            switch fact {
            case .recordChanged(.rules(let book), _), .recordCarried(.rules(let book)):
                ruleSets[book.owner] = nil
            case .payment(let scope, let base, let events)
            where events.contains(where: { $0.mayReportFraud })
                && host.clusterVersion.supports(.radar):
                let key = AggregateKey.payment(scope.payment, in: host.group)
                guard case .payment(let recorded)? = replica.aggregate(key),
                    recorded.payment.isReportedAsFraud,
                    recorded.state(at: base)?.isReportedAsFraud == false
                else { continue }
                _ = Task {
                    await loadProfiles(within: nil)
                    let now = clock.now(isLive: scope.isLive)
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
            switch await replica.fetch(row.key(in: host.group)) {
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

import Cluster
import Environment
package import Payments
import Primitives
import Records
package import Risk
import StateStore

/// Feeds a term's `Radar` with models, rules and profiles, and screens confirmations with it.
///
/// The decision travels in the attempt's context, and the profiles that it has changed in the same
/// entry.
package actor Screener: LoopActor {
    /// A confirmation with the decision about it.
    struct Screened {
        let command: PaymentCommand
        fileprivate let screening: Screening
        fileprivate let at: Timestamp
    }

    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    private var host: ShardHost { replica.host }
    private let clock: ShardClock
    private var radar: Radar
    private let sources: RuleSources
    private let isOn: @Sendable (FeatureFlag, MerchantID) -> Bool
    private var ruleSets: [MerchantMode: RuleSet] = [:]
    /// The start of the reading of stored profiles.
    private var loadingSince: MonotonicInstant?
    private var hasEnded = false
    /// Nil outside the term.
    private var shard: ShardGateway?

    /// The time for which a term's payments wait for the stored profiles, before they go by rules
    /// alone.
    private static let profilePatience = Duration.milliseconds(250)
    /// Merchants whose rules stay parsed.
    private static let ruleSetCountMax = 1024
    /// Less than half of an entry.
    private static let rowCountMax = 512

    init(
        _ replica: Replica<GatewayMachine>, clock: ShardClock, atlas: (any AddressAtlas)?,
        cards: SharedCards, sources: RuleSources,
        isOn: @escaping @Sendable (FeatureFlag, MerchantID) -> Bool
    ) {
        self.isOn = isOn
        self.sources = sources
        radar = Radar(atlas: atlas, cards: cards)
        self.replica = replica
        self.clock = clock
        loop = replica.host.loop
    }

    package func use(_ models: ModelShelf) { radar.scorers = models.scorers }

    /// Also an idle shard reads its histories: after a restart no other may have them.
    func begin(in shard: ShardGateway) {
        guard !hasEnded else { return }
        self.shard = shard
        loop.spawn { await shard.run(job: "card histories") { await readHistories() } }
    }

    func end() { (hasEnded, shard) = (true, nil) }

    /// Nil for a command that needs no screening.
    func screen(_ command: PaymentCommand, of payment: Payment) async -> Screened? {
        guard needsScreening(command, of: payment) else { return nil }
        if radar.profiles == nil { await loadProfiles(within: Self.profilePatience) }
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        let rules = if let known = ruleSets[owner] { known } else { await loadRules(owner) }
        // Such a rule is accepted only in that version.
        if rules.readsCheck { host.noteInUse(.issuerCheckRules) }
        if rules.readsCountry { host.noteInUse(.firewall) }
        let records =
            rules.needs.readsRecords
            ? await sources.records(rules.needs, for: payment) : RuleRecords()
        await recall(missingKeys(of: command, payment), isLive: payment.isLive)
        return decide(command, payment, rules, records)
    }

    @inline(never)
    private func missingKeys(of command: PaymentCommand, _ payment: Payment) -> [ProfileTable.Key] {
        guard case .confirm(let given, _, _) = command, let method = given ?? payment.method else {
            return []
        }
        return missingKeys(
            of: Observation(payment, amount: 0, instrument: method.instrument, Payer()))
    }

    private func missingKeys(of seen: Observation) -> [ProfileTable.Key] {
        radar.profiles?.missingKeys(of: seen) ?? []
    }

    /// Reads the rows of evicted profiles. The store's filter answers for a new card.
    private func recall(_ keys: [ProfileTable.Key], isLive: Bool) async {
        for key in keys {
            guard let row = await replica.opaqueRow(.knownProfile, key.name) else { continue }
            host.noteInUse(.knownCards)
            let now = clock.now(isLive: isLive)
            radar.profiles?.recall(row.bytes, at: now)
        }
        let keepsKnown = host.clusterVersion.supports(.knownCards)
        radar.profiles?.keepsKnown = keepsKnown
    }

    /// Not inlined, as `decide`: their large values would lie in the frame of the caller's awaits.
    @inline(never)
    private func needsScreening(_ command: PaymentCommand, of payment: Payment) -> Bool {
        guard case .confirm(let given, let context, _) = command,
            let method = given ?? payment.method, !continues(payment, with: method)
        else { return false }
        if context.screening != nil { host.noteInUse(.radar) }
        if method.instrument.card?.historyKey ?? 0 != 0 { host.noteInUse(.sharedRisk) }
        return host.clusterVersion.supports(.radar)
    }

    /// Counts a confirmation that the payment has accepted, and returns its events: a blocked
    /// attempt ends at once.
    func count(_ screened: Screened, of payment: Payment, _ events: [PaymentEvent])
        -> [PaymentEvent]
    {
        if case .confirm(let method?, _, _) = screened.command {
            let email = sources.email(of: payment.terms.details.customer)
            radar.countTrail(
                payment, method, screened.screening, customerEmail: email, at: screened.at)
            radar.count(
                payment, method.instrument, screened.screening,
                email: ScreenedPayment.email(payment.terms.receiptEmail, method, email),
                at: screened.at)
        }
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

    func countAnswers(_ events: [PaymentEvent], of payment: Payment) {
        for event in events {
            radar.countTrail(
                event, of: payment,
                customerEmail: sources.email(of: payment.terms.details.customer),
                at: clock.now(isLive: payment.isLive))
        }
    }

    /// Counts a setup intent's verification, and returns whether it is card testing.
    package func blocks(setup trail: Trail) async -> Bool {
        await loadProfiles(within: Self.profilePatience)
        await recall(missingKeys(of: trail.seen), isLive: !trail.seen.isTest)
        return radar.blocks(setup: trail, at: clock.now(isLive: !trail.seen.isTest))
    }

    package func count(_ decline: Decline, ofSetup trail: Trail) {
        radar.count(decline, ofSetup: trail, at: clock.now(isLive: !trail.seen.isTest))
    }

    /// The rows of the profiles that have changed since the last call.
    func takeChangedProfiles() -> [OpaqueRow] { radar.takeRows() }

    /// Nil when the term ends first.
    func rings(of owner: MerchantMode) async -> [RingGraph]? {
        await loadProfiles(within: nil)
        let seen = Observation(of: owner, instrument: .processorPage, customer: nil)
        return hasEnded ? nil : radar.rings.graphs(of: seen.merchant ?? 0)
    }

    /// Whether a confirmation follows a passed challenge, whose own confirmation was screened.
    private func continues(_ payment: Payment, with method: PaymentMethodSnapshot) -> Bool {
        payment.passedChallenge(of: method).map { clock.now(isLive: payment.isLive) < $0.expires }
            ?? false
    }

    @inline(never)
    private func decide(
        _ command: PaymentCommand, _ payment: Payment, _ rules: RuleSet, _ records: RuleRecords
    ) -> Screened? {
        guard case .confirm(let named, let given, let authenticates) = command,
            let method = named ?? payment.method
        else { return nil }
        let email = sources.email(of: payment.terms.details.customer)
        let now = clock.now(isLive: payment.isLive)
        radar.hasSharedRisk = host.clusterVersion.supports(.sharedRisk)
        var risk = radar.decide(
            payment, method, given, authenticates: authenticates, rules, customerEmail: email,
            records: records, takesReported: isOn(.reportedCards, payment.merchant), at: now)
        if !host.clusterVersion.supports(.modelUnits) { risk.findings.remove(.amountLeftOut) }
        if !host.clusterVersion.supports(.knownCards) {
            risk.findings.subtract([.approvedRun, .agedReport])
        }
        let screening = Screening(given.screening?.payer ?? Payer(), decision: risk)
        var context = given
        context.screening = screening
        return Screened(
            command: .confirm(
                method: method, context, authenticates: risk.findings.contains(.challenged)),
            screening: screening, at: now)
    }

    private func loadRules(_ owner: MerchantMode) async -> RuleSet {
        let book = await replica.ruleBook(of: owner)
        let rules = RuleSet(book?.rules ?? [], thresholds: book?.thresholds ?? .standard)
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
            loop.spawn {
                guard let shard else { return await readProfiles() }
                await shard.run(job: "fraud profiles") { await readProfiles() }
            }
        }
        while radar.profiles == nil, !hasEnded, let since = loadingSince,
            patience.map({ loop.now < since + $0 }) ?? true
        { await loop.sleep(for: .milliseconds(1)) }
    }

    /// Waits for all stored rows.
    private func load() async {
        await loadProfiles(within: nil)
        while !radar.histories.isRead, !hasEnded { await loop.sleep(for: .milliseconds(1)) }
        radar.hasSharedRisk = host.clusterVersion.supports(.sharedRisk)
    }

    private func portions(_ kind: AggregateKind) -> AggregatePortions<GatewayMachine, [StoredSlot]>
    {
        replica.portions(kind) { aggregates in
            aggregates.compactMap { if case .opaque(let row) = $0 { StoredSlot(row) } else { nil } }
        }
    }

    private func readProfiles() async {
        var (table, rings, portions) = (ProfileTable(), RingFinder(), portions(.profile))
        while !hasEnded, let portion = await portions.next() {
            for case .profile(let stored) in portion { table.admit(stored) }
            for case .trail(let stored) in portion { radar.trails.admit(stored) }
            for case .account(let stored) in portion {
                host.noteInUse(.sharedRisk)
                rings.admit(stored)
            }
        }
        table.keepsKnown = host.clusterVersion.supports(.knownCards)
        (radar.profiles, radar.rings) = (table, rings)
    }

    private func readHistories() async {
        let cards = radar.histories.cards
        var portions = portions(.cardHistory)
        while !hasEnded, let portion = await portions.next() {
            var erased: [UInt64] = []
            let now = host.clusterTime.timestamp
            for case .history(let stored, let slot) in portion
            where radar.histories.admit(stored, slot: slot, at: now) { erased.append(stored.key) }
            if !portion.isEmpty { cards.onChange(erased) }
        }
        radar.histories.endReading()
    }

    /// Rewrites the rows of cards that were erased at another shard.
    func followErasure(of keys: [UInt64]) {
        guard keys.count(where: { radar.histories.followErasure(of: $0) }) > 0 else { return }
        loop.spawn { await commitChanges() }
    }

    /// Commits the changed rows without waiting for the next payment.
    private func commitChanges() async {
        var rows: [OpaqueRow] = []
        repeat {
            rows = []
            // All at once, as a busy shard always has further ones.
            while rows.count < Self.rowCountMax, case let more = radar.takeRows(), !more.isEmpty {
                rows += more
            }
            guard !rows.isEmpty, await shard?.proposeCertainly([.opaque(rows)]) == true else {
                return
            }
        } while rows.count >= Self.rowCountMax
    }

    /// Follows committed changes of rules, and reports of fraud.
    func committed(_ facts: [ShardEvent]) {
        sources.lists.onLoop { $0.committed(facts) }
        for fact in facts {
            switch fact {
            case .recordChanged(.rules(let book), _), .recordCarried(.rules(let book)):
                ruleSets[book.owner] = nil
            case .split(.purged(let rows, _)):
                for key in rows.map({ $0.key(in: host.group) }) where key.kind == .profile {
                    if let slot = Int(key.id) { radar.profiles?.drop(slot: slot) }
                }
            case .payment(let scope, let base, let events)
            where events.contains(where: { $0.mayReportFraud })
                && host.clusterVersion.supports(.radar):
                let key = AggregateKey.payment(scope.payment, in: host.group)
                guard case .payment(let recorded)? = replica.aggregate(key),
                    let before = recorded.state(at: base),
                    // A win from before version 18 has not reached the card's history.
                    before.fraudSource != recorded.payment.fraudSource
                        || before.fraudSource == .dismissed
                else { continue }
                loop.spawn {
                    await shard?.run(.job("fraud report of", scope.payment)) {
                        await countFraud(of: recorded.payment, isFirst: !before.isReportedAsFraud)
                    }
                }
            default: continue
            }
        }
    }

    private func countFraud(of payment: Payment, isFirst: Bool) async {
        await load()
        if let attempt = payment.attempts.last {
            await recall(missingKeys(of: Observation(attempt, of: payment)), isLive: payment.isLive)
        }
        radar.hasFraudReports = host.clusterVersion.supports(.fraudReports)
        radar.countFraud(
            of: payment, by: payment.fraudSource ?? .withdrawn, isFirst: isFirst,
            at: clock.now(isLive: payment.isLive))
        // Other merchants rely on it.
        if payment.attempts.last?.method.instrument.card?.historyKey ?? 0 != 0 {
            await commitChanges()
        }
    }

    /// The facts that remove the profiles of the people in rows that are about to be erased.
    package func forgetting(_ rows: [RowName]) async -> [ShardEvent] {
        guard host.clusterVersion.supports(.radar) else { return [] }
        await load()
        var people: [Observation] = []
        var trails: [Trail] = []
        for row in rows {
            let found = await replica.fetch(row.key(in: host.group))
            trails += found.flatMap(PersonalValues.init)?.trails ?? []
            switch found {
            case .payment(let recorded)?:
                people += recorded.payment.attempts.map { Observation($0, of: recorded.payment) }
                // A cardholder who has failed a challenge has no attempt.
                for case .actionRequired(let challenge) in recorded.events {
                    people.append(
                        Observation(
                            recorded.payment, amount: 0, instrument: challenge.method.instrument,
                            challenge.presence.screening?.payer ?? Payer()))
                }
                for case .deferral(.begun(let deferral)) in recorded.events {
                    people.append(
                        Observation(
                            recorded.payment, amount: 0, instrument: deferral.method.instrument,
                            deferral.presence.screening?.payer ?? Payer()))
                }
            case .method(let method)?:
                let owner = MerchantMode(merchant: method.merchant, isLive: method.isLive)
                people.append(Observation(of: owner, instrument: method.instrument, customer: nil))
            default: continue
            }
        }
        let known = ProfileTable.knownKeys(of: people)
        var stored: Set<ProfileTable.Key> = []
        for key in known where await replica.opaqueRow(.knownProfile, key.name) != nil {
            stored.insert(key)
        }
        var emptied = people.flatMap { radar.forget($0, at: clock.now(isLive: !$0.isTest)) }
        emptied +=
            radar.profiles?.forgetKnown(known, stored: stored).map { OpaqueRow(known: $0) } ?? []
        emptied += trails.flatMap { radar.trails.forget($0) }.map { OpaqueRow(trail: $0) }
        let (cards, keys) = (radar.histories.cards, people.compactMap(\.historyKey))
        if !keys.isEmpty {
            emptied += radar.histories.take(countMax: keys.count)
            cards.onChange(keys)
        }
        return emptied.isEmpty ? [] : [.opaque(emptied)]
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

extension Payment {
    fileprivate var fraudSource: FraudReport.Source? {
        guard isReportedAsFraud else { return nil }
        let cases = disputes.filter { $0.reason == .fraudulent }
        guard fraudWarning != nil || !cases.isEmpty else { return .merchant }
        let isWon =
            !cases.isEmpty && cases.allSatisfy { [.won, .warningClosed].contains($0.status) }
        guard isWon else { return .issuer }
        return isCalledFraudByMerchant ? .localAfterDispute : .dismissed
    }
}

extension PaymentEvent {
    fileprivate var mayReportFraud: Bool {
        switch self {
        case .disputeOpened, .disputeClosed, .cleared(.fraudWarned): true
        case .refundCreated(let refund): refund.reason == .fraudulent
        case .updated(let terms, _): terms.details.judgement.report != nil
        default: false
        }
    }
}

import Cluster
import Environment
public import Payments
import Primitives
public import Routing
import StateStore
import Telemetry
import Vault

/// The gateway's settings.
public struct GatewayOptions: Sendable {
    /// The time for which the answer to a capture or refund waits for the acquirer.
    public var advicePatience: Duration = .seconds(3)
    /// The same for commands whose caller is gone: their record is completed soon.
    public var adoptedPatience: Duration = .seconds(30)
    /// The largest age of a decision when its message is written.
    public var sendWithin: Duration = .seconds(5)
    /// The longest pause between two attempts to deliver an effect: unknown outcomes must resolve
    /// within a minute.
    public var retryMax: Duration = .seconds(5)
    public var fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30)
    /// The options that links grant to holds. Partial approvals are not among them: they are
    /// reversed.
    public var offer = HoldOptions(
        allowsIncrements: true, allowsMulticapture: true, overcapturePercent: 15)
    /// The lifetime of holds in test mode: as in live mode, unless a test wants to see them end.
    public var testHoldSeconds = Hold.lifetimeSeconds
    /// The lowest balances that refunds may lead to; unlimited by default.
    public var balanceLimits = BalanceLimits()
    /// The acquirers and banks that exchange files.
    public var sources: [ClearingSource] = []
    /// Nil for the first usable link, without fallbacks.
    public var routing: RoutingSettings?

    public init() {}

    func offer(isLive: Bool) -> HoldOptions {
        isLive ? offer : offer.lasting(seconds: testHoldSeconds)
    }
}

/// One merchant shard, for one term of the node that serves it: hosts the active merchants and
/// payments, decides with them, and proposes. It ends with the term, and so do they.
actor ShardGateway: LoopActor {
    nonisolated let options: GatewayOptions
    nonisolated let replica: Replica<GatewayMachine>
    nonisolated var host: ShardHost { replica.host }
    private nonisolated let directory: LinkDirectory
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    let random: any RandomSource
    nonisolated let metrics: GatewayMetrics
    nonisolated let onNotice: @Sendable (GatewayNotice) -> Void
    nonisolated let term: Term
    var traces: TraceAllocator
    /// The stamps of the term's entries (`ShardGateway+stamps`).
    var stamps: StampClock
    /// The term is over: nothing more is proposed or sent.
    private var isOver = false
    /// The last proposal was rejected, as the leadership is being transferred or was lost: the next
    /// leader may accept it.
    private var isLosingLeadership = false
    /// The start of the term on this node.
    private nonisolated let begunAt: MonotonicInstant
    /// Whether another node may have led the shard before.
    private nonisolated let hasPredecessor: Bool
    private var payments: [PaymentID: TransactionActor] = [:]
    private var merchants: [MerchantID: MerchantActor] = [:]
    private var verificationCodes: EphemeralCardSecrets
    /// Sends events to merchants; nil where nothing can.
    private var deliveries: WebhookDeliveries?
    private nonisolated let webhooks: WebhookParts?
    nonisolated let searches: SearchKeeper
    var radar = Radar()
    /// True while a change of the models is being committed.
    var isChangingModels = false
    /// Declines by merchant and card.
    private var declines = PeriodCounter<String>(period: .seconds(3600))
    /// Faults that merchants of test mode have ordered.
    private var orderedFaults = OrderedFaults()
    /// Reserved refunds of merchants with a limit.
    var tentative = TentativeDebits()
    /// The payout that is being proposed.
    var pendingPayout: PayoutTerms?
    /// The test clock's lead, in milliseconds.
    private(set) var testLead: Int64 = 0
    /// Nil outside the term.
    private(set) var treasury: Treasury?
    let exchange: ExchangeParts?
    /// True during a pass over due payments.
    var isExpiring = false
    /// Payments of that pass that are not checked yet.
    var expiringCount = 0
    /// Erasures that run, and those whose end was not fetched yet.
    var erasures: [ErasureSubject: ErasureState] = [:]
    /// Whether the shard was restored, and neither sends nor takes commands so far.
    private(set) var isClosed = false
    /// The end of the last restore.
    private(set) var openedAt: Timestamp?
    /// Whether the archive should not wait for its next round.
    private var isUrgent = true

    init(
        replica: Replica<GatewayMachine>, term: Term, links: LinkDirectory, options: GatewayOptions,
        webhooks: WebhookParts?, exchange: ExchangeParts?, loop: any NodeLoop,
        random: any RandomSource,
        metrics: GatewayMetrics,
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        self.replica = replica
        self.webhooks = webhooks
        self.exchange = exchange
        self.term = term
        begunAt = loop.now
        hasPredecessor = replica.host.hasPeers
        directory = links
        self.options = options
        self.loop = loop
        self.random = random
        self.metrics = metrics
        self.onNotice = onNotice
        traces = TraceAllocator(shard: replica.group.rawValue, next: 0)
        stamps = StampClock(
            stored: Timestamp(milliseconds: 0), time: replica.host.clusterTime, now: loop.now)
        verificationCodes = EphemeralCardSecrets(random: random)
        searches = SearchKeeper(replica)
    }

    nonisolated var group: GroupID { host.group }

    // MARK: The term

    /// Takes up work that is open in the log. Commands are accepted once it returns.
    func begin() async {
        let group = host.group
        var stored = Timestamp(milliseconds: 0)
        if case .shard(let facts)? = await replica.fetch(.shard(group)) {
            traces = TraceAllocator(shard: group.rawValue, next: facts.nextTraceSequence)
            stored = facts.stamp
            testLead = facts.testLead ?? 0
            if facts.testLead != nil { host.noteInUse(.testClock) }
        }
        if await replica.usesRecords { host.noteInUse(.records) }
        await beginStamps(after: stored)
        await loadModels()
        if let restoration = await replica.restoration() {
            host.noteInUse(.backups)
            (isClosed, openedAt) = (true, restoration.openedAt)
            guard openedAt != nil else {
                if !isOver { treasury = Treasury(self, exchange: nil) }
                return
            }
        }
        await takeUpWork()
    }

    private func takeUpWork() async {
        let open = await replica.openAggregates(.payment)
        for case .idempotency(let record, let merchant) in await replica.recordsInFlight() {
            guard case .inFlight(let awaited) = record.state else { continue }
            await adopt(awaited, record, merchant)
        }
        for case .payment(let recorded) in open {
            let actor = transaction(recorded.payment.id)
            await actor.recover(recorded.payment)
            passivate(actor)
        }
        for case .record(.setupIntent(let intent)) in await replica.openAggregates(.setupIntent) {
            guard case .processing(let begun) = intent.status else { continue }
            let merchant = merchant(intent.facts.merchant)
            _ = await merchant.conclude(intent.facts.id, .failed(number: begun.number), nil)
            passivate(merchant)
        }
        if !isOver { treasury = Treasury(self, exchange: exchange) }
        (isClosed, isUrgent) = (false, true)
        scheduleExpiry()
        guard let webhooks else { return }
        let deliveries = WebhookDeliveries(shard: self, parts: webhooks, loop: loop)
        self.deliveries = deliveries
        deliveries.onLoop { deliveries in _ = Task { await deliveries.begin() } }
    }

    /// Ends the term. Waiting callers are told that the outcome is unknown here; the next leader
    /// resolves requests that were sent and not answered.
    nonisolated func end() {
        onLoop { shard in
            guard !shard.isOver else { return }
            shard.isOver = true
            shard.verificationCodes = EphemeralCardSecrets(random: shard.random)
            let active = shard.payments.sorted { $0.key < $1.key }
            shard.payments.removeAll()
            shard.merchants.removeAll()
            shard.deliveries = nil
            shard.treasury = nil
            shard.searches.onLoop { $0.end() }
            if !shard.options.sources.isEmpty {
                shard.metrics.clearing(of: shard.group, breakCount: 0, obstacleCount: 0)
            }
            for (_, actor) in active { actor.end() }
        }
    }

    nonisolated var hasEnded: Bool { onLoop { $0.isOver } }

    /// Whether another node may serve requests that failed here.
    nonisolated var isElsewhere: Bool { onLoop { $0.isOver || $0.isLosingLeadership } }

    /// Whether this node still acts for the shard: checked right before a message that cannot be
    /// taken back.
    nonisolated var mayAct: Bool {
        onLoop { !$0.isOver } && host.servingTerm == term
    }

    /// The time from which no message of an earlier leader can be written: each is written within
    /// `sendWithin` of a decision from before this term.
    nonisolated var predecessorSilentFrom: MonotonicInstant {
        hasPredecessor ? begunAt + LinkTiming.silence(options.sendWithin) : begunAt
    }

    /// The term under which the shard's messages are sent.
    nonisolated var fence: LinkFence { LinkFence(group: host.group, term: term) }

    private func adopt(
        _ awaited: AwaitedOutcome, _ record: IdempotencyRecord, _ merchant: MerchantID
    ) async {
        let claim = IdempotencyClaim(
            keyDigest: record.keyDigest, fingerprint: record.fingerprint)
        let key = KeyFacts(merchant: merchant, claim: claim, requestID: record.requestID)
        await transaction(awaited.payment).adopt(awaited, key: key)
    }

    // MARK: Deciding and proposing

    /// Decides a command on the payment's present state; synchronous, so that nothing can change
    /// meanwhile.
    func decide(
        _ payment: Payment, _ command: PaymentCommand, fees: FeeSchedule, refundMaximum: Int64?
    ) -> Result<[PaymentEvent], Refusal> {
        let (link, route) = route(command, of: payment)
        let currencies = link.flatMap { links?.options(of: $0)?.currencies }
        let context = DecisionContext(
            now: now(isLive: payment.isLive), link: link, fees: fees,
            offer: options.offer(isLive: payment.isLive), refundMaximum: refundMaximum,
            currencies: currencies ?? .standard,
            route: route, clusterVersion: host.clusterVersion)
        return payment.decide(command, in: context, traces: &traces)
    }

    /// The same for a setup intent.
    func decide(
        _ intent: SetupIntent, _ command: SetupCommand
    ) -> Result<[SetupEvent], Refusal> {
        let context = DecisionContext(
            now: nextStamp(), link: link(for: command, of: intent), fees: options.fees)
        return intent.decide(command, in: context, traces: &traces)
    }

    /// Commits and applies facts together; false when certainly nothing was committed.
    func propose(_ events: [ShardEvent]) async -> Bool {
        defer { release(events) }
        guard !isOver else { return false }
        let entry = entry(events)
        switch await host.propose(entry.encoded, expectedTerm: term) {
        case .applied:
            isLosingLeadership = false
            committed(entry, events)
            return true
        case .stale(let key):
            // A broken invariant: every decision here was made on the newest state.
            preconditionFailure("\(host.group) decided on a stale \(key.id)")
        case .refused(.overloaded):
            return false
        case .refused(.notServing), .refused(.staleTerm), .refused(.noRoom), .lost:
            isLosingLeadership = true
            return false
        }
    }

    /// The same for facts that must not be lost: waits while the shard is overloaded.
    func proposeCertainly(_ events: [ShardEvent]) async -> Bool {
        defer { release(events) }
        while true {
            guard !isOver else { return false }
            let entry = entry(events)
            switch await host.propose(entry.encoded, expectedTerm: term) {
            case .applied:
                committed(entry, events)
                return true
            case .stale(let key):
                preconditionFailure("\(host.group) decided on a stale \(key.id)")
            case .refused(.overloaded), .refused(.noRoom), .refused(.notServing):
                // Proposals are rejected while the leadership is offered to a peer. If the peer
                // does not take it, this term continues, and no other leader would do this work.
                await loop.sleep(for: .milliseconds(50))
            case .refused(.staleTerm), .lost:
                return false
            }
        }
    }

    private func committed(_ entry: ShardEntry, _ events: [ShardEvent]) {
        noteApplied(entry)
        metrics.committed(events)
        radarCommitted(events)
        searches.onLoop { $0.committed(events) }
        isUrgent = isUrgent || events.contains { $0.outlivesRestore }
        guard let deliveries else { return }
        for event in events {
            switch event {
            case .payment(let scope, _, _):
                deliveries.onLoop { $0.eventsCommitted(of: MerchantMode(scope)) }
            case .recordChanged(let record, _?):
                deliveries.onLoop { $0.eventsCommitted(of: MerchantMode(record)) }
            case .balanceAvailable(let balance):
                deliveries.onLoop { $0.eventsCommitted(of: balance.owner) }
            case .methodCreated, .keyClaimed, .keyCompleted, .clockCorrected, .eventsKept,
                .recordChanged, .delivered, .cardsResealed, .erased, .testClock, .stored, .backup,
                .recordCarried, .idRangesSkipped, .countsInTotals, .auditPlaced, .radar,
                .allChangesTold:
                continue
            }
        }
    }

    /// Moves the test clock forward, and commits that. Every entry has the lead, so that no
    /// decision by the new time is committed without it.
    func setTestClock(lead: Int64) async -> Bool {
        testLead = max(testLead, lead)
        guard await proposeCertainly([]) else { return false }
        await deliveries?.clockMoved()
        return true
    }

    func takeUrgency() -> Bool {
        defer { isUrgent = false }
        return isUrgent
    }

    func addBacklog(to backlog: inout GatewayBacklog) async {
        backlog.paymentCount += payments.count
        backlog.reversalCount += payments.values.count { $0.onLoop { $0.isReversing } }
        backlog.webhookCount += await deliveries?.backlog() ?? 0
    }

    func webhookAnswered(_ answer: WebhookAnswer) { metrics.webhookAnswered(answer) }

    func endpointChanged(_ endpoint: WebhookEndpoint) {
        guard let deliveries else { return }
        deliveries.onLoop { deliveries in _ = Task { await deliveries.changed(endpoint) } }
    }

    func resend(_ number: UInt64, to id: EndpointID) async -> Bool {
        await deliveries?.resend(number, to: id) ?? false
    }

    /// A new id for a merchant's object.
    func newStem(in slot: Slot) -> IdentifierStem { IdentifierStem(slot: slot, random: random) }

    /// Stores a rejection under its key; false when it could not. A minted key needs none: nothing
    /// was done, and a retry may decide again.
    func store(
        _ refusal: Refusal, of payment: PaymentID?, under key: KeyFacts
    ) async -> Bool {
        if key.claim.isMinted { return true }
        return await propose([.keyCompleted(key, .refused(refusal), payment: payment)])
    }

    func usableLink(isLive: Bool) -> String? {
        guard case .link(let name)? = links?.choice(isLive: isLive) else { return nil }
        return name
    }

    /// The links for the shard's payments; nil before they exist. Loop only.
    nonisolated var links: RegionLinks? { directory.links(of: host.group) }

    /// False while the links' owner can open no card. Loop only.
    nonisolated var canOpenCards: Bool { links?.canOpenCards ?? true }

    /// Waits while it is unknown whether a link can be used, as during a change of owner. True when
    /// a new attempt is worthwhile.
    func untilLinkIsUsable(isLive: Bool, deadline: MonotonicInstant) async -> Bool {
        while loop.now < deadline, !isOver {
            if let links {
                return await links.untilUsable(isLive: isLive, deadline: deadline) {
                    !self.isElsewhere
                }
            }
            await loop.sleep(for: RegionLinks.pause)
        }
        return false
    }

    func randomBits() -> UInt64 { random.next() }

    // MARK: Reading

    func payment(_ id: PaymentID) async -> Payment? { await replica.payment(id) }

    func method(_ id: PaymentMethodID) async -> PaymentMethod? { await replica.method(id) }

    func record(_ claim: IdempotencyClaim) async -> IdempotencyRecord? {
        await replica.record(claim)
    }

    // MARK: Entities

    /// Commands wait while this many rows are unwritten, about 100 MiB: its thread yields to the
    /// loop's, and on a busy machine would fall behind without bound.
    private static let unwrittenCountMax = 24_576

    func passToMerchant(_ request: MerchantRequest) async -> CommandReply {
        let arrived = loop.now
        while replica.unwrittenCount > Self.unwrittenCountMax, loop.now < request.deadline, !isOver
        { await loop.sleep(for: .milliseconds(10)) }
        request.timeline?.addWait("wait for the store", from: arrived, to: loop.now)
        guard loop.now < request.deadline else { return .failure(.unavailable) }
        if isClosed {
            guard case .object(.log) = request.command else { return .failure(.closed) }
        }
        if request.usesRecords { host.noteInUse(.records) }
        if case .object(.money) = request.command { host.noteInUse(.settlement) }
        let merchant = merchant(request.merchant)
        let reply = await merchant.reserveKey(for: request)
        passivate(merchant)
        return reply
    }

    func transaction(_ id: PaymentID) -> TransactionActor {
        if let active = payments[id] { return active }
        let actor = TransactionActor(id: id, shard: self, loop: loop)
        payments[id] = actor
        return actor
    }

    func merchant(_ id: MerchantID) -> MerchantActor {
        if let active = merchants[id] { return active }
        let actor = MerchantActor(id: id, shard: self, loop: loop, random: random)
        merchants[id] = actor
        return actor
    }

    /// Removes a payment's actor once it is idle.
    func passivate(_ actor: TransactionActor) {
        guard payments[actor.id] === actor else { return }
        if actor.onLoop({ $0.isIdle }) { payments[actor.id] = nil }
    }

    func passivate(_ actor: MerchantActor) {
        guard merchants[actor.id] === actor else { return }
        if actor.onLoop({ $0.isIdle }) { merchants[actor.id] = nil }
    }

    // MARK: Card testing

    /// Whether a card was declined so often that it is not tried any more.
    func isBlocked(_ instrument: Instrument, of merchant: MerchantID, isLive: Bool) async -> Bool {
        let count = declines.count(
            of: merchant.stem.text(prefix: "", suffix: instrument.fingerprint), at: loop.now)
        guard count > 0 else { return false }
        let limits = await account(merchant)?.settings.limits ?? TrafficLimits()
        return limits.cardDeclineMax(isLive: isLive).map { count >= $0 } ?? false
    }

    func noteDecline(_ instrument: Instrument, of merchant: MerchantID) {
        declines.add(merchant.stem.text(prefix: "", suffix: instrument.fingerprint), at: loop.now)
    }

    // MARK: Ordered faults

    func order(_ fault: OrderedFault, for request: String) {
        orderedFaults.add(fault, for: request)
    }

    func fault(of request: String?) -> OrderedFault? { orderedFaults[request] }

    // MARK: Late approvals

    /// Reverses a late approval, and returns once that is committed. False when the term has ended
    /// before.
    func take(_ approval: LateApproval) async -> Bool {
        guard !isClosed else { return false }
        let subject: LinkSubject
        switch approval {
        case .remembered(let remembered): subject = remembered
        case .unmatched(let unmatched):
            // Ignores approvals of unknown attempts.
            guard let found = await self.subject(of: unmatched) else { return !isOver }
            subject = found
        }
        let actor = transaction(subject.payment)
        await actor.approvedLate(subject.request)
        passivate(actor)
        return !isOver
    }

    /// The attempt of an approval that its link had forgotten, as after a restart.
    private func subject(of approval: UnmatchedApproval) async -> LinkSubject? {
        let key = AggregateKey.attempt(
            link: approval.link, reference: approval.reference, in: host.group)
        guard case .attempt(let place)? = await replica.fetch(key),
            let payment = await payment(place.payment),
            payment.attempts.indices.contains(place.number),
            let request = approval.request(of: payment.attempts[place.number])
        else { return nil }
        return LinkSubject(payment: place.payment, request: request)
    }

    // MARK: Card verification codes

    /// Wipes codes that were not used in time.
    func expireVerificationCodes() {
        verificationCodes.expire(loop.now)
    }

    /// Keeps a copy of a code, encrypted.
    func keep(_ code: SensitiveBytes, of method: PaymentMethodID) {
        // Ignores a wiped code.
        guard !code.isWiped else { return }
        var digits = code.read { Secret(Array($0)) }
        defer { digits.wipe() }
        // A full store loses the code, not the payment, which goes on with the code as
        // "unavailable".
        try? verificationCodes.put(method.stem.text, code: digits, now: loop.now)
    }

    func verificationCode(_ method: PaymentMethodID) -> Secret<[UInt8]>? {
        verificationCodes.peek(method.stem.text, now: loop.now)
    }

    /// Wipes a code that was sent, or may have been.
    func dropVerificationCode(_ method: PaymentMethodID) {
        var code = verificationCodes.take(method.stem.text, now: loop.now)
        code?.wipe()
    }
}

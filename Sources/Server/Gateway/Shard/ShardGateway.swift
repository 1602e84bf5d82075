package import Clearing
package import Cluster
import Connectors
package import Environment
package import Links
package import Payments
package import Primitives
package import Records
import StateStore
import Telemetry
package import Topology

/// One merchant shard, for one term of the node that serves it: hosts the actors of active
/// merchants and payments, and proposes their facts. It ends with the term, and so do they.
/// A split ends it too, and begins another in the same term.
///
/// It is the context of the shard's services (`ShardService`), which run on the same loop:
///
///     a command ─▶ MerchantActor ─▶ TransactionActor ─▶ decider ─▶ propose
///     propose ─▶ committed ─▶ clock, screener, services ─▶ reserves are released
package actor ShardGateway: LoopActor {
    package nonisolated let options: GatewayOptions
    nonisolated let hasRoutingPolicy: Bool
    package nonisolated let replica: Replica<GatewayMachine>
    package nonisolated var host: ShardHost { replica.host }
    package nonisolated var group: GroupID { host.group }
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    package nonisolated let random: any RandomSource
    package nonisolated let metrics: GatewayMetrics
    package nonisolated let onNotice: @Sendable (GatewayNotice) -> Void
    package nonisolated let services: ShardServices
    private let source: any ServiceSource
    /// The shard's place on this node, which outlasts its gateways.
    package nonisolated let place: MerchantShard

    package nonisolated let lanes: LaneTable
    package nonisolated let clock: ShardClock
    nonisolated let admission: ShardAdmission
    package nonisolated let traces: TraceKeeper
    package nonisolated let routing: LinkChooser
    package nonisolated let decider: Decider
    package nonisolated let screener: Screener
    package nonisolated let lists: ListKeeper
    package nonisolated let reserves: BalanceReserves
    package nonisolated let declines: CardDeclines
    package nonisolated let codes: VerificationCodes
    package nonisolated let payers: RecentPayers
    nonisolated let payerWatch: PayerWatch
    nonisolated let pageCards: PageCards
    nonisolated let deferrals: DeferralQueue
    package nonisolated let faults: FaultOrders
    nonisolated let meter: LoadMeter
    nonisolated let breaks: OpenBreaks
    package nonisolated var work: WorkGuard { place.directory.work }
    package nonisolated var sessions: SessionSteps { SessionSteps(shard: self) }
    /// Nil outside the term.
    package private(set) var treasury: (any TreasuryRole)?
    private(set) var setups: (any SetupRole)?
    /// Nil outside the term, and on a node that sends no webhooks.
    package private(set) var deliveries: (any DeliveryRole)?
    /// Nil outside the term, and on a node without an archive.
    private var archive: (any ArchiveRole)?
    /// The first trace number of this term.
    private var firstSequence: UInt64 = 0
    private var payments: [PaymentID: TransactionActor] = [:]
    private var merchants: [MerchantID: MerchantActor] = [:]
    private var isSweepPlanned = false

    package nonisolated let term: Term
    /// The time from which no message of an earlier leader can be written: each is written within
    /// `sendWithin` of a decision from before this term.
    nonisolated let predecessorSilentFrom: MonotonicInstant
    nonisolated let earlierLeaders: EarlierLeaders
    private var held: Holding?
    /// The term is over: nothing more is proposed or sent.
    private var isOver = false
    /// The last proposal was rejected, as the leadership is being transferred or was lost: the next
    /// leader may accept it.
    private var isLosingLeadership = false
    /// Whether the shard was restored, and neither sends nor takes commands so far.
    package private(set) var isClosed = false
    /// The end of the last restore.
    package private(set) var openedAt: Timestamp?
    /// Whether that restore has replayed the archive's later log.
    private(set) var hasReplayed = false
    private var doubts = WindowOfDoubt()
    package nonisolated var window: WindowOfDoubt { onLoop { $0.doubts } }
    /// Whether the shard has the lake's log of changes, and is known to have its posting logs.
    private var keepsChanges = false, keepsPostings = false
    private var keepsMentions = false

    init(
        at place: MerchantShard, term: Term, options: GatewayOptions,
        services: any ServiceSource,
        random: any RandomSource, cards: SharedCards, gate: AdmissionGate,
        metrics: GatewayMetrics,
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        self.place = place
        let links = place.links
        (replica, loop) = (place.replica, place.loop)
        self.term = term
        self.options = options
        hasRoutingPolicy = options.routing != nil
        self.services = ShardServices(replica.host, place.directory.work, loop: loop)
        source = services
        self.random = random
        self.metrics = metrics
        self.onNotice = onNotice
        predecessorSilentFrom =
            replica.host.hasPeers ? loop.now + LinkTiming.silence(options.sendWithin) : loop.now
        earlierLeaders = EarlierLeaders(
            before: LinkFence(group: replica.group, term: term), silentBy: predecessorSilentFrom,
            links)
        admission = ShardAdmission(gate: gate, replica: replica)
        lanes = LaneTable(loop: loop)
        clock = ShardClock(replica.host, testLead: options.firstTestLead)
        traces = TraceKeeper(
            replica, links: options.identities, withHostReferences: links.linksWithHostReferences,
            onNotice: onNotice)
        routing = LinkChooser(
            replica.host, directory: links, traces: traces, hasPolicy: options.routing != nil)
        lists = ListKeeper(replica)
        screener = Screener(
            replica, clock: clock, atlas: options.atlas, cards: cards,
            sources: RuleSources(replica: replica, lists: lists, rates: options.rates),
            isOn: options.isOn)
        reserves = BalanceReserves(replica)
        deferrals = DeferralQueue(loop: loop)
        decider = Decider(
            replica, options: options, clock: clock, routing: routing, screener: screener,
            reserves: reserves, deferrals: deferrals, traces: traces, metrics: metrics)
        declines = CardDeclines(replica)
        codes = VerificationCodes(loop: loop, random: random)
        payers = RecentPayers(loop: loop)
        payerWatch = PayerWatch(loop: loop)
        pageCards = PageCards(loop: loop)
        faults = FaultOrders(loop: loop)
        meter = LoadMeter(replica)
        breaks = OpenBreaks(replica)
    }

    // MARK: The term

    /// Takes up work that is open in the log. Commands are accepted once it returns. A restored
    /// shard begins once more when it opens.
    package func begin() async {
        let mark = work.begin(place.replicaWork)
        defer { mark.end() }
        let facts = await replica.facts()
        held = facts.holding(of: group, foundingCount: host.shardCount)
        if facts.tenure != nil { host.noteInUse(.splits) }
        keepsMentions = facts.mentions != .absent
        await breaks.forget()
        if let held { await traces.resume(after: facts, held) }
        await clock.raiseTestLead(to: facts.testLead ?? options.firstTestLead)
        if facts.testLead != nil { host.noteInUse(.testClock) }
        if await replica.usesRecords { host.noteInUse(.records) }
        await clock.begin(after: facts.stamp) { self.hasEnded }
        await screener.use(replica.modelShelf())
        await screener.begin(in: self)
        await routing.rates?.begin(after: replica.opaqueRow(.models, RateKeeper.rowID))
        // One read serves all: the other rows are needed next.
        let policy = AggregateKey(group: group, kind: .retention, id: RetentionRows.policyID)
        let heads = [ChangeLog.head(in: group)] + PostingLog.heads(in: group)
        await replica.prefetch(heads + [.backup("restoration", in: group), policy])
        keepsChanges = await replica.fetch(ChangeLog.head(in: group)) != nil
        if !isOver, services.all.isEmpty {
            let list = source.services(of: self)
            services.onLoop { $0.install(list) }
            treasury = services.first((any TreasuryRole).self)
            setups = services.first((any SetupRole).self)
            deliveries = services.first((any DeliveryRole).self)
            archive = services.first((any ArchiveRole).self)
        }
        for service in services.all { await service.begin() }
        if let restoration = await replica.restoration() {
            host.noteInUse(.backups)
            (isClosed, openedAt) = (true, restoration.openedAt)
            doubts = await replica.windowOfDoubt()
            hasReplayed = await replica.replayPosition() != nil
            guard openedAt != nil else { return }
            await decider.heedRestore(of: self)
        }
        await takeUpWork()
    }

    private func takeUpWork() async {
        guard held != nil else { return isClosed = false }
        firstSequence = traces.use { $0.next }
        let open = await replica.openAggregates(.payment)
        for case .payment(let recorded) in open { await deferrals.follow(recorded.payment) }
        for case .idempotency(let record, let merchant) in await replica.recordsInFlight() {
            guard case .inFlight(let awaited) = record.state else { continue }
            await adopt(awaited, record, merchant)
        }
        for case .payment(let recorded) in open {
            let actor = transaction(recorded.payment.id)
            await actor.recover(recorded.payment)
            passivate(actor)
        }
        await setups?.recover()
        isClosed = false
        await deferrals.begin(in: self)
        await services.open()
    }

    /// Ends the term. Waiting callers are told that the outcome is unknown here; the next leader
    /// resolves requests that were sent and not answered.
    package nonisolated func end() {
        onLoop { shard in
            guard !shard.isOver else { return }
            shard.isOver = true
            shard.codes.onLoop { $0.end() }
            shard.meter.onLoop { $0.end() }
            shard.payerWatch.onLoop { $0.end() }
            shard.deferrals.onLoop { $0.end() }
            shard.screener.onLoop { $0.end() }
            let active = shard.payments.sorted { $0.key < $1.key }
            shard.payments.removeAll()
            shard.merchants.removeAll()
            (shard.treasury, shard.setups, shard.deliveries, shard.archive) = (nil, nil, nil, nil)
            shard.services.onLoop { $0.end() }
            for (_, actor) in active { actor.end() }
        }
    }

    package nonisolated var hasEnded: Bool { onLoop { $0.isOver } }

    /// Nil before `begin`, and in a child that is not open. A gateway's slots never change.
    package nonisolated var holding: Holding? { onLoop { $0.held } }
    package nonisolated var slots: SlotRange? { onLoop { $0.held?.slots } }
    package nonisolated func holds(_ slot: Slot) -> Bool { slots?.contains(slot) == true }
    package nonisolated func serves(_ slot: Slot) -> Bool { !hasEnded && holds(slot) }

    /// Whether a request waits for its acquirer, with or without a caller.
    package nonisolated var isRequesting: Bool {
        onLoop { $0.payments.values.contains { $0.onLoop { $0.runningRequestCount > 0 } } }
    }

    /// Whether another node may serve requests that failed here.
    nonisolated var isElsewhere: Bool { onLoop { $0.isOver || $0.isLosingLeadership } }

    /// Whether this node still acts for the shard: checked right before a message that cannot be
    /// taken back.
    package nonisolated var mayAct: Bool {
        onLoop { !$0.isOver } && host.servingTerm == term
    }

    /// Returns true once the replica has everything that was committed before the call, if this
    /// gateway still serves then.
    package func confirmLeadership() async -> Bool { await host.readBarrier() && !isOver }

    /// The term under which the shard's messages are sent.
    package nonisolated var fence: LinkFence { LinkFence(group: host.group, term: term) }

    private func adopt(
        _ awaited: AwaitedOutcome, _ record: IdempotencyRecord, _ merchant: MerchantID
    ) async {
        let claim = IdempotencyClaim(
            keyDigest: record.keyDigest, fingerprint: record.fingerprint)
        let key = KeyFacts(merchant: merchant, claim: claim, requestID: record.requestID)
        await transaction(awaited.payment).adopt(awaited, key: key)
    }

    // MARK: Proposing

    /// Commits and applies facts together; false when certainly nothing was committed.
    package func propose(_ events: [ShardEvent]) async -> Bool {
        defer { reserves.onLoop { $0.release(events) } }
        if needsParts(events), let done = await EntryParts(shard: self).commit(events) {
            return done
        }
        guard !isOver else { return false }
        let entry = entry(events)
        switch await host.propose(entry.encoded, expectedTerm: term) {
        case .applied:
            isLosingLeadership = false
            committed(entry, events)
            return true
        case .stale(.shard(group)):
            // The fence of a split.
            return false
        case .stale(let key):
            // A broken invariant: every decision here was made on the newest state.
            preconditionFailure("\(host.group) decided on a stale \(key.id)")
        case .refused(.overloaded):
            return false
        case .refused(.tooLarge):
            await EntryParts(shard: self).fail(events)
            return false
        case .refused(.notServing), .refused(.staleTerm), .refused(.noRoom), .lost:
            isLosingLeadership = true
            return false
        }
    }

    /// The same for facts that must not be lost: waits while the shard is overloaded.
    package func proposeCertainly(_ events: [ShardEvent]) async -> Bool {
        defer { reserves.onLoop { $0.release(events) } }
        if needsParts(events), let done = await EntryParts(shard: self).commit(events) {
            return done
        }
        while true {
            guard !isOver else { return false }
            let entry = entry(events)
            switch await host.propose(entry.encoded, expectedTerm: term) {
            case .applied:
                committed(entry, events)
                return true
            case .stale(.shard(group)):
                return false
            case .stale(let key):
                preconditionFailure("\(host.group) decided on a stale \(key.id)")
            case .refused(.overloaded), .refused(.noRoom), .refused(.notServing):
                // Proposals are rejected while the leadership is offered to a peer. If the peer
                // does not take it, this term continues, and no other leader would do this work.
                await loop.sleep(for: .milliseconds(50))
            case .refused(.tooLarge):
                await EntryParts(shard: self).fail(events)
                return false
            case .refused(.staleTerm), .lost:
                return false
            }
        }
    }

    /// An entry with these facts, and with a correction if the stamps were set back.
    @inline(never)
    private func entry(_ events: [ShardEvent]) -> ShardEntry {
        let (stamp, version) = (clock.nextStamp(), host.clusterVersion)
        var kept: [ShardEvent] = []
        kept.reserveCapacity(events.count + 4)
        if version.supports(.events) { kept.append(.eventsKept) }
        if version.supports(.testClock) { kept.append(.testClock(lead: clock.testLead)) }
        if let mark = ShardEvent.totalsMark(of: events, in: version) { kept.append(mark) }
        if !keepsPostings, !isClosed, version.supports(.postings) { kept.append(.postings(.begun)) }
        if !keepsMentions, !isClosed, held != nil, version.supports(.mentions) {
            kept.append(.mentions(.building))
        }
        kept += events
        if version.supports(.furtherEvents), events.contains(where: { $0.isToldInTwoWays }) {
            kept.append(.allChangesTold)
        }
        if version.supports(.compactRows), events.contains(where: { $0.answersWithPayment }) {
            kept.append(.answersByVersion)
        }
        if version.supports(.dueRows), events.contains(where: { $0.maySetTimer }) {
            kept.append(.dueOwnersNamed)
        }
        let rows = screener.onLoop { $0.takeChangedProfiles() }
        if !rows.isEmpty { kept.append(.opaque(rows)) }
        if let row = routing.rates?.onLoop({ $0.takeRow(beside: events) }) {
            kept.append(.opaque([row]))
        }
        if let terminals = traces.onLoop({ $0.changes }) { kept.append(terminals) }
        if clock.isCorrected { kept.append(.clockCorrected) }
        if keepsChanges, events.isEmpty || events.contains(where: ChangeLog.concerns) {
            kept.append(.changesKept)
        }
        let isLean = version.supports(.leanPayments)
        return ShardEntry(stamp: stamp, events: kept, keepsBytes: isLean)
    }

    private func committed(_ entry: ShardEntry, _ events: [ShardEvent]) {
        clock.onLoop { $0.committed(entry) }
        traces.onLoop { $0.committed(entry) }
        metrics.committed(events)
        if !keepsPostings { for case .postings in entry.events { keepsPostings = true } }
        if !keepsMentions, case .shard(let facts)? = replica.aggregate(.shard(group)) {
            keepsMentions = facts.mentions != .absent
        }
        breaks.onLoop { $0.committed(events) }
        if openedAt != nil { for case .backup(.doubt(let doubt)) in events { doubts.note(doubt) } }
        if case .split(.purged(_, isLast: true))? = events.first { held?.handover = nil }
        decider.committed(events)
        for service in services.all { service.committed(events) }
    }

    /// Moves the test clock forward, and commits that. Every entry has the lead, so that no
    /// decision by the new time is committed without it.
    package func setTestClock(lead: Int64) async -> Bool {
        await clock.raiseTestLead(to: lead)
        guard await proposeCertainly([]) else { return false }
        await services.testClockMoved()
        return true
    }

    /// Whether the session's page has to wait for the shop; also while that is not known.
    func awaitsWebhook(of session: CheckoutSession) async -> Bool {
        guard case .complete = session.status, session.terms.successURL != nil, !isClosed
        else { return false }
        return await deliveries?.awaits(session.id) ?? services.all.isEmpty
    }

    /// Begins the log of changes; false when that was not committed.
    package func keepChanges() async -> Bool {
        keepsChanges = true
        return await propose([])
    }

    /// Stores a rejection under its key; false when it could not. A minted key needs none: nothing
    /// was done, and a retry may decide again.
    func store(
        _ refusal: Refusal, of payment: PaymentID?, under key: KeyFacts
    ) async -> Bool {
        if key.claim.isMinted { return true }
        return await propose([.keyCompleted(key, .refused(refusal), payment: payment)])
    }

    /// Commits a command's facts with its answer.
    package func complete(_ key: KeyFacts, with record: MerchantRecord, after facts: [ShardEvent])
        async
        -> CommandReply
    {
        if let refusal = await replica.cardNumberRefusal(of: facts) {
            reserves.onLoop { $0.release(facts) }
            return await complete(key, with: refusal)
        }
        let isCommitted = await propose(facts + [.keyCompleted(key, .record(record), payment: nil)])
        return isCommitted ? .outcome(.record(record), replayOf: nil) : .failure(.unavailable)
    }

    package func complete(_ key: KeyFacts, with refusal: Refusal) async -> CommandReply {
        let isStored = await store(refusal, of: nil, under: key)
        return isStored ? .outcome(.refused(refusal, nil), replayOf: nil) : .failure(.unavailable)
    }

    // MARK: Entities

    /// Commands wait while this many rows are unwritten, about 100 MiB: the store's thread yields
    /// to the loop's, and on a busy machine would fall behind without bound.
    package static let unwrittenCountMax = 24_576

    package func passToMerchant(_ request: MerchantRequest) async -> CommandReply {
        let arrived = loop.now
        // From two thirds of the bound on each waits up to 100 ms, which leaves the store's thread
        // a core. At the bound itself all would stand for a whole batch.
        let percent = 300 * replica.unwrittenCount / Self.unwrittenCountMax - 200
        if percent > 0 { await loop.sleep(for: .milliseconds(min(percent, 100))) }
        meter.noteRequest(in: request.merchant.stem.slot)
        while replica.unwrittenCount > Self.unwrittenCountMax, loop.now < request.deadline, !isOver
        { await loop.sleep(for: .milliseconds(10)) }
        request.timeline?.addWait("wait for the store", from: arrived, to: loop.now)
        guard loop.now < request.deadline else { return .failure(.unavailable) }
        if isClosed {
            switch request.command {
            // The adoption asks processors, and the restored key may be revoked.
            case .object(.log), .object(.edit(.changeCredential)): break
            default: return .failure(.closed)
            }
        }
        if request.usesRecords { host.noteInUse(.records) }
        if case .object(.money) = request.command { host.noteInUse(.settlement) }
        let merchant = merchant(request.merchant)
        let reply = await merchant.reserveKey(for: request)
        passivate(merchant)
        return reply
    }

    package func transaction(_ id: PaymentID) -> TransactionActor {
        if let active = payments[id] { return active }
        let actor = TransactionActor(id: id, shard: self, loop: loop)
        payments[id] = actor
        return actor
    }

    package func merchant(_ id: MerchantID) -> MerchantActor {
        if let active = merchants[id] { return active }
        let actor = MerchantActor(id: id, shard: self, loop: loop)
        merchants[id] = actor
        return actor
    }

    /// Removes a payment's actor once it is idle.
    package func passivate(_ actor: TransactionActor) {
        guard payments[actor.id] === actor else { return }
        if actor.onLoop({ $0.isIdle }) { payments[actor.id] = nil }
    }

    package func passivate(_ actor: MerchantActor) {
        guard merchants[actor.id] === actor else { return }
        if actor.onLoop({ $0.isIdle }) { merchants[actor.id] = nil }
    }

    /// Most commands end within milliseconds. Those that a sweep still finds pending get a timer.
    private static let sweepPause = Duration.seconds(1)

    /// False when no sweep comes before the deadline: the command needs its timer now.
    func planSweep(before deadline: MonotonicInstant) -> Bool {
        guard !isOver, loop.now + Self.sweepPause < deadline else { return false }
        if !isSweepPlanned {
            loop.schedule(after: Self.sweepPause) { [self] in onLoop { $0.sweep() } }
            isSweepPlanned = true
        }
        return true
    }

    private func sweep() {
        isSweepPlanned = false
        let waiting = payments.values.filter { $0.onLoop { $0.lacksTimer } }
        for actor in waiting.sorted(by: { $0.id < $1.id }) { actor.onLoop { $0.startTimers() } }
    }

    func addBacklog(to backlog: inout GatewayBacklog) async {
        backlog.paymentCount += payments.count
        backlog.deferredCount += deferrals.onLoop { $0.count }
        backlog.reversalCount += payments.values.count { $0.onLoop { $0.isReversing } }
        let longest = payments.values.lazy.map { $0.onLoop { $0.retries.pace.longest } }.max()
        backlog.add(.effect, failingFor: longest ?? .zero)
        backlog.add(.lookUp, failingFor: payerWatch.onLoop { $0.longestFailure() })
        traces.onLoop { $0.addUse(to: &backlog.terminalPercents) }
        for service in services.all { await service.addBacklog(to: &backlog) }
    }

    /// A new id for a merchant's object.
    package nonisolated func newStem(in slot: Slot) -> IdentifierStem {
        IdentifierStem(slot: slot, random: random)
    }

    // MARK: Links

    /// Holds work from before a start of the whole cluster. False when the term has ended.
    ///
    /// - Parameter payment: exempts one that was first sent in this term: no copy can have it.
    @discardableResult
    package func untilArchiveIsRead(for payment: PaymentID? = nil) async -> Bool {
        guard let archive, !archive.isRead else { return !isOver }
        if let payment, let first = await replica.payment(payment)?.attempts.first?.trace,
            first.shard == group.rawValue, first.sequence >= firstSequence
        {
            return !isOver
        }
        await archive.untilRead()
        return !isOver
    }

    /// False when a link's message must not be sent, as its entry cannot be archived first.
    nonisolated func archive(beforeSendingTo link: String) async -> Bool {
        await onLoop { $0.archive }?.archive(beforeSendingTo: link) ?? true
    }

    /// Waits while it is unknown whether a link can be used, as during a change of owner. True when
    /// a new attempt is worthwhile.
    package func untilLinkIsUsable(for needs: LinkNeeds, deadline: MonotonicInstant) async -> Bool {
        await routing.loadCredentials(for: needs)
        while loop.now < deadline, !isOver {
            if let links = routing.links {
                return await links.untilUsable(for: needs, deadline: deadline) {
                    !self.isElsewhere
                }
            }
            await loop.sleep(for: RegionLinks.pause)
        }
        return false
    }
}

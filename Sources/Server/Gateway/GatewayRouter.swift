import Clearing
package import Cluster
import Connectors
public import Environment
package import Links
public import Payments
public import Primitives
public import Records
import Resilience
import StateStore
package import Topology

/// The shards of this node as the API sees them: routes by the merchant's slot, and keeps
/// deadlines.
public actor GatewayRouter: LoopActor, MerchantGateway {
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    public nonisolated var clusterVersion: ClusterVersion { node.version }
    public nonisolated var isVersionBehind: Bool { node.isVersionBehind }
    public func confirmsVersion() async -> Bool { await node.confirmsVersion() }
    public nonisolated var agreedTime: Timestamp? {
        if case .agreed(let time) = node.time { time } else { nil }
    }

    public nonisolated let admission: AdmissionGate?
    public nonisolated var workGuard: WorkGuard? { shards.work }
    public nonisolated let atlas: (any AddressAtlas)?
    public nonisolated let isOn: @Sendable (FeatureFlag, MerchantID) -> Bool
    package nonisolated let node: ClusterNode
    package nonisolated let shards: ShardDirectory
    package nonisolated let survey: ShardSurvey
    private let metrics: GatewayMetrics
    private let histories: CardExchange
    private let makeShard: @Sendable (Replica<GatewayMachine>) -> MerchantShard
    private var unserved = UnservedKeys()
    private var isStarted = false
    /// Those of the last topology.
    package private(set) var splits: [ShardSplit] = []
    package nonisolated let links: LinkDirectory
    package nonisolated let identities: [String: LinkIdentities]

    /// The time beyond the caller's deadline for an answer from within, with the state committed by
    /// then.
    private static let grace = Duration.milliseconds(500)
    /// An election, a round trip to another region, and a sync.
    package static let askPatience = Duration.seconds(10)

    /// The gateway over `replicas`, the shards of the founding by number.
    ///
    /// - Parameter links: the links to acquirers in order of preference, as this node reaches them
    ///   while it owns those of a region.
    package init(
        replicas: [Replica<GatewayMachine>], node: ClusterNode, region: String,
        links: [LinkOptions], connectors: ConnectorRegistry, options: GatewayOptions,
        cards: any CardOpener, credentials: any LinkCredentials,
        services: any ServiceSource,
        exchange: ExchangeParts?,
        loop: any NodeLoop, network: any Network, random: any RandomSource,
        metrics: GatewayMetrics, home: @escaping @Sendable (GroupID) -> String?,
        onLinksOwned: @escaping @Sendable (_ region: String, _ term: Term?) -> Void,
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        self.loop = loop
        self.node = node
        identities = options.identities
        self.metrics = metrics
        let shards = ShardDirectory(node, cards: cards)
        self.shards = shards
        let parts = LinkParts(
            options: links, connectors: connectors, routing: options.routing, cards: cards,
            credentials: credentials, loop: loop, network: network, random: random,
            folders: exchange.map { LinkFolders(files: $0.files, worker: $0.worker) },
            metrics: metrics.links, work: shards.work,
            onOwned: onLinksOwned, onNotice: { onNotice(.link($0)) },
            onLateApproval: { Self.deliver($0, to: shards) })
        let directory = LinkDirectory(parts, ownRegion: region, home: home)
        self.links = directory
        let gate = AdmissionGate(
            loop: loop, metrics: metrics.registry, onQueue: { node.budget.hold() },
            isBehind: {
                ShardAdmission.isBehind(shards.shard(of: $0.stem.slot).replica, forFlood: $1)
            })
        admission = gate
        atlas = options.atlas
        isOn = options.isOn
        let histories = CardExchange(
            node, shards: shards, countMax: options.cardHistoryCount, metrics: metrics.registry)
        self.histories = histories
        let makeShard: @Sendable (Replica<GatewayMachine>) -> MerchantShard = { replica in
            MerchantShard(
                replica: replica, in: shards, node: node, links: directory, gate: gate,
                services: services
            ) { place, term in
                ShardGateway(
                    at: place, term: term, options: options,
                    services: services, random: random,
                    cards: histories.cards, gate: gate, metrics: metrics,
                    onNotice: onNotice)
            }
        }
        self.makeShard = makeShard
        for replica in replicas { shards.append(makeShard(replica)) }
        survey = ShardSurvey(shards, node, directory, home: home)
    }

    /// Joins the elections of the shards. The links come with their shards (`LinkDirectory.add`).
    public func start() async {
        await histories.start()
        for shard in shards { await shard.start() }
        isStarted = true
    }

    /// Routes by a topology from now on.
    ///
    /// - Parameter replicas: of the shards that are new in it, by number.
    package func adopt(_ topology: Topology, adding replicas: [Replica<GatewayMachine>]) {
        for shard in replicas.map(makeShard) {
            shards.append(shard)
            if isStarted { loop.spawn { await self.start(shard) } }
        }
        shards.adopt(topology)
        for split in splits + topology.splits {
            shards.shard(split.parent)?.onLoop { $0.topologyChanged() }
        }
        splits = topology.splits
    }

    private func start(_ shard: MerchantShard) async { await shard.start() }

    /// Starts the replicas and the work that are not set aside any more.
    package func asideListChanged() async {
        for shard in shards { await shard.asideListChanged() }
    }

    /// The count of changes so far, and the shards with one since then; nil where any may have.
    package func changes(since count: Int) -> (count: Int, shards: [Int]?) {
        (shards.changeCount, shards.changed(since: count)?.map { Int($0.group.rawValue) })
    }

    /// The shards that have slots, sorted by id.
    package var routedGroups: [GroupID] { shards.routed.map(\.group) }

    /// Ends the links that this node owns.
    public func stop() async { await links.stop() }

    /// Shards whose requests this node cannot have served, sorted by id.
    package func serviceGaps() async -> [(group: GroupID, gap: ServiceGap)] {
        await survey.serviceGaps()
    }

    /// Shards in which this node votes, and lacks entries.
    package func shardsBehind() async -> [GroupID] { await survey.behind() }

    /// The reasons why no payment can reach an acquirer; empty while one can. Loop only.
    package nonisolated func linkGaps() -> [LinkGap] {
        survey.onLoop { $0.linkGaps() }
    }

    /// Returns true once this node's replicas hold everything that was committed before the call;
    /// false when that cannot be confirmed.
    public func catchUp() async -> Bool {
        for shard in shards where shard.host.isReplica {
            guard await shard.host.readBarrier() else { return false }
        }
        return true
    }

    /// The slots whose present rows this node has; nil when that cannot be confirmed.
    package func heldSlots() async -> [SlotRange]? {
        guard await catchUp() else { return nil }
        var ranges: [SlotRange] = []
        for shard in shards where shard.host.isReplica {
            if let range = await shard.replica.servedSlots() { ranges.append(range) }
        }
        return ranges
    }

    /// All payments of this node's shards as lines, in portions: for reconciliation.
    package nonisolated func paymentPortions(
        _ line: @escaping @Sendable (Payment) -> [UInt8]
    ) -> PaymentPortions {
        PaymentPortions(
            shards.filter { $0.host.isReplica }.map(\.replica), .payment, loop: loop
        ) { if case .payment(let recorded) = $0 { line(recorded.payment) } else { nil } }
    }

    /// The same for the records of a kind.
    package nonisolated func recordPortions<Record: StoredRecord>(
        _ line: @escaping @Sendable (Record) -> [UInt8]
    ) -> PaymentPortions {
        let replicas = shards.filter { $0.host.isReplica }.map(\.replica)
        return PaymentPortions(replicas, AggregateKind(Record.kind), loop: loop) {
            $0.record.flatMap { Record(record: $0) }.map(line)
        }
    }

    package func backlog() async -> GatewayBacklog {
        var backlog = GatewayBacklog()
        backlog.backgroundCount = await node.budget.waitingCount
        for shard in shards {
            await shard.serving.server?.addBacklog(to: &backlog)
        }
        return backlog
    }

    /// A payment with its history; nil inside for none, and outside where this node has no current
    /// replica.
    package func history(of id: PaymentID) async -> RecordedPayment?? {
        let shard = shards.shard(of: id.stem.slot)
        guard shard.host.isReplica, await shard.host.readBarrier() else { return nil }
        let key = AggregateKey.payment(id, in: shard.group)
        let found = await shard.replica.fetch(key)
        guard await shard.replica.servedSlots()?.contains(id.stem.slot) == true else { return nil }
        guard case .payment(let recorded)? = found else { return .some(nil) }
        return recorded
    }

    /// All payments of this node's shards, sorted by id: for checks.
    public func allPayments() async -> [Payment] {
        var payments: [Payment] = []
        for shard in shards where shard.host.isReplica {
            payments += await shard.replica.allPayments()
        }
        return payments
    }

    /// The present books of those shards that this node serves.
    package func servedBooks(of groups: Set<GroupID>) async -> [ShardBooks] {
        var books: [ShardBooks] = []
        for shard in shards where groups.contains(shard.group) && shard.host.servingTerm != nil {
            guard await shard.host.readBarrier() else { continue }
            books.append(
                ShardBooks(
                    group: shard.group, payments: await shard.replica.allPayments(),
                    totals: await shard.replica.booksTotals(),
                    inFlightKeyCount: await shard.replica.inFlightKeyCount()))
        }
        return books
    }

    public func perform(_ request: MerchantRequest) async -> CommandReply {
        let shard = shards.shard(of: request.merchant.stem.slot)
        let begun = node.onLoop { $0.canaryMeter.isCounting } ? loop.now : nil
        // An operator's order leaves an audit line, and must not slow down the work that it begins.
        if request.merchant != .operators { node.budget.noteCaller() }
        let reply: CommandReply
        switch await shard.forward(request) {
        case .reply(let given): reply = given
        case .again(let mayBeDone):
            reply = await within(request.deadline + Self.grace, else: .failure(.unavailable)) {
                await shard.routeToLeader(request, mayBeDone: mayBeDone)
            }
        }
        let time = begun.map { loop.now - $0 } ?? .zero
        let result = unserved.countingOnce(
            RequestResult(reply, to: request.command, after: time), of: request.claim)
        metrics.count(result, isLive: request.isLive)
        if begun != nil { note(result, at: shard, isLive: request.isLive) }
        return reply
    }

    public func noteUnservedPayment(of merchant: MerchantID, isLive: Bool) async {
        metrics.count(.unserved(.zero), isLive: isLive)
        guard node.onLoop({ $0.canaryMeter.isCounting }) else { return }
        note(.unserved(.zero), at: shards.shard(of: merchant.stem.slot), isLive: isLive)
    }

    private func note(_ result: RequestResult, at shard: MerchantShard, isLive: Bool) {
        node.onLoop { $0.canaryMeter.note(result, of: shard.group, isLive: isLive) }
    }

    public func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply {
        let shard = shards.shard(of: asker.merchant.stem.slot)
        if asker.keyDigest != nil { node.budget.noteCaller() }
        let reply: QueryReply
        if let given = await shard.forward(query, by: asker, deadline: deadline) {
            reply = given
        } else {
            reply = await within(deadline, else: .failure(.unavailable)) {
                await shard.answer(query, by: asker, deadline: deadline)
            }
        }
        note(RequestResult(reply), at: shard, isLive: asker.isLive)
        return reply
    }

    /// A shard passes an approval on to the children that may have its payment.
    private static func deliver(_ approval: LateApproval, to shards: ShardDirectory) {
        var places: [Int]
        switch approval {
        case .remembered(let subject):
            return shards.shard(of: subject.payment.stem.slot).approvedLate(approval)
        case .unmatched(let found) where found.hasHostReference:
            let name = MessageName(terminal: found.series, stan: found.number)
            places = name.shards(of: shards[0].host.shardCount)
            let named = name.ownReference.flatMap { AcquirerTrace.shard(ofReference: $0) }
            if let named, !places.contains(Int(named)) { places.append(Int(named)) }
        case .unmatched(let found): places = [Int(found.shard)]
        }
        for place in places where shards.indices.contains(place) {
            shards[place].approvedLate(approval)
        }
    }

    // MARK: Deadlines

    /// The result of `work`, or `late` after the deadline; the work then continues alone.
    package func within<Reply: Sendable>(
        _ deadline: MonotonicInstant, else late: Reply,
        _ work: @escaping @Sendable () async -> Reply
    ) async -> Reply {
        let race = Race<Reply>(loop: loop)
        return await race.run(until: deadline, else: late, work)
    }
}

/// A shard's books at one moment.
package struct ShardBooks: Sendable {
    package let group: GroupID
    package let payments: [Payment]
    /// Debits minus credits over all books, by currency: each must be zero.
    package let totals: [Int64]
    /// Keys of commands without an outcome yet.
    package let inFlightKeyCount: Int
}

/// The first of two answers: that of the work, or of the clock.
private actor Race<Reply: Sendable>: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private var waiting: Resumption<Reply>?

    init(loop: any NodeLoop) {
        self.loop = loop
    }

    func run(
        until deadline: MonotonicInstant, else late: Reply,
        _ work: @escaping @Sendable () async -> Reply
    ) async -> Reply {
        await loop.suspend { resumption in
            waiting = resumption
            let timer = loop.schedule(after: max(.zero, deadline - loop.now)) { [self] in
                onLoop { $0.finish(late) }
            }
            loop.spawn {
                let reply = await work()
                timer.cancel()
                self.finish(reply)
            }
        }
    }

    private func finish(_ reply: Reply) {
        waiting?.resume(returning: reply)
        waiting = nil
    }
}

import Archive
package import CardFiles
public import Cluster
import Dialects
public import Environment
package import Gateway
import Journal
import Keyring
package import Links
public import MerchantAPI
import PayerPages
public import Payments
package import Primitives
package import Recovery
import StateStore
public import Telemetry
import Topology
import Treasury
import Vault

/// One node: shards, links and API over one loop, one journal and one state store.
public actor Node: LoopActor {
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// The API, for the ingress.
    public nonisolated let service: MerchantService
    public nonisolated let metrics: MetricRegistry
    /// The shards behind `service`, for tests that use them directly.
    package nonisolated var gateway: any MerchantGateway { router }
    package nonisolated let router: GatewayRouter
    nonisolated let clearing: ClearingReaders
    /// The links to acquirers, of every region.
    package nonisolated var links: LinkDirectory { router.links }
    private let writer: StateWriter
    private let journal: Journal
    let store: StateStore
    package nonisolated let hosts: MerchantShards
    private let guide: NodeGuide
    package nonisolated let cluster: ClusterNode
    let keeper: TopologyKeeper
    let linkShards: LinkShards
    let transfers: LeadershipTransfer
    let vault: VaultKeeper
    let rotation: KeyRotation
    let digests: RequestDigests
    package nonisolated let credentials: CredentialCopy
    package nonisolated let firewall: FirewallKeeper
    package nonisolated let reputation: NodeReputation
    nonisolated let packs: PackCopy
    package nonisolated let flags: NodeFlags
    let notices: NoticeDesk
    package nonisolated let aside: AsideKeeper
    package nonisolated let edges: EdgeDesk
    package nonisolated let cardFiles: CardFileDesk
    let webLinks: [String: WebLink]
    package nonisolated let linkChecker: LinkChecker
    package nonisolated let jurisdiction: String
    /// The nodes of this node's file.
    let plannedNodes: [NodeProfile]
    /// The links whose refunds need the card's number.
    let linksWithCards: [String]
    /// The merchants of this node's file.
    package nonisolated let fileAccounts: [FileAccount]
    /// The fees of the file.
    package nonisolated let usualFees: FeeSchedule
    package nonisolated let firstTestLead: Int64
    nonisolated let random: any RandomSource
    let onNotice: @Sendable (NodeNotice) -> Void
    var isStopping = false
    package nonisolated let pages: PeerPages
    let halt: any NodeHalt
    let writeWorker: any BlockingWorker
    package nonisolated let backups: BackupCoordinator
    package nonisolated let startGate: StartGate
    /// Nil unless the node starts closed.
    private let closedBy: RestoreMark?
    private let restored: [AppliedState]
    let hasRunShards: Bool
    /// The founder whose restore is not compared yet.
    var awaitedFounder: String?

    /// Recovers journal and state and puts the node together. Blocks: before the loop carries load.
    ///
    /// - Parameter seat: the result of `NodeSeat`.
    public init(
        _ configuration: NodeConfiguration, _ seat: Seat, in environment: NodeEnvironment,
        metrics: MetricRegistry = MetricRegistry()
    ) throws(NodeStartError) {
        let recovery = try NodeRecovery(configuration, seat, environment)
        let (journal, start, stored) = (recovery.journal, recovery.start, recovery.stored)
        (unmarked, covering) = (start.unmarked, start.covering)
        (restored, closedBy) = (start.restored, stored.isClosed ? stored.restoreMark : nil)
        (hasRunShards, journalStarts) = (recovery.hasRunShards, recovery.journalStarts)
        (halt, writeWorker) = (environment.halt, environment.writeWorker)
        damagedShardCounts = (covering.count, start.recovering.count)
        (loop, store, random) = (environment.loop, environment.store, environment.random)
        (self.journal, self.metrics) = (journal, metrics)
        let parts = HostParts(recovery, configuration, seat, environment)
        let cluster = parts.node
        self.cluster = cluster
        writer = StateWriter(
            node: cluster, store: store, worker: environment.writeWorker,
            halt: environment.halt, options: configuration.writing)
        pages = PeerPages(cluster, mark: stored.restoreMark)
        let meta: Replica<TopologyMachine> = parts.replica(ClusterNode.metaGroup)
        keeper = TopologyKeeper(replica: meta, node: cluster, plan: configuration.plan, loop: loop)
        hosts = MerchantShards(parts: parts, writer: writer)
        let replicas = hosts.replicas
        storedMetaIndex = stored.applied[ClusterNode.metaGroup]?.index ?? 0
        let (keys, onNotice) = (environment.vault.keys, environment.onNotice)
        (self.onNotice, jurisdiction) = (onNotice, configuration.jurisdiction)
        vault = try VaultKeeper(cluster, environment)
        guide = NodeGuide(configuration, cluster)
        digests = RequestDigests(keys, cluster, guide)
        packs = PackCopy(cluster, replicas, keeper, jurisdiction: jurisdiction, in: environment)
        let cards = NodeCards(
            keys: keys, cluster: cluster, digests: digests, jurisdiction: jurisdiction,
            packs: packs, policy: configuration.keyPolicy,
            takesCardNumbers: configuration.takesCardNumbers)
        let activity = MerchantActivity()
        firstTestLead = configuration.gateway.firstTestLead
        credentials = CredentialCopy(cluster, replicas, firstTestLead: firstTestLead)
        flags = NodeFlags(cluster, replicas, region: configuration.region)
        let options = Self.gatewayOptions(configuration, environment, flags, packs)
        startGate = StartGate(
            cluster, interval: environment.archive.map { _ in configuration.backup.interval }
        ) { onNotice(.gateway($0)) }
        let services = ServiceList(
            configuration, environment, cluster, activity: activity, gate: startGate, cards: cards,
            metrics: metrics)
        router = GatewayRouter(
            replicas: replicas, node: cluster, region: configuration.region,
            links: configuration.links, connectors: configuration.connectors,
            options: options, cards: cards, credentials: credentials,
            services: services, exchange: environment.exchange, loop: loop,
            network: environment.linkNetwork ?? environment.network, random: random,
            metrics: GatewayMetrics(metrics, tracer: environment.tracer),
            home: { [cluster] in cluster.topology.rule(of: $0)?.home },
            onLinksOwned: { onNotice(.linksOwned(region: $0, term: $1)) },
            onNotice: { onNotice(.gateway($0)) })
        clearing = ClearingReaders(
            router, sources: options.sources, exchange: environment.exchange,
            onNotice: { onNotice(.gateway($0)) })
        backups = BackupCoordinator(
            configuration.backup, cluster, router, hosts, keeper, in: environment)
        linkChecker = LinkChecker(loop: loop)
        aside = AsideKeeper(router, folder: configuration.dataDirectory, in: environment)
        transfers = LeadershipTransfer(cluster, hosts: hosts)
        (fileAccounts, usualFees) = (FileAccount.all(in: configuration), configuration.gateway.fees)
        linkShards = LinkShards(parts: parts, writer: writer, directory: router.links)
        rotation = KeyRotation(
            vault, Resealer(hosts: hosts, linkShards, router, cards, journal), cluster,
            configuration, random: random)
        plannedNodes = configuration.plan.nodes.map(\.profile)
        linksWithCards = configuration.links.filter(\.wantsCardInAdvices).map(\.name)
        webLinks = configuration.webLinks
        notices = NoticeDesk(
            webLinks, credentials, router, cluster, keeper, metrics: metrics, onNotice: onNotice)
        reputation = NodeReputation(
            cluster, digests, trustedProxies: configuration.trustedProxies,
            takesCardNumbers: configuration.takesCardNumbers, random: random, onNotice: onNotice)
        let door = FrontDoor(
            loop: loop, node: configuration.name, mode: configuration.firewallMode,
            trustedProxies: configuration.trustedProxies, reputation: reputation.local,
            inspector: environment.inspector, atlas: environment.atlas, random: random,
            metrics: metrics)
        firewall = FirewallKeeper(door, cluster, replicas, router, random: random)
        service = MerchantService(
            loop: loop, gateway: router, tokenizer: cards,
            directory: MerchantDirectory(
                configuration.merchants, publishable: configuration.publishableKeys),
            guide: guide, oauth: OAuthParts(environment, cluster, guide),
            webhooks: environment.webhooks, random: random, limits: configuration.apiWithLinks,
            metrics: metrics, tracer: environment.tracer, activity: activity, notices: notices,
            firewall: door, pages: PayerRoutes.all(), pdfs: environment.pdfs,
            mailWording: MailText.wording)
        edges = EdgeDesk(
            service, cards, hosts, firewall, reputation.local, connections: environment.connections)
        cardFiles = CardFileDesk(
            cluster, router, vault: cards, cipher: environment.fileCipher, random: random,
            otherJurisdiction: { [digests] in digests.otherJurisdiction(of: $0) })
    }

    private let storedMetaIndex: LogIndex
    /// The first positions of logs whose snapshot the journal has no mark of.
    private let unmarked: [AppliedState]
    /// The first positions of logs whose state covers damage.
    private let covering: [AppliedState]
    /// Shards whose damage the state covers, and those that recover from it.
    package nonisolated let damagedShardCounts: (covered: Int, recovering: Int)
    package nonisolated var unmarkedSnapshotCount: Int { unmarked.count }
    /// Up to where the journal had forgotten each group that has a state, when it was opened.
    package nonisolated let journalStarts: [GroupID: LogIndex]

    /// Snapshots of shards that were made and installed here since the start.
    public func snapshotCounts() async -> (made: Int, installed: Int) {
        var sum = (made: 0, installed: 0)
        for host in hosts {
            let counts = await host.snapshotCounts
            sum = (sum.made + counts.made, sum.installed + counts.installed)
        }
        return sum
    }

    private static func gatewayOptions(
        _ configuration: NodeConfiguration, _ environment: NodeEnvironment, _ flags: NodeFlags,
        _ packs: PackCopy
    ) -> GatewayOptions {
        var options = configuration.gateway
        options.isOn = { flags.isOn($0, for: $1) }
        options.rates = packs
        options.law = packs
        options.sanctions = NodeSanctions(packs: packs, worker: environment.readWorker)
        options.timeZone = TimeZones.named
        options.atlas = environment.atlas
        return options
    }

    /// Joins the shards' elections, connects the links, and serves afterwards. Starts nothing if it
    /// is cancelled while the first key waits for its copy.
    public func start() async {
        if closedBy == nil, await !vault.awaitFirstCopy() { return }
        cluster.onLoop { [closedBy] in $0.isClosed = closedBy != nil }
        await startGate.start { [hosts] in hosts.replicas.first { $0.host.servingTerm != nil } }
        let syncs = metrics.histogram(
            "sunny_journal_sync_seconds", "The time from a write to the end of its sync.")
        journal.onLoop { [budget = cluster.budget] in
            $0.syncObserver = {
                syncs.observe(microseconds: $0.wholeNanoseconds / 1000)
                budget.noteSync(taking: $0)
            }
        }
        // Ahead of everything that the groups write.
        for position in restored {
            journal.append(position.group, entries: [], hardState: HardState(term: position.term)) {
            }
        }
        for position in unmarked {
            journal.compact(
                position.group, upTo: position.index, term: position.term,
                discardingSuffix: true, then: {})
        }
        for position in covering {
            journal.compact(
                position.group, upTo: position.index, term: position.term, then: {})
        }
        await writer.add(keeper.host, written: storedMetaIndex)
        hosts.start()
        journal.observe { [self] event in onLoop { $0.heard(event) } }
        await writer.observeRoom { [self] hasRoom in onLoop { $0.heard(hasRoom) } }
        await writer.start()
        await cluster.set(linkShardHosting: linkShards)
        let canaryMonitor = CanaryMonitor(self)
        await cluster.observeTopology { [aside, edges, hosts, router, guide] topology in
            aside.onLoop { $0.spread() }
            guide.adopt(topology)
            canaryMonitor.onLoop { $0.adopt(topology) }
            hosts.adopt(topology, router)
            edges.onLoop { $0.adopt(topology) }
        }
        await cluster.observeStates { [onNotice] notice in
            switch notice {
            case .damaged(let group, let what): onNotice(.stateDamaged(group, what: what))
            case .repaired(let group, let member): onNotice(.stateRepaired(group, from: member))
            case .oversized(let group, let what):
                onNotice(.work(.failed(work: "storing \(group)", reason: "\(what) is too large")))
            case .snapshot(let group, let notice): onNotice(.snapshot(group, notice))
            case .handedOver(let group, let target, let lacking):
                onNotice(.handedOver(group, to: target, lacking: lacking))
            case .paceChanged(let part, let isSlow): onNotice(.paceChanged(part, isSlow: isSlow))
            }
        }
        await aside.start()
        await startVault()
        await keeper.start()
        await transfers.start()
        await cluster.answer(for: ClusterNode.pageGroup, by: pages)
        await cluster.answer(for: ClusterNode.noticeGroup, by: notices)
        await credentials.start(isNeeded: !webLinks.isEmpty, for: self)
        if closedBy == nil {
            await router.start()
            await clearing.start()
        }
        await packs.start(router)
        await firewall.start()
        await flags.start()
        await reputation.start()
        await edges.start()
        await cluster.start()
        if let closedBy { loop.spawn { await RestoredStart(self).run(closedBy) } }
        await backups.start()
        loop.spawn { await FileAccountAdoption(self).run() }
    }

    private func startVault() async {
        await vault.start()
        await rotation.start()
        await cluster.answer(for: ClusterNode.digestGroup, by: digests)
        await cluster.answerVaultGuests { [weak self] ask, guest in
            guard let self else { return .overloaded }
            return await EnrollmentServer(self).enroll(ask, of: guest)
        }
    }

    /// Signs off, writes everything back and syncs. Not needed for safety, only for a quick start.
    public func stop() async {
        isStopping = true
        await aside.stop()
        await backups.stop()
        await startGate.stop()
        await edges.stop()
        await router.stopArchiving()
        await cluster.prepareToStop()
        await rotation.stop()
        await credentials.stop()
        await firewall.stop()
        await flags.stop()
        await packs.stop()
        await handOver()
        await vault.stop()
        await clearing.stop()
        await router.stop()
        await keeper.stop()
        await hosts.stop()
        await linkShards.stop()
        await keeper.host.stop()
        await cluster.stop()
        await writer.stop()
        await loop.suspend { resumption in journal.close { resumption.resume() } }
    }

    /// Transfers the leadership of every shard to a peer, so that no peer has to detect this node's
    /// end; waits for it for a short time.
    private func handOver() async {
        let linkHosts = await linkHosts
        for host in hosts { host.moveAway() }
        for host in linkHosts { host.moveAway() }
        let end = loop.now + Self.handOverMax
        var isAsked = false
        while loop.now < end,
            hosts.contains(where: \.isMovingNow) || linkHosts.contains(where: \.isMovingNow)
        {
            await loop.sleep(for: .milliseconds(10))
        }
        while loop.now < end {
            for host in hosts where host.handOver() != nil { isAsked = true }
            for host in linkHosts where host.handOver() != nil { isAsked = true }
            if keeper.host.handOver() != nil { isAsked = true }
            let own = cluster.seat.member
            let isLeading =
                hosts.contains { $0.knownLeader == own } || keeper.host.knownLeader == own
                || linkHosts.contains { $0.knownLeader == own }
            guard isAsked, isLeading else { return }
            await loop.sleep(for: .milliseconds(10))
        }
    }

    private var linkHosts: [ShardHost] {
        get async { await linkShards.shards.map(\.host) }
    }

    /// Requests in flight end in a second and a half, or are transferred all the same; two
    /// elections by request take a round trip and a sync each.
    private static let handOverMax = Duration.seconds(5)

    private func heard(_ event: Journal.Event) {
        onNotice(.journal(event))
        switch event {
        case .stalled, .refusing: giveAway()
        case .resumed, .accepting, .pinned: break
        }
    }

    private func heard(_ hasStoreRoom: Bool) {
        onNotice(.storeHasRoom(hasStoreRoom))
        cluster.onLoop { $0.set(hasStoreRoom: hasStoreRoom) }
        if !hasStoreRoom { giveAway() }
    }

    /// A node whose disk is stuck or full leads nothing that a peer can.
    private func giveAway() {
        for host in hosts { host.handOver() }
        loop.spawn { for host in await self.linkHosts { host.handOver() } }
        keeper.host.handOver()
    }

    /// Waits by the node's clock.
    public func pause(for duration: Duration) async { await loop.sleep(for: duration) }

    /// Counts of work, for tests and metrics.
    public struct WorkCounts: Hashable, Sendable {
        public let journalSyncs: Int
        public let journalBytes: Int
        public let journalEntries: Int
        public let statements: Int
        public let transactions: Int
    }

    public var workCounts: WorkCounts {
        let log = journal.counters
        let state = store.counts
        return WorkCounts(
            journalSyncs: log.syncs, journalBytes: log.bytes, journalEntries: log.entries,
            statements: Int(state.statements), transactions: Int(state.transactions))
    }

    /// Every payment of the node, for reconciliation and for the checks of a simulation.
    ///
    /// It is as new as this node's replicas: `catchUp` makes them current.
    public func allPayments() async -> [Payment] {
        await router.allPayments()
    }

    /// Every payment of the node as lines, a portion at a time; nil where this node does not have
    /// the present state and cannot get it now. Memory stays that of a portion.
    public func paymentLines(
        _ line: @escaping @Sendable (Payment) -> [UInt8]
    ) async -> PaymentLines? {
        guard await catchUp() else { return nil }
        return PaymentLines(router.paymentPortions(line))
    }

    /// Returns true once this node holds everything that was committed before the call; false when
    /// no leader could be asked, or this node is far behind.
    public func catchUp() async -> Bool {
        await router.catchUp()
    }

    /// The slots whose present rows this node has; nil when that cannot be confirmed.
    package func heldSlots() async -> [Range<Int>]? { await router.heldSlots()?.map(\.numbers) }

    /// See `GatewayRouter.changes`.
    package func shardChanges(since count: Int) async -> (count: Int, shards: [Int]?) {
        await router.changes(since: count)
    }

    /// The present books of the shards that this node serves.
    package func servedBooks(of groups: Set<GroupID>) async -> [ShardBooks] {
        await router.servedBooks(of: groups)
    }
}

package import Cluster
package import Connectors
package import Environment
package import Primitives
import Resilience
import Routing
import Vault

// A region's links to acquirers, as any node reaches them: they belong to the region's link shard.
// Messages are written here while this node leads that shard, and by its leader otherwise:
//
//   send ─┬─ leads, serves ──▶ LinkOwner of the term ───────────────────────────────▶ reply
//         ├─ another leads ──▶ ask, once ──┬─ reply ────────────────────────────────▶ reply
//         │                                ├─ it was not taken ──▶ again, until sendBy
//         │                                └─ lost: it may be written ──────────────▶ unanswered
//         └─ no leader ──────▶ again, until sendBy ─────────────────────────────────▶ notSent
//
// A message that may have been written is never sent again: its sender resolves it. While this node
// uses the links, it requests the owner's report once a second: a hint, so that no attempt starts
// that the owner would reject. The owner alone admits.

/// A region's links, as one node reaches them.
package actor RegionLinks: TermServing, ShardObserver, AskHandler {
    package nonisolated let region: String
    nonisolated let replica: Replica<LinkMachine>
    nonisolated var host: ShardHost { replica.host }
    nonisolated let node: ClusterNode
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    package nonisolated let parts: LinkParts

    /// The last report of an owner on another node.
    struct Known: Sendable {
        let owner: MemberID
        var report: LinkReport
        /// The time at which the report arrived.
        let heardAt: MonotonicInstant
        /// A reading of the owner's clock, and the latest time at which it was read.
        var clock: MonotonicInstant
        var clockHeardAt: MonotonicInstant
    }

    /// The term that this node serves, or starts to.
    package var serving = ServedTerm<LinkOwner>()
    /// A transfer of the leadership is about to start: nothing new is written.
    private(set) var isMoving = false
    var known: Known?
    /// The newest term that is known to have an owner, and since when.
    private var newestOwner: (term: Term, since: MonotonicInstant)?
    /// By shard: a term that still led it when an owner's term was known here.
    var confirmed: [GroupID: (sender: Term, owner: Term)] = [:]
    /// Seals verification codes to the owner.
    var codes: CodeSeries?
    /// Operators' decisions, by this node's replica: newer than the owner's last report.
    private var register = LinkRegister()
    /// Nil without a policy.
    var routing: RegionRouting?
    var leaderGuess = LeaderGuess()
    var isRefreshing = false
    var refreshWaiters: [Resumption<Void>] = []
    /// The last time that this node needed the state of the links.
    private var usedAt: MonotonicInstant?
    private var isStopped = false

    /// The pause between two attempts.
    package static let pause = Duration.milliseconds(25)
    /// The time for the last replies of an owner that has a successor: a way between regions.
    private static let formerOwnerPatience = Duration.milliseconds(300)
    /// The pause between two reports.
    private static let refreshInterval = Duration.seconds(1)
    /// The age at which a report expires: two lost ones, and a little more.
    private static let reportAgeMax = Duration.seconds(3)
    /// The time for which a node requests reports without sending anything.
    private static let useMax = Duration.seconds(60)

    init(
        region: String, replica: Replica<LinkMachine>, node: ClusterNode, parts: LinkParts
    ) {
        self.region = region
        self.replica = replica
        self.node = node
        self.parts = parts
        loop = parts.loop
        routing = parts.routing.map { RegionRouting($0, links: parts.options, at: parts.loop.now) }
    }

    package nonisolated var group: GroupID { host.group }

    package func start() async {
        await node.answer(for: group, by: self)
        for link in parts.links { addProbe(of: link) }
        await host.start(observer: self)
        scheduleRefresh()
    }

    /// A probe has a transport of its own, which may never write.
    private func addProbe(of link: ConfiguredLink) {
        let options = link.options
        let unleased = TransportParts(
            options: options, region: region, owner: LinkFence(group: group, term: 0), loop: loop,
            network: parts.network, random: parts.random, metrics: parts.metrics,
            credentials: parts.credentials, mayWrite: { false }, onNotice: { _ in },
            onLateApproval: { _ in }, folders: parts.folders)
        let entry = parts.connectors[options.connector]
        node.reach.add(
            Counterpart(.link, options.name), isLive: options.isLive,
            isExclusive: !link.isWeb && options.creditor == nil
        ) { await entry.makeTransport(unleased).probe() }
    }

    private func reviewAccess() {
        if let leader = host.leaderToTell { node.reach.onLoop { $0.noteOwner(leader) } }
        guard serving.hasBegun, let owner = serving.server else { return }
        node.reach.onLoop { [host] reach in
            reach.review([host]) { owner.onLoop { $0.checkAccess() } }
        }
    }

    /// Stops writing.
    package func stop() {
        isStopped = true
        serving.server?.end()
        serving.end()
    }

    // MARK: Terms

    package nonisolated func shardBeganServing(_ group: GroupID, term: Term) {
        onLoop { links in
            guard !links.isStopped else { return }
            let owner = LinkOwner(
                links.parts, host: links.host, term: term, region: links.region,
                onEmptied: { [unowned links] name, epoch in
                    links.onLoop { $0.emptied(name, epoch, term) }
                })
            links.serving.start(owner)
            links.noteOwner(links.node.seat.member, of: term)
            links.known = nil
            links.loop.spawn { await links.begin(owner) }
        }
    }

    private func begin(_ owner: LinkOwner) async {
        // A sign-on of a restored cluster could end its original's connection.
        while node.onLoop({ $0.isClosed }), serving.server === owner {
            await loop.sleep(for: .milliseconds(100))
        }
        let register = await replica.fetch(LinkMachine.key(in: group))?.document ?? LinkRegister()
        guard serving.server === owner else { return }
        await owner.begin(register)
        serving.begin(owner)
    }

    package nonisolated func shardEndedServing(_ group: GroupID, term: Term) {
        onLoop { links in
            guard let owner = links.serving.server, owner.term == term else { return }
            owner.end()
            links.serving.end()
        }
    }

    package nonisolated func shardIsMoving(_ group: GroupID) -> Bool {
        onLoop { links in
            links.isMoving = true
            return (links.serving.server?.inFlightCount ?? 0) > 0
        }
    }

    /// An owner writes to its acquirers only while no other node can lead.
    package nonisolated var needsLease: Bool { true }

    package nonisolated func shardStays(_ group: GroupID) {
        onLoop { $0.isMoving = false }
    }

    package nonisolated func shardLeaderChanged(_ group: GroupID, to leader: MemberID?) {
        onLoop { links in
            links.leaderGuess.leaderChanged()
            if links.known?.owner != leader { links.known = nil }
            if links.isUsed, leader != nil { links.loop.spawn { await links.refresh() } }
            if let leader, links.isRefreshing { links.abandonAsks(notOf: leader) }
        }
    }

    func noteOwner(_ owner: MemberID, of term: Term) {
        guard newestOwner.map({ $0.term < term }) ?? true else { return }
        if newestOwner != nil { abandonAsks(notOf: owner) }
        newestOwner = (term, loop.now)
    }

    /// A former owner may be silent, as after a power loss.
    private func abandonAsks(notOf owner: MemberID) {
        loop.schedule(after: Self.formerOwnerPatience) { [self] in
            let present = onLoop { $0.known?.owner } ?? host.leaderToTell
            if present == owner { node.abandonAsks(of: group, notOf: owner) }
        }
    }

    /// A time at which the owner of a term could write no more; nil until a successor is known.
    /// Loop only.
    package nonisolated func end(ofOwner term: Term) -> MonotonicInstant? {
        onLoop { $0.newestOwner.flatMap { $0.term > term ? $0.since : nil } }
    }

    /// Whether a payment's request of this term may have gone to these links. Loop only.
    nonisolated func hasSent(under fence: LinkFence) -> Bool {
        onLoop { $0.confirmed[fence.group]?.sender == fence.term }
    }

    package nonisolated func shardApplied(_ group: GroupID) {
        onLoop { links in
            _ = links.loop.spawn { await links.takeRegister() }
        }
    }

    private func takeRegister() async {
        let owner = serving.server
        guard let register = await replica.fetch(LinkMachine.key(in: group))?.document
        else { return }
        if register.epoch >= self.register.epoch { self.register = register }
        guard let owner, serving.server === owner else { return }
        await owner.take(register)
    }

    // MARK: Status of the links

    private var isUsed: Bool { usedAt.map { loop.now - $0 < Self.useMax } ?? false }

    private func scheduleRefresh() {
        loop.schedule(after: Self.refreshInterval) { [self] in
            onLoop { links in
                guard !links.isStopped else { return }
                if links.isUsed, links.serving.server == nil {
                    links.loop.spawn { await links.refresh() }
                }
                links.reviewAccess()
                links.scheduleRefresh()
            }
        }
    }

    /// The links by the owner's report, if it is recent; nil otherwise. Loop only.
    package nonisolated var statuses: [LinkStatus]? { onLoop { $0.currentStatuses() } }

    /// The owner, if it is on this node and has begun. Counts as a use of the links.
    func useLocalOwner() -> LinkOwner? {
        guard serving.hasBegun, let owner = serving.server else { return nil }
        usedAt = loop.now
        return owner
    }

    private func currentStatuses() -> [LinkStatus]? {
        let wasUsed = isUsed
        usedAt = loop.now
        if let owner = serving.server { return serving.hasBegun ? owner.statuses : nil }
        if let known, loop.now - known.heardAt <= Self.reportAgeMax {
            return known.report.links.map { $0.updated(by: register[$0.name]) }
        }
        if !wasUsed { loop.spawn { await refresh() } }
        return nil
    }

    /// The name of the links' owner; empty while it is unknown. Loop only.
    package nonisolated var ownerName: String { owner.flatMap { node.members[$0]?.name } ?? "" }

    private nonisolated var owner: MemberID? {
        onLoop { $0.serving.server == nil ? $0.known?.owner : node.seat.member }
    }

    /// False while the owner reports that its vault is unavailable. Loop only.
    package nonisolated var canOpenCards: Bool {
        owner.flatMap { node.unfitness(of: $0) } != .vaultIsUnavailable
    }

    /// Whether the link takes messages, as far as this node knows. Loop only.
    package nonisolated func isUp(_ link: String) -> Bool {
        statuses?.contains { $0.name == link && $0.connection == .up && knows($0) } ?? false
    }

    /// Whether the link is known to be down, or its breaker to be open. Loop only.
    package nonisolated func isFailing(_ link: String) -> Bool {
        statuses?.contains { $0.name == link && ($0.connection == .down || !$0.mayAdmit) } ?? false
    }

    /// Whether the link has no known owner, or a new one that has not connected yet. Loop only.
    package nonisolated func isChangingOwner(_ link: String) -> Bool {
        statuses?.contains { $0.name == link && $0.connection == .opening } ?? true
    }

    /// Waits for the end of a change of owner, or for the deadline.
    package func untilOwned(_ link: String, deadline: MonotonicInstant) async {
        while isChangingOwner(link), loop.now < deadline, !isStopped {
            if serving.server == nil { await refresh() }
            if isChangingOwner(link) { await loop.sleep(for: Self.pause) }
        }
    }

    /// Returns true once an attempt may use a link; false when the owner has none, or at the
    /// deadline.
    ///
    /// - Parameter isWanted: false once no caller waits any more.
    package func untilUsable(
        for needs: LinkNeeds, deadline: MonotonicInstant, while isWanted: @Sendable () -> Bool
    ) async -> Bool {
        while loop.now < deadline, !isStopped, isWanted() {
            switch choice(for: needs) {
            case .link: return true
            case .none: return false
            case .unknown: break
            }
            if serving.server == nil { await refresh() }
            if choice(for: needs) == .unknown { await loop.sleep(for: Self.pause) }
        }
        return false
    }

    /// A link in this node's file.
    package nonisolated func link(named name: String) -> ConfiguredLink? { parts.link(named: name) }

    /// A copy of its settings.
    package nonisolated func options(of link: String) -> LinkOptions? {
        parts.link(named: link)?.options
    }

    package nonisolated func connector(of link: String) -> any Connector {
        parts.connector(of: link)
    }

    /// The time in which a written message may still arrive.
    package nonisolated func quietPeriod(of link: String) -> Duration {
        parts.link(named: link)?.options.quietPeriod ?? .zero
    }

    /// The answer timeout of the slowest link.
    nonisolated var answerTimeoutMax: Duration {
        parts.links.reduce(.zero) { max($0, $1.options.answerTimeout) }
    }
}

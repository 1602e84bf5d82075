package import Cluster
package import Environment
package import Links
import Payments
package import Primitives
import StateStore
import Telemetry
import Topology

// One merchant shard, as any node reaches it. Requests are served here while this node leads the
// shard, and by the leader otherwise:
//
//   perform ─┬─ leads, serves ──▶ read barrier ──▶ ShardGateway of the term ──▶ reply
//            ├─ another leads ──▶ ask, once ──┬─ answer ───────────────────────▶ reply
//            │                                └─ moved, lost ──▶ pause ─▶ again, until the deadline
//            └─ no leader ──────▶ pause ──▶ again, until the deadline
//
// Each attempt looks the shard up again, as a split may have moved the merchant. A leader that does
// not serve the slot answers "moved", and names itself.
//
// A request can be retried because the shard remembers its claim: a command that was done is
// reported, not repeated. A claim that is in flight then belongs to this request, which waits for
// it.

/// Reasons why this node cannot have a shard's requests served.
package enum ServiceGap: Hashable, Sendable {
    /// No leader is known, or none answers.
    case noLeader
    /// This node leads the shard, and will serve it in a moment.
    case opening
    /// The disk of its leader is full.
    case noRoom
}

/// A shard's place on this node.
package actor MerchantShard: TermServing, ShardObserver, AskHandler {
    package nonisolated let replica: Replica<GatewayMachine>
    package nonisolated var host: ShardHost { replica.host }
    package nonisolated let node: ClusterNode
    package nonisolated let directory: ShardDirectory
    package nonisolated let links: LinkDirectory
    private let admission: ShardAdmission
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// Creates the gateway of a term.
    private let makeTerm: @Sendable (MerchantShard, Term) -> ShardGateway
    /// The term that this node serves, or starts to.
    package var serving = ServedTerm<ShardGateway>()
    private let source: any ServiceSource
    /// Empty before the start.
    package private(set) var services: [any ReplicaService] = []
    private var lateApprovalCount = 0
    /// Requests that are being served here.
    private var performingCount = 0
    /// A transfer of the leadership is about to start: no new work begins.
    package private(set) var isMoving = false
    private var leaderGuess = LeaderGuess()
    /// The last answer of a leader on another node.
    private var answeredAt: MonotonicInstant?

    /// The pause between two attempts. An election takes a second, so a request
    /// during one looks a few dozen times.
    package static let pause = Duration.milliseconds(25)

    init(
        replica: Replica<GatewayMachine>, in directory: ShardDirectory, node: ClusterNode,
        links: LinkDirectory, gate: AdmissionGate, services: any ServiceSource,
        makeTerm: @escaping @Sendable (MerchantShard, Term) -> ShardGateway
    ) {
        self.links = links
        admission = ShardAdmission(gate: gate, replica: replica)
        self.replica = replica
        self.node = node
        self.directory = directory
        loop = node.loop
        self.makeTerm = makeTerm
        source = services
    }

    package nonisolated var group: GroupID { host.group }
    package nonisolated var isWatched: Bool { group.rawValue < ShardDirectory.watchedCount }

    /// The gateway that accepts commands here. Loop only.
    package nonisolated var begunGateway: ShardGateway? {
        onLoop { $0.serving.hasBegun ? $0.serving.server : nil }
    }

    func start() async {
        await node.answer(for: group, by: self)
        let isClosed = directory.work.holds(replicaWork)
        host.onLoop { $0.isClosed = isClosed }
        guard !isClosed else { return }
        services = source.replicaServices(of: self)
        for service in services { await service.start() }
        await host.start(observer: self)
    }

    /// Applying the shard's log on this node, and beginning a term.
    package nonisolated var replicaWork: Work { .replica(of: group, at: node.seat.name) }

    func asideListChanged() async {
        if host.onLoop({ $0.isClosed }) { return await start() }
        guard let gateway = begunGateway, await !gateway.isClosed else { return }
        for service in gateway.services.all { await service.asideListChanged() }
        gateway.services.wake()
    }

    /// The reason why this node cannot have the shard's requests served; nil when it can: by
    /// itself, or by a leader that it reaches, directly or through a peer.
    ///
    /// - Parameter mayAsk: whether to ask the leader without a recent answer.
    func serviceGap(mayAsk: Bool) async -> ServiceGap? {
        if let knownGap { return knownGap }
        if !hasAnswered, mayAsk { await callLeader() }
        return hasAnswered ? nil : .noLeader
    }

    /// The same without an ask; nil outside where only the leader can tell.
    var knownGap: ServiceGap?? {
        if node.isCutOff, !host.isAlone { return .noLeader }
        if node.isLarge || !isWatched, !host.isReplica {
            return .some(node.hasRunningQuorum(of: group) ? nil : .noLeader)
        }
        guard let leader = host.leaderToTell else { return nil }
        if node.unfitness(of: leader) == .diskIsFull { return .noRoom }
        if leader == node.members.own { return .some(serving.hasBegun ? nil : .opening) }
        return node.hears(leader) ? .some(nil) : .none
    }

    /// The time for which a leader's answer counts.
    private static let answerAgeMax = Duration.seconds(2)
    /// The time for its answer: round trips to other regions, and hints.
    private static let callTimeout = Duration.seconds(1)

    private var hasAnswered: Bool {
        answeredAt.map { loop.now - $0 < Self.answerAgeMax } ?? false
    }

    /// Asks the leader of a shard on other nodes whether it serves.
    private func callLeader() async {
        let end = loop.now + Self.callTimeout
        while loop.now < end, let leader = leaderGuess.memberToAsk(of: host, node) {
            let outcome = await node.ask(leader, of: group, [], deadline: end)
            learn(from: outcome, of: leader)
            if case .answer = outcome { return }
            await loop.sleep(for: Self.pause)
        }
    }

    private func learn(from outcome: AskOutcome, of asked: MemberID) {
        // A leader that lacks one slot still gets the requests for the others.
        let isLeader = if case .moved(asked?) = outcome { true } else { false }
        leaderGuess.learn(from: isLeader ? .answer([]) : outcome, of: asked)
        if case .answer = outcome { answeredAt = loop.now }
    }

    // MARK: Terms

    package nonisolated func shardBeganServing(_ group: GroupID, term: Term) {
        onLoop { shard in
            let gateway = shard.startGateway(of: term)
            shard.loop.spawn { await shard.begin(gateway) }
        }
    }

    private func startGateway(of term: Term) -> ShardGateway {
        let gateway = makeTerm(self, term)
        serving.start(gateway)
        return gateway
    }

    /// Ends a gateway within its term. Callers wait until its successor has begun.
    package func replace(_ gateway: ShardGateway) -> ShardGateway? {
        guard serving.server === gateway else { return nil }
        gateway.end()
        return startGateway(of: gateway.term)
    }

    package func begin(_ gateway: ShardGateway) async {
        await gateway.begin()
        serving.begin(gateway)
        shardStandingChanged(group)
    }

    func topologyChanged() { for service in services { service.shardChanged() } }

    package nonisolated func shardApplied(_ group: GroupID) {
        for service in onLoop({ $0.services }) { service.entryApplied() }
    }

    package nonisolated func shardStandingChanged(_ group: GroupID) {
        directory.noteChange(of: group)
        for service in onLoop({ $0.services }) { service.shardChanged() }
    }

    package nonisolated func shardIsMoving(_ group: GroupID) -> Bool {
        onLoop { shard in
            shard.isMoving = true
            let treasury = shard.serving.server?.onLoop { $0.treasury }
            return shard.performingCount > 0 || treasury?.isOrdering == true
                || shard.serving.server?.deferrals.onLoop { $0.isSending } == true
        }
    }

    package nonisolated func shardStays(_ group: GroupID) {
        onLoop { $0.isMoving = false }
    }

    package nonisolated func shardEndedServing(_ group: GroupID, term: Term) {
        onLoop { shard in
            guard let gateway = shard.serving.server, gateway.term == term else { return }
            shard.serving.end()
            gateway.end()
        }
    }

    package nonisolated func shardLeaderChanged(_ group: GroupID, to leader: MemberID?) {
        // The former leader may be silent: its callers ask the new one.
        if let leader { node.abandonAsks(of: group, notOf: leader) }
        onLoop { shard in
            shard.leaderGuess.leaderChanged()
            shard.serving.wake()
        }
    }

    // MARK: Asking

    /// The end of one attempt.
    enum Try<Reply: Sendable>: Sendable {
        case reply(Reply)
        /// No usable answer.
        case again(mayBeDone: Bool)
    }

    /// The first attempt of a node that does not lead. It ends by the deadline, as any ask does.
    func forward(_ request: MerchantRequest) async -> Try<CommandReply> {
        guard serving.server == nil, loop.now < request.deadline else {
            return .again(mayBeDone: false)
        }
        let result = await askLeader(request, false)
        if case .reply = result { request.command.wipeVerificationCode() }
        return result
    }

    /// The same for a query; nil without an answer.
    func forward(_ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant) async
        -> QueryReply?
    {
        guard host.servingTerm == nil, loop.now < deadline,
            case .reply(.query(let reply)) = await ask(.query(query, by: asker), deadline: deadline)
        else { return nil }
        return reply
    }

    package func routeToLeader(_ request: MerchantRequest, mayBeDone: Bool = false) async
        -> CommandReply
    {
        defer { request.command.wipeVerificationCode() }
        var (shard, isRepeated) = (self, mayBeDone)
        while loop.now < request.deadline {
            let begun = loop.now
            switch await shard.tryOnce(request, isRepeated) {
            case .reply(let reply):
                guard isRepeated else { return reply }
                if !reply.waitsForItself(request) { return reply.asFirst(of: request) }
            case .again(let mayBeDone):
                isRepeated = isRepeated || mayBeDone
            }
            await loop.sleep(for: Self.pause)
            shard = directory.shard(of: request.merchant.stem.slot, after: shard)
            request.timeline?.add("wait for a leader", from: begun, to: loop.now)
        }
        return .failure(.unavailable)
    }

    private func tryOnce(_ request: MerchantRequest, _ isRepeat: Bool) async -> Try<CommandReply> {
        guard let gateway = await current() else { return await askLeader(request, isRepeat) }
        return await serveAsLeader(request, by: gateway)
    }

    @inline(never)
    private func askLeader(_ request: MerchantRequest, _ isRepeat: Bool) async -> Try<CommandReply>
    {
        var sent = request
        if !node.version.supports(.traces) { sent.timeline = nil }
        switch await ask(.command(sent), deadline: sent.deadline, sent.timeline, isRepeat) {
        case .reply(.command(let reply)): return .reply(reply)
        case .reply(.query): return .again(mayBeDone: true)
        case .again(let mayBeDone): return .again(mayBeDone: mayBeDone)
        }
    }

    private func serveAsLeader(
        _ request: MerchantRequest, by gateway: ShardGateway
    ) async -> Try<CommandReply> {
        let begun = loop.now
        // A rejection depends on the state, which has to be the newest.
        let isConfirmed = admission.needsBarrier(before: request)
        if isConfirmed, await !host.readBarrier() { return .again(mayBeDone: false) }
        guard !isMoving, gateway.serves(request.merchant.stem.slot) else {
            return .again(mayBeDone: false)
        }
        request.timeline?.addWait("confirm the leadership", from: begun, to: loop.now)
        performingCount += 1
        defer { performingCount -= 1 }
        let reply = await admission.perform(request, by: gateway, isConfirmed: isConfirmed)
        return reply.map { .reply($0) } ?? .again(mayBeDone: true)
    }

    package func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply {
        var shard = self
        while loop.now < deadline {
            if let reply = await shard.tryOnce(query, by: asker, deadline: deadline) {
                return reply
            }
            await loop.sleep(for: Self.pause)
            shard = directory.shard(of: asker.merchant.stem.slot, after: shard)
        }
        return .failure(.unavailable)
    }

    private func tryOnce(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply? {
        if host.servingTerm != nil {
            if await host.readBarrier() {
                return await answerHere(query, by: asker, deadline: deadline)
            }
        } else {
            let question = MerchantAsk.query(query, by: asker)
            if case .reply(.query(let reply)) = await ask(question, deadline: deadline) {
                return reply
            }
        }
        return nil
    }

    /// After a read barrier. Nil unless the merchant's rows were here throughout.
    private func answerHere(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply? {
        guard let slots = await replica.servedSlots(), slots.contains(asker.merchant.stem.slot)
        else { return nil }
        let owner = MerchantMode(merchant: asker.merchant, isLive: asker.isLive)
        guard let mark = directory.work.beginUnlessHeld(.query(query, of: owner)) else {
            return .failure(.unavailable)
        }
        defer { mark.end() }
        let server = serving.server
        let stored = await admission.gate.reading(query) {
            await source.answer(query, by: asker, from: replica, server, deadline: deadline)
        }
        let reply = await stored.completed(for: asker, by: serving.server)
        // A split ends the gateway, whose links and indexes some queries need.
        if case .failure(.unavailable) = reply, server?.hasEnded != false { return nil }
        return await replica.servedSlots() == slots ? reply : nil
    }

    /// Has a service at the leader answer; nil when none does by the deadline.
    ///
    /// - Parameter slot: for an ask that follows its slot to the child of a split.
    package func ask<Ask: ServiceAsk>(
        _ ask: Ask, about slot: Slot? = nil, deadline: MonotonicInstant
    ) async
        -> Ask.Answer?
    {
        var shard = self
        while loop.now < deadline {
            if case .reply(let answer) = await shard.tryOnce(ask, deadline) { return answer }
            await loop.sleep(for: Self.pause)
            if let slot { shard = directory.shard(of: slot, after: shard) }
        }
        return nil
    }

    private func tryOnce<Ask: ServiceAsk>(_ ask: Ask, _ deadline: MonotonicInstant) async
        -> Try<Ask.Answer?>
    {
        if let own = await current()?.services.answer(ask, deadline: deadline) {
            return .reply(own)
        }
        if serving.server == nil, let leader = leaderGuess.memberToAsk(of: host, node) {
            let outcome = await node.ask(leader, of: group, ask.message, deadline: deadline)
            learn(from: outcome, of: leader)
            if case .answer(let bytes) = outcome { return .reply(try? Ask.Answer(encoded: bytes)) }
        }
        return .again(mayBeDone: true)
    }

    /// Asks the leader, if one is known.
    private func ask(
        _ question: MerchantAsk, deadline: MonotonicInstant, _ timeline: Timeline? = nil,
        _ isRepeat: Bool = false
    ) async -> Try<MerchantAnswer> {
        guard let leader = leaderGuess.memberToAsk(of: host, node) else {
            return .again(mayBeDone: false)
        }
        let begun = loop.now
        let outcome = await node.ask(leader, of: group, question.encoded(), deadline: deadline)
        learn(from: outcome, of: leader)
        switch outcome {
        case .answer(let bytes):
            var reader = ByteReader(bytes)
            if let timeline {
                timeline.add("forward to the leader", from: begun, to: loop.now)
                timeline.attach(
                    (try? [Telemetry.Span](from: &reader)) ?? [],
                    of: node.members[leader]?.name ?? "")
            }
            // An unreadable answer, as of a later version, counts as none; so does one to another
            // question.
            guard
                let answer = try? MerchantAnswer(
                    encoded: bytes.suffix(reader.remainingCount) as ArraySlice),
                answer.fits(question)
            else {
                return .again(mayBeDone: true)
            }
            return .reply(answer)
        case .overloaded:
            let answer = await admission.answer(toShed: question, mayHaveBegun: isRepeat)
            return answer.map { .reply($0) } ?? .again(mayBeDone: false)
        case .moved, .lost:
            return .again(mayBeDone: true)
        case .unreachable:
            return .again(mayBeDone: false)
        }
    }

    // MARK: Answering

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        await answerAsk(payload, deadline: deadline)
    }

    private func answerAsk(_ payload: [UInt8], deadline: MonotonicInstant) async -> AskAnswer {
        let answer: [UInt8]?
        switch ShardAsk.read(payload, deadline: deadline) {
        case .ping: answer = await current() == nil ? nil : []
        case .service:
            answer = await current()?.services.answer(message: payload, deadline: deadline)
        case .lateApproval(let approval):
            let isTaken = await current().map(LateApprovalDesk.init)?.passOn(approval)
            if isTaken == false { return .moved(to: nil) }
            answer = isTaken == nil ? nil : LateApproval.acknowledged
        case .merchant(let question):
            if question.traffic != nil { node.budget.noteCaller() }
            guard await admission.admits(question) else { return .overloaded }
            return await serve(
                question, isTraced: MerchantAsk.isTraced(payload), deadline: deadline)
        // The asker retries until its deadline.
        case nil: return .moved(to: nil)
        }
        return answer.map { .answer($0) } ?? .moved(to: host.leaderToTell)
    }

    private func serve(
        _ question: MerchantAsk, isTraced: Bool, deadline: MonotonicInstant
    ) async -> AskAnswer {
        guard let gateway = await current() else { return .moved(to: host.leaderToTell) }
        switch question {
        case .command(var request):
            if isTraced { request.timeline = Timeline(from: loop.now) }
            defer { request.command.wipeVerificationCode() }
            guard case .reply(let reply) = await serveAsLeader(request, by: gateway) else {
                let isServed = gateway.serves(request.merchant.stem.slot)
                return .moved(to: isServed ? nil : host.leaderToTell)
            }
            request.timeline?.end(
                "serve as leader", at: loop.now, ["sunny.shard": "\(group.rawValue)"])
            var spans = ByteWriter()
            if let timeline = request.timeline { spans.fields(timeline.spans) }
            return .answer(MerchantAnswer.command(reply).encoded(behind: spans.bytes))
        case .query(let query, let asker): return await serve(query, by: asker, deadline: deadline)
        }
    }

    /// Not inlined, as the frames of commands would grow by its large values.
    @inline(never)
    private func serve(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> AskAnswer {
        guard await host.readBarrier() else { return .moved(to: nil) }
        guard let reply = await answerHere(query, by: asker, deadline: deadline) else {
            return .moved(to: host.leaderToTell)
        }
        return .answer(MerchantAnswer(forPeer: reply, to: query).encoded(behind: []))
    }

    // MARK: Events of links

    /// Late approvals in flight to the leader: a host that sends more is faulty, and must not use
    /// up this node's memory.
    private static let lateApprovalCountMax = 1024
    /// The time for which one is retried. The leader reverses an abandoned attempt in any case; the
    /// settlement file finds what that reversal missed.
    private static let lateApprovalPatience = Duration.seconds(60)

    /// Forwards a late approval to the leader of the shard.
    nonisolated func approvedLate(_ approval: LateApproval) {
        onLoop { shard in
            guard shard.lateApprovalCount < Self.lateApprovalCountMax else { return }
            shard.lateApprovalCount += 1
            shard.loop.spawn { await shard.deliver(approval) }
        }
    }

    private func deliver(_ approval: LateApproval) async {
        defer { lateApprovalCount -= 1 }
        let end = loop.now + Self.lateApprovalPatience
        while loop.now < end {
            if let gateway = await current() {
                if await LateApprovalDesk(shard: gateway).passOn(approval) { return }
            } else if let leader = leaderGuess.memberToAsk(of: host, node) {
                let outcome = await node.ask(
                    leader, of: group, approval.encoded(), deadline: loop.now + .seconds(5))
                learn(from: outcome, of: leader)
                if case .answer(LateApproval.acknowledged) = outcome { return }
            }
            await loop.sleep(for: .milliseconds(200))
        }
    }
}

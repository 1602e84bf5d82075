package import Environment
package import Primitives
import Topology

// Moves a group whose leader cannot reach a counterpart to a voter that can (`ReachBook`).
//
//   work fails ─▶ voters probe, one at a time ─┬─ none gets through ─▶ stays; again after a pause
//                                              ▼
//            the leader probes ─┬─ it gets through too ─▶ stays
//                               └─ voters hear the findings ─▶ an ordinary transfer
//
// The leader probes last, so that a counterpart's return is not taken for a difference between
// nodes. Nothing is stored, and nothing is sent or scheduled while all work succeeds.

/// A node's probes of counterparts, and the moves that follow from them. Loop only.
package actor ReachKeeper: LoopActor, AskHandler {
    package typealias Observation = [Counterpart: ObservedAccess]

    private struct Need: Sendable {
        let counterpart: Counterpart
        let isExclusive: Bool
        let probe: @Sendable () async -> Bool
    }

    private struct Search {
        let cause: Observation
        let pause: Duration
        /// Nil while it runs.
        var nextAt: MonotonicInstant?
    }

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private weak var node: ClusterNode?
    private var needs: [Need] = []
    private var book = ReachBook()
    private var meters: [Counterpart: AccessMeter] = [:]
    /// One probe of each at a time: a mount may hang.
    private var probing: Set<Counterpart> = []
    private var reached: Set<Counterpart> = []
    /// By link shard; nil for all merchants' shards.
    private var searches: [GroupID?: Search] = [:]
    /// By peer, and by whether the proof is for a link shard.
    private var nextProofAt: [MemberID: [Bool: MonotonicInstant]] = [:]
    /// The transfers that this node has begun.
    package private(set) var moveCount = 0

    /// The address of its asks.
    static let group = GroupID(.max - 240)
    /// A TLS handshake between continents, with a lost packet.
    package static let probeTimeout = Duration.seconds(3)
    /// A round trip between regions, and a reserve.
    private static let askSlack = Duration.seconds(1)
    /// The pauses between searches double, so that a long outage costs few connections.
    private static let pauses: ClosedRange<Duration> = Duration.seconds(1)...Duration.seconds(8)

    init(loop: any NodeLoop) { self.loop = loop }

    func start(on node: ClusterNode) { self.node = node }

    /// Nil while nothing may be probed. A closed copy must not meet its original's counterparts.
    private var activeNode: ClusterNode? {
        guard let node, node.version.supports(.reachability),
            node.onLoop({ !$0.isClosed && !$0.isStopped })
        else { return nil }
        return node
    }

    /// - Parameters:
    ///   - isExclusive: whether a probe could disturb another node's use of it.
    ///   - probe: tries this node's access, and changes nothing that the counterpart acts on.
    package nonisolated func add(
        _ counterpart: Counterpart, isLive: Bool, isExclusive: Bool = false,
        probe: @escaping @Sendable () async -> Bool
    ) {
        onLoop { keeper in
            guard keeper.book.weights[counterpart] == nil else { return }
            keeper.book.weights[counterpart] = counterpart.weight(isLive: isLive)
            keeper.needs.append(
                Need(counterpart: counterpart, isExclusive: isExclusive, probe: probe))
        }
    }

    private func needs(of group: GroupID) -> [Need] {
        guard group != ClusterNode.metaGroup else { return [] }
        return needs.filter { $0.counterpart.isOfLinks == (group >= Topology.linkGroup(0)) }
    }

    // MARK: Observing

    /// Notes the start of a call to a folder or the archive; `endCall` follows.
    package nonisolated func beginCall(to counterpart: Counterpart) {
        onLoop { $0.meters[counterpart, default: AccessMeter()].begin(at: loop.now) }
    }

    package nonisolated func endCall(to counterpart: Counterpart, hasFailed: Bool) {
        onLoop { keeper -> Void in
            keeper.meters[counterpart]?.end(hasFailed: hasFailed, at: loop.now)
        }
    }

    /// Notes that a long call has done a part of its work.
    package nonisolated func noteProgress(at counterpart: Counterpart) {
        onLoop { keeper -> Void in keeper.meters[counterpart]?.noteSuccess(at: loop.now) }
    }

    /// Starts a search if work fails.
    ///
    /// - Parameter groups: one link shard, or the merchants' shards, that this node leads.
    package func review(
        _ groups: [any GroupShell], links: @escaping @Sendable () -> Observation = { [:] }
    ) {
        guard let first = groups.first?.group, let node = activeNode,
            node.voters(of: first).count > 1
        else { return }
        let key: GroupID? = first >= Topology.linkGroup(0) ? first : nil
        let cause = observe(first, links).filter { $0.value.isSuspect }
        var pause = Self.pauses.lowerBound
        if let last = searches[key] {
            guard let nextAt = last.nextAt, last.cause != cause || loop.now >= nextAt else {
                return
            }
            if last.cause == cause { pause = min(last.pause * 2, Self.pauses.upperBound) }
        }
        guard !cause.isEmpty else { return searches[key] = nil }
        searches[key] = Search(cause: cause, pause: pause)
        loop.spawn { [pause] in
            await self.search(for: groups, cause, links, on: node)
            self.searches[key]?.nextAt = self.loop.now + pause
        }
    }

    private func observe(_ group: GroupID, _ links: () -> Observation) -> Observation {
        var found = links()
        for need in needs(of: group) where meters[need.counterpart]?.isFailing(at: loop.now) == true
        {
            found[need.counterpart] = .failing
        }
        return found
    }

    // MARK: Moving away

    private func search(
        for groups: [any GroupShell], _ cause: Observation, _ links: @Sendable () -> Observation,
        on node: ClusterNode
    ) async {
        let (first, terms) = (groups[0].group, groups.map { $0.servingTerm })
        let suspects = needs(of: first).map(\.counterpart).filter { cause[$0] != nil }
        let others = needs(of: first).filter { cause[$0.counterpart] == nil }
        var (findings, unplaced, isReached) = ([ReachFinding](), groups, false)
        var unproved: [MemberID: [Counterpart]] = [:]
        for peer in candidates(for: groups, on: node)
        where unplaced.contains(where: { $0.canMove(to: peer) }) {
            let access = observe(first, links)
            guard suspects.allSatisfy({ access[$0]?.isSuspect == true }) else { return }
            guard var lacking = await ask(peer, toProbe: suspects) else { continue }
            if lacking.count < suspects.count {
                let present = observe(first, links)
                let spared = others.filter(\.isExclusive).map(\.counterpart).filter {
                    present[$0] == .working || !book.isDoubted(peer, for: $0)
                }
                let further = others.map(\.counterpart).filter { !spared.contains($0) }
                guard let more = await ask(peer, toProbe: further, sparing: spared) else {
                    continue
                }
                unproved[peer] = spared.filter {
                    book.hasLately(lacked: $0, peer, at: loop.now) && !more.contains($0)
                }
                (lacking, isReached) = (lacking + more, true)
            }
            findings.append(ReachFinding(peer, lacking: lacking))
            let hasTried = suspects.contains { book.isPaused(peer, for: $0, at: loop.now) }
            if lacking.isEmpty, unproved[peer, default: []].isEmpty, !hasTried {
                unplaced.removeAll { $0.canMove(to: peer) }
            }
        }
        let access = observe(first, links)
        guard isReached, suspects.allSatisfy({ access[$0]?.isSuspect == true }) else { return }
        let tried = suspects + others.filter { !$0.isExclusive }.map(\.counterpart)
        let failed = await probe(tried)
        let own = ReachBook.finding(
            of: node.seat.member, tried: tried, failed: failed, access: observe(first, links))
        // A peer that has reached no suspect was not asked about the rest.
        let able = findings.filter { !suspects.allSatisfy($0.lacking.contains) }.map {
            ReachFinding($0.member, lacking: $0.lacking + unproved[$0.member, default: []])
        }
        let countBefore = moveCount
        for (group, term) in zip(groups, terms) where group.servingTerm == term {
            let voters = able.filter { group.canMove(to: $0.member) }
            guard let target = book.successor(of: own, among: voters, at: loop.now),
                group.move(to: [target], .soon)
            else { continue }
            moveCount += 1
            node.tell(
                .handedOver(
                    group.group, to: node.members[target]?.name ?? "\(target)",
                    lacking: own.lacking.map(\.description)))
        }
        if moveCount > countBefore {
            announce(ReachBook.differences(findings + [own]), toVotersOf: groups, on: node)
        }
    }

    /// Peers that may lead: those without a doubt first, and of them those at home. A standby node
    /// would give the group back.
    private func candidates(for groups: [any GroupShell], on node: ClusterNode) -> [MemberID] {
        let home = node.preferredLeaders(of: groups[0].group)
        let peers = node.peersForHandOver.filter { !node.confirmedTopology.isStandby($0) }
        return ordered(
            peers.filter(home.contains) + peers.filter { !home.contains($0) }, for: groups[0].group)
    }

    /// A lost announcement costs one wrong move, after which it is repeated.
    private func announce(
        _ findings: [ReachFinding], toVotersOf groups: [any GroupShell], on node: ClusterNode
    ) {
        for finding in findings { book.note(finding, at: loop.now) }
        let payload = ReachAsk(findings: findings).encoded
        for peer in node.members.peers.map(\.id)
        where groups.contains(where: { $0.canMove(to: peer) }) {
            loop.spawn {
                _ = await node.ask(
                    peer, of: Self.group, payload, deadline: self.loop.now + Self.askSlack)
            }
        }
    }

    // MARK: Moving back

    private func doubts(of peer: MemberID, for group: GroupID) -> [Counterpart] {
        guard !book.isEmpty else { return [] }
        return needs(of: group).map(\.counterpart).filter { book.isDoubted(peer, for: $0) }
    }

    /// The targets of a group that has to leave, the doubted ones last.
    func ordered(_ peers: [MemberID], for group: GroupID) -> [MemberID] {
        let doubted = peers.filter { !doubts(of: $0, for: group).isEmpty }
        return peers.filter { !doubted.contains($0) } + doubted
    }

    /// Whether a group that could stay may go to the peer. Asks a doubted one for its proof,
    /// unless that could end the owner's session with a host.
    func admits(_ peer: MemberID, to group: GroupID) -> Bool {
        let (doubted, now) = (doubts(of: peer, for: group), loop.now)
        guard let isOfLinks = doubted.first?.isOfLinks else { return true }
        guard !needs.contains(where: { $0.isExclusive && doubted.contains($0.counterpart) }) else {
            return false
        }
        if now >= nextProofAt[peer]?[isOfLinks] ?? now,
            !doubted.contains(where: { book.isPaused(peer, for: $0, at: now) })
        {
            nextProofAt[peer, default: [:]][isOfLinks] = now + Self.pauses.upperBound
            loop.spawn { _ = await self.ask(peer, toProbe: doubted) }
        }
        return false
    }

    /// Takes the ownership of links as the proof that `admits` does not ask for. An owner that
    /// still lacks a host hands over, and is doubted anew.
    package func noteOwner(_ owner: MemberID) {
        guard !book.isEmpty else { return }
        for need in needs where need.isExclusive {
            book.noteProof(of: need.counterpart, by: owner, at: loop.now)
        }
    }

    // MARK: Probes

    /// Returns those that the peer does not reach; nil without its answer.
    private func ask(
        _ peer: MemberID, toProbe wanted: [Counterpart], sparing spared: [Counterpart] = []
    ) async -> [Counterpart]? {
        guard !wanted.isEmpty || !spared.isEmpty else { return [] }
        let outcome = await activeNode?.ask(
            peer, of: Self.group, ReachAsk(wanted: wanted, spared: spared).encoded,
            deadline: loop.now + Self.probeTimeout + Self.askSlack)
        guard case .answer(let bytes)? = outcome, let found = try? ReachFinding(encoded: bytes)
        else { return nil }
        for counterpart in wanted where !found.lacking.contains(counterpart) {
            book.noteProof(of: counterpart, by: peer, at: loop.now)
        }
        return (wanted + spared).filter(found.lacking.contains)
    }

    /// Returns those that this node does not reach in time, or does not have in its file.
    private func probe(_ wanted: [Counterpart]) async -> [Counterpart] {
        for need in needs where wanted.contains(need.counterpart) {
            guard probing.insert(need.counterpart).inserted else { continue }
            reached.remove(need.counterpart)
            loop.spawn { await self.run(need) }
        }
        let end = loop.now + Self.probeTimeout
        while !probing.isDisjoint(with: wanted), loop.now < end {
            await loop.sleep(for: .milliseconds(25))
        }
        return wanted.filter { !reached.contains($0) }
    }

    private func run(_ need: Need) async {
        if await need.probe() {
            reached.insert(need.counterpart)
            noteProgress(at: need.counterpart)
        }
        probing.remove(need.counterpart)
    }

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        await answer(payload)
    }

    private func answer(_ payload: [UInt8]) async -> AskAnswer {
        guard let node = activeNode, let ask = try? ReachAsk(encoded: payload) else {
            return .moved(to: nil)
        }
        for finding in ask.findings where node.members[finding.member] != nil {
            book.note(finding, at: loop.now)
        }
        let lacking = await probe(ask.wanted) + ask.spared.filter { book.weights[$0] == nil }
        return .answer(ReachFinding(node.seat.member, lacking: lacking).encoded)
    }
}

/// Answered by a `ReachFinding`.
private struct ReachAsk {
    var wanted: [Counterpart] = []
    /// Not probed: they only have to be in the file.
    var spared: [Counterpart] = []
    var findings: [ReachFinding] = []
}

extension ReachAsk: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(wanted, spared, findings) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        wanted = try reader.field()
        spared = try reader.field()
        findings = try reader.field()
    }
}

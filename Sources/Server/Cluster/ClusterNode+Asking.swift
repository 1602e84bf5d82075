import Environment
public import Primitives
import Topology

// Asks between nodes about groups. Without a connection to the target, a peer that has one relays
// the ask (`RelayedAsk`). Payments also avoid a connection that is silent or flaps (`PeerWatch`):
//
//   asks about          new ones, while the target is silent   those in flight
//   ------------------  -------------------------------------  ---------------------------------
//   a merchants' shard  relayed, or not sent                   lost at once, and retried
//   a link shard        relayed, or not sent                   wait: a lost one costs a reversal
//   anything else       sent                                   wait

extension ClusterNode {
    /// Asks a peer about a group, once. Returns by `deadline` in any case.
    public func ask(
        _ member: MemberID, of group: GroupID, _ payload: [UInt8], deadline: MonotonicInstant
    ) async -> AskOutcome {
        if mesh.neighbours != nil { await connect(to: member, deadline: deadline) }
        let subject = AskTable.Subject(group, of: member, isRepeatable: Self.isOfMerchants(group))
        if !isSound(member, for: group), let relay = relay(to: member, group) {
            let ask = RelayedAsk(asker: seat.member, target: member, group: group, payload: payload)
            let outcome = await self.ask(ask, through: relay, for: subject, deadline: deadline)
            if case .answer = outcome, Self.isOfPayments(group) { relayedAt = loop.now }
            guard outcome == .unreachable else { return outcome }
            relayTurn += 1
        }
        guard isUsable(member, for: group) else { return .unreachable }
        return await askDirectly(member, of: group, payload, for: subject, deadline: deadline)
    }

    /// From a peer's silence to the end of a follower's wait for an election.
    private static let relayedAgeMax = Duration.seconds(6)

    /// Whether a leader has just answered through a relay. A replica that misses its leader then
    /// waits for no election: the others still follow it. Loop only.
    nonisolated var reachesLeadersByRelay: Bool {
        onLoop { $0.relayedAt }.map { loop.now - $0 < Self.relayedAgeMax } ?? false
    }

    private static func isOfMerchants(_ group: GroupID) -> Bool { group < Topology.linkGroup(0) }

    private static func isOfPayments(_ group: GroupID) -> Bool {
        group < Topology.linkGroup(LinkShard.countMax)
    }

    private func isUsable(_ member: MemberID, for group: GroupID) -> Bool {
        connections?.onLoop { $0.isConnected(member) && !$0.parting.contains(member) } == true
            && !(Self.isOfPayments(group) && watch.isSilent(member))
    }

    private func isSound(_ member: MemberID, for group: GroupID) -> Bool {
        isUsable(member, for: group)
            && !(Self.isOfPayments(group) && watch.isFlapping(member, at: loop.now))
    }

    private func ask(
        _ ask: RelayedAsk, through relay: MemberID, for subject: AskTable.Subject,
        deadline: MonotonicInstant
    ) async -> AskOutcome {
        use(relay)
        let outcome = await askDirectly(
            relay, of: Self.relayGroup, ask.encoded, for: subject, deadline: deadline)
        switch outcome {
        case .answer(let bytes):
            // An unreadable answer says nothing: the request may have been done.
            return (try? AskOutcome(encoded: bytes)) ?? .lost
        // The peer does not relay.
        case .moved: return .unreachable
        case .overloaded, .lost, .unreachable: return outcome
        }
    }

    /// A peer that can relay an ask. Merchants' requests do not leave their jurisdiction.
    private func relay(to member: MemberID, _ group: GroupID) -> MemberID? {
        guard currentMembers[member] != nil else { return nil }
        // One connection that flaps is better than two in a row.
        let isNeeded = !isUsable(member, for: group)
        let own = currentTopology[seat.member]?.jurisdiction
        let able = peerReports.members(connectedTo: member, at: loop.now).filter { peer in
            (isNeeded ? isUsable(peer, for: group) : isSound(peer, for: group))
                && (group == Self.metaGroup || currentTopology[peer]?.jurisdiction == own)
        }
        return able.isEmpty ? nil : able[relayTurn % able.count]
    }

    /// Ends the waits for a group's former leader, as if the connection had ended.
    package nonisolated func abandonAsks(of group: GroupID, notOf leader: MemberID) {
        onLoop { node in
            for waiting in node.asks.takeAll(of: group, notOf: leader) {
                waiting.resume(returning: .lost)
            }
        }
    }

    /// Asks over the present connection, which this does not keep open.
    func askDirectly(
        _ member: MemberID, of group: GroupID, _ payload: [UInt8],
        for subject: AskTable.Subject? = nil,
        deadline: MonotonicInstant
    ) async -> AskOutcome {
        let budget = deadline - loop.now
        guard let connections, budget > .zero else { return .unreachable }
        guard asks.count(askedOf: member) < Self.servedAskCountMax else { return .overloaded }
        let id = asks.nextID()
        let ask = PeerAsk(
            id: id, group: group, budget: AskBudget.forAnswer(within: budget), payload: payload)
        guard connections.post(.ask(ask), to: member) else { return .unreachable }
        return await loop.suspend { resumption in
            let timer = loop.schedule(after: budget) { [self] in
                onLoop { $0.asks.take(id)?.resume(returning: .lost) }
            }
            asks.wait(
                id, for: subject ?? AskTable.Subject(group, of: member), askedOf: member, timer,
                resumption)
        }
    }

    /// Sends an ask to all connected peers at once, and awaits no answer: the process is about to
    /// end. Loop only.
    package nonisolated func tellLastWords(_ payload: [UInt8], about group: GroupID) {
        onLoop { node in
            for peer in node.currentMembers.peers {
                let ask = PeerAsk(
                    id: node.asks.nextID(), group: group, budget: .seconds(1), payload: payload)
                guard node.connections?.post(.ask(ask), to: peer.id) == true else { continue }
                node.connections?.onLoop { $0.flush(to: peer.id) }
            }
        }
    }

    // MARK: Answering

    func serve(_ ask: PeerAsk, from member: MemberID) async {
        let served = servedAsks[member, default: ServedAsks()]
        var answer = AskAnswer.overloaded
        if served.count < Self.servedAskCountMax,
            served.byteCount + ask.payload.count <= Self.servedAskByteCountMax
        {
            servedAsks[member] = ServedAsks(
                count: served.count + 1, byteCount: served.byteCount + ask.payload.count)
            answer = await self.answer(ask, from: member)
            servedAsks[member]?.count -= 1
            servedAsks[member]?.byteCount -= ask.payload.count
        }
        _ = connections?.post(.answer(ask.id, answer), to: member)
    }

    private func answer(_ ask: PeerAsk, from member: MemberID) async -> AskAnswer {
        let deadline = loop.now + ask.budget
        switch ask.group {
        case Self.reportGroup: return answer(report: ask.payload, from: member)
        case Self.newsGroup: return answer(news: ask.payload, from: member)
        case Self.partingGroup: return answerParting(from: member)
        case Self.copyGroup:
            guard currentTopology[member] != nil,
                let request = try? StateCopyRequest(encoded: ask.payload),
                let bytes = await groups[request.group]?.answerCopy(ask.payload)
            else { return .moved(to: nil) }
            return .answer(bytes)
        case Self.relayGroup:
            guard let relayed = try? RelayedAsk(encoded: ask.payload) else {
                noteRefusal()
                return .moved(to: nil)
            }
            return .answer(await passOn(relayed, from: member, deadline).encoded)
        default:
            return await answer(ask.payload, of: ask.group, from: member, deadline)
        }
    }

    private func answer(
        _ payload: [UInt8], of group: GroupID, from asker: MemberID, _ deadline: MonotonicInstant
    ) async -> AskAnswer {
        let own: (any AskHandler)? = group == Self.checksumGroup ? self : nil
        if group == Self.canaryGroup { return .answer(canaryReport.encoded) }
        guard let handler = own ?? handlers[group] else { return .moved(to: nil) }
        return await handler.answer(payload, from: asker, deadline: deadline)
    }

    private func passOn(
        _ ask: RelayedAsk, from member: MemberID, _ deadline: MonotonicInstant
    ) async -> AskOutcome {
        if ask.target == seat.member {
            guard currentMembers[ask.asker] != nil else { return .unreachable }
            return AskOutcome(
                await answer(ask.payload, of: ask.group, from: ask.asker, deadline))
        }
        // Relays only for the asker itself.
        guard ask.asker == member else {
            noteRefusal()
            return .unreachable
        }
        use(ask.target)
        guard isUsable(ask.target, for: ask.group) else { return .unreachable }
        let subject = AskTable.Subject(
            Self.relayGroup, of: ask.target, isRepeatable: Self.isOfMerchants(ask.group))
        let outcome = await askDirectly(
            ask.target, of: Self.relayGroup, ask.encoded, for: subject, deadline: deadline)
        guard case .answer(let bytes) = outcome else {
            if case .moved = outcome { return .unreachable }
            return outcome
        }
        return (try? AskOutcome(encoded: bytes)) ?? .lost
    }
}

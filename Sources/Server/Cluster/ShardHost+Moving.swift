import Environment
package import Primitives
import Raft

// Transfers the leadership without failing requests.
//
//   stays ── move ──▶ nothing new is begun ── all has ended ──▶ handed over ──▶ led elsewhere
//                          │                                        └─ not taken ──▶ stays
//                          └─ it takes too long ── urgent ─▶ handed over all the same
//                                               ── not ────▶ stays
//
// The next leader does not know an attempt that waits for an acquirer, and reverses it: the client
// would get an error although nothing had failed.

/// The treatment of requests that do not end.
package enum MoveUrgency: Sendable {
    /// The leadership stays, and may be transferred later.
    case whenIdle
    /// The same, but it first waits for a moment without requests, so that new ones are held only
    /// for the election. Between regions the wait for those in flight takes longer than that.
    case inLull
    /// The leadership is transferred all the same.
    case soon
}

extension ShardHost {
    /// Longer than acquirers usually take, and short for a waiting request.
    private static let patience = Duration.milliseconds(1500)
    /// The pause after a failed transfer, in which the shard works.
    private static let transferRetryDelay = Duration.seconds(4)
    /// Outlasts four retransmissions of a packet.
    private static let lossPatience = Duration.seconds(4)
    /// Shorter than the pause between two looks at the balance, so that no two waits overlap.
    private static let lullPatience = Duration.seconds(2)
    private static let lookInterval = Duration.milliseconds(5)

    /// Whether a transfer is in progress. Loop only.
    public nonisolated var isMovingNow: Bool { onLoop { $0.isMoving } }

    /// Starts to transfer the leadership to any peer.
    public nonisolated func moveAway() {
        move(to: node.peersForHandOver, .soon)
    }

    @discardableResult
    package nonisolated func move(to peers: [MemberID], _ urgency: MoveUrgency) -> Bool {
        onLoop { $0.beginMove(to: peers, urgency) }
    }

    private func beginMove(to peers: [MemberID], _ urgency: MoveUrgency) -> Bool {
        let voters = peers.filter { canMove(to: $0) }
        let able = node.reach.onLoop { [group] reach in
            urgency == .soon
                ? reach.ordered(voters, for: group) : voters.filter { reach.admits($0, to: group) }
        }
        guard raft.servingTerm != nil, !isMoving, !able.isEmpty, loop.now >= nextMoveAt else {
            return false
        }
        // Another leader would send the snapshot from its first byte.
        guard urgency == .soon || !isSendingLargeSnapshot else { return false }
        guard urgency != .inLull else {
            loop.spawn { await self.moveInLull(to: able) }
            return true
        }
        isMoving = true
        // Peers whose last transfer failed come last.
        let order =
            able.filter { !failedTransferTargets.contains($0) }
            + able.filter(failedTransferTargets.contains)
        loop.spawn { await self.finishMove(to: order, urgency) }
        return true
    }

    private func moveInLull(to peers: [MemberID]) async {
        let (term, end) = (raft.servingTerm, loop.now + Self.lullPatience)
        while raft.servingTerm == term, !isMoving {
            let isBusy = observer?.shardIsMoving(group) == true
            observer?.shardStays(group)
            guard isBusy, loop.now < end else {
                _ = beginMove(to: peers, .whenIdle)
                return
            }
            await loop.sleep(for: Self.lookInterval)
        }
    }

    private func finishMove(to peers: [MemberID], _ urgency: MoveUrgency) async {
        let isIdle = await comeToRest()
        if urgency == .soon, node.onLoop({ $0.pace.network.isOn }) {
            await transferDespiteLoss(to: peers)
            return endMove()
        }
        let target = isIdle || urgency == .soon ? peers.first { transfer(to: $0) == nil } : nil
        if let target {
            let end = loop.now + raft.options.electionTimeout
            while raft.servingTerm != nil, loop.now < end {
                await loop.sleep(for: Self.lookInterval)
            }
            if raft.servingTerm != nil {
                noteFailedTransfer(target)
            } else if loop.now >= nextMoveAt {
                failedTransferTargets = []
            }
        } else if raft.servingTerm != nil {
            nextMoveAt = loop.now + Self.transferRetryDelay
        }
        endMove()
    }

    /// Offers the leadership to the peers in turn, as lost packets make most transfers time out.
    /// The shard stays at rest meanwhile, so that they can catch up with its log.
    private func transferDespiteLoss(to peers: [MemberID]) async {
        let (term, end) = (raft.servingTerm, loop.now + Self.lossPatience)
        var order = peers
        while term != nil, raft.servingTerm == term, loop.now < end {
            if let place = order.firstIndex(where: { transfer(to: $0) == nil }) {
                order.append(order.remove(at: place))
            }
            await loop.sleep(for: Self.lookInterval)
        }
        nextMoveAt = loop.now + (raft.servingTerm == nil ? .zero : Self.transferRetryDelay)
    }

    /// The target did not take the leadership.
    func noteFailedTransfer(_ target: MemberID) {
        failedTransferTargets.insert(target)
        nextMoveAt = loop.now + Self.transferRetryDelay
    }

    /// Starts a transfer by hand: waits, with a limit, for requests that a new leader could not
    /// finish. False when another transfer is in progress; otherwise `endMove` follows.
    public func beginMove() async -> Bool {
        guard !isMoving else { return false }
        isMoving = true
        _ = await comeToRest()
        return true
    }

    /// Resumes work, if the shard is still led here.
    public func endMove() {
        isMoving = false
        observer?.shardStays(group)
    }

    /// False when a request is still in flight. New ones wait until `shardStays`.
    private func comeToRest() async -> Bool {
        let end = loop.now + Self.patience
        while observer?.shardIsMoving(group) == true {
            guard raft.servingTerm != nil, loop.now < end else { return false }
            await loop.sleep(for: Self.lookInterval)
        }
        return true
    }
}

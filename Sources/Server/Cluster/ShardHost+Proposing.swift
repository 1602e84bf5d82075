import Environment
import Journal
public import Primitives
import Raft

// Proposals of one turn, or of the time of one journal write, become one append: one message to
// each follower, one write and one answer. This delays no answer: only entries on this disk are
// applied, and the disk takes no more until then. A busy shard gathers for longer (`BatchPace`).

/// A proposal that waits for the end of the turn, or of a write.
struct GatheredProposal {
    let payload: [UInt8]
    let expectedTerm: Term
    let resumption: Resumption<ProposalOutcome>
}

extension ShardHost {
    /// Commits and applies a payload that was decided in `expectedTerm`. Payloads are appended in
    /// the order of the calls.
    ///
    /// Returns only once the outcome is known: a failed disk stops the process.
    public func propose(_ payload: [UInt8], expectedTerm: Term) async -> ProposalOutcome {
        precondition(!payload.isEmpty, "\(group): an entry that says nothing")
        guard journal.refusal == nil, hasStoreRoom else { return .refused(.noRoom) }
        guard sealing == nil || node.maySeal else { return .refused(.notServing) }
        return await loop.suspend { resumption in
            gathered.append(
                GatheredProposal(
                    payload: payload, expectedTerm: expectedTerm, resumption: resumption))
            gatheredByteCount += payload.count
            if gatheredByteCount >= Self.gatheredByteCountMax { return proposeGathered() }
            guard gathered.count == 1 else { return }
            journal.beforeNextBatch { [self] in onLoop { $0.proposeInTurn() } }
        }
    }

    /// Whether a command that is likely to commit may do without a read barrier before it: its
    /// commit proves the leadership. Any other reply needs the barrier afterwards. Loop only.
    package nonisolated var mayConfirmByCommit: Bool {
        onLoop { $0.pace.isBusy(at: loop.now) } && holdsLeaseAssumingMaxDrift
    }

    /// Whether enough commands wait for reads and commits to keep the shard busy. Loop only.
    ///
    /// - Parameter forFlood: whether to count the places that a flood leaves to other merchants.
    package nonisolated func hasBacklog(forFlood: Bool) -> Bool {
        let reserve = forFlood ? CommitWindow.reserveCount : 0
        return onLoop { host in
            host.pace.window.isFull(
                waitingCount: host.loads.waiters.count + host.gathered.count + reserve,
                openCount: host.proposals.count, at: loop.now)
        }
    }

    private func proposeInTurn() {
        guard pace.isBusy(at: loop.now), committedIndex + 1 < raft.nextIndex,
            (1..<BatchPace.entryCountMax).contains(gathered.count)
        else { return proposeGathered() }
        guard pace.proposalTimer == nil else { return }
        pace.proposalTimer = loop.schedule(after: BatchPace.proposalDelayMax) { [self] in
            onLoop { $0.proposeGathered() }
        }
    }

    /// Ends the wait of proposals for the batch before them.
    func releaseProposals() {
        guard let timer = pace.proposalTimer.take() else { return }
        timer.cancel()
        journal.beforeNextBatch { [self] in onLoop { $0.proposeGathered() } }
    }

    /// Sends a message, now or with the next ones. Those to one member keep their order.
    func send(_ message: Message) {
        guard pace.hold(message, of: raft, at: loop.now) else {
            for earlier in pace.takeHeld(to: message.to) { node.send(earlier) }
            return node.send(message)
        }
        guard !pace.isSendingDue else { return }
        pace.isSendingDue = true
        loop.schedule(after: BatchPace.messageDelay) { [self] in
            onLoop { host in
                host.pace.isSendingDue = false
                for message in host.pace.takeHeld() { host.node.send(message) }
            }
        }
    }

    /// The journal takes 28 MiB in one append, and an entry has at most 1 MiB with its seal. The
    /// instance bounds the uncommitted payload.
    private static let gatheredByteCountMax = 8 << 20

    /// Also runs after this node has lost the leadership: the proposals are rejected then, however
    /// long a disk takes.
    func proposeGathered() {
        pace.proposalTimer.take()?.cancel()
        var rest = gathered[...]
        gathered = []
        gatheredByteCount = 0
        // The previous write may have found the disk full.
        guard journal.refusal == nil else { return refuse(rest, .noRoom) }
        while let first = rest.first {
            // Proposals of an older term are rejected separately.
            let run = rest.prefix { $0.expectedTerm == first.expectedTerm }
            rest = rest.dropFirst(run.count)
            propose(run, expectedTerm: first.expectedTerm)
        }
        perform()
    }

    private func propose(_ run: ArraySlice<GatheredProposal>, expectedTerm: Term) {
        do {
            // Rejected payloads are not sealed: their index will belong to another entry.
            let sealByteCount = sealing == nil ? 0 : Seal.byteCount
            try raft.checkProposal(
                byteCounts: run.lazy.map { $0.payload.count + sealByteCount },
                expectedTerm: expectedTerm)
            let (sealed, keyID) = sealed(run.map(\.payload), in: expectedTerm)
            let first = try raft.propose(
                sealed, keyID: keyID, expectedTerm: expectedTerm, node.moment(), &directives)
            pace.window.proposed(first, at: loop.now)
            for (place, proposal) in run.enumerated() {
                proposals[first + LogIndex(place)] = OpenProposal(
                    payload: proposal.payload, term: expectedTerm, keyID: keyID,
                    resumption: proposal.resumption)
            }
        } catch {
            switch error {
            case .notServing, .isTransferring: refuse(run, .notServing)
            case .staleTerm: refuse(run, .staleTerm)
            case .tooMuchUncommitted, .payloadSize:
                guard run.count > 1 else {
                    return refuse(run, error == .payloadSize ? .tooLarge : .overloaded)
                }
                // Some of them may be accepted.
                let middle = run.startIndex + run.count / 2
                propose(run[..<middle], expectedTerm: expectedTerm)
                propose(run[middle...], expectedTerm: expectedTerm)
            }
        }
    }

    private func refuse(_ run: ArraySlice<GatheredProposal>, _ refusal: ProposalRefusal) {
        for proposal in run { proposal.resumption.resume(returning: .refused(refusal)) }
    }
}

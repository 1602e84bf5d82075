import Environment
import Primitives
import Raft

// The progress of a replica, and the log that is kept for members that lag.

extension ShardHost {
    /// The longest pause between two attempts to confirm the progress.
    private static let catchUpPauseMax = Duration.seconds(1)

    /// Whether this node votes in the group, and still lacks entries that were committed before its
    /// start, or before a snapshot was received.
    public var isBehind: Bool { !isCaughtUp && isVoter }

    private var isVoter: Bool {
        raft.configuration.isVoter(node.seat.member) && node.mayHoldReplica(of: group)
    }

    /// Retries a read barrier until this replica has everything that was committed before it. A
    /// node without a vote begins once it has one.
    func catchUp() {
        isCaughtUp = false
        observer?.shardStandingChanged(group)
        guard !isCatchingUp, isVoter else { return }
        isCatchingUp = true
        loop.spawn {
            var pause = Duration.milliseconds(50)
            while !isStopped, !isCaughtUp, isVoter {
                let generation = snapshots.generation
                if await readBarrier(), generation == snapshots.generation,
                    !snapshots.isInstalling
                {
                    isCaughtUp = true
                } else {
                    await loop.sleep(for: pause)
                    pause = min(pause * 2, Self.catchUpPauseMax)
                }
            }
            isCatchingUp = false
            observer?.shardStandingChanged(group)
        }
    }

    /// A learner acknowledges entries only while it has at most so many to apply.
    private static let learnerBacklogMax: LogIndex = 2048
    /// A refused transfer pauses the shard for an election timeout, so a short backlog is accepted.
    private static let successorBacklogMax: LogIndex = 16_384

    /// A new leader serves nothing until it has applied its whole log.
    var isTooFarBehindToLead: Bool { raft.commitIndex > appliedIndex + Self.successorBacklogMax }

    /// Storing is much faster than applying, and the leader promotes a learner by its
    /// acknowledgements. They wait only while applying goes on: a repair needs more of the log, and
    /// a leader that has just promoted this member may need them to commit.
    private var holdsAcknowledgements: Bool {
        raft.commitIndex > appliedIndex + Self.learnerBacklogMax
            && !raft.configuration.isVoter(node.seat.member)
            && hasStoreRoom && keyMissingSince == nil && !snapshots.isInstalling
    }

    /// True when the message has to wait. Raft copes with a late one, and with the loss of the one
    /// that it replaces.
    func holdAcknowledgement(_ message: Message) -> Bool {
        guard case .appendReply(let reply) = message.body, case .stored = reply.outcome,
            holdsAcknowledgements
        else { return false }
        heldAcknowledgement = message
        return true
    }

    func releaseAcknowledgement() {
        guard let message = heldAcknowledgement, !holdsAcknowledgements else { return }
        heldAcknowledgement = nil
        send(message)
    }

    /// Whether the log is kept for members that are away, within its bound. Every replica keeps it,
    /// as any of them may lead when they return.
    func isLogKept() -> Bool {
        let connected = node.connected
        let isComplete = raft.configuration.members.allSatisfy {
            $0 == node.seat.member || connected.contains($0)
        }
        // A former replica leads no more, and its members may have been removed since.
        return retention.isKept(isComplete: isComplete || !isReplica, at: loop.now)
    }
}

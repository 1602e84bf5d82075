public import Primitives
import Raft

/// The current state of a shard, as one of its members sees it.
public struct ShardStatus: Hashable, Sendable {
    public let group: GroupID
    /// Nil while no leader is known.
    public let leader: MemberID?
    public let term: Term
    /// The last entry that is known to be committed, and the last one applied here.
    public let commitIndex: LogIndex
    public let appliedIndex: LogIndex
    /// The first and last entry of the log; earlier ones are in the state.
    public let firstIndex: LogIndex
    public let lastIndex: LogIndex
    /// Whether this node is a voter or learner of the shard.
    public let isReplica: Bool
    /// Whether this member leads the shard and serves it.
    public let isServing: Bool
    /// Whether no other node can serve it at this moment.
    public let holdsLease: Bool
    /// The end of the entries that this member recovers, as its disk has lost them; usually nil.
    public let recoversThrough: LogIndex?
    /// Voters with such damage, when they are so many that no leader can be elected.
    public let blockers: [MemberID]
    /// Comparisons of a window's checksum with another member's, and windows with a difference.
    public let comparedWindowCount: Int
    public let differenceCount: Int
    public let lastDifference: StateDifference?
    /// Asks to other members for checksums.
    public let checksumAskCount: Int
    /// Whether this node is a voter that still lacks entries.
    public let isBehind: Bool
    /// The entries that each other member's disk lacks; empty where this node does not lead.
    public let lags: [MemberID: LogIndex]
    /// The leaders that this node has seen since its start.
    public let leaderChangeCount: Int
    /// Proposals in flight, and changed rows that wait for the store.
    public let proposalCount: Int
    public let unwrittenCount: Int
    /// The snapshots that this node sends or receives.
    public let snapshots: [SnapshotProgress]
}

/// Reasons to reject a transfer of a shard's leadership.
public enum TransferRefusal: Hashable, Sendable {
    /// This node does not lead it, or has only just been elected.
    case notLeading
    /// Another transfer is in progress.
    case underWay
    /// The target is not a voter, or is this node.
    case noVoter
    /// The target has not been heard recently.
    case unreachable
    /// The target should not lead.
    case unfit(LeaderUnfitness)
}

extension ShardHost {
    public var status: ShardStatus {
        ShardStatus(
            group: group, leader: leaderToTell, term: raft.hardState.term,
            commitIndex: max(committedIndex, raft.commitIndex), appliedIndex: appliedIndex,
            firstIndex: raft.firstIndex, lastIndex: raft.lastIndex, isReplica: isReplica,
            isServing: raft.servingTerm != nil,
            holdsLease: holdsLease, recoversThrough: raft.hardState.recovery?.index,
            blockers: raft.blockers(node.moment()),
            comparedWindowCount: comparison.comparedCount,
            differenceCount: comparison.differenceCount,
            lastDifference: comparison.lastDifference,
            checksumAskCount: comparison.askCount, isBehind: isBehind, lags: raft.lags,
            leaderChangeCount: leaderChangeCount, proposalCount: proposals.count + gathered.count,
            unwrittenCount: table.unwrittenCount, snapshots: snapshotProgress)
    }

    private var snapshotProgress: [SnapshotProgress] {
        snapshots.delivery.progress + (snapshots.receptionProgress.map { [$0] } ?? [])
    }

    /// The log's entries that are not applied here. Some may never be committed.
    var unappliedEntries: [LogEntry] {
        raft.entries(from: appliedIndex + 1, through: raft.lastIndex)
    }

    /// The newest in the log.
    var configuration: Raft.Configuration { raft.configuration }

    /// Asks a peer to take over the leadership. This takes a round trip and a sync; `knownLeader`
    /// changes when it is done. Nil when the transfer has started.
    public func transfer(to target: MemberID) -> TransferRefusal? {
        do throws(Instance.ChangeRefusal) {
            try raft.transferLeadership(to: target, node.moment(), &directives)
        } catch {
            switch error {
            case .notServing, .isChanging: return .notLeading
            case .isTransferring: return .underWay
            case .impossible, .notVoter: return .noVoter
            case .learnerIsBehind, .unreachable: return .unreachable
            }
        }
        perform()
        return nil
    }
}

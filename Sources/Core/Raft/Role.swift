package import Primitives

// The states of a member (`Instance`).

package enum Role: Hashable, Sendable {
    case follower(Follower)
    /// Collects pre-votes.
    case preCandidate(Poll)
    case candidate(Poll)
    case leader(Leader)
    case stopped
}

package struct Follower: Hashable, Sendable {
    package internal(set) var leader: MemberID?
    package internal(set) var heardAt: MonotonicInstant?
    /// Nil while the member is bound by a promise.
    package internal(set) var electionDeadline: MonotonicInstant?
    /// The time at which a bound member asks for the leader of this term; nil when it knows it.
    package internal(set) var seekAt: MonotonicInstant?
}

/// Votes, or pre-votes.
package struct Poll: Hashable, Sendable {
    package internal(set) var granted: [MemberID] = []
    package internal(set) var refused: [MemberID] = []
    package internal(set) var deadline: MonotonicInstant
    /// The write that makes the member's own vote durable; the vote does not count before.
    package internal(set) var ownVoteToken: UInt64?
}

package struct Leader: Hashable, Sendable {
    package enum Phase: Hashable, Sendable {
        /// Appends entries, and waits for the no-op of its term to be applied.
        case opening
        /// All entries of earlier terms are applied: it answers requests.
        case serving
        /// Brings one member up to date and transfers the leadership to it; rejects proposals.
        case transferring(to: MemberID, deadline: MonotonicInstant, isAsked: Bool)
        /// Rejects proposals, and still commits those that it has accepted.
        case draining
    }

    package internal(set) var phase: Phase = .opening
    /// The no-op that began the term.
    package let noOperationIndex: LogIndex
    /// All other members of the latest configuration, sorted by id.
    package internal(set) var progress: [Progress]
    /// Payload that is appended and not committed.
    package internal(set) var uncommittedByteCount: Int
    /// Reads and the round of heartbeats that confirms them.
    package internal(set) var reads: [PendingRead] = []
    package internal(set) var round: UInt64 = 0
    /// The target of a transfer was asked to campaign in this term. It may do so at any time, and
    /// gets votes in spite of promises: there is no lease until the next term (`renewTerm`).
    package internal(set) var isLeaseForfeited = false
    /// Nil while all members are bound and up to date.
    package internal(set) var heartbeatAt: MonotonicInstant?
    package internal(set) var quorumCheckAt: MonotonicInstant?
    /// No transfer to a preferred member before this time: the leadership must not bounce.
    package internal(set) var preferenceAt: MonotonicInstant?

    var nextDeadline: MonotonicInstant? {
        var next = heartbeatAt
        func note(_ deadline: MonotonicInstant?) {
            if let deadline { next = min(next ?? deadline, deadline) }
        }
        note(quorumCheckAt)
        note(phase.deadline)
        note(preferenceAt)
        return next
    }
}

extension Leader.Phase {
    var deadline: MonotonicInstant? {
        switch self {
        case .transferring(_, let deadline, _): deadline
        case .opening, .serving, .draining: nil
        }
    }
}

/// Tells the members that are bound to a former leader that it has stepped down. Without it they
/// would wait for the end of the node's support, which may never come. Repeated until all have
/// answered, or another leader is known.
package struct Release: Hashable, Sendable {
    package let ledTerm: Term
    package internal(set) var members: [MemberID]
    package internal(set) var repeatAt: MonotonicInstant
    package internal(set) var interval: Duration
}

/// A read that waits for a round of heartbeats, which confirms the leader.
package struct PendingRead: Hashable, Sendable {
    package enum Reader: Hashable, Sendable {
        case own(id: UInt64)
        case member(MemberID, Message.ReadContext)
    }

    package let reader: Reader
    /// The commit index when the read arrived.
    package let index: LogIndex
    /// The first round that began after the read.
    package let round: UInt64
}

/// A snapshot that is being received.
package enum Intake: Hashable, Sendable {
    case none
    case receiving(
        SnapshotDescriptor, from: MemberID, term: Term, storedByteCount: UInt64, isStoring: Bool)
    case installing(SnapshotDescriptor, from: MemberID)
}

/// The configurations in the log, and the one at its start.
struct ConfigurationHistory: Hashable, Sendable {
    private struct Appended: Hashable {
        let index: LogIndex
        let configuration: Configuration
    }

    private var base: Configuration
    private var appended: [Appended] = []

    init(base: Configuration) {
        self.base = base
    }

    var latest: Configuration { appended.last?.configuration ?? base }
    /// The index of the latest one; 0 for the one at the start.
    var latestIndex: LogIndex { appended.last?.index ?? 0 }

    func at(_ index: LogIndex) -> Configuration {
        appended.last { $0.index <= index }?.configuration ?? base
    }

    mutating func append(_ configuration: Configuration, at index: LogIndex) {
        precondition(index > latestIndex, "configuration \(index) behind \(latestIndex)")
        appended.append(Appended(index: index, configuration: configuration))
    }

    /// True when the latest one was truncated.
    mutating func truncate(from index: LogIndex) -> Bool {
        let before = appended.count
        while let last = appended.last, last.index >= index { appended.removeLast() }
        return appended.count < before
    }

    mutating func compact(through index: LogIndex) {
        // The latest one keeps its index: callers ask whether it is committed.
        guard let keep = appended.lastIndex(where: { $0.index <= index }), keep > 0 else { return }
        base = appended[keep - 1].configuration
        appended.removeSubrange(..<keep)
    }

    mutating func reset(to configuration: Configuration) {
        base = configuration
        appended = []
    }
}

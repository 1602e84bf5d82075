package import Primitives

// Chooses the node to ask for the leader's work. The order is as follows, and each is asked once
// before any is asked again:
//
//   1. the leader, as this node's replica knows it; without a replica it would not hear of the next
//      leader;
//   2. the leader named by the last node that was asked;
//   3. the voters, one after the other.

/// A node's knowledge of a group's leader. A value.
package struct LeaderGuess: Hashable, Sendable {
    private enum Miss: Hashable {
        /// It answered that it does not lead.
        case moved
        /// It did not answer.
        case silent
    }

    private var hint: MemberID?
    /// Members that were asked without success since a leader was last known.
    private var missed: [MemberID: Miss] = [:]
    private var missCount = 0

    /// Above the members of a shard: hints name any member a peer likes.
    private static let missCountMax = 32

    package init() {}

    /// Nil when no member can be asked now.
    ///
    /// - Parameters:
    ///   - known: the leader that this node's replica knows; nil without one.
    ///   - awaitsElection: whether this node's replica will hear of the next leader in a moment, so
    ///     that no member has to be asked at first.
    package func memberToAsk(
        known: MemberID?, voters: @autoclosure () -> [MemberID], own: MemberID,
        awaitsElection: @autoclosure () -> Bool
    ) -> MemberID? {
        if let known, known == own { return nil }
        if let known, missed[known] == nil { return known }
        if known == nil, awaitsElection(), hint == nil, missed.isEmpty { return nil }
        if let hint, hint != own, missed[hint] == nil { return hint }
        let others = voters().filter { $0 != own }
        guard !others.isEmpty else { return hint == own ? nil : hint }
        return others.first { missed[$0] == nil } ?? others[missCount % others.count]
    }

    /// The node to ask about the group of `host`.
    package func memberToAsk(of host: ShardHost, _ node: ClusterNode) -> MemberID? {
        memberToAsk(
            known: host.leaderToTell, voters: node.voters(of: host.group), own: node.seat.member,
            awaitsElection: host.awaitsElection && !node.reachesLeadersByRelay)
    }

    /// Learns from the outcome of an ask.
    package mutating func learn(from outcome: AskOutcome, of asked: MemberID) {
        switch outcome {
        // It is the leader.
        case .answer, .overloaded:
            missed = [:]
            missCount = 0
            hint = asked
        case .moved(let leader):
            noteNotLeading(asked, hint: leader)
        case .lost, .unreachable:
            note(asked, .silent, hint: nil)
        }
    }

    /// The replica knows another leader.
    package mutating func leaderChanged() {
        missed = [:]
        hint = nil
    }

    /// The member that was asked does not lead.
    package mutating func noteNotLeading(_ asked: MemberID, hint: MemberID?) {
        note(asked, .moved, hint: hint)
    }

    private mutating func note(_ asked: MemberID, _ reason: Miss, hint: MemberID?) {
        if missed.count >= Self.missCountMax { missed = [:] }
        missed[asked] = reason
        missCount &+= 1
        self.hint = hint
        // A silent member may lead after all, if another one says so.
        if let hint, missed[hint] == .silent { missed[hint] = nil }
    }
}

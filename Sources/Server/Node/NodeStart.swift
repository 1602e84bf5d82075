import Cluster
import Journal
import Primitives
import Raft
import Recovery
import StateStore
import Topology

/// The store's positions of the shards.
struct StoredShards: Sendable {
    private(set) var applied: [GroupID: AppliedState] = [:]
    private(set) var installed: [GroupID: InstalledState] = [:]
    /// The groups' members, where they are not the first ones.
    let configurations: [GroupID: [UInt8]]
    /// Nil unless the cluster began with a restore.
    let restoreMark: RestoreMark?
    let isClosed: Bool

    init(_ store: StateStore) throws(StateStoreError) {
        configurations = try store.configurations()
        restoreMark = try store.fact(RestoreMark.fact).flatMap { try? RestoreMark(encoded: $0) }
        let opened = try store.fact(RestoreMark.openedFact)
        isClosed = restoreMark != nil && opened == nil
        for state in try store.appliedStates() { applied[state.group] = state }
        for state in try store.installedStates() { installed[state.applied.group] = state }
    }
}

/// The starting points of a node's groups: their parts of the journal, compared with the stored
/// state.
///
///   state at or before the journal's end                 as the journal says
///   state ahead, and it is a snapshot the journal        the log begins at the snapshot, empty;
///   has no mark of: the process ended between the two    it is synced, and the mark is written
///   state ahead otherwise, or behind the journal's       the node does not start
///   beginning
///   entries are damaged that the state covers            the log begins behind the state; that is
///                                                        synced, and the mark is written
///   entries are damaged behind the state                 the log ends before them, and the member
///                                                        recovers (`Instance+Recovery`)
struct NodeStart {
    private(set) var groups: [GroupID: RecoveredLog.Group] = [:]
    /// Snapshots that the journal has no mark of, in the order of their groups.
    private(set) var unmarked: [AppliedState] = []
    /// The members of the groups where they start.
    private(set) var configurations: [GroupID: Configuration] = [:]
    /// Restored states whose log has not begun: each is a snapshot without a mark.
    private(set) var restored: [AppliedState] = []
    /// States that cover damage, in the order of their groups.
    private(set) var covering: [AppliedState] = []
    /// The merchants' shards that the founding or the disk knows of.
    let shardCount: Int

    init(log: RecoveredLog, stored: StoredShards, seat: Seat) throws(NodeStartError) {
        let last = (Array(log.groups.keys) + stored.applied.keys).map { Int($0.rawValue) }
            .filter { $0 < Topology.shardCountMax }.max()
        shardCount = max(seat.founding.shards.count, (last ?? 0) + 1)
        let shards = (0..<shardCount).map { GroupID(UInt32($0)) }
        let links = Topology.linkGroupsMax.filter {
            log.groups[$0] != nil || stored.applied[$0] != nil
        }
        for group in shards + [ClusterNode.metaGroup] + links {
            configurations[group] = try Self.configuration(of: group, stored, seat)
            var part = log.groups[group]
            if part == nil, stored.isClosed, let first = stored.installed[group]?.applied,
                first.index == 1
            {
                part = RecoveredLog.Group(
                    hardState: HardState(term: first.term), compactedUpTo: 0, compactedTerm: 0,
                    entries: [])
                restored.append(first)
            }
            groups[group] = part
            let state = stored.applied[group]
            if let installed = stored.installed[group]?.applied, let part,
                installed.index > part.compactedUpTo
            {
                // Nothing is applied behind a snapshot before its mark is on disk, and the term
                // that it is of was there before it was installed.
                guard installed == state, installed.term <= part.hardState.term else {
                    throw Self.isAhead(group, state, part)
                }
                // The journal's rest contradicts the snapshot, or is shorter.
                groups[group] = RecoveredLog.Group(
                    hardState: part.hardState, compactedUpTo: installed.index,
                    compactedTerm: installed.term, entries: [])
                unmarked.append(installed)
            } else if state?.index ?? 0 > Self.end(of: part) {
                throw Self.isAhead(group, state, part)
            } else if let part, state?.index ?? 0 < part.compactedUpTo {
                throw .stateBehindJournal(
                    group, state: state?.index ?? 0, journal: part.compactedUpTo)
            } else if let part, !part.damaged.isEmpty {
                let start = part.beforeDamage(behind: state)
                groups[group] = start
                if start.compactedUpTo > part.compactedUpTo, let state { covering.append(state) }
            }
        }
    }

    private static func configuration(
        of group: GroupID, _ stored: StoredShards, _ seat: Seat
    ) throws(NodeStartError) -> Configuration? {
        do {
            if let bytes = stored.configurations[group] { return try Configuration(encoded: bytes) }
            let founding = seat.founding
            guard group == ClusterNode.metaGroup else {
                // The topology knows where the logs of link shards and of children begin.
                guard group.rawValue < founding.shards.count else { return nil }
                return try Configuration(voters: founding.shards[Int(group.rawValue)])
            }
            let voters = founding.metaReplicas
            let others = founding.nodes.map(\.id).filter { !voters.contains($0) }
            return try Configuration(voters: voters, learners: others)
        } catch {
            throw .store("the members of \(group) cannot be read: \(error)")
        }
    }

    /// Frees the logs of all other groups.
    mutating func keep(where isKept: (GroupID) -> Bool) {
        groups = groups.filter { isKept($0.key) }
    }

    /// Frees a log that its host has taken.
    mutating func release(_ group: GroupID) { groups[group] = nil }

    private static func end(of part: RecoveredLog.Group?) -> LogIndex {
        part?.lastIndex ?? 0
    }

    private static func isAhead(
        _ group: GroupID, _ state: AppliedState?, _ part: RecoveredLog.Group?
    ) -> NodeStartError {
        .stateAheadOfJournal(group, state: state?.index ?? 0, journal: end(of: part))
    }
}

import Cluster
import Environment
public import Primitives

/// Reasons why a node cannot start, each with a remedy.
public enum NodeStartError: Error, Sendable, CustomStringConvertible {
    /// The journal is damaged, or cannot be read.
    case journal(String)
    /// The state store is damaged, or cannot be read.
    case store(String)
    /// The data folder was made for another number of shards.
    case shardCount(found: Int, configured: Int)
    /// The cluster has begun with other placements.
    case placements
    /// The folder of the snapshots that are on their way cannot be made or emptied.
    case snapshots(String)
    /// The state is ahead of the journal: one of them was replaced from outside.
    case stateAheadOfJournal(GroupID, state: LogIndex, journal: LogIndex)
    /// The journal begins behind the state: the state store was lost or is an old one.
    case stateBehindJournal(GroupID, state: LogIndex, journal: LogIndex)
    /// A member of a cluster whose journal is gone.
    case journalIsGone
    /// The node's place in the cluster cannot be read or written.
    case seat(String)
    /// The founders cannot keep a placement rule.
    case founding(String)
    /// The data folder is another node's.
    case foreignFolder(String)
    /// The state was found to differ from that of a majority.
    case stateDiffers(String)
    /// The data folder is sealed under another key than the vault has.
    case otherKey
    /// The keyring lacks the version that sealed the state.
    case missingKey(UInt32, isDestroyed: Bool)
    /// An earlier version has written the state, in clear.
    case unsealedState
    /// The journal is damaged where it holds this node's promises to its peers.
    case lostPromises

    public var description: String {
        switch self {
        case .journal(let reason): "the journal cannot be opened: \(reason)"
        case .store(let reason): "the state store cannot be opened: \(reason)"
        case .snapshots(let reason): "the folder of snapshots cannot be prepared: \(reason)"
        case .shardCount(let found, let configured):
            "the data folder has \(found) shards and the configuration \(configured); "
                + "set shards to \(found), or name another data folder"
        case .missingKey(let version, false):
            "the data folder is sealed under key \(version), and the keyring is older; copy the "
                + "file keyring from another node of the jurisdiction"
        case .missingKey(let version, true):
            "the data folder is sealed under key \(version), which was destroyed; restore a newer "
                + "copy, or remove the folder to join as a new member"
        case .placements:
            "the cluster began with shards in other places than the file says; set jurisdictions "
                + "and cluster.placements as they were then"
        case .stateAheadOfJournal(let group, let state, let journal):
            "\(group): the state is at index \(state) and the journal ends at \(journal); "
                + "the journal and the state of a node belong together: restore both"
        case .stateBehindJournal(let group, let state, let journal):
            "\(group): the state is at index \(state) and the journal begins behind \(journal); "
                + "the journal and the state of a node belong together: restore both"
        case .journalIsGone:
            "the data folder has no journal, and this node has been a member of its cluster: "
                + "without its votes it must not come back as the same member; restore the "
                + "folder, or remove all of it to join as a new member"
        case .seat(let reason):
            "the node's place in the cluster, the file seat, cannot be used: \(reason)"
        case .founding(let problem): problem
        case .foreignFolder(let owner):
            "the data folder belongs to \(owner); name this node's own"
        case .stateDiffers(let found):
            "\(found); \(StateMark.remedy)"
        case .otherKey:
            "what is in the data folder cannot be opened: \(Seal.remedy), or put the file back"
        case .unsealedState:
            "the state was written by a version that did not seal it, and is not read by this one; "
                + "start with an empty data folder"
        case .lostPromises:
            "the journal is damaged where it says what this node has promised to its peers: "
                + "it must not come back as the same member; remove the folder to join as a new one"
        }
    }
}

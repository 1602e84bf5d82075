public import Primitives

/// An event of a snapshot, or of a repair's copy, for the node's log.
public enum SnapshotNotice: Hashable, Sendable {
    case made(byteCount: UInt64)
    /// The member has caught up; `entryCount` of the entries behind the snapshot came from disk.
    case delivered(to: MemberID, entryCount: LogIndex)
    /// A reception that an earlier process began has got its next piece.
    case resumed(byteCount: UInt64, of: UInt64)
    case installed(byteCount: UInt64)
    /// `byteCount` had been made or received.
    case abandoned(SnapshotAbandonment, byteCount: UInt64)
    case lacksRoom(missingByteCount: Int)
    /// The member's release cannot receive a snapshot of this size.
    case needsUpgrade(MemberID)
}

/// The reason why a snapshot is given up.
public enum SnapshotAbandonment: Error, Hashable, Sendable, CustomStringConvertible {
    case leaderChanged, stopping, notNeeded, peerAway, noRoom, outrun, keyRotated, refused, replaced
    case flawed(String)

    public var description: String {
        switch self {
        case .leaderChanged: "the leader has changed"
        case .stopping: "this node is stopping"
        case .notNeeded: "the receiver has caught up without it, or has left the shard"
        case .peerAway: "the other node is away, or has given it up"
        case .noRoom: "this disk has no room for it"
        case .outrun: "the log behind it has grown larger than a new snapshot"
        case .keyRotated: "it has data under a key that is being retired"
        case .refused: "the receiver has begun it three times"
        case .replaced: "the leader offers another snapshot"
        case .flawed(let flaw): "it is damaged: \(flaw)"
        }
    }
}

/// The progress of a snapshot, as one of its two nodes sees it.
public struct SnapshotProgress: Hashable, Sendable {
    public enum Phase: String, Sendable {
        case making, sending, receiving
        /// The recipient has all of it, and gets the entries behind it.
        case catchingUp = "catching_up"
    }

    /// Nil at the receiver.
    public let recipient: MemberID?
    public let phase: Phase
    /// The bytes that are made, or stored by the receiver.
    public let byteCount: UInt64
    /// Nil while it is being made.
    public let totalByteCount: UInt64?
    /// The room that this node's disk lacks, at least; usually 0.
    public let missingByteCount: Int

    public var remainingByteCount: UInt64 { max(byteCount, totalByteCount ?? 0) - byteCount }
}

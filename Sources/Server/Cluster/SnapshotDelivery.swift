import Primitives
import Raft

// A leader's snapshot, from a member's need until that member has caught up.
//
//   none ── a reachable member waits ──▶ making ── written ──▶ made ── all have caught up ──▶ none
//                                          └────── abandoned, with a reason ──┴─────────────▶ none

/// The snapshot that a leader makes or sends, and the members that need it. A value.
struct SnapshotDelivery: Sendable {
    enum State: Sendable {
        case none
        case making(SnapshotMaking)
        case made(SnapshotDescriptor)
    }

    struct Recipient: Sendable {
        /// The last time at which it was reachable.
        var seenAt: MonotonicInstant
        var storedByteCount: UInt64 = 0
        /// The times that it has dropped its stored part.
        var restartCount = 0
        /// The times that it has asked for the first piece.
        var beginningCount = 0
        /// Entries from disk that are in flight: the last one, and the time to send them again.
        var window: (through: LogIndex, until: MonotonicInstant)?
        var entryCount: LogIndex = 0
        var isToldToUpgrade = false
    }

    var state = State.none
    /// Nil exactly while the state is `none`.
    var log: SnapshotLog?
    var recipients: [MemberID: Recipient] = [:]
    /// No snapshot is begun before this time.
    var retryAt = MonotonicInstant(nanoseconds: 0)
    /// After an attempt that ran out of room: the size to expect, and the room that is missing.
    var lack: (expectedByteCount: Int, missingByteCount: Int)?
    var isTimerSet = false

    /// The size of the snapshot so far.
    var byteCount: UInt64 {
        switch state {
        case .none: 0
        case .making(let making): UInt64(making.byteCount)
        case .made(let descriptor): descriptor.byteCount
        }
    }

    var progress: [SnapshotProgress] {
        recipients.sorted { $0.key < $1.key }.compactMap { member, recipient in
            switch state {
            case .none where lack == nil: return nil
            case .none, .making:
                return SnapshotProgress(
                    recipient: member, phase: .making, byteCount: byteCount, totalByteCount: nil,
                    missingByteCount: byteCount == 0 ? lack?.missingByteCount ?? 0 : 0)
            case .made(let descriptor):
                let stored = min(recipient.storedByteCount, descriptor.byteCount)
                return SnapshotProgress(
                    recipient: member,
                    phase: stored < descriptor.byteCount ? .sending : .catchingUp,
                    byteCount: stored, totalByteCount: descriptor.byteCount, missingByteCount: 0)
            }
        }
    }
}

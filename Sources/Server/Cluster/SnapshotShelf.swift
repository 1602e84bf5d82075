import Environment
import Primitives
import Raft

// The state of snapshots in memory.
//
//   none ── a peer needs one ──▶ making ── written ──▶ made ── the log's base is beyond it ──▶ none
//                                  │                    └───── this member leads no more ───▶ none
//                                  └── not needed any more ──▶ none

/// The snapshot that is being made or offered, and the one that is being received. A value.
struct SnapshotShelf: Sendable {
    enum Making: Hashable, Sendable {
        case none
        /// Peers that wait for it, in the order in which they asked.
        case making(id: UInt64, peers: [MemberID])
        case made(SnapshotDescriptor)
    }

    var making = Making.none
    /// Numbers receptions, to ignore the end of older work.
    var receptionNumber: UInt64 = 0
    /// While true, the installation owns the state: nothing is applied, written or compacted.
    var isInstalling = false
    /// Counts replaced states: reads of an older one are outdated.
    var generation: UInt64 = 0
    /// The end of the last installed snapshot, which the store has already.
    var installedIndex: LogIndex = 0
    /// Reads that wait for the end of an installation.
    var waiters: [Resumption<Void>] = []
    private(set) var madeCount = 0
    /// The size of the last one that was made.
    private(set) var madeByteCount = 0
    private(set) var installedCount = 0

    private var random: SeededRandom

    init(seed: UInt64) {
        random = SeededRandom(seed: seed)
    }

    /// A random id: it equals that of another snapshot with a chance of one in 2⁶⁴.
    mutating func nextID() -> UInt64 { random.next() }

    mutating func noteMade(byteCount: Int) {
        madeCount += 1
        madeByteCount = byteCount
    }

    mutating func noteInstalled() { installedCount += 1 }
}

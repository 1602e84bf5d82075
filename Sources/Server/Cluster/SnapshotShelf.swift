import Environment
import Primitives
import Raft

/// The snapshot that is being sent, and the one that is being received. A value.
struct SnapshotShelf: Sendable {
    /// The directives of a receiver, which are performed one after the other.
    enum Step: Sendable {
        case store(SnapshotDescriptor, offset: UInt64, bytes: [UInt8])
        case discard(SnapshotAbandonment)
        case install(SnapshotDescriptor)
    }

    var delivery = SnapshotDelivery()
    var reception: SnapshotReception? {
        didSet { if reception == nil { receptionProgress = nil } }
    }
    /// That of a repair's copy too.
    var receptionProgress: SnapshotProgress?
    /// The first one is being performed.
    var steps: [Step] = []
    /// The time of the last offer or piece.
    var offeredAt = MonotonicInstant(nanoseconds: 0)
    /// The next rows are not written before this time.
    var restsUntil = MonotonicInstant(nanoseconds: 0)
    /// While true, the installation owns the state: nothing is applied, written or compacted.
    var isInstalling = false
    /// Counts replaced states: reads of an older one are outdated.
    var generation: UInt64 = 0
    /// The end of the last installed snapshot, which the store has already.
    var installedIndex: LogIndex = 0
    /// Reads that wait for the end of an installation.
    var waiters: [Resumption<Void>] = []
    private(set) var madeCount = 0
    private(set) var installedCount = 0

    private var random: SeededRandom

    init(seed: UInt64, resuming reception: SnapshotReception?) {
        random = SeededRandom(seed: seed)
        self.reception = reception
    }

    /// Whether the piece that is being stored is not needed any more.
    var isDiscarding: Bool {
        steps.contains { if case .discard = $0 { true } else { false } }
    }

    /// A random id: it equals that of another snapshot with a chance of one in 2⁶⁴.
    mutating func nextID() -> UInt64 { random.next() }

    mutating func noteMade() { madeCount += 1 }

    mutating func noteInstalled() { installedCount += 1 }
}

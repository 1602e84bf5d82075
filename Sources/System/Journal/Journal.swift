public import Environment
public import Primitives

/// The one durable Raft log of a node, for all its groups.
///
/// All appends of a turn of the loop, and all appends during a write, become one batch: one write
/// and one fdatasync, whatever the number of groups.
///
///                append, end of turn              written
///     idle ───────────────────────────▶ writing ─────────────▶ idle   (completions, in order)
///       │                               │  ▲ │                    │
///       │ close                  failed │  │ │ └── gathered more ─┘
///       ▼                               ▼  │ └ no room ─▶ waiting
///     ended   (nothing is written    ended └─────────────────┘ from time to time
///              or completed again)
///
/// It is an actor of the loop. Its methods are for callers on the loop and do not suspend.
///
/// The journal has no entries in memory, so it cannot rewrite an idle group's old entries itself.
/// It names the groups that pin old segments (`Event.pinned`), which can.
public actor Journal: LoopActor {
    /// The appends of one write.
    struct Gathering {
        var records: [JournalRecord] = []
        var recordsByteCount = 0
        var completions: [@Sendable () -> Void] = []
    }

    enum Phase {
        case idle
        /// With the start of the write.
        case writing(Gathering, MonotonicInstant)
        /// Until the disk has room.
        case waitingForRoom(Gathering)
        /// Halted or closed.
        case ended
    }

    /// The size at which a gathering takes no further append. A batch has room for one more append
    /// of almost seven times as much, which was the last. Beyond a few megabytes larger writes are
    /// no faster.
    static let gatheringByteCountMax = JournalFormat.gatheringByteCountMax / 8

    public nonisolated let loop: any NodeLoop
    let worker: any BlockingWorker
    let halt: any NodeHalt
    let store: SegmentStore
    let options: Options

    var phase = Phase.idle
    /// Waiting appends, oldest first. Their senders bound them: a group limits its entries that are
    /// not durable, and reads `pendingByteCount`.
    var waiting: [Gathering] = []
    var isEndOfTurnAwaited = false
    var written = Counters()
    var pinning: [GroupID] = []
    var observer: (@Sendable (Event) -> Void)?
    var watch = JournalWatch()
    /// Called once everything is written; nothing more is appended.
    var closing: [@Sendable () -> Void] = []
    /// Called when the next batch is about to be gathered.
    var beginners: [@Sendable () -> Void] = []

    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private init(
        loop: any NodeLoop, worker: any BlockingWorker, halt: any NodeHalt, store: SegmentStore,
        options: Options
    ) {
        self.loop = loop
        self.worker = worker
        self.halt = halt
        self.store = store
        self.options = options
    }

    /// Recovers the journal in `directory`, or creates one. Blocks: before the node starts.
    ///
    /// A torn last batch is cut. Everything that was read is durable when this returns. Unreadable
    /// entries that were acknowledged are named in the result: a node without peers to repair them
    /// from must not start.
    /// - Throws: when the damage hides what is missing, and the journal is left as it was; when it
    ///   belongs to another node; or when the disk fails.
    public static func open(
        loop: any NodeLoop, worker: any BlockingWorker, fileSystem: any FileSystem,
        directory: String, halt: any NodeHalt, options: Options = Options()
    ) throws(JournalError) -> (journal: Journal, recovered: RecoveredLog) {
        let (store, log) = try SegmentStore.open(
            fileSystem, directory: directory, options: options)
        let journal = Journal(
            loop: loop, worker: worker, halt: halt, store: store, options: options)
        return (journal, log)
    }

    /// Gets the time of each batch, from its write to the end of its sync.
    package var syncObserver: (@Sendable (Duration) -> Void)?

    /// Makes entries and hard state of a group durable, both in one batch.
    ///
    /// An entry replaces the group's entry of that index, and all behind it. The entries must be
    /// consecutive, start at most one behind the group's last index, and be newer than its
    /// compacted ones; a payload has at most 1 MiB, and one call at most 28 MiB.
    ///
    /// This is never rejected, as peers and elections depend on it; new proposals use `offer`.
    /// While the disk is full it may wait.
    /// - Parameter completion: called on the loop once everything is durable, in the order of the
    ///   calls; never when the disk fails, which halts the node. A call without entries and hard
    ///   state completes behind those before it.
    public nonisolated func append(
        _ group: GroupID, entries: [LogEntry], hardState: HardState?,
        then completion: @escaping @Sendable () -> Void
    ) {
        onLoop { journal in
            // The hard state comes first: a log must not have entries of a term that it does not
            // know.
            var records = hardState.map { [JournalRecord.hardState(group, $0)] } ?? []
            records.reserveCapacity(records.count + entries.count)
            for entry in entries { records.append(.entry(group, entry)) }
            journal.gather(records, completion)
            journal.awaitEndOfTurn()
        }
    }

    /// Like `append`, for new proposals.
    ///
    /// - Throws: when the disk is full; nothing is appended then. That state ends by itself once
    ///   there is room.
    public nonisolated func offer(
        _ group: GroupID, entries: [LogEntry], hardState: HardState?,
        then completion: @escaping @Sendable () -> Void
    ) throws(JournalRefusal) {
        if let refusal { throw refusal }
        append(group, entries: entries, hardState: hardState, then: completion)
    }

    /// Runs `action` right before the next batch is gathered: at the end of the turn, or of the
    /// present write. Appends until then can be collected without a delay. Loop only.
    public nonisolated func beforeNextBatch(_ action: @escaping @Sendable () -> Void) {
        onLoop { journal in
            if case .writing = journal.phase {
                journal.beginners.append(action)
            } else {
                journal.loop.atEndOfTurn(action)
            }
        }
    }

    /// The reason to reject new proposals; usually nil.
    public nonisolated var refusal: JournalRefusal? { onLoop { $0.watch.refusal } }

    /// Replaces damaged entries durably, and nothing behind them. The new ones were committed by a
    /// majority, and need not be consecutive.
    ///
    /// - Parameters:
    ///   - entries: behind the compacted ones, up to the group's last index; at most 28 MiB.
    ///   - completion: called on the loop once everything is durable.
    public nonisolated func repair(
        _ group: GroupID, entries: [LogEntry], then completion: @escaping @Sendable () -> Void
    ) {
        onLoop { journal in
            journal.gather(entries.map { .restored(group, $0) }, completion)
            journal.awaitEndOfTurn()
        }
    }

    /// Removes a group that has left this node: its hard state, marks and entries, which then pin
    /// no segment. A later group with the same id starts anew.
    ///
    /// - Parameter completion: called on the loop once that is durable.
    public nonisolated func remove(
        _ group: GroupID, then completion: @escaping @Sendable () -> Void
    ) {
        onLoop { journal in
            journal.gather([.removed(group)], completion)
            journal.awaitEndOfTurn()
        }
    }

    /// Compacts a group's log through `upTo`, as its applied state is durable elsewhere.
    ///
    /// The mark is written with the next batch. Segments that no group needs any more are then
    /// removed.
    /// - Parameters:
    ///   - upTo: rises from call to call. After a snapshot it may lie behind the end of the log,
    ///     which then continues there.
    ///   - term: the term of the entry at `upTo`, kept for the group's start.
    ///   - discardingSuffix: whether entries behind `upTo` are removed too, because an installed
    ///     snapshot replaces a log that contradicts it.
    ///   - completion: if given, the mark is written without waiting for another batch, and the
    ///     completion is called on the loop once it is durable.
    public nonisolated func compact(
        _ group: GroupID, upTo: LogIndex, term: Term = 0, discardingSuffix: Bool = false,
        then completion: (@Sendable () -> Void)? = nil
    ) {
        let mark = CompactionMark(upTo: upTo, term: term, discardsSuffix: discardingSuffix)
        onLoop { journal in
            journal.gather([.compacted(group, mark)], completion)
            if completion != nil { journal.awaitEndOfTurn() }
        }
    }

    /// Writes all appends, and a batch that proves them: a last batch that is damaged while the
    /// node is down will be noticed. Nothing is appended afterwards.
    ///
    /// - Parameter completion: called on the loop when the journal is done; at once when it was
    ///   halted.
    public nonisolated func close(then completion: @escaping @Sendable () -> Void) {
        onLoop { journal in
            if case .ended = journal.phase { return completion() }
            journal.closing.append(completion)
            journal.awaitEndOfTurn()
        }
    }

    /// Sets the observer of stalls, a full disk and pinned segments, called on the loop. There is
    /// one.
    public nonisolated func observe(_ observer: @escaping @Sendable (Event) -> Void) {
        onLoop { $0.observer = observer }
    }

    /// The data written since the journal was opened.
    public nonisolated var counters: Counters { onLoop { $0.written } }

    /// The bytes that are appended and not durable yet.
    public nonisolated var pendingByteCount: Int {
        onLoop { journal in
            let waiting = journal.waiting.reduce(0) { $0 + $1.recordsByteCount }
            switch journal.phase {
            case .idle, .ended: return waiting
            case .writing(let gathering, _), .waitingForRoom(let gathering):
                return waiting + gathering.recordsByteCount
            }
        }
    }

    /// The groups that pin the oldest full segment, as of the last batch, sorted by id: those to
    /// compact next when the disk fills.
    public nonisolated var pinningGroups: [GroupID] { onLoop { $0.pinning } }
}

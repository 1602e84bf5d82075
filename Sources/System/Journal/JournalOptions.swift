public import Primitives

extension Journal {
    /// The journal's settings.
    public struct Options: Hashable, Sendable {
        /// A segment takes batches up to this size. 64 MiB are some seconds of writing at full
        /// speed and are recovered in a quarter of one.
        public var segmentByteCount: Int
        /// The journal's owner. Another node's journal is rejected; nil accepts any, for tests.
        public var owner: JournalOwner?
        /// Disk space reserved for a full disk: a segment, so that votes, followers' entries and
        /// compaction marks can still be written, and half as much for the state store, whose
        /// checkpoint must complete before anything can be compacted. 0 reserves none.
        public var reserveByteCount: Int
        /// Slower writes and syncs are reported to the observer: half the delay of a heartbeat
        /// after which a leader is replaced, so that the leadership can be transferred instead.
        public var stallBound: Duration
        /// With more full segments than this, the groups that pin the oldest are reported to the
        /// observer: half a gigabyte with segments of 64 MiB, two seconds of recovery.
        public var closedSegmentCountMax: Int

        public init(
            segmentByteCount: Int = 64 << 20, owner: JournalOwner? = nil,
            reserveByteCount: Int? = nil, stallBound: Duration = .milliseconds(500),
            closedSegmentCountMax: Int = 8
        ) {
            precondition(
                segmentByteCount > 0
                    && segmentByteCount <= JournalFormat.segmentByteCountMax
                        - JournalFormat.batchByteCountMax,
                "a segment of \(segmentByteCount) bytes")
            self.segmentByteCount = segmentByteCount
            self.owner = owner
            self.reserveByteCount = reserveByteCount ?? segmentByteCount / 2 * 3
            self.stallBound = stallBound
            self.closedSegmentCountMax = closedSegmentCountMax
        }
    }

    /// Statistics since the journal was opened.
    public struct Counters: Hashable, Sendable {
        /// Batches that are durable, those without records included.
        public internal(set) var batches = 0
        /// Files synchronized: one for a batch and one for a new segment.
        public internal(set) var syncs = 0
        /// Bytes written, headers and padding included.
        public internal(set) var bytes = 0
        /// Bytes of the records alone.
        public internal(set) var recordBytes = 0
        /// Entries that are durable.
        public internal(set) var entries = 0
        public internal(set) var segmentsBegun = 0
        /// Of those, the ones written over an older segment.
        public internal(set) var segmentsRecycled = 0
        /// Segments that were removed, or became spares.
        public internal(set) var segmentsRemoved = 0
        /// Full segments that some group still needs, as of the last batch.
        public internal(set) var closedSegments = 0
        /// Times that a write took longer than the bound.
        public internal(set) var stalls = 0

        public init() {}
    }

    /// The journal's messages to its observer, on the loop.
    public enum Event: Hashable, Sendable {
        /// A write or sync is not done after this time: the disk is stuck. Repeated about twice
        /// within each bound.
        case stalled(for: Duration)
        /// The write that was stuck is durable, after this time.
        case resumed(after: Duration)
        /// The disk is full: new proposals should stop. Appends use the reserve; when that is used
        /// up too, they wait for room.
        case refusing(JournalRefusal)
        /// There is room again, and the reserve is whole.
        case accepting
        /// There are too many full segments, and these groups, sorted by id, pin the oldest. Groups
        /// with a checkpoint should be compacted. An idle group whose entries are still needed
        /// appends the rest of its log again: this replaces the old entries, which then pin no
        /// segment.
        case pinned(segmentCount: Int, groups: [GroupID])
    }
}

/// Reasons to reject new proposals.
public enum JournalRefusal: Error, Hashable, Sendable, CustomStringConvertible {
    case diskFull

    public var description: String {
        switch self {
        case .diskFull: "the disk of the journal is full"
        }
    }
}

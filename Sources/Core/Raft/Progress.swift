package import Primitives

// A leader's view of one member.
//
//             stored answer                      window is full: waits
//   probe ───────────────────▶ replicate ──────────────────────────────▶ replicate
//    ▲  ▲                       │  │  ▲
//    │  └── mismatch ───────────┘  │  └──────────── stored through it ───────────────┐
//    │                             ▼ log compacted before `next`                     │
//    └── refused, given up ───── snapshot (awaited ─▶ offered ─▶ reading ─▶ sent ─▶ …)
//
//   from       event                              to
//   ---------  ---------------------------------  ---------
//   probe      one append is sent                 probe, waiting
//   probe      stored                             replicate
//   probe      mismatch                           probe, further back
//   replicate  stored                             replicate
//   replicate  mismatch (a message was lost)      probe
//   replicate  its disk has lost what it stored   probe, from there
//   any        the log does not reach back        snapshot
//   snapshot   stored at or behind it             replicate
//   snapshot   it was refused or given up         probe

/// The position of a member, and its messages in flight.
package struct Progress: Hashable, Sendable {
    package enum State: Hashable, Sendable {
        /// Searches for the point where the logs agree, one append at a time.
        case probe(isWaiting: Bool)
        /// Sends without waiting for answers.
        case replicate
        case snapshot(SnapshotTransfer)
    }

    /// A snapshot transfer, one chunk at a time.
    package enum SnapshotTransfer: Hashable, Sendable {
        /// The shell makes or finds a snapshot.
        case awaited
        /// The member was asked for its progress.
        case offered(SnapshotDescriptor)
        /// The shell reads the chunk at `offset`.
        case reading(SnapshotDescriptor, offset: UInt64)
        /// A chunk is in flight; the member has stored `storedByteCount`.
        case sent(SnapshotDescriptor, storedByteCount: UInt64)

        var descriptor: SnapshotDescriptor? {
            switch self {
            case .awaited: nil
            case .offered(let descriptor), .reading(let descriptor, _), .sent(let descriptor, _):
                descriptor
            }
        }
    }

    package let member: MemberID
    package internal(set) var state: State = .probe(isWaiting: false)
    /// The last entry of the leader's log that the member's disk holds.
    package internal(set) var match: LogIndex = 0
    /// The next entry to send.
    package internal(set) var next: LogIndex
    package internal(set) var inflight = Inflight()
    /// The commit index that the member was last told, and the one that it last reported.
    package internal(set) var sentCommit: LogIndex = 0
    package internal(set) var knownCommit: LogIndex = 0
    /// The epoch of this node under which the member's promise to this leader holds.
    package internal(set) var promise: SupportEpoch?
    /// The latest round of heartbeats that it has answered.
    package internal(set) var round: UInt64 = 0
    package internal(set) var heardAt: MonotonicInstant?
    /// The member lagged at the last heartbeat: if it still does when it answers, a message was
    /// lost.
    package internal(set) var isOverdue = false

    init(member: MemberID, next: LogIndex) {
        self.member = member
        self.next = next
    }

    /// The member holds the log through `index`; true when that is new.
    mutating func advance(to index: LogIndex) -> Bool {
        next = max(next, index + 1)
        inflight.free(through: index)
        guard index > match else { return false }
        match = index
        return true
    }

    /// Handles an acknowledgement: the member's disk holds the log through `index`. True when that
    /// is new.
    mutating func takeStored(through index: LogIndex, logBase: LogIndex) -> Bool {
        let isNew = advance(to: index)
        switch state {
        case .probe:
            probe(from: index + 1)
            state = .replicate
        case .snapshot(let transfer):
            let goal = transfer.descriptor?.position.index ?? logBase
            guard index >= goal else { break }
            probe(from: index + 1)
            state = .replicate
        case .replicate:
            break
        }
        return isNew
    }

    /// Records an append in flight.
    mutating func noteSent(_ entries: [LogEntry], sentCommit: LogIndex) {
        self.sentCommit = sentCommit
        switch state {
        case .probe:
            state = .probe(isWaiting: true)
        case .replicate:
            guard let last = entries.last else { return }
            next = last.index + 1
            inflight.add(
                through: last.index, byteCount: entries.reduce(0) { $0 + $1.payload.count })
        case .snapshot:
            break
        }
    }

    mutating func heard(at now: MonotonicInstant, knownCommit: LogIndex) {
        heardAt = now
        self.knownCommit = knownCommit
    }

    /// The member's disk has lost acknowledged entries behind `index`; true when that is new.
    mutating func lose(behind index: LogIndex) -> Bool {
        guard index < match else { return false }
        match = index
        switch state {
        case .probe, .replicate: probe(from: index + 1)
        // The transfer ends with an answer that names the member's position.
        case .snapshot: break
        }
        return true
    }

    /// The index from which the member needs the log: behind its own, or behind the snapshot that
    /// is on its way to it.
    func neededFrom(logBase: LogIndex) -> LogIndex {
        guard case .snapshot(let transfer) = state else { return match }
        return max(match, transfer.descriptor?.position.index ?? logBase)
    }

    mutating func probe(from index: LogIndex) {
        state = .probe(isWaiting: false)
        next = max(match + 1, index)
        inflight = Inflight()
    }
}

/// Unanswered appends, oldest first.
package struct Inflight: Hashable, Sendable {
    private struct Sent: Hashable {
        let lastIndex: LogIndex
        let byteCount: Int
    }

    private var sent: [Sent] = []
    /// The answered ones at the start of `sent`, removed once they are half of it.
    private var head = 0
    private(set) var byteCount = 0

    var count: Int { sent.count - head }

    func isFull(_ options: Options) -> Bool {
        count >= options.inflightCountMax || byteCount >= options.inflightByteCountMax
    }

    mutating func add(through lastIndex: LogIndex, byteCount: Int) {
        sent.append(Sent(lastIndex: lastIndex, byteCount: byteCount))
        self.byteCount += byteCount
    }

    mutating func free(through index: LogIndex) {
        while head < sent.count, sent[head].lastIndex <= index {
            byteCount -= sent[head].byteCount
            head += 1
        }
        if head == sent.count {
            sent.removeAll(keepingCapacity: true)
            head = 0
        } else if head > 64, head > sent.count / 2 {
            sent.removeSubrange(..<head)
            head = 0
        }
    }
}

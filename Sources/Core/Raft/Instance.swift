public import Primitives

// One member of one consensus group (Ongaro and Ousterhout, "In Search of an Understandable
// Consensus Algorithm", 2014; Ongaro's thesis, chapters 3, 4, 6 and 9), as a value: events in,
// directives out, without I/O, clock, or randomness but a seed.
//
//                 election timeout, not bound        a quorum would vote for it
//    follower ───────────────────────────────▶ preCandidate ───────────────────────▶ candidate
//      ▲  ▲  │                                      │                                  │   │
//      │  │  └─ asked by the leader (transfer) ─────┼────────────────────────────────▶─┘   │
//      │  └───────── a leader, a newer term ────────┴──────────────────────────────────┘   │
//      │                                                 term and vote on disk, a quorum   │
//      │                                                 of votes                          ▼
//      └──── a newer term, no quorum, removed, ──────────────────────────────────────── leader
//            transfer
//
//    leader:  opening ── own no-op applied ──▶ serving ◀── aborted ──▶ transferring
//                └──────────── stop ───────────────┴──▶ draining
//
//   from          event                                       to            function
//   ------------  ------------------------------------------  ------------  ----------------
//   follower      election timeout, not bound by a promise    preCandidate  electionTimedOut
//   follower      timeoutNow of its leader                    candidate     onTimeoutNow
//   follower      only voter, at its start                    candidate     onStart
//   preCandidate  a quorum grants                             candidate     onPreVoteReply
//   preCandidate  timeout                                     preCandidate  electionTimedOut
//   candidate     own vote on disk, a quorum grants           leader        countVotes
//   candidate     timeout                                     preCandidate  electionTimedOut
//   candidates    a leader of this term                       follower      heard
//   follower      election timeout while it recovers          follower      electionTimedOut
//   any           a newer term                                follower      becomeFollower
//   leader        no-op of its term applied                   serving       onApplied
//   leader        no quorum heard for an election timeout     follower      checkQuorum
//   leader        committed configuration without it          follower      leaveIfRemoved
//   leader        stop                                        draining      onStop
//   the others    stop                                        stopped       onStop
//
// Safety rules:
//
//  1. Persist, then send. Claims are on disk before their message: term, vote and promise
//     (`post`), entries (`acknowledge`). Only a pre-vote claims nothing.
//  2. A leader commits by counting only in its own term, and counts itself only once its own disk
//     has the entry (`advanceCommit`).
//  3. A write that was overtaken by a truncation proves nothing when it completes
//     (`Write.generation`): the entry may have been replaced, and come back, meanwhile.
//  4. A configuration counts from the moment it is in the log (`Configuration.swift`).
//  5. A promise binds a voter to a leader for as long as its node supports the leader's node, over
//     all terms (`isBound`). A leader answers reads from its lease only while a quorum is bound to
//     it, and says when it is over (`Release`).
//  6. A member whose disk has lost acknowledged entries grants no votes and does not campaign until
//     it holds them again (`Instance+Recovery.swift`).
//
// The files in reading order: this one; +Persistence (what is written and what waits for it);
// +Election; +Following; +Leading (appending, committing); +Heartbeats (promises, leases, quorum);
// +Reading; +Membership (changes, transfer); +Snapshots; +Recovery (from damage).

/// One member of one group.
///
/// Every `on…` appends directives for the shell to `directives`, which the shell reuses.
public struct Instance: Sendable {
    /// A member's state on disk at its start.
    public struct Start: Sendable {
        public var hardState: HardState
        /// The start of the log, and the configuration there.
        public var base: LogPosition
        public var configuration: Configuration
        public var entries: [LogEntry]
        /// The index of the applied state on disk.
        public var appliedIndex: LogIndex

        public init(
            hardState: HardState = HardState(), base: LogPosition = LogPosition(index: 0, term: 0),
            configuration: Configuration, entries: [LogEntry] = [], appliedIndex: LogIndex = 0
        ) {
            self.hardState = hardState
            self.base = base
            self.configuration = configuration
            self.entries = entries
            self.appliedIndex = appliedIndex
        }
    }

    public let cluster: ClusterID
    public let group: GroupID
    public let member: MemberID
    public let options: Options
    /// Distinguishes the reads of this start of the member from those of earlier ones.
    let life: UInt64

    package internal(set) var role: Role
    public internal(set) var hardState: HardState
    public internal(set) var commitIndex: LogIndex
    public internal(set) var appliedIndex: LogIndex
    /// The last entry that is on this disk.
    public internal(set) var stableIndex: LogIndex

    var log: Log
    var configurations: ConfigurationHistory
    /// The last index that was announced by `commit`.
    package internal(set) var deliveredCommit: LogIndex
    package internal(set) var writing: Writing
    /// A former leader's release of the members that are still bound to it.
    package internal(set) var release: Release?
    /// The last term that each former leader has ended: its earlier messages of that term are
    /// ignored. Another member may lead the same term.
    package internal(set) var endedTerms: [MemberID: Term] = [:]
    /// A snapshot that is being received.
    package internal(set) var intake: Intake = .none
    /// Reads that were forwarded to the leader.
    package internal(set) var forwardedReads: [UInt64] = []
    /// The time of the next report while this member recovers.
    package internal(set) var recoveryNoticeAt: MonotonicInstant?
    /// Peers that have reported that they recover.
    package internal(set) var recoveringPeers: [Recovering] = []
    /// Members in the home region, which should lead.
    var preferredLeaders: [MemberID] = []
    var handsOverToPreferred = true
    var random: SeededRandom
    /// The last leader that was announced to the shell.
    var announcedLeader: MemberID?
    var announcedTerm: Term = 0

    /// - Parameter seed: a random value that differs between members and between their starts.
    public init(
        cluster: ClusterID, group: GroupID, member: MemberID, start: Start,
        options: Options = Options(), seed: UInt64
    ) {
        self.cluster = cluster
        self.group = group
        self.member = member
        self.options = options
        random = SeededRandom(seed: seed)
        life = random.next()
        log = Log(base: start.base, entries: start.entries)
        precondition(
            start.appliedIndex >= start.base.index && start.appliedIndex <= log.lastIndex,
            "\(group) applied \(start.appliedIndex), its log: \(log.base) to \(log.last)"
        )
        precondition(
            log.last.term <= start.hardState.term,
            "\(group) has entries of term \(log.last.term) and knows only \(start.hardState)")
        configurations = ConfigurationHistory(base: start.configuration)
        for entry in start.entries where entry.kind == .configuration {
            do throws(DecodingError) {
                let configuration = try Configuration(encoded: entry.payload)
                configurations.append(configuration, at: entry.index)
            } catch {
                preconditionFailure("\(group) cannot read configuration \(entry.index): \(error)")
            }
        }
        hardState = start.hardState
        appliedIndex = start.appliedIndex
        commitIndex = start.appliedIndex
        deliveredCommit = start.appliedIndex
        stableIndex = log.lastIndex
        writing = Writing()
        role = .follower(Follower())
        beginRecovery()
    }

    // MARK: State

    public var lastIndex: LogIndex { log.lastIndex }
    public var last: LogPosition { log.last }
    public var firstIndex: LogIndex { log.firstIndex }
    /// The position before the log's first entry.
    public var base: LogPosition { log.base }
    /// The payload of the log, all of which is in memory.
    public var logByteCount: Int { log.byteCount }
    public var configuration: Configuration { configurations.latest }
    /// Whether the latest configuration is committed, and cannot be truncated any more.
    public var isConfigurationCommitted: Bool { configurations.latestIndex <= commitIndex }

    /// The term in which this member serves; nil when it does not.
    public var servingTerm: Term? {
        guard case .leader(let leader) = role else { return nil }
        switch leader.phase {
        case .serving, .transferring: return hardState.term
        case .opening, .draining: return nil
        }
    }

    public var isLeader: Bool {
        if case .leader = role { true } else { false }
    }

    /// The leader of this member's term, as far as it knows.
    public var knownLeader: MemberID? {
        switch role {
        case .follower(let follower): follower.leader
        case .leader: member
        case .preCandidate, .candidate, .stopped: nil
        }
    }

    /// The time of the next `onTick`; nil while only an event can change anything.
    ///
    /// Members that are bound to their leader have no timer, nor has a leader to which all are
    /// bound and that has nothing to release: idle groups cost nothing. The shell wakes them
    /// (`onTick`) when its node gives or loses support.
    public var nextDeadline: MonotonicInstant? {
        let own: MonotonicInstant? =
            switch role {
            case .follower(let follower):
                [follower.electionDeadline, follower.seekAt].compactMap { $0 }.min()
            case .preCandidate(let poll), .candidate(let poll): poll.deadline
            case .leader(let leader): leader.nextDeadline
            case .stopped: nil
            }
        var next = own
        if let release { next = min(next ?? release.repeatAt, release.repeatAt) }
        if let at = recoveryNoticeAt { next = min(next ?? at, at) }
        return next
    }

    /// The entries from `first` through `last` that are in the log.
    public func entries(from first: LogIndex, through last: LogIndex) -> [LogEntry] {
        log.entries(from: max(first, log.firstIndex), through: last)
    }

    /// The configuration at an index that is not compacted.
    public func configuration(at index: LogIndex) -> Configuration {
        configurations.at(index)
    }

    // MARK: Events

    /// Handles a message of a peer. A peer's mistake is returned, and changes nothing.
    public mutating func onMessage(
        _ message: Message, _ moment: Moment, _ directives: inout [Directive]
    ) -> Reception {
        if case .stopped = role { return .ignored(.stopped) }
        if let violation = violation(in: message) { return .refused(violation) }
        if message.term <= endedTerms[message.from] ?? 0, message.body.isOfLeader {
            return .ignored(.staleTerm)
        }
        // Answers count only from members: a newer term from another sender deposes no leader.
        if message.body.isAnswer, !configuration.contains(message.from) {
            return .ignored(.unknownMember)
        }
        let reception: Reception
        if message.term < hardState.term {
            reception = onStaleMessage(message, moment, &directives)
        } else {
            if message.term > hardState.term { takeUpTerm(of: message, moment, &directives) }
            reception = dispatch(message, moment, &directives)
        }
        deliverCommit(&directives)
        settle(&directives)
        return reception
    }

    /// The member has started. A single voter campaigns at once.
    ///
    /// A member that is bound to a leader follows it again and reports its position: in an idle
    /// group no other message would follow.
    public mutating func onStart(_ moment: Moment, _ directives: inout [Directive]) {
        guard case .follower = role else { return }
        if isBound(moment), let promise = hardState.promise {
            let isOfThisTerm = promise.term == hardState.term
            role = .follower(
                Follower(
                    leader: isOfThisTerm ? promise.leader : nil,
                    heardAt: isOfThisTerm ? moment.now : nil,
                    seekAt: isOfThisTerm ? nil : electionDeadline(from: moment)))
            announce(leader: isOfThisTerm ? promise.leader : nil, &directives)
            askIfLeading(moment, &directives)
        } else {
            role = .follower(Follower(electionDeadline: electionDeadline(from: moment)))
            if configuration.voters == [member], !configuration.isJoint, !isRecovering {
                campaign(isTransfer: false, moment, &directives)
            }
        }
        repeatRecoveryNotice(moment, &directives)
        settle(&directives)
    }

    /// Time has passed, or the node's support has changed.
    public mutating func onTick(_ moment: Moment, _ directives: inout [Directive]) {
        switch role {
        case .follower(var follower):
            // A bound member waits for the end of the support and needs no timer, unless it does
            // not know the leader of this term.
            if isBound(moment) {
                follower.electionDeadline = nil
                role = .follower(follower)
                if follower.leader == nil { seekLeader(moment, &directives) }
            } else if let deadline = follower.electionDeadline {
                follower.seekAt = nil
                role = .follower(follower)
                if moment.now >= deadline { electionTimedOut(moment, &directives) }
            } else {
                follower.seekAt = nil
                follower.electionDeadline = electionDeadlineOnceFree(from: moment)
                // A leader's node that has only raised its epoch, as it does when a peer returns,
                // asks for a new promise with its next heartbeat.
                if let leader = follower.leader, moment.support.given(to: leader) != nil {
                    follower.electionDeadline = follower.electionDeadline.map {
                        $0 + options.heartbeatInterval * 2
                    }
                }
                // From now on a candidate gets this member's vote at once: the end of the support
                // says more than the last message of the leader.
                follower.heardAt = nil
                role = .follower(follower)
            }
        case .preCandidate(let poll), .candidate(let poll):
            if moment.now >= poll.deadline { electionTimedOut(moment, &directives) }
        case .leader:
            tickLeader(moment, &directives)
        case .stopped:
            return
        }
        repeatRelease(moment, &directives)
        repeatRecoveryNotice(moment, &directives)
        settle(&directives)
    }

    /// Ends the election timeout now: for tests, and for explorers of all event orders.
    package mutating func onElectionTimeout(
        _ moment: Moment, _ directives: inout [Directive]
    ) {
        switch role {
        case .follower, .preCandidate, .candidate: electionTimedOut(moment, &directives)
        case .leader, .stopped: break
        }
        settle(&directives)
    }

    /// Stops the member: it rejects new proposals. A leader still commits those that it has
    /// accepted.
    public mutating func onStop(_ directives: inout [Directive]) {
        switch role {
        case .leader(var leader):
            if case .draining = leader.phase { return }
            let hasServed = servingTerm
            leader.phase = .draining
            role = .leader(leader)
            if let term = hasServed { directives.append(.endServing(term: term)) }
        case .follower, .preCandidate, .candidate, .stopped:
            role = .stopped
        }
    }

    /// Whether the log is larger than what is kept for members that lag.
    public var isLogFull: Bool { log.byteCount > options.retainedByteCountMax }

    /// Compacts the log through `index`, which the state on disk covers, but keeps entries that
    /// reachable followers still need, up to a bound. Returns the new start of the log; the shell
    /// compacts the log on disk to it.
    ///
    /// - Parameter isKept: whether members that are away may need all of it.
    public mutating func compact(
        through index: LogIndex, isKept: Bool = false, _ moment: Moment
    ) -> LogPosition {
        var bound = min(index, appliedIndex)
        if isKept, !isLogFull { return log.base }
        if case .leader(let leader) = role, !isLogFull {
            for peer in leader.progress where isReachable(peer, moment) {
                bound = min(bound, peer.neededFrom(logBase: log.base.index))
            }
        }
        log.compact(through: bound)
        configurations.compact(through: log.base.index)
        return log.base
    }
}

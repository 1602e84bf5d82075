import Archive
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Topology

/// Brings a closed shard from the restored moment to the end of the archive. It is given all later
/// logs in their order, and follows the one line on which each entry meets the state that it was
/// decided on:
///
///     an ancestor ── fence ─▶ the original ── fork ─▶ an earlier copy ─▶ …
///
/// It stops for good at a gap, and at an entry that does not fit. Each entry is committed with its
/// position, so a later leader goes on behind it. Loop only.
struct LogReplay {
    private let shard: ShardGateway
    private let logs: [LaterLog]
    /// Of the logs of earlier copies.
    private let forks: [LaterLog: LaterLog.Fork]
    private(set) var position: ReplayPosition
    /// False behind a stop, and once the shard may have adopted money in another way.
    private var isRunning: Bool
    /// Whether payments or payouts lie behind the position.
    private(set) var leavesMoney = false
    private(set) var tally = ReplayTally()

    private var reading: Reading?
    /// Whether the position's log has handed this shard's slots to a child.
    private var isHandedOver = false
    private var hasReplayed = false
    private var batch: [ShardEntry] = []
    private var batchByteCount = 0

    private struct Reading {
        let log: LaterLog
        let filter: ReplayFilter
        /// Whether the position was in a later log from the start.
        let isPassed: Bool
        /// The fork of the copy that follows.
        var limit = LogIndex.max
        /// The stamps of a copy that is still closed say nothing about the original's money.
        var isOpen: Bool
    }

    /// Some 200 payments, and a few hundredths of a second on the loop.
    private var batchByteCountMax: Int { shard.options.bounds.entry(256 << 10) }
    /// Leaves room for the facts around it in an entry of 1 MiB.
    private static let entryByteCountMax = 1000 << 10

    /// Nil for a shard whose takeover has begun below version 21 of the cluster.
    init?(
        _ shard: ShardGateway, _ restoration: Restoration, of logs: [LaterLog],
        _ archiver: Archiver?
    ) async throws {
        let isRunning = restoration.phase == .restored
        var stored = await shard.replica.replayPosition()
        if stored == nil, isRunning, shard.host.clusterVersion.supports(.laterMoney) {
            let first = ReplayPosition(
                restoredTo: restoration.stamp, testLead: shard.clock.testLead,
                group: logs.first?.group ?? shard.group, history: logs.first?.history ?? "",
                index: logs.first?.start ?? 0)
            shard.host.noteInUse(.laterMoney)
            try await shard.commit([.backup(.replay(first))])
            stored = first
        }
        guard let stored else { return nil }
        var forks: [LaterLog: LaterLog.Fork] = [:]
        for log in logs.dropFirst() {
            forks[log] = try await archiver?.run(of: log.group, isLong: true) {
                try log.fork(in: $0)
            }
        }
        (self.shard, self.logs, self.forks) = (shard, logs, forks)
        (position, self.isRunning) = (stored, isRunning)
    }

    private func isAt(_ log: LaterLog) -> Bool {
        position.group == log.group && position.history == log.history
    }

    /// The newest copy that continues the position's log, at the position or behind it.
    private var nextCopy: (log: LaterLog, index: LogIndex)? {
        logs.reversed().lazy.compactMap { log -> (log: LaterLog, index: LogIndex)? in
            guard let fork = forks[log], fork.group == position.group,
                fork.history == position.history, fork.index >= position.index, hasSlots(log)
            else { return nil }
            return (log, fork.index)
        }.first
    }

    /// False for the log of an ancestor in a copy that had the child from its start.
    private func hasSlots(_ log: LaterLog) -> Bool {
        guard let child = logs.first(where: { $0.group > log.group })?.group else { return true }
        let copyCount = logs.count { $0.group == child && forks[$0] != nil }
        return logs.filter { $0.group == log.group }.dropLast(copyCount).contains(log)
    }

    // MARK: Reading

    mutating func begin(_ log: LaterLog, slots: SlotRange) {
        reading = Reading(
            log: log, filter: ReplayFilter(slots: slots, isInherited: log.group != shard.group),
            isPassed: logs.drop { $0 != log }.dropFirst().contains(where: isAt),
            isOpen: forks[log] == nil)
        if isAt(log) {
            readUpToNextCopy()
        } else if let next = nextCopy, next.log == log, next.index == position.index {
            enter(log, after: log.start)
        }
    }

    private mutating func enter(_ log: LaterLog, after index: LogIndex) {
        guard isRunning, reading?.isPassed == false else { return }
        (position.group, position.history, position.index) = (log.group, log.history, index)
        (isHandedOver, leavesMoney) = (false, false)
        readUpToNextCopy()
    }

    private mutating func readUpToNextCopy() {
        let limit = nextCopy?.index ?? .max
        reading?.limit = limit
    }

    /// Takes the next command of the log. False when it is left to the caller.
    mutating func take(_ entry: ShardEntry, at index: LogIndex) async throws -> Bool {
        guard let reading else { return false }
        guard !reading.isPassed else { return true }
        let log = reading.log
        for event in entry.events {
            switch event {
            case .backup(.restoration(let found)) where found.openedAt != nil:
                self.reading?.isOpen = true
            // Without the fence, the parent's archive may end before the split.
            case .split(.opened) where !isAt(log) && position.group != log.group:
                if isHandedOver || entry.stamp <= position.stamp { enter(log, after: index) }
            default: continue
            }
        }
        let facts = reading.filter.facts(of: entry)
        let isOnLine = isAt(log) && !isHandedOver
        defer {
            if isOnLine, index <= position.index, log.group != shard.group {
                isHandedOver = entry.events.contains(where: reading.filter.isHandover)
            }
        }
        if isOnLine, index <= position.index { return true }
        if isOnLine, isRunning, index <= reading.limit {
            try await replay(facts, at: entry.stamp, index)
            return true
        }
        try await flush()
        leavesMoney = leavesMoney || facts.contains(where: \.movesMoney)
        return false
    }

    mutating func noteGap(after index: LogIndex) async throws {
        guard let reading, isAt(reading.log), !isHandedOver,
            (position.index..<max(position.index, reading.limit)).contains(index)
        else { return }
        try await flush()
        isRunning = false
    }

    /// Moves the position over entries that are no commands.
    ///
    /// - Parameter stamp: that of the head, at the end of a log.
    mutating func pass(through index: LogIndex, stamp: Timestamp? = nil) {
        guard let reading, isRunning, isAt(reading.log), !isHandedOver else { return }
        position.index = max(position.index, min(index, reading.limit))
        guard let stamp, index <= reading.limit, reading.isOpen else { return }
        position.stamp = max(position.stamp, stamp)
    }

    // MARK: Committing

    private mutating func replay(_ facts: [ShardEvent], at stamp: Timestamp, _ index: LogIndex)
        async throws
    {
        position.index = index
        guard await !isRecovered(facts, at: stamp) else { return }
        for case .erased(let rows) in facts {
            // Screening finds a person's profiles by the rows, before they are erased.
            try await flush()
            let emptied = await shard.screener.forgetting(rows)
            if !emptied.isEmpty { try await shard.commit(emptied) }
        }
        if reading?.isOpen == true { position.stamp = max(position.stamp, stamp) }
        let entry = ShardEntry(stamp: stamp, events: facts + [.backup(.replay(position))])
        let byteCount = entry.encoded.count
        if batchByteCount + byteCount > batchByteCountMax { try await flush() }
        guard byteCount <= Self.entryByteCountMax else { throw Stop() }
        await tally.count(facts, in: shard.replica, position)
        batch.append(entry)
        (batchByteCount, hasReplayed) = (batchByteCount + byteCount, true)
    }

    /// A recovery also takes the survivor's journal, of which `Restoration.index` says nothing.
    private func isRecovered(_ facts: [ShardEvent], at stamp: Timestamp) async -> Bool {
        guard !hasReplayed, let first = logs.first, isAt(first), stamp <= first.restoredTo else {
            return false
        }
        for case .payment(let scope, let base, _) in facts {
            return await shard.replica.payment(scope.payment)?.version ?? 0 > base
        }
        return true
    }

    /// An entry does not fit, or is too large. The caller then reads the logs again with
    /// `stopped`, which leaves it the entries behind the stored position.
    struct Stop: Error {}

    mutating func flush() async throws {
        guard case .backup(.replay(let last))? = batch.last?.events.last else { return }
        guard await shard.replay(batch) else { throw ArchiveError.leaderChanged }
        (batch, batchByteCount) = ([], 0)
        guard await shard.replica.replayPosition() == last else { throw Stop() }
    }

    /// The same replay at its stored position, which takes no further entry.
    func stopped() async -> LogReplay {
        var stopped = self
        stopped.position = await shard.replica.replayPosition() ?? position
        (stopped.isRunning, stopped.isHandedOver, stopped.leavesMoney) = (false, false, false)
        (stopped.batch, stopped.batchByteCount) = ([], 0)
        return stopped
    }
}

/// The numbers of a replay for the operator's report.
struct ReplayTally {
    private var newPaymentCount = 0
    /// Restored payments with later orders: a small part of all.
    private var changedPayments: Set<PaymentID> = []
    private(set) var payoutCount = 0
    private(set) var settingCount = 0

    var paymentCount: Int { newPaymentCount + changedPayments.count }

    func includes(_ payment: Payment, _ position: ReplayPosition) -> Bool {
        changedPayments.contains(payment.id)
            || position.isLater(payment.created, isLive: payment.isLive)
    }

    fileprivate mutating func count(
        _ facts: [ShardEvent], in replica: Replica<GatewayMachine>, _ position: ReplayPosition
    ) async {
        for fact in facts {
            switch fact {
            case .payment(_, 0, _): newPaymentCount += 1
            case .payment(let scope, _, let events) where events.contains(where: \.isOrder):
                guard let created = await replica.payment(scope.payment)?.created,
                    !position.isLater(created, isLive: scope.isLive)
                else { continue }
                changedPayments.insert(scope.payment)
            case .recordChanged(.money(.payout(let payout)), _) where payout.version == 1:
                payoutCount += 1
            default: settingCount += fact.outlivesRestore ? 1 : 0
            }
        }
    }
}

extension PaymentEvent {
    fileprivate var isOrder: Bool {
        switch self {
        case .attemptStarted, .incrementStarted, .captured, .canceled, .refundCreated: true
        default: false
        }
    }
}

extension ShardEvent {
    fileprivate var movesMoney: Bool {
        switch self {
        case .payment, .recordChanged(.money(.payout), _): true
        default: false
        }
    }
}

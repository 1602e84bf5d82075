import Archive
import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Topology

/// Reads the logs that follow a restored moment, one object at a time. Of the entries that the
/// `LogReplay` does not take, it carries the revocations and erasures. Loop only.
struct LaterLogReader {
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    /// Nil below version 21 of the cluster.
    private(set) var replay: LogReplay?
    private(set) var dropped: DroppedSettings
    /// This and the next member are about the entries that were not replayed.
    private(set) var named = NamedPayments()
    /// The attempts with an assigned terminal, by their link and name: a merchant number may be
    /// that of several merchants.
    private(set) var attempts: [String: [(merchant: MerchantID, trace: AcquirerTrace)]] = [:]
    private var nextSequence: UInt64 = 0
    private var carriedCount = 0
    private var gaps: [String] = []

    /// Reads all logs.
    init(
        _ shard: ShardGateway, _ restoration: Restoration, of logs: [LaterLog],
        _ archiver: Archiver?
    ) async throws {
        self.init(shard, try await LogReplay(shard, restoration, of: logs, archiver))
        guard let archiver else { return }
        do {
            for log in logs { try await read(log, archiver) }
        } catch is LogReplay.Stop {
            self = LaterLogReader(shard, await replay?.stopped())
            for log in logs { try await read(log, archiver) }
        }
        if replay != nil { await shard.resumeTraces() }
        // An adopted attempt without a reference must not get that of one of these.
        shard.traces.use { [nextSequence] in $0.next = max($0.next, nextSequence) }
    }

    private init(_ shard: ShardGateway, _ replay: LogReplay?) {
        (self.shard, self.replay) = (shard, replay)
        dropped = DroppedSettings(of: shard.group, slots: shard.slots)
    }

    /// The changes of keys, settings and persons.
    var changeCount: Int { carriedCount + (replay?.tally.settingCount ?? 0) }

    var conflicts: [String] {
        guard let replay, replay.leavesMoney else { return gaps }
        return gaps + [
            "the later log of shard \(shard.group.rawValue) cannot be replayed behind entry "
                + "\(replay.position.index): its later payments are left to the window of doubt, "
                + "unless you restore a later moment"
        ]
    }

    private mutating func read(_ log: LaterLog, _ archiver: Archiver) async throws {
        guard let slots = shard.slots else { return }
        let (head, segments) = try await archiver.run(of: log.group, isLong: true) {
            (try $0.head(of: log.history), try $0.segments(of: log.history, after: log.start))
        }
        replay?.begin(log, slots: slots)
        var (index, isWhole) = (log.start, true)
        // Two leaders' objects may overlap, so that another has the entries of a damaged one.
        for segment in segments where segment.indexes.upperBound > index {
            guard let entries = try await entries(in: segment, of: log, after: index, archiver)
            else { continue }
            if segment.indexes.lowerBound > index + 1 {
                isWhole = false
                try await replay?.noteGap(after: index)
            }
            for (place, entry) in entries {
                dropped.note(entry.events)
                if try await replay?.take(entry, at: place) != true {
                    try await carry(entry.events, of: log)
                }
            }
            index = segment.indexes.upperBound
            replay?.pass(through: index)
        }
        if index < max(head?.index ?? 0, segments.map(\.indexes.upperBound).max() ?? 0) {
            isWhole = false
            try await replay?.noteGap(after: index)
        }
        replay?.pass(through: index, stamp: isWhole ? head?.stamp : nil)
        try await replay?.flush()
        if !isWhole {
            gaps.append("the archived log has a gap: revocations and erasures in it are lost")
        }
    }

    /// Nil for an object that is cut, changed or gone. A missing key is an error, as the operator
    /// can bring a newer keyring.
    private func entries(
        in segment: ShardArchive.Segment, of log: LaterLog, after index: LogIndex,
        _ archiver: Archiver
    ) async throws -> [(LogIndex, ShardEntry)]? {
        do {
            return try await archiver.run(of: log.group, isLong: true) { archive in
                try archive.commands(in: segment, after: index).map {
                    ($0.index, try ShardEntry(encoded: $0.payload))
                }
            }
        } catch let error as ArchiveError where error.isDamage { return nil }
    }

    private mutating func carry(_ events: [ShardEvent], of log: LaterLog) async throws {
        named.note(events, in: shard)
        dropped.noteSales(events)
        for case .payment(let scope, _, let facts) in events {
            for case .attemptStarted(let start) in facts where start.trace.assigned != nil {
                let key = "\(start.trace.link) \(MessageName(start.trace).key)"
                if shard.serves(scope.merchant.stem.slot) {
                    attempts[key, default: []].append((scope.merchant, start.trace))
                }
                nextSequence = max(nextSequence, start.trace.sequence + 1)
            }
        }
        for event in events where event.outlivesRestore {
            guard await isOwn(event, of: log) else { continue }
            var facts = [await carried(event)]
            if case .erased(let rows) = event { facts += await shard.screener.forgetting(rows) }
            // Lost sales from before this entry were made under the earlier assignments.
            if case .recordChanged(.account(let new), _) = event,
                case let old = await replica.account(new.id), old?.version ?? 0 < new.version
            {
                facts += MoveMarks(from: old, to: new, in: shard).before
            }
            try await shard.commit(facts)
            carriedCount += 1
        }
    }

    /// The restore has lost the entries of operators' bookings, so they are due again. A line that
    /// has not been read yet may fit its payment this time: its booking waits for it to break.
    private func carried(_ event: ShardEvent) async -> ShardEvent {
        if case .recordChanged(let record, _) = event { return .recordCarried(record) }
        guard case .stored(let rows) = event else { return event }
        var carried: [ClearingBreak] = []
        var spared: [IdentifierStem] = []
        for case .break(var found) in rows where found.booking != nil {
            let known = await replica.clearingBreak(found.id)
            // It follows from a capture's failure, which is lost too, and has to come again.
            if known == nil, let own = found.booking?.adjustment, own.from == .acquirerReceivable {
                if let stem = own.undone { spared.append(stem) }
                continue
            }
            let isDue = !found.isOfLine || known != nil && known?.booking?.isDue != false
            found.booking?.isDue = isDue
            carried.append(found)
        }
        carried.removeAll { found in spared.contains { $0 == found.booking?.adjustment.stem } }
        return .stored(carried.map(MoneyRow.break))
    }

    private func isOwn(_ event: ShardEvent, of log: LaterLog) async -> Bool {
        if case .recordChanged(let record, _) = event {
            return shard.holds(record.merchant.stem.slot)
        }
        if case .stored(let rows) = event {
            // The break of a line stays in the shard that has read the line.
            return rows.filter(\.hasBooking).allSatisfy {
                RowFate($0).slot.map(shard.holds) ?? (log.group == replica.group)
            }
        }
        if case .opaque(let rows) = event {
            return rows.compactMap { RetentionRows.fate(of: $0).slot }.allSatisfy(shard.holds)
        }
        guard case .erased(let rows) = event, log.group != replica.group else { return true }
        for row in rows where await replica.fetch(row.key(in: replica.group)) != nil { return true }
        return false
    }
}

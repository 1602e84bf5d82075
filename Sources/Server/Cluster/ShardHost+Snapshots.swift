import Environment
import Primitives
import Raft
import StateStore

// Sends snapshots to members that need entries which the log does not have any more.
//
// One snapshot at a time serves all members that need one. It is made from the store, whose index
// is at or behind the log's start. From then on the entries that are compacted go to a file
// (`SnapshotLog`), so the snapshot stays of use for however long it takes.

extension ShardHost {
    /// Both sides keep a snapshot for so long while the other is away: a restart, or a repair of
    /// the network.
    static let snapshotAwayMax = ClusterNode.keepsLogForDefault
    /// Entries from disk that are sent at one look: 20 MB a second, which a member applies as they
    /// come, and several times the log of a busy shard.
    private static let windowByteCountMax = 4 << 20
    /// Entries from disk are sent again after this.
    private static let windowTimeout = Duration.seconds(5)
    /// A backlog below this is sent even if a new snapshot would be smaller.
    private static let backlogByteCountMin: UInt64 = 1 << 30

    /// The snapshots made and installed since the start, for tests and metrics.
    public var snapshotCounts: (made: Int, installed: Int) {
        (snapshots.madeCount, snapshots.installedCount)
    }

    /// Whether a change of leader would lose more than some seconds of a transfer.
    var isSendingLargeSnapshot: Bool {
        snapshots.delivery.byteCount > UInt64(SnapshotFormat.unpacedByteCount)
    }

    func tell(_ notice: SnapshotNotice) { node.tell(.snapshot(group, notice)) }

    func prepareSnapshot(for peer: MemberID) {
        if snapshots.delivery.recipients[peer] == nil {
            snapshots.delivery.recipients[peer] = SnapshotDelivery.Recipient(seenAt: loop.now)
        }
        tendDelivery()
    }

    /// Takes the next step for each recipient, and looks again while there are any.
    func tendDelivery() {
        guard !snapshots.delivery.recipients.isEmpty else { return }
        // A member that is elected again continues with the same snapshot.
        let isReplaced =
            !raft.isLeader && (raft.knownLeader != nil || snapshots.delivery.log == nil)
        guard !isStopped, !isReplaced else {
            return endDelivery(isStopped ? .stopping : .leaderChanged)
        }
        if raft.isLeader {
            for peer in snapshots.delivery.recipients.keys.sorted() { tend(peer) }
        }
        let recipients = snapshots.delivery.recipients.values
        guard !recipients.isEmpty else { return }
        if recipients.allSatisfy({ loop.now - $0.seenAt > Self.snapshotAwayMax }) {
            abandonDelivery(.peerAway)
        }
        guard !snapshots.delivery.isTimerSet else { return }
        snapshots.delivery.isTimerSet = true
        loop.schedule(after: raft.options.heartbeatInterval) { [self] in
            onLoop { host in
                host.snapshots.delivery.isTimerSet = false
                host.tendDelivery()
                host.perform()
            }
        }
    }

    private func tend(_ peer: MemberID) {
        let moment = node.moment()
        guard let standing = raft.standing(of: peer, moment), !raft.isCaughtUp(peer, moment) else {
            return release(peer)
        }
        guard standing.isReachable else { return }
        snapshots.delivery.recipients[peer]?.seenAt = loop.now
        guard standing.awaitsSnapshot else { return }
        switch snapshots.delivery.state {
        case .none: if loop.now >= snapshots.delivery.retryAt { make() }
        case .making: break
        case .made(let descriptor) where standing.match >= descriptor.position.index:
            snapshots.delivery.recipients[peer]?.storedByteCount = descriptor.byteCount
            sendLog(to: peer, after: standing.match)
        case .made(let descriptor): offer(descriptor, to: peer)
        }
    }

    private func offer(_ descriptor: SnapshotDescriptor, to peer: MemberID) {
        guard descriptor.byteCount > SnapshotFormat.olderFileByteCountMax,
            node.versions(of: peer)?.newest.supports(.largeSnapshots) == false
        else { return raft.onSnapshotPrepared(descriptor, for: peer, keepsLog: true, &directives) }
        if snapshots.delivery.recipients[peer]?.isToldToUpgrade == false {
            tell(.needsUpgrade(peer))
        }
        snapshots.delivery.recipients[peer]?.isToldToUpgrade = true
    }

    /// The member has caught up, or is no member any more.
    private func release(_ peer: MemberID) {
        guard let recipient = snapshots.delivery.recipients.removeValue(forKey: peer) else {
            return
        }
        var isDelivered = false
        if case .made = snapshots.delivery.state { isDelivered = raft.configuration.contains(peer) }
        if isDelivered { tell(.delivered(to: peer, entryCount: recipient.entryCount)) }
        guard snapshots.delivery.recipients.isEmpty else { return }
        if isDelivered { dropSnapshot() }
        endDelivery(.notNeeded)
    }

    private func endDelivery(_ reason: SnapshotAbandonment) {
        abandonDelivery(reason)
        (snapshots.delivery.recipients, snapshots.delivery.lack) = ([:], nil)
    }

    /// Gives the snapshot up, if there is one. Its recipients get another.
    func abandonDelivery(_ reason: SnapshotAbandonment) {
        guard snapshots.delivery.log != nil else { return }
        tell(.abandoned(reason, byteCount: snapshots.delivery.byteCount))
        if case .made = snapshots.delivery.state {
            for peer in snapshots.delivery.recipients.keys { raft.onSnapshotUnavailable(for: peer) }
        }
        dropSnapshot()
    }

    private func dropSnapshot() {
        guard let id = snapshots.delivery.log?.id else { return }
        if case .making(let making) = snapshots.delivery.state { making.cancel() }
        (snapshots.delivery.state, snapshots.delivery.log) = (.none, nil)
        snapshots.delivery.recipients = snapshots.delivery.recipients.mapValues {
            SnapshotDelivery.Recipient(seenAt: $0.seenAt)
        }
        removeFile(snapshotStorage.madePath(group, id: id))
        // Behind its last write.
        let path = snapshotStorage.logPath(group, id: id)
        snapshotStorage.writer.submit({}, then: { [self] _ in onLoop { $0.removeFile(path) } })
    }

    // MARK: Making

    private func make() {
        let (id, making, base) = (snapshots.nextID(), SnapshotMaking(), raft.base)
        snapshots.delivery.state = .making(making)
        snapshots.delivery.log = SnapshotLog(
            id: id, after: base, raft.configuration(at: base.index))
        let (storage, store, group) = (snapshotStorage, store, group)
        let expected = snapshots.delivery.lack?.expectedByteCount ?? 0
        storage.worker.submit {
            SnapshotResult { () throws(SnapshotError) in
                try storage.make(group, id: id, from: store, making, expectedByteCount: expected)
            }
        } then: { [self] result in
            onLoop { $0.made(id, result, after: base.index) }
        }
    }

    private func made(
        _ id: UInt64, _ result: SnapshotResult<SnapshotStorage.Written?>, after base: LogIndex
    ) {
        guard let log = snapshots.delivery.log, log.id == id else { return }
        switch result {
        case .success(let written?) where written.position.index >= base:
            let index = written.position.index
            let descriptor = SnapshotDescriptor(
                id: id, position: written.position,
                configuration: index < raft.base.index
                    ? log.configuration(at: index) : raft.configuration(at: index),
                byteCount: UInt64(written.byteCount), checksum: written.checksum)
            (snapshots.delivery.state, snapshots.delivery.lack) = (.made(descriptor), nil)
            snapshots.noteMade()
            tell(.made(byteCount: descriptor.byteCount))
            tendDelivery()
            perform()
        case .success:
            // The store does not have the shard's state yet.
            snapshots.delivery.retryAt = loop.now + StateWriter.fullPause
            dropSnapshot()
        case .failure(let error): fail(error)
        }
    }

    /// Waits for room; any other failure of this node's own disk stops the process.
    private func fail(_ error: SnapshotError) {
        guard let missing = error.missingByteCount else { return halt.halt("snapshot: \(error)") }
        // The size is unknown until it is written. An eighth more each time takes few attempts.
        let reached = Int(snapshots.delivery.byteCount) + (snapshots.delivery.log?.byteCount ?? 0)
        let before = snapshots.delivery.lack
        if before == nil { tell(.lacksRoom(missingByteCount: missing)) }
        snapshots.delivery.lack = (max(before?.expectedByteCount ?? 0, reached / 8 * 9), missing)
        snapshots.delivery.retryAt = loop.now + StateWriter.fullPause
        if reached > 0 { abandonDelivery(.noRoom) } else { dropSnapshot() }
    }

    // MARK: Sending

    func readSnapshot(for peer: MemberID, id: UInt64, offset: UInt64, byteCount: Int) {
        guard case .made(let descriptor) = snapshots.delivery.state, descriptor.id == id,
            let start = Int(exactly: offset)
        else { return raft.onSnapshotUnavailable(for: peer) }
        let (storage, path) = (snapshotStorage, snapshotStorage.madePath(group, id: id))
        storage.worker.submit {
            Result { () throws(FileError) in try storage.read(path, at: start, count: byteCount) }
        } then: { [self] result in
            onLoop { host in
                switch result {
                case .failure(let error): host.halt.halt("snapshot: \(error)")
                case .success(let bytes):
                    guard bytes.count == byteCount else { return host.replace(id, "it is cut") }
                    if offset == 0 { host.noteBeginning(bytes, of: descriptor, for: peer) }
                    host.raft.onSnapshotRead(
                        for: peer, id: id, offset: offset, bytes: bytes, &host.directives)
                    host.perform()
                }
            }
        }
    }

    /// A recipient that rejects the first piece reports no progress, and neither does one behind a
    /// lossy network. So the leader verifies each third copy of that piece itself.
    private func noteBeginning(
        _ piece: [UInt8], of descriptor: SnapshotDescriptor, for peer: MemberID
    ) {
        snapshots.delivery.recipients[peer]?.beginningCount += 1
        guard snapshots.delivery.recipients[peer]?.beginningCount.isMultiple(of: 3) == true
        else { return }
        let reader = SnapshotReader(SnapshotHeader(group: group, position: descriptor.position))
        loop.spawn {
            do throws(SnapshotAbandonment) { _ = try await verify(piece, reader) } catch {
                replace(descriptor.id, "its first piece")
            }
        }
    }

    /// Gives up a snapshot that is damaged on this disk.
    private func replace(_ id: UInt64, _ flaw: String) {
        if snapshots.delivery.log?.id == id { abandonDelivery(.flawed(flaw)) }
    }

    /// A recipient has reported its progress.
    func noteStored(_ byteCount: UInt64, of id: UInt64, at peer: MemberID) {
        guard snapshots.delivery.log?.id == id, var recipient = snapshots.delivery.recipients[peer]
        else { return }
        if byteCount == 0, recipient.storedByteCount > 0 { recipient.restartCount += 1 }
        recipient.storedByteCount = byteCount
        snapshots.delivery.recipients[peer] = recipient
        // The file may be damaged on this disk.
        if recipient.restartCount >= 3 { abandonDelivery(.refused) }
    }

    // MARK: The log behind it

    /// Writes entries that were just compacted to the snapshot's log.
    func keepBehindSnapshot(_ entries: [LogEntry]) {
        guard let id = snapshots.delivery.log?.id, let first = entries.first else { return }
        guard snapshots.delivery.log?.last.index == first.index - 1 else {
            return abandonDelivery(.leaderChanged)
        }
        // A rotation counts only the entries in memory.
        if let sealed = entries.first(where: { $0.keyID != 0 }), sealing?.isOutdated(sealed) == true
        {
            return abandonDelivery(.keyRotated)
        }
        let options = raft.options
        let appends = snapshots.delivery.log?.add(entries, options) ?? []
        let (storage, path) = (snapshotStorage, snapshotStorage.logPath(group, id: id))
        // The snapshots' own thread may be busy for minutes.
        storage.writer.submit {
            SnapshotResult { () throws(SnapshotError) in try storage.append(appends, to: path) }
        } then: { [self] result in
            onLoop { $0.kept(result, behind: id) }
        }
    }

    private func kept(_ result: SnapshotResult<[SnapshotLog.Batch]>, behind id: UInt64) {
        guard snapshots.delivery.log?.id == id else { return }
        switch result {
        case .failure(let error): return fail(error)
        case .success(let batches): snapshots.delivery.log?.batches += batches
        }
        guard case .made(let descriptor) = snapshots.delivery.state,
            let log = snapshots.delivery.log
        else { return }
        let moment = node.moment()
        let matches = snapshots.delivery.recipients.keys.map {
            raft.standing(of: $0, moment)?.match
        }
        let furthest = max(descriptor.position.index, matches.compactMap { $0 }.max() ?? 0)
        let backlog = log.byteCount - (log.batches(after: furthest).first?.offset ?? log.byteCount)
        if UInt64(backlog) > max(descriptor.byteCount, Self.backlogByteCountMin) {
            abandonDelivery(.outrun)
        }
    }

    private func sendLog(to peer: MemberID, after match: LogIndex) {
        if let window = snapshots.delivery.recipients[peer]?.window, match < window.through,
            loop.now < window.until
        {
            return
        }
        guard let id = snapshots.delivery.log?.id,
            let rest = snapshots.delivery.log?.batches(after: match), let start = rest.first?.offset
        else { return }
        let batches = Array(rest.prefix { $0.offset - start < Self.windowByteCountMax })
        let through = batches[batches.count - 1].lastIndex
        snapshots.delivery.recipients[peer]?.window = (through, loop.now + Self.windowTimeout)
        snapshots.delivery.recipients[peer]?.entryCount += through - match
        let (storage, path) = (snapshotStorage, snapshotStorage.logPath(group, id: id))
        storage.writer.submit {
            storage.read(batches, after: match, from: path)
        } then: { [self] appends in
            onLoop { host in
                guard host.snapshots.delivery.log?.id == id else { return }
                guard let appends else { return host.abandonDelivery(.flawed("its log")) }
                for append in appends {
                    host.raft.sendCompacted(append, to: peer, &host.directives)
                }
                host.perform()
            }
        }
    }

    func removeFile(_ path: String) {
        let storage = snapshotStorage
        storage.worker.submit {
            Result { () throws(FileError) in try storage.remove(path) }
        } then: { [self] result in
            if case .failure(let error) = result { onLoop { $0.halt.halt("snapshot: \(error)") } }
        }
    }
}

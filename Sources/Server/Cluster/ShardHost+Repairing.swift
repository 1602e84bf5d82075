import Environment
import Primitives
import Raft
import StateStore

// Repairs a stored state of which a row cannot be read, which is damage of this node's disk. The
// log is whole and goes on. Another member's state replaces this one; meanwhile nothing is applied
// or read.
//
//   a row does not open ──▶ reads wait, the leadership goes ──▶ copy of a peer ──▶ checked, stored
//         └── no peer has the shard: the process ends          ──▶ the log is applied from there on

extension ShardHost {
    /// The pause between two attempts.
    private static let repairPause = Duration.milliseconds(500)
    /// The longest wait for an answer, or for a connection to return. A peer that needs longer to
    /// make its copy goes on, and offers it at a later attempt.
    private static let copyTimeout = Duration.seconds(20)
    /// The log is in memory and is not compacted during a repair. Further entries are refused,
    /// and come later or by a snapshot.
    static let repairLogByteCountMax = 1 << 30

    /// Starts a repair: a stored row cannot be read.
    func repair(_ damage: String) {
        guard !snapshots.isInstalling else { return }
        guard raft.configuration.members.contains(where: { $0 != node.seat.member }) else {
            return halt.halt(
                "\(group): \(damage), and no other node has the shard; put back a copy of the "
                    + "data folder")
        }
        node.tell(.damaged(group, what: damage))
        snapshots.isInstalling = true
        isRepairing = true
        catchUp()
        loop.spawn {
            while !isStopped, !isRepairOvertaken {
                // Requests that wait for the state here go to the next leader.
                if raft.isLeader { handOver() }
                if let member = await repairFromPeers() {
                    node.tell(.repaired(group, from: member))
                    break
                }
                await loop.sleep(for: Self.repairPause)
            }
            isRepairing = false
        }
    }

    /// The peer whose copy is the state now; nil when no peer had one.
    private func repairFromPeers() async -> MemberID? {
        let needed = appliedIndex
        for member in raft.configuration.members where node.connected.contains(member) {
            guard let offer = await ask(.begin(group, index: needed), member),
                let copy = try? StateCopy(encoded: offer), copy.position.index >= needed,
                let generation = await beginGeneration()
            else { continue }
            if await receive(copy, from: member, into: generation), await logReaches(copy) {
                guard await switchRows(to: generation, copy) else { return nil }
                resume(at: copy.position)
                return member
            }
            await snapshotStorage.writer.run(on: loop) { [store] in store.abandon(generation) }
        }
        return nil
    }

    private var isRepairOver: Bool { isStopped || isRepairOvertaken }

    /// The log has to reach the copy before it can go on from there.
    private func logReaches(_ copy: StateCopy) async -> Bool {
        let end = loop.now + Self.copyTimeout
        while committedIndex < copy.position.index, loop.now < end, !isRepairOver {
            await loop.sleep(for: .milliseconds(10))
        }
        return !isRepairOver && committedIndex >= copy.position.index
            && copy.position.index >= raft.firstIndex - 1
    }

    /// Repeats a request across broken connections; nil when the peer refuses or stays silent.
    private func ask(_ request: StateCopyRequest, _ member: MemberID) async -> [UInt8]? {
        let end = loop.now + Self.copyTimeout
        while loop.now < end, !isRepairOver {
            switch await node.ask(member, of: ClusterNode.copyGroup, request.encoded, deadline: end)
            {
            case .answer(let bytes): return bytes
            case .moved: return nil
            case .overloaded, .lost, .unreachable:
                // Another peer may have a copy at once.
                if case .begin = request { return nil }
                await loop.sleep(for: Self.repairPause)
            }
        }
        return nil
    }

    /// Writes the copy's rows beside the old ones; true when they are all there, and sound.
    private func receive(
        _ copy: StateCopy, from member: MemberID, into generation: StateGeneration
    ) async -> Bool {
        var reader = SnapshotReader(SnapshotHeader(group: group, position: copy.position))
        defer { snapshots.receptionProgress = nil }
        do throws(SnapshotAbandonment) {
            while UInt64(reader.byteCount) < copy.byteCount {
                let offset = UInt64(reader.byteCount)
                guard let piece = await ask(.read(group, id: copy.id, offset: offset), member),
                    !piece.isEmpty
                else { throw isRepairOvertaken ? .replaced : .peerAway }
                let (next, blocks) = try await verify(piece, reader)
                let isWritten = await write(
                    blocks, to: generation, after: reader.byteCount, of: copy.byteCount,
                    isWanted: { !$0.isRepairOver })
                guard isWritten else { throw .replaced }
                reader = next
            }
            do throws(SnapshotFlaw) {
                try reader.finish(byteCount: copy.byteCount, checksum: copy.checksum)
            } catch {
                throw .flawed("\(error)")
            }
            return true
        } catch {
            if !isStopped { tell(.abandoned(error, byteCount: UInt64(reader.byteCount))) }
            return false
        }
    }

    private func switchRows(to generation: StateGeneration, _ copy: StateCopy) async -> Bool {
        let configuration = raft.configuration(at: copy.position.index)
        let applied = AppliedState(
            group: group, index: copy.position.index, term: copy.position.term)
        let store = store
        let switched: Void? = await write { () throws(SnapshotError) in
            try SnapshotStorage.inStore { () throws(StateStoreError) in
                try store.replace(generation, applied, configuration: configuration.encoded)
            }
        }
        guard switched != nil else { return false }
        storedConfiguration = configuration
        return true
    }

    /// Applies the log again from the end of the copy.
    private func resume(at position: LogPosition) {
        table.clear()
        comparison.restart(after: position.index)
        appliedIndex = position.index
        appliedTerm = position.term
        snapshots.installedIndex = position.index
        snapshots.generation += 1
        // An installation that waits for this repair owns the state from here on.
        snapshots.isInstalling = isRepairOvertaken
        configurationBeingStored = nil
        raft.onApplied(through: position.index, node.moment(), &directives)
        applyCommitted()
        finishReads()
        perform()
        wakeWaiters()
        noteChange()
        observer?.shardApplied(group)
    }

    // MARK: Copies for peers

    /// The time that a copy is kept after the last request: an asker tries each of its peers.
    private static let copyLife = Duration.seconds(180)

    package nonisolated func answerCopy(_ request: [UInt8]) async -> [UInt8]? {
        guard let request = try? StateCopyRequest(encoded: request) else { return nil }
        return await answer(request)
    }

    private func answer(_ request: StateCopyRequest) async -> [UInt8]? {
        let (storage, store, group) = (snapshotStorage, store, group)
        switch request {
        case .begin(_, let index):
            let stored = await reader.run(on: loop) {
                (try? store.appliedState(of: group))?.index ?? 0
            }
            guard !snapshots.isInstalling, stored >= index else { return nil }
            if let served = servedCopy, let made = served.made,
                served.wasReadToEnd || made.position.index < index
            {
                dropCopy()
            }
            if servedCopy == nil { makeCopy() }
            let end = loop.now + Self.copyTimeout
            while servedCopy != nil, servedCopy?.made == nil, loop.now < end {
                await loop.sleep(for: .milliseconds(10))
            }
            servedCopy?.askedAt = loop.now
            return servedCopy?.made?.encoded
        case .read(_, let id, let offset):
            guard let made = servedCopy?.made, made.id == id, offset < made.byteCount else {
                return nil
            }
            let count = storage.pieceByteCount
            servedCopy?.askedAt = loop.now
            if made.byteCount - offset <= UInt64(count) { servedCopy?.wasReadToEnd = true }
            return await storage.worker.run(on: loop) {
                try? storage.read(storage.madePath(group, id: id), at: Int(offset), count: count)
            }
        }
    }

    private func makeCopy() {
        let served = ServedCopy(id: snapshots.nextID(), askedAt: loop.now)
        let (storage, store, group, id) = (snapshotStorage, store, group, served.id)
        servedCopy = served
        loop.spawn { [making = served.making] in
            let result = await storage.worker.run(on: loop) {
                SnapshotResult { () throws(SnapshotError) in
                    try storage.make(group, id: id, from: store, making)
                }
            }
            guard case .success(let written?) = result else {
                if case .failure(let error) = result, !isStopped {
                    let reason: SnapshotAbandonment =
                        error.missingByteCount == nil ? .flawed("\(error)") : .noRoom
                    tell(.abandoned(reason, byteCount: UInt64(making.byteCount)))
                }
                return dropCopy()
            }
            servedCopy?.askedAt = loop.now
            servedCopy?.made = StateCopy(
                id: id, position: written.position, byteCount: UInt64(written.byteCount),
                checksum: written.checksum)
            while let served = servedCopy, served.id == id {
                guard loop.now < served.askedAt + Self.copyLife else { return dropCopy() }
                await loop.sleep(for: served.askedAt + Self.copyLife - loop.now)
            }
        }
    }

    private func dropCopy() {
        guard let served = servedCopy.take() else { return }
        removeFile(snapshotStorage.madePath(group, id: served.id))
    }
}

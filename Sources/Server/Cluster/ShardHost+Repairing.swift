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
    private static let copyChunkByteCount = 256 << 10
    private static let copyTimeout = Duration.seconds(20)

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
        _ = Task {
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
            guard let copy = await receiveCopy(from: member, needed) else { continue }
            // The log has to reach the copy before it can go on from there.
            let end = loop.now + Self.copyTimeout
            while committedIndex < copy.position.index, loop.now < end, !isRepairOvertaken {
                await loop.sleep(for: .milliseconds(10))
            }
            guard !isStopped, !isRepairOvertaken, committedIndex >= copy.position.index,
                copy.position.index >= raft.firstIndex - 1,
                let blocks = await checkCopy(copy)
            else { continue }
            guard await storeCopy(copy, blocks) else { return nil }
            resume(at: copy.position)
            return member
        }
        return nil
    }

    private func ask(_ request: StateCopyRequest, _ member: MemberID) async -> [UInt8]? {
        let outcome = await node.ask(
            member, of: ClusterNode.copyGroup, request.encoded,
            deadline: loop.now + Self.copyTimeout)
        if case .answer(let bytes) = outcome { return bytes }
        return nil
    }

    private func receiveCopy(from member: MemberID, _ needed: LogIndex) async -> StateCopy? {
        guard let offer = await ask(.begin(group, index: needed), member),
            let copy = try? StateCopy(encoded: offer), copy.position.index >= needed,
            copy.byteCount <= UInt64(SnapshotFormat.fileByteCountMax)
        else { return nil }
        var offset = 0
        while offset < Int(copy.byteCount) {
            let request = StateCopyRequest.read(group, id: copy.id, offset: UInt64(offset))
            guard let bytes = await ask(request, member), !bytes.isEmpty, !isRepairOvertaken
            else { return nil }
            let (storage, group, start) = (snapshotStorage, group, offset)
            let result = await storage.worker.run(on: loop) {
                Result { () throws(FileError) in
                    try storage.receive(bytes, at: start, for: group, isCopy: true)
                }
            }
            guard case .success = result else { return nil }
            offset += bytes.count
        }
        return copy
    }

    private func checkCopy(_ copy: StateCopy) async -> SnapshotReader? {
        let (storage, group, isSound) = (snapshotStorage, group, table.soundness)
        return await storage.worker.run(on: loop) { storage.checkCopy(copy, of: group, isSound()) }
    }

    private func storeCopy(_ copy: StateCopy, _ blocks: SnapshotReader) async -> Bool {
        let configuration = raft.configuration(at: copy.position.index)
        let applied = AppliedState(
            group: group, index: copy.position.index, term: copy.position.term)
        guard let generation = await writeRows(of: blocks) else { return false }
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
        snapshots.isInstalling = false
        configurationBeingStored = nil
        removeFile(snapshotStorage.copyPath(group))
        raft.onApplied(through: position.index, node.moment(), &directives)
        applyCommitted()
        finishReads()
        perform()
        wakeWaiters()
        noteChange()
        observer?.shardApplied(group)
    }

    // MARK: Copies for peers

    /// As many as the other members of a group may need at a time.
    private static let copyCountMax = 4
    /// Above the time of a transfer.
    private static let copyLife = Duration.seconds(900)

    package nonisolated func answerCopy(_ request: [UInt8]) async -> [UInt8]? {
        guard let request = try? StateCopyRequest(encoded: request) else { return nil }
        return await answer(request)
    }

    private func answer(_ request: StateCopyRequest) async -> [UInt8]? {
        let (storage, store, group) = (snapshotStorage, store, group)
        switch request {
        case .begin(_, let index):
            guard !snapshots.isInstalling, copies.count < Self.copyCountMax else { return nil }
            let stored = await reader.run(on: loop) {
                (try? store.appliedState(of: group))?.index ?? 0
            }
            guard stored >= index else { return nil }
            let id = snapshots.nextID()
            copies.insert(id)
            let result = await storage.worker.run(on: loop) {
                SnapshotResult { () throws(SnapshotError) in
                    try storage.make(group, id: id, from: store)
                }
            }
            guard case .success(let written?) = result else {
                drop(copy: id)
                return nil
            }
            loop.schedule(after: Self.copyLife) { [self] in onLoop { $0.drop(copy: id) } }
            return StateCopy(
                id: id, position: written.position, byteCount: UInt64(written.byteCount),
                checksum: written.checksum
            ).encoded
        case .read(_, let id, let offset):
            guard copies.contains(id), let start = Int(exactly: offset) else { return nil }
            return await storage.worker.run(on: loop) {
                try? storage.read(
                    storage.madePath(group, id: id), at: start, count: Self.copyChunkByteCount)
            }
        }
    }

    private func drop(copy id: UInt64) {
        guard copies.remove(id) != nil else { return }
        removeFile(snapshotStorage.madePath(group, id: id))
    }
}

extension SnapshotStorage {
    /// The received copy, if it is complete and every row can be read.
    fileprivate func checkCopy(
        _ copy: StateCopy, of group: GroupID, _ isSound: (AggregateRow) -> Bool
    ) -> SnapshotReader? {
        guard let file = try? fileSystem.open(copyPath(group), create: false) else { return nil }
        return try? SnapshotReader.check(
            file, group: group, position: copy.position, byteCount: copy.byteCount,
            checksum: copy.checksum, isSound)
    }
}

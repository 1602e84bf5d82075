import Environment
import Journal
import Primitives
import Raft
import StateStore

// Installs a received snapshot, as the state and the start of the log.
//
//   rows beside the old ones ─▶ checked ─▶ switched ─▶ synced ─▶ journal's mark ─▶ memory
//                                  └─ not what was promised: rejected
//
// A crash before the switch leaves the old state, and rows that do not count. One between the
// switch and the mark leaves a state ahead of the journal: the store records that it came by a
// snapshot, and the next start syncs it and writes the mark (`NodeStart`). The mark removes the old
// log, which contradicts the snapshot, so it must not be written before the state is.

extension ShardHost {
    func install(_ descriptor: SnapshotDescriptor) async {
        guard let reception = snapshots.reception, reception.descriptor == descriptor else {
            return reject(descriptor)
        }
        do throws(SnapshotFlaw) {
            try reception.reader.finish(
                byteCount: descriptor.byteCount, checksum: descriptor.checksum)
        } catch {
            await dropReception(.flawed("\(error)"))
            return reject(descriptor)
        }
        snapshots.isInstalling = true
        catchUp()
        // The snapshot replaces the state that was being repaired.
        isRepairOvertaken = true
        while isRepairing { await loop.sleep(for: .milliseconds(10)) }
        isRepairOvertaken = false
        // The snapshot's term has to be on disk before the state refers to it.
        await loop.suspend { (resumption: Resumption<Void>) in
            journal.append(group, entries: [], hardState: nil) { resumption.resume() }
        }
        guard await switchRows(to: reception.generation, descriptor) else { return }
        removeFile(snapshotStorage.path(reception.marker))
        let position = descriptor.position
        await loop.suspend { (resumption: Resumption<Void>) in
            journal.compact(
                group, upTo: position.index, term: position.term, discardingSuffix: true
            ) { resumption.resume() }
        }
        begin(at: descriptor)
    }

    /// False when the process is stopping.
    private func switchRows(
        to generation: StateGeneration, _ descriptor: SnapshotDescriptor
    ) async -> Bool {
        let store = store
        let installed = InstalledState(
            applied: AppliedState(
                group: group, index: descriptor.position.index, term: descriptor.position.term),
            context: descriptor.configuration.encoded)
        let switched: Void? = await write { () throws(SnapshotError) in
            try SnapshotStorage.inStore { () throws(StateStoreError) in
                try store.install(generation, installed)
            }
        }
        guard switched != nil else { return false }
        return await synchronize()
    }

    /// Makes the store durable; false when the process is stopping.
    package func synchronize() async -> Bool {
        let store = store
        while true {
            let synced = await write { () throws(SnapshotError) -> [GroupID: LogIndex]? in
                do throws(StateStoreError) {
                    return try store.checkpoint()
                } catch {
                    // A long read blocks this one; it will end.
                    if case .busy = error { return nil }
                    throw .store(error)
                }
            }
            guard let synced else { return false }
            guard let covered = synced else {
                await loop.sleep(for: StateWriter.fullPause)
                continue
            }
            snapshotStorage.synchronized?(covered)
            return true
        }
    }

    /// Runs a piece of work on the writing thread, and retries while the disk is full; nil when it
    /// failed, which stops the process.
    func write<Value: Sendable>(
        _ work: @escaping @Sendable () throws(SnapshotError) -> Value
    ) async -> Value? {
        while true {
            let result = await snapshotStorage.writer.run(on: loop) { SnapshotResult(work) }
            switch result {
            case .success(let value): return value
            case .failure(.store(.full)):
                await loop.sleep(for: StateWriter.fullPause)
            case .failure(let error):
                halt.halt("snapshot: \(error)")
                return nil
            }
        }
    }

    // MARK: The end

    private func reject(_ descriptor: SnapshotDescriptor) {
        raft.onSnapshotRejected(id: descriptor.id, &directives)
        perform()
    }

    /// The snapshot is on disk: restarts memory from it. A follower has no proposals.
    private func begin(at descriptor: SnapshotDescriptor) {
        let position = descriptor.position
        table.clear()
        comparison.restart(after: position.index)
        appliedIndex = position.index
        appliedTerm = position.term
        committedIndex = max(committedIndex, position.index)
        compactedIndex = position.index
        snapshots.installedIndex = position.index
        snapshots.generation += 1
        snapshots.reception = nil
        snapshots.isInstalling = false
        configurationBeingStored = nil
        snapshots.noteInstalled()
        tell(.installed(byteCount: descriptor.byteCount))
        raft.onSnapshotInstalled(id: descriptor.id, node.moment(), &directives)
        storedConfiguration = descriptor.configuration
        finishReads()
        perform()
        wakeWaiters()
        noteChange()
        observer?.shardApplied(group)
    }

    func wakeWaiters() {
        let waiters = snapshots.waiters
        snapshots.waiters = []
        for waiter in waiters { waiter.resume() }
    }

    /// Reads the store in one state: repeats `body` if the state was replaced meanwhile.
    func readStored<Value>(_ body: () async -> Value) async -> Value {
        while true {
            while snapshots.isInstalling {
                await loop.suspend { snapshots.waiters.append($0) }
            }
            let generation = snapshots.generation
            let value = await body()
            if !snapshots.isInstalling, snapshots.generation == generation { return value }
        }
    }
}

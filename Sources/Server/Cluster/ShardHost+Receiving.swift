import Environment
import Primitives
import Raft
import StateStore

// Receives a snapshot. Each piece is verified, and its rows are written beside the shard's own, so
// neither memory nor a file ever holds the whole.
//
//   piece ─▶ verified ─▶ room? ─▶ rows ─▶ bookmark ─▶ acknowledged ─▶ … ─▶ `install`
//               └─ flawed: discarded, and received again

extension ShardHost {
    /// Continues the reception that the start has found.
    func resumeReception() {
        guard let reception = snapshots.reception else { return }
        let count = reception.reader.byteCount
        raft.resumeSnapshot(reception.descriptor, storedByteCount: UInt64(count))
        noteReceived(count, of: reception.descriptor.byteCount)
        watch(reception)
    }

    func storeSnapshot(id: UInt64, offset: UInt64, bytes: [UInt8]) {
        guard let descriptor = raft.incomingSnapshot, descriptor.id == id else { return }
        enqueue(.store(descriptor, offset: offset, bytes: bytes))
    }

    func installSnapshot(_ descriptor: SnapshotDescriptor) { enqueue(.install(descriptor)) }

    func discardSnapshot() {
        let end = snapshots.reception?.descriptor.position.index ?? .max
        let reason: SnapshotAbandonment =
            if raft.incomingSnapshot != nil { .replaced } else if raft.lastIndex >= end {
                .notNeeded
            } else { .leaderChanged }
        enqueue(.discard(reason))
    }

    private func abandonReception(_ reason: SnapshotAbandonment) {
        raft.abandonSnapshot()
        enqueue(.discard(reason))
    }

    private func enqueue(_ step: SnapshotShelf.Step) {
        snapshots.steps.append(step)
        guard snapshots.steps.count == 1 else { return }
        loop.spawn {
            while let step = snapshots.steps.first {
                switch step {
                case .store(let descriptor, let offset, let bytes):
                    await store(bytes, at: offset, of: descriptor)
                case .discard(let reason): await dropReception(reason)
                case .install(let descriptor): await install(descriptor)
                }
                snapshots.steps.removeFirst()
            }
        }
    }

    /// Ends a reception that the log has overtaken, or that its leader no longer offers.
    private func watch(_ reception: SnapshotReception) {
        let (marker, descriptor) = (reception.marker, reception.descriptor)
        snapshots.offeredAt = loop.now
        loop.spawn {
            while !isStopped, snapshots.reception?.marker == marker {
                if raft.incomingSnapshot == descriptor {
                    if raft.commitIndex >= descriptor.position.index {
                        abandonReception(.notNeeded)
                    } else if loop.now - snapshots.offeredAt > Self.snapshotAwayMax {
                        abandonReception(.peerAway)
                    }
                }
                await loop.sleep(for: .seconds(1))
            }
        }
    }

    private func store(
        _ piece: [UInt8], at offset: UInt64, of descriptor: SnapshotDescriptor
    ) async {
        if snapshots.reception == nil {
            guard let generation = await beginGeneration() else { return }
            let begun = SnapshotReception(descriptor, generation, nonce: snapshots.nextID())
            snapshots.reception = begun
            watch(begun)
        }
        guard let before = snapshots.reception, !snapshots.isDiscarding else { return }
        precondition(
            before.descriptor == descriptor && UInt64(before.reader.byteCount) == offset,
            "\(group): a piece at \(offset) behind \(before.reader.byteCount) bytes")
        if before.isResuming { tell(.resumed(byteCount: offset, of: descriptor.byteCount)) }
        var after = before
        let blocks: [[AggregateRow]]
        do throws(SnapshotAbandonment) {
            (after.reader, blocks) = try await verify(piece, before.reader)
        } catch {
            if !snapshots.isDiscarding { abandonReception(error) }
            return
        }
        after.isResuming = false
        // A bookmark at the end would leave no piece whose arrival starts the installation.
        let isLast = UInt64(after.reader.byteCount) == descriptor.byteCount
        let isWritten = await write(
            blocks, to: before.generation, after: before.reader.byteCount, of: descriptor.byteCount,
            bookmark: isLast ? nil : after,
            isWanted: { !$0.isStopped && !$0.snapshots.isDiscarding })
        guard isWritten, !snapshots.isDiscarding else { return }
        snapshots.reception = after
        noteReceived(after.reader.byteCount, of: descriptor.byteCount)
        raft.onSnapshotStored(id: descriptor.id, byteCount: UInt64(piece.count), &directives)
        perform()
    }

    func dropReception(_ reason: SnapshotAbandonment) async {
        guard let reception = snapshots.reception else { return }
        snapshots.reception = nil
        tell(.abandoned(reason, byteCount: UInt64(reception.reader.byteCount)))
        let store = store
        _ = await write { () throws(SnapshotError) in try reception.discard(in: store) }
        removeFile(snapshotStorage.path(reception.marker))
    }

    // MARK: Shared with repairs

    /// Nil when the process is stopping.
    func beginGeneration() async -> StateGeneration? {
        let (store, group) = (store, group)
        return await write { () throws(SnapshotError) in
            try SnapshotStorage.inStore { () throws(StateStoreError) in
                try store.beginGeneration(of: group)
            }
        }
    }

    /// The reader behind a piece, and the blocks that the piece completes.
    func verify(
        _ piece: [UInt8], _ reader: SnapshotReader
    ) async throws(SnapshotAbandonment) -> (SnapshotReader, [[AggregateRow]]) {
        let soundness = table.soundness
        let result: Result<(SnapshotReader, [[AggregateRow]]), SnapshotAbandonment> =
            await snapshotStorage.worker.run(on: loop) {
                var reader = reader
                do throws(SnapshotFlaw) {
                    let blocks = try reader.take(piece, soundness())
                    return .success((reader, blocks))
                } catch {
                    return .failure(.flawed("\(error)"))
                }
            }
        return try result.get()
    }

    /// Writes a piece's rows once the disk has room for the rest of the snapshot; false when they
    /// are not wanted any more.
    func write(
        _ blocks: [[AggregateRow]], to generation: StateGeneration, after stored: Int,
        of total: UInt64, bookmark: SnapshotReception? = nil,
        isWanted: (isolated ShardHost) -> Bool
    ) async -> Bool {
        let (storage, store, size) = (snapshotStorage, store, Int(clamping: total))
        if snapshots.restsUntil > loop.now {
            await loop.sleep(for: snapshots.restsUntil - loop.now)
        }
        var isTold = false
        while isWanted(self) {
            let begun = loop.now
            let result = await storage.writer.run(on: loop) {
                SnapshotResult { () throws(SnapshotError) in
                    try storage.requireRoom(in: store, for: size - stored, of: size)
                    try SnapshotStorage.inStore { () throws(StateStoreError) in
                        for rows in blocks { try store.write(rows, to: generation) }
                    }
                    try bookmark?.save(in: store, storage)
                    try SnapshotStorage.inStore { () throws(StateStoreError) in
                        try store.writeBack()
                    }
                }
            }
            guard case .failure(let error) = result else {
                noteReceived(stored, of: total)
                // Leaves the disk to the journal half of the time.
                if stored > SnapshotFormat.unpacedByteCount {
                    snapshots.restsUntil = loop.now + min(loop.now - begun, .seconds(1))
                }
                return true
            }
            guard let missing = error.missingByteCount else {
                halt.halt("snapshot: \(error)")
                return false
            }
            if !isTold { tell(.lacksRoom(missingByteCount: missing)) }
            isTold = true
            noteReceived(stored, of: total, missing: missing)
            await loop.sleep(for: StateWriter.fullPause)
        }
        return false
    }

    private func noteReceived(_ count: Int, of total: UInt64, missing: Int = 0) {
        snapshots.receptionProgress = SnapshotProgress(
            recipient: nil, phase: .receiving, byteCount: UInt64(count), totalByteCount: total,
            missingByteCount: missing)
    }
}

extension SnapshotStorage {
    /// The same for rows, which fill the store's free pages first.
    fileprivate func requireRoom(
        in store: StateStore, for rest: Int, of total: Int
    ) throws(SnapshotError) {
        guard fileSystem.missingByteCount(at: directory, for: rest, of: total) > 0 else { return }
        let free = try Self.inStore { () throws(StateStoreError) in try store.freeByteCount() }
        try requireRoom(for: rest - free, of: total)
    }
}

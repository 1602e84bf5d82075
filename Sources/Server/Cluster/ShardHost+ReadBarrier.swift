import Environment
import Primitives
import Raft

// Linearizable reads: a read waits until the leader has confirmed the commit index, and until that
// is applied here.

extension ShardHost {
    /// A read whose index is not applied yet.
    struct ConfirmedRead {
        let id: UInt64
        let index: LogIndex
        let resumption: Resumption<Bool>
    }

    /// Returns once memory has everything that was committed anywhere before the call; false when
    /// that could not be confirmed.
    public func readBarrier() async -> Bool {
        guard !isClosed else { return false }
        lastReadID += 1
        let id = lastReadID
        return await loop.suspend { resumption in
            unconfirmedReads[id] = resumption
            raft.read(id: id, node.moment(), &directives)
            perform()
            // A message may be lost, or the replica may lag: the caller retries.
            let isOpen =
                unconfirmedReads[id] != nil || confirmedReads.contains { $0.id == id }
            guard isOpen else { return }
            loop.schedule(after: raft.options.electionTimeout) { [self] in
                onLoop { $0.forgetRead(id) }
            }
        }
    }

    private func forgetRead(_ id: UInt64) {
        raft.forgetRead(id: id)
        if let place = confirmedReads.firstIndex(where: { $0.id == id }) {
            confirmedReads.remove(at: place).resumption.resume(returning: false)
        }
        unconfirmedReads.removeValue(forKey: id)?.resume(returning: false)
    }

    func confirmRead(_ id: UInt64, at index: LogIndex) {
        guard let resumption = unconfirmedReads.removeValue(forKey: id) else { return }
        if appliedIndex >= index { return resumption.resume(returning: true) }
        confirmedReads.append(ConfirmedRead(id: id, index: index, resumption: resumption))
    }

    /// Completes the reads whose index is applied.
    func finishReads() {
        guard confirmedReads.contains(where: { $0.index <= appliedIndex }) else { return }
        let ready = confirmedReads.filter { $0.index <= appliedIndex }
        confirmedReads.removeAll { $0.index <= appliedIndex }
        for read in ready { read.resumption.resume(returning: true) }
    }
}

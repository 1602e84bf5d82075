import Synchronization

/// Bounds the files that a node holds in memory: about 250 MB with their copies.
final class UploadSlots: Sendable {
    private let freeCount = Mutex(16)

    func take() -> Bool {
        freeCount.withLock { count in
            guard count > 0 else { return false }
            count -= 1
            return true
        }
    }

    func release() { freeCount.withLock { $0 += 1 } }
}

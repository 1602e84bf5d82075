/// The faults of a disk from now on, beside the loss of unsynced data.
public struct DiskFaults: Hashable, Sendable {
    /// The number of the next syncs that fail with EIO; their data is lost.
    public var failingSynchronizationCount = 0
    /// The next so many writes are reported as done and change nothing: the medium lies.
    public var lostWriteCount = 0
    /// The offset of the next write from its intended place, in the same file, whose old content
    /// stays.
    public var misdirection: Int?
    /// While true, nothing grows and nothing is made: ENOSPC.
    public var isFull = false
    /// The capacity for all files; nil for a disk that is never full by itself.
    public var capacityByteCount: Int?

    public init() {}

    /// Where a write goes; nil when it goes nowhere. Uses up the faults that it meets.
    mutating func place(ofWriteAt offset: Int) -> Int? {
        if lostWriteCount > 0 {
            lostWriteCount -= 1
            return nil
        }
        guard let misdirection else { return offset }
        self.misdirection = nil
        return max(0, offset + misdirection)
    }
}

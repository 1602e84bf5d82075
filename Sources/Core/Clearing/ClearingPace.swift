public import Primitives

/// Spreads a file's lines over time, so that payments hardly wait behind them.
public struct ClearingPace: Sendable {
    /// A million lines in little more than eight minutes.
    private static let lineInterval = Duration.microseconds(500)
    /// Time without lines that is made up for: a small file never waits.
    private static let creditMax = Duration.seconds(1)

    private var credit = creditMax
    private var last: MonotonicInstant

    public init(at now: MonotonicInstant) { last = now }

    /// Small while that keeps the pace; commits between regions need full batches.
    public var batchSize: Int { credit < Self.creditMax / 2 ? 16 : ClearingBatch.entryCountMax }

    /// The pause behind a batch.
    public mutating func pause(after lineCount: Int, at now: MonotonicInstant) -> Duration {
        credit = min(Self.creditMax, credit + (now - last)) - Self.lineInterval * lineCount
        last = now
        return max(.zero, .zero - credit)
    }
}

public import Primitives

/// Admits a repeated log line once an interval, and counts the others.
///
/// An unreachable peer is dialled every second, and should not fill the log.
public struct LogThrottle<Key: Hashable & Sendable>: Sendable {
    private struct Past: Sendable {
        var toldAt: MonotonicInstant
        var heldBackCount: Int
        var toldCount = 1
    }

    private let interval: Duration
    private let burst: Int
    private var past: [Key: Past] = [:]

    /// - Precondition: there are few keys: they are kept for ever.
    /// - Parameter burst: the lines of a key within one interval.
    public init(interval: Duration, burst: Int = 1) {
        self.burst = burst
        self.interval = interval
    }

    /// The number of suppressed lines since the last admitted one; nil when this one is suppressed
    /// too.
    public mutating func admit(_ key: Key, at now: MonotonicInstant) -> Int? {
        if let found = past[key], now - found.toldAt < interval {
            guard found.toldCount >= burst else {
                past[key]!.toldCount += 1
                return 0
            }
            past[key]!.heldBackCount += 1
            return nil
        }
        let count = past[key]?.heldBackCount ?? 0
        past[key] = Past(toldAt: now, heldBackCount: 0)
        return count
    }
}

package import Primitives

/// Counts events by what they have in common, within periods that begin with the first of them.
package struct PeriodCounter<Key: Hashable & Sendable>: Sendable {
    private var counts: [Key: (count: Int, since: MonotonicInstant)] = [:]
    private let period: Duration
    private var nextSweep = MonotonicInstant(nanoseconds: .min)

    /// About 2 MiB. An attacker with more cards or addresses is not stopped by counting them.
    private static var keyCountMax: Int { 20_000 }

    package init(period: Duration) {
        self.period = period
    }

    /// True until the first event.
    package private(set) var isEmpty = true

    @_specialize(where Key == Int)
    @_specialize(where Key == String)
    package func count(of key: Key, at now: MonotonicInstant) -> Int {
        guard let (count, since) = counts[key], now - since < period else { return 0 }
        return count
    }

    @_specialize(where Key == Int)
    package mutating func add(_ key: Key, at now: MonotonicInstant) {
        if counts.count >= Self.keyCountMax, counts[key] == nil {
            // A sweep visits every key: a flood of new ones must not cause one each.
            guard now >= nextSweep else { return }
            nextSweep = now + .seconds(1)
            let period = period
            counts = counts.filter { now - $0.value.since < period }
            guard counts.count < Self.keyCountMax else { return }
        }
        isEmpty = false
        let known = counts[key].flatMap { now - $0.since < period ? $0 : nil }
        counts[key] = ((known?.count ?? 0) + 1, known?.since ?? now)
    }

    /// Takes back one event that was counted.
    package mutating func subtract(_ key: Key) {
        if let count = counts[key]?.count, count > 0 { counts[key]?.count = count - 1 }
    }
}

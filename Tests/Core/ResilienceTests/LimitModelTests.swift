import Primitives
import Resilience
import Testing

/// The model keeps every call and retry in a list.
@Suite("A retry budget against a naive model")
struct LimitModelTests {
    @Test("a retry budget counts the calls and retries of ten seconds", .tags(.long))
    func retryBudget() {
        var (granted, refused) = (0, 0)
        runStrings("retry budget", count: 200_000) { seed, random in
            let percent = Int.random(in: 0...20, using: &random)
            let minimum = Int.random(in: 0...1, using: &random)
            var now = Int64.random(in: -5_000_000_000...5_000_000_000, using: &random)
            var budget = RetryBudget(
                percent: percent, minimumPerSecond: minimum,
                at: MonotonicInstant(nanoseconds: now))!
            var (calls, retries): ([Int64], [Int64]) = ([], [])
            let count = Int.random(in: 20...60, using: &random)
            for event in 0..<count {
                let isFar = random.chance(1, in: 10)
                now += Int64.random(in: 0...(isFar ? 6_000_000_000 : 300_000_000), using: &random)
                let instant = MonotonicInstant(nanoseconds: now)
                let second = { (at: Int64) in (Double(at) / 1e9).rounded(.down) }
                if random.chance(3, in: 5) {
                    budget.recordCall(at: instant)
                    calls.append(now)
                    continue
                }
                let recent = { (list: [Int64]) in list.count { second(now) - second($0) < 10 } }
                let left = minimum * 10 + recent(calls) * percent / 100 - recent(retries)
                try require(
                    budget.available(at: instant), is: max(0, left), "available", seed: seed,
                    event: event)
                try require(
                    budget.take(at: instant), is: left > 0, "take", seed: seed, event: event)
                if left > 0 { retries.append(now) }
                (granted, refused) = (granted + (left > 0 ? 1 : 0), refused + (left > 0 ? 0 : 1))
            }
            return count
        }
        #expect(granted > 100_000 && refused > 100_000)
    }
}

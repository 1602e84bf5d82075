import Primitives
import Resilience
import Testing

@Suite("The rate limit of an account")
struct RateLimitTests {
    private let start = MonotonicInstant(milliseconds: 0)

    /// The wait of a call that has five seconds, in milliseconds.
    private func book(_ limit: inout RateLimit, urgent: Bool = false, at milliseconds: Int = 0)
        -> Int?
    {
        let now = start + .milliseconds(milliseconds)
        return limit.book(isUrgent: urgent, at: now, by: now + .seconds(5))
            .map { Int($0.wholeMilliseconds) }
    }

    @Test("other work that fills the limit leaves room for a payment")
    func otherWork() {
        var pace = AccountPace(rate: 100, endpointRate: 25, at: start)
        let waits = ([String?](repeating: "shop", count: 1000) + [nil]).map {
            pace.book(endpoint: nil, work: $0, isUrgent: false, at: start, by: start + .seconds(5))
        }
        #expect(waits[999] == nil && waits[1000] != nil)
    }

    @Test("lets a second's calls through, paces the next, and refuses what would be late")
    func paces() {
        var limit = RateLimit(perSecond: 100, at: start)
        let waits = (0..<1000).compactMap { _ in book(&limit) }
        #expect(waits.count { $0 == 0 } == 80)
        #expect(waits.count == 80 + 199 && waits == waits.sorted())
        // The reserve is untouched.
        #expect((0..<21).map { _ in book(&limit, urgent: true) }.count { $0 == 0 } == 20)
    }

    @Test("keeps its rate under overload, and serves every urgent call", arguments: [1, 25, 100])
    func overload(perSecond: Int) {
        var limit = RateLimit(perSecond: perSecond, at: start)
        var sent: [Int] = []
        for time in 0..<60_000 {
            if let wait = book(&limit, at: time) { sent.append(time + wait) }
            guard time % (2000 / perSecond) == 0 else { continue }
            let wait = book(&limit, urgent: true, at: time)
            #expect(wait != nil)
            sent.append(time + (wait ?? 0))
        }
        let count = sent.count { (10_000..<50_000).contains($0) }
        #expect(abs(count - 40 * perSecond) <= 2)
    }

    @Test("pauses longer after each 429, and never too long for a call")
    func pauses() {
        var limit = RateLimit(perSecond: nil, at: start)
        var (time, waits) = (0, [Int]())
        for _ in 0..<6 {
            // The second one belongs to a call from before the pause.
            for _ in 0..<2 { limit.limited(at: start + .milliseconds(time)) }
            waits.append(book(&limit, at: time) ?? -1)
            time += waits[waits.count - 1]
        }
        #expect(waits == [250, 500, 1000, 2000, 2000, 2000])
        limit.passed()
        limit.limited(at: start + .milliseconds(time))
        #expect(book(&limit, urgent: true, at: time) == 250)
    }
}

import Payments
import Primitives
import Requests
import Testing

/// A leader that begins a request in each millisecond, and nodes that forward one merchant's.
private struct ForwardedFlood {
    /// The time in which a refusal reaches the node that forwarded, in milliseconds.
    private static let delay = 20

    private var admission = Admission()
    private var throttles: [Throttle?] = [nil, nil]
    private var senders: [Admission.Ticket: Int] = [:]
    private var refusals: [(node: Int, due: Int)] = []
    private var milliseconds = 0
    private let owner = MerchantMode(merchant: MerchantID("acct_0a0AAAAAAAAAAAAA0")!, isLive: true)
    var (servedCount, shedCount, throttledCount) = (0, 0, 0)

    private var now: MonotonicInstant {
        MonotonicInstant(nanoseconds: Int64(milliseconds) * 1_000_000)
    }

    /// Counts anew.
    mutating func run(seconds: Int, perNode perSecond: Int) {
        (servedCount, shedCount, throttledCount) = (0, 0, 0)
        for _ in 0..<seconds * 1000 {
            milliseconds += 1
            while let (node, due) = refusals.first, due <= milliseconds {
                refusals.removeFirst()
                var throttle = throttles[node] ?? Throttle(at: now)
                throttle.noteRefusal(at: now)
                throttles[node] = throttle
            }
            let count = perSecond * milliseconds / 1000 - perSecond * (milliseconds - 1) / 1000
            for _ in 0..<count { for node in throttles.indices { send(from: node) } }
            guard milliseconds.isMultiple(of: Admission.countPerTurn) else { continue }
            servedCount += admission.beginTurn(at: now) { _, _ in false }.count
        }
    }

    private mutating func send(from node: Int) {
        let now = now
        guard throttles[node]?.passes(at: now) ?? true else { return throttledCount += 1 }
        guard let ticket = admission.arrive(owner, .payment, isHeld: false, at: now) else {
            return servedCount += 1
        }
        senders[ticket] = node
        while let shed = admission.shed() {
            shedCount += 1
            refusals.append((senders.removeValue(forKey: shed)!, milliseconds + Self.delay))
        }
    }
}

@Suite("Throttles of forwarded requests")
struct ThrottleTests {
    private func instant(_ milliseconds: Int) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: Int64(milliseconds) * 1_000_000)
    }

    @Test("the leader stays busy, and little is forwarded in vain", arguments: [600, 1000, 4000])
    func flood(perNode: Int) {
        var flood = ForwardedFlood()
        flood.run(seconds: 4, perNode: perNode)
        flood.run(seconds: 5, perNode: perNode)
        #expect(flood.servedCount >= 4950)
        #expect(flood.shedCount < flood.servedCount / 10)
    }

    @Test("refusals end with the flood")
    func recovery() {
        var flood = ForwardedFlood()
        flood.run(seconds: 3, perNode: 2000)
        flood.run(seconds: 1, perNode: 400)
        flood.run(seconds: 1, perNode: 400)
        #expect(flood.shedCount == 0 && flood.throttledCount == 0)
    }

    @Test("nothing passes at first, and then half, evenly spaced")
    func pace() {
        var throttle = Throttle(at: instant(0))
        var passed: [Int] = []
        for time in stride(from: 0, to: 200, by: 10) where throttle.passes(at: instant(time)) {
            passed.append(time)
        }
        #expect(passed == [100, 120, 140, 160, 180])
    }

    @Test("one refusal holds a quiet merchant for one period, and the next one begins anew")
    func quiet() {
        var throttle = Throttle(at: instant(0))
        let early = throttle.passes(at: instant(99))
        #expect(!early && throttle.hasEnded(at: instant(100)))
        throttle.noteRefusal(at: instant(5000))
        let again = throttle.passes(at: instant(5001))
        #expect(!again)
    }
}

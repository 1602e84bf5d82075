import Cluster
import Primitives
import Testing

private let start = MonotonicInstant(nanoseconds: 1_000_000_000)

@Suite struct PaceMeterTests {
    private let steady = Array(repeating: 300, count: 9)
    private let lossy = [80, 280, 80, 1480, 280, 80, 80, 480, 80]

    /// - Parameter lines: each peer's round trips in milliseconds. A peer without any is silent.
    private func network(_ lines: [Int]...) -> PaceMeter.Grade {
        var meter = PaceMeter()
        let peers = [MemberID(2), MemberID(3)]
        for (peer, times) in zip(peers, lines) {
            for (round, time) in zip(UInt64(1)..., times) {
                meter.sent(round: round, to: peer, at: start)
                meter.answered(round: round, by: peer, at: start + .milliseconds(time))
            }
        }
        return meter.network(to: peers, at: start) { !lines[$0 == peers[0] ? 0 : 1].isEmpty }
    }

    private func meter(writes: [Int]) -> PaceMeter {
        var meter = PaceMeter()
        for time in writes {
            meter.beginWrite(at: start)
            meter.endWrite(at: start + .milliseconds(time))
        }
        return meter
    }

    @Test("lost packets count against a node only where it has no better majority")
    func loss() {
        #expect(network(lossy, lossy) == .bad)
        #expect(network(lossy, []) == .bad)
        #expect(network(lossy, steady) == .good)
    }

    @Test("distance, a longer route, one outage, mild loss and silence are not bad")
    func noLoss() {
        let (rerouted, cut) = (steady + [900, 900, 900, 900], steady + [9000, 300])
        #expect(network(steady, steady) == .good)
        #expect(network(rerouted, rerouted) == .fair)
        #expect(network(cut, cut) == .suspect)
        let mild = lossy.map { min($0, 680) }
        #expect(network(mild, mild) == .suspect)
        #expect(network([], []) == .suspect)
    }

    @Test("a disk is bad after four slow writes in a row, unless the node's own loop lags")
    func disk() {
        #expect(meter(writes: [9000, 5, 5, 5, 5]).disk(at: start) == .good)
        #expect(meter(writes: [400, 5, 400, 400, 400]).disk(at: start) == .suspect)
        var slow = meter(writes: [400, 400, 400, 400])
        let grades = [0, 250, 700].map { time in
            slow.look(at: start + .milliseconds(time))
            return slow.disk(at: start)
        }
        #expect(grades == [.bad, .bad, .fair])
    }
}

@Suite struct SlownessTests {
    /// Whether it is on at the end of each stretch of seconds.
    private func play(_ stretches: (Int, PaceMeter.Grade, Slowness.Majority)...) -> [Bool] {
        var (slowness, now) = (Slowness(), start)
        return stretches.map { seconds, grade, majority in
            for _ in 0..<seconds * 4 {
                now = now + PeerWatch.lookInterval
                slowness.look(grade, at: now) { majority }
            }
            return slowness.isOn
        }
    }

    @Test("it ends half a minute after the last suspicion, or when the peers need the node")
    func end() {
        #expect(
            play((2, .bad, .quick), (60, .suspect, .able), (29, .good, .quick), (2, .good, .quick))
                == [true, true, true, false])
        #expect(play((2, .bad, .quick), (11, .bad, .absent)) == [true, false])
    }

    @Test("a fault of all nodes moves nothing, although their first reports are outdated")
    func shared() {
        #expect(play((1, .bad, .quick), (60, .bad, .able)) == [false, false])
    }
}

import Cluster
import Primitives
import Testing

/// A node whose work always waits, beside a commit every five milliseconds.
private struct LoadedNode {
    var now = MonotonicInstant(nanoseconds: 0)
    var pace = WorkPace(at: MonotonicInstant(nanoseconds: 0))
    var stage = WorkPace.Stage.disk

    /// Returns the steps a second.
    ///
    /// - Parameter milliseconds: the time of a commit, by the rate of the work.
    @discardableResult
    mutating func run(seconds: Int, works: Bool = true, _ milliseconds: (Double) -> Double)
        -> Double
    {
        var count = 0
        for tick in 0..<seconds * 1000 {
            now = now + .milliseconds(1)
            if tick.isMultiple(of: 5) {
                pace.noteCaller(at: now)
                let time = milliseconds(works ? pace.limit(at: now) ?? 0 : 0)
                pace.note(.microseconds(Int(time * 1000)), of: stage, at: now)
            }
            guard works else { continue }
            let allowed = pace.allowance(at: now, isAwaited: true)
            pace.spend(allowed, at: now)
            count += allowed
        }
        return Double(count) / Double(seconds)
    }
}

@Suite struct WorkBudgetTests {
    @Test("without callers the work has no limit, unless the store lags")
    func idle() {
        var node = LoadedNode()
        node.run(seconds: 1) { _ in 2 }
        #expect(node.pace.limit(at: node.now) != nil)
        let later = node.now + WorkPace.callerAgeMax
        #expect(node.pace.limit(at: later) == nil && node.pace.delay(at: later) == .zero)
        node.pace.hold(at: later)
        #expect(node.pace.limit(at: later) == WorkPace.rateMin)
        #expect(node.pace.limit(at: later + .seconds(1)) == nil)
    }

    @Test(
        "the rate settles where commits begin to slow down, at the disk or at a follower",
        arguments: [WorkPace.Stage.disk, .follower(MemberID(2))], [150.0, 3000.0])
    func settles(stage: WorkPace.Stage, knee: Double) {
        var node = LoadedNode(stage: stage)
        let time: (Double) -> Double = { $0 < knee ? 2 : 10 }
        node.run(seconds: 2, works: false, time)
        node.run(seconds: 10, time)
        #expect((0.7 * knee...1.1 * knee).contains(node.run(seconds: 10, time)))
    }

    @Test("work that slows every commit keeps the floor")
    func floor() {
        var node = LoadedNode()
        node.run(seconds: 2, works: false) { _ in 2 }
        var milliseconds = 2.0
        let growing: (Double) -> Double = { _ in
            milliseconds *= 1.005
            return milliseconds
        }
        node.run(seconds: 4, growing)
        #expect(abs(node.run(seconds: 4, growing) - WorkPace.rateMin) < 2)
    }

    @Test("a delay that the work has not caused holds it back only for some seconds")
    func otherCause() {
        var node = LoadedNode()
        node.run(seconds: 2, works: false) { _ in 2 }
        #expect(node.run(seconds: 3) { _ in 40 } < WorkPace.firstRate / 2)
        node.run(seconds: 15) { _ in 40 }
        #expect(node.run(seconds: 1) { _ in 40 } > WorkPace.firstRate)
    }

    @Test("a far follower is not a slow one")
    func distance() {
        var node = LoadedNode(stage: .follower(MemberID(2)))
        node.run(seconds: 2, works: false) { _ in 160 }
        #expect(node.run(seconds: 3) { _ in 170 } > WorkPace.firstRate)
    }

    @Test("only work that lasts, above the floor and beside callers, is a large job")
    func largeJobs() {
        var node = LoadedNode()
        node.run(seconds: 2, works: false) { _ in 2 }
        node.pace.spend(1000, at: node.now)
        node.run(seconds: 2, works: false) { _ in 2 }
        #expect(node.pace.jobSeenAt == nil)
        node.run(seconds: 2) { _ in 2 }
        #expect(node.pace.jobSeenAt.map { node.now - $0 <= WorkPace.period } == true)

        // A job at the floor, as at the peak of payments, and one in an idle cluster.
        for isIdle in [false, true] {
            var (pace, now) = (WorkPace(at: node.now), node.now)
            for _ in 0..<2000 {
                now = now + .milliseconds(1)
                if !isIdle {
                    pace.noteCaller(at: now)
                    pace.hold(at: now)
                }
                pace.spend(pace.allowance(at: now, isAwaited: true), at: now)
            }
            #expect(pace.jobSeenAt == nil)
        }
    }

    @Test(
        "members in a row write at different moments, whatever the clock says",
        arguments: [1, 4, 1000, UInt64.max - 2], [Int64.min, -1, 0, 1_800_000_000_123, .max])
    func writeTurns(first: UInt64, milliseconds: Int64) {
        let (period, time) = (WriteTurn.period, Timestamp(milliseconds: milliseconds))
        let pauses = (first...first + 2).map {
            WriteTurn(of: MemberID($0)).pause(at: time).wholeMilliseconds
        }.sorted()
        #expect(pauses[0] >= period / 4 && pauses[2] < period * 5 / 4)
        let gaps = [pauses[1] - pauses[0], pauses[2] - pauses[1], pauses[0] + period - pauses[2]]
        #expect(gaps.allSatisfy { $0 > period / 5 })
    }

    @Test("a member's moment does not drift with the time that its writes take")
    func steadyTurns() {
        let turn = WriteTurn(of: MemberID(2))
        let moments = (Int64(0)..<1000).map {
            ($0 + turn.pause(at: Timestamp(milliseconds: $0)).wholeMilliseconds) % WriteTurn.period
        }
        #expect(Set(moments).count == 1)
    }

    private func begun(in turns: inout WorkTurns, stepCount: Int) -> [WorkTurns.Ticket] {
        (0..<stepCount).compactMap { _ in turns.deal() }
    }

    @Test("a merchant's thousand pieces delay another's by one step each")
    func merchants() {
        var turns = WorkTurns()
        for _ in 0..<1000 { _ = turns.add(1, for: WorkParty("many")) }
        let others = (0..<3).map { _ in turns.add(1, for: WorkParty("few")) }
        #expect(Set(begun(in: &turns, stepCount: 6)).isSuperset(of: others))
    }

    @Test("large pieces get no more steps than small ones")
    func sizes() {
        var turns = WorkTurns()
        let large = (0..<10).map { _ in turns.add(16, for: WorkParty("scan")) }
        for _ in 0..<100 { _ = turns.add(1, for: WorkParty("timers")) }
        let tickets = begun(in: &turns, stepCount: 64)
        #expect(tickets.count(where: large.contains) == 2 && tickets.count == 34)
    }

    @Test("live work goes first, and test work ends too")
    func modes() {
        var turns = WorkTurns()
        let test = (0..<100).map { turns.add(1, for: WorkParty("\($0)", isLive: false)) }
        for _ in 0..<100 { _ = turns.add(1, for: WorkParty("live")) }
        let tickets = begun(in: &turns, stepCount: 10 * (WorkTurns.liveStepCountMax + 1))
        #expect(tickets.count(where: test.contains) == 10 && !test.contains(tickets[0]))
    }

    @Test("a piece that has given up gets no steps")
    func removal() {
        var turns = WorkTurns()
        let (party, other) = (WorkParty("ask"), WorkParty("other"))
        turns.remove(turns.add(5, for: party), of: party)
        #expect(turns.isEmpty)
        let ticket = turns.add(1, for: other)
        #expect(turns.deal() == ticket)
    }
}

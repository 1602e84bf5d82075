import Cluster
import Primitives
import Testing

private let noon = Timestamp(milliseconds: 1_780_315_200_000)
private let start = MonotonicInstant(nanoseconds: 5_000_000_000)

/// A node's clock compared with those of its peers.
@Suite struct ClockComparisonTests {
    /// Peers whose clocks are so many milliseconds ahead, by rising id from 2 on.
    private func comparison(ahead: [Int64], way: Duration = .milliseconds(20)) -> ClockComparison {
        var clocks = ClockComparison()
        for (place, milliseconds) in ahead.enumerated() {
            clocks.note(
                noon.advanced(byMilliseconds: milliseconds), of: MemberID(UInt64(place + 2)),
                askedAt: start, heardAt: start + way)
        }
        return clocks
    }

    private func judge(
        _ ahead: [Int64], own: Int64 = 0, of count: Int, after: Duration = .zero
    ) -> ClockState {
        comparison(ahead: ahead).judge(
            noon.advanced(byMilliseconds: own + after.wholeMilliseconds), at: start + after,
            memberCount: count)
    }

    @Test("a majority with this node is right, one without it says by how much it is off")
    func majority() {
        #expect(judge([0, 0], of: 3) == .right)
        #expect(judge([1500, 86_400_000], of: 3) == .right)
        #expect(judge([0, 0], own: 691_200_000, of: 3) == .off(aheadMilliseconds: 691_200_010))
        #expect(judge([0, 100], own: -90_000, of: 3) == .off(aheadMilliseconds: -90_090))
        #expect(judge([0, 0, 700_000, 0], own: 700_000, of: 5) == .off(aheadMilliseconds: 700_010))
    }

    @Test("clocks are disputed without a majority, and unheard with too few")
    func disputed() {
        #expect(judge([60_000], of: 2) == .disputed)
        #expect(judge([60_000, -60_000], of: 3) == .disputed)
        #expect(judge([], of: 3) == .unheard)
        #expect(judge([0], of: 5) == .unheard)
        #expect(judge([0], of: 3) == .right)
    }

    @Test("a jump of the own clock is seen at once, and what was heard ends after a minute")
    func time() {
        #expect(judge([0, 0], of: 3, after: .seconds(50)) == .right)
        #expect(
            judge([0, 0], own: 3_600_000, of: 3, after: .seconds(50))
                == .off(aheadMilliseconds: 3_600_010))
        #expect(judge([0, 0], of: 3, after: .seconds(61)) == .unheard)
    }

    @Test("an answer that was long under way says nothing, and a slow one allows for its way")
    func ways() {
        let slow = comparison(ahead: [2500, 2500], way: .milliseconds(1900))
        #expect(slow.judge(noon, at: start, memberCount: 3) == .right)
        let lost = comparison(ahead: [0, 0], way: .seconds(3))
        #expect(lost.judge(noon, at: start, memberCount: 3) == .unheard)
    }

    @Test("times at the end of what can be counted do not trap")
    func extremes() {
        var clocks = ClockComparison()
        for (id, milliseconds) in [(2, Int64.min), (3, Int64.max)] as [(UInt64, Int64)] {
            clocks.note(
                Timestamp(milliseconds: milliseconds), of: MemberID(id), askedAt: start,
                heardAt: start)
        }
        _ = clocks.judge(noon, at: start, memberCount: 3)
        _ = clocks.judge(Timestamp(milliseconds: -1), at: start, memberCount: 3)
    }
}

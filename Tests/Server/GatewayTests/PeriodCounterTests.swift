import Gateway
import Primitives
import Testing

@Suite("A period's count")
struct PeriodCounterTests {
    private static func at(_ seconds: Int64) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
    }

    @Test("ends with the period, which begins with the first event")
    func periods() {
        var counter = PeriodCounter<String>(period: .seconds(10))
        for second in [0, 5, 9] { counter.add("a", at: Self.at(Int64(second))) }
        #expect(counter.count(of: "a", at: Self.at(9)) == 3)
        #expect(counter.count(of: "b", at: Self.at(9)) == 0)
        #expect(counter.count(of: "a", at: Self.at(10)) == 0)
        counter.add("a", at: Self.at(12))
        #expect(counter.count(of: "a", at: Self.at(21)) == 1)
    }

    @Test("looks for room once a second at most")
    func sweeps() {
        var counter = PeriodCounter<Int>(period: .seconds(10))
        for key in 0..<20_000 { counter.add(key, at: Self.at(0)) }
        for milliseconds in [9500, 10_100, 10_500] {
            counter.add(-1, at: Self.at(0) + .milliseconds(milliseconds))
        }
        #expect(counter.count(of: -1, at: Self.at(11)) == 1)
    }

    @Test("has a bound, and room again once periods have ended")
    func bound() {
        var counter = PeriodCounter<Int>(period: .seconds(10))
        for key in 0..<20_001 { counter.add(key, at: Self.at(0)) }
        #expect(counter.count(of: 0, at: Self.at(1)) == 1)
        #expect(counter.count(of: 20_000, at: Self.at(1)) == 0)
        counter.add(20_000, at: Self.at(11))
        #expect(counter.count(of: 20_000, at: Self.at(11)) == 1)
    }
}

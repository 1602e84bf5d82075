import Clearing
import Primitives
import Testing

struct ClearingPaceTests {
    private func play(_ lineCount: Int, commit: Duration) -> (time: Duration, lastSize: Int) {
        let start = MonotonicInstant(nanoseconds: 0)
        var (now, pace, rest) = (start, ClearingPace(at: start), lineCount)
        while rest > 0 {
            rest -= pace.batchSize
            now = now + commit
            now = now + pace.pause(after: pace.batchSize, at: now)
        }
        return (now - start, pace.batchSize)
    }

    @Test func aSmallFileNeverWaits() {
        #expect(play(1900, commit: .zero).time == .zero)
    }

    @Test(arguments: [1, 12, 30])
    func aMillionLinesTakeLessThanTenMinutes(commit: Int) {
        let time = play(1_000_000, commit: .milliseconds(commit)).time
        #expect(time > .seconds(495) && time < .seconds(505))
    }

    @Test func batchesGrowOnlyForSlowCommits() {
        #expect(play(10_000, commit: .milliseconds(2)).lastSize == 16)
        #expect(play(10_000, commit: .milliseconds(70)).lastSize == 64)
    }
}

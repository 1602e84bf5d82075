import Cluster
import Gateway
import Primitives
import Testing

private let noon = Timestamp(milliseconds: 1_780_315_200_000)
private let start = MonotonicInstant(nanoseconds: 7_000_000_000)
private let day: Int64 = 86_400_000

private func at(_ milliseconds: Int64) -> Timestamp { noon.advanced(byMilliseconds: milliseconds) }

/// A clock for expectations.
private final class Stamps {
    private var clock: StampClock

    init(stored: Timestamp, time: ClusterTime, now: MonotonicInstant) {
        clock = StampClock(stored: stored, time: time, now: now)
    }

    var isCorrected: Bool { clock.isCorrected }

    func next(_ time: ClusterTime, now: MonotonicInstant, mayCorrect: Bool) -> Timestamp {
        clock.next(time, now: now, mayCorrect: mayCorrect)
    }

    func correctionApplied() { clock.correctionApplied() }
}

/// The stamps of a leader's entries.
@Suite struct StampClockTests {
    @Test("an agreed time is followed at once, and what was dated ahead of it is corrected")
    func agreed() {
        let clock = Stamps(stored: at(8 * day), time: .agreed(noon), now: start)
        #expect(clock.next(.agreed(noon), now: start, mayCorrect: true) == noon)
        #expect(clock.isCorrected)
        clock.correctionApplied()
        let later = start + .seconds(1)
        #expect(clock.next(.agreed(at(1000)), now: later, mayCorrect: true) == at(1000))
        // Two right clocks may differ a little: stamps never run back for that.
        #expect(clock.next(.agreed(at(-2000)), now: later, mayCorrect: true) == at(1000))
        #expect(!clock.isCorrected)
    }

    @Test("while some node could not read it nothing is corrected, and stamps go slowly")
    func uncorrected() {
        let clock = Stamps(stored: at(day), time: .agreed(noon), now: start)
        let later = start + .seconds(10)
        #expect(clock.next(.agreed(at(10_000)), now: later, mayCorrect: false) == at(day + 5000))
        #expect(!clock.isCorrected)
    }

    @Test("an own clock that jumps ahead is not followed, and one that is set back for days is")
    func own() {
        let clock = Stamps(stored: noon, time: .own(noon), now: start)
        let later = start + .seconds(10)
        #expect(clock.next(.own(at(8 * day)), now: later, mayCorrect: true) == at(11_010))
        let ahead = Stamps(stored: at(8 * day), time: .own(noon), now: start)
        #expect(ahead.next(.own(noon), now: start, mayCorrect: true) == noon)
        #expect(ahead.isCorrected)
        let hours = Stamps(stored: at(7_200_000), time: .own(noon), now: start)
        let slow = hours.next(.own(at(10_000)), now: later, mayCorrect: true)
        #expect(slow == at(7_205_000))
    }

    @Test("without a time that is known stamps go on from the last one")
    func unknown() {
        let clock = Stamps(stored: noon, time: .unknown(at(8 * day)), now: start)
        let later = start + .seconds(10)
        #expect(clock.next(.unknown(at(8 * day)), now: later, mayCorrect: true) == at(10_000))
        // The first stamp of all has nothing to go on from.
        let first = Timestamp(milliseconds: 0)
        let new = Stamps(stored: first, time: .unknown(noon), now: start)
        #expect(new.next(.unknown(noon), now: start, mayCorrect: true) == noon)
    }
}

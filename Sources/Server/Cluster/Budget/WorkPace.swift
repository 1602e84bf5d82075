package import Primitives

// Decides how many steps of background work a node begins in a second.
//
// A caller's commit waits for this node's disk and for its followers. So their times are compared
// with those of the last periods without background work:
//
//     no caller in the cluster                       no limit
//     a queue of requests, or a store that lags      the floor, for a moment
//     the disk or a follower is slower than usual    the rate falls, down to the floor
//     none is, and work has had to wait              the rate rises
//
// A rate that has reached the floor measures the usual times again. Delays that callers cause
// themselves therefore hold the work back only for some periods.

/// The rate of background work. A value.
package struct WorkPace: Sendable {
    /// A place at which commits wait.
    package enum Stage: Hashable, Sendable {
        /// From a write of the journal to the end of its sync.
        case disk
        /// From an append to the follower's answer that it has stored it.
        case follower(MemberID)
    }

    private struct Meter {
        private var (count, sum, squares) = (0, 0.0, 0.0)
        /// In seconds: without background work, and lately.
        private var times: (usual: Double, recent: Double)?

        mutating func add(_ seconds: Double) {
            (count, sum, squares) = (count + 1, sum + seconds, squares + seconds * seconds)
        }

        /// Whether the period was slower than usual; nil with too few samples.
        mutating func endPeriod(isQuiet: Bool) -> Bool? {
            guard count >= WorkPace.sampleCountMin, sum > 0 else { return nil }
            // One operation is timed at a time, and a long one delays more callers.
            let time = squares / sum
            (count, sum, squares) = (0, 0, 0)
            guard var (usual, recent) = times ?? (isQuiet ? (time, time) : nil) else { return true }
            let isSlow = time > usual * WorkPace.slowFactor + WorkPace.slowMargin
            // A single stall must not become the measure.
            recent += (min(time, 2 * recent) - recent) / 16
            if isQuiet { usual += (min(time, 2 * usual) - usual) / 8 }
            if isQuiet { recent = usual }
            times = (min(usual, recent), recent)
            return isSlow
        }
    }

    /// Steps a second under any load: about a twentieth of a core.
    package static let rateMin = 50.0
    /// The rate at which a job begins beside callers.
    package static let firstRate = 400.0
    /// More than a loop can do.
    private static let rateMax = 20_000.0
    /// The steps that may begin together after a rest, so that small jobs never wait.
    package static let burstCount = 16
    /// Some dozen commits of a lightly loaded shard.
    package static let period = Duration.milliseconds(200)
    private static let sampleCountMin = 4
    private static let slowFactor = 1.3
    /// In seconds. Shorter delays are the noise of a thread's wake-up.
    private static let slowMargin = 0.000_2
    private static let (fall, rise) = (0.8, 1.1)
    /// Twice the time between two reports of a peer's callers.
    package static let callerAgeMax = Duration.seconds(10)
    /// Shorter work, as most routine work is, does not count as a large job.
    private static let jobPeriodCountMin = 3
    private static let holdTime = Duration.milliseconds(100)

    private var rate = firstRate
    private var credit = Double(burstCount)
    private var creditedAt: MonotonicInstant
    private var meters: [Stage: Meter] = [:]
    private var periodStart: MonotonicInstant
    /// In this period, and in the one before.
    private var spentCounts = (present: 0, previous: 0)
    private var hasWaited = false
    private var spentAt: MonotonicInstant
    private var calledAt: MonotonicInstant?
    private var heldUntil: MonotonicInstant
    /// The periods in a row that had callers, and work well above the floor.
    private var busyPeriodCount = 0
    /// The last time at which a large job ran beside callers.
    package private(set) var jobSeenAt: MonotonicInstant?

    package init(at now: MonotonicInstant) {
        (creditedAt, periodStart, spentAt, heldUntil) = (now, now, now, now)
    }

    package mutating func noteCaller(at now: MonotonicInstant) { calledAt = now }

    package func hasCallers(at now: MonotonicInstant) -> Bool {
        calledAt.map { now - $0 < Self.callerAgeMax } ?? false
    }

    /// Keeps the work at the floor for a moment.
    package mutating func hold(at now: MonotonicInstant) { heldUntil = now + Self.holdTime }

    package mutating func note(_ time: Duration, of stage: Stage, at now: MonotonicInstant) {
        endPeriod(at: now)
        meters[stage, default: Meter()].add(max(0, time / .seconds(1)))
    }

    package mutating func forget(_ stage: Stage) { meters[stage] = nil }

    /// Steps a second; nil without a limit.
    package func limit(at now: MonotonicInstant) -> Double? {
        now < heldUntil ? Self.rateMin : hasCallers(at: now) ? rate : nil
    }

    /// The steps that may begin now.
    ///
    /// - Parameter isAwaited: whether work has waited since the last call. It then gets no burst
    ///   for the time that the loop was busy.
    package mutating func allowance(at now: MonotonicInstant, isAwaited: Bool) -> Int {
        endPeriod(at: now)
        let seconds = max(0, (now - creditedAt) / .seconds(1))
        creditedAt = now
        guard let limit = limit(at: now) else { return isAwaited ? Self.burstCount : 0 }
        let most = isAwaited ? 2 + limit * 0.002 : Double(Self.burstCount)
        credit = max(credit, min(most, credit + limit * seconds))
        if isAwaited, now >= heldUntil { hasWaited = true }
        return Int(credit)
    }

    package mutating func spend(_ count: Int, at now: MonotonicInstant) {
        credit = max(0, credit - Double(count))
        spentCounts.present += count
        spentAt = now
    }

    /// The time until the next step.
    package func delay(at now: MonotonicInstant) -> Duration {
        guard let limit = limit(at: now), credit < 1 else { return .zero }
        return .microseconds(Int64((1 - credit) / limit * 1e6) + 1)
    }

    private mutating func endPeriod(at now: MonotonicInstant) {
        guard now < periodStart || now - periodStart >= Self.period else { return }
        let floorCount = Int(2 * Self.rateMin * (Self.period / .seconds(1)))
        let isQuiet = max(spentCounts.present, spentCounts.previous) <= floorCount
        let isBusy = spentCounts.present > floorCount && now - spentAt < Self.period
        busyPeriodCount = isBusy && hasCallers(at: now) ? busyPeriodCount + 1 : 0
        if busyPeriodCount >= Self.jobPeriodCountMin { jobSeenAt = now }
        var isSlow = false
        for place in meters.indices where meters.values[place].endPeriod(isQuiet: isQuiet) == true {
            isSlow = true
        }
        if now - spentAt >= Self.callerAgeMax || !hasCallers(at: now) {
            rate = Self.firstRate
        } else if isSlow {
            // Work that is too rare to matter keeps its rate.
            if hasWaited || !isQuiet { rate = max(Self.rateMin, rate * Self.fall) }
        } else if hasWaited {
            rate = min(Self.rateMax, rate * Self.rise)
        }
        (periodStart, spentCounts, hasWaited) = (now, (0, spentCounts.present), false)
    }
}

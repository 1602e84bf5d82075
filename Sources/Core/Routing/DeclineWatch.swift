import Primitives

// Finds a sudden fall of an approval rate, and its end: two cumulative sums of log-likelihood
// ratios (Page's CUSUM), of which one runs at a time.
//
//              evidence for "0.6 of the usual rate" reaches 9
//   normal ──────────────────────────────────────────────────▶ degraded
//          ◀──────────────────────────────────────────────────
//              evidence for "the usual rate" reaches 6
//
// At a usual rate of 90 % that is six declines in a row, and then four approvals. Outcomes are held
// back while the evidence is above zero, so that a fault does not become part of the usual rate.

/// Outcomes, and what was expected of them.
struct OutcomeRun: Sendable {
    var count = 0.0
    var approved = 0.0
    var expected = 0.0
}

struct DeclineWatch: Sendable {
    enum Finding: Sendable {
        case nothing
        /// These outcomes were as usual.
        case usual(OutcomeRun)
        case degraded, recovered
    }

    private(set) var degradedSince: MonotonicInstant?
    /// The outcomes that are held back, or the latest ones while degraded.
    private(set) var run = OutcomeRun()
    private var evidence = 0.0
    /// The start of the last attempt.
    var triedAt: MonotonicInstant?

    /// False alarms come about once in 50,000 attempts.
    private static let alarm = 9.0
    private static let allClear = 6.0
    private static let fall = 0.6
    /// The length of a run.
    static let runCountMax = 100.0
    /// The pause between two probes, unless the last one was approved.
    private static let probeInterval = Duration.seconds(5)
    /// An older fall is likely over, and is found again within six declines if not.
    private static let inheritedAgeMax = Duration.seconds(600)

    var isDegraded: Bool { degradedSince != nil }

    /// The part of the usual rate that is reached now.
    var health: Double { isDegraded ? min(1, (run.approved + 0.5) / (run.expected + 1)) : 1 }

    func wantsProbe(at now: MonotonicInstant) -> Bool {
        isDegraded && (evidence > 0 || triedAt.map { now - $0 >= Self.probeInterval } ?? true)
    }

    mutating func observe(isApproved: Bool, usual: Double, at now: MonotonicInstant) -> Finding {
        run.count += 1
        run.approved += isApproved ? 1 : 0
        run.expected += usual
        // No single decline is proof, however good the link was.
        let rate = min(0.95, max(0.05, usual))
        let fall = isDegraded ? min(Self.fall, max(0.2, health)) : Self.fall
        let forFall = logarithm(isApproved ? fall : (1 - fall * rate) / (1 - rate))
        evidence = max(0, evidence + (isDegraded ? -forFall : forFall))
        if isDegraded {
            if evidence >= Self.allClear {
                reset()
                return .recovered
            }
            if run.count > Self.runCountMax {
                let kept = Self.runCountMax / run.count
                run = OutcomeRun(
                    count: Self.runCountMax, approved: run.approved * kept,
                    expected: run.expected * kept)
            }
            return .nothing
        }
        if evidence >= Self.alarm {
            (degradedSince, evidence) = (now, 0)
            return .degraded
        }
        guard evidence == 0 || run.count >= Self.runCountMax else { return .nothing }
        defer { reset() }
        return .usual(run)
    }

    /// The latest outcomes while degraded.
    var fallen: LearnedRates.Fall? {
        guard isDegraded else { return nil }
        return LearnedRates.Fall(
            approved: LearnedRates.Share(sum: run.approved, count: run.count),
            expected: LearnedRates.Share(sum: run.expected, count: run.count))
    }

    /// Takes over a fall that another node has found, unless this one has tried the link since.
    mutating func adopt(_ fallen: LearnedRates.Fall?, age: Duration, at now: MonotonicInstant) {
        guard let fallen, fallen.approved.count > 0, !isDegraded, age < Self.inheritedAgeMax,
            triedAt.map({ now - $0 > age }) ?? true
        else { return }
        (degradedSince, evidence) = (now, 0)
        run = OutcomeRun(
            count: fallen.approved.count, approved: max(0, fallen.approved.sum),
            expected: max(0, fallen.expected.sum))
    }

    mutating func reset() {
        (degradedSince, run, evidence) = (nil, OutcomeRun(), 0)
    }
}

/// The natural logarithm of a positive number, to four places.
private func logarithm(_ value: Double) -> Double {
    let ratio = (value.significand - 1) / (value.significand + 1)
    let square = ratio * ratio
    return Double(value.exponent) * 0.693_147_2
        + 2 * ratio * (1 + square * (1.0 / 3 + square * (1.0 / 5 + square / 7)))
}

import Histogram
import NIOCore

/// The counts and latencies of a load.
struct LoadResult: Sendable {
    /// Requests that got the expected answer.
    private(set) var doneCount: Int = 0
    /// Those of them that took at most a second.
    private(set) var timelyCount: Int = 0
    private(set) var failureCount: Int = 0
    /// Requests that got 429 where that is expected.
    var shedCount: Int = 0
    /// The first answer that was not the expected one, for a person.
    var firstFailure: String?
    var seconds: Double = 0
    /// In microseconds, to three significant digits.
    private var latencies: Histogram<UInt64> = Histogram(highestTrackableValue: Self.latencyMax)

    /// An hour, which no load lasts.
    private static let latencyMax: UInt64 = 3_600_000_000

    var perSecond: Double { seconds > 0 ? Double(doneCount) / seconds : 0 }

    /// In microseconds.
    func percentile(_ percent: Double) -> Int64 { Int64(latencies.valueAtPercentile(percent)) }

    func milliseconds(at percent: Double) -> Double { Double(percentile(percent)) / 1000 }

    mutating func record(_ latency: TimeAmount) {
        doneCount += 1
        if latency <= .seconds(1) { timelyCount += 1 }
        latencies.record(min(Self.latencyMax, UInt64(clamping: latency.nanoseconds / 1000)))
    }

    /// Adds a later load of the same traffic.
    mutating func add(_ other: LoadResult) {
        (doneCount, timelyCount) = (doneCount + other.doneCount, timelyCount + other.timelyCount)
        (failureCount, shedCount) = (failureCount + other.failureCount, shedCount + other.shedCount)
        (seconds, firstFailure) = (seconds + other.seconds, firstFailure ?? other.firstFailure)
        latencies.add(other.latencies)
    }

    /// A failed request has the latency of a timeout: fast errors must not improve a percentile.
    mutating func fail(count: Int = 1) {
        guard count > 0 else { return }
        failureCount += count
        latencies.record(UInt64(LoadGenerator.patience.nanoseconds / 1000), count: UInt64(count))
    }
}

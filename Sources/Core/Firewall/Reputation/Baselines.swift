public import Primitives

/// The usual number of requests a minute of each merchant and route, at one node. A value.
public struct Baselines: Sendable {
    public struct Key: Hashable, Sendable {
        public let merchant: IdentifierStem
        public let isLive: Bool
        /// Anyone has a publishable key, so its requests must not count against the shop's own.
        public let isPublishable: Bool
        public let route: String

        public init(merchant: IdentifierStem, isLive: Bool, isPublishable: Bool, route: String) {
            (self.merchant, self.isLive) = (merchant, isLive)
            (self.isPublishable, self.route) = (isPublishable, route)
        }
    }

    public enum Verdict: Hashable, Sendable {
        case passes
        /// Passes, and is the first request of unusual traffic.
        case beginsSurge(count: Int, baseline: Int)
        case refused
    }

    private struct Line {
        var minute: Int64
        var count = 0
        var lastCount = 0
        var mean = 0.0
        var learnedCount = 0
        var surgeSince: MonotonicInstant?

        var threshold: Double { Double(unusualMultiple) * max(mean, baselineMin) }

        mutating func advance(to present: Int64) {
            // After four hours without a request little of the mean is left.
            for _ in 0..<max(0, min(present - minute, 240)) {
                if Double(count) <= threshold { surgeSince = nil }
                // A surge is learned slowly: lasting growth becomes usual, and a flood does not.
                let sample = surgeSince == nil ? Double(count) : threshold
                learnedCount = min(learnedCount + 1, memoryMinutes)
                mean += (sample - mean) / Double(surgeSince == nil ? learnedCount : memoryMinutes)
                (lastCount, count) = (count, 0)
            }
            minute = present
        }

        mutating func add(multipleMax: Int?, at now: MonotonicInstant) -> Verdict {
            if minute != now.minute { advance(to: now.minute) }
            count += 1
            guard learnedCount >= learningMinutes, Double(count) > threshold else { return .passes }
            guard let since = surgeSince else {
                surgeSince = now
                return .beginsSurge(count: count, baseline: Int(mean))
            }
            guard let multipleMax, now - since >= reportTime else { return .passes }
            return Double(count) > Double(multipleMax) * max(mean, baselineMin) ? .refused : .passes
        }
    }

    private var lines: [Key: Line] = [:]
    private var sweptMinute: Int64?

    /// Above the step that a node sees when it takes over from two others.
    static let unusualMultiple = 5
    /// A request a second: a small shop's batch is no surge.
    private static let baselineMin = 60.0
    private static let learningMinutes = 10
    private static let memoryMinutes = 60
    /// Time for an alert to arrive before anything is refused.
    private static let reportTime = Duration.seconds(120)
    /// About 4 MB. Further routes have no baseline until others have been idle for an hour.
    private static let lineCountMax = 16_384

    public init() {}

    /// Counts a request.
    ///
    /// - Parameter multipleMax: of the baseline; nil only reports.
    public mutating func add(_ key: Key, multipleMax: Int?, at now: MonotonicInstant) -> Verdict {
        if lines.count >= Self.lineCountMax, lines[key] == nil {
            if sweptMinute != now.minute { lines = lines.filter { now.minute - $1.minute < 60 } }
            sweptMinute = now.minute
            return .passes
        }
        return lines[key, default: Line(minute: now.minute)].add(multipleMax: multipleMax, at: now)
    }

    /// The unusual traffic of this minute and the last, the largest first.
    public func surges(at now: MonotonicInstant) -> [(key: Key, count: Int, baseline: Int)] {
        var found: [(key: Key, count: Int, baseline: Int)] = []
        for (key, var line) in lines where line.surgeSince != nil {
            line.advance(to: now.minute)
            guard line.surgeSince != nil else { continue }
            found.append((key, max(line.count, line.lastCount), Int(line.mean)))
        }
        return found.sorted {
            ($1.count, $0.key.merchant, $0.key.route) < ($0.count, $1.key.merchant, $1.key.route)
        }
    }
}

/// The addresses with the most requests in this minute and the last (Misra and Gries). A count is
/// never too high, and too low by at most one in 256 of all requests.
public struct HeavyAddresses: Sendable {
    private var minute: Int64 = 0
    private var counts: [Subscriber: Int] = [:]
    private var lastCounts: [Subscriber: Int] = [:]

    private static let countMax = 256

    public init() {}

    public mutating func add(_ subscriber: Subscriber, at now: MonotonicInstant) {
        advance(to: now)
        counts[subscriber, default: 0] += 1
        if counts.count > Self.countMax {
            counts = counts.compactMapValues { $0 > 1 ? $0 - 1 : nil }
        }
    }

    /// The heaviest first.
    public mutating func all(at now: MonotonicInstant) -> [(subscriber: Subscriber, count: Int)] {
        advance(to: now)
        return counts.merging(lastCounts, uniquingKeysWith: +).sorted {
            $0.value == $1.value
                ? $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) : $0.value > $1.value
        }.map { ($0.key, $0.value) }
    }

    private mutating func advance(to now: MonotonicInstant) {
        guard now.minute != minute else { return }
        lastCounts = now.minute == minute + 1 ? counts : [:]
        (minute, counts) = (now.minute, [:])
    }
}

extension MonotonicInstant {
    fileprivate var minute: Int64 { nanoseconds / 60_000_000_000 }
}

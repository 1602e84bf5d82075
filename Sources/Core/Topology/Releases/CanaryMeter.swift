public import Primitives

// During a release every node counts the requests that enter at it, by their shard. So the figures
// are those that merchants see, and include a leader that never answers.

/// The end of a request, as far as a canary is judged by it.
public enum RequestResult: Hashable, Sendable {
    /// Of a request to pay, with its duration.
    case approved(Duration)
    case declined(Duration)
    /// It has failed, or has no outcome yet, without a decision of the issuer or of a rule.
    case unserved(Duration)
    /// Any other request that was answered.
    case answered
    /// Any other request that the gateway could not answer.
    case failed
}

/// Counts of requests.
public struct RequestTally: Hashable, Sendable {
    /// Requests, errors, declines, and then the payments by duration: under 1, 2, 4, … ms.
    private var counts = [Int](repeating: 0, count: firstBucket + bucketCount)

    private static let firstBucket = 3
    /// The last one ends at 33 s, after every deadline.
    private static let bucketCount = 16
    /// Above years of one node's requests; the sums of all nodes stay far from overflow.
    private static let countMax: UInt64 = 1 << 44

    public init() {}

    /// Payments of unknown durations.
    public init(succeeded: Int, of total: Int) {
        (counts[0], counts[2], counts[Self.firstBucket]) = (total, max(0, total - succeeded), total)
    }

    public var requestCount: Int { counts[0] }
    public var errorCount: Int { counts[1] }
    public var declineCount: Int { counts[2] }
    public var paymentCount: Int { counts[Self.firstBucket...].reduce(0, +) }

    public mutating func add(_ result: RequestResult) {
        counts[0] += 1
        switch result {
        case .answered: break
        case .failed: counts[1] += 1
        case .approved(let time), .declined(let time), .unserved(let time):
            // Among the payments too, where no number of reads can hide it.
            if case .unserved = result { counts[1] += 1 }
            if result != .approved(time) { counts[2] += 1 }
            let bucket = Int64.bitWidth - max(0, time.wholeMilliseconds).leadingZeroBitCount
            counts[Self.firstBucket + min(bucket, Self.bucketCount - 1)] += 1
        }
    }

    public mutating func add(_ other: RequestTally) {
        for index in counts.indices {
            counts[index] = min(counts[index] + other.counts[index], Int(Self.countMax))
        }
    }

    /// The growth since an earlier reading; all of it, if the node has restarted meanwhile.
    func since(_ earlier: RequestTally) -> RequestTally {
        var growth = self
        growth.counts = zip(counts, earlier.counts).map { $0 - $1 }
        return growth.counts.contains { $0 < 0 } ? self : growth
    }

    /// The milliseconds, a power of two, that nine of ten payments stay under; nil without any.
    public var p90Milliseconds: Int? {
        let total = paymentCount
        let bounds = (0..<Self.bucketCount).map { 1 << $0 }
        return total == 0 ? nil : bounds.first { 10 * slowCount(from: $0) <= total }
    }

    /// The payments that certainly took at least so long.
    func slowCount(from milliseconds: Int) -> Int {
        (1..<Self.bucketCount).filter { 1 << ($0 - 1) >= milliseconds }
            .reduce(0) { $0 + counts[Self.firstBucket + $1] }
    }
}

/// The requests to the canary's shards and to the rest, before the canary and since.
public struct CanaryFigures: Hashable, Sendable {
    public var canaryBefore = RequestTally()
    public var restBefore = RequestTally()
    public var canary = RequestTally()
    public var rest = RequestTally()

    public init() {}

    public mutating func add(_ other: CanaryFigures) {
        canaryBefore.add(other.canaryBefore)
        restBefore.add(other.restBefore)
        canary.add(other.canary)
        rest.add(other.rest)
    }

    fileprivate var paymentCount: Int {
        [canaryBefore, restBefore, canary, rest].reduce(0) { $0 + $1.paymentCount }
    }
}

/// The figures of live mode and of test mode.
public struct ModeFigures: Hashable, Sendable {
    private var live = CanaryFigures()
    private var test = CanaryFigures()

    public init() {}

    /// Merchants provoke declines in test mode, so it counts only without live payments.
    public var isLive: Bool { live.paymentCount >= CanaryJudge.sampleCountMin }
    public var judged: CanaryFigures { self[isLive: isLive] }

    subscript(isLive isLive: Bool) -> CanaryFigures {
        get { isLive ? live : test }
        set { if isLive { live = newValue } else { test = newValue } }
    }

    public mutating func add(_ other: ModeFigures) {
        live.add(other.live)
        test.add(other.test)
    }
}

/// One node's answer to the judge.
public struct CanaryReport: Hashable, Sendable {
    /// The id of the canary that the figures are about; 0 without one.
    public let canary: UInt64
    public let figures: ModeFigures
    /// The merchants' shards that the node serves.
    public let ledCount: Int

    public init(canary: UInt64, figures: ModeFigures, ledCount: Int) {
        (self.canary, self.figures, self.ledCount) = (canary, figures, ledCount)
    }
}

/// One node's counts. A value.
public struct CanaryMeter: Sendable {
    private enum Side { case blue, canary }

    private struct Source: Hashable {
        let group: GroupID
        let isLive: Bool
    }

    /// Without shards that are changing hands, and empty unless blue serves.
    private var sides: [GroupID: Side] = [:]
    /// The requests that blue has served.
    private var baselines: [Source: RequestTally] = [:]
    private var canary: Canary?
    private var figures = ModeFigures()

    public init() {}

    public var isCounting: Bool { !sides.isEmpty }

    public mutating func adopt(_ topology: Topology) {
        guard let release = topology.release, release.serving == .blue else {
            if isCounting || canary != nil || !baselines.isEmpty { self = CanaryMeter() }
            return
        }
        let standby = Set(topology.nodes.map(\.id).filter(topology.isStandby))
        for (group, place) in zip(topology.shardGroups, topology.shards) {
            let isBlue = place.isSettled && !place.replicas.contains(where: standby.contains)
            sides[group] = topology.canaryLeader(of: group) != nil ? .canary : isBlue ? .blue : nil
        }
        guard release.canary?.id != canary?.id else { return }
        (canary, figures) = (release.canary, ModeFigures())
        for (source, tally) in baselines {
            if canary?.leaders[source.group] == nil {
                figures[isLive: source.isLive].restBefore.add(tally)
            } else {
                figures[isLive: source.isLive].canaryBefore.add(tally)
            }
        }
    }

    public mutating func note(_ result: RequestResult, of group: GroupID, isLive: Bool = true) {
        switch sides[group] {
        case .canary?: figures[isLive: isLive].canary.add(result)
        case .blue?:
            baselines[Source(group: group, isLive: isLive), default: RequestTally()].add(result)
            if canary?.leaders[group] == nil { figures[isLive: isLive].rest.add(result) }
        case nil: break
        }
    }

    public func report(ledCount: Int) -> CanaryReport {
        CanaryReport(canary: canary?.id ?? 0, figures: figures, ledCount: ledCount)
    }
}

// MARK: - As bytes

extension RequestTally: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        for count in counts { writer.fields(UInt64(count)) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        for index in counts.indices {
            counts[index] = Int(min(try reader.field(UInt64.self), Self.countMax))
        }
    }
}

extension CanaryReport: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(canary, ledCount)
        for mode in [figures[isLive: true], figures[isLive: false]] {
            writer.fields(mode.canaryBefore, mode.restBefore, mode.canary, mode.rest)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        canary = try reader.field()
        ledCount = try reader.field()
        var figures = ModeFigures()
        for isLive in [true, false] {
            figures[isLive: isLive].canaryBefore = try reader.field()
            figures[isLive: isLive].restBefore = try reader.field()
            figures[isLive: isLive].canary = try reader.field()
            figures[isLive: isLive].rest = try reader.field()
        }
        self.figures = figures
    }
}

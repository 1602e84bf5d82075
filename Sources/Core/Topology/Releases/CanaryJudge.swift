public import Primitives

// Decides whether a canary goes back. Merchants differ, so its shards are compared with their own
// past, corrected by the change of the rest: an acquirer's outage hits both, and proves nothing.
//
//   known                the expected share of good requests
//   -------------------  ------------------------------------------------------------------
//   their past           that, times the rest's present share over its past one (at most 1)
//   only the rest        the rest's; of approvals half of it
//   neither              all without errors; half approved
//
// The canary fails when its share is below that by the limit and the margin of error together.

/// How much worse than expected a canary may be.
public struct CanaryLimits: Hashable, Sendable {
    /// Percentage points of all requests.
    public var errorPoints: UInt8 = 1
    /// Percentage points of the payments.
    public var declinePoints: UInt8 = 10
    /// A payment is slow at this factor on the usual p90.
    public var slowdown: UInt8 = 2

    public init() {}
}

/// The reason why a canary went back.
public enum CanaryVerdict: Hashable, Sendable {
    /// `count` of `total` were bad, and at most `expected` would have been usual.
    public struct Excess: Hashable, Sendable {
        public let count: Int
        public let total: Int
        public let expected: Int
    }

    case errors(Excess)
    case declines(Excess)
    case latency(Excess, milliseconds: Int)
    case silent(node: String)
    /// It answers, and serves none of its shards.
    case notLeading(node: String)
}

/// Judges one canary, on the leader of the meta group. A new leader loses only the window. A value.
public struct CanaryJudge: Sendable {
    public let canary: Canary
    private let begun: MonotonicInstant
    private var last: [MemberID: ModeFigures] = [:]
    private var heardAt: [MemberID: MonotonicInstant] = [:]
    private var ledAt: [MemberID: MonotonicInstant] = [:]
    /// The latest requests, so that a long good past does not hide a new fault.
    private var window = ModeFigures()
    private var windowBegun: MonotonicInstant

    /// The pause between two looks.
    public static let interval = Duration.seconds(1)
    /// Longer than a reconnection. Blue has elected other leaders long before.
    public static let silenceMax = Duration.seconds(15)
    /// Several attempts to hand a shard over.
    public static let idleMax = Duration.seconds(60)
    /// Fewer requests are not judged, and are no reference.
    public static let sampleCountMin = 20
    /// A window ends when it has both.
    private static let windowMin = (time: Duration.seconds(30), paymentCount: 200)

    public init(_ canary: Canary, at now: MonotonicInstant) {
        self.canary = canary
        (begun, windowBegun) = (now, now)
    }

    /// - Parameter reports: of the nodes that have answered.
    public mutating func look(
        at reports: [MemberID: CanaryReport], in topology: Topology, now: MonotonicInstant
    ) -> CanaryVerdict? {
        for (member, report) in reports where report.canary == canary.id {
            if let earlier = last.updateValue(report.figures, forKey: member) {
                for isLive in [true, false] {
                    let (new, old) = (report.figures[isLive: isLive], earlier[isLive: isLive])
                    window[isLive: isLive].canary.add(new.canary.since(old.canary))
                    window[isLive: isLive].rest.add(new.rest.since(old.rest))
                }
            }
            heardAt[member] = now
            if report.ledCount > 0 { ledAt[member] = now }
        }
        let sum = last.values.reduce(into: ModeFigures()) { $0.add($1) }
        let whole = sum.judged
        var recent = window[isLive: sum.isLive]
        (recent.canaryBefore, recent.restBefore) = (whole.canaryBefore, whole.restBefore)
        if now - windowBegun >= Self.windowMin.time,
            recent.canary.paymentCount >= Self.windowMin.paymentCount
        {
            (window, windowBegun) = (ModeFigures(), now)
        }
        let limits = canary.terms.limits
        return whole.verdict(limits) ?? recent.verdict(limits) ?? absence(in: topology, now: now)
    }

    private mutating func absence(in topology: Topology, now: MonotonicInstant) -> CanaryVerdict? {
        let seated = canary.leaders.filter { group, leader in
            topology.placement(of: group).map { $0.isSettled && $0.replicas.contains(leader) }
                ?? false
        }
        for member in Set(canary.leaders.values).sorted() {
            let name = topology[member]?.name ?? topology.departed(member)?.name ?? "\(member)"
            if now - (heardAt[member] ?? begun) >= Self.silenceMax { return .silent(node: name) }
            // A copy takes as long as it takes.
            if !seated.values.contains(member), !topology.isSettled { ledAt[member] = now }
            if now - (ledAt[member] ?? begun) >= Self.idleMax { return .notLeading(node: name) }
        }
        return nil
    }
}

extension CanaryFigures {
    /// A leader in another region may cost so much.
    private static let harmlessMilliseconds = 256
    /// The percentage points of payments that may become slow.
    private static let slowPoints: UInt8 = 10

    fileprivate func verdict(_ limits: CanaryLimits) -> CanaryVerdict? {
        let errors = excess(limits.errorPoints) { Share(bad: $0.errorCount, of: $0.requestCount) }
        if let errors { return .errors(errors) }
        if let declines = failedPayments(beyond: limits.declinePoints) {
            return .declines(declines)
        }
        let known = [canaryBefore, rest].filter { $0.paymentCount >= CanaryJudge.sampleCountMin }
        guard let usual = known.compactMap(\.p90Milliseconds).max() else { return nil }
        let bound = max(Self.harmlessMilliseconds, usual * Int(limits.slowdown))
        let slow = excess(Self.slowPoints) {
            Share(bad: $0.slowCount(from: bound), of: $0.paymentCount)
        }
        return slow.map { .latency($0, milliseconds: bound) }
    }

    fileprivate func failedPayments(beyond points: UInt8) -> CanaryVerdict.Excess? {
        excess(points, strangers: 0.5) { Share(bad: $0.declineCount, of: $0.paymentCount) }
    }

    /// - Parameter strangers: the factor on the share of other merchants.
    private func excess(
        _ points: UInt8, strangers: Double = 1, _ share: (RequestTally) -> Share
    ) -> CanaryVerdict.Excess? {
        let (own, past, others) = (share(canary), share(canaryBefore), share(rest))
        guard own.isEnough else { return nil }
        let othersPast = share(restBefore).isEnough ? share(restBefore).bound(0) : 1
        func expectation(pastZ: Double = 0, othersZ: Double = 0) -> Double {
            let present = others.isEnough ? others.bound(othersZ) : 1
            guard past.isEnough else { return present * strangers }
            return past.bound(pastZ) * (present < othersPast ? present / othersPast : 1)
        }
        let expected = expectation()
        // Four deviations for the shares that the judge looks at again every second.
        let errors = [
            own.bound(4) - own.bound(0), expected - expectation(othersZ: -4),
            expected - expectation(pastZ: -2),
        ]
        // They are independent, so they add as squares. Their sum would hide real harm.
        let lowest = expected - errors.reduce(0) { $0 + $1 * $1 }.squareRoot()
        guard own.bound(0) < lowest - Double(points) / 100 else { return nil }
        let usual = Int((1 - lowest) * Double(own.total))
        return CanaryVerdict.Excess(count: own.bad, total: own.total, expected: max(0, usual))
    }
}

extension RequestTally {
    /// Whether it has enough payments to be judged, or to be a reference.
    public var hasEnoughPayments: Bool { paymentCount >= CanaryJudge.sampleCountMin }

    /// The canary's verdict on payments, for a change that leaves no shards to compare with.
    public func failures(beyond past: RequestTally, points: UInt8) -> CanaryVerdict.Excess? {
        var figures = CanaryFigures()
        (figures.canary, figures.canaryBefore) = (self, past)
        return figures.failedPayments(beyond: points)
    }
}

/// A share of good requests.
private struct Share {
    let bad: Int
    let total: Int

    init(bad: Int, of total: Int) { (self.bad, self.total) = (min(bad, total), total) }

    var isEnough: Bool { total >= CanaryJudge.sampleCountMin }

    /// The end of Wilson's score interval at `z` standard deviations, above or below.
    func bound(_ z: Double) -> Double {
        let (good, count) = (Double(total - bad), Double(total))
        let spread = (good * Double(bad) / count + z * z / 4).squareRoot()
        return (good + z * z / 2 + z * spread) / (count + z * z)
    }
}

extension CanaryVerdict: CustomStringConvertible {
    /// For programs.
    public var name: String {
        switch self {
        case .errors: "errors"
        case .declines: "declines"
        case .latency: "latency"
        case .silent: "silent"
        case .notLeading: "not_leading"
        }
    }

    public var description: String {
        func text(_ excess: Excess, _ what: String) -> String {
            "\(excess.count) of \(excess.total) \(what); at most \(excess.expected) were expected"
        }
        return switch self {
        case .errors(let excess): text(excess, "requests failed")
        case .declines(let excess): text(excess, "payments were declined")
        case .latency(let excess, let time): text(excess, "payments took over \(time) ms")
        case .silent(let node): "\(node) stopped answering"
        case .notLeading(let node): "\(node) leads none of its shards"
        }
    }
}

// MARK: - As bytes

extension CanaryLimits: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(errorPoints, declinePoints, slowdown)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        errorPoints = try reader.field()
        declinePoints = try reader.field()
        slowdown = try reader.field()
    }
}

extension CanaryVerdict.Excess: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(count), UInt64(total), UInt64(expected))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        count = try reader.readInteger(Int.self)
        total = try reader.readInteger(Int.self)
        expected = try reader.readInteger(Int.self)
    }
}

extension CanaryVerdict: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .errors(let excess): writer.fields(0, excess)
        case .declines(let excess): writer.fields(1, excess)
        case .latency(let excess, let milliseconds): writer.fields(2, excess, milliseconds)
        case .silent(let node): writer.fields(3, node)
        case .notLeading(let node): writer.fields(4, node)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .errors(try reader.field())
        case 1: self = .declines(try reader.field())
        case 2: self = .latency(try reader.field(), milliseconds: try reader.field())
        case 3: self = .silent(node: try reader.field())
        case 4: self = .notLeading(node: try reader.field())
        default: throw .invalid(what: "verdict on a canary", offset: start)
        }
    }
}

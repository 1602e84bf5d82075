public import Primitives

// Compares a node's clock with those of its peers. A peer's reading is carried forward by the
// boot-time clock, which neither jumps nor runs backwards: a jump of the node's own clock shows at
// the next look, and not with the next report.
//
//   a majority of all nodes, this one among them, agrees ─────────▶ right
//   a majority without this one agrees ───────────────────────────▶ off, by so much
//   a majority is known, and no majority agrees ──────────────────▶ disputed
//   fewer are known ──────────────────────────────────────────────▶ unheard

/// The node's clock, compared with its peers'.
public enum ClockState: Hashable, Sendable {
    case right
    /// It is ahead of the majority by these milliseconds; negative when it is behind.
    case off(aheadMilliseconds: Int64)
    case disputed
    case unheard
}

/// The last readings of the peers' clocks. A value.
package struct ClockComparison: Sendable {
    private struct Reading {
        let wallTime: Timestamp
        let at: MonotonicInstant
        /// The error that the round trip may have caused.
        let errorMilliseconds: Int64
    }

    private var readings: [MemberID: Reading] = [:]

    /// The largest difference between two correct clocks: time services keep within a tenth of a
    /// second, and a machine without one drifts by as much in half a day.
    package static let toleranceMilliseconds: Int64 = 2_000
    /// A slower reading is too inaccurate.
    private static let roundTripMax = Duration.seconds(2)
    /// An older reading may be outdated: the peer's clock may have been set since.
    private static let ageMax = Duration.seconds(60)

    package init() {}

    /// Records a peer's clock, which was read between two instants of this node.
    package mutating func note(
        _ wallTime: Timestamp, of member: MemberID, askedAt: MonotonicInstant,
        heardAt: MonotonicInstant
    ) {
        let way = heardAt - askedAt
        guard way >= .zero, way <= Self.roundTripMax else { return }
        readings[member] = Reading(
            wallTime: wallTime, at: askedAt + way / 2,
            errorMilliseconds: way.wholeMilliseconds / 2 + 1)
    }

    package mutating func forget(allBut members: [MemberID]) {
        readings = readings.filter { members.contains($0.key) }
    }

    /// - Parameter memberCount: all nodes, including this one.
    package func judge(
        _ own: Timestamp, at now: MonotonicInstant, memberCount: Int
    ) -> ClockState {
        let majority = memberCount / 2 + 1
        // Every decision asks: the usual answer allocates nothing.
        let agreeingCount = readings.values.count { reading in
            distance(of: reading, from: own, at: now).map { Self.agree((0, 0), $0) } ?? false
        }
        if agreeingCount + 1 >= majority { return .right }
        let ahead: [Distance] =
            [(0, 0)] + readings.values.compactMap { distance(of: $0, from: own, at: now) }
        guard ahead.count >= majority else { return .unheard }
        func agreeing(with one: Distance) -> [Int64] {
            ahead.filter { Self.agree(one, $0) }.map(\.milliseconds)
        }
        let best = ahead.dropFirst().map(agreeing).max { $0.count < $1.count } ?? []
        guard best.count >= majority else { return .disputed }
        // The median, so that no single clock decides.
        return .off(aheadMilliseconds: -best.sorted()[best.count / 2])
    }

    /// How far a clock is ahead of this node's.
    private typealias Distance = (milliseconds: Int64, error: Int64)

    private func distance(
        of reading: Reading, from own: Timestamp, at now: MonotonicInstant
    ) -> Distance? {
        let age = now - reading.at
        guard age <= Self.ageMax else { return nil }
        let theirs = reading.wallTime.advanced(byMilliseconds: age.wholeMilliseconds)
        let (ahead, isBeyond) = theirs.milliseconds.subtractingReportingOverflow(own.milliseconds)
        return isBeyond ? nil : (ahead, reading.errorMilliseconds)
    }

    private static func agree(_ one: Distance, _ other: Distance) -> Bool {
        let (difference, isBeyond) = one.milliseconds.subtractingReportingOverflow(
            other.milliseconds)
        return !isBeyond
            && difference.magnitude <= UInt64(toleranceMilliseconds + one.error + other.error)
    }
}

/// Civil time, as far as a node knows it.
public enum ClusterTime: Hashable, Sendable {
    /// A majority of the nodes agrees on it.
    case agreed(Timestamp)
    /// This node's own clock: there is no peer to compare it with.
    case own(Timestamp)
    /// Too few peers were heard, or no majority agrees: the time of this node's clock.
    case unknown(Timestamp)

    /// False while nothing may expire.
    public var isKnown: Bool {
        switch self {
        case .agreed, .own: true
        case .unknown: false
        }
    }

    /// The best known time.
    public var timestamp: Timestamp {
        switch self {
        case .agreed(let time), .own(let time), .unknown(let time): time
        }
    }
}

package import Primitives

// Finds silent connections long before they are closed.
//
//   heard ── 2 looks without a frame ──▶ probed ── 2 more ──▶ silent ── 2 more ──▶ an outage
//     ▲────────────────────────── any bytes ─────────────────────┘
//
// Silence is counted in looks, not in time: a node whose own loop stalls blames no peer.

/// The recent behaviour of a node's connections. A value.
package struct PeerWatch: Sendable {
    /// The shell's work after a look.
    package enum Finding: Hashable, Sendable {
        /// Ask for something that the peer answers without its disk.
        case probe
        case fellSilent
    }

    private struct Line {
        /// Looks without a frame; -1 after a frame.
        var quietCount = -1
        var outageAt: MonotonicInstant?
        var avoidedUntil: MonotonicInstant?
    }

    private var lines: [MemberID: Line] = [:]

    package static let lookInterval = Duration.milliseconds(250)
    /// Liveness sends at least twice a second.
    private static let probeCount = 2
    /// Leaves a probe half a second: a round trip to any region.
    private static let silentCount = 4
    /// Longer than three retransmissions of a lost packet.
    private static let outageCount = 6
    /// A connection with two outages within this time is avoided for as long.
    private static let flapWindow = Duration.seconds(60)

    package init() {}

    package mutating func hear(_ member: MemberID) {
        lines[member, default: Line()].quietCount = -1
    }

    /// Looks at one connected peer, once in each interval.
    ///
    /// - Parameter isExpected: whether the peer owes this node a message.
    package mutating func look(
        at member: MemberID, isExpected: Bool, now: MonotonicInstant
    ) -> Finding? {
        guard var line = lines[member], isExpected || line.quietCount != 0 else { return nil }
        line.quietCount += 1
        if line.quietCount == Self.outageCount {
            if let last = line.outageAt, now - last < Self.flapWindow {
                line.avoidedUntil = now + Self.flapWindow
            }
            line.outageAt = now
        }
        lines[member] = line
        if line.quietCount == Self.probeCount { return .probe }
        return line.quietCount == Self.silentCount ? .fellSilent : nil
    }

    package func isSilent(_ member: MemberID) -> Bool {
        lines[member].map { $0.quietCount >= Self.silentCount } ?? false
    }

    package func isFlapping(_ member: MemberID, at now: @autoclosure () -> MonotonicInstant) -> Bool
    {
        lines[member]?.avoidedUntil.map { now() < $0 } ?? false
    }

    package mutating func forget(_ member: MemberID) { lines[member] = nil }
}

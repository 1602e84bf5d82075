package import Primitives

/// Measures a node's disk and connections by the writes and heartbeats of liveness. A value.
///
/// A connection is judged by its jitter, which lost packets cause and distance does not. One
/// heartbeat is timed at a time, so a single outage is a single sample.
package struct PaceMeter: Sendable {
    package enum Grade: Comparable, Sendable {
        case good
        /// Also without enough samples.
        case fair
        case suspect
        case bad
    }

    private struct Line {
        var timed: (round: UInt64, sentAt: MonotonicInstant)?
        var roundTrip: Duration?
        /// For each of the last round trips, its difference to the one before.
        var jitters: [Duration] = []

        var grade: Grade {
            // A single outage adds at most four: two as it begins, and two as it ends.
            switch jitters.reduce(0, { $0 + PaceMeter.retransmissionCount(in: $1) }) {
            case 0 where jitters.count == PaceMeter.roundTripCount: .good
            case ...2: .fair
            case ...4: .suspect
            default: .bad
            }
        }

        func hasStalled(at now: MonotonicInstant) -> Bool {
            let overdue: Duration = now - (timed?.sentAt ?? now) - (roundTrip ?? .zero)
            return max(overdue, jitters.max() ?? .zero) >= PaceMeter.stall
        }
    }

    private var lines: [MemberID: Line] = [:]
    private var writes: [Duration] = []
    private var writingSince: MonotonicInstant?
    private var lookedAt: MonotonicInstant?

    /// Four seconds of heartbeats between regions.
    private static let roundTripCount = 8
    /// A little less than TCP's shortest retransmission timeout, 200 ms.
    private static let retransmission = Duration.milliseconds(170)
    /// Nearly three retransmissions of one packet. Milder loss costs less than a handover.
    private static let stall = Duration.milliseconds(1300)
    /// The time in which a large frame leaves for another continent.
    private static let bulkTime = Duration.seconds(3)
    /// More writes in a row than one checkpoint delays.
    private static let writeCount = 4
    /// A sale's writes then take most of a second.
    private static let slowWrite = Duration.milliseconds(250)
    /// Far below `slowWrite`, so that equal disks never get opposite grades.
    private static let quickWrite = Duration.milliseconds(60)
    /// A loop that lags by less cannot feign a retransmission.
    private static let lagMax = Duration.milliseconds(80)

    package init() {}

    private static func retransmissionCount(in jitter: Duration) -> Int {
        jitter < retransmission ? 0 : jitter < retransmission * 2 ? 1 : 2
    }

    package mutating func beginWrite(at now: MonotonicInstant) { writingSince = now }

    package mutating func endWrite(at now: MonotonicInstant) {
        guard let since = writingSince else { return }
        writingSince = nil
        if writes.count == Self.writeCount { writes.removeFirst() }
        writes.append(now - since)
    }

    package mutating func sent(round: UInt64, to peer: MemberID, at now: MonotonicInstant) {
        if lines[peer]?.timed == nil { lines[peer, default: Line()].timed = (round, now) }
    }

    /// - Parameter bulkAt: the last time that the connection carried a large frame.
    package mutating func answered(
        round: UInt64, by peer: MemberID, at now: MonotonicInstant, bulkAt: MonotonicInstant? = nil
    ) {
        guard let timed = lines[peer]?.timed, round >= timed.round,
            var line = lines.removeValue(forKey: peer)
        else { return }
        defer { lines[peer] = line }
        line.timed = nil
        // A peer skips heartbeats while it stores a promise.
        guard round == timed.round else { return }
        if let bulkAt, timed.sentAt - bulkAt < Self.bulkTime {
            // The heartbeat has queued behind it. Old samples age all the same.
            line.jitters = Array(line.jitters.dropFirst())
            return
        }
        let roundTrip = now - timed.sentAt
        if let last = line.roundTrip {
            let change = max(roundTrip, last) - min(roundTrip, last)
            if line.jitters.count == Self.roundTripCount { line.jitters.removeFirst() }
            line.jitters.append(change)
        }
        line.roundTrip = roundTrip
    }

    package mutating func forget(_ peer: MemberID) { lines[peer] = nil }

    /// Drops all samples if this look is late. They would measure the node's own load, which would
    /// follow its groups to the next leader.
    package mutating func look(at now: MonotonicInstant) {
        if let lookedAt, now < lookedAt || now - lookedAt > PeerWatch.lookInterval + Self.lagMax {
            self = PaceMeter()
        }
        lookedAt = now
    }

    package func disk(at now: MonotonicInstant) -> Grade {
        guard writes.count == Self.writeCount else { return .fair }
        if writes.allSatisfy({ $0 >= Self.slowWrite }) { return .bad }
        if writes.count(where: { $0 >= Self.slowWrite / 2 }) > 1 { return .suspect }
        let isWaiting = now - (writingSince ?? now) >= Self.quickWrite
        return !isWaiting && writes.allSatisfy { $0 < Self.quickWrite } ? .good : .fair
    }

    /// The grade of the best connections that give this node a majority. Silence alone is never
    /// bad: `Probation` deals with it.
    package func network(to peers: [MemberID], at now: MonotonicInstant, hears: (MemberID) -> Bool)
        -> Grade
    {
        guard !peers.isEmpty else { return .fair }
        let grades = peers.map { max(lines[$0]?.grade ?? .fair, hears($0) ? .good : .suspect) }
            .sorted()
        let needed = grades[(peers.count - 1) / 2]
        guard needed >= .suspect, grades.last == .bad else { return needed }
        return peers.contains { lines[$0]?.hasStalled(at: now) == true } ? .bad : .suspect
    }
}

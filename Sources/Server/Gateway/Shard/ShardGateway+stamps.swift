import Cluster
import Environment
import Primitives

extension ShardGateway {
    /// The time for which a new leader waits for its peers' clocks, which are read with each new
    /// connection.
    private static let timePatience = Duration.seconds(2)

    /// Starts a term's stamps.
    ///
    /// - Parameter stored: the shard's last stamp.
    func beginStamps(after stored: Timestamp) async {
        let end = loop.now + Self.timePatience
        while !host.clusterTime.isKnown, loop.now < end, !hasEnded {
            await loop.sleep(for: .milliseconds(20))
        }
        stamps = StampClock(stored: stored, time: host.clusterTime, now: loop.now)
    }

    /// The stamp of the next entry, and the time of present decisions.
    func nextStamp() -> Timestamp {
        stamps.next(
            host.clusterTime, now: loop.now,
            mayCorrect: host.clusterVersion.supports(.correctedStamps))
    }

    /// The time of payments, payouts and events in a mode. Keys never go by the test clock.
    func now(isLive: Bool) -> Timestamp {
        nextStamp().advanced(byMilliseconds: isLive ? 0 : testLead)
    }

    /// An entry with these facts, and with a correction if the stamps were set back.
    func entry(_ events: [ShardEvent]) -> ShardEntry {
        let stamp = nextStamp()
        var kept: [ShardEvent] = []
        kept.reserveCapacity(events.count + 4)
        if host.clusterVersion.supports(.events) { kept.append(.eventsKept) }
        if host.clusterVersion.supports(.testClock) { kept.append(.testClock(lead: testLead)) }
        if host.clusterVersion.supports(.hourlyTotals), events.contains(where: { $0.isCounted }) {
            kept.append(.countsInTotals)
        }
        kept += events
        if host.clusterVersion.supports(.furtherEvents),
            events.contains(where: { $0.isToldInTwoWays })
        {
            kept.append(.allChangesTold)
        }
        if let rows = radar.profiles?.takeRows(), !rows.isEmpty { kept.append(.radar(rows)) }
        if stamps.isCorrected { kept.append(.clockCorrected) }
        return ShardEntry(stamp: stamp, events: kept)
    }

    func noteApplied(_ entry: ShardEntry) {
        if entry.isCorrected { stamps.correctionApplied() }
    }
}

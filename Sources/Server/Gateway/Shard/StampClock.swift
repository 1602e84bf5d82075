package import Cluster
package import Primitives

/// The stamps that a leader gives to its shard's entries during one term.
///
///   time is           stamps
///   ----------------  ----------------------------------------------------------------------------
///   agreed            follow it; what an earlier leader dated ahead of it is corrected at once
///   this node's own   follow it, but forwards no faster than the boot-time clock: a clock that
///                     jumps ahead must not make every key expire. After a jump back they go at
///                     half the pace until it has caught up, so that holds still end
///   unknown           go on from the last one with the boot-time clock
///
/// Except for corrections they never decrease.
package struct StampClock {
    private var stamp: Timestamp
    /// The reference for forward jumps of the own clock: the first stamp of the term, or the
    /// last one that was agreed.
    private var anchor: (stamp: Timestamp, instant: MonotonicInstant)
    /// The last stamp that a clock gave, and when.
    private var lead: (stamp: Timestamp, instant: MonotonicInstant)
    /// Stamps were set back, and the shard's log does not have the correction yet.
    package private(set) var isCorrected = false

    /// The largest forward step of the node's own clock in a term: a correction, not a jump.
    private static let slackMilliseconds: Int64 = 1000
    /// Stamps further ahead are corrected: two leaders whose clocks are right differ by less.
    private static let aheadMax: Int64 = 5000
    /// The same for a node on its own: a clock that was set back by less may be wrong, and expiries
    /// would be delayed by as much.
    private static let aheadOfOwnMax: Int64 = 86_400_000

    /// - Parameter stored: the shard's last stamp.
    package init(stored: Timestamp, time: ClusterTime, now: MonotonicInstant) {
        stamp = stored
        switch time {
        case .agreed(let time), .own(let time): anchor = (max(stored, time), now)
        // A shard without a stamp starts with the clock.
        case .unknown(let time): anchor = (stored.milliseconds > 0 ? stored : time, now)
        }
        lead = anchor
    }

    /// - Parameter mayCorrect: whether all nodes can read corrections in the log.
    package mutating func next(
        _ time: ClusterTime, now: MonotonicInstant, mayCorrect: Bool
    ) -> Timestamp {
        switch time {
        case .agreed(let time):
            if mayCorrect, stamp.milliseconds - time.milliseconds > Self.aheadMax {
                correct(to: time, now)
            }
            follow(time, now)
            anchor = (max(stamp, time), now)
        case .own(let time):
            let passed = (now - anchor.instant).wholeMilliseconds
            let bound = anchor.stamp.advanced(
                byMilliseconds: passed + passed / 1000 + Self.slackMilliseconds)
            let shown = min(time, bound)
            if mayCorrect, stamp.milliseconds - shown.milliseconds > Self.aheadOfOwnMax {
                correct(to: shown, now)
            }
            follow(shown, now)
        case .unknown:
            stamp = max(
                stamp, lead.stamp.advanced(byMilliseconds: (now - lead.instant).wholeMilliseconds))
        }
        return stamp
    }

    private mutating func follow(_ shown: Timestamp, _ now: MonotonicInstant) {
        let slow = lead.stamp.advanced(byMilliseconds: (now - lead.instant).wholeMilliseconds / 2)
        if shown >= slow { lead = (shown, now) }
        stamp = max(stamp, shown, slow)
    }

    private mutating func correct(to time: Timestamp, _ now: MonotonicInstant) {
        stamp = time
        lead = (time, now)
        isCorrected = true
    }

    /// The correction is in the shard's log.
    package mutating func correctionApplied() { isCorrected = false }
}

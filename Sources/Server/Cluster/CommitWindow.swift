package import Primitives

/// The commands that a leader needs under way to stay busy. The fastest recent commit shows how
/// many of them are only on their way to a far quorum. A value.
package struct CommitWindow: Sendable {
    /// Two full batches of a busy shard.
    private static let countMin = 64
    /// One of them, which a flood leaves free while other merchants send.
    static let reserveCount = countMin / 2
    /// A commit within a region.
    private static let nearTime = Duration.milliseconds(5)
    /// One more entry for each of these beyond it: 10,000 entries a second, more than a loop makes.
    private static let entryTime = Duration.microseconds(100)
    /// After one or two of these a quorum that has moved away is known.
    private static let period = Duration.milliseconds(500)

    /// The entry that is being timed.
    private var probe: (index: LogIndex, at: MonotonicInstant)?
    private var periodStart = MonotonicInstant(nanoseconds: 0)
    private var fastest = (present: Duration.zero, previous: Duration.zero)

    package init() {}

    package mutating func proposed(_ index: LogIndex, at now: MonotonicInstant) {
        if probe == nil { probe = (index, now) }
    }

    package mutating func committed(through index: LogIndex, at now: MonotonicInstant) {
        guard let timed = probe, timed.index <= index else { return }
        probe = nil
        if now - periodStart >= Self.period {
            (periodStart, fastest) = (now, (now - timed.at, fastest.present))
        }
        fastest.present = min(fastest.present, now - timed.at)
    }

    /// False while no commit comes: that is an election, and no overload.
    ///
    /// - Parameters:
    ///   - waitingCount: the commands that wait for a read, or to be proposed.
    ///   - openCount: the proposals that are not applied.
    package func isFull(waitingCount: Int, openCount: Int, at now: MonotonicInstant) -> Bool {
        guard waitingCount + openCount >= Self.countMin else { return false }
        if let probe, now - probe.at >= Self.period { return false }
        let distance = max(.zero, min(fastest.present, fastest.previous) - Self.nearTime)
        return waitingCount + max(0, openCount - Int(distance / Self.entryTime)) >= Self.countMin
    }
}

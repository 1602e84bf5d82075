package import Primitives

/// A node's moments for writing to its store beside a large job. A value.
///
/// Replicas that write together are slow together, and a commit then waits for one of them. So each
/// node has its own moment in each period of the wall clock. A wrong clock only moves it.
package struct WriteTurn: Sendable {
    /// In milliseconds. A shorter one writes the same pages more often, a longer one more at once.
    package static let period: Int64 = 200
    /// The least pause, so that a timer that fires early does not meet its moment again.
    private static let pauseMin = period / 4

    private let offset: Int64

    package init(of member: MemberID) {
        // Members are numbered in a row, and multiples of the golden ratio spread any row evenly.
        let fraction = Int64((member.rawValue &* 0x9E37_79B9_7F4A_7C15) >> 48)
        offset = (fraction * Self.period) >> 16
    }

    /// The time until the next moment.
    package func pause(at time: Timestamp) -> Duration {
        let ahead = offset - time.milliseconds % Self.period - Self.pauseMin
        return .milliseconds(Self.pauseMin + (ahead + 2 * Self.period) % Self.period)
    }
}

package import Primitives

/// The indexes of a log that are archived.
package struct LogCoverage: Sendable {
    /// Rising, with a hole between any two.
    private var runs: [ClosedRange<LogIndex>] = []

    /// - Parameter segments: sorted by their first index; they may overlap.
    init(_ segments: [ClosedRange<LogIndex>]) {
        for segment in segments {
            if let last = runs.last, segment.lowerBound <= last.upperBound &+ 1 {
                runs[runs.count - 1] = last.lowerBound...max(last.upperBound, segment.upperBound)
            } else {
                runs.append(segment)
            }
        }
    }

    /// Nil when all entries in between are there.
    package func firstMissing(after start: LogIndex, through end: LogIndex) -> LogIndex? {
        guard start < end else { return nil }
        let last = runs.first { $0.contains(start + 1) }?.upperBound ?? start
        return last < end ? last + 1 : nil
    }
}

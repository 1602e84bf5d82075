import Synchronization

/// Bounds the requests in flight that need no secret key, so that strangers cannot take the place
/// of a shop's server. Loop only.
package final class VisitLimit: Sendable {
    private let count = Atomic(0)
    private let maximum: Int

    init(maximum: Int) { self.maximum = maximum }

    /// False where there is no room; otherwise `end` has to follow, with the same weight.
    package func begin(weight: Int = 1) -> Bool {
        guard count.load(ordering: .relaxed) < maximum else { return false }
        count.add(weight, ordering: .relaxed)
        return true
    }

    package func end(weight: Int = 1) { count.subtract(weight, ordering: .relaxed) }
}

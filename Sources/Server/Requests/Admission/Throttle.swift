package import Primitives

// A request that its shard's leader sheds has been read, sealed and forwarded in vain. So after a
// refusal the forwarding node passes only about as many like requests as the leader takes, evenly
// spaced, and refuses the others before it reads their forms.
//
//     in the last period                       the next period's allowance
//     ---------------------------------------  ---------------------------------------------
//     the first refusal; nothing passed        half of the arrivals
//     the leader refused some                  those that it took, and at least 3/4 of before
//     it refused none, and more arrived        more by 1/16, then by 2/16, and so on
//     it refused none, and no more arrived     the throttle ends

/// Paces one merchant's requests of one kind at a node that forwards them. A value.
package struct Throttle: Sendable {
    /// The leader's queue has requests for longer than this, so it stays busy through the first.
    package static let period = Duration.milliseconds(100)
    /// So many always pass, and show when the leader has room again.
    private static let allowanceMin = 2

    private var start: MonotonicInstant
    /// Zero in the first period.
    private var allowance = 0
    private var (arrivedCount, passedCount, refusedCount) = (0, 0, 0)
    /// The periods in a row without a refusal.
    private var calmCount = 0

    /// Begins with a refusal.
    package init(at now: MonotonicInstant) { start = now }

    /// Whether requests pass freely again, so that the throttle can be dropped.
    package func hasEnded(at now: MonotonicInstant) -> Bool {
        guard now - start >= Self.period else { return false }
        if now - start >= Self.period * 3 { return true }
        return allowance == 0
            ? arrivedCount <= Self.allowanceMin : refusedCount == 0 && arrivedCount <= allowance
    }

    /// The leader has shed a request.
    package mutating func noteRefusal(at now: MonotonicInstant) {
        if hasEnded(at: now) { self = Throttle(at: now) } else { refusedCount += 1 }
    }

    /// Counts a request; false when it is refused here.
    package mutating func passes(at now: MonotonicInstant) -> Bool {
        guard !hasEnded(at: now) else { return true }
        if now - start >= Self.period { beginPeriod(at: now) }
        arrivedCount += 1
        guard allowance > 0, Self.period * passedCount <= (now - start) * allowance else {
            return false
        }
        passedCount += 1
        return true
    }

    private mutating func beginPeriod(at now: MonotonicInstant) {
        if allowance == 0 {
            allowance = arrivedCount / 2
        } else if refusedCount > 0 {
            calmCount = 0
            allowance = max(allowance * 3 / 4, passedCount - refusedCount)
        } else {
            calmCount += 1
            allowance += max(1, allowance * calmCount / 16)
        }
        allowance = max(allowance, Self.allowanceMin)
        (start, arrivedCount, passedCount, refusedCount) = (now, 0, 0, 0)
    }
}

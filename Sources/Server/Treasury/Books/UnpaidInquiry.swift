import Connectors
import Primitives

/// A shard's daily question to a link's reader: is the overdue money in a balance that the
/// processor does not pay out?
struct UnpaidInquiry {
    private enum State {
        case idle
        case asked(on: CivilDay, until: MonotonicInstant)
        case answered(on: CivilDay)
    }

    private var state = State.idle
    /// By currency, the last answer that had it.
    private var seen: [String: (since: Timestamp, on: CivilDay)] = [:]

    /// A balance that has become positive may wait for a weekly payout.
    private static let graceDayCount: Int64 = 7

    var hasBalances: Bool { !seen.isEmpty }
    var isOpen: Bool { if case .asked = state { true } else { false } }

    /// Whether the day has its answer; otherwise it asks. A live link's reader gets more than its
    /// longest pause, and a test link's two visits.
    mutating func isReady(on day: CivilDay, isLive: Bool, at now: MonotonicInstant) -> Bool {
        switch state {
        case .answered(day): return true
        case .asked(_, let end): state = .asked(on: day, until: end)
        case .idle, .answered: state = .asked(on: day, until: now + .seconds(isLive ? 10_800 : 150))
        }
        return false
    }

    /// The processor may be down, and a link without a credential has no reader.
    func hasExpired(at now: MonotonicInstant) -> Bool {
        if case .asked(_, let end) = state { end <= now } else { false }
    }

    mutating func take(_ balances: [UnpaidBalance]) {
        guard case .asked(let day, _) = state else { return }
        for balance in balances { seen[balance.currency] = (balance.since, day) }
        state = .answered(on: day)
    }

    func covers(_ currency: String, madeAt time: Timestamp, on day: CivilDay) -> Bool {
        guard let last = seen[currency] else { return false }
        return last.since <= time && day <= last.on.advanced(by: Self.graceDayCount)
    }
}

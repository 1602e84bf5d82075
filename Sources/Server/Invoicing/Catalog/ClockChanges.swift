import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Decides the commands about test clocks. They only set a status, and the clock's timer does the
/// work.
struct ClockChanges {
    let context: CommandContext
    /// By the clock of the mode.
    let now: Timestamp

    func create(_ frozen: Timestamp, name: String?) throws(Refusal) -> Change {
        guard !context.owner.isLive else {
            throw .terms("Test clocks can only be used in test mode. Use a test key.")
        }
        var clock = TestClock(
            id: TestClockID(stem: context.newStem()), owner: context.owner, created: now,
            frozen: frozen)
        clock.name = name
        return try .storing(.testClock(clock), as: .clockCreated)
    }

    func advance(_ id: TestClockID, to target: Timestamp) async throws(Refusal) -> Change {
        var clock = try await clock(id)
        guard clock.status == .ready else {
            throw .terms("The test clock is still advancing. Wait until its status is ready.")
        }
        guard target > clock.frozen else {
            throw .terms(
                "frozen_time must be after the test clock's current frozen time, "
                    + "\(clock.frozen.seconds).", param: "frozen_time")
        }
        let last = await farthestTarget(of: clock)
        guard target <= last else {
            throw .terms(
                "You can only advance a test clock by up to two intervals of its shortest "
                    + "subscription, or by two years without one: now up to \(last.seconds).",
                param: "frozen_time")
        }
        (clock.version, clock.status) = (clock.version + 1, .advancing(target: target))
        return try .storing(.testClock(clock), as: .clockAdvancing)
    }

    func delete(_ id: TestClockID) async throws(Refusal) -> Change {
        var clock = try await clock(id)
        (clock.version, clock.status) = (clock.version + 1, .deleting)
        return try .storing(.testClock(clock), as: .clockDeleted)
    }

    private func clock(_ id: TestClockID) async throws(Refusal) -> TestClock {
        guard let clock: TestClock = await context.replica.stored(id.stem),
            clock.owner == context.owner, !clock.header.isDeleted
        else { throw .terms(missing: "billingclock", id.description) }
        return clock
    }

    /// Bounds the steps of one advance. Months and years count at their longest.
    private func farthestTarget(of clock: TestClock) async -> Timestamp {
        var shortest: Int?
        for id in clock.customers {
            for id in await context.replica.customer(id)?.details?.billing.subscriptions ?? [] {
                let subscription: Subscription? = await context.replica.stored(id.stem)
                guard let recurrence = subscription?.items.first?.price.recurring else { continue }
                shortest = min(shortest ?? .max, recurrence.dayCountMax)
            }
        }
        return clock.frozen.advanced(
            byMilliseconds: 2 * Int64(shortest ?? 366) * CivilDay.milliseconds)
    }
}

extension Recurrence {
    fileprivate var dayCountMax: Int {
        switch interval {
        case .day: count
        case .week: count * 7
        case .month: count * 31
        case .year: count * 366
        }
    }
}

import Cluster
import Environment
import Payments
import Primitives
import Records
import StateStore

// Holds merchants to their daily volumes, for one term. Nothing is stored: the first payment under
// a limit has the day's attempts read, and commits keep the sum from then on.
//
//   admit ─▶ reserved ─┬─ committed ─────────▶ counted by the payment's state
//                      └─ the lane is left ──▶ counted as before
//
// No await lies between comparing and reserving, so payments cannot pass a limit together.
actor VolumeKeeper: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private final class Count {
        var volume: DayVolume
        /// The payments that have changed during the reading; nil once that has ended.
        var changed: Set<PaymentID>? = []
        /// Changed payments that had left memory at once, and are being read.
        var unreadCount = 0

        init(of day: CivilDay) { volume = DayVolume(of: day) }
    }

    private let replica: Replica<GatewayMachine>
    private let clock: ShardClock
    private let deferrals: DeferralQueue
    private var counts: [MerchantMode: Count] = [:]
    private var reservations: [PaymentID: (count: Count, before: Money?)] = [:]

    /// Other payments wait for the same thread.
    private static let pageCount = 256
    /// A decision has to be sent within seconds. After this wait its caller is told to retry.
    private static let patience = Duration.seconds(1)

    init(_ replica: Replica<GatewayMachine>, clock: ShardClock, deferrals: DeferralQueue) {
        (self.replica, self.clock, self.deferrals) = (replica, clock, deferrals)
        loop = replica.host.loop
    }

    /// Nil where the amount fits.
    ///
    /// - Parameter payment: gets the amount reserved. Its actor holds its lane.
    func refusal(
        of amount: Money, for owner: MerchantMode, within limit: Money, at rates: Converter?,
        reservingFor payment: Payment?
    ) async -> Refusal? {
        let end = loop.now + Self.patience
        var count = today(of: owner)
        while count.changed != nil || count.unreadCount > 0 {
            guard loop.now < end else { return .noLinkAvailable }
            await loop.sleep(for: .milliseconds(2))
            count = today(of: owner)
        }
        if let payment {
            // A command may be decided twice, and on events that are not committed yet.
            release(payment.id)
            reservations[payment.id] = (count, count.volume[payment.id])
            count.volume[payment.id] = DayVolume.share(of: payment, on: count.volume.day)
        }
        guard let fits = count.volume.admits(amount, within: limit, at: rates) else {
            return .noLinkAvailable
        }
        guard fits else { return .object(.unserved(.dailyVolumeReached)) }
        if let id = payment?.id {
            let sum = amount.minorUnits + (count.volume[id]?.minorUnits ?? 0)
            count.volume[id] = Money(minorUnits: sum, currency: amount.currency)
        }
        return nil
    }

    /// Takes back a reservation that no commit has followed.
    func release(_ id: PaymentID) {
        guard !reservations.isEmpty, let (count, before) = reservations.removeValue(forKey: id)
        else { return }
        count.volume[id] = before
    }

    func committed(_ events: [ShardEvent]) {
        guard !counts.isEmpty else { return }
        for case .payment(let scope, _, _) in events {
            let (id, owner) = (scope.payment, MerchantMode(scope))
            guard let count = counts[owner] else { continue }
            reservations[id] = nil
            if count.volume.day != day(of: owner) {
                counts[owner] = nil
            } else if case .payment(let found)? = replica.aggregate(.payment(id, in: replica.group))
            {
                follow(found.payment, in: count)
            } else {
                count.unreadCount += 1
                loop.spawn { await self.read(id, into: count) }
            }
        }
    }

    private func follow(_ payment: Payment, in count: Count) {
        count.changed?.insert(payment.id)
        count.volume[payment.id] = DayVolume.share(of: payment, on: count.volume.day)
    }

    private func day(of owner: MerchantMode) -> CivilDay {
        CivilDay(clock.now(isLive: owner.isLive))
    }

    private func today(of owner: MerchantMode) -> Count {
        let day = day(of: owner)
        if let count = counts[owner], count.volume.day == day { return count }
        let count = Count(of: day)
        counts[owner] = count
        loop.spawn { await self.readDay(of: owner, into: count) }
        return count
    }

    // MARK: Reading

    private func read(_ id: PaymentID, into count: Count) async {
        if let payment = await replica.payment(id) { follow(payment, in: count) }
        count.unreadCount -= 1
    }

    private func readDay(of owner: MerchantMode, into count: Count) async {
        for id in deferrals.onLoop({ $0.amounts(of: owner) }).keys.sorted() {
            if let payment = await replica.payment(id) { follow(payment, in: count) }
        }
        var position: ListPosition? = ListPosition(
            created: count.volume.day.start.milliseconds, id: "")
        while let start = position {
            guard let page = await page(of: owner, on: count.volume.day, after: start) else {
                return
            }
            for (id, share) in page.shares where count.changed?.contains(id) == false {
                count.volume[id] = share
            }
            position = page.next
        }
        count.changed = nil
    }

    private struct Page {
        var shares: [(PaymentID, Money)] = []
        var next: ListPosition?
    }

    /// Nil when the node ends.
    private func page(of owner: MerchantMode, on day: CivilDay, after start: ListPosition) async
        -> Page?
    {
        let group = replica.group
        let query = AggregateQuery(
            group: group, kind: .attempt, owner: owner.listText, cursor: .before(start),
            limit: Self.pageCount)
        let places: [PaymentIndexEntry] = await replica.list(query).reversed().compactMap {
            if case .attempt(let place) = $0 { place } else { nil }
        }
        let keys = places.map { AggregateKey.payment($0.payment, in: group) }
        return await replica.read(keys) { found in
            var page = Page()
            for (place, key) in zip(places, keys) {
                guard case .payment(let recorded)? = found[key] else { continue }
                page.shares.append((place.payment, DayVolume.share(of: recorded.payment, on: day)))
                guard places.count == Self.pageCount else { continue }
                let attempt = recorded.payment.attempts[place.number]
                let row = AggregateKey.attempt(
                    attempt.trace, attempt.arrangement, of: owner.merchant, in: group)
                page.next = ListPosition(created: place.created.milliseconds, id: row.id)
            }
            return page
        }
    }
}

import Billing
import Cluster
import Gateway
import Payments
import Primitives
import Records

// A test clock's own work. Each entry leaves a state from which another leader goes on.
//
//   advancing ─▶ the earliest step of its customers ─▶ the clock moves to it ─▶ the step ─┐
//       ▲                    │ none before the target                                     │
//       │                    └─▶ ready ─ after 30 days ─▶ deleting ─▶ deleted             │
//       └─────────────────────────────────────────────────────────────────────────────────┘

/// Advances or deletes one test clock. Loop only.
struct ClockRunner {
    let shard: ShardGateway
    let id: TestClockID
    /// Does a step of a record at that time of the clock.
    let step: (RecordID, Timestamp) async -> BillingTimer.Step

    private struct Next {
        let id: RecordID
        let time: Timestamp
        /// Whether it is an invoice whose attempt has had no answer yet.
        var isAwaited = false
    }

    func run() async {
        while !shard.hasEnded, let clock: TestClock = await shard.replica.stored(id.stem) {
            switch clock.status {
            case .ready:
                guard clock.expires <= shard.clock.now(isLive: false),
                    await change(clock, told: .clockDeleted, { $0.status = .deleting })
                else { return }
            case .advancing(let target):
                guard await advance(clock, to: target) else { return }
            case .deleting:
                guard await delete(clock) else { return }
            case .deleted: return
            }
        }
    }

    /// False when it has to wait for a link or an outcome; the scheduler comes again.
    private func advance(_ clock: TestClock, to target: Timestamp) async -> Bool {
        var now = clock.frozen
        // Steps that wait for another of their customer.
        var waiting: [CustomerID: Set<RecordID>] = [:]
        var nexts: [(customer: CustomerID, next: Next?)] = []
        for customer in clock.customers { nexts.append((customer, await next(of: customer))) }
        while let (place, next) = Self.earliest(of: nexts.map(\.next)), next.time <= target {
            guard !next.isAwaited, !shard.hasEnded else { return false }
            await shard.spend(1, for: clock.owner)
            let customer = nexts[place].customer
            if next.time > now {
                now = next.time
                guard await change(clock, told: nil, { $0.frozen = now }) else { return true }
            } else if await status() != clock.status {
                return true
            }
            switch await step(next.id, now) {
            case .blocked: return false
            case .none: waiting[customer, default: []].insert(next.id)
            case .done: waiting[customer] = nil
            }
            nexts[place].next = await self.next(of: customer, but: waiting[customer] ?? [])
        }
        // An outcome or a request may have brought a further step meanwhile.
        for customer in await stored()?.customers ?? [] {
            let next = await next(of: customer, but: waiting[customer] ?? [])
            if let next, next.time <= target { return true }
        }
        await change(clock, told: .clockReady) { ($0.frozen, $0.status) = (target, .ready) }
        return true
    }

    private static func earliest(of nexts: [Next?]) -> (place: Int, next: Next)? {
        nexts.enumerated().compactMap { place, next in next.map { (place: place, next: $0) } }
            .min { $0.next.time < $1.next.time }
    }

    /// At one time invoices come first: a subscription's next period waits for them.
    private func next(of id: CustomerID, but waiting: Set<RecordID> = []) async -> Next? {
        guard let billing = await shard.replica.customer(id)?.details?.billing else { return nil }
        var (invoices, records) = (billing.invoices, [MerchantRecord]())
        for id in billing.subscriptions {
            guard let one: Subscription = await shard.replica.stored(id.stem) else { continue }
            invoices += one.invoices
            records.append(.subscription(one))
        }
        for id in invoices.reversed() {
            guard let one = await shard.replica.record(RecordID(.invoice, id.stem)) else {
                continue
            }
            records.insert(one, at: 0)
        }
        let nexts: [Next?] = records.map { record in
            guard let id = record.id else { return nil }
            if case .invoice(let invoice) = record, invoice.awaitsAnswer {
                return Next(id: id, time: Timestamp(milliseconds: .min), isAwaited: true)
            }
            guard !waiting.contains(id) else { return nil }
            return BillingEngine.nextStep(of: record).map { Next(id: id, time: $0) }
        }
        return Self.earliest(of: nexts)?.next
    }

    private func delete(_ clock: TestClock) async -> Bool {
        let context = CommandContext(shard, of: clock.owner)
        for id in clock.customers where await shard.replica.customer(id)?.details != nil {
            await shard.spend(1, for: clock.owner)
            // A customer under a legal hold stays.
            if case .failure = await context.commit(DeleteCustomer(id: id)) { return false }
        }
        return await change(clock, told: nil) { ($0.status, $0.customers) = (.deleted, []) }
    }

    private func stored() async -> TestClock? { await shard.replica.stored(id.stem) }
    private func status() async -> TestClock.Status? { await stored()?.status }

    /// Commits a change of the newest version, if that still has the status of `clock`.
    @discardableResult
    private func change(
        _ clock: TestClock, told event: EventType?, _ edit: (inout TestClock) -> Void
    ) async -> Bool {
        await shard.lanes.holding {
            [Lane(of: .testClock(clock))]
        } _: {
            guard var next = await stored(), next.status == clock.status else { return false }
            edit(&next)
            next.version += 1
            return await shard.proposeCertainly([.recordChanged(.testClock(next), told: event)])
        }
    }
}

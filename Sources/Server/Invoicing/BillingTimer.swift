import Billing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import Vault

/// Does one step that a subscription or an invoice takes by itself. The caller holds no lane. Loop
/// only.
struct BillingTimer {
    let shard: ShardGateway
    let collector: Collector
    /// False while another invoice tries the card. A turn ends with the step.
    let takeTurn: @Sendable (CardTurns.Card) -> Bool

    enum Step {
        /// Nothing was due, or the step waits for another record.
        case none
        /// An attempt could not begin, as without a link or the card's turn.
        case blocked
        /// These records may be due now.
        case done(next: [RecordID])
    }

    /// As long as a caller waits for a payment.
    static let attemptPatience = Duration.seconds(25)
    private static let minute: Int64 = 60_000
    private static let hour = 60 * minute
    /// As long as an event is retried.
    private static let webhookPatience = DeliveryProgress.patience

    /// - Parameter until: the time of its test clock; nil for a step by the record's timer.
    func step(_ id: RecordID, until: Timestamp? = nil) async -> Step {
        guard let record = await shard.replica.record(id), let customer = record.billedCustomer
        else { return .none }
        let now = shard.clock.now(isLive: record.isLive)
        guard until != nil || record.header.due.map({ $0 <= now }) == true else { return .none }
        guard !isPaused(record),
            let mark = shard.work.beginUnlessHeld(.timer(id.kind, id.stem, record.owner))
        else { return .blocked }
        defer { mark.end() }
        if let pause = await pause(before: record, at: now) {
            if until == nil { await postpone(record, to: now.advanced(byMilliseconds: pause)) }
            return .none
        }
        if case .invoice(let invoice) = record, await collector.followAdopted(by: invoice) {
            return .done(next: await waiting(for: invoice))
        }
        if until == nil, case .invoice(let invoice) = record,
            let time = await nextCheck(ofControlled: invoice, at: now)
        {
            await postpone(record, to: time)
            return .none
        }
        if case .invoice(let invoice) = record { await collector.releaseBlocked(invoice) }
        let desk = BillingDesk(shard, of: record.owner)
        let input = BillingInput.due(id, until: until)
        guard let decision = await desk.commit(input, of: customer) else { return .none }
        guard let directive = decision.directive else {
            let next = decision.stored.filter { $0.billedCustomer != nil }.compactMap(\.id)
            return next.isEmpty ? .none : .done(next: next)
        }
        // A caller's attempt takes a free turn too, but never waits for one.
        if case .attempt(let plan) = directive,
            let method = await shard.replica.method(plan.method),
            let card = CardTurns.Card(method.snapshot, of: customer, record.owner),
            !takeTurn(card), plan.isAutomatic
        {
            return .blocked
        }
        let deadline = shard.loop.now + Self.attemptPatience
        guard await collector.perform(directive, from: input, of: record.owner, deadline: deadline),
            case .invoice(let invoice) = record
        else { return if case .attempt = directive { .blocked } else { .none } }
        return await .done(next: [id] + waiting(for: invoice))
    }

    /// Its subscription, or after that one's end the invoice of the next period.
    private func waiting(for invoice: Invoice) async -> [RecordID] {
        guard let id = invoice.subscription else { return [] }
        let subscription: Subscription? = await shard.replica.stored(id.stem)
        guard subscription?.status.ended != nil,
            let end = invoice.lines.first(where: { $0.item == nil })?.billed.period.end
        else { return [RecordID(.subscription, id.stem)] }
        let ids = BillingIDs(of: invoice.owner) { sha256Digest(of: $0) }
        return [RecordID(.invoice, ids.renewal(of: id, at: end).stem)]
    }

    /// An operator's pause spares an attempt that a caller waits for, and the end of a begun one.
    private func isPaused(_ record: MerchantRecord) -> Bool {
        guard shard.work.pauses(record.merchant) else { return false }
        if Invoice(record: record)?.collection == .requested(.automatic) { return true }
        return record.kind == .subscription || BillingEngine.nextStep(of: record) != nil
    }

    /// The milliseconds for which the record's step has to wait; nil if it may be done now.
    private func pause(before record: MerchantRecord, at now: Timestamp) async -> Int64? {
        var finalizes: Timestamp?
        if case .invoice(let invoice) = record {
            switch invoice.collection {
            case .finalizes(let time): finalizes = time
            case .requested, .scheduled: break
            // The money of a closed merchant goes on.
            case .none, .running, .closing, .held: return nil
            }
        }
        // A merchant may be reopened. The engine then leaves the overdue charges to it.
        if let closed = await shard.replica.account(record.merchant)?.closed {
            return min(max(now.milliseconds - closed.milliseconds, Self.hour), 24 * Self.hour)
        }
        // The merchant may want to add items to a renewal's draft.
        guard case .invoice(let invoice) = record, record.isLive, let finalizes,
            case let left = finalizes.milliseconds + Self.webhookPatience - now.milliseconds,
            left > 0, let since = await shard.deliveries?.owesCreation(of: invoice, by: finalizes)
        else { return nil }
        return min(max((now.milliseconds - since.milliseconds) / 2, Self.minute), Self.hour, left)
    }

    /// Nil unless a control that has refused the invoice still does. That may last for weeks, in
    /// which the invoice is not overdue.
    private func nextCheck(ofControlled invoice: Invoice, at now: Timestamp) async -> Timestamp? {
        let planned =
            invoice.collection == .requested(.automatic)
            ? invoice.created : BillingEngine.nextStep(of: .invoice(invoice))
        guard let planned, let known = invoice.control,
            await shard.refusal(ofCharging: invoice) == known
        else { return nil }
        let pause = min(max((now.milliseconds - planned.milliseconds) / 2, Self.minute), Self.hour)
        // New sales would use up the next day's volume before it.
        return min(now.advanced(byMilliseconds: pause), CivilDay(now).advanced(by: 1).start)
    }

    /// Moves the timer, so that the scheduler does not read the record with every pass.
    private func postpone(_ record: MerchantRecord, to time: Timestamp) async {
        let next: MerchantRecord
        switch record {
        case .subscription(var subscription):
            (subscription.due, subscription.version) = (time, record.version + 1)
            next = .subscription(subscription)
        case .invoice(var invoice):
            (invoice.due, invoice.version) = (time, record.version + 1)
            next = .invoice(invoice)
        default: return
        }
        await shard.lanes.holding {
            [Lane(of: record)]
        } _: {
            guard let id = record.id, await shard.replica.record(id) == record else { return }
            _ = await shard.proposeCertainly([.recordChanged(next, told: nil)])
        }
    }
}

extension ShardGateway {
    /// The refusal that the controls over its merchant would give an invoice's attempt now.
    nonisolated func refusal(ofCharging invoice: Invoice) async -> Refusal? {
        let amount = Money(minorUnits: invoice.amountDue, currency: invoice.currency)
        let refusal = await decider.refusal(ofNew: amount, for: invoice.owner)
        return refusal?.isByControl == true ? refusal : nil
    }
}

extension MerchantRecord {
    /// The customer of a subscription or an invoice.
    var billedCustomer: CustomerID? {
        switch self {
        case .subscription(let subscription): subscription.customer
        case .invoice(let invoice): invoice.customer
        default: nil
        }
    }
}

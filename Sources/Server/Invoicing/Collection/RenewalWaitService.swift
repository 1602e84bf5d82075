import Cluster
package import Environment
package import Gateway
package import Payments
package import Primitives
package import Records
import StateStore

/// Lets renewals wait for their merchant's `RestoreNotice`, and shows and lifts those waits for
/// operators.
package actor RenewalWaitService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway

    /// A merchant's newest notices: more restores than three days have room for.
    private static let noticeCountMax = 100
    /// As many as a shard lists of its breaks. The next ones follow as these end.
    private static let heldCountMax = 1000

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    /// For an automatic attempt. Loop only.
    static func effect(on invoice: Invoice, in shard: ShardGateway) async -> RestoreNotice.Effect {
        guard let opened = await shard.openedAt, let stem = invoice.subscription?.stem else {
            return .send
        }
        // Spares the renewals of all later years the list.
        let end = opened.advanced(byMilliseconds: RestoreNotice.waitMilliseconds)
        if end <= shard.clock.nextStamp() {
            let subscription: Subscription? = await shard.replica.stored(stem)
            guard subscription?.canceledInPeriod != nil else { return .send }
        }
        let notices = await notices(of: invoice.owner, in: shard)
        let now = shard.clock.now(isLive: invoice.owner.isLive)
        // Read last, so that it has every cancellation from before a confirmation.
        guard let subscription: Subscription = await shard.replica.stored(stem) else {
            return .send
        }
        return notices.map { $0.effect(on: invoice, of: subscription, at: now) }.max() ?? .send
    }

    static func notices(of owner: MerchantMode, in shard: ShardGateway) async -> [RestoreNotice] {
        let query = AggregateQuery(
            group: shard.group, kind: AggregateKind(.restoreNotice), owner: owner.listText,
            limit: noticeCountMax)
        return await shard.replica.list(query).compactMap(\.restoreNotice)
    }

    /// Waiting invoices stay due, with a backoff of minutes.
    package nonisolated func committed(_ events: [ShardEvent]) {
        for case .recordChanged(.restoreNotice(let notice), nil) in events
        where notice.resumes != nil && shard.onLoop({ !$0.isClosed }) {
            shard.services.first(Scheduler.self)?.onLoop { $0.beginPass(retriesAll: true) }
        }
    }

    package func answer(_ ask: RenewalWaitAsk, deadline: MonotonicInstant) async
        -> RenewalWaitAsk.Answer?
    {
        guard await shard.confirmLeadership() else { return nil }
        guard await shard.openedAt != nil else { return .init(waits: [], next: nil) }
        let page = await shard.replica.page(
            AggregateKind(.restoreNotice), after: ask.after,
            limit: shard.options.bounds.page(AggregateQuery.limitMax)
        ) { (notices: $0.compactMap(\.restoreNotice), next: $1) }
        guard let page else { return nil }
        let waiting = page.notices.filter {
            wait(for: $0) != nil && shard.holds($0.id.stem.slot)
                && ask.merchant ?? $0.owner.merchant == $0.owner.merchant
        }.sorted { $0.id.stem < $1.id.stem }
        if ask.lifts, await !lift(waiting) { return nil }
        var answer = RenewalWaitAsk.Answer(waits: waiting.compactMap(wait), next: page.next)
        let invoicing = shard.services.first(InvoicingService.self)
        let isDelayed = await invoicing?.collector.restore.delaysRenewals == true
        answer.isMatchingSales =
            await shard.services.first(SubscriberService.self)?.isMatchingSales == true || isDelayed
        if ask.after == nil, let held = await invoicing?.held {
            let own = held.filter { shard.holds($0.stem.slot) }.sorted { $0.stem < $1.stem }
            answer.heldInvoices = Array(own.prefix(Self.heldCountMax))
        }
        return shard.hasEnded ? nil : answer
    }

    private nonisolated func wait(for notice: RestoreNotice) -> RenewalWait? {
        notice.wait(at: shard.clock.now(isLive: notice.owner.isLive))
    }

    private nonisolated func lift(_ notices: [RestoreNotice]) async -> Bool {
        await shard.lanes.holding {
            notices.map { Lane(of: .restoreNotice($0)) }
        } _: {
            var facts: [ShardEvent] = []
            for old in notices {
                guard let notice: RestoreNotice = await shard.replica.stored(old.id.stem),
                    wait(for: notice) != nil
                else { continue }
                let next = notice.lifted(at: shard.clock.now(isLive: notice.owner.isLive))
                facts.append(.recordChanged(.restoreNotice(next), told: nil))
            }
            return await shard.proposeInParts(facts)
        }
    }
}

extension GatewayAggregate {
    fileprivate var restoreNotice: RestoreNotice? { record.flatMap { RestoreNotice(record: $0) } }
}

/// Asks a shard for the waits in one page of its notices. From version 26 of the cluster on.
package struct RenewalWaitAsk: ServiceAsk {
    package struct Answer: Sendable {
        package let waits: [RenewalWait]
        package let next: String?
        /// Whether invoices may still claim an adopted charge, which otherwise gets a break.
        package var isMatchingSales = false
        /// Only with the first page.
        package var heldInvoices: [InvoiceID] = []
    }

    package static let tag: [UInt8] = [103]

    /// Nil for all.
    let merchant: MerchantID?
    let lifts: Bool
    let after: String?

    package init(of merchant: MerchantID?, lifts: Bool, after: String?) {
        (self.merchant, self.lifts, self.after) = (merchant, lifts, after)
    }

    package func encode(to writer: inout ByteWriter) { writer.fields(merchant, lifts, after) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(of: try reader.field(), lifts: try reader.field(), after: try reader.field())
    }
}

extension RenewalWaitAsk.Answer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(waits, next, isMatchingSales, heldInvoices)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        waits = try reader.field()
        next = try reader.field()
        isMatchingSales = try reader.field()
        heldInvoices = try reader.field()
    }
}

import Cluster
import Gateway
import Node
import Payments
import Primitives
import Records
import StateStore
import Topology

/// The subscriptions and invoices of a workload's customers, in one state of their shard.
struct BillingBooks: Sendable {
    struct Scope: Sendable {
        let merchant: MerchantID
        /// Those with a handover count too, if `kinds` has handovers.
        var customers: Set<CustomerID> = []
        /// Those that may have unfinished work.
        var payments: [PaymentID] = []
        var kinds: [RecordKind] = []
        /// False for only the invoices that advance by themselves, which is cheap enough to poll.
        var isWhole = false
    }

    private(set) var subscriptions: [Subscription] = []
    private(set) var invoices: [Invoice] = []
    /// The merchant's records of the scope's kinds.
    private(set) var further: [MerchantRecord] = []
    /// Of all the merchant's finalized invoices, in whole books.
    private(set) var numbers: [UInt64] = []
    /// The customers' payments of the scope that have unfinished work, such as a capture.
    private(set) var working: [PaymentID] = []
    /// By the test clock, just before the read.
    let time: Timestamp

    // Proof: a world and all its loops run on one thread.
    private final class Box: @unchecked Sendable {
        var books: BillingBooks?
    }

    /// Waits until the merchant's leader has answered.
    static func read(_ scope: Scope, _ run: SimulationRun) throws -> BillingBooks {
        let (box, world) = (Box(), run.world)
        try run.desk.wait("reading the invoices") {
            let (time, slot) = (run.calendar.now, scope.merchant.stem.slot)
            let group = run.gateway.slots.group(of: slot)
            for node in run.gateway.nodes where node.servingTerm(of: group) != nil {
                node.begin { node in
                    if let books = await read(scope, at: time, node) { box.books = books }
                }
            }
            return try world.run(limit: world.elapsed + .milliseconds(500)) { box.books != nil }
        }
        return box.books ?? BillingBooks(time: run.calendar.now)
    }

    /// Nil if the node does not lead, or a subscription has changed meanwhile.
    private static func read(_ scope: Scope, at time: Timestamp, _ node: isolated Node) async
        -> BillingBooks?
    {
        let slot = scope.merchant.stem.slot
        let shard = node.router.shards.shard(of: slot)
        guard shard.host.servingTerm != nil, await shard.host.readBarrier() else { return nil }
        var books = BillingBooks(time: time)
        var records: [MerchantRecord] = []
        for kind in scope.kinds + [.subscription] + (scope.isWhole ? [.invoice] : []) {
            records += await shard.replica.allAggregates(AggregateKind(kind)).compactMap(\.record)
        }
        records.removeAll { $0.merchant != scope.merchant || $0.isLive }
        books.further = records.filter { scope.kinds.contains($0.kind) }
        let own = scope.customers.union(records.compactMap { Handover(record: $0)?.customer })
        let invoices = records.compactMap(Invoice.init(record:))
        books.numbers = invoices.compactMap(\.finalization).map { $0.number?.sequence ?? 0 }
        books.invoices = invoices.filter { own.contains($0.customer) }
        books.subscriptions = records.compactMap(Subscription.init(record:))
            .filter { own.contains($0.customer) }
        for one in books.subscriptions {
            let unbound = await shard.replica.customer(one.customer)?.details?.billing.invoices
            for id in one.invoices + (unbound ?? []) where !scope.isWhole {
                let invoice: Invoice? = await shard.replica.stored(id.stem)
                if let invoice { books.invoices.append(invoice) }
            }
            let again: Subscription? = await shard.replica.stored(one.id.stem)
            guard again?.version == one.version else { return nil }
        }
        for id in scope.payments where id.stem.slot == slot {
            guard let payment = await shard.replica.payment(id), payment.hasUnfinishedWork,
                payment.terms.details.customer.map(own.contains) == true
            else { continue }
            books.working.append(id)
        }
        return node.router.shards.shard(of: slot).host === shard.host ? books : nil
    }

    var hasDueAttempt: Bool {
        invoices.contains {
            if case .scheduled(let due) = $0.collection { return due <= time }
            return $0.collection == .requested(.automatic) || $0.waitsFor == .acquirer
        }
    }

    /// Whether an invoice is to be tried, and no issuer has declined it yet.
    var awaitsFirstAnswer: Bool {
        invoices.contains {
            if case .scheduled = $0.collection { $0.attemptCount == 0 } else { false }
        }
    }

    /// Something that is under way or due; nil at rest.
    ///
    /// - Parameter isInDoubt: whether invoices may wait for a restore's window of doubt.
    func unfinished(isInDoubt: Bool) -> String? {
        guard !isInDoubt else {
            return invoices.first { $0.collection == .closing }.map { "\($0.id) is closing" }
        }
        for invoice in invoices {
            let isRunning = if case .running = invoice.collection { true } else { false }
            if isRunning || invoice.due.map({ $0 <= time }) == true {
                return "\(invoice.id) is \(invoice.collection) at \(time)"
            }
        }
        return subscriptions.first { $0.due.map { $0 <= time } == true }.map { "\($0.id) is due" }
    }
}

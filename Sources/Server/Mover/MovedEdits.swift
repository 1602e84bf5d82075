import Billing
import Cluster
import Gateway
import Moving
import Payments
import Primitives
import Records

/// Applies `SourceEdits` to the rows of a customer that has been cut over. Loop only.
struct MovedEdits {
    private let source: Source
    private let mirror: CustomerMirror
    private var isChanged = false
    private var tally = Tally()

    init(source: Source, mirror: CustomerMirror) { (self.source, self.mirror) = (source, mirror) }

    /// The base of a customer that Stripe still bills.
    static func base(of mirror: CustomerMirror) -> [UInt64] {
        var edits = SourceEdits()
        if let details = mirror.details { _ = edits.merged(details, details) }
        for one in mirror.subscriptions where one.status.ended == nil { _ = edits.merged(one, one) }
        return edits.seen
    }

    /// - Parameter records: the methods that the same entry attaches or detaches.
    mutating func follow(in move: inout BillingMove, beside records: [MerchantRecord]) async {
        guard let here = move.customer.details, let there = mirror.details else { return }
        let replica = source.shard.replica
        var attached = Set(await replica.methods(of: mirror.id, source.owner).map(\.id))
        // The list may lack one that has just been attached.
        for id in here.billing.sources
            + [here.defaultMethod, there.defaultMethod].compactMap(\.self)
        {
            if await replica.method(id)?.customer == mirror.id { attached.insert(id) }
        }
        for case .method(let one) in records {
            if one.customer == nil { attached.remove(one.id) } else { attached.insert(one.id) }
        }
        var edits = SourceEdits(base: here.billing.seenAtSource, attached: attached)
        edits.unusable = Set(mirror.indianCopies)
        for copy in mirror.methods where copy.lacksAccountNumber {
            if await replica.method(copy.id)?.lacksAccountNumber ?? true {
                edits.unusable.insert(copy.id)
            }
        }
        var details = edits.merged(here, there)
        isChanged = details != here
        for copy in mirror.subscriptions where copy.status.ended == nil {
            guard let stored: Subscription = await replica.stored(copy.id.stem),
                case .promised = stored.custody, stored.status.ended == nil
            else {
                _ = edits.merged(copy, copy)
                continue
            }
            let next = edits.merged(stored, copy)
            if next != stored { move.handed.append(next) }
        }
        details.billing.seenAtSource = edits.seen
        if mirror.hasStayingMethod {
            details.billing.seenAtSource.append(CustomerBilling.stayingMethodMark)
            details.billing.seenAtSource +=
                mirror.withStayingDefault.map(CustomerBilling.stayingDefaultMark)
            var needsCard = false
            for id in here.billing.subscriptions {
                let stored: Subscription? = await replica.stored(id.stem)
                guard let one = move.handed.first(where: { $0.id == id }) ?? stored,
                    one.custody != .source
                else { continue }
                let payer = [one.defaultMethod, details.defaultMethod].compactMap(\.self)
                    .first(where: attached.contains)
                if payer.map(edits.unusable.contains) ?? true { needsCard = true }
            }
            if needsCard { tally.stay(.customer, mirror.foreign, Stay(.needsCard)) }
        }
        if let field = edits.conflicts.first {
            tally.stay(.customer, mirror.foreign, Stay(.changedOnBothSides, field))
        }
        move.customer = move.customer.amending(details)
    }

    /// Adds the finding, the retries with a new card, and the events that the relay drops.
    func completing(_ facts: [ShardEvent]) async -> [ShardEvent] {
        var all: [ShardEvent] = facts.map {
            switch $0 {
            case .recordChanged(.customer(let one), _) where isChanged:
                .recordChanged(.customer(one), told: .customerUpdated)
            case .recordChanged(.method(let one), _):
                .recordChanged(
                    .method(one), told: one.customer == nil ? .methodDetached : .methodAttached)
            default: $0
            }
        }
        for finding in tally.findings { all += await source.facts(noting: finding) }
        return await source.shard.tryingNewDefault(all)
    }
}

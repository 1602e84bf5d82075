import Cluster
package import Payments
package import Primitives
import Records
package import StateStore

/// Finds the keys of the objects that name others; see `Mentions`. It may find more, which callers
/// tell by the objects themselves. Loop only.
package struct MentionSearch: Sendable {
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }

    /// Nil until the index is complete.
    package init?(_ shard: ShardGateway) async {
        guard await shard.replica.facts().mentions == .complete else { return nil }
        self.shard = shard
    }

    /// Those with a row in the index.
    package func objects(naming stems: [IdentifierStem]) async -> [AggregateKey] {
        await replica.keys(.mention, beginning: stems.map { $0.text + ":" })
            .compactMap(Mentions.object)
    }

    /// The start of the ids of those payments that may name a card without a row in the index.
    package static func time(of card: IdentifierStem) -> String {
        String(card.text.prefix(Mentions.timeLength))
    }

    package func payments(ofTimes times: Set<String>) async -> [AggregateKey] {
        await replica.keys(.payment, beginning: times.sorted())
    }

    /// A page of a customer's payments, the newest first, and the cursor of the next one.
    package func payments(
        of customer: CustomerID, _ owner: MerchantMode, at cursor: ListCursor?, limit: Int
    ) async -> (keys: [AggregateKey], next: ListCursor?) {
        let list = objectOwner(owner.merchant, isLive: owner.isLive, of: customer)
        let query = AggregateQuery(
            group: shard.group, kind: .customerPayment, owner: list, cursor: cursor, limit: limit)
        var places: [PaymentIndexEntry] = []
        for case .place(let place) in await replica.list(query) { places.append(place) }
        let next = places.last.map {
            ListCursor.after(
                ListPosition(created: $0.created.milliseconds, id: $0.payment.stem.text))
        }
        return (
            places.map { .payment($0.payment, in: shard.group) },
            places.count < query.limit ? nil : next
        )
    }

    /// The customer's own row, and its cards.
    package func rows(of customer: CustomerID, _ owner: MerchantMode) async -> [AggregateKey] {
        let cards = await replica.methods(of: customer, owner)
        return [.record(RecordID(.customer, customer.stem), in: shard.group)]
            + cards.map { .method($0.id, in: shard.group) }
    }
}

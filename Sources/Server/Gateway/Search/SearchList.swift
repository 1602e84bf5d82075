import Cluster
import Payments
import Primitives
import StateStore

/// The payments or the customers of a merchant in one mode. Charges are found by their payments.
struct SearchList: Hashable, Comparable, Sendable {
    private let owner: MerchantMode
    private let kind: AggregateKind

    init(_ kind: SearchPage.Kind, of owner: MerchantMode) {
        self.owner = owner
        self.kind = kind == .customers ? .customer : .payment
    }

    func key(_ stem: IdentifierStem, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: kind, name: AggregateName(stem))
    }

    fileprivate func query(
        _ stretch: Range<ListPosition>, limit: Int, in group: GroupID
    ) -> AggregateQuery {
        AggregateQuery(
            group: group, kind: kind, owner: objectOwner(owner.merchant, isLive: owner.isLive),
            cursor: .after(stretch.upperBound), createdFrom: stretch.lowerBound.created,
            limit: limit)
    }

    /// Any fixed order, so that simulations repeat.
    static func < (left: SearchList, right: SearchList) -> Bool {
        (left.kind.rawValue, left.owner.text) < (right.kind.rawValue, right.owner.text)
    }
}

/// An object's list and its position there. Neither ever changes.
struct SearchPlace {
    let list: SearchList
    let created: Int64
    private let stem: IdentifierStem

    /// Nil for objects that cannot be searched.
    init?(_ aggregate: GatewayAggregate) {
        switch aggregate {
        case .payment(let recorded):
            let payment = recorded.payment
            let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
            (list, stem) = (SearchList(.payments, of: owner), payment.id.stem)
            created = payment.created.milliseconds
        case .record(.customer(let customer)):
            let owner = MerchantMode(merchant: customer.merchant, isLive: customer.isLive)
            (list, stem) = (SearchList(.customers, of: owner), customer.id.stem)
            created = customer.created.milliseconds
        default: return nil
        }
    }

    var position: ListPosition { ListPosition(created: created, id: stem.text) }
}

typealias ListedObject = (position: ListPosition, aggregate: GatewayAggregate)

extension Replica where Machine == GatewayMachine {
    /// Reads up to `limit` objects from the newest end of a stretch. `transform` gets them on the
    /// reading thread, newest first, with the position down to which they are all there are. Nil
    /// when the node ends.
    func read<Output: Sendable>(
        _ list: SearchList, _ stretch: Range<ListPosition>, limit: Int,
        _ transform: @escaping @Sendable ([ListedObject], ListPosition) -> Output
    ) async -> Output? {
        let times = stretch.lowerBound.created...stretch.upperBound.created
        return await self.list(list.query(stretch, limit: limit, in: group)) { aggregate in
            SearchPlace(aggregate).map { times.contains($0.created) && $0.list == list } ?? false
        } _: { aggregates in
            let objects: [ListedObject] = aggregates.compactMap { aggregate in
                SearchPlace(aggregate).map { ($0.position, aggregate) }
            }.filter { stretch.contains($0.position) }.sorted { $0.position > $1.position }
            return transform(
                Array(objects.prefix(limit)),
                objects.count < limit ? stretch.lowerBound : objects[limit - 1].position)
        }
    }
}

package import Cluster
package import Gateway
package import Payments
import Primitives
package import Records
package import StateStore

/// A list of a merchant in one mode that is searched or filtered. Charges are found by their
/// payments.
package struct SearchList: Hashable, Comparable, Sendable {
    let kind: AggregateKind
    /// The owner column of its rows.
    let owner: String

    package init(_ kind: AggregateKind, owner: String) {
        self.kind = kind
        self.owner = owner
    }

    package init(_ kind: AggregateKind, of owner: MerchantMode) {
        self.init(kind, owner: owner.listText)
    }

    /// An arbitrary but fixed order, so that simulations are deterministic.
    package static func < (left: SearchList, right: SearchList) -> Bool {
        (left.kind.rawValue, left.owner) < (right.kind.rawValue, right.owner)
    }
}

/// An object of a `SearchList`.
package enum ListedObject: Sendable {
    /// With the texts of its customer and its session, where a search needs them.
    case payment(Payment, related: [String] = [])
    case customer(Customer)
    case checkout(CheckoutRecord)
    case transaction(BalanceTransaction)
    /// A product or a price.
    case catalog(MerchantRecord)
    /// A subscription, an invoice, an invoice item or a customer's balance transaction.
    case billing(MerchantRecord)

    package init?(_ aggregate: GatewayAggregate) {
        switch aggregate {
        case .payment(let recorded): self = .payment(recorded.payment)
        case .record(.customer(let customer)): self = .customer(customer)
        case .record(.checkout(let record)): self = .checkout(record)
        case .record(let record) where record.kind == .product || record.kind == .price:
            self = .catalog(record)
        case .record(let record) where SearchList.billingKinds.contains(record.kind):
            self = .billing(record)
        default: return nil
        }
    }
}

/// A row's list and its position there. Only a product moves, when a deleted one's id is reused.
struct SearchPlace {
    let list: SearchList
    let position: ListPosition

    /// Nil for rows of other lists.
    init?(_ aggregate: GatewayAggregate) {
        switch aggregate {
        case .payment(let recorded):
            let payment = recorded.payment
            let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
            self.init(SearchList(.payment, of: owner), payment.created, payment.id.stem.text)
        case .record(.customer(let customer)):
            let owner = MerchantMode(merchant: customer.merchant, isLive: customer.isLive)
            self.init(SearchList(.customer, of: owner), customer.created, customer.id.stem.text)
        case .record(.checkout(let record)):
            let kind: AggregateKind = if case .link = record { .paymentLink } else { .session }
            self.init(SearchList(kind, of: record.owner), record.created, record.stem.text)
        case .record(.product(let product)):
            let list = SearchList(AggregateKind(Product.kind), of: product.owner)
            self.init(list, product.created, product.stem.text)
        case .record(.price(let price)):
            let list = SearchList(AggregateKind(Price.kind), of: price.owner)
            self.init(list, price.created, price.id.stem.text)
        case .record(let record) where SearchList.billingKinds.contains(record.kind):
            let list = SearchList(AggregateKind(record.kind), of: record.owner)
            self.init(list, record.created, record.stem?.text ?? "")
        case .money(.transaction(let line)):
            self.init(SearchList(.transaction, owner: line.list), line.created, "\(line.id)")
        case .money(.share(let line)):
            self.init(SearchList(.share, owner: line.list), line.created, "\(line.id)")
        default: return nil
        }
    }

    /// The position in the list of all its merchant's transactions.
    init(_ transaction: BalanceTransaction) {
        self.init(
            SearchList(.transaction, of: transaction.source.owner), transaction.entry.at,
            transaction.id.description)
    }

    private init(_ list: SearchList, _ created: Timestamp, _ id: String) {
        self.list = list
        position = ListPosition(created: created.milliseconds, id: id)
    }
}

package typealias PlacedObject = (position: ListPosition, object: ListedObject)
private typealias PlacedRow = (position: ListPosition, row: GatewayAggregate)

extension Replica where Machine == GatewayMachine {
    /// Reads up to `limit` objects from the newest end of a stretch, or upwards from its oldest.
    /// `transform` gets them on the reading thread, in that order, with the position up to which
    /// they are all there are. Nil when the node ends.
    package func read<Output: Sendable>(
        _ list: SearchList, _ stretch: Range<ListPosition>, limit: Int, isUpwards: Bool = false,
        _ transform: @escaping @Sendable ([PlacedObject], ListPosition) -> Output
    ) async -> Output? {
        let isOfProducts = list.kind == AggregateKind(Product.kind)
        guard isOfProducts || list.kind == .transaction || list.kind == .share else {
            return await readRows(list, stretch, limit, isUpwards) { rows, end in
                let objects: [PlacedObject] = rows.compactMap { position, row in
                    ListedObject(row).map { (position, $0) }
                }
                return transform(objects, end)
            }
        }
        guard let (rows, end) = await readRows(list, stretch, limit, isUpwards, { ($0, $1) }) else {
            return nil
        }
        if isOfProducts {
            // Until its next write, the store has a product that has moved at its old position.
            let keys = rows.compactMap { $0.row.record }.map { AggregateKey.record($0, in: group) }
            return await read(keys) { newest in
                let objects: [PlacedObject] = zip(rows, keys).compactMap { placed, key in
                    guard let row = newest[key], SearchPlace(row)?.position == placed.position
                    else { return nil }
                    return ListedObject(row).map { (placed.position, $0) }
                }
                return transform(objects, end)
            }
        }
        // A line has only the id of its transaction, which lies in a payment or a payout.
        let lines: [(position: ListPosition, id: BalanceTransactionID)] = rows.compactMap {
            switch $0.row {
            case .money(.transaction(let line)), .money(.share(let line)): ($0.position, line.id)
            default: nil
            }
        }
        let keys = lines.flatMap { AggregateKey.sources(of: $0.id, in: group) }
        return await read(keys) { [group] sources in
            let objects: [PlacedObject] = lines.compactMap { position, id in
                AggregateKey.sources(of: id, in: group)
                    .flatMap { sources[$0]?.transactions ?? [] }.first { $0.id == id }
                    .map { (position, .transaction($0)) }
            }
            return transform(objects, end)
        }
    }

    private func readRows<Output: Sendable>(
        _ list: SearchList, _ stretch: Range<ListPosition>, _ limit: Int, _ isUpwards: Bool,
        _ transform: @escaping @Sendable ([PlacedRow], ListPosition) -> Output
    ) async -> Output? {
        let (lower, upper) = (stretch.lowerBound, stretch.upperBound)
        let query = AggregateQuery(
            group: group, kind: list.kind, owner: list.owner,
            cursor: isUpwards ? .before(lower.justBelow) : .after(upper),
            createdFrom: lower.created, createdThrough: upper.created, limit: limit)
        return await self.list(query) { aggregate in
            SearchPlace(aggregate).map { $0.list == list && stretch.contains($0.position) } ?? false
        } _: { aggregates in
            let rows: [PlacedRow] = aggregates.compactMap { aggregate in
                SearchPlace(aggregate).map { ($0.position, aggregate) }
            }.filter { stretch.contains($0.position) }.sorted {
                isUpwards ? $0.position < $1.position : $0.position > $1.position
            }
            guard rows.count >= limit else { return transform(rows, isUpwards ? upper : lower) }
            let last = rows[limit - 1].position
            return transform(Array(rows.prefix(limit)), isUpwards ? last.justAbove : last)
        }
    }
}

extension AggregateKey {
    /// The keys of the rows that may contain the transaction.
    fileprivate static func sources(of id: BalanceTransactionID, in group: GroupID)
        -> [AggregateKey]
    {
        AggregateKind.transactionSources.map {
            AggregateKey(group: group, kind: $0, name: AggregateName(id.stem))
        }
    }
}

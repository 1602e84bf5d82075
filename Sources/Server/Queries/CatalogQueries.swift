import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Vault

extension Replica where Machine == GatewayMachine {
    func answer(_ page: CatalogPage, of owner: MerchantMode, _ scan: ListScan) async -> QueryReply {
        let list = page.kind
        var cursor: ListPosition?
        if let id = page.cursor?.position {
            // A deleted product keeps its place: scripts delete while they page.
            let stem = list.isOfPrices ? PriceID(id)?.stem : owner.stem(of: id)
            guard let stem, let last = await record(RecordID(list.recordKind, stem)),
                last.owner == owner
            else { return .noSuchObject }
            cursor = last.listPosition
        }
        guard list.names.isEmpty else { return await answer(named: page, of: owner, cursor) }
        let walk = ListWalk(
            from: page.createdFrom, through: page.createdThrough, cursor: cursor,
            isUpwards: page.isBefore)
        let found = await scan.page(
            of: SearchList(AggregateKind(list.recordKind), of: owner), walk, limit: page.limit,
            filter: SearchFilter(list.filters)
        ) { object -> [MerchantRecord] in
            guard case .catalog(let record) = object, page.includes(record) else { return [] }
            return [record]
        }
        return found.map { .objects($0.matches, hasMore: $0.hasMore) } ?? .failure(.unavailable)
    }

    private func answer(
        named page: CatalogPage, of owner: MerchantMode, _ cursor: ListPosition?
    ) async -> QueryReply {
        var found: [MerchantRecord] = []
        for name in page.kind.names {
            var record: MerchantRecord?
            if page.kind.isOfPrices {
                record = await price(withLookupKey: name, of: owner).map { .price($0) }
            } else if let id = ProductID(name) {
                record = await product(id, of: owner).map { .product($0) }
            }
            guard let record, page.includes(record), !found.contains(record) else { continue }
            let position = record.listPosition
            if let cursor, page.isBefore ? position <= cursor : position >= cursor { continue }
            found.append(record)
        }
        let (records, hasMore) = page.trim(found.sorted { $0.listPosition > $1.listPosition })
        return .objects(records, hasMore: hasMore)
    }
}

extension MerchantRecord {
    /// The list filters that this product or price matches.
    var catalogFilters: [ListFilter] {
        var list = CatalogList(isOfPrices: kind == .price)
        if case .product(let product) = self {
            (list.isActive, list.type) = (product.isActive, product.sort.rawValue)
            (list.isShippable, list.url) = (product.isShippable, product.url)
        } else if case .price(let price) = self {
            (list.isActive, list.type) = (price.isActive, price.type)
            list.interval = price.recurring?.interval
            (list.product, list.currency) = (price.product, price.currency)
        }
        return list.filters
    }
}

extension CatalogList {
    fileprivate var filters: [ListFilter] {
        ListFilter.all([
            "active": isActive?.description, "type": type, "shippable": isShippable?.description,
            "url": url, "product": product?.description, "currency": currency?.code,
            "interval": interval?.rawValue,
        ])
    }
}

extension ListPage<CatalogList> {
    fileprivate func includes(_ record: MerchantRecord) -> Bool {
        !record.isDeleted && record.created.seconds >= createdFrom ?? .min
            && record.created.seconds <= createdThrough ?? .max
            && kind.filters.allSatisfy(record.catalogFilters.contains)
    }
}

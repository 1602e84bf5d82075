import Cluster
import Environment
public import Payments
public import Primitives
import StateStore

/// A page of a search, newest first.
public struct SearchPage: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case payments = 0
        case charges, customers
    }

    /// The last object of the page before.
    public struct Cursor: Hashable, Sendable {
        public let stem: IdentifierStem
        /// That of a charge within its payment; 0 for others.
        public let number: Int

        public init(stem: IdentifierStem, number: Int = 0) {
            self.stem = stem
            self.number = number
        }
    }

    public let kind: Kind
    public let query: SearchQuery
    /// From 1 to 100.
    public let limit: Int
    public let cursor: Cursor?

    public init(kind: Kind, query: SearchQuery, limit: Int, cursor: Cursor?) {
        self.kind = kind
        self.query = query
        self.limit = limit
        self.cursor = cursor
    }
}

extension ListScan {
    func answer(_ page: SearchPage, of owner: MerchantMode) async -> QueryReply {
        let list = SearchList(page.kind == .customers ? .customer : .payment, of: owner)
        var (start, known): (ListPosition?, [SearchMatch]) = (nil, [])
        if let cursor = page.cursor {
            let key = AggregateKey(
                group: replica.group, kind: list.kind, name: AggregateName(cursor.stem))
            guard let last = await replica.fetch(key), let object = ListedObject(last),
                let place = SearchPlace(last), place.list == list
            else { return .noSuchObject }
            (start, known) = (place.position, page.matches(in: object, before: cursor.number))
        }
        let (from, through) = page.query.creationRange
        // A payment may be older than its charges.
        let walk = ListWalk(
            from: page.kind == .charges ? nil : from, through: through, cursor: start)
        let filter = SearchFilter(page.query, page.kind)
        if filter != nil { await indexes?.keep(list) }
        let found = await self.page(
            of: list, walk, limit: page.limit, known: known, filter: filter
        ) { page.matches(in: $0) }
        // Without an index, a retry would get no further.
        guard let found else { return .failure(filter == nil ? .searchTooWide : .unavailable) }
        return page.reply(found.matches, hasMore: found.hasMore)
    }
}

/// A payment, a charge or a customer.
private struct SearchMatch: Sendable {
    let object: ListedObject
    /// That of a charge within its payment.
    var number = 0
}

extension SearchPage {
    /// The object, or its charges of a lower number from the newest on, as far as they match.
    fileprivate func matches(in object: ListedObject, before number: Int = .max) -> [SearchMatch] {
        switch (kind, object) {
        case (.charges, .payment(let payment)):
            payment.attempts.reversed().compactMap {
                $0.number < number && $0.isCharge && query.matches($0, of: payment)
                    ? SearchMatch(object: object, number: $0.number) : nil
            }
        case (.payments, .payment(let payment)) where number > 0:
            query.matches(payment) ? [SearchMatch(object: object)] : []
        case (.customers, .customer(let customer)) where number > 0:
            query.matches(customer) ? [SearchMatch(object: object)] : []
        default: []
        }
    }

    fileprivate func reply(_ found: [SearchMatch], hasMore: Bool) -> QueryReply {
        var (parts, records): ([PaymentPart], [MerchantRecord]) = ([], [])
        for match in found {
            if case .customer(let customer) = match.object { records.append(.customer(customer)) }
            guard case .payment(let payment) = match.object else { continue }
            parts.append(PaymentPart(payment: payment, number: match.number))
        }
        return switch kind {
        case .payments: .payments(parts.map(\.payment), hasMore: hasMore)
        case .charges: .parts(parts, hasMore: hasMore)
        case .customers: .objects(records, hasMore: hasMore)
        }
    }
}

extension SearchPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(query)
        writer.writeSigned(Int64(limit))
        writer.writeOptional(cursor) { writer, cursor in
            writer.write(cursor.stem)
            writer.writePartNumber(cursor.number)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let kind = Kind(rawValue: try reader.readByte()) else {
            throw .invalid(what: "kind of a search", offset: start)
        }
        self.kind = kind
        query = try reader.read()
        limit = try reader.readPageLimit()
        cursor =
            try reader.readBool()
            ? Cursor(stem: try reader.read(), number: try reader.readPartNumber()) : nil
    }
}

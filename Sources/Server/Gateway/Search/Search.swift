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

    /// Objects that are read for one page: a second's work or two.
    static let readCountMax = 50_000
    /// Objects that are read at a time: payments wait for the same thread.
    static let readLimit = SearchIndex.stretchBlockCountMax * SearchIndex.blockSize
}

extension Replica where Machine == GatewayMachine {
    /// Without an index: reads every object from the newest on.
    func answer(_ page: SearchPage, by asker: MerchantAsker) async -> QueryReply {
        await answer(page, by: asker) { .read(ListPosition.first..<$0) }
    }

    /// Reads the stretches that `next` names below a position, and compares their objects.
    func answer(
        _ page: SearchPage, by asker: MerchantAsker, next: (ListPosition) -> SearchIndex.Step
    ) async -> QueryReply {
        let list = SearchList(page.kind, of: MerchantMode(asker))
        var (oldest, upper) = page.bounds
        var found: [SearchMatch] = []
        if let cursor = page.cursor {
            guard let last = await fetch(list.key(cursor.stem, in: group)),
                let place = SearchPlace(last), place.list == list
            else { return .noSuchObject }
            found = page.matches(in: last, before: cursor.number)
            upper = min(upper, place.position)
        }
        var readCount = 0
        while found.count <= page.limit, upper > oldest {
            guard readCount < SearchPage.readCountMax else {
                return found.isEmpty ? .failure(.searchTooWide) : page.reply(found, hasMore: true)
            }
            switch next(upper) {
            case .skip(let position):
                upper = position
                await host.loop.sleep(for: .zero)
            case .read(let stretch):
                let part = await read(list, stretch, limit: SearchPage.readLimit) { objects, end in
                    (objects.flatMap { page.matches(in: $0.aggregate) }, objects.count, end)
                }
                guard let (matches, count, end) = part else { return .failure(.unavailable) }
                found += matches
                readCount += count
                upper = end
            }
        }
        return page.reply(found.prefix(page.limit), hasMore: found.count > page.limit)
    }
}

/// A payment, a charge or a customer.
private struct SearchMatch: Sendable {
    let aggregate: GatewayAggregate
    /// That of a charge within its payment.
    var number = 0
}

extension SearchPage {
    /// The positions that `created` leaves, without the upper one.
    fileprivate var bounds: (ListPosition, ListPosition) {
        func position(_ seconds: Int64, plus rest: Int64) -> ListPosition {
            ListPosition(created: seconds.multipliedOrSaturated(by: 1000, plus: rest), id: "")
        }
        let (from, through) = query.creationRange
        // A payment may be older than its charges.
        return (
            (kind == .charges ? nil : from).map { position($0, plus: 0) } ?? .first,
            through.map { position($0, plus: 1000) } ?? .last
        )
    }

    /// The object, or its charges of a lower number from the newest on, as far as they match.
    fileprivate func matches(in object: GatewayAggregate, before number: Int = .max)
        -> [SearchMatch]
    {
        switch (kind, object) {
        case (.charges, .payment(let recorded)):
            recorded.payment.attempts.reversed().compactMap {
                $0.number < number && $0.isCharge && query.matches($0, of: recorded.payment)
                    ? SearchMatch(aggregate: object, number: $0.number) : nil
            }
        case (.payments, .payment(let recorded)) where number > 0:
            query.matches(recorded.payment) ? [SearchMatch(aggregate: object)] : []
        case (.customers, .record(.customer(let customer))) where number > 0:
            query.matches(customer) ? [SearchMatch(aggregate: object)] : []
        default: []
        }
    }

    fileprivate func reply(_ found: some Sequence<SearchMatch>, hasMore: Bool) -> QueryReply {
        var (parts, records): ([PaymentPart], [MerchantRecord]) = ([], [])
        for match in found {
            if case .record(let record) = match.aggregate { records.append(record) }
            guard case .payment(let recorded) = match.aggregate else { continue }
            parts.append(PaymentPart(payment: recorded.payment, number: match.number))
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

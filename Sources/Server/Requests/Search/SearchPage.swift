public import Payments
public import Primitives
public import Records

/// A page of a search, newest first.
public struct SearchPage: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case payments = 0
        case charges, customers
        /// From version 10 of the cluster on.
        case products, prices
        /// From version 23 on.
        case subscriptions, invoices

        /// Nil for payments and their charges.
        public var recordKind: RecordKind? {
            switch self {
            case .payments, .charges: nil
            case .customers: .customer
            case .products: .product
            case .prices: .price
            case .subscriptions: .subscription
            case .invoices: .invoice
            }
        }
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

extension SearchPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind.rawValue, query, Int64(limit))
        writer.writeOptional(cursor) { $0.fields($1.stem, Int64($1.number)) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let kind = Kind(rawValue: try reader.readByte()) else {
            throw .invalid(what: "kind of a search", offset: start)
        }
        self.kind = kind
        query = try reader.field()
        limit = try reader.readPageLimit()
        cursor =
            try reader.field(Bool.self)
            ? Cursor(stem: try reader.field(), number: try reader.readPartNumber()) : nil
    }
}

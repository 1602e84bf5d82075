public import Payments
public import Primitives
public import Records

/// From version 10 of the cluster on.
public typealias CatalogPage = ListPage<CatalogList>

/// A merchant's products or prices, as far as they pass all filters.
public struct CatalogList: PagedList {
    /// The id of a product or a price.
    public typealias Position = String

    public let isOfPrices: Bool
    /// The ids of products, or the lookup keys of prices; empty for all.
    public var names: [String] = []
    public var isActive: Bool?
    /// The word of the API's `type`.
    public var type: String?
    public var isShippable: Bool?
    public var url: String?
    public var product: ProductID?
    public var currency: Currency?
    /// From version 23 on.
    public var interval: Recurrence.Interval?

    /// As many as a page can show.
    public static let nameCountMax = 100

    public init(isOfPrices: Bool) { self.isOfPrices = isOfPrices }

    public var recordKind: RecordKind { isOfPrices ? .price : .product }

    public static func write(_ id: String, to writer: inout ByteWriter) { writer.fields(id) }

    public static func readPosition(from reader: inout ByteReader) throws(DecodingError) -> String {
        try reader.field()
    }

    public func encode(to writer: inout ByteWriter) {
        writer.writeBillingPrefix(interval)
        writer.fields(isOfPrices, names, isActive, type)
        writer.fields(isShippable, url, product, currency)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        interval = try reader.readBillingPrefix(Recurrence.Interval.self)
        isOfPrices = try reader.field()
        names = try reader.field()
        isActive = try reader.field()
        type = try reader.field()
        isShippable = try reader.field()
        url = try reader.field()
        product = try reader.field()
        currency = try reader.field()
        guard names.count <= Self.nameCountMax else {
            throw .invalid(what: "names in a list of the catalog", offset: start)
        }
    }
}

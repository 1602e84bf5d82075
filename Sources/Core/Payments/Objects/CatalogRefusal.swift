public import Primitives

/// Reasons to reject a command about a product or a price.
public enum CatalogRefusal: Hashable, Sendable {
    case noSuchProduct(ProductID)
    case noSuchPrice(PriceID)
    case productExists
    case productHasPrices
    case lookupKeyTaken(by: PriceID)
    /// A product's default is an active price of its own.
    case unfitDefault(PriceID)
    /// The price to archive is its product's default.
    case priceIsDefault
    /// It was inclusive or exclusive already.
    case taxBehaviorFixed
    case planExists
}

extension CatalogRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .noSuchProduct(let id): writer.fields(0, id)
        case .noSuchPrice(let id): writer.fields(1, id)
        case .productExists: writer.fields(2)
        case .productHasPrices: writer.fields(3)
        case .lookupKeyTaken(let id): writer.fields(4, id)
        case .unfitDefault(let id): writer.fields(5, id)
        case .priceIsDefault: writer.fields(6)
        case .taxBehaviorFixed: writer.fields(7)
        case .planExists: writer.fields(8)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .noSuchProduct(try reader.field())
        case 1: self = .noSuchPrice(try reader.field())
        case 2: self = .productExists
        case 3: self = .productHasPrices
        case 4: self = .lookupKeyTaken(by: try reader.field())
        case 5: self = .unfitDefault(try reader.field())
        case 6: self = .priceIsDefault
        case 7: self = .taxBehaviorFixed
        case 8: self = .planExists
        default: throw .invalid(what: "refusal about the catalog", offset: start)
        }
    }
}

public import Payments
public import Primitives
public import Records

/// A command about products and prices. From version 10 of the cluster on.
public enum CatalogCommand: Hashable, Sendable {
    case createProduct(NewProduct, defaultPrice: NewPrice?)
    case updateProduct(ProductID, ProductUpdate)
    case deleteProduct(ProductID)
    case createPrice(NewPrice, of: ProductID)
    case createPriceAndProduct(NewPrice, NewProduct)
    case updatePrice(PriceID, PriceUpdate)
    /// A price under an id of the merchant's choice. These two need `ClusterFeature.planIDs`.
    case createPlan(id: String, NewPrice, of: ProductID)
    case createPlanAndProduct(id: String, NewPrice, NewProduct)
}

extension CatalogCommand: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .createProduct(let product, let price): writer.fields(0, product, price)
        case .updateProduct(let id, let update): writer.fields(1, id, update)
        case .deleteProduct(let id): writer.fields(2, id)
        case .createPrice(let price, let id): writer.fields(3, price, id)
        case .createPriceAndProduct(let price, let product): writer.fields(4, price, product)
        case .updatePrice(let id, let update): writer.fields(5, id, update)
        case .createPlan(let id, let price, let product): writer.fields(6, id, price, product)
        case .createPlanAndProduct(let id, let price, let new): writer.fields(7, id, price, new)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .createProduct(try reader.field(), defaultPrice: try reader.field())
        case 1: self = .updateProduct(try reader.field(), try reader.field())
        case 2: self = .deleteProduct(try reader.field())
        case 3: self = .createPrice(try reader.field(), of: try reader.field())
        case 4: self = .createPriceAndProduct(try reader.field(), try reader.field())
        case 5: self = .updatePrice(try reader.field(), try reader.field())
        case 6: self = try .createPlan(id: reader.field(), reader.field(), of: reader.field())
        case 7: self = try .createPlanAndProduct(id: reader.field(), reader.field(), reader.field())
        default: throw .invalid(what: "command about the catalog", offset: start)
        }
    }
}

import Gateway
import Payments
import Primitives
import Records

// Messages about products and prices, of version 10.
extension WireSamples {
    private static let productID = ProductID("mug-1")!
    private static let priceID = PriceID(stem: Samples.payment(2).stem)

    private static let newProduct: NewProduct = {
        var details = ProductUpdate()
        (details.name, details.description, details.isShippable) = ("Mug", .set("Blue"), true)
        (details.images, details.features) = (["https://shop.example/mug.png"], ["Large"])
        (details.unitLabel, details.defaultPrice) = (.set("mug"), .set(priceID))
        var product = NewProduct(details)
        product.id = productID
        return product
    }()

    private static let newPrice: NewPrice = {
        var price = NewPrice(DecimalAmount("1250.5")!, Currency(code: "eur")!)
        (price.details.lookupKey, price.details.transfersLookupKey) = (.set("mug"), true)
        (price.details.nickname, price.details.taxBehavior) = (.set("Retail"), .inclusive)
        return price
    }()

    static let catalogCommands: [(name: String, command: MerchantCommand)] = {
        let commands: [CatalogCommand] = [
            .createProduct(newProduct, defaultPrice: newPrice),
            .updateProduct(productID, newProduct.details), .deleteProduct(productID),
            .createPrice(newPrice, of: productID), .createPriceAndProduct(newPrice, newProduct),
            .updatePrice(priceID, newPrice.details),
            .createPlan(id: "gold", newPrice, of: productID),
            .createPlanAndProduct(id: "gold", newPrice, newProduct),
        ]
        return commands.map { ("catalog", .object(.catalog($0))) }
    }()

    static let catalogQueries: [(name: String, query: MerchantQuery)] = {
        var list = CatalogList(isOfPrices: true)
        (list.names, list.isActive, list.type) = (["mug"], true, "one_time")
        (list.product, list.currency) = (productID, newPrice.currency)
        return [
            ("product", .record(RecordID(.product, Samples.payment(1).stem))),
            ("price", .record(RecordID(.price, priceID.stem))),
            ("prices", .catalog(CatalogPage(kind: list, limit: 10, cursor: .after("\(priceID)")))),
        ]
    }()

    static let catalogReplies: [(name: String, reply: QueryReply)] = {
        let (owner, stem) = (
            MerchantMode(merchant: Samples.merchant, isLive: false), Samples.payment(1).stem
        )
        let product = Product(
            newProduct, id: productID, stem: stem, owner: owner, at: Samples.now, hasPrices: true)
        let price = Price(newPrice, id: priceID, of: product, at: Samples.now)
        let entry = LookupKeyEntry(stem, for: price, replacing: nil)
        return [
            ("product", .object(.product(product))), ("price", .object(.price(price))),
            ("lookupKey", .object(.lookupKey(entry))),
        ]
    }()
}

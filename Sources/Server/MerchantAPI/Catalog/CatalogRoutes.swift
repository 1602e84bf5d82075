import Payments
import Primitives
import Records
import Requests

enum CatalogRoutes {
    /// A merchant may choose the id of a product, so only the names of this resource are used.
    static let products = RecordResource(
        kind: .product, url: "/v1/products", prefix: "prod_", name: "product")
    static let prices = RecordResource(
        kind: .price, url: "/v1/prices", prefix: PriceKind.prefix, name: "price", param: "price")

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/products", .storedProduct, CatalogParameters.createProduct,
            key: .products, team: .develop, feature: .catalog),
        .query(
            "GET", "/v1/products", .list(.storedProduct), listProducts,
            key: .products, team: .read, feature: .catalog),
        .query(
            "GET", "/v1/products/search", .searchResult(.storedProduct), SearchResults.products,
            key: .products, team: .read, feature: .catalog),
        .query(
            "GET", "/v1/products/:id", .storedProduct, retrieveProduct,
            key: .products, team: .read, feature: .catalog),
        .command(
            "POST", "/v1/products/:id", .storedProduct, CatalogParameters.updateProduct,
            key: .products, team: .develop, feature: .catalog),
        .command(
            "DELETE", "/v1/products/:id", .plain, CatalogParameters.deleteProduct,
            key: .products, team: .develop, feature: .catalog),
        .query(
            "GET", "/v1/products/:id/features", .plain, listFeatures,
            key: .products, team: .read, feature: .catalog),
        .command(
            "POST", "/v1/prices", .storedPrice, CatalogParameters.createPrice,
            key: .prices, team: .develop, feature: .catalog),
        .query(
            "GET", "/v1/prices", .list(.storedPrice), listPrices,
            key: .prices, team: .read, feature: .catalog),
        .query(
            "GET", "/v1/prices/search", .searchResult(.storedPrice), SearchResults.prices,
            key: .prices, team: .read, feature: .catalog),
        .query(
            "GET", "/v1/prices/:id", .storedPrice, retrievePrice,
            key: .prices, team: .read, feature: .catalog),
        .command(
            "POST", "/v1/prices/:id", .storedPrice, CatalogParameters.updatePrice,
            key: .prices, team: .develop, feature: .catalog),
    ]

    private static func retrieveProduct(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        if let product = try await call.reader.product(call.id) {
            return try await call.reader.answer(showing: .product(product), call.expansion)
        }
        guard let inline = try await InlineCatalog.product(call) else {
            throw products.missing(call.id)
        }
        return inline
    }

    /// Sunny has no entitlements. dj-stripe asks for them with each product.
    private static func listFeatures(_ call: inout APICall) async throws(APIError) -> Answer {
        _ = try call.parameters.limit()
        _ = try await retrieveProduct(&call)
        let url = "/v1/products/\(call.id)/features"
        return Answer(for: call.viewer) { $0.list(url: url, hasMore: false) { _ in } }
    }

    private static func retrievePrice(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        if let inline = try await InlineCatalog.price(call) { return inline }
        return try await prices.retrieve(&call)
    }

    private static func listProducts(_ call: inout APICall) async throws(APIError) -> Answer {
        var list = CatalogList(isOfPrices: false)
        list.names = try call.parameters.texts("ids", countMax: CatalogList.nameCountMax) ?? []
        list.isActive = try call.parameters.boolean("active")
        list.isShippable = try call.parameters.boolean("shippable")
        list.type = try call.parameters.word("type", of: Product.Sort.allCases)?.rawValue
        list.url = try call.parameters.text("url")
        return try await answer(list, products, &call)
    }

    private static func listPrices(_ call: inout APICall) async throws(APIError) -> Answer {
        var list = CatalogList(isOfPrices: true)
        list.names = try call.parameters.texts("lookup_keys", countMax: 10) ?? []
        // Stripe's list has archived prices only on request.
        list.isActive = try call.parameters.boolean("active") ?? true
        list.type = try call.parameters.choice(
            "type", of: ["one_time", "recurring"].map { ($0, $0) })
        if call.parameters.has("currency") {
            list.currency = try call.parameters.currency("currency")
        }
        list.interval = try call.parameters.word(
            "recurring[interval]", of: Recurrence.Interval.allCases)
        if try call.parameters.choice("recurring[usage_type]", of: [("licensed", true)]) != nil {
            list.type = list.type ?? "recurring"
        }
        guard list.interval == nil || call.reader.clusterVersion.supports(.billing) else {
            throw .beingUpdated
        }
        list.product = try await product(filtering: &call)
        return try await answer(list, prices, &call)
    }

    static func product(filtering call: inout APICall) async throws(APIError) -> ProductID? {
        guard let text = try call.parameters.text("product") else { return nil }
        guard let product = try await call.reader.product(text) else {
            throw .noSuch("product", text, param: "product", status: 400)
        }
        return product.id
    }

    private static func answer(
        _ list: CatalogList, _ resource: RecordResource, _ call: inout APICall
    ) async throws(APIError) -> Answer {
        let (records, hasMore) = try await page(of: list, resource, &call)
        return try await call.reader.answer(
            listing: records, url: resource.url, hasMore: hasMore, call.expansion)
    }

    static func page(
        of list: CatalogList, _ resource: RecordResource, _ call: inout APICall
    ) async throws(APIError) -> ([MerchantRecord], hasMore: Bool) {
        let page = try call.parameters.page(of: list, resource.name) { ProductID($0)?.description }
        try call.parameters.finish()
        guard let (records, hasMore) = try await call.reader.ask(.catalog(page)) else {
            throw .noSuchCursor(resource.name, isBefore: page.isBefore)
        }
        return (records, hasMore)
    }
}

extension MerchantReader {
    /// Nil also for a deleted one.
    func product(_ text: String) async throws(APIError) -> Product? {
        var list = CatalogList(isOfPrices: false)
        list.names = [text]
        let reply = try await ask(.catalog(CatalogPage(kind: list, limit: 1)), requiring: .catalog)
        guard let records = reply?.items else { throw .unavailable }
        return records.first.flatMap { Product(record: $0) }
    }
}

extension ObjectSchema {
    static let storedProduct: Self = Self(
        [.products],
        members: ["default_price": .storedPrice],
        leaves: "marketing_features package_dimensions tax_code tax_details")

    static let storedPrice: Self = Self(
        [.prices],
        members: ["product": .storedProduct],
        leaves: "currency_options custom_unit_amount recurring tiers transform_quantity")
}

import Primitives

extension MerchantRecord {
    /// The text of a product or a price that conditions are compared with; nil without the field.
    public func searchValue(_ field: SearchQuery.Field) -> String? {
        switch (field, self) {
        case (.created, _): "\(created.seconds)"
        case (.metadata(let key), _): metadata.first { $0.key == key }?.value
        case (.active, .product(let product)): "\(product.isActive)"
        case (.description, .product(let product)): product.description
        case (.name, .product(let product)): product.name
        case (.shippable, .product(let product)): product.isShippable.map { "\($0)" }
        case (.url, .product(let product)): product.url
        case (.active, .price(let price)): "\(price.isActive)"
        case (.currency, .price(let price)): price.currency.code
        case (.lookupKey, .price(let price)): price.lookupKey
        case (.product, .price(let price)): price.product.description
        case (.type, .price(let price)): price.type
        case (.status, .subscription(let subscription)): subscription.status.name
        default: nil
        }
    }
}

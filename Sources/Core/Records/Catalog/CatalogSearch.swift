import Payments
import Primitives

extension MerchantRecord {
    /// The text of a record that conditions are compared with; nil without the field.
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
        case (.amount, .invoice(let invoice)): "\(invoice.total)"
        case (.currency, .invoice(let invoice)): invoice.currency.code
        case (.customer, .invoice(let invoice)): invoice.customer.description
        case (.number, .invoice(let invoice)): invoice.number
        case (.status, .invoice(let invoice)): invoice.status.name
        case (.subscription, .invoice(let invoice)): invoice.subscription?.description
        default: nil
        }
    }
}

package import Cluster
package import Payments
import Primitives
package import Records

// Orders against the catalog. A session keeps the lines with which it began; a payment link follows
// its products.

extension Replica where Machine == GatewayMachine {
    package func order(
        _ draft: OrderDraft, of owner: MerchantMode, replacing old: CheckoutSession? = nil,
        isOfSubscription: Bool = false
    ) async -> Result<Order, Refusal> {
        var (prices, products) = ([Price](), [Product]())
        for line in draft.lines {
            var named: ProductID?
            if case .product(let id, _)? = line.source { named = id }
            if case .price(let id)? = line.source, let price = await price(id, of: owner) {
                prices.append(price)
                named = price.product
            }
            if let named, let product = await product(named, of: owner) { products.append(product) }
        }
        do {
            return .success(
                try Order(
                    draft, prices: prices, products: products, replacing: old,
                    isOfSubscription: isOfSubscription))
        } catch {
            return .failure(.object(.order(error)))
        }
    }

    /// The link with the present names and pictures of its products; nil while it is inactive, or
    /// one of its prices or products is archived.
    package func linkOnSale(_ id: PaymentLinkID, of owner: MerchantMode) async -> PaymentLink? {
        guard let link = await link(id, of: owner), link.isActive else { return nil }
        var items = link.terms.items
        for (place, item) in items.enumerated() {
            guard let stored = item.stored else { continue }
            guard let product = await product(stored.product, of: owner), product.isActive else {
                return nil
            }
            if let id = stored.price, await price(id, of: owner)?.isActive != true { return nil }
            items[place] = item.showing(product)
        }
        return Order.fits(items) ? link.showing(items) : link
    }
}

package import Cluster
package import Payments
package import Primitives
package import Records
package import StateStore

// Reads products, prices, coupons and promotion codes from a replica.

extension MerchantMode {
    /// Differs from the stem of a product with the same id, as expansions go by stems alone.
    package func stem(ofCoupon id: String) -> IdentifierStem { stem(of: "coupon:\(id)") }
    package func stem(ofCode text: String) -> IdentifierStem { stem(of: text.uppercased()) }
}

extension Replica where Machine == GatewayMachine {
    /// Nil also for a deleted one.
    package func product(_ id: ProductID, of owner: MerchantMode) async -> Product? {
        let product: Product? = await stored(owner.stem(of: id.description))
        return product?.owner == owner && product?.isDeleted == false ? product : nil
    }

    /// Nil also for that of another merchant or mode.
    package func price(_ id: PriceID, of owner: MerchantMode) async -> Price? {
        let price: Price? = await stored(id.stem)
        return price?.owner == owner ? price : nil
    }

    package func price(withLookupKey key: String, of owner: MerchantMode) async -> Price? {
        guard let entry: LookupKeyEntry = await stored(owner.stem(of: key)),
            let price = await price(entry.price, of: owner)
        else { return nil }
        return price.lookupKey == key ? price : nil
    }

    /// Also a deleted one.
    package func coupon(_ id: String, of owner: MerchantMode) async -> Coupon? {
        let coupon: Coupon? = await stored(owner.stem(ofCoupon: id))
        return coupon?.owner == owner ? coupon : nil
    }

    /// With the present state of its coupon.
    package func promotionCode(
        _ id: PromotionCodeID, of owner: MerchantMode
    ) async -> PromotionCode? {
        guard let code: PromotionCode = await stored(id.stem), code.owner == owner else {
            return nil
        }
        return code.following(await coupon(code.coupon.id, of: owner))
    }

    /// The code that a payer can redeem by its text, in any case of its letters.
    package func promotionCode(
        named text: String, for customer: CustomerID?, of owner: MerchantMode, at now: Timestamp
    ) async -> PromotionCode? {
        let entry: PromotionCodeEntry? = await stored(owner.stem(ofCode: text))
        for holder in (entry?.holders ?? []).reversed()
        where holder.customer == nil || holder.customer == customer {
            let code = await promotionCode(holder.code, of: owner)
            if code?.isUsable(at: now) == true { return code }
        }
        return nil
    }

    package func billingSettings(of owner: MerchantMode) async -> BillingSettings {
        await stored(of: owner) ?? BillingSettings(owner: owner)
    }
}

extension MerchantRecord {
    package var listPosition: ListPosition {
        ListPosition(created: created.milliseconds, id: stem?.text ?? "")
    }
}

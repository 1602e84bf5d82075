import Payments
import Primitives
import Records

/// Redeems coupons and promotion codes, and says which discounts apply.
struct Discounts {
    let work: BillingWork

    /// The object that gets a discount.
    struct Holder {
        var subscription: SubscriptionID?
        var invoice: InvoiceID?
        var currency: Currency?
        /// The amount that a code's minimum is compared with; nil for a customer.
        var subtotal: Int64?
    }

    static func need(of source: DiscountSource) -> BillingNeed? {
        switch source {
        case .coupon(let id): .coupon(id: id)
        case .promotionCode(let id): .record(RecordID(.promotionCode, id.stem))
        case .discount: nil
        }
    }

    /// A subscription's own discounts replace its customer's.
    func applying(to own: [Discount], at time: Timestamp) -> [Discount] {
        let holds = { (discount: Discount) in discount.end.map { time < $0 } ?? true }
        let running = own.filter(holds)
        return running.isEmpty ? [work.billing.discount].compactMap { $0 }.filter(holds) : running
    }

    /// The discounts for a single use that an invoice uses up. A free invoice leaves them.
    static func used(by invoice: Invoice) -> [DiscountID] {
        invoice.discounts.filter { $0.coupon.duration == .once }.map(\.id).filter { id in
            invoice.lines.contains { $0.reductions.contains { $0.discount == id && $0.amount > 0 } }
        }
    }

    func useUpCustomers(by invoice: Invoice) {
        guard let id = work.billing.discount?.id, Self.used(by: invoice).contains(id) else {
            return
        }
        work.billing.discount = nil
    }

    func resolve(
        _ sources: [DiscountSource], keeping current: [Discount], for holder: Holder
    ) throws(BillingStop) -> [Discount] {
        guard sources.count <= BillingBounds.discountCountMax else {
            throw .invalid(
                "You can apply up to \(BillingBounds.discountCountMax) discounts.",
                param: "discounts")
        }
        try work.load(sources.compactMap(Self.need))
        var discounts: [Discount] = []
        for source in sources {
            let discount: Discount
            switch source {
            case .discount(let id):
                guard let kept = current.first(where: { $0.id == id }) else {
                    throw .noSuch("discount", id, param: "discounts")
                }
                discount = kept
            case .coupon(let id):
                guard let coupon: Coupon = try work.row(.coupon(id: id)), !coupon.isDeleted else {
                    throw .noSuch("coupon", id, param: "coupon")
                }
                discount = try redeem(coupon, beside: current, for: holder, param: "coupon")
            case .promotionCode(let id): discount = try redeem(id, beside: current, for: holder)
            }
            guard !discounts.contains(where: { $0.coupon.id == discount.coupon.id }) else {
                throw .invalid(
                    "The coupon \(discount.coupon.id) cannot be applied more than once.",
                    param: "discounts")
            }
            discounts.append(discount)
            if !current.contains(discount) { work.redeemed.append(discount) }
        }
        return discounts
    }

    /// One that begins now.
    func discount(of coupon: Coupon, id: DiscountID) -> Discount {
        var discount = Discount(id: id, coupon: coupon, customer: work.customerID, start: work.now)
        if case .repeating(let count) = coupon.duration {
            discount.end = work.now.adding(months: Int64(min(count, 12 * 8000)))
        }
        return discount
    }

    /// Undoes the redemptions of a request whose payment has failed.
    func giveBack(_ discounts: [Discount]) throws(BillingStop) {
        let codes = discounts.compactMap(\.promotionCode)
        try work.load(
            discounts.map { .coupon(id: $0.coupon.id) }
                + codes.map { .record(RecordID(.promotionCode, $0.stem)) })
        for discount in discounts {
            guard var coupon: Coupon = try work.row(.coupon(id: discount.coupon.id)),
                coupon.created == discount.coupon.created, !coupon.isDeleted
            else { continue }
            coupon.redemptionCount = max(0, coupon.redemptionCount - 1)
            work.put(.coupon(coupon))
        }
        for var code: PromotionCode in try work.all(codes.map(\.stem)) {
            code.redemptionCount = max(0, code.redemptionCount - 1)
            work.put(.promotionCode(code))
            work.tell(.promotionCodeUpdated, RecordID(.promotionCode, code.id.stem))
        }
    }

    private func redeem(
        _ found: Coupon, beside current: [Discount], for holder: Holder, param: String
    ) throws(BillingStop) -> Discount {
        var coupon = found
        guard coupon.isValid(at: work.context.now) else {
            let isUsedUp = coupon.redemptionCount >= coupon.redemptionCountMax ?? .max
            throw .invalid(
                isUsedUp
                    ? "Coupon \(coupon.id) is used up and cannot be applied."
                    : "Coupon \(coupon.id) is expired and cannot be applied.",
                code: "coupon_expired", param: param)
        }
        if case .amount(let money) = coupon.reduction, let currency = holder.currency,
            money.currency != currency
        {
            throw .invalid(
                "The coupon \(coupon.id) is in \(money.currency.code), "
                    + "and cannot be applied to amounts in \(currency.code).", param: param)
        }
        coupon.redemptionCount += 1
        work.put(.coupon(coupon))
        coupon.metadata = BillingBounds.copied(coupon.metadata)
        var id: DiscountID
        // A discount has no row, by which an id from an earlier use of the key would be noticed.
        repeat { id = work.newID(nil) } while current.contains { $0.id == id }
        var discount = discount(of: coupon, id: id)
        (discount.subscription, discount.invoice) = (holder.subscription, holder.invoice)
        return discount
    }

    private func redeem(
        _ id: PromotionCodeID, beside current: [Discount], for holder: Holder
    ) throws(BillingStop) -> Discount {
        try FirstPurchase(work: work).free(id, for: holder)
        guard let stored: PromotionCode = try work.record(id.stem) else {
            throw .noSuch("promotion code", id, param: "promotion_code")
        }
        var code = stored.following(try work.row(.coupon(id: stored.coupon.id)))
        if let reason = try obstacle(to: code, for: holder) {
            throw .invalid(
                "This promotion code cannot be redeemed because \(reason).",
                param: "promotion_code")
        }
        var discount = try redeem(
            code.coupon, beside: current, for: holder, param: "promotion_code")
        discount.promotionCode = id
        (code.redemptionCount, code.coupon) = (code.redemptionCount + 1, discount.coupon)
        work.put(.promotionCode(code))
        work.tell(.promotionCodeUpdated, RecordID(.promotionCode, id.stem))
        return discount
    }

    private func obstacle(to code: PromotionCode, for holder: Holder) throws(BillingStop) -> String?
    {
        guard code.isUsable(at: work.context.now) else {
            return "it is inactive, has expired or is used up"
        }
        if let customer = code.customer, customer != work.customerID {
            return "it is for another customer"
        }
        if code.isForFirstPurchase, try !FirstPurchase(work: work).makeWay(for: holder) {
            return FirstPurchase.obstacle
        }
        if let minimum = code.minimumAmount,
            minimum.currency != holder.currency || holder.subtotal ?? 0 < minimum.minorUnits
        {
            return "the associated purchase does not meet the minimum amount requirement"
        }
        return nil
    }
}

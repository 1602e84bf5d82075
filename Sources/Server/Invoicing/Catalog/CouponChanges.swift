import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Decides the commands about coupons and promotion codes.
struct CouponChanges {
    let context: CommandContext
    /// By the clock of the mode.
    let now: Timestamp
    private var replica: Replica<GatewayMachine> { context.replica }
    private var owner: MerchantMode { context.owner }

    /// Five years, as the public API allows.
    private static let lifetimeMax = 1827 * CivilDay.milliseconds

    // MARK: Coupons

    func create(_ new: NewCoupon) async throws(Refusal) -> Change {
        let earlier = await replica.coupon(new.id, of: owner)
        guard earlier?.isDeleted ?? true else {
            throw .terms("Coupon already exists.", code: "resource_already_exists", param: "id")
        }
        try requireFuture(new.redeemBy, param: "redeem_by")
        for (place, id) in new.products.enumerated()
        where await replica.product(id, of: owner) == nil {
            throw .terms(
                missing: "product", id.description, param: "applies_to[products][\(place)]")
        }
        // Codes and discounts tell the coupons of one id apart by `created`.
        let created = max(now, earlier?.created.advanced(byMilliseconds: 1) ?? now)
        var coupon = Coupon(
            id: new.id, stem: owner.stem(ofCoupon: new.id), owner: owner, created: created,
            reduction: new.reduction, duration: new.duration)
        (coupon.name, coupon.metadata, coupon.products) = (new.name, new.metadata, new.products)
        (coupon.redeemBy, coupon.redemptionCountMax) = (new.redeemBy, new.redemptionCountMax)
        coupon.version = (earlier?.version ?? 0) + 1
        return try .storing(.coupon(coupon), as: .couponCreated)
    }

    func update(
        _ id: String, name: FieldUpdate<String>, _ metadata: MetadataUpdate
    ) async throws(Refusal) -> Change {
        let old = try await coupon(id).shown(at: now)
        var next = old
        (next.name, next.metadata) = (
            name.applied(to: old.name), metadata.applied(to: old.metadata)
        )
        guard next != old else { return .commit([], showing: .coupon(old)) }
        next.version += 1
        return try .storing(.coupon(next))
    }

    /// Discounts have copies of it, and go on.
    func delete(_ id: String) async throws(Refusal) -> Change {
        var coupon = try await coupon(id)
        (coupon.version, coupon.isDeleted) = (coupon.version + 1, true)
        return try .storing(.coupon(coupon))
    }

    private func coupon(_ id: String, param: String? = nil) async throws(Refusal) -> Coupon {
        guard let coupon = await replica.coupon(id, of: owner), !coupon.isDeleted else {
            throw .terms(missing: "coupon", id, param: param)
        }
        return coupon
    }

    private func requireFuture(_ time: Timestamp?, param: String) throws(Refusal) {
        guard let time, time <= now || time > now.advanced(byMilliseconds: Self.lifetimeMax) else {
            return
        }
        throw .terms(
            "Invalid timestamp: \(param) must be in the future, by no more than five years.",
            param: param)
    }

    // MARK: Promotion codes

    func create(_ new: NewPromotionCode) async throws(Refusal) -> Change {
        let coupon = try await coupon(new.coupon, param: new.couponParam)
        guard coupon.isValid(at: now) else {
            throw .terms(
                "Coupon \(coupon.id) has expired or is used up, and gets no promotion code.",
                code: "coupon_expired", param: new.couponParam)
        }
        if let id = new.customer {
            let customer = await replica.customer(id)
            guard customer?.header.owner == owner, customer?.details != nil else {
                throw .terms(missing: "customer", id.description, param: "customer")
            }
        }
        try requireFuture(new.expires, param: "expires_at")
        if let expires = new.expires, let last = coupon.redeemBy, expires > last {
            throw .terms("expires_at cannot be after the coupon's redeem_by.", param: "expires_at")
        }
        if let count = new.redemptionCountMax, count > coupon.redemptionCountMax ?? .max {
            throw .terms(
                "max_redemptions cannot be greater than the coupon's max_redemptions.",
                param: "max_redemptions")
        }
        var code = PromotionCode(
            id: PromotionCodeID(stem: context.newStem()), owner: owner, created: now,
            code: new.code, coupon: coupon)
        (code.isActive, code.customer, code.metadata) = (new.isActive, new.customer, new.metadata)
        (code.expires, code.redemptionCountMax) = (
            new.expires ?? coupon.redeemBy, new.redemptionCountMax
        )
        (code.isForFirstPurchase, code.minimumAmount) = (new.isForFirstPurchase, new.minimumAmount)
        return try .storing(.promotionCode(code), after: try await indexing(code, param: "code"))
    }

    func update(
        _ id: PromotionCodeID, isActive: Bool?, _ metadata: MetadataUpdate
    ) async throws(Refusal) -> Change {
        guard let old = await replica.promotionCode(id, of: owner) else {
            throw .terms(missing: "promotion code", id.description)
        }
        var next = old
        next.isActive = isActive ?? old.isActive
        next.metadata = metadata.applied(to: old.metadata)
        guard isActive != true || next.isUsable(at: now) else {
            throw .terms(
                "A promotion code cannot be activated once it or its coupon has expired, is used "
                    + "up or was deleted.", param: "active")
        }
        var facts = next.isActive && !old.isActive ? try await indexing(next, param: "active") : []
        if next != old {
            next.version += 1
            facts.append(try .storing(.promotionCode(next)))
        }
        return .commit(facts, showing: .promotionCode(next.shown(at: now)))
    }

    /// The facts that enter a code into the index. Refuses an active one if one of its customers
    /// can redeem another of that text.
    private func indexing(_ code: PromotionCode, param: String) async throws(Refusal)
        -> [ShardEvent]
    {
        let stem = owner.stem(ofCode: code.code)
        var entry =
            await replica.stored(stem) ?? PromotionCodeEntry(stem: stem, owner: owner, created: now)
        let isListed = entry.holders.contains { $0.code == code.id }
        let isFull = !isListed && entry.holders.count >= PromotionCodeEntry.holderCountMax
        var kept: [PromotionCodeEntry.Holder] = []
        for holder in entry.holders {
            let isRival =
                code.isActive && holder.code != code.id
                && (holder.customer == nil || code.customer == nil
                    || holder.customer == code.customer)
            if isRival || isFull {
                let other = await replica.promotionCode(holder.code, of: owner)
                let isUsable = other?.isUsable(at: now) == true
                if isUsable, isRival {
                    throw .terms(
                        "An active promotion code with `code: \(code.code)` already exists.",
                        param: param)
                }
                if isFull, !isUsable { continue }
            }
            kept.append(holder)
        }
        guard !isListed else { return [] }
        guard kept.count < PromotionCodeEntry.holderCountMax else {
            throw .terms(
                "At most \(PromotionCodeEntry.holderCountMax) active promotion codes can have the "
                    + "same code.", param: param)
        }
        entry.holders = kept + [.init(code: code.id, customer: code.customer)]
        entry.version += 1
        return [.recordChanged(.promotionCodeEntry(entry), told: nil)]
    }
}

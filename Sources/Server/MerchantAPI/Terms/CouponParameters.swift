import Payments
import Primitives
import Records
import Requests

/// Reads the commands about coupons and promotion codes. Bounds are those of the public API.
enum CouponParameters {
    /// Every discount has a copy of the list.
    private static let productCountMax = 100
    /// A hundred years, so that the end of a discount is a time.
    private static let monthCountMax: Int64 = 1200

    static func create(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try parameters.text("id") ?? Base62.random(8, from: context.random)
        guard ProductID(id) != nil else {
            throw .invalid(
                "Invalid id: it has up to \(ProductID.characterCountMax) letters, digits, _ and -.",
                param: "id")
        }
        var coupon = NewCoupon(
            id: id, reduction: try reduction(&parameters), duration: try duration(&parameters))
        coupon.name = try parameters.clearableText("name", characterCountMax: 40)
        coupon.redeemBy = try parameters.moment("redeem_by")
        coupon.redemptionCountMax = try parameters.positiveInteger("max_redemptions")
        coupon.metadata = try parameters.metadata()
        let name = "applies_to[products]"
        for text in try parameters.texts(name, countMax: productCountMax) ?? [] {
            guard let product = ProductID(text) else {
                throw .noSuch("product", text, param: name, status: 400)
            }
            coupon.products.append(product)
        }
        return try parameters.finish(.createCoupon(coupon))
    }

    static func update(
        _ id: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard ProductID(id) != nil else { throw TermsRoutes.coupons.missing(id) }
        let name = try parameters.textUpdate("name", characterCountMax: 40)
        let metadata = try parameters.metadataUpdate()
        return try parameters.finish(.updateCoupon(id: id, name: name, metadata))
    }

    static func delete(
        _ id: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard ProductID(id) != nil else { throw TermsRoutes.coupons.missing(id) }
        return try parameters.finish(.deleteCoupon(id: id))
    }

    private static func reduction(_ parameters: inout Parameters) throws(APIError)
        -> Coupon.Reduction
    {
        let amount = try money("amount_off", "currency", &parameters)
        switch (try parameters.percentage("percent_off"), amount) {
        case (let percentage?, nil):
            guard percentage.millionths > 0 else {
                throw .invalid("percent_off must be greater than 0.", param: "percent_off")
            }
            return .percentage(percentage)
        case (nil, let amount?): return .amount(amount)
        case (_?, _?):
            throw .invalid(
                "You may only specify one of these parameters: amount_off, percent_off.",
                param: "amount_off")
        case (nil, nil):
            throw .invalid(
                "Must provide percent_off or amount_off.", code: "parameter_missing",
                param: "percent_off")
        }
    }

    private static func duration(_ parameters: inout Parameters) throws(APIError) -> Coupon.Duration
    {
        let words = ["forever", "once", "repeating"]
        let word = try parameters.choice("duration", of: words.map { ($0, $0) })
        let name = "duration_in_months"
        guard let count = try parameters.positiveInteger(name) else {
            guard word != "repeating" else { throw .missing(name) }
            return word == "forever" ? .forever : .once
        }
        guard word == "repeating" else {
            throw .invalid("\(name) can only be set if duration is repeating.", param: name)
        }
        guard count <= monthCountMax else {
            throw .invalid("\(name) must be at most \(monthCountMax).", param: name)
        }
        return .repeating(monthCount: Int(count))
    }

    /// Nil without the amount. A currency alone is checked, and has no effect.
    private static func money(
        _ name: String, _ currencyName: String, _ parameters: inout Parameters
    ) throws(APIError) -> Money? {
        let currency = parameters.has(currencyName) ? try parameters.currency(currencyName) : nil
        guard let units = try parameters.positiveInteger(name) else { return nil }
        guard let currency else { throw .missing(currencyName) }
        guard units <= Money.chargeMaximum else {
            throw .invalid(
                "This value must be from 1 to \(Money.chargeMaximum).",
                code: "parameter_invalid_integer", param: name)
        }
        guard units % currency.amountStep == 0 else {
            throw .amountInexact(step: currency.amountStep, currency, param: name)
        }
        return Money(minorUnits: units, currency: currency)
    }

    // MARK: Promotion codes

    static func createCode(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let text =
            try parameters.clearableText("code", characterCountMax: 500)
            ?? Base62.random(8, from: context.random).uppercased()
        guard text.utf8.allSatisfy({ Base62.value(of: $0) != nil || "_-".utf8.contains($0) }) else {
            throw .invalid("Invalid code: it has only letters, digits, _ and -.", param: "code")
        }
        let isOlder =
            !context.has(.discountSources) && parameters.has("coupon")
            || context.precedes(.discountSources)
        if !isOlder {
            guard try parameters.group("promotion") else { throw .missing("promotion") }
            guard try parameters.choice("promotion[type]", of: [("coupon", true)]) != nil else {
                throw .missing("promotion[type]")
            }
        }
        let param = isOlder ? "coupon" : "promotion[coupon]"
        let coupon = try parameters.required(param)
        guard ProductID(coupon) != nil else {
            throw .noSuch("coupon", coupon, param: param, status: 400)
        }
        var code = NewPromotionCode(code: text, coupon: coupon, couponParam: param)
        code.isActive = try parameters.boolean("active") ?? true
        code.customer = try parameters.customerUpdate().applied(to: nil)
        code.expires = try parameters.moment("expires_at")
        code.redemptionCountMax = try parameters.positiveInteger("max_redemptions")
        code.isForFirstPurchase =
            try parameters.boolean("restrictions[first_time_transaction]") ?? false
        code.minimumAmount = try money(
            "restrictions[minimum_amount]", "restrictions[minimum_amount_currency]", &parameters)
        code.metadata = try parameters.metadata()
        return try parameters.finish(.createCode(code))
    }

    static func updateCode(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = PromotionCodeID(stem: try TermsRoutes.codes.stem(text))
        let (isActive, metadata) = (
            try parameters.boolean("active"), try parameters.metadataUpdate()
        )
        return try parameters.finish(.updateCode(id, isActive: isActive, metadata))
    }
}

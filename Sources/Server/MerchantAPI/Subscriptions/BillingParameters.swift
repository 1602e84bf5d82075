import Payments
import Primitives
import Records

// Parameters that subscriptions, invoices, previews and Checkout share. `name` is the name of a
// parameter in bracket form, or gives that of a member.
extension Parameters {
    /// As Stripe allows.
    private static let taxRateCountMax = 10
    private static let discountCountMax = 20
    private static let invoiceFieldCountMax = 4
    /// The end of the year 9999: every sum of such a time and a period fits.
    private static let secondsMax: Int64 = 253_402_300_799

    /// A time in seconds since the Unix epoch.
    mutating func moment(_ name: String) throws(APIError) -> Timestamp? {
        guard let text = try text(name) else { return nil }
        guard let seconds = Int64(text), (0...Self.secondsMax).contains(seconds) else {
            throw .invalid(
                "Invalid timestamp: \(name) must be an integer Unix timestamp, in seconds.",
                code: "parameter_invalid_integer", param: name)
        }
        return Timestamp(milliseconds: seconds * 1000)
    }

    /// The names of an array's objects, such as `items[0]`, in the order of their indexes.
    mutating func elementNames(_ name: String, countMax: Int) throws(APIError) -> [String] {
        guard try group(name) else { return [] }
        let depth = name.utf8.count(where: { $0 == UInt8(ascii: "[") }) + 1
        var indexes: Set<Int> = []
        for entry in entries where entry.name.utf8.starts(with: "\(name)[".utf8) {
            guard entry.path.count > depth + 1, let index = Int(entry.path[depth]), index >= 0
            else { throw .invalid("Invalid array", param: name) }
            indexes.insert(index)
        }
        guard indexes.count <= countMax else {
            throw .invalid("You can pass up to \(countMax) \(name).", param: name)
        }
        return indexes.sorted().map { "\(name)[\($0)]" }
    }

    /// The id of an object that a parameter names.
    mutating func id<ID>(
        _ name: String, of kind: String, _ parse: (String) -> ID?
    ) throws(APIError) -> ID? {
        guard let text = try text(name) else { return nil }
        guard let id = parse(text) else { throw .noSuch(kind, text, param: name, status: 400) }
        return id
    }

    /// Nil when it was not sent; an empty text clears them.
    mutating func taxRateIDs(_ name: String) throws(APIError) -> [TaxRateID]? {
        try texts(name, countMax: Self.taxRateCountMax)?.map { (text) throws(APIError) in
            guard let id = TaxRateID(text) else {
                throw .noSuch("tax rate", text, param: name, status: 400)
            }
            return id
        }
    }

    /// Nil when it was not sent; an empty text clears them.
    mutating func discountSources(_ name: String) throws(APIError) -> [DiscountSource]? {
        var sources: [DiscountSource] = []
        for one in try elementNames(name, countMax: Self.discountCountMax) {
            let named: [DiscountSource?] = [
                try text("\(one)[coupon]").map { .coupon(id: $0) },
                try id("\(one)[promotion_code]", of: "promotion code") { PromotionCodeID($0) }
                    .map { .promotionCode($0) },
                try id("\(one)[discount]", of: "discount") { DiscountID($0) }.map { .discount($0) },
            ]
            guard named.count(where: { $0 != nil }) == 1 else {
                throw .invalid(
                    "You must specify exactly one of these parameters: coupon, discount, "
                        + "promotion_code.", param: one)
            }
            sources += named.compactMap { $0 }
        }
        return sources.isEmpty && !has(name) ? nil : sources
    }

    /// `coupon` or `promotion_code`, which replace all discounts. An empty text clears them.
    mutating func olderDiscount(
        name: (String) -> String
    ) throws(APIError) -> FieldUpdate<DiscountSource> {
        let (coupon, code) = (name("coupon"), name("promotion_code"))
        switch (try textUpdate(coupon), try textUpdate(code)) {
        case (.keep, .keep): return .keep
        case (.set(_?), .set(_?)): throw .onlyOne(of: coupon, code)
        case (.set(let id?), _): return .set(.coupon(id: id))
        case (_, .set(let text?)):
            guard let id = PromotionCodeID(text) else {
                throw .noSuch("promotion code", text, param: code, status: 400)
            }
            return .set(.promotionCode(id))
        case (.set(nil), _), (_, .set(nil)): return .set(nil)
        }
    }

    /// The `custom_fields` of invoices. Nil when it was not sent; an empty text clears them.
    mutating func invoiceFields(_ name: String) throws(APIError) -> Metadata? {
        var fields: Metadata = []
        for one in try elementNames(name, countMax: Self.invoiceFieldCountMax) {
            let (key, value) = ("\(one)[name]", "\(one)[value]")
            // The bounds of the public API.
            let label = try text(key, characterCountMax: 40)
            let text = try text(value, characterCountMax: 140)
            guard let label, let text else { throw .missing(label == nil ? key : value) }
            fields.append(MetadataEntry(key: label, value: text))
        }
        return fields.isEmpty && !has(name) ? nil : fields
    }

    /// `price` or `price_data`; for a recurring price also `plan`. Nil when none was sent.
    mutating func priceSource(
        name: (String) -> String, isRecurring: Bool
    ) throws(APIError) -> PriceSource? {
        let data = name("price_data")
        let price = try id(name("price"), of: "price") { PriceID($0) }
        let plan = isRecurring ? try id(name("plan"), of: "plan") { PriceID($0) } : nil
        guard price == nil || plan == nil else { throw .onlyOne(of: name("plan"), name("price")) }
        guard try group(data) else { return (price ?? plan).map { .stored($0) } }
        guard price ?? plan == nil else { throw .onlyOne(of: name("price"), data) }
        let currency = try currency("\(data)[currency]")
        let amount = try unitAmount { "\(data)[\($0)]" }
        if let units = amount.minorUnits, units % currency.amountStep != 0 {
            throw .amountInexact(step: currency.amountStep, currency, param: "\(data)[unit_amount]")
        }
        let recurrence = isRecurring ? try recurrence("\(data)[recurring]") : nil
        guard recurrence != nil || !isRecurring else { throw .missing("\(data)[recurring]") }
        guard let product = try id("\(data)[product]", of: "product", { ProductID($0) }) else {
            throw .missing("\(data)[product]")
        }
        return .inline(product, amount: amount, currency, recurrence)
    }

    /// That of `price_data`.
    mutating func inlineTaxBehavior(
        name: (String) -> String
    ) throws(APIError) -> Price.TaxBehavior? {
        try word("\(name("price_data"))[tax_behavior]", of: Price.TaxBehavior.allCases)
    }

    /// A number of units, from 0 on. The shard checks the amount that they make.
    mutating func billedQuantity(_ name: String) throws(APIError) -> Int64? {
        guard let quantity = try integer(name) else { return nil }
        guard quantity >= 0 else {
            throw .invalid(
                "Invalid non-negative integer", code: "parameter_invalid_integer", param: name)
        }
        return quantity
    }

    /// A stored payment method; an empty text clears it.
    mutating func defaultMethodUpdate(
        _ name: String
    ) throws(APIError) -> FieldUpdate<PaymentMethodID> {
        switch try textUpdate(name) {
        case .keep: .keep
        case .set(nil): .set(nil)
        case .set(_?): .set(try id(name, of: "PaymentMethod") { PaymentMethodID($0) })
        }
    }
}

extension APIError {
    static func onlyOne(of first: String, _ second: String) -> APIError {
        invalid(
            "You may only specify one of these parameters: \(first), \(second).", param: first)
    }
}

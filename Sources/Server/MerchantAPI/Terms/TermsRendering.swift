import Payments
import Primitives
import Records

extension Coupon: APIObject {
    var resource: APIResource { .coupons }
    var shownID: String? { id }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        guard !isDeleted else { return writer.deleted(id, "coupon") }
        writeWhole(to: &writer, expansion)
    }

    /// Discounts and promotion codes also show a deleted coupon so.
    fileprivate func writeWhole(to writer: inout JSONWriter, _ expansion: Expansion) {
        let (amount, percentage): (Money?, Percentage?) =
            switch reduction {
            case .amount(let money): (money, nil)
            case .percentage(let share): (nil, share)
            }
        let (word, monthCount): (String, Int64?) =
            switch duration {
            case .once: ("once", nil)
            case .repeating(let count): ("repeating", Int64(count))
            case .forever: ("forever", nil)
            }
        writer.member("id", id)
        writer.member("object", "coupon")
        writer.member("amount_off", amount?.minorUnits)
        if expansion["applies_to"] != nil, !products.isEmpty {
            writer.object("applies_to") { writer in
                writer.array("products") { for id in products { $0.element(id.description) } }
            }
        }
        writer.member("created", created.seconds)
        writer.member("currency", amount?.currency.code)
        if expansion["currency_options"] != nil, let amount {
            writer.object("currency_options") { writer in
                writer.object(amount.currency.code) { $0.member("amount_off", amount.minorUnits) }
            }
        }
        writer.member("duration", word)
        writer.member("duration_in_months", monthCount)
        writer.member("livemode", owner.isLive)
        writer.member("max_redemptions", redemptionCountMax)
        writer.metadata(metadata)
        writer.member("name", name)
        writer.member("percent_off", percentage: percentage)
        writer.member("redeem_by", redeemBy?.seconds)
        writer.member("times_redeemed", redemptionCount)
        writer.member("valid", !hasLapsed && isValid(at: created))
    }

    /// Older versions nest it as `coupon`. Newer ones name it within a group.
    fileprivate func write(
        within group: String, to writer: inout JSONWriter, _ expansion: Expansion
    ) {
        guard !writer.version.precedes(.discountSources) else {
            return writer.object("coupon") { writeWhole(to: &$0, expansion["coupon"] ?? .none) }
        }
        writer.object(group) { writer in
            writer.reference("coupon", id, expansion[group]?["coupon"], writeWhole)
            writer.member("type", "coupon")
        }
    }
}

extension Discount {
    var references: [(String, Reference?)] {
        [
            ("customer", .customer(customer)),
            ("promotion_code", promotionCode.map { .promotionCode($0) }),
        ]
    }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.member("id", id.description)
        writer.member("object", "discount")
        writer.member("checkout_session", session?.text(isLive: coupon.owner.isLive))
        coupon.write(within: "source", to: &writer, expansion)
        writer.reference(
            "customer", customer.description, stem: customer.stem, expansion["customer"])
        writer.null("customer_account")
        writer.member("end", end?.seconds)
        writer.member("invoice", invoice?.description)
        writer.null("invoice_item")
        writer.reference(
            "promotion_code", promotionCode?.description, stem: promotionCode?.stem,
            expansion["promotion_code"])
        writer.member("start", start.seconds)
        writer.member("subscription", subscription?.description)
        writer.null("subscription_item")
    }
}

extension PromotionCode: APIObject {
    var resource: APIResource { .promotionCodes }
    var shownID: String? { id.description }
    var references: [(String, Reference?)] { [("customer", customer.map { .customer($0) })] }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.member("id", id.description)
        writer.member("object", "promotion_code")
        writer.member("active", isUsable(at: created))
        writer.member("code", code)
        writer.member("created", created.seconds)
        writer.reference(
            "customer", customer?.description, stem: customer?.stem, expansion["customer"])
        writer.null("customer_account")
        writer.member("expires_at", expires?.seconds)
        writer.member("livemode", owner.isLive)
        writer.member("max_redemptions", redemptionCountMax)
        writer.metadata(metadata)
        coupon.write(within: "promotion", to: &writer, expansion)
        writer.object("restrictions") { writer in
            writer.member("first_time_transaction", isForFirstPurchase)
            writer.member("minimum_amount", minimumAmount?.minorUnits)
            writer.member("minimum_amount_currency", minimumAmount?.currency.code)
        }
        writer.member("times_redeemed", redemptionCount)
    }
}

extension TaxRate: APIObject {
    var resource: APIResource { .taxRates }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writer.member("id", id.description)
        writer.member("object", "tax_rate")
        writer.member("active", isActive)
        writer.member("country", country)
        writer.member("created", created.seconds)
        writer.member("description", description)
        writer.member("display_name", displayName)
        for name in ["effective_percentage", "flat_amount"] { writer.null(name) }
        writer.member("inclusive", isInclusive)
        writer.member("jurisdiction", jurisdiction)
        writer.null("jurisdiction_level")
        writer.member("livemode", owner.isLive)
        writer.metadata(metadata)
        writer.member("percentage", percentage: percentage)
        writer.null("rate_type")
        writer.member("state", state)
        writer.member("tax_type", taxType)
    }
}

extension TestClock: APIObject {
    var resource: APIResource { .testClocks }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        let target: Timestamp?
        switch status {
        case .ready: target = nil
        case .advancing(let time): target = time
        case .deleting, .deleted: return writer.deleted(id.description, "test_helpers.test_clock")
        }
        writer.member("id", id.description)
        writer.member("object", "test_helpers.test_clock")
        writer.member("created", created.seconds)
        writer.member("deletes_after", expires.seconds)
        writer.member("frozen_time", frozen.seconds)
        writer.member("livemode", owner.isLive)
        writer.member("name", name)
        writer.member("status", target == nil ? "ready" : "advancing")
        writer.object("status_details") { writer in
            guard let target else { return }
            writer.object("advancing") { $0.member("target_frozen_time", target.seconds) }
        }
    }
}

extension BillingSettings: APIObject {
    var resource: APIResource { .account }
    var shownID: String? { nil }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writer.member("object", "billing_settings")
        writer.member("after_last_retry", lastResort.rawValue)
        writer.member("after_returned_debit", afterReturn.rawValue)
        writer.member("footer", footer)
        writer.member("livemode", owner.isLive)
        writer.member("number_prefix", numberPrefix)
        let days = "[" + retryDays.map(String.init).joined(separator: ", ") + "]"
        writer.member("retry_days", written: Array(days.utf8), indentation: 0)
    }
}

extension JSONWriter {
    /// A number with at least one decimal place, as in `19.0`.
    mutating func member(_ name: String, percentage: Percentage?) {
        guard let millionths = percentage?.millionths else { return null(name) }
        var places = String(10_000 + millionths % 10_000).dropFirst()
        while places.count > 1, places.last == "0" { places.removeLast() }
        member(name, written: Array("\(millionths / 10_000).\(places)".utf8), indentation: 0)
    }

    mutating func taxRates(_ name: String, _ rates: [TaxRate]) {
        array(name) { writer in
            for rate in rates { writer.object { rate.write(to: &$0, .none) } }
        }
    }
}

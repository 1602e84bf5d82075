import Payments
import Primitives
import Records
import Requests

// Reads the parameters with which a session or a link sells a subscription.

extension Parameters {
    /// `line_items`, and behind them the plans of `subscription_data[items]`.
    mutating func subscriptionLines(in context: ReadingContext) throws(APIError) -> OrderDraft {
        let currency = has("currency") ? try currency("currency") : nil
        var draft = try orderDraft(in: context) ?? OrderDraft(currency: currency)
        let names = try elementNames(
            "subscription_data[items]", countMax: Subscription.itemCountMax)
        for name in names {
            let text = try required("\(name)[plan]")
            guard let id = PriceID(text) else {
                throw .noSuch("plan", text, param: "\(name)[plan]", status: 400)
            }
            var line = OrderDraft.Line()
            line.source = .price(id)
            line.quantity = try integer("\(name)[quantity]", in: 1...LineItem.quantityMax)
            line.billing.taxRates = try taxRateIDs("\(name)[tax_rates]") ?? []
            draft.lines.append(line)
        }
        if draft.lines.isEmpty { throw .missing("line_items") }
        guard draft.lines.count <= LineItem.countMax else {
            throw .invalid(
                "You can have up to \(LineItem.countMax) line items.", param: "line_items")
        }
        return draft
    }

    /// `subscription_data`, `discounts`, `allow_promotion_codes` and `payment_method_collection`.
    mutating func subscriptionOrder(
        isSession: Bool, in context: ReadingContext
    ) throws(APIError) -> SubscriptionOrder {
        func name(_ part: String) -> String { "subscription_data[\(part)]" }
        var order = SubscriptionOrder(
            mode: try billingMode(name("billing_mode"), version: context.version))
        order = try subscriptionOrderUpdate().applied(to: order)
        order.description = try clearableText(name("description"), characterCountMax: 500)
        guard order.metadata.isWithinLimits else {
            throw .invalid("Metadata can have up to 50 keys.", param: name("metadata"))
        }
        guard isSession else { return order }
        order.trialEnd = try moment(name("trial_end"))
        order.takesTrialFromPrice = try boolean(name("trial_from_plan")) ?? false
        order.anchor = try moment(name("billing_cycle_anchor"))
        let prorates = try choice(
            name("proration_behavior"), of: [("create_prorations", true), ("none", false)])
        order.prorates = prorates ?? true
        order.taxRates = try taxRateIDs(name("default_tax_rates")) ?? []
        order.discount = try sessionDiscount()
        if order.discount != nil, order.allowsCodes == true {
            throw .onlyOne(of: "allow_promotion_codes", "discounts")
        }
        let starts = ["billing_cycle_anchor", "trial_end", "trial_period_days"].filter {
            has(name($0))
        }
        if starts.count > 1 { throw .onlyOne(of: name(starts[0]), name(starts[1])) }
        if prorates != nil, order.anchor == nil {
            throw .invalid(
                "The proration_behavior parameter can only be passed if a billing_cycle_anchor "
                    + "exists.", param: name("proration_behavior"))
        }
        return order
    }

    /// The parts that an update of a link can change.
    mutating func subscriptionOrderUpdate() throws(APIError) -> SubscriptionOrderUpdate {
        _ = try group("subscription_data")
        var update = SubscriptionOrderUpdate()
        let (days, settings) = (
            "subscription_data[trial_period_days]", "subscription_data[trial_settings]"
        )
        update.trialDays = try take(days) == "" ? 0 : try trialDays(days)
        if try group(settings) || has(settings) {
            update.trialEnding = try trialEnding(settings) ?? .createInvoice
        }
        update.metadata = try metadataUpdate("subscription_data[metadata]")
        update.allowsCodes = try boolean("allow_promotion_codes")
        update.alwaysSavesMethod = try choice(
            "payment_method_collection", of: [("always", true), ("if_required", false)])
        return update
    }

    /// For the other modes, which accept the same parameters without effect, except the discount
    /// that it returns.
    mutating func skipSubscription() throws(APIError) -> DiscountSource? {
        let discount = try sessionDiscount(takesOlderForm: false)
        let names = ["allow_promotion_codes", "payment_method_collection", "subscription_data"]
        for entry in entries where names.contains(entry.path[0]) { _ = try take(entry.name) }
        return discount
    }

    private mutating func sessionDiscount(
        takesOlderForm: Bool = true
    ) throws(APIError) -> DiscountSource? {
        var sources = try discountSources("discounts") ?? []
        if takesOlderForm,
            let id = try clearableText("subscription_data[coupon]", characterCountMax: 255)
        {
            sources.append(.coupon(id: id))
        }
        guard sources.count <= 1 else {
            throw .invalid(
                "Array discounts exceeded maximum 1 allowed elements.", param: "discounts")
        }
        if case .discount? = sources.first { throw .missing("discounts[0][coupon]") }
        return sources.first
    }
}

import Payments
import Primitives
import Records

// The terms of a subscription, as its own routes, previews and Checkout read them. `name` is the
// name of a parameter in bracket form, or gives that of a member.
extension Parameters {
    /// Two years, as Stripe allows.
    private static let trialDaysMax: Int64 = 730

    /// The members that a preview has too.
    mutating func subscriptionUpdate(
        name: (String) -> String
    ) throws(APIError) -> SubscriptionUpdate {
        var update = try proration(name: name)
        update.items = try itemChanges(name("items"))
        update.anchor = try anchor(name("billing_cycle_anchor"))
        update.trialEnd = try billingTime(name("trial_end"), words: ["now": .now])
        update.takesTrialFromPrice = try boolean(name("trial_from_plan")) ?? false
        guard update.trialEnd == nil || !update.takesTrialFromPrice else {
            throw .onlyOne(of: name("trial_end"), name("trial_from_plan"))
        }
        update.cancelsAtPeriodEnd = try boolean(name("cancel_at_period_end"))
        let cancelAt = name("cancel_at")
        switch try textUpdate(cancelAt) {
        case .keep: break
        case .set(nil): update.cancelAt = .set(nil)
        case .set(_?):
            guard update.cancelsAtPeriodEnd != true else {
                throw .onlyOne(of: cancelAt, name("cancel_at_period_end"))
            }
            // All items have one period, and nothing is billed beyond it.
            let ends: [String: BillingTime] = [
                "max_billed_until": .periodEnd, "max_period_end": .periodEnd,
                "min_period_end": .periodEnd,
            ]
            update.cancelAt = .set(try billingTime(cancelAt, words: ends))
        }
        update.taxRates = try taxRateIDs(name("default_tax_rates"))
        return update
    }

    /// An update with only `proration_behavior` and `proration_date`.
    mutating func proration(name: (String) -> String) throws(APIError) -> SubscriptionUpdate {
        var update = SubscriptionUpdate()
        // Older versions have a flag in the place of the behavior.
        let older: ProrationBehavior =
            try boolean(name("prorate")) == false ? .none : update.proration
        update.proration =
            try word(name("proration_behavior"), of: ProrationBehavior.allCases) ?? older
        update.prorationDate = try moment(name("proration_date"))
        return update
    }

    /// An update may delete every item, and add as many.
    mutating func itemChanges(_ name: String) throws(APIError) -> [ItemChange] {
        var changes: [ItemChange] = []
        for one in try elementNames(name, countMax: 2 * Subscription.itemCountMax) {
            var change = try itemChange { "\(one)[\($0)]" }
            change.id = try id("\(one)[id]", of: "subscription item") { SubscriptionItemID($0) }
            change.isDeleted = try boolean("\(one)[deleted]") ?? false
            if change.id == nil, change.isDeleted { throw .missing("\(one)[id]") }
            if change.id == nil, change.price == nil { throw .missing("\(one)[price]") }
            changes.append(change)
        }
        return changes
    }

    /// Without its id.
    mutating func itemChange(name: (String) -> String) throws(APIError) -> ItemChange {
        var change = ItemChange()
        change.metadata = try metadataUpdate(name("metadata"))
        change.quantity = try billedQuantity(name("quantity"))
        change.taxRates = try taxRateIDs(name("tax_rates"))
        change.taxBehavior = try inlineTaxBehavior(name: name)
        change.price = try priceSource(name: name, isRecurring: true)
        return change
    }

    /// Nil for `unchanged`. From `endive` on an update has it in `type`.
    mutating func anchor(_ name: String) throws(APIError) -> BillingTime? {
        guard has(name) else {
            let resets = try choice("\(name)[type]", of: [("now", true), ("unchanged", false)])
            return resets == true ? .now : nil
        }
        return try take(name) == "unchanged" ? nil : try billingTime(name, words: ["now": .now])
    }

    private mutating func billingTime(
        _ name: String, words: [String: BillingTime]
    ) throws(APIError) -> BillingTime? {
        if let time = try text(name).flatMap({ words[$0] }) { return time }
        return try moment(name).map { .at($0) }
    }

    /// - Parameter version: nil for the newest.
    mutating func billingMode(
        _ name: String, version: APIVersion?
    ) throws(APIError) -> Subscription.Mode {
        try word("\(name)[type]", of: Subscription.Mode.allCases)
            ?? (version?.precedes(.flexibleBilling) == true ? .classic : .flexible)
    }

    /// - Parameter name: that of `trial_settings`.
    mutating func trialEnding(_ name: String) throws(APIError) -> Subscription.TrialEnding? {
        try word(
            "\(name)[end_behavior][missing_payment_method]", of: Subscription.TrialEnding.allCases)
    }

    mutating func trialDays(_ name: String) throws(APIError) -> Int? {
        guard let days = try integer(name) else { return nil }
        guard (0...Self.trialDaysMax).contains(days) else {
            throw .invalid(
                "Invalid \(name): must be from 0 to \(Self.trialDaysMax).",
                code: "parameter_invalid_integer", param: name)
        }
        return Int(days)
    }
}

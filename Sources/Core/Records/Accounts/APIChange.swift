/// A change between two versions of the public API, oldest first. The code that reads or writes the
/// changed member asks `APIVersion.precedes`; the table in `docs/reference/api/versions.md` is made
/// of this list.
public enum APIChange: CaseIterable, Sendable {
    case customerLists, displayItems, authenticationFlags
    case deferredIntent, guestCustomers, linePrices, sessionShipping, pendingItems
    case latestCharge, unexpandedRefunds
    case automaticMethods
    case asynchronousCapture, marketingFeatures
    case releasedHolds, canceledReviews, collectedShipping, invoicePayments, listCounts
    case itemPeriods, invoiceParents, discountLists
    case flexibleBilling, discountSources
    case hostedPage

    /// The first version with the change, as `YYYYMMDD`.
    public var date: Int {
        switch self {
        case .customerLists, .displayItems, .authenticationFlags: 2020_08_27
        case .deferredIntent, .guestCustomers, .linePrices, .sessionShipping, .pendingItems:
            2022_08_01
        case .latestCharge, .unexpandedRefunds: 2022_11_15
        case .automaticMethods: 2023_08_16
        case .asynchronousCapture, .marketingFeatures: 2024_04_10
        case .releasedHolds, .canceledReviews, .collectedShipping, .invoicePayments, .listCounts,
            .itemPeriods, .invoiceParents, .discountLists:
            2025_03_31
        case .flexibleBilling, .discountSources: 2025_09_30
        case .hostedPage: 2026_03_25
        }
    }

    /// The behaviour of earlier versions, in Markdown.
    public var before: String {
        switch self {
        case .customerLists:
            "A customer has its `sources`, `subscriptions` and `tax_ids`."
        case .displayItems: "A session has its lines in `display_items`, with the type `custom`."
        case .authenticationFlags:
            "A charge's `three_d_secure` has `authenticated` and `succeeded`."
        case .deferredIntent:
            "A session gets its `payment_intent` when it is created, not with the first card."
        case .guestCustomers:
            "`customer_creation` of a session in payment mode is `always` by default."
        case .linePrices:
            "A session's line may have `amount`, `currency`, `name`, `description` and `images` "
                + "in place of a price."
        case .sessionShipping: "A session has `shipping`, and a `shipping_rate` that is null."
        case .pendingItems:
            "A new invoice takes the customer's pending items by default, and is refused "
                + "without any."
        case .latestCharge:
            "A payment intent has `charges`, a list of its latest charge. `expand` takes paths "
                + "below `charges.data`."
        case .unexpandedRefunds: "A charge has `refunds` without `expand`."
        case .automaticMethods:
            "A payment intent that is created without `payment_method_types` has null in "
                + "`automatic_payment_methods`. Later they are enabled."
        case .asynchronousCapture:
            "`capture_method` of a new payment intent is `automatic` by default. Later it is "
                + "`automatic_async`."
        case .marketingFeatures: "A product has its `marketing_features` in `features` too."
        case .releasedHolds:
            "The released part of a hold counts in `amount_refunded`, a canceled hold sends "
                + "`charge.refunded`, and an expired one has the reason `automatic`."
        case .canceledReviews: "The review of a canceled hold closes as `refunded`."
        case .collectedShipping: "A session has `shipping_details`."
        case .invoicePayments: "A payment intent and a charge have an `invoice`."
        case .listCounts: "A charge's `refunds` has a `total_count`."
        case .itemPeriods:
            "A subscription has `current_period_start` and `current_period_end`. Later its items "
                + "have them."
        case .invoiceParents:
            "An invoice has `subscription`, `payment_intent`, `charge` and `tax`, and its lines "
                + "have `price` and `plan`. Later they have `parent`, `payments` and `pricing`."
        case .discountLists:
            "`coupon` and `promotion_code` are parameters, and `discount` a member, beside "
                + "`discounts`."
        case .flexibleBilling: "A new subscription's `billing_mode` is `classic` by default."
        case .discountSources:
            "A discount and a promotion code have `coupon`. Later it is in `source` and "
                + "`promotion`."
        case .hostedPage: "A session's `ui_mode` is `hosted`, not `hosted_page`."
        }
    }
}

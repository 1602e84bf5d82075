import Primitives
import WebWire

/// Three subscribers of a deleted plan of 5.00, whose id a plan of 12.00 has taken. Before an
/// upgrade all have the new plan. It corrects only the one that shows no choice by the shop.
struct ReusedPlan {
    private let office: BillingOffice
    private let subscriptions: [JSONValue]

    init(_ office: BillingOffice, _ stripe: WatchedStripe) {
        func addPlan(_ id: String, _ amount: Int) {
            let terms = "currency=usd&interval=week&product[name]=Plan"
            stripe.call("POST", "plans", "id=\(id)&amount=\(amount)&" + terms)
        }
        self.office = office
        addPlan("club", 500)
        addPlan("silver", 800)
        let card =
            "payment_method=pm_card_visa&invoice_settings[default_payment_method]=pm_card_visa"
        subscriptions = (0..<3).map { _ in
            let customer = stripe.call("POST", "customers", card)["id"].text ?? ""
            return stripe.call("POST", "subscriptions", "customer=\(customer)&items[0][price]=club")
        }
        stripe.call("DELETE", "plans/club")
        addPlan("club", 1200)
    }

    /// The parameters of their cut-over.
    var share: String {
        subscriptions.map { "share[customers][]=\($0["customer"].text ?? "")" }.joined(
            separator: "&")
    }

    /// The first goes by way of another plan, and the second gets a new item. The third changes
    /// without a trace, and so is as release 0.4.0 left it.
    func change() throws {
        for (place, one) in subscriptions.enumerated() {
            let item = "items[0][id]=\(one["items"]["data"].elements.first?["id"].text ?? "")"
            let more = place == 0 ? "" : "&proration_behavior=none"
            let forms =
                place == 1
                ? ["items[0][deleted]=true&items[1][price]=club"]
                : ["items[0][price]=silver", "items[0][price]=club"]
            for form in forms { _ = try office.ask(path(of: one), "\(item)&\(form)\(more)") }
        }
        try awaitPrices([1200, 1200, 1200])
    }

    func awaitCorrection() throws {
        try awaitPrices([1200, 1200, 500])
        office.count("moved_price_corrected")
    }

    private func awaitPrices(_ wanted: [Int64]) throws {
        var found: [Int64] = []
        try office.run.desk.wait("wrong prices", why: { "\(found), and not \(wanted)" }) {
            found = try subscriptions.flatMap {
                try office.client.get(path(of: $0))["items"]?["data"]?.elements ?? []
            }.compactMap { $0["price"]?["unit_amount"]?.integer }
            return found == wanted
        }
    }

    private func path(of one: JSONValue) -> String { "/v1/subscriptions/\(one["id"].text ?? "")" }
}

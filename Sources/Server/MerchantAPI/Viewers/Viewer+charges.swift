import Payments
import Records

extension Viewer {
    /// The changes of a subscription that set no amount and begin no period.
    private static let careOfSubscriptions: Set = [
        "cancel_at", "cancel_at_period_end", "cancellation_details", "default_payment_method",
        "description", "expand", "metadata", "pause_collection",
    ]

    /// A role that creates no payment adds no card and no debt either, as an invoice would charge
    /// it. This checks the routes that such a role needs for its other work.
    func requireRole(for parameters: Parameters, at route: APIRoute?) throws(APIError) {
        guard case .member(let role) = kind, !role.permissions.contains(.develop),
            let route, route.method == "POST"
        else { return }
        for entry in parameters.entries {
            let name = entry.path.first ?? ""
            let mayCharge =
                switch route.currentAddress {
                case "/v1/subscriptions/:id": !Self.careOfSubscriptions.contains(name)
                case "/v1/customers", "/v1/customers/:id":
                    ["balance", "payment_method", "source"].contains(name)
                case "/v1/customers/:id/balance_transactions":
                    name == "amount" && !entry.value.hasPrefix("-")
                default: false
                }
            guard mayCharge else { continue }
            throw APIError(
                status: 403, kind: .invalidRequest, code: "role",
                message: "This \(name) could lead to a charge, and so needs a role that may create "
                    + "payments.", param: name)
        }
    }
}

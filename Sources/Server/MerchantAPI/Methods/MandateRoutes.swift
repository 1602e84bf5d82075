import Payments
import Primitives
import Records
import Requests

enum MandateRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/mandates/:id", .mandate, retrieve,
            key: .paymentMethods, team: .read, feature: .regionalMethods)
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let stem = IdentifierStem(prefix: "mandate_", call.id),
            var method = try await call.reader.ask(.paymentMethod(PaymentMethodID(stem: stem))),
            method.mandate != nil
        else { throw .noSuch("mandate", call.id, param: "mandate", status: 404) }
        // Deleting a customer takes its methods away.
        if let id = method.customer, let customer = try await call.reader.ask(.customer(id)),
            customer.header.isDeleted
        {
            method = method.owned(by: .detached)
        }
        let expansion = try await call.reader.bringReferences(
            of: [.method(method)], to: call.expansion)
        return Answer(for: call.viewer) { $0.mandate(of: method, expansion) }
    }
}

extension ObjectSchema {
    static let mandate: Self = Self(
        [.paymentMethods],
        members: ["payment_method": .paymentMethod],
        leaves: "customer_acceptance multi_use payment_method_details single_use")
}

extension PaymentMethodID {
    /// A method has at most one mandate, which shares its stem.
    var mandateID: String { stem.text(prefix: "mandate_") }
}

extension JSONWriter {
    /// The members of a `mandate`.
    mutating func mandate(of method: PaymentMethod, _ expansion: Expansion = .none) {
        guard let state = method.mandate else { return }
        let mandate = state.mandate
        member("id", method.id.mandateID)
        member("object", "mandate")
        object("customer_acceptance") { writer in
            let type = mandate.ipAddress == nil ? "offline" : "online"
            writer.member("accepted_at", mandate.accepted.seconds)
            writer.object(type) { writer in
                guard let address = mandate.ipAddress else { return }
                writer.member("ip_address", address.isEmpty ? nil : address)
                writer.member("user_agent", mandate.userAgent == "" ? nil : mandate.userAgent)
            }
            writer.member("type", type)
        }
        member("livemode", method.isLive)
        if mandate.isMultiUse { object("multi_use") { _ in } }
        reference("payment_method", method.id.description, expansion["payment_method"]) {
            $0.paymentMethod(method, $1)
        }
        object("payment_method_details") { writer in
            writer.object("sepa_debit") { writer in
                writer.member("reference", mandate.reference)
                // No page shows a mandate, and the SDKs' type allows no null.
                writer.member("url", "")
            }
            writer.member("type", "sepa_debit")
        }
        if let amount = state.amount {
            object("single_use") { writer in
                writer.member("amount", amount.minorUnits)
                writer.member("currency", amount.currency.code)
            }
        }
        member("status", method.hasActiveMandate ? "active" : "inactive")
        member("type", mandate.isMultiUse ? "multi_use" : "single_use")
    }
}

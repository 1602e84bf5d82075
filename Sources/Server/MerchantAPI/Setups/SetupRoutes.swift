import Payments
import Primitives
import Requests

enum SetupRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/setup_intents", .setupIntent, SetupParameters.create,
            key: .setupIntents, team: .develop, feature: nil, mayCarryCard: true),
        .command(
            "POST", "/v1/setup_intents/:id/confirm", .setupIntent, SetupParameters.confirm,
            key: .setupIntents, team: .develop, feature: nil, mayCarryCard: true),
        .command(
            "POST", "/v1/setup_intents/:id/cancel", .setupIntent, SetupParameters.cancel,
            key: .setupIntents, team: .develop, feature: nil),
        .command(
            "POST", "/v1/setup_intents/:id", .setupIntent, SetupParameters.update,
            key: .setupIntents, team: .develop, feature: nil, mayCarryCard: true),
        .query(
            "GET", "/v1/setup_intents", .list(.setupIntent), list,
            key: .setupIntents, team: .read, feature: nil),
        .query(
            "GET", "/v1/setup_intents/:id", .setupIntent, retrieve,
            key: .setupIntents, team: .read, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        let clientSecret = try call.parameters.text("client_secret")
        try call.parameters.finish()
        let id = try SetupIntentID.named(call.id)
        guard
            case .object(.setupIntent(let intent)?) = try await call.reader.ask(
                .setupIntent(id), requiring: .records)
        else { throw .noSuch("setupintent", call.id, param: "intent", status: 404) }
        guard clientSecret == nil || clientSecret == intent.clientSecretText else {
            throw .invalid(
                "The client_secret provided does not match the client_secret associated with this "
                    + "SetupIntent.", param: "client_secret")
        }
        return try await call.reader.answer(showing: .setupIntent(intent), call.expansion)
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try call.parameters.objectPage(.all(.setupIntent), "setupintent", "seti_")
        try call.parameters.finish(
            unsupported: ["attach_to_self", "customer", "customer_account", "payment_method"])
        return try await call.reader.list(
            page, url: "/v1/setup_intents", "setupintent", call.expansion)
    }
}

extension ExpandableObject {
    static let setupIntent: Self = Self(
        members: ["customer": .customer, "payment_method": .paymentMethod],
        leaves: """
            application automatic_payment_methods last_setup_error latest_attempt managed_payments
            mandate next_action on_behalf_of payment_method_configuration_details
            payment_method_options single_use_mandate
            """)
}

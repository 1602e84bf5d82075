import Payments
import Primitives
import Records
import Requests

enum SetupRoutes {
    static let resource = RecordResource(
        kind: .setupIntent, url: "/v1/setup_intents", prefix: "seti_", name: "setupintent",
        param: "intent")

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
            "GET", "/v1/setup_intents", .list(.setupIntent), resource.list,
            key: .setupIntents, team: .read, feature: nil),
        .query(
            "GET", "/v1/setup_intents/:id", .setupIntent, retrieve,
            key: .setupIntents, team: .read, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        let clientSecret = try call.parameters.text("client_secret")
        try call.parameters.finish()
        guard case .setupIntent(let intent) = try await resource.record(of: call) else {
            throw resource.missing(call.id)
        }
        guard clientSecret?.isEqualInConstantTime(to: intent.clientSecretText) ?? true else {
            throw .invalid(
                "The client_secret provided does not match the client_secret associated with this "
                    + "SetupIntent.", param: "client_secret")
        }
        return try await call.reader.answer(showing: .setupIntent(intent), call.expansion)
    }
}

extension ObjectSchema {
    static let setupIntent: Self = Self(
        [.setupIntents],
        members: ["customer": .customer, "mandate": .mandate, "payment_method": .paymentMethod],
        leaves: """
            application automatic_payment_methods last_setup_error latest_attempt managed_payments
            next_action on_behalf_of payment_method_configuration_details
            payment_method_options single_use_mandate
            """,
        publicMembers: """
            id object automatic_payment_methods cancellation_reason client_secret created
            description last_setup_error livemode next_action payment_method payment_method_types
            status usage
            """)
}

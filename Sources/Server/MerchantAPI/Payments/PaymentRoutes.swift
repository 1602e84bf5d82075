import Payments
import Primitives
import Records
import Requests

enum PaymentRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/payment_intents", .paymentIntent, PaymentParameters.create,
            key: .paymentIntents, team: .develop, feature: nil, mayCarryCard: true),
        .command(
            "POST", "/v1/payment_intents/:id/confirm", .paymentIntent, PaymentParameters.confirm,
            key: .paymentIntents, team: .develop, feature: nil, mayCarryCard: true),
        .command(
            "POST", "/v1/payment_intents/:id/capture", .paymentIntent, PaymentParameters.capture,
            key: .paymentIntents, team: .refund, feature: nil),
        .command(
            "POST", "/v1/payment_intents/:id/increment_authorization", .paymentIntent,
            PaymentParameters.increment,
            key: .paymentIntents, team: .develop, feature: nil),
        .command(
            "POST", "/v1/payment_intents/:id/cancel", .paymentIntent, PaymentParameters.cancel,
            key: .paymentIntents, team: .refund, feature: nil),
        .command(
            "POST", "/v1/payment_intents/:id", .paymentIntent, PaymentParameters.update,
            key: .paymentIntents, team: .develop, feature: nil, mayCarryCard: true),
        .query(
            "GET", "/v1/payment_intents", .list(.paymentIntent), list,
            key: .paymentIntents, team: .read, feature: nil),
        .query(
            "GET", "/v1/payment_intents/search", .searchResult(.paymentIntent),
            SearchResults.payments,
            key: .paymentIntents, team: .read, feature: nil),
        .query(
            "GET", "/v1/payment_intents/:id", .paymentIntent, retrieve,
            key: .paymentIntents, team: .read, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        let id = try PaymentID.named(call.id)
        let clientSecret = try call.parameters.text("client_secret")
        try call.parameters.finish()
        guard let payment = try await call.reader.payment(id) else {
            throw .noSuch("payment_intent", call.id, param: "intent", status: 404)
        }
        guard clientSecret?.isEqualInConstantTime(to: payment.clientSecretText) ?? true else {
            throw .invalid(
                "The client_secret provided does not match the client_secret associated with this "
                    + "PaymentIntent.", code: "payment_intent_invalid_parameter",
                param: "client_secret")
        }
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer(for: call.viewer) { $0.payment(payment, whole) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        if call.parameters.has("customer") {
            return try await call.reader.payments(ofCustomer: &call.parameters, call.expansion)
        }
        let page = try call.parameters.paymentPage()
        try call.parameters.finish()
        guard let (payments, hasMore) = try await call.reader.ask(.payments(page)) else {
            let param = page.isBefore ? "ending_before" : "starting_after"
            let id = page.cursor?.position.description ?? ""
            throw .noSuch("payment_intent", id, param: param, status: 400)
        }
        let whole = try await call.reader.bringReferences(of: payments, to: call.expansion)
        return Answer(
            for: call.viewer, list: payments, url: "/v1/payment_intents", hasMore: hasMore
        ) { $0.payment($1, whole["data"] ?? .none) }
    }
}

extension MerchantReader {
    fileprivate func payments(
        ofCustomer parameters: inout Parameters, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        let text = try parameters.required("customer")
        guard let customer = CustomerID(text) else {
            throw .noSuch("customer", text, param: "customer", status: 400)
        }
        let plain = try parameters.paymentPage()
        try parameters.finish()
        let page = PartPage(
            kind: .payments(of: customer), limit: plain.limit,
            cursor: plain.cursor.map { cursor in
                switch cursor {
                case .after(let id): .after(PartID(payment: id, number: 0))
                case .before(let id): .before(PartID(payment: id, number: 0))
                }
            }, createdFrom: plain.createdFrom, createdThrough: plain.createdThrough)
        let (parts, hasMore) = try await parts(page, "payment_intent")
        let whole = try await bringReferences(of: parts.map(\.payment), to: expansion)
        return Answer(for: viewer, list: parts, url: "/v1/payment_intents", hasMore: hasMore) {
            writer, part in
            writer.payment(part.payment, whole["data"] ?? .none)
        }
    }
}

extension ObjectSchema {
    static let paymentIntent: Self = Self(
        [.paymentIntents],
        members: [
            "latest_charge": .charge, "customer": .customer, "payment_method": .paymentMethod,
            "review": .review, "charges": .list(.charge.alwaysNested),
            "invoice": .invoice.ifReadable,
        ],
        leaves: """
            amount_details application automatic_payment_methods hooks last_payment_error
            managed_payments next_action on_behalf_of payment_details
            payment_method_configuration_details payment_method_options payment_record
            presentment_details processing shipping source transfer_data
            """,
        publicMembers: """
            id object amount amount_details automatic_payment_methods canceled_at
            cancellation_reason capture_method client_secret confirmation_method created currency
            description last_payment_error livemode next_action offline payment_method
            payment_method_types processing prompt receipt_email setup_future_usage shipping source
            status
            """)
}

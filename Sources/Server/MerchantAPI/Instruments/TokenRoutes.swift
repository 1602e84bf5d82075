import Payments
import Primitives
import Records
import Requests

enum TokenRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/tokens", .token, PaymentMethodParameters.createToken,
            key: .tokens, team: .develop, feature: nil, mayCarryCard: true),
        .query(
            "GET", "/v1/tokens/:id", .token, retrieve,
            key: .tokens, team: .read, feature: nil
        ).makingTestObjects(by: testToken),
    ]

    /// Each reading of a token such as `tok_visa` makes one with an id of its own.
    private static func testToken(
        _ token: String, in context: ReadingContext
    ) throws(APIError) -> CommandDraft? {
        guard token.hasPrefix("tok_") else { return nil }
        let card = try CardDraft(token: "pm_card_" + token.dropFirst(4), in: context)
        return card.map { .createToken($0) }
    }

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let stem = IdentifierStem(prefix: "tok_", call.id),
            let method = try await call.reader.ask(.paymentMethod(PaymentMethodID(stem: stem))),
            method.instrument.card?.custody == .vault
        else { throw .noSuch("token", call.id, param: "token", status: 404) }
        return Answer(for: call.viewer) { $0.token(method) }
    }
}

extension ObjectSchema {
    static let token: Self = Self(
        [.tokens],
        leaves: "bank_account card",
        publicMembers: "id object card client_ip created livemode type used")

    static let tokenCard = Self(
        [],
        publicMembers: """
            id object address_city address_country address_line1 address_line1_check address_line2
            address_state address_zip address_zip_check brand country cvc_check dynamic_last4
            exp_month exp_year funding last4 name tokenization_method wallet
            """)
}

import Environment
import Payments
import Primitives
import Records
import Requests

enum CustomerSessionRoutes {
    static let all: [APIRoute] = [
        .query(
            "POST", "/v1/customer_sessions", ObjectSchema([], members: ["customer": .customer]),
            create, key: .customers, team: .develop, feature: .browserCalls)
    ]

    /// Components for things that this gateway does not have.
    private static let otherComponents = [
        "active_entitlements", "buy_button", "customer_portal", "customer_sheet",
        "mobile_payment_element", "pricing_table",
    ]

    private static func create(_ call: inout APICall) async throws(APIError) -> Answer {
        let name = try call.parameters.required("customer")
        let enabled = "components[payment_element][enabled]"
        guard try call.parameters.boolean(enabled) == true else {
            throw .invalid("A CustomerSession needs \(enabled)=true.", param: enabled)
        }
        let terms = try ElementTerms(&call.parameters)
        try call.parameters.finish()
        // The session's client secret passes these rights on.
        let removes = terms.features.contains(.remove)
        if removes || terms.features.contains(.redisplay) {
            try call.viewer.require(
                [.paymentMethods], writing: removes, for: "A session with the customer's cards")
        }
        guard let id = CustomerID(name),
            let customer = try await call.reader.ask(.customer(id)),
            customer.details != nil
        else { throw .noSuch("customer", name, param: "customer", status: 400) }
        let service = call.reader.service
        let now = (service.gateway.agreedTime ?? service.loop.wallTime).seconds
        let session = CustomerSession(
            customer: id, expires: now + CustomerSession.lifetimeSeconds,
            features: terms.showsCards ? terms.features : terms.features.subtracting(.redisplay),
            cardCountMax: terms.cardCountMax)
        let secret = try await session.clientSecret(call.reader)
        return Answer(for: call.viewer) { [call] writer in
            writer.member("object", "customer_session")
            writer.member("client_secret", secret)
            writer.object("components") { writer in
                for other in otherComponents {
                    writer.object(other) { $0.member("enabled", false) }
                }
                writer.object("payment_element") { writer in
                    writer.member("enabled", true)
                    writer.object("features") { terms.write(to: &$0, usage: session.saveUsage) }
                }
            }
            writer.member("created", now)
            writer.reference("customer", name, call.expansion["customer"]) {
                $0.record(.customer(customer), $1)
            }
            writer.null("customer_account")
            writer.member("expires_at", session.expires)
            writer.member("livemode", call.caller.isLive)
        }
    }
}

/// `components[payment_element][features]`.
private struct ElementTerms {
    private(set) var features: CustomerSession.Features = []
    let cardCountMax: Int
    private let filters: [String]

    private static let switches: [(String, CustomerSession.Features)] = [
        ("redisplay", .redisplay), ("remove", .remove), ("save", .save),
    ]

    /// Cards have no `allow_redisplay` here: each counts as `always` and as `unspecified`.
    var showsCards: Bool { filters.contains { $0 != "limited" } }

    init(_ parameters: inout Parameters) throws(APIError) {
        func name(_ end: String) -> String {
            "components[payment_element][features][payment_method_\(end)]"
        }
        for (end, feature) in Self.switches {
            features.formUnion(
                try parameters.choice(name(end), of: [("enabled", feature), ("disabled", [])]) ?? []
            )
        }
        let usage: CustomerSession.Features? = try parameters.choice(
            name("save_usage"),
            of: [("on_session", .savesOnSession), ("off_session", .savesOffSession)])
        features.formUnion(usage ?? [])
        let limit = try parameters.integer(name("redisplay_limit")) ?? 3
        guard (1...10).contains(limit) else {
            throw .invalid("The limit must be from 1 to 10.", param: name("redisplay_limit"))
        }
        cardCountMax = Int(limit)
        let given = try parameters.takeArray(name("allow_redisplay_filters"))
        guard given.allSatisfy(["always", "limited", "unspecified"].contains) else {
            throw .invalid(
                "Each filter must be one of always, limited or unspecified.",
                param: name("allow_redisplay_filters"))
        }
        filters = given.isEmpty ? ["always"] : given
    }

    func write(to writer: inout JSONWriter, usage: String?) {
        writer.array("payment_method_allow_redisplay_filters") { writer in
            for filter in filters { writer.element(filter) }
        }
        for (end, feature) in Self.switches {
            let word = features.contains(feature) ? "enabled" : "disabled"
            writer.member("payment_method_\(end)", word)
        }
        writer.member("payment_method_redisplay_limit", Int64(cardCountMax))
        writer.member("payment_method_save_usage", usage)
    }
}

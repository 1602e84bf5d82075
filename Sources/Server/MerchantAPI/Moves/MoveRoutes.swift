import Payments
import Primitives
import Records
import Requests

/// A merchant has one move from Stripe in each mode. The shard's leader does its work, and these
/// routes only start, stop and watch it.
enum MoveRoutes {
    static let findings = RecordResource(
        kind: .moveFinding, url: "/v1/moves/current/findings", prefix: "mvf_", name: "finding")

    static let all: [APIRoute] = [
        .command("POST", "/v1/moves", .plain, start, key: .moves, team: .team, feature: .moving),
        .query(
            "GET", "/v1/moves/current", .plain, retrieve, key: .moves, team: .develop,
            feature: .moving),
        .query(
            "GET", "/v1/moves/current/findings", .list(.plain), findings.list, key: .moves,
            team: .develop, feature: .moving),
        .command(
            "POST", "/v1/moves/current/stop", .plain, stop, key: .moves, team: .team,
            feature: .moving),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let owner = MerchantMode(merchant: call.caller.merchant, isLive: call.caller.isLive)
        guard let move = try await call.reader.ask(.record(Move.self, owner.moveID.stem))
        else { return Answer(for: call.viewer) { $0.move(nil, isLive: owner.isLive) } }
        return Answer(for: call.viewer) { $0.record(.move(move)) }
    }

    private static func stop(
        _: String, _ parameters: inout Parameters, _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.move(.stop)))
    }

    private static func start(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let share = try share(&parameters)
        let kinds: [Move.Kind] = [
            .copy, .cutOver(share ?? .percent(100)), .back(share ?? .percent(100)),
        ]
        let kind = try parameters.choice("kind", of: kinds.map { ($0.name, $0) })
        let isDry = try parameters.boolean("dry_run") ?? false
        let isConfirmed = try parameters.boolean("confirm") ?? false
        let trustsMarkers = try parameters.boolean("trust_markers") ?? false
        let link = try parameters.text("link", characterCountMax: 100)
        let old = try parameters.text("old_endpoint").map { text throws(APIError) in
            try stripeID(text, "we_", param: "old_endpoint")
        }
        let endpoint = try parameters.text("endpoint").map { text throws(APIError) in
            guard let id = EndpointID(text) else {
                throw .noSuch("webhook endpoint", text, param: "endpoint", status: 400)
            }
            return id
        }
        try parameters.finish()
        guard let kind else { throw .missing("kind") }
        guard let origin = context.origin else {
            throw .invalid("The request needs a Host header: the relay's address is made of it.")
        }
        if kind == .copy, share != nil {
            throw .invalid("A copy takes the whole account. Leave share out.", param: "share")
        }
        if kind != .copy, isDry == isConfirmed {
            throw .invalid(
                "This changes subscriptions at Stripe. Pass either dry_run=true to see what would "
                    + "change, or confirm=true to change them.", param: "confirm")
        }
        if case .cutOver = kind {
            guard origin.hasPrefix("https://") || !context.isLive else {
                throw .invalid(
                    "Stripe will send its events to the address of this request. Send it to the "
                        + "gateway's public HTTPS address.")
            }
        } else if old != nil || endpoint != nil {
            throw .invalid(
                "Only a cut-over takes webhook endpoints.",
                param: old == nil ? "endpoint" : "old_endpoint")
        }
        if trustsMarkers {
            guard kind != .copy else {
                throw .invalid("A copy confirms no markers.", param: "trust_markers")
            }
            guard context.clusterVersion.supports(.adoptionFacts) else { throw .beingUpdated }
        }
        var order = MoveOrder(kind: kind, isDry: isDry, origin: origin)
        order.trustsMarkers = trustsMarkers
        (order.link, order.oldEndpoint, order.endpoint) = (link, old, endpoint)
        return .object(.command(.move(.start(order))))
    }

    private static func share(_ parameters: inout Parameters) throws(APIError) -> Move.Share? {
        // An empty share must not mean all customers.
        guard !parameters.has("share") else { throw .empty("share") }
        guard try parameters.group("share") else { return nil }
        let percent = try parameters.integer("share[percent]")
        var customers: Set<String> = []
        for text in try parameters.takeArray("share[customers]") {
            // Old accounts chose their customers' ids, such as e-mail addresses.
            let isChosen =
                (1...Alias.foreignByteCountMax).contains(text.utf8.count)
                && text.utf8.allSatisfy {
                    Base62.value(of: $0) != nil || "_@.+-'".utf8.contains($0)
                }
                && !CardNumber.isEvident(in: text)
            customers.insert(
                isChosen ? text : try stripeID(text, "cus_", param: "share[customers]"))
        }
        if let percent, (1...100).contains(percent), customers.isEmpty {
            return .percent(Int(percent))
        }
        guard percent == nil, (1...Move.Share.customerCountMax).contains(customers.count) else {
            throw .invalid(
                "A share is either a percent from 1 to 100, or 1 to "
                    + "\(Move.Share.customerCountMax) customers.", param: "share")
        }
        return .customers(customers.sorted())
    }

    /// It becomes a part of an address at Stripe.
    private static func stripeID(
        _ text: String, _ prefix: String, param: String
    ) throws(APIError) -> String {
        let rest = text.utf8.dropFirst(prefix.utf8.count)
        guard text.hasPrefix(prefix), !rest.isEmpty, text.utf8.count <= Alias.foreignByteCountMax,
            rest.allSatisfy({ Base62.value(of: $0) != nil || $0 == UInt8(ascii: "_") })
        else {
            throw .invalid(
                "Invalid \(param): pass an id from Stripe, which begins with \(prefix).",
                param: param)
        }
        return text
    }
}

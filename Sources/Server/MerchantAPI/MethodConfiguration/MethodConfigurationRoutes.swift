import Payments
import Primitives
import Records
import Requests

/// A merchant has one configuration in each mode, whose id has the account's stem.
enum MethodConfigurationRoutes {
    private static let url = "/v1/payment_method_configurations"

    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/payment_method_configurations", .list(.plain), list, key: .account,
            team: .read, feature: nil),
        .query(
            "GET", "/v1/payment_method_configurations/:id", .plain, retrieve, key: .account,
            team: .read, feature: nil),
        .command(
            "POST", "/v1/payment_method_configurations/:id", .plain, update,
            key: .account, team: .develop, feature: .regionalMethods
        ).presenting(by: updated),
    ]

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        _ = try call.parameters.limit()
        var isShown = try call.parameters.boolean("active") ?? true
        for name in ["starting_after", "ending_before"] {
            guard let id = try call.parameters.text(name) else { continue }
            try check(id, of: call.caller.merchant, param: name, status: 400)
            isShown = false
        }
        try call.parameters.finish()
        let offers = isShown ? [try await call.reader.methodOffer()] : []
        return Answer(for: call.viewer, list: offers, url: url, hasMore: false) {
            $0.configuration($1, of: call.caller)
        }
    }

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try check(call.id, of: call.caller.merchant)
        try call.parameters.finish()
        let offer = try await call.reader.methodOffer()
        return Answer(for: call.viewer) { $0.configuration(offer, of: call.caller) }
    }

    private static func update(
        _ id: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try check(id, of: context.merchant)
        var switches = MethodSwitches()
        for kind in [.card] + Instrument.Kind.regional {
            let name = "\(kind.name)[display_preference][preference]"
            let choices = [("none", kind == .card), ("off", false), ("on", true)]
            guard let isOn = try parameters.choice(name, of: choices) else { continue }
            guard isOn || kind != .card else {
                throw .invalid(
                    "Cards cannot be switched off. To leave them out of a payment, name its "
                        + "payment_method_types.", param: name)
            }
            if isOn { switches.on.append(kind) } else { switches.off.append(kind) }
        }
        try parameters.finish()
        return .object(.command(.edit(.switchMethods(switches))))
    }

    private static func updated(
        _ record: MerchantRecord, _: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .methodConfiguration(let configuration) = record else { return nil }
        var offer = try await reader.methodOffer()
        offer.enabled = configuration.enabled
        return Answer(for: reader.viewer) { $0.configuration(offer, of: reader.caller) }
    }

    static func id(of merchant: MerchantID) -> String { merchant.stem.text(prefix: "pmc_") }

    /// Rejects the id of any other configuration than the merchant's.
    static func check(
        _ text: String, of merchant: MerchantID?, param: String = "configuration", status: Int = 404
    ) throws(APIError) {
        guard text == merchant.map(id) else {
            throw .noSuch("payment_method_configuration", text, param: param, status: status)
        }
    }
}

extension MerchantReader {
    /// Cards alone while the cluster has older nodes.
    func methodOffer() async throws(APIError) -> MethodOffer {
        guard clusterVersion.supports(.regionalMethods) else { return MethodOffer() }
        return try await ask(.methods)
    }
}

extension JSONWriter {
    fileprivate mutating func configuration(_ offer: MethodOffer, of caller: Caller) {
        member("id", MethodConfigurationRoutes.id(of: caller.merchant))
        member("object", "payment_method_configuration")
        member("active", true)
        null("application")
        member("is_default", true)
        member("livemode", caller.isLive)
        member("name", "Default")
        null("parent")
        for kind in [.card] + Instrument.Kind.regional {
            let value = offer.enabled.contains(kind) ? "on" : "off"
            object(kind.name) { writer in
                writer.member("available", offer.available.contains(kind))
                writer.object("display_preference") { writer in
                    writer.null("overridable")
                    writer.member("preference", value)
                    writer.member("value", value)
                }
                writer.member("has_link", offer.served.contains(kind))
            }
        }
    }
}

import Firewall
package import MerchantAPI
import Payments
import Primitives
import Records
import Rules

/// A merchant's rules about requests. No key can change them, so that they hold against a stolen
/// one. Every route answers with the whole list.
package enum FirewallAnswers {
    static let routes: [ConsoleRoute] = [
        .member("GET /firewall/rules", .develop, list),
        .member("POST /firewall/rules", .develop, add),
        .member("POST /firewall/rules/:id", .develop, enforce),
        .member("DELETE /firewall/rules/:id", .develop, remove),
    ]

    /// The firewall's checks for a request to the console.
    package static func exposure(of request: APIRequest) -> Exposure {
        guard request.path.hasPrefix("/console/api/") else { return .file }
        let segments = Array(((try? RequestPath.segments(request.path)) ?? []).dropFirst(2))
        switch ConsoleRoute.find(request.method, segments)?.route.rule {
        case .anonymous: return segments == ["config"] ? .file : .open
        case .member, nil: return .guarded
        }
    }

    private static func list(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard let door = service.api.firewall, let store = await door.store else {
            throw .consoleUnavailable
        }
        let rules = await store.policy().rules(of: owner(user, call))
        let hits = rules.isEmpty ? [:] : await store.hits()
        return .console { writer in
            writer.objects("data", rules) { writer, rule in
                writer.member("id", rule.id)
                writer.member("rule", rule.text)
                writer.member("enforced", rule.isEnforced)
                writer.member("created", rule.created.seconds)
                writer.member("hits", Int64(hits[rule.id] ?? 0))
            }
            writer.member("mode", door.modeInForce.rawValue)
            writer.objects("attributes", RequestAttribute.allCases) { writer, attribute in
                writer.member("name", attribute.entry.name)
                writer.member("type", attribute.entry.kind.description)
            }
        }
    }

    private static func add(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let text = try call.parameters.required("rule")
        return try await make(
            .addRule(text, owner: owner(user, call)), "create", service, user, &call)
    }

    private static func enforce(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        guard let isOn = try call.parameters.boolean("enforced") else { throw .missing("enforced") }
        let change = FirewallChange.enforceRule(id: call.id, isOn, owner: owner(user, call))
        return try await make(change, isOn ? "enforce" : "shadow", service, user, &call)
    }

    private static func remove(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let change = FirewallChange.removeRule(id: call.id, owner: owner(user, call))
        return try await make(change, "delete", service, user, &call)
    }

    private static func make(
        _ change: FirewallChange, _ verb: String, _ service: isolated ConsoleService,
        _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard let store = await service.api.firewall?.store else { throw .consoleUnavailable }
        let (id, owner) = (call.id, owner(user, call))
        // The audit log takes no text of a caller.
        let object = id.hasPrefix("fwr_") ? UInt32(id.dropFirst(4)).map { "fwr_\($0)" } : nil
        try await service.audited(
            user.member, "firewall_rule.\(verb)", object, isLive: call.isLive, call
        ) { () throws(APIError) in
            do throws(FirewallMistake) {
                let policy = try await store.change(change)
                guard case .addRule(let text, _) = change, let rule = policy.rule(text, of: owner)
                else { return ((), "done") }
                return ((), "\(rule.id): done")
            } catch {
                switch error.kind {
                case .invalid: throw .invalid("Invalid rule: \(error).", param: "rule")
                case .missing: throw .noSuch("rule", object ?? "", param: "id", status: 404)
                case .unavailable: throw .consoleUnavailable
                case .tooOld: throw .beingUpdated
                }
            }
        }
        return try await list(service, user, &call)
    }

    private static func owner(_ user: SignedIn, _ call: ConsoleCall) -> String {
        RequestRules.owner(MerchantMode(merchant: user.merchant, isLive: call.isLive))
    }
}

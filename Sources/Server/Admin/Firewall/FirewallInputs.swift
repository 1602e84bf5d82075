import Firewall
import MerchantAPI
package import Node
import Records

/// The answer to a change of the firewall.
package struct FirewallOutcome: Codable, Sendable {
    package let message: String
    /// Of a new rule or decoy.
    package var id: String?
    /// A new decoy, which is shown only here.
    package var text: String?

    fileprivate func answer(warning: String? = nil) -> ChangeAnswer {
        ChangeAnswer(json: self, warning: warning, logged: message)
    }
}

/// Sets the firewall's mode: `off`, `report` or `block`.
package struct FirewallModeInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case mode }
    package static let route = ChangeRoute("firewall", rule: .named, audit: AuditPolicy(.staff))

    let mode: String

    package init(mode: String) { self.mode = mode }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let mode = FirewallMode(rawValue: mode) else { throw .wrong("mode") }
        try await call.commit(.setMode(mode))
        return FirewallOutcome(message: "the firewall's mode is \(mode)").answer()
    }
}

/// Adds a rule, in the shadow.
package struct FirewallRuleInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case add = "add-rule"
    }
    package static let route = ChangeRoute("firewall", rule: .named, audit: AuditPolicy(.staff))

    let rule: String

    package init(rule: String) { self.rule = rule }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let rule = try await call.commit(.addRule(rule)).rule(rule, of: nil) else {
            return FirewallOutcome(message: "added").answer()
        }
        let state = rule.isEnforced ? "enforced" : "in the shadow, where it only counts"
        return FirewallOutcome(message: "\(rule.id) is \(state)", id: rule.id).answer()
    }
}

/// Changes a rule or a decoy, by its id.
package struct FirewallItemInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case enforceRule = "enforce-rule"
        case shadowRule = "shadow-rule"
        case removeRule = "remove-rule"
        case removeDecoy = "remove-decoy"
    }
    package static let route = ChangeRoute("firewall", rule: .named, audit: AuditPolicy(.staff))

    let id: String

    package init(id: String) { self.id = id }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (change, state): (FirewallChange, String) =
            switch action {
            case .enforceRule: (.enforceRule(id: id, true), "enforced")
            case .shadowRule: (.enforceRule(id: id, false), "in the shadow")
            case .removeRule: (.removeRule(id: id), "removed")
            case .removeDecoy: (.removeDecoy(id: id), "removed")
            }
        try await call.commit(change)
        let warning = action == .enforceRule ? await call.warning(in: [.off, .report]) : nil
        return FirewallOutcome(message: "\(id) is \(state)").answer(warning: warning)
    }
}

/// Plants a decoy: a `path`, or a `key` or a `card` that the node invents.
package struct DecoyInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case plant }
    package static let route = ChangeRoute("firewall", rule: .named, audit: AuditPolicy(.staff))

    let kind: String
    let path: String?
    let place: String

    package init(kind: String, path: String?, place: String) {
        (self.kind, self.path, self.place) = (kind, path, place)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let kind = Decoy.Kind(rawValue: kind) else { throw .wrong("kind") }
        guard (kind == .path) == (path != nil) else { throw .wrong("path") }
        let made: (decoy: Decoy, text: String)
        do { made = try await call.node.reputation.makeDecoy(kind, text: path, place: place) } catch
        {
            throw .invalid(error.description)
        }
        try await call.commit(.plant(made.decoy))
        let id = made.decoy.id
        return FirewallOutcome(message: "\(id) is planted", id: id, text: made.text)
            .answer(warning: await call.warning(in: [.off]))
    }
}

/// Sets a rate limit; without a value, removes it.
package struct LimitInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case limit }
    package static let route = ChangeRoute("firewall", rule: .named, audit: AuditPolicy(.staff))

    let name: String
    let value: Int?

    package init(name: String, value: Int?) {
        (self.name, self.value) = (name, value)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        try await call.commit(.setLimit(name: name, value))
        let shown = value.map { "\($0)" } ?? "unset"
        return FirewallOutcome(message: "the limit \(name) is \(shown)").answer()
    }
}

/// Lifts the score and the ban of an address.
package struct BanInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case lift }
    package static let route = ChangeRoute(
        "firewall", rule: .named, audit: AuditPolicy(.staff),
        longDigits: ["address": .identifiers(digitsMax: 4)])
    package static let noAddress = "this is not an IPv4 or IPv6 address"

    let address: String

    package init(address: String) { self.address = address }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard await call.node.reputation.local.lift(address) else { throw .invalid(Self.noAddress) }
        return FirewallOutcome(message: "\(address) has no score and no ban now").answer()
    }

    /// Has no score in it: a plan has to stay the same until it is confirmed.
    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        guard let report = await node.reputation.local.report(of: address) else {
            return PlanPage(refusal: Self.noAddress)
        }
        let isClean = report.score == 0 && report.bannedUntil == nil
        return PlanPage(refusal: isClean ? "\(report.address) has no score and no ban" : nil)
    }
}

extension AdminCall {
    @discardableResult
    fileprivate func commit(_ change: FirewallChange) async throws(AdminError) -> FirewallPolicy {
        do { return try await node.firewall.change(change) } catch {
            let status =
                switch error.kind {
                case .invalid: 400
                case .missing: 404
                case .tooOld: 409
                case .unavailable: 503
                }
            throw AdminError(status, "\(error)")
        }
    }

    /// Nil unless the firewall is in one of the modes in which the change has no effect.
    fileprivate func warning(in modes: [FirewallMode]) async -> String? {
        let mode = await node.firewall.door.report().mode
        guard modes.contains(mode) else { return nil }
        return "the mode is \(mode), so nothing is refused: sunny firewall mode block"
    }
}

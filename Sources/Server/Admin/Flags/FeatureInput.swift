import Cluster
package import Node
import Payments
import Primitives
import Records
import Topology

/// Sets or removes a rule of a feature flag, or removes all its rules.
package struct FeatureInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case set, unset, reset }
    package static let route = ChangeRoute("features", rule: .named, audit: AuditPolicy(.staff))

    private static let unavailable = AdminError(
        503, "a shard did not answer in time: repeat the change")
    private static let full = AdminError(
        409, "there are \(FlagBook.ruleCountMax) rules: unset one, or use a percentage")

    let flag: String
    let value: String?
    let region: String?
    let merchant: String?

    package init(flag: String, value: String? = nil, region: String? = nil, merchant: String? = nil)
    {
        (self.flag, self.value, self.region, self.merchant) = (flag, value, region, merchant)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let change = try await change(action, call.node)
        guard let book = await FlagStore(call.node).change(change) else { throw Self.unavailable }
        return ChangeAnswer(
            Self.line(of: change), warning: try Self.warning(about: change, in: book))
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        do throws(AdminError) {
            let change = try await change(action, node)
            let book = await node.flags.newest()
            let next = book.applying(change)
            let warning = try Self.warning(about: change, in: next)
            var plan = PlanPage(refusal: next.rules == book.rules ? "nothing would change" : nil)
            plan.warnings = warning.map { [$0] } ?? []
            return plan
        } catch {
            return PlanPage(refusal: error.text)
        }
    }

    private func change(_ action: Action, _ node: Node) async throws(AdminError) -> FlagChange {
        let topology = await node.clusterStatus().topology
        guard topology.version.supports(.featureFlags) else {
            throw AdminError(
                409, "feature flags need version 17 of the cluster: sunny cluster version")
        }
        guard let flag = FeatureFlag(rawValue: flag)?.rawValue else {
            let names = FeatureFlag.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalid("no such feature flag: they are \(names)")
        }
        let scope = try scope()
        switch action {
        case .reset:
            guard scope == .all else { throw .invalid("reset removes all rules: use unset") }
            return .reset(flag: flag)
        // Its region may be gone.
        case .unset: return .unset(flag: flag, scope)
        case .set:
            let rule = FlagRule(flag: flag, scope: scope, percent: try percent())
            try await check(rule, topology, node)
            return .set(rule)
        }
    }

    private func scope() throws(AdminError) -> FlagScope {
        switch (region, merchant) {
        case (nil, nil): return .all
        case (let region?, nil): return .region(region)
        case (nil, let text?):
            guard let id = MerchantID(text) else {
                throw .invalid("a merchant is named by its id, which begins with acct_")
            }
            return .merchant(id)
        case (_?, _?): throw .invalid("a rule applies to a region or a merchant, not both")
        }
    }

    /// A bare number is refused: 1 could mean on.
    private func percent() throws(AdminError) -> Int {
        let value = value ?? ""
        let number = value.hasSuffix("%") ? Int(value.dropLast()) : ["off": 0, "on": 100][value]
        guard let number, (0...100).contains(number) else {
            throw .invalid("the value must be on, off, or a whole percentage such as 25%")
        }
        return number
    }

    private func check(_ rule: FlagRule, _ topology: Topology, _ node: Node)
        async throws(AdminError)
    {
        switch rule.scope {
        case .all: break
        case .region(let region):
            let regions = Set(topology.nodes.map(\.profile.region)).sorted()
            guard regions.contains(region) else {
                throw .invalid("no such region: they are \(regions.joined(separator: ", "))")
            }
        case .merchant(let id):
            guard rule.percent % 100 == 0 else {
                throw .invalid("for one merchant the value must be on or off")
            }
            guard case .success(let account) = await MerchantAccounts(node).account(id) else {
                throw Self.unavailable
            }
            guard account != nil else { throw .invalid("there is no merchant \(id)") }
        }
    }

    private static func line(of change: FlagChange) -> String {
        switch change {
        case .set(let rule):
            let shown = FeaturesPage.Rule(rule)
            return "\(rule.flag) is set to \(shown.value) for \(shown.scope)"
        case .unset(let flag, let scope):
            let shown = FeaturesPage.Rule(FlagRule(flag: flag, scope: scope, percent: 0))
            return "\(flag) has no rule for \(shown.scope)"
        case .reset(let flag): return "\(flag) has no rules, and is on"
        }
    }

    /// Counts the narrower rules that still decide otherwise. Throws if the book lacks a new rule.
    private static func warning(
        about change: FlagChange, in book: FlagBook
    ) throws(AdminError) -> String? {
        guard case .set(let rule) = change else { return nil }
        guard book.rules.contains(rule) else { throw full }
        let count = book.rules.count { other in
            switch (rule.scope, other.scope) {
            case (.all, _), (.region, .merchant):
                other.flag == rule.flag && other.percent != rule.percent
            case (.region, _), (.merchant, _): false
            }
        }
        guard count > 0 else { return nil }
        return "\(count) narrower \(count == 1 ? "rule takes" : "rules take") precedence"
    }
}

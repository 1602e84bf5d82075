package import ConfigText
import Payments
import Primitives
package import Routing

/// The part `routing` of a node's file. `docs/reference/links/routing.md` explains it.
package enum RoutingPart {
    private static let policyKeys = [
        "name", "strategy", "rules", "exploration_percent", "cost_weight", "latency_weight",
        "fallbacks", "fallback_codes",
    ]
    private static let ruleKeys = [
        "name", "currency", "brand", "country", "kind", "merchant", "jurisdiction", "amount_min",
        "amount_max", "links", "weights", "strategy",
    ]

    /// Reads a file that has this part alone, or a node's file.
    ///
    /// - Parameters:
    ///   - links: the names that it may use.
    ///   - unrivaled: those that need no cost, as no other link has their methods.
    package static func read(
        path: String, text: String, links: [String], unrivaled: [String] = []
    ) throws(CommandFailure) -> RoutingSettings {
        let root = try ConfigurationSection(
            file: path, text: text, keys: NodeFile.keys, guide: "docs/reference/links/routing.md")
        return try read(root, links: links, unrivaled: unrivaled)
    }

    static func read(
        _ root: ConfigurationSection, links: [String], unrivaled: [String]
    ) throws(CommandFailure) -> RoutingSettings {
        let section = try root.section(
            "routing", keys: policyKeys + ["costs", "areas", "experiment", "shadow"])
        guard links.count <= Route.candidateCountMax else {
            throw root.failure(
                "routing", "a policy chooses among \(Route.candidateCountMax) links at most",
                remedy: "remove some links")
        }
        var settings = RoutingSettings()
        settings.policy = try policy(section, over: settings.policy, links)
        var names = [settings.policy.name]
        func variant(_ key: String, _ part: ConfigurationSection) throws(CommandFailure)
            -> RoutingPolicy
        {
            var base = settings.policy
            base.name = key
            let found = try policy(part, over: base, links)
            guard !names.contains(found.name) else {
                throw part.failure(
                    "name", "two policies are called \(found.name)", remedy: "name one differently")
            }
            names.append(found.name)
            return found
        }
        if section.has("experiment") {
            let part = try section.section("experiment", keys: policyKeys + ["percent"])
            settings.experiment = try variant("experiment", part)
            settings.experimentPercent = try part.integer("percent", in: 1...99)
        }
        if section.has("shadow") {
            settings.shadow = try variant("shadow", section.section("shadow", keys: policyKeys))
        }
        if section.has("costs") {
            settings.costs = try CostsPart.costs(section, links, unrivaled: unrivaled)
        }
        if section.has("areas") { settings.areas = try CostsPart.areas(section) }
        return settings
    }

    /// Keys that are left out are as in `base`.
    private static func policy(
        _ section: ConfigurationSection, over base: RoutingPolicy, _ links: [String]
    ) throws(CommandFailure) -> RoutingPolicy {
        var policy = base
        policy.name = try section.name("name", else: base.name)
        policy.strategy = try section.choice("strategy", else: base.strategy)
        policy.explorationPercent = try section.integer(
            "exploration_percent", in: 1...50, else: base.explorationPercent)
        policy.costWeight = try section.integer("cost_weight", in: 0...100, else: base.costWeight)
        policy.latencyWeight = try section.integer(
            "latency_weight", in: 0...100, else: base.latencyWeight)
        policy.fallbackCountMax = try section.integer(
            "fallbacks", in: 0...3, else: base.fallbackCountMax)
        if section.has("fallback_codes") {
            policy.fallbackCodes = try section.list(
                "fallback_codes", expecting: "response codes of two characters, such as 91"
            ) { text in text.utf8.count == 2 && isPlain(text) ? text.uppercased() : nil }
        }
        if let code = policy.fallbackCodes.first(where: { !RetryPolicy.allowsRetry(after: $0) }) {
            throw section.failure(
                "fallback_codes", "the schemes forbid retrying the same request after \(code)",
                remedy: "remove it")
        }
        guard section.has("rules") else { return policy }
        policy.rules = []
        for part in try section.sections("rules", keys: ruleKeys) {
            guard policy.rules.count < RoutingPolicy.ruleCountMax else {
                throw section.failure(
                    "rules", "there are more than \(RoutingPolicy.ruleCountMax)",
                    remedy: "merge some rules: each condition takes a list")
            }
            let rule = try rule(part, links)
            guard !policy.rules.contains(where: { $0.name == rule.name }) else {
                throw part.failure(
                    "name", "two rules are called \(rule.name)", remedy: "name one differently")
            }
            policy.rules.append(rule)
        }
        return policy
    }

    private static func isPlain(_ text: String) -> Bool {
        text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
    }

    private static func rule(
        _ section: ConfigurationSection, _ links: [String]
    ) throws(CommandFailure) -> RoutingRule {
        func list<Value>(_ key: String, _ what: String, _ read: (String) -> Value?)
            throws(CommandFailure) -> [Value]
        {
            guard section.has(key) || key == "links" else { return [] }
            let values = try section.list(key, expecting: what, read)
            guard !values.isEmpty else {
                throw section.failure(key, "the list is empty", remedy: "name at least one")
            }
            return values
        }
        var rule = RoutingRule(
            name: try section.name("name"), links: try list("links", "names of links") { $0 })
        try check(rule.links, "links", of: section, links)
        rule.currencies = try list("currency", "currencies, such as eur") { Currency(code: $0) }
        rule.brands = try list("brand", "brands, such as visa") { name in
            CardBrand.allCases.first { $0.name == name }
        }
        rule.countries = try list("country", "countries of two letters, such as DE") { text in
            text.utf8.count == 2 && text.allSatisfy { $0.isASCII && $0.isLetter }
                ? text.uppercased() : nil
        }
        rule.kinds = try list("kind", "sale, hold, authenticated or recurring") { name in
            PaymentKind.allCases.first { $0.name == name }
        }
        rule.merchants = try list("merchant", "accounts, acct_…") { MerchantID($0) }
        rule.jurisdictions = try list("jurisdiction", "names of jurisdictions") { $0 }
        let most = Int(Money.chargeMaximum)
        let least = try section.integer("amount_min", in: 0...most, else: 0)
        let largest = try section.integer("amount_max", in: least...most, else: most)
        rule.amounts = Int64(least)...Int64(largest)
        rule.weights = try list("weights", "numbers from 0 to 1000") { text in
            Int(text).flatMap { (0...1000).contains($0) ? $0 : nil }
        }
        if section.has("strategy") { rule.strategy = try section.choice("strategy") }
        guard !rule.weights.isEmpty else { return rule }
        guard rule.weights.count == rule.links.count, rule.strategy ?? .weighted == .weighted else {
            throw section.failure(
                "weights", "the weights do not fit the rule",
                remedy: "give one weight for each link, and no other strategy than weighted")
        }
        rule.strategy = .weighted
        return rule
    }

    static func check(
        _ names: [String], _ key: String, of section: ConfigurationSection, _ links: [String]
    ) throws(CommandFailure) {
        guard Set(names).count == names.count else {
            throw section.failure(key, "a link is named twice", remedy: "name each once")
        }
        guard let unknown = names.first(where: { !links.contains($0) }) else { return }
        throw section.failure(
            key, "there is no link \(unknown)",
            remedy: "the links are \(links.joined(separator: ", "))")
    }

    // MARK: As the file writes it

    private typealias Pair = ConfigurationTree.Pair

    /// The part alone.
    package static func text(_ settings: RoutingSettings) -> String {
        let file: ConfigurationTree = ["routing": tree(settings)]
        return file.yaml + "\n"
    }

    static func tree(_ settings: RoutingSettings) -> ConfigurationTree {
        var all = pairs(settings.policy)
        all.append(Pair(key: "costs", value: .list(settings.costs.map(CostsPart.tree))))
        if !settings.areas.isEmpty {
            all.append(Pair(key: "areas", value: .list(settings.areas.map(CostsPart.tree))))
        }
        if let experiment = settings.experiment {
            let percent = Pair(key: "percent", value: .number(settings.experimentPercent))
            all.append(Pair(key: "experiment", value: .mapping([percent] + pairs(experiment))))
        }
        if let shadow = settings.shadow {
            all.append(Pair(key: "shadow", value: .mapping(pairs(shadow))))
        }
        return .mapping(all)
    }

    private static func pairs(_ policy: RoutingPolicy) -> [Pair] {
        [
            Pair(key: "name", value: .text(policy.name)),
            Pair(key: "strategy", value: .text(policy.strategy.rawValue)),
            Pair(key: "exploration_percent", value: .number(policy.explorationPercent)),
            Pair(key: "cost_weight", value: .number(policy.costWeight)),
            Pair(key: "latency_weight", value: .number(policy.latencyWeight)),
            Pair(key: "fallbacks", value: .number(policy.fallbackCountMax)),
            Pair(key: "fallback_codes", value: .list(policy.fallbackCodes.map { .text($0) })),
            Pair(key: "rules", value: .list(policy.rules.map(tree))),
        ]
    }

    private static func tree(_ rule: RoutingRule) -> ConfigurationTree {
        var pairs = [Pair(key: "name", value: .text(rule.name))]
        let lists: [(key: String, words: [String])] = [
            ("currency", rule.currencies.map(\.code)), ("brand", rule.brands.map(\.name)),
            ("country", rule.countries), ("kind", rule.kinds.map(\.name)),
            ("merchant", rule.merchants.map(\.description)), ("jurisdiction", rule.jurisdictions),
            ("links", rule.links), ("weights", rule.weights.map(\.description)),
        ]
        for (key, words) in lists where !words.isEmpty {
            pairs.append(Pair(key: key, value: .list(words.map { .text($0) })))
        }
        pairs.append(Pair(key: "amount_min", value: .number(Int(rule.amounts.lowerBound))))
        pairs.append(Pair(key: "amount_max", value: .number(Int(rule.amounts.upperBound))))
        if let strategy = rule.strategy {
            pairs.append(Pair(key: "strategy", value: .text(strategy.rawValue)))
        }
        return .mapping(pairs)
    }
}

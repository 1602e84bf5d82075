package import Node
import Payments
import Primitives
import Records

/// `/admin/features`: the feature flags with their rules, and with `merchant` their values for it.
package struct FeaturesPage: Codable, Sendable {
    /// For all merchants where it names neither a region nor a merchant.
    package struct Rule: Codable, Sendable {
        package private(set) var region: String?
        package private(set) var merchant: String?
        package let percent: Int

        init(_ rule: FlagRule) {
            percent = rule.percent
            if case .region(let name) = rule.scope { region = name }
            if case .merchant(let id) = rule.scope { merchant = "\(id)" }
        }

        package var scope: String { merchant ?? region.map { "region \($0)" } ?? "all merchants" }
        package var value: String { percent == 0 ? "off" : percent == 100 ? "on" : "\(percent)%" }

        /// The widest first.
        fileprivate var order: (String, String) { (merchant ?? "", region ?? "") }
    }

    package struct Verdict: Codable, Sendable {
        package let isOn: Bool
        package let region: String
        /// The lowest percentage that includes the merchant.
        package let fromPercent: Int
        /// Nil for the default.
        package let rule: Rule?
    }

    package struct Flag: Codable, Sendable {
        package let name: String
        package let help: String
        package let rules: [Rule]
        package fileprivate(set) var verdict: Verdict?
    }

    package private(set) var flags: [Flag] = []

    package init(_ node: Node, _ parameters: [String: String]) async {
        let book = await node.flags.newest()
        for flag in FeatureFlag.allCases {
            let rules = book.rules.filter { $0.flag == flag.rawValue }.map { Rule($0) }
            var entry = Flag(
                name: flag.rawValue, help: flag.help, rules: rules.sorted { $0.order < $1.order })
            if let merchant = MerchantID(parameters["merchant"] ?? "") {
                let region = await FlagStore(node).region(of: merchant)
                entry.verdict = Verdict(
                    isOn: book.isOn(flag, for: merchant, in: region), region: region,
                    fromPercent: flag.bucket(of: merchant) + 1,
                    rule: book.rule(of: flag, for: merchant, in: region).map { Rule($0) })
            }
            flags.append(entry)
        }
    }
}

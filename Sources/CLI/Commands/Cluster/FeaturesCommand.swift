import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Payments
import Records

struct FeaturesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "features", abstract: "Switch features by merchant, region and percentage.",
        discussion: """
            EXAMPLE:
              sunny features --dir /tmp/shop
              sunny features set compression 25% --dir /tmp/shop

            The most specific rule applies: the merchant's, then the region's, then the rule for \
            all merchants. Without a rule a feature is on.
            """,
        subcommands: [ListRules.self, SetRule.self, UnsetRule.self, ResetRules.self],
        defaultSubcommand: ListRules.self)
}

private struct ListRules: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the feature flags and their rules.",
        discussion: """
            EXAMPLE:
              sunny features list --dir /tmp/shop --output json
            """)

    @Option(help: "Show each flag's value for this merchant, and the rule that decides.")
    var merchant: String?
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        if let merchant, MerchantID(merchant) == nil {
            throw CommandFailure(
                .usage, "--merchant is not a merchant's id",
                remedy: "sunny merchants list shows them")
        }
        let page: FeaturesPage = try node.page(
            "features?" + PercentCoding.query([("merchant", merchant)]))
        output.tell(page.flags, merchant == nil ? rules(page) : verdicts(page))
    }

    private func rules(_ page: FeaturesPage) -> String {
        var table = TextTable("FLAG", "FOR", "VALUE", "MEANING")
        for flag in page.flags {
            let widest = flag.rules.prefix { $0.region == nil && $0.merchant == nil }
            table.add(flag.name, "all merchants", widest.first?.value ?? "on (default)", flag.help)
            for rule in flag.rules.dropFirst(widest.count) {
                table.add(flag.name, rule.scope, rule.value, "")
            }
        }
        return table.text
    }

    private func verdicts(_ page: FeaturesPage) -> String {
        var table = TextTable("FLAG", "VALUE", "RULE", "REGION", "ON FROM")
        for flag in page.flags {
            guard let verdict = flag.verdict else { continue }
            table.add(
                flag.name, verdict.isOn ? "on" : "off",
                verdict.rule.map { "\($0.value) for \($0.scope)" } ?? "default", verdict.region,
                "\(verdict.fromPercent)%")
        }
        return table.text
    }
}

private struct NamedFlag: ParsableArguments {
    private static let names = FeatureFlag.allCases.map(\.rawValue)

    @Argument(help: "The feature flag: \(names.joined(separator: ", ")).", completion: .list(names))
    var flag: String
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func change(_ action: FeatureInput.Action, value: String? = nil, _ scope: ScopeOptions? = nil)
        throws
    {
        let input = FeatureInput(
            flag: flag, value: value, region: scope?.region, merchant: scope?.merchant)
        let answer = try node.change(
            action, input, remedy: "sunny features \(action.rawValue) --help")
        var report = ["flag": flag, "result": answer.line]
        report["warning"] = answer.warning
        output.tell(report, answer.line + (answer.warning.map { "\nwarning: \($0)" } ?? ""))
    }
}

private struct ScopeOptions: ParsableArguments {
    @Option(help: "Only for the merchants of this region.") var region: String?
    @Option(help: "Only for the merchant of this id.") var merchant: String?
}

private struct SetRule: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Set the rule for all merchants, a region or a merchant.",
        discussion: """
            EXAMPLE:
              sunny features set deferral off --dir /tmp/shop
              sunny features set deferral 10% --region eu --dir /tmp/shop
            """)

    @OptionGroup var flag: NamedFlag
    @Argument(help: "The value: on, off, or a share of the merchants such as 25%.") var value:
        String
    @OptionGroup var scope: ScopeOptions

    func run() throws { try flag.change(.set, value: value, scope) }
}

private struct UnsetRule: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unset",
        abstract: "Remove one rule, so that the next more general one applies.",
        discussion: """
            EXAMPLE:
              sunny features unset deferral --region eu --dir /tmp/shop
            """)

    @OptionGroup var flag: NamedFlag
    @OptionGroup var scope: ScopeOptions

    func run() throws { try flag.change(.unset, scope) }
}

private struct ResetRules: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset", abstract: "Remove all rules of a flag.",
        discussion: """
            EXAMPLE:
              sunny features reset deferral --dir /tmp/shop
            """)

    @OptionGroup var flag: NamedFlag

    func run() throws { try flag.change(.reset) }
}

import Admin
import ArgumentParser
import CommandKit

struct FirewallRulesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules", abstract: "List, add, enforce and remove custom firewall rules.",
        discussion: """
            EXAMPLE:
              sunny firewall rules add "Block if :ip_address: in ('203.0.113.0/24')"
              sunny firewall rules list
              sunny firewall rules enforce fwr_1

            A rule allows or blocks requests by :ip_address:, :ip_country:, :ip_network:, :path:, \
            :method:, :is_authenticated:, :requests_per_minute:, or a header such as \
            ::user-agent::.
            """,
        subcommands: [List.self, Add.self, Enforce.self, Shadow.self, Remove.self],
        defaultSubcommand: List.self)
}

private struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the rules, and how often each has matched.",
        discussion: """
            EXAMPLE:
              sunny firewall rules list --dir /tmp/shop
            """)

    @OptionGroup var firewall: FirewallOption

    func run() throws {
        let rules = try firewall.page().rules
        firewall.output.tell(rules, FirewallText.rules(rules))
    }
}

private struct Add: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Add a rule in shadow mode, in which it only counts its matches.",
        discussion: """
            EXAMPLE:
              sunny firewall rules add "Block if :ip_address: in ('203.0.113.0/24')"
            """)

    @Argument(help: "The rule: Allow if CONDITION, or Block if CONDITION.") var rule: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.add, FirewallRuleInput(rule: rule), listing: "rules")
    }
}

private struct Enforce: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "enforce", abstract: "Enforce a rule that is in shadow mode.",
        discussion: """
            EXAMPLE:
              sunny firewall rules enforce fwr_1 --dir /tmp/shop
            """)

    @Argument(help: "The rule's id, from `sunny firewall rules list`.") var id: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.enforceRule, FirewallItemInput(id: id), listing: "rules")
    }
}

private struct Shadow: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shadow", abstract: "Stop enforcing a rule, and return it to shadow mode.",
        discussion: """
            EXAMPLE:
              sunny firewall rules shadow fwr_1 --dir /tmp/shop
            """)

    @Argument(help: "The rule's id, from `sunny firewall rules list`.") var id: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.shadowRule, FirewallItemInput(id: id), listing: "rules")
    }
}

private struct Remove: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove a rule.",
        discussion: """
            EXAMPLE:
              sunny firewall rules remove fwr_1 --dir /tmp/shop
            """)

    @Argument(help: "The rule's id, from `sunny firewall rules list`.") var id: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.removeRule, FirewallItemInput(id: id), listing: "rules")
    }
}

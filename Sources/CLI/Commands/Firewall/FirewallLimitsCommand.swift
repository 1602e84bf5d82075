import Admin
import ArgumentParser
import CommandKit

struct FirewallLimitsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "limits", abstract: "List and set rate limits for the whole cluster.",
        discussion: """
            EXAMPLE:
              sunny firewall limits set merchant 500 --dir /tmp/shop

            The limit merchant caps the requests a second with each merchant's secret keys and \
            tokens. A limit acct_… overrides it for one merchant. The limit address caps all other \
            requests a second from each public IP address. The limit surge caps a traffic surge at \
            a multiple of its baseline.
            """,
        subcommands: [List.self, Assign.self, Unset.self],
        defaultSubcommand: List.self)
}

private struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the rate limits that are set.",
        discussion: """
            EXAMPLE:
              sunny firewall limits list --dir /tmp/shop
            """)

    @OptionGroup var firewall: FirewallOption

    func run() throws {
        let limits = try firewall.page().limits
        firewall.output.tell(limits, FirewallText.limits(limits))
    }
}

private struct Assign: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Set a rate limit.",
        discussion: """
            EXAMPLE:
              sunny firewall limits set address 20 --dir /tmp/shop
            """)

    @Argument(help: "The limit: merchant, address, surge, or a merchant's id.") var name: String
    @Argument(help: "The number of requests a second. For surge, a multiple of the baseline.")
    var value: Int
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.limit, LimitInput(name: name, value: value), listing: "limits")
    }
}

private struct Unset: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unset", abstract: "Remove a rate limit.",
        discussion: """
            EXAMPLE:
              sunny firewall limits unset address --dir /tmp/shop
            """)

    @Argument(help: "The limit: merchant, address, surge, or a merchant's id.") var name: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.limit, LimitInput(name: name, value: nil), listing: "limits")
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Firewall

struct FirewallCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "firewall",
        abstract: "Manage the web application firewall (WAF): rules, bans, decoys and rate limits.",
        discussion: """
            EXAMPLE:
              sunny firewall status --dir /tmp/shop
              sunny firewall mode block --dir /tmp/shop

            Any node accepts a change, and the change applies to the whole cluster. Changes need \
            an operator's certificate.
            """,
        subcommands: [
            Status.self, Mode.self, Explain.self, Addresses.self, Lift.self,
            FirewallRulesCommand.self, FirewallDecoysCommand.self, FirewallLimitsCommand.self,
        ],
        defaultSubcommand: Status.self)
}

/// The options of every firewall command, and its requests.
struct FirewallOption: ParsableArguments {
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func page() throws(CommandFailure) -> FirewallPage { try node.page("firewall") }

    func find(_ name: String, _ text: String) throws(CommandFailure) -> FirewallPage.Found {
        try node.page("firewall?" + PercentCoding.query([(name, text)]))
    }

    /// - Parameter listing: the command that shows the subject of the change.
    func change<Input: AdminInput>(
        _ action: Input.Action, _ input: Input, listing: String
    ) throws(CommandFailure) {
        let answer = try node.change(
            action, input, remedy: "see sunny firewall \(listing), and its --help")
        guard let outcome = JSON.decode(FirewallOutcome.self, Array(answer.line.utf8))
        else { throw node.noAnswer(try node.address()) }
        output.tell(
            outcome, outcome.message + (outcome.text.map { ": " + $0 } ?? ""),
            warning: answer.warning)
    }
}

private struct Status: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the mode, unusual traffic and the latest refusals.",
        discussion: """
            EXAMPLE:
              sunny firewall status --dir /tmp/shop

            Each node's counts begin when that node starts.
            """)

    @OptionGroup var firewall: FirewallOption

    func run() throws {
        let page = try firewall.page()
        firewall.output.tell(page, FirewallText.status(page))
    }
}

private struct Mode: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mode", abstract: "Set the firewall's mode: block, report or off.",
        discussion: """
            EXAMPLE:
              sunny firewall mode block --dir /tmp/shop

            In the mode report, the firewall allows the requests that it would otherwise block, \
            and lists them in its status. This command overrides firewall.mode in the nodes' \
            configuration files.
            """)

    @Argument(help: "The mode: off, report or block.") var mode: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        guard FirewallMode(rawValue: mode) != nil else {
            throw ValidationError("the modes are off, report and block")
        }
        try firewall.change(.mode, FirewallModeInput(mode: mode), listing: "status")
    }
}

private struct Explain: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Explain why the firewall refused a request.",
        discussion: """
            EXAMPLE:
              sunny firewall explain fw_r1_8Kq2… --dir /tmp/shop
            """)

    @Argument(help: "The refusal's id (fw_…), from the response header Sunny-Refusal.") var id:
        String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        guard let refusal = try firewall.find("refusal", id).refusal else {
            throw CommandFailure(
                .usage, "the argument is not the id of a refusal",
                remedy: "the id begins with fw_, and is in the response header Sunny-Refusal")
        }
        firewall.output.tell(refusal, FirewallText.explanation(refusal))
    }
}

private struct Addresses: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "addresses",
        abstract: "List the 100 IP addresses with the worst reputation, or show one.",
        discussion: """
            EXAMPLE:
              sunny firewall addresses --dir /tmp/shop
              sunny firewall addresses 203.0.113.9 --dir /tmp/shop

            The list omits addresses that only CrowdSec bans. To see one, give it as the argument.
            """)

    @Argument(help: "An IPv4 or IPv6 address.") var address: String?
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        guard let address else {
            let addresses = try firewall.page().addresses
            return firewall.output.tell(addresses, FirewallText.addresses(addresses))
        }
        guard let found = try firewall.find("address", address).address else {
            throw CommandFailure(
                .usage, BanInput.noAddress, remedy: "give an address such as 203.0.113.9")
        }
        firewall.output.tell([found], FirewallText.addresses([found]))
    }
}

private struct Lift: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lift", abstract: "Lift the ban on an IP address, and reset its score.",
        discussion: """
            EXAMPLE:
              sunny firewall lift 203.0.113.9 --dir /tmp/shop

            Firewall rules still apply to the address, and new offences count again.
            """)

    @Argument(help: "An IPv4 or IPv6 address.") var address: String
    @OptionGroup var firewall: FirewallOption

    func run() throws {
        try firewall.change(.lift, BanInput(address: address), listing: "addresses")
    }
}

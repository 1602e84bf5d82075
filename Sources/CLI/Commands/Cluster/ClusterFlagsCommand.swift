import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Topology

struct ClusterFlagsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "flags", abstract: "Show and change cluster-wide flags.",
        discussion: """
            EXAMPLE:
              sunny cluster flags --admin 127.0.0.1:8081
              sunny cluster flags set rebalancing off --admin 127.0.0.1:8081
              sunny cluster flags unset rebalancing --admin 127.0.0.1:8081

            You can send a change to any node. All nodes apply it within moments. An unset flag \
            has its default.
            """,
        subcommands: [
            ClusterFlagsListCommand.self, ClusterFlagsSetCommand.self,
            ClusterFlagsUnsetCommand.self,
        ],
        defaultSubcommand: ClusterFlagsListCommand.self)

    /// The switch of that name, or an error that names the nearest.
    static func flag(_ name: String) throws(CommandFailure) -> ClusterFlag {
        if let flag = ClusterFlag(name: name) { return flag }
        let names = ClusterFlag.allCases.map(\.name)
        throw CommandFailure(
            .usage, "there is no flag \(name)",
            remedy: Spelling.nearest(to: name, among: names).map { "did you mean \($0)?" }
                ?? "the flags are \(names.joined(separator: ", "))")
    }
}

/// The state of a flag after a change.
private struct FlagReport: Encodable {
    let name: String
    let isOn: Bool
    /// Whether an operator has set it.
    let isSet: Bool
}

struct ClusterFlagsListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the flags.",
        discussion: """
            EXAMPLE:
              sunny cluster flags list --admin 127.0.0.1:8081 --output json
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page = try node.page()
        output.tell(page.flags, ClusterText.flags(page))
    }
}

struct ClusterFlagsSetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Set a flag for the whole cluster.",
        discussion: """
            EXAMPLE:
              sunny cluster flags set state_checksums off --admin 127.0.0.1:8081
            """)

    @Argument(help: "The flag's name.")
    var name: String

    @Argument(help: "The value: on or off.")
    var value: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let flag = try ClusterFlagsCommand.flag(name)
        guard ["on", "off"].contains(value) else {
            throw CommandFailure(
                .usage, "\(flag.name) is a switch, and cannot have the value \(value)",
                remedy: "write on or off")
        }
        try node.change(
            .flag, SwitchInput(name: flag.name, value: value),
            remedy: "check the cluster with sunny cluster status")
        output.tell(
            FlagReport(name: flag.name, isOn: value == "on", isSet: true),
            "\(flag.name) is \(value)")
    }
}

struct ClusterFlagsUnsetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unset", abstract: "Reset a flag to its default.",
        discussion: """
            EXAMPLE:
              sunny cluster flags unset state_checksums --admin 127.0.0.1:8081
            """)

    @Argument(help: "The flag's name.")
    var name: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let flag = try ClusterFlagsCommand.flag(name)
        try node.change(
            .flag, SwitchInput(name: flag.name, value: nil),
            remedy: "check the cluster with sunny cluster status")
        output.tell(
            FlagReport(name: flag.name, isOn: flag.defaultValue, isSet: false),
            "\(flag.name) is \(flag.defaultValue ? "on" : "off"), as by default")
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Primitives

struct ClusterUpgradeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Run a rolling upgrade to this release, with automatic rollback.",
        discussion: """
            EXAMPLE:
              sunny cluster upgrade --install './install 0.5.0' --revert './install 0.4.0'
              sunny cluster upgrade --confirm

            Run this command with the new release's sunny. It runs your --install or --revert \
            command for each node, with $SUNNY_NODE and $SUNNY_HOST set. Your command has to \
            restart that node. The cluster version does not rise until --confirm. Until then, \
            --abort rolls back. Exit code 1 after an automatic rollback.
            """)

    @Option(help: "A shell command that restarts one node with this release.")
    var install: String?
    @Option(help: "A shell command that restarts one node with the former release.")
    var revert: String?
    @Flag(help: "Raise the cluster version. You cannot roll back afterwards.")
    var confirm = false
    @Flag(help: "Roll all nodes back with the --revert command.")
    var abort = false
    @OptionGroup var limits: UpgradeLimits
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        /// `held`, `confirmed` or `reverted`.
        let state: String
        let version: UInt16
        let reason: String?
        let warning: String?
    }

    func validate() throws {
        guard [install != nil, confirm, abort].count(where: { $0 }) == 1, confirm == (revert == nil)
        else {
            throw ValidationError(
                "name --install with --revert, --abort with --revert, or --confirm")
        }
    }

    func run() throws {
        let node = try node.pinned()
        let page = try node.page()
        if confirm, !page.isUpgrading, page.hasOlderHold {
            try node.setOlderHold(false, in: page)
            return try tell("confirmed", "the upgrade is confirmed")
        }
        guard install != nil || page.isUpgrading else {
            throw CommandFailure(
                .usage, "no upgrade waits for its confirmation",
                remedy: "a confirmed upgrade cannot go back")
        }
        let upgrade = RollingUpgrade(node: node, limits: limits, output: output, cluster: page)
        if confirm {
            try node.change(
                .version, VersionInput(),
                remedy: "upgrade all nodes first, or roll back with --abort"
            )
            try node.setUpgradeHold(false, since: page)
            return try tell("confirmed", "the upgrade is confirmed")
        }
        guard let install else {
            try upgrade.revert(upgrade.order, by: revert!)
            return try tell("reverted", "all nodes are rolled back")
        }
        try checkVersions(page)
        switch try upgrade.run(install, revert: revert!) {
        case .upgraded(let warning):
            try tell(
                "held", "all nodes are upgraded; end it with --confirm or --abort", warning: warning
            )
        case .reverted(let reason):
            try tell("reverted", "the upgrade was rolled back: \(reason)", reason: reason)
            throw ExitCode(ExitStatus.failed.rawValue)
        }
    }

    /// At most two releases run together.
    private func checkVersions(_ page: ClusterPage) throws {
        let (own, version) = (SupportedVersions.current, page.version ?? 1)
        let others = Set(page.members.compactMap(\.versions)).subtracting(["\(own)"])
        guard own.contains(ClusterVersion(rawValue: version)),
            others.allSatisfy({ $0.split(separator: " ").last == "\(version)" })
        else {
            throw CommandFailure(
                .badConfiguration,
                "the cluster works in version \(version), its nodes support "
                    + "\(others.sorted().joined(separator: " and ")), and this release \(own)",
                remedy: "confirm or abort the last upgrade first, with its release")
        }
    }

    private func tell(
        _ state: String, _ text: String, reason: String? = nil, warning: String? = nil
    ) throws {
        let version =
            confirm ? SupportedVersions.current.newest.rawValue : try node.page().version ?? 1
        output.tell(
            Report(state: state, version: version, reason: reason, warning: warning),
            "\(text)\nthe cluster works in version \(version)", warning: warning)
    }
}

struct UpgradeLimits: ParsableArguments {
    @Option(help: "How long to watch requests before the upgrade, and after each node.")
    var observe = DurationArgument.seconds(30)
    @Option(help: "How long a node has to catch up.")
    var timeout = DurationArgument.minutes(10)
    @Option(help: "Roll back if a node's error rate rises by more percentage points than this.")
    var maxErrors: UInt8 = 1
    @Option(help: "Roll back if the share of successful payments falls by more points than this.")
    var maxDeclines: UInt8 = 10
    @Option(
        help:
            "Roll back if a node's p99 latency grows by more than this factor, and exceeds 250 ms.")
    var maxSlowdown: UInt8 = 3
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment

struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Create and operate a cluster.",
        discussion: """
            EXAMPLE:
              sunny cluster init ./shop --node eu-1@eu=10.0.0.1:7001 \\
                --node us-1@us=10.0.1.1:7001 --node ap-1@ap=10.0.2.1:7001
              sunny cluster signer --folder ./shop/authority --listen 10.0.8.1:7100
              sunny cluster status --config ./shop/eu-1/node.yaml
              sunny cluster transfer 0 --to us-1 --admin 127.0.0.1:8081
            """,
        subcommands: [
            ClusterInitCommand.self, ClusterRenewCommand.self, ClusterSignerCommand.self,
            ClusterStatusCommand.self, ClusterMembersCommand.self, ClusterShardsCommand.self,
            ClusterTransferCommand.self, ClusterDrainCommand.self, ClusterRemoveCommand.self,
            ClusterJoinCommand.self, ClusterFlagsCommand.self, ClusterVersionCommand.self,
            ClusterWaitCommand.self, ClusterOperatorCommand.self, ClusterUpgradeCommand.self,
            ClusterRecoverCommand.self, ClusterSplitCommand.self, ClusterPlaceCommand.self,
        ])
}

struct ClusterStatusCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the cluster's status, as one node sees it.",
        discussion: """
            EXAMPLE:
              sunny cluster status --admin 127.0.0.1:8081
              sunny cluster status --config ./shop/eu-1/node.yaml --output json

            Exit code 69 when the node does not answer, 75 when it is not ready.
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        var page = try node.page()
        // That page waits for the end of a transfer of leadership.
        if !page.isReady, (try? LocalHTTP.get("/readyz", from: node.address()))?.status == 200 {
            page = try node.page()
        }
        if page.isReady, let restore: RestorePage = try? node.page("restore"),
            let open = restore.doubts?.filter(\.isOpen), !open.isEmpty
        {
            page.doubts = open
        }
        output.tell(page, ClusterText.status(page))
        guard page.isReady else { throw ExitCode(ExitStatus.tryAgain.rawValue) }
    }
}

struct ClusterMembersCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "members", abstract: "List the nodes.",
        discussion: """
            EXAMPLE:
              sunny cluster members --admin 127.0.0.1:8081
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page = try node.page()
        output.tell(page.members, ClusterText.members(page))
    }
}

struct ClusterShardsCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shards", abstract: "List the shards and their leaders.",
        discussion: """
            EXAMPLE:
              sunny cluster shards --admin 127.0.0.1:8081
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page = try node.page()
        output.tell(page.shards, ClusterText.shards(page))
    }
}

struct ClusterTransferCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "transfer", abstract: "Transfer the leadership of a shard.",
        discussion: """
            EXAMPLE:
              sunny cluster transfer 0 --to us-1 --admin 127.0.0.1:8081

            You can send this command to any node. Requests in flight wait for the new leader, and \
            none is lost. A later election may move the leadership again.
            """)

    @Argument(help: "The shard's number, as `sunny cluster shards` lists it.")
    var shard: Int

    @Option(help: "The name of the node that becomes the leader.")
    var to: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let shard: Int
        let leader: String
    }

    func run() throws {
        try node.check(to)
        let answer = try node.change(
            .transfer, TransferInput(shard: shard, to: to),
            remedy: "check the shard's leader: sunny cluster shards")
        output.tell(Report(shard: shard, leader: to), answer.line, warning: answer.warning)
    }
}

import AdminPages
import ArgumentParser
import Environment
import Settings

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
            ClusterRecoverCommand.self,
        ])
}

/// Names the node to ask.
struct AdminOption: ParsableArguments {
    @Option(help: "The node's admin address, such as 127.0.0.1:8081. [default: $SUNNY_ADMIN]")
    var admin: String?

    @Option(help: "The configuration file of the node to ask.", completion: .file())
    var config: String?

    @Option(
        help: "The folder of a running demo, whose first node is asked.", completion: .directory)
    var dir: String?

    @Option(
        name: .customLong("operator"),
        help: "The folder with your operator's certificate. [default: $SUNNY_OPERATOR]",
        completion: .directory)
    var operatorFolder: String?

    func validate() throws {
        let count = [admin, config, dir].count { $0 != nil }
        guard count == 1 || count == 0 && environmentValue("SUNNY_ADMIN") != nil else {
            throw ValidationError(
                "name the node to ask: --admin HOST:PORT, --config FILE, or --dir DEMO; "
                    + "or set SUNNY_ADMIN")
        }
    }

    func address() throws(CommandFailure) -> SocketAddress {
        if let config {
            let address = try ConfigurationFile.read(config).adminAddress
            guard address.port > 0 else {
                throw CommandFailure(
                    .usage, "the system chose the port of this node", at: config,
                    remedy: "name it: --admin HOST:PORT; the node's log has it")
            }
            return address
        }
        if let dir {
            let demo = try DemoFolder(path: dir).readDemo()
            guard let address = demo.nodes.first?.adminAddress else {
                throw CommandFailure(
                    .badConfiguration, "this is not what a demo wrote", at: dir,
                    remedy: "name the node to ask: --admin HOST:PORT")
            }
            return address
        }
        guard let text = admin ?? environmentValue("SUNNY_ADMIN"),
            let argument = AddressArgument(argument: text)
        else {
            throw CommandFailure(
                .usage, "\(admin == nil ? "SUNNY_ADMIN" : "--admin") must be an address",
                remedy: "such as 127.0.0.1:8081")
        }
        return argument.address
    }

    /// The node's page about the cluster.
    func page() throws(CommandFailure) -> ClusterPage { try page("cluster") }

    /// One of the node's admin pages.
    func page<Page: Decodable>(_ name: String) throws(CommandFailure) -> Page {
        let address = try address()
        guard
            let answer = try? LocalHTTP.get(
                "/admin/" + name, from: address, seconds: name == "cluster" ? 5 : 30)
        else {
            throw noAnswer(address)
        }
        guard answer.status != 503 else {
            throw CommandFailure(
                .unavailable, "a shard does not answer now", at: "\(address)",
                remedy: "does a majority of the nodes run? sunny cluster status")
        }
        if answer.status == 404, let waiting = waiting(at: address) { throw waiting }
        guard answer.status == 200, let page = JSON.decode(Page.self, answer.body) else {
            throw CommandFailure(
                .unavailable, "this is not the admin port of a node of this version",
                at: "\(address)", remedy: "use the sunny that runs the node")
        }
        return page
    }

    /// The reason of a node that has no pages yet, as it waits for its seat.
    private func waiting(at address: SocketAddress) -> CommandFailure? {
        guard let answer = try? LocalHTTP.get("/readyz", from: address, seconds: 5) else {
            return nil
        }
        let lines = String(decoding: answer.body, as: UTF8.self).split(separator: "\n").dropFirst()
        guard lines.first == WaitingListener.reason[...] else { return nil }
        return CommandFailure(
            .unavailable, WaitingListener.reason, at: "\(address)",
            remedy: lines.dropFirst().first.map { String($0) }
                ?? "a majority of the other nodes has to run; its log says what they answer")
    }

    /// Requests a change of the cluster from the node.
    func change(_ query: String, remedy: String) throws(CommandFailure) -> ChangeAnswer {
        try change("cluster", query, remedy: remedy)
    }

    /// Requests a change below one of the node's admin pages.
    func change(
        _ name: String, _ query: String, body: String = "", remedy: String
    ) throws(CommandFailure) -> ChangeAnswer {
        let address = try address()
        let target = "/admin/\(name)/\(query)"
        let headers = try signature(of: target)
        guard let answer = try? LocalHTTP.post(target, to: address, headers: headers, body: body)
        else {
            throw noAnswer(address)
        }
        let found = ChangeAnswer(String(decoding: answer.body, as: UTF8.self))
        guard answer.status == 200 else {
            let status: ExitStatus =
                switch answer.status {
                case 401: .badConfiguration
                case 400, 404: .usage
                default: .tryAgain
                }
            throw CommandFailure(
                status, found.line, at: "\(address)",
                remedy: answer.status == 401 ? OperatorFolder.remedy : remedy)
        }
        return found
    }

    /// A page of any node, by way of the asked one; nil when one of them does not give it.
    func page(_ name: String, of node: String) -> [UInt8]? {
        let answer = try? LocalHTTP.get(
            "/admin/peer?" + PercentCoding.query([("node", node), ("page", name)]), from: address())
        return answer?.status == 200 ? answer?.body : nil
    }

    /// Throws unless the cluster has a node of that name.
    func check(_ name: String) throws(CommandFailure) {
        _ = try page().member(name)
    }

    func noAnswer(_ address: SocketAddress) -> CommandFailure {
        CommandFailure(
            .unavailable, "no node answers", at: "\(address)",
            remedy: "is the node running, and is this its admin port?")
    }
}

extension ClusterPage {
    /// How many nodes may fail before a shard has no majority; nil where there is none.
    var survivedLosses: Int? {
        shards.map { max(0, $0.replicas.count - 1) / 2 }.min()
    }

    /// The node of that name.
    func member(_ name: String) throws(CommandFailure) -> Member {
        if let member = members.first(where: { $0.name == name }) { return member }
        throw CommandFailure(
            .usage, "the cluster has no node \(name)",
            remedy: "its nodes are \(members.map(\.name).joined(separator: ", "))")
    }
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
        let page = try node.page()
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

            Any node may be asked. Requests under way wait for the new leader; nothing is lost. \
            Elections may move it again.
            """)

    @Argument(help: "The shard's number, as `sunny cluster shards` lists it.")
    var shard: Int

    @Option(help: "The new leader.")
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
            "transfer?shard=\(shard)&to=\(to)",
            remedy: "look at who leads it: sunny cluster shards")
        output.tell(Report(shard: shard, leader: to), answer.line, warning: answer.warning)
    }
}

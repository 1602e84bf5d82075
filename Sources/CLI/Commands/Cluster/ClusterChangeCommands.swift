import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc

struct ClusterDrainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain", abstract: "Move leaderships off a node, before maintenance.",
        discussion: """
            EXAMPLE:
              sunny cluster drain us-1 --admin 127.0.0.1:8081
              sunny cluster drain us-1 --undo --admin 127.0.0.1:8081

            The node transfers its leaderships within seconds, and gets no new ones until --undo. \
            It keeps its replicas, and still accepts requests. If no other node can take over, or \
            none in the home region, the command drains the node anyway and prints a warning.
            """)

    @Argument(help: "The node's name.")
    var name: String

    @Flag(help: "End the drain, so that the node can lead again.")
    var undo = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let node: String
        let standing: String
        /// The limitation of the drain.
        let warning: String?
    }

    func run() throws {
        try node.check(name)
        let answer = try node.change(
            undo ? .resume : .drain, MemberInput(node: name),
            remedy: "check the cluster with sunny cluster status")
        output.tell(
            Report(
                node: name, standing: undo ? "active" : "draining", warning: answer.warning),
            undo
                ? "\(name) leads again"
                : "\(name) hands over the leaderships that it can, and gets no new ones",
            warning: answer.warning)
    }
}

struct ClusterRemoveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove a running or dead node from the cluster.",
        discussion: """
            EXAMPLE:
              sunny cluster remove us-1 --admin 127.0.0.1:8081

            The cluster first moves the node's replicas to other nodes. It then removes the node, \
            whose process exits. The command waits and shows the progress, unless you add \
            --no-wait. Send it to a node that stays in the cluster. A removed node can join again \
            as a new member, with an empty data folder.
            """)

    @Argument(help: "The node's name.")
    var name: String

    @Flag(help: "Remove the node even if shards are left with fewer replicas.")
    var allowFewerReplicas = false

    @Flag(inversion: .prefixedNo, help: "Wait until the node is removed.")
    var wait = true

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let node: String
        let id: UInt64
        /// `leaving` or `removed`.
        let standing: String
        /// The number of further nodes that may fail before some shard has no majority; absent
        /// while it leaves.
        let survives: Int?
    }

    /// Between two looks: a step of a change takes some of these.
    private static let lookMicroseconds: UInt32 = 500_000
    /// The number of looks for which the asked node may not know the change yet: half a minute, far
    /// more than an election of the topology's group takes.
    private static let unheardCountMax = 60

    func run() throws {
        let before = try node.page()
        let member = try before.member(name)
        try refuseItself(before)
        let input = MemberInput(node: name, allowFewerReplicas: allowFewerReplicas)
        try node.change(.remove, input, remedy: "check the cluster with sunny cluster status")
        output.tellProgress("\(name) leaves")
        if wait { try awaitEnd(of: member) }
        let survives = wait ? try? node.page().survivedLosses : nil
        switch output.format {
        case .json:
            Console.print(
                JSON.text(
                    Report(
                        node: name, id: member.id, standing: wait ? "removed" : "leaving",
                        survives: survives)))
        case .text:
            if let survives {
                Console.print(
                    survives == 0
                        ? "no shard survives the loss of another node: sunny cluster join adds one"
                        : "the shards survive the loss of \(survives) more of the nodes")
            }
            if wait { Console.print("\(name) is no member any more") }
        }
    }

    /// A leaving node ends once it is gone, and its own page never shows it.
    private func refuseItself(_ page: ClusterPage) throws(CommandFailure) {
        let others = page.members.map(\.name).filter { $0 != name }
        guard wait, page.node == name, !others.isEmpty else { return }
        throw CommandFailure(
            .usage, "\(name) is the node that is asked, and cannot report its own removal",
            at: "\(try node.address())",
            remedy: "name the admin address of another node (\(others.joined(separator: ", "))), "
                + "or add --no-wait")
    }

    /// Waits until the asked node has no such member. Its page may be older than its answer, which
    /// came from the leader of the topology: a member that still seems active is about to leave.
    private func awaitEnd(of member: ClusterPage.Member) throws(CommandFailure) {
        var last = ""
        var unheardCount = 0
        while true {
            let page = try pageMeanwhile()
            // A node with this name and another id is its successor.
            guard let now = page.members.first(where: { $0.id == member.id }) else { return }
            if now.standing == "leaving" {
                let moving = page.shards.count { !$0.isSettled || $0.replicas.contains(name) }
                let text = "\(moving) of \(page.shards.count) shards are moving"
                if text != last { output.tellProgress(text) }
                last = text
            } else {
                unheardCount += 1
                guard unheardCount < Self.unheardCountMax else {
                    throw CommandFailure(
                        .tryAgain,
                        "\(name) is being removed, but the asked node does not know that yet",
                        at: "\(try node.address())",
                        remedy: "check the progress at another node: sunny cluster members")
                }
            }
            usleep(Self.lookMicroseconds)
        }
    }

    private func pageMeanwhile() throws(CommandFailure) -> ClusterPage {
        do throws(CommandFailure) {
            return try node.page()
        } catch {
            guard error.status == .unavailable else { throw error }
            throw CommandFailure(
                .unavailable,
                "\(name) is being removed, but the node that was asked does not answer any more",
                at: error.place,
                remedy: "it continues; check the removal at another node: sunny cluster members")
        }
    }
}

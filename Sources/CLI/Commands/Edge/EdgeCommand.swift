import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Primitives

struct EdgeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "edge", abstract: "Issue, list and revoke edges: nodes without data.",
        discussion: """
            EXAMPLE:
              sunny edge issue lisbon --folder ./shop/authority --config ./shop/eu-1/node.yaml \\
                --into ./lisbon
              sunny node --config ./lisbon/node.yaml
              sunny edge list --admin 127.0.0.1:8081
            """,
        subcommands: [EdgeIssueCommand.self, EdgeListCommand.self, EdgeRevokeCommand.self])
}

struct EdgeListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the edges that are connected to any member.",
        discussion: """
            EXAMPLE:
              sunny edge list --admin 127.0.0.1:8081
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: EdgesPage = try node.page("edges")
        var table = TextTable(
            "NAME", "INSTANCE", "JURISDICTION", "RELEASE", "MEMBERS", "REQUESTS", "CERTIFICATE")
        for edge in page.edges {
            let days = (edge.certificateEndsAt &- CivilClock.now.seconds) / 86_400
            table.add(
                edge.name, edge.instance, edge.jurisdiction, edge.release, "\(edge.members.count)",
                "\(edge.requests)", "\(days)d left")
        }
        var text = page.edges.isEmpty ? "no edge is connected" : table.text
        if !page.revoked.isEmpty { text += "\n\nrevoked: " + page.revoked.joined(separator: ", ") }
        let silent = page.silent.joined(separator: ", ")
        output.tell(page, text, warning: silent.isEmpty ? nil : "no answer from \(silent)")
    }
}

struct EdgeRevokeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke",
        abstract: "Revoke an edge's certificates on all members, permanently.",
        discussion: """
            EXAMPLE:
              sunny edge revoke lisbon --admin 127.0.0.1:8081 --operator ~/.sunny/shop

            The members close the edge's connections. They reject every certificate with this \
            name, even one that is issued later. Give the next edge another name.
            """)

    @Argument(help: "The name in the edge's certificate, as sunny edge list shows it.")
    var name: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let edge: String
        let isRevoked = true
        let warning: String?
    }

    func run() throws {
        let answer = try node.change(
            .revoke, EdgeInput(name: name),
            remedy: "sunny edge list has the names, and sunny cluster status the cluster's state")
        output.tell(
            Report(edge: name, warning: answer.warning), answer.line, warning: answer.warning)
    }
}

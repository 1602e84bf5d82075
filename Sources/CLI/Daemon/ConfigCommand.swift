import Admin
package import ArgumentParser
import Cluster
import CommandKit
import ConfigText
import Gateway
import Links
import Logging
import MerchantAPI
import Node
import NodeTLS
import Primitives
import Settings
import Topology
import Transport

package struct ConfigCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "config", abstract: "Check and show configuration files.",
        discussion: """
            EXAMPLE:
              sunny config check ClusterConfigs/single.yaml
              sunny config show ClusterConfigs/single.yaml
            """,
        subcommands: [ConfigCheckCommand.self, ConfigShowCommand.self, ConfigExampleCommand.self])

    package init() {}
}

struct ConfigCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Check a configuration file.",
        discussion: """
            EXAMPLE:
              sunny config check ClusterConfigs/single.yaml
              sunny config check ClusterConfigs/demo.yaml --without-certificate

            Reads every file that the node reads at startup, and shows when the node's certificate \
            expires. The command starts no node and creates no file. Exit code 78 when something \
            is wrong.
            """)

    @Argument(help: "The file, or - for standard input.", completion: .file())
    var file: String

    @Flag(help: "Skip the files that the configuration names, to check it on another machine.")
    var withoutCertificate = false

    @OptionGroup var output: OutputOption

    private struct Findings: Encodable {
        let file: String
        let node: String
        let cluster: String
        let region: String
        let nodes: [String]
        let shards: Int
        let links: [String]
        let certificateEnd: String?
        /// Left out without any.
        let warnings: [String]?
    }

    private struct EdgeFindings: Encodable {
        let file: String
        let node: String
        let role = "edge"
        let cluster: String
        let jurisdiction: String
        let nodes: [String]
        let certificateEnd: String?
    }

    func run() throws {
        switch try ConfigurationFile.readAnyRole(file) {
        case .member(let node): try check(node)
        case .edge(let edge): try check(edge)
        }
    }

    private func check(_ edge: EdgeFile) throws {
        let channels =
            withoutCertificate ? nil : try NodeCertificate.channels(of: edge) { CivilClock.now }
        if !withoutCertificate { _ = try ListenerCertificates(edge.listen, edge.monitoring) }
        let found = EdgeFindings(
            file: file, node: edge.name, cluster: edge.clusterName, jurisdiction: edge.jurisdiction,
            nodes: edge.members.map(\.name),
            certificateEnd: channels.map { CivilText.text($0.validUntil) })
        let certificate = found.certificateEnd.map { "; its certificate is valid until \($0)" }
        output.tell(
            found,
            "\(file) is right: edge \(found.node) of \(found.cluster) in \(found.jurisdiction), "
                + "which asks \(found.nodes.joined(separator: ", "))" + (certificate ?? ""))
    }

    /// Reads everything that a start reads, or only the files that are on any machine.
    static func examine(
        _ node: NodeFile, isOwnMachine: Bool
    ) throws(CommandFailure) -> (channels: TLSChannels?, warnings: [String]) {
        let stores = StoreCheck(file: node)
        try stores.checkPresentFiles()
        let files = isOwnMachine ? try StartFiles(node, logger: Logger(label: "config")) : nil
        var warnings = isOwnMachine ? try stores.checkForStart() : []
        for link in node.configuration.links {
            warnings += HostLinkFiles.warnings(
                of: link, files?.hostLinks.channels[link.name], now: CivilClock.now)
        }
        if let end = files?.channels?.validUntil, end <= CivilClock.now {
            warnings.append(
                "the node's certificate has expired, so no peer or edge can connect: "
                    + "run sunny cluster renew")
        }
        return (files?.channels, warnings)
    }

    private func check(_ node: NodeFile) throws {
        let (channels, warnings) = try Self.examine(node, isOwnMachine: !withoutCertificate)
        let configuration = node.configuration
        let findings = Findings(
            file: file, node: configuration.name, cluster: node.clusterName,
            region: configuration.region, nodes: node.plan.nodes.map(\.profile.name),
            shards: configuration.shardCount, links: configuration.links.map(\.name),
            certificateEnd: channels.map { CivilText.text($0.validUntil) },
            warnings: warnings.isEmpty ? nil : warnings)
        output.tell(
            findings, Self.text(findings), warning: findings.warnings?.joined(separator: "; "))
    }

    private static func text(_ found: Findings) -> String {
        let others = found.nodes.filter { $0 != found.node }
        let peers = others.isEmpty ? "" : " with \(others.joined(separator: ", "))"
        let certificate = found.certificateEnd.map { "; its certificate is valid until \($0)" }
        return "\(found.file) is right: node \(found.node) of \(found.cluster) in \(found.region)"
            + "\(peers), \(Plural.text(found.shards, "shard")), "
            + "links \(found.links.joined(separator: ", "))"
            + (certificate ?? "")
    }
}

struct ConfigShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Print the effective configuration.",
        discussion: """
            EXAMPLE:
              sunny config show ClusterConfigs/single.yaml
              sunny config show ClusterConfigs/single.yaml --output json

            Prints YAML, with paths as the node opens them. Digests of keys are printed as ***.
            """)

    @Argument(help: "The file, or - for standard input.", completion: .file())
    var file: String

    @OptionGroup var output: OutputOption

    func run() throws {
        let effective = try ConfigurationFile.readAnyRole(file).effective
        output.tell(effective, effective.yaml)
    }
}

struct ConfigExampleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "example",
        abstract: "Print the configuration of a single node, with comments.",
        discussion: """
            docs/reference/configuration.md explains every key.

            EXAMPLE:
              sunny config example >node.yaml
              sunny config example | sunny config check -
            """)

    @OptionGroup var output: OutputOption

    func run() {
        output.tell(["yaml": exampleConfiguration], String(exampleConfiguration.dropLast()))
    }
}

import ArgumentParser
import Cluster
import CommandKit
import ConfigText
import Environment
import Node
import NodeTLS
import Primitives
import Settings
import Topology

struct EdgeIssueCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "issue", abstract: "Create an edge's configuration file, certificate and key.",
        discussion: """
            EXAMPLE:
              sunny edge issue lisbon --folder ./shop/authority --config ./shop/eu-1/node.yaml \\
                --into ./lisbon
              sunny edge issue lisbon --folder ./shop/authority --jurisdiction eu \\
                --member eu-1=10.0.0.1:7400 --member eu-2=10.0.0.2:7400 --into ./lisbon
              sunny edge issue lisbon --folder ./shop/authority --into ./lisbon --renew

            Run this command on the machine that has the cluster's certificate authority (CA). No \
            node has to be running. Several edges may use the same new folder. They are then \
            revoked together.
            """)

    @Argument(help: "The edge's name: a-z, digits, dots, dashes, underscores.")
    var name: String

    @Option(
        help: "The certificate authority's folder, from `sunny cluster init`.",
        completion: .directory)
    var folder: String

    @Option(help: "The folder to create.", completion: .directory)
    var into: String

    @Option(
        help: "A member's configuration file, for the jurisdiction and members.",
        completion: .file())
    var config: String?

    @Option(help: "The jurisdiction whose cards the edge may take.")
    var jurisdiction: String?

    @Option(help: "A member and its peer address, as NAME=HOST:PORT. May be repeated.")
    var member: [MemberArgument] = []

    @Flag(help: "Replace only the certificate and the key in an existing folder.")
    var renew = false

    @OptionGroup var certificates: ValidityOption
    @OptionGroup var output: OutputOption

    struct MemberArgument: ExpressibleByArgument {
        let name: String
        let address: SocketAddress

        init?(argument: String) {
            let parts = argument.split(separator: "=")
            guard parts.count == 2, let address = SocketAddress(String(parts[1])) else {
                return nil
            }
            (name, self.address) = (String(parts[0]), address)
        }
    }

    private struct Report: Encodable {
        let edge: String
        let cluster: String
        let jurisdiction: String
        let folder: String
    }

    private var path: String { into + "/node.yaml" }

    func validate() throws {
        guard !renew || config == nil && jurisdiction == nil && member.isEmpty else {
            throw ValidationError("--renew takes jurisdiction and members from the edge's file")
        }
        guard renew || config != nil || jurisdiction != nil && !member.isEmpty else {
            throw ValidationError(
                "name a member's file by --config, or --jurisdiction and --member")
        }
    }

    func run() throws {
        try hardenProcess()
        guard Files.exists(folder + "/authority.key") else {
            throw CommandFailure(
                .usage, "this folder has no authority's key", at: folder,
                remedy: "name the authority's folder, which sunny cluster init made")
        }
        let authority = try ClusterFiles.authority(of: "", in: folder)
        let text =
            renew
            ? try Files.text(of: path)
            : try newText(cluster: authority.cluster)
        let file = try check(text, cluster: authority.cluster)
        if !renew {
            try Files.makeFolder(into + "/tls")
            try Files.write(text, to: path)
        }
        try issue(for: file, by: authority)
        let next =
            renew
            ? "Send SIGHUP to make a running edge reload it."
            : "Set its addresses in the file, and start it:\n\n  sunny node --config \(path)"
        output.tell(
            Report(
                edge: name, cluster: authority.cluster, jurisdiction: file.jurisdiction,
                folder: into),
            "\(into) has a new certificate for \(name), an edge of \(authority.cluster) in "
                + "\(file.jurisdiction).\n\(next)")
    }

    private func newText(cluster: String) throws(CommandFailure) -> String {
        guard !Files.exists(into) else {
            throw CommandFailure(
                .usage, "this path exists already, and nothing is overwritten", at: into,
                remedy: "name another folder, or replace its certificate with --renew")
        }
        var place = jurisdiction ?? ""
        var members = member.map { (name: $0.name, address: $0.address) }
        if let config {
            let known = try ConfigurationFile.read(config).configuration
            place = jurisdiction ?? known.jurisdiction
            for node in known.plan.nodes.map(\.profile)
            where member.isEmpty && node.jurisdiction == place {
                if let address = SocketAddress(node.address) {
                    members.append((node.name, address))
                }
            }
        }
        guard !members.isEmpty else {
            throw CommandFailure(
                .usage, "the file lists no member in \(place)", at: config,
                remedy: "check --jurisdiction, or name members by --member")
        }
        return EdgeFileTemplate(cluster: cluster, name: name, jurisdiction: place, members: members)
            .text
    }

    /// Reads the file as the edge will, before anything is written.
    private func check(_ text: String, cluster: String) throws(CommandFailure) -> EdgeFile {
        let read: RoleFile
        do { read = try RoleFile(path: path, text: text) } catch {
            guard !renew else { throw error }
            throw CommandFailure(
                .usage, "the edge's file would be wrong: \(error.what)", remedy: error.remedy)
        }
        guard case .edge(let file) = read, file.name == name, file.clusterName == cluster else {
            throw CommandFailure(
                .usage, "this is not the file of the edge \(name) of \(cluster)", at: path,
                remedy: "name the folder that sunny edge issue made for it")
        }
        return file
    }

    private func issue(for file: EdgeFile, by authority: ClusterAuthority) throws(CommandFailure) {
        let files = file.credentials.files
        do throws(CredentialError) {
            guard
                let identity = NodeIdentity(
                    cluster: authority.cluster, jurisdiction: file.jurisdiction, edge: name)
            else { throw .cannotIssue(what: "name") }
            try authority.issue(to: identity, validity: certificates.duration, now: CivilClock.now)
                .write(to: files)
        } catch {
            let (what, remedy) = NodeCertificate.explain(error, files)
            throw CommandFailure(.badConfiguration, what, at: into, remedy: remedy)
        }
    }
}

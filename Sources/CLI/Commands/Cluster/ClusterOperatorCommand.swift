import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import NodeTLS

struct ClusterOperatorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "operator", abstract: "Create and revoke operators' certificates.",
        discussion: """
            EXAMPLE:
              sunny cluster operator create anna --folder ./shop/authority --into ~/.sunny/shop
              sunny cluster operator revoke anna --admin 127.0.0.1:8081
            """,
        subcommands: [ClusterOperatorCreateCommand.self, ClusterOperatorRevokeCommand.self])
}

struct ClusterOperatorRevokeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke an operator's certificates on all nodes.",
        discussion: """
            EXAMPLE:
              sunny cluster operator revoke anna --admin 127.0.0.1:8081 --operator ~/.sunny/shop

            The cluster then rejects every certificate with this name, even one that is issued \
            later. Give the operator's next certificate another name. Unless operators.required is \
            set, all users of a node's machine can still make the changes that need no \
            certificate. sunny cluster status lists the revoked names.
            """)

    @Argument(help: "The name in the operator's certificate, as sunny audit shows it.")
    var name: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let `operator`: String
        let isRevoked = true
        let warning: String?
    }

    func run() throws {
        let answer = try node.change(
            .revoke, RevocationInput(operator: name),
            remedy: "check the cluster with sunny cluster status")
        output.tell(
            Report(operator: name, warning: answer.warning), answer.line, warning: answer.warning)
    }
}

struct ClusterOperatorCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create an operator's certificate and key.",
        discussion: """
            EXAMPLE:
              sunny cluster operator create anna --folder ./shop/authority --into ~/.sunny/shop
              export SUNNY_OPERATOR=~/.sunny/shop
              sunny merchants create --name "Corner Shop" --admin 127.0.0.1:8081

            Commands sign each change with the certificate, and sunny audit shows the operator of \
            each change. Run this command on the machine that has the cluster's certificate \
            authority (CA). Give the new folder only to that operator.
            """)

    @Argument(help: "The operator's name: a-z, digits, dots, dashes, underscores.")
    var name: String

    @Option(
        help: "The certificate authority's folder, from `sunny cluster init`.",
        completion: .directory)
    var folder: String

    @Option(help: "The folder to create.", completion: .directory)
    var into: String

    @OptionGroup var certificates: ValidityOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let `operator`: String
        let cluster: String
        let folder: String
    }

    func run() throws {
        try hardenProcess()
        guard Files.exists(folder + "/authority.key") else {
            throw CommandFailure(
                .usage, "this folder has no authority's key", at: folder,
                remedy: "name the authority's folder, which sunny cluster init made")
        }
        guard !Files.exists(into) else {
            throw CommandFailure(
                .usage, "this path exists already, and nothing is overwritten", at: into,
                remedy: "name another folder")
        }
        let authority = try ClusterFiles.authority(of: "", in: folder)
        try OperatorFolder(path: into).issue(to: name, by: authority, for: certificates.duration)
        output.tell(
            Report(operator: name, cluster: authority.cluster, folder: into),
            """
            \(into) has the certificate and the key of \(name), an operator of \
            \(authority.cluster).
            Give commands --operator \(into), or set this variable:

              export SUNNY_OPERATOR=\(Files.absolute(into))
            """)
    }
}

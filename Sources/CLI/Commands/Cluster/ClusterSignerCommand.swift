import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc
import Logging
import NodeTLS

struct ClusterSignerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "signer", abstract: "Renew the nodes' certificates while the cluster runs.",
        discussion: """
            EXAMPLE:
              sunny cluster signer --folder ./shop/authority --listen 10.0.8.1:7100

            Run the signer on a separate machine, because the authority's key can admit any node. \
            A node with cluster.tls.signer requests a certificate for a new key. The signer issues \
            it only for the name in the node's current certificate. To refuse nodes, list their \
            names, one per line, in the file `excluded` in the authority's folder. The signer \
            reads that file for each request.
            """)

    @Option(
        help: "The certificate authority's folder, from `sunny cluster init`.",
        completion: .directory)
    var folder: String

    @Option(help: "The HOST:PORT to listen on. Port 0 picks a free port.")
    var listen: String

    @Option(help: "The loopback address of /metrics and /livez. Port 0 picks a free port.")
    var admin = "127.0.0.1:7101"

    @Option(help: "The validity period of the certificates, from 10s to 90d.")
    var validity = ValidityArgument.ofSigner

    @OptionGroup var supervision: SupervisionOptions

    func validate() throws {
        guard SocketAddress(listen) != nil else {
            throw ValidationError("\(listen) must be a host and a port, such as 10.0.8.1:7100")
        }
        guard SocketAddress(admin)?.isLoopback == true else {
            throw ValidationError(
                "\(admin) must be a loopback address with a port, such as 127.0.0.1:7101: the "
                    + "pages have no authentication")
        }
        guard validity.duration <= ClusterAuthority.nodeValidity else {
            throw ValidationError(
                "--validity takes up to \(ValidityArgument.ofNodes): the signer issues only "
                    + "short-lived certificates")
        }
    }

    func run() throws {
        let signals = Signals(SIGTERM, SIGINT)
        try hardenProcess()
        let logger = supervision.logger(CertificateSigner.name)
        let process = try SignerProcess(self, logger: logger)
        supervision.followSupervisor(logger)
        Task { await process.start() }
        logger.info("ending", metadata: ["signal": "\(signals.next())"])
        Task {
            await process.stop()
            endProcess(ExitStatus.success.rawValue)
        }
        endProcess(Signals.status(of: signals.next()))
    }
}

import ArgumentParser
import ConfigText
import Environment
import Logging
import NodeTLS
import Settings

/// TLS with client certificates, for the links' port of `sunny acquirer`.
struct AcquirerTLSOptions: ParsableArguments {
    @Option(help: "The host's certificate in PEM; links then need TLS.", completion: .file())
    var tlsCertificate: String?

    @Option(help: "Its key.", completion: .file())
    var tlsKey: String?

    @Option(help: "The authorities of the links' certificates.", completion: .file())
    var tlsClientAuthorities: String?

    var isSet: Bool { tlsCertificate != nil }

    func validate() throws {
        guard (tlsKey != nil) == isSet, (tlsClientAuthorities != nil) == isSet else {
            throw ValidationError(
                "--tls-certificate, --tls-key and --tls-client-authorities go together")
        }
    }

    /// The network on which links are accepted. Blocks.
    func wrap(
        _ network: any Network, _ loop: any NodeLoop, _ logger: Logger
    ) throws(CommandFailure) -> any Network {
        guard isSet else { return network }
        let files = LinkChannels.Files(
            authorities: tlsClientAuthorities, certificate: tlsCertificate, key: tlsKey)
        let channels: LinkChannels
        do {
            channels = try LinkChannels(files)
        } catch {
            let (what, remedy) = LinkCertificate.explain(error, files)
            throw CommandFailure(.badConfiguration, what, remedy: remedy)
        }
        return SecureListening(network, loop: loop) {
            channels.server()
        } onRefusal: {
            logger.warning("TLS handshake failed", metadata: ["reason": "\($0)"])
        }
    }
}

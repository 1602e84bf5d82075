import ArgumentParser
import ConfigText
import Environment
import Logging
import NodeTLS
import Settings
import Transport

/// TLS with client certificates, for the links' port of `sunny acquirer`.
struct AcquirerTLSOptions: ParsableArguments {
    @Option(help: "The host's certificate in PEM; links then need TLS.", completion: .file())
    var tlsCertificate: String?

    @Option(help: "The private key of that certificate, in PEM.", completion: .file())
    var tlsKey: String?

    @Option(
        help: "The CA certificates that verify the links' client certificates.", completion: .file()
    )
    var tlsClientAuthorities: String?

    var isSet: Bool { tlsCertificate != nil }

    func validate() throws {
        guard (tlsKey != nil) == isSet, (tlsClientAuthorities != nil) == isSet else {
            throw ValidationError(
                "--tls-certificate, --tls-key and --tls-client-authorities must be given together")
        }
    }

    /// Nil without TLS. Blocks.
    func channels() throws(CommandFailure) -> LinkChannels? {
        guard isSet else { return nil }
        let files = LinkChannels.Files(
            authorities: tlsClientAuthorities, certificate: tlsCertificate, key: tlsKey)
        do {
            return try LinkChannels(files)
        } catch {
            let (what, remedy) = LinkCertificate.explain(error, files)
            throw CommandFailure(.badConfiguration, what, remedy: remedy)
        }
    }
}

extension LinkChannels {
    /// The network on which a host accepts links.
    func listening(on loop: UVLoop, _ logger: Logger) -> SecureListening {
        SecureListening(UVNetwork(loop: loop), loop: loop) {
            self.server()
        } onRefusal: {
            let reason = if case .channel(let error) = $0 { "\(error)" } else { "timed out" }
            logger.warning("TLS handshake failed", metadata: ["reason": "\(reason)"])
        }
    }
}

import NIOCore
import NIOSSL

/// The authorities that a client trusts, and the certificate that it shows.
package struct ClientTLS: Sendable {
    private let context: NIOSSLContext

    /// Reads files of PEM.
    ///
    /// - Parameters:
    ///   - authorities: certificates besides the system's.
    ///   - identity: for servers that demand a client certificate.
    package init(
        authorities: String? = nil, identity: (chain: String, key: String)? = nil
    ) throws {
        var configuration = TLSConfiguration.makeClientConfiguration()
        // The library would go down to TLS 1.0, and requests to processors carry cards.
        configuration.minimumTLSVersion = .tlsv12
        configuration.additionalTrustRoots = authorities.map { [.file($0)] } ?? []
        if let identity {
            configuration.certificateChain = try NIOSSLCertificate.fromPEMFile(identity.chain)
                .map { .certificate($0) }
            configuration.privateKey = .privateKey(
                try NIOSSLPrivateKey(file: identity.key, format: .pem))
        }
        context = try NIOSSLContext(configuration: configuration)
    }

    func handler(for host: String) throws -> NIOSSLClientHandler {
        // SNI takes names only. Without one, the certificate has to name the peer's address.
        let isName = (try? SocketAddress(ipAddress: host, port: 0)) == nil
        return try NIOSSLClientHandler(context: context, serverHostname: isName ? host : nil)
    }
}

import NIOCore
package import NIOSSL
import Synchronization

/// The certificate that merchants are shown, read again while connections go on.
///
/// Each handshake takes the newest one; connections that are there keep theirs.
public final class IngressCertificate: Sendable {
    /// Why files are no certificate with its key.
    public struct Failure: Error, Hashable, Sendable, CustomStringConvertible {
        public let description: String
    }

    private struct Pair: Sendable {
        let chain: [NIOSSLCertificateSource]
        let key: NIOSSLPrivateKeySource
    }

    /// The paths, in PEM.
    public let certificate: String
    public let key: String
    private let allowsTLS12: Bool
    private let clientAuthorities: [NIOSSLCertificate]?
    private let pair: Mutex<Pair>

    /// Reads the files. Blocks.
    ///
    /// - Parameters:
    ///   - allowsTLS12: for clients that do not have version 1.3.
    ///   - clientAuthorities: a file; with it, clients have to show a certificate.
    public init(
        certificate: String, key: String, allowsTLS12: Bool = false,
        clientAuthorities: String? = nil
    ) throws(Failure) {
        self.clientAuthorities = try clientAuthorities.map(Self.certificates)
        self.certificate = certificate
        self.key = key
        self.allowsTLS12 = allowsTLS12
        pair = Mutex(try Self.read(certificate, key))
    }

    /// Reads the files again; on a mistake the old certificate stays in use. Blocks.
    public func reload() throws(Failure) {
        let new = try Self.read(certificate, key)
        pair.withLock { $0 = new }
    }

    private static func certificates(in path: String) throws(Failure) -> [NIOSSLCertificate] {
        guard let found = try? NIOSSLCertificate.fromPEMFile(path), !found.isEmpty else {
            throw Failure(description: "\(path) has no certificate in PEM")
        }
        return found
    }

    private static func read(_ certificate: String, _ key: String) throws(Failure) -> Pair {
        let chain = try certificates(in: certificate)
        guard let secret = try? NIOSSLPrivateKey(file: key, format: .pem) else {
            throw Failure(description: "\(key) has no key in PEM that opens without a password")
        }
        let pair = Pair(chain: chain.map { .certificate($0) }, key: .privateKey(secret))
        // The library compares the two when it puts a context together.
        guard
            (try? NIOSSLContext(
                configuration: .makeServerConfiguration(
                    certificateChain: pair.chain, privateKey: pair.key))) != nil
        else { throw Failure(description: "\(key) is not the key of \(certificate)") }
        return pair
    }

    /// The library prefers X25519MLKEM768 for the exchange of keys, and then X25519.
    package var configuration: TLSConfiguration {
        let now = pair.withLock { $0 }
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: now.chain, privateKey: now.key)
        configuration.minimumTLSVersion = allowsTLS12 ? .tlsv12 : .tlsv13
        if let clientAuthorities {
            configuration.trustRoots = .certificates(clientAuthorities)
            configuration.certificateVerification = .noHostnameVerification
        }
        configuration.sslContextCallback = { [self] _, promise in
            let newest = pair.withLock { $0 }
            var change = NIOSSLContextConfigurationOverride()
            change.certificateChain = newest.chain
            change.privateKey = newest.key
            promise.succeed(change)
        }
        return configuration
    }
}

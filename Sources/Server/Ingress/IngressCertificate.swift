import Glibc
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
        let validity: (notBefore: Int64, notAfter: Int64)
        /// The latest start of a member of the chain.
        let start: Int64
    }

    /// The paths, in PEM.
    public let certificate: String
    public let key: String
    private let allowsTLS12: Bool
    private let clientAuthorities: [NIOSSLCertificate]?
    private let pair: Mutex<Pair>

    /// A certificate that was just issued may begin a little ahead of this machine's clock.
    private static let clockSkewSeconds: Int64 = 60

    /// Reads the files. An expired certificate is taken, so that it keeps no node out of its
    /// cluster. Blocks.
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

    /// Of the member of the chain in use that ends first, in seconds since 1970.
    public var validity: (notBefore: Int64, notAfter: Int64) { pair.withLock { $0.validity } }

    /// Reads the files again. On a mistake, and unless the whole new chain is valid now, the old
    /// certificate stays in use. Blocks.
    public func reload() throws(Failure) {
        let (new, now) = (try Self.read(certificate, key), Int64(time(nil)))
        guard now <= new.validity.notAfter else {
            throw Failure(
                description: "\(certificate) has a certificate that has expired: renew it")
        }
        guard new.start <= now + Self.clockSkewSeconds else {
            throw Failure(
                description: "\(certificate) has a certificate that is not valid yet: send SIGHUP "
                    + "once it is, or correct this machine's clock")
        }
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
        let first = chain.reduce(chain[0]) { $1.notValidAfter < $0.notValidAfter ? $1 : $0 }
        let pair = Pair(
            chain: chain.map { .certificate($0) }, key: .privateKey(secret),
            validity: (Int64(first.notValidBefore), Int64(first.notValidAfter)),
            start: chain.reduce(.min) { max($0, Int64($1.notValidBefore)) })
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

public import Environment
public import Primitives
public import Renewal
import Synchronization

/// TLS between a link and its host, at either end, from files that may be renewed.
public final class LinkChannels: ServerChannels {
    /// Paths of PEM files.
    public struct Files: Hashable, Sendable {
        /// Those that the other end's certificate has to lead to; nil for the system's.
        public let authorities: String?
        /// This end's certificate, and behind it those of intermediate authorities.
        public let certificate: String?
        public let key: String?

        public init(authorities: String?, certificate: String?, key: String?) {
            self.authorities = authorities
            self.certificate = certificate
            self.key = key
        }
    }

    private struct Loaded {
        let channels: WebChannels
        let own: CertificateLife?
        /// Of the trusted authority that ends last: old ones may stand beside their successors.
        let authority: CertificateLife?
        /// The certificates as they were read. A new key comes with a new certificate.
        let contents: [[UInt8]?]
    }

    public let files: Files
    private let loaded: Mutex<Loaded>

    /// Reads the files. Blocks. An expired certificate is taken, so that its node still starts.
    public init(_ files: Files) throws(CredentialError) {
        self.files = files
        loaded = Mutex(try Self.load(files, Self.contents(files)))
    }

    public var life: CertificateLife? { loaded.withLock { $0.own } }
    public var authorityLife: CertificateLife? { loaded.withLock { $0.authority } }

    public func client(to host: String) -> sending any SecureChannel {
        loaded.withLock { $0.channels }.client(to: host)
    }

    /// The host's end, which demands a client's certificate.
    public func server() -> sending any SecureChannel {
        TLSChannel(accepting: loaded.withLock { $0.channels })
    }

    /// Takes changed files for the handshakes that follow; on a mistake the old ones stay in use.
    /// Blocks.
    ///
    /// - Returns: Whether they had changed.
    public func reload(now: Timestamp) throws(CredentialError) -> Bool {
        let contents = try Self.contents(files)
        guard contents != loaded.withLock({ $0.contents }) else { return false }
        let new = try Self.load(files, contents)
        if let own = new.own, own.serial != life?.serial, now < own.begin || own.end <= now {
            throw .outsideValidity(notBefore: own.begin, notAfter: own.end)
        }
        loaded.withLock { $0 = new }
        return true
    }

    private static func contents(_ files: Files) throws(CredentialError) -> [[UInt8]?] {
        try [files.authorities, files.certificate].map { path throws(CredentialError) in
            try path.map(CredentialFiles.authorities)
        }
    }

    private static func load(_ files: Files, _ contents: [[UInt8]?]) throws(CredentialError)
        -> Loaded
    {
        let authorities = try contents[0].map { pem throws(CredentialError) in
            guard let list = Certificate.list(pem: pem), !list.isEmpty else {
                throw .unreadableAuthorities
            }
            return list
        }
        var own: (chain: [Certificate], key: PrivateKey)?
        if let pem = contents[1], let path = files.key {
            guard let chain = Certificate.list(pem: pem), !chain.isEmpty else {
                throw .unreadableCertificate
            }
            guard let key = PrivateKey(pem: try CredentialFile.read(path, isSecret: true)) else {
                throw .unreadableKey
            }
            guard chain[0].belongs(to: key) else { throw .keyDoesNotMatch }
            own = (chain, key)
        }
        return Loaded(
            channels: try WebChannels(trusting: authorities, showing: own), own: own?.chain[0].life,
            authority: authorities?.map { $0.life }.max { $0.end < $1.end }, contents: contents)
    }
}

public import Environment
public import Primitives
public import Renewal
import Synchronization

/// TLS 1.3 between nodes, both of which show a certificate of the cluster's authority.
///
/// A peer's certificate needs a chain to one of our authorities, validity at this machine's civil
/// time, the use as TLS client or server, exactly one URI that is the SPIFFE ID of a node of our
/// cluster, and, for a dialler, the dialled name. All of it is checked within the handshake.
/// Sessions are never resumed, so that it is checked for each connection.
public final class TLSChannels: SecureChannels {
    private let files: CredentialFiles?
    private let wallTime: @Sendable () -> Timestamp
    private let context: Mutex<TLSContext>
    public let identity: NodeIdentity

    /// Channels with these credentials.
    ///
    /// - Throws: `CredentialError` unless a peer with the same authorities would accept them.
    public convenience init(
        _ credentials: NodeCredentials, wallTime: @escaping @Sendable () -> Timestamp
    ) throws(CredentialError) {
        try self.init(
            credentials, recordsPerKey: TLSContext.recordsPerKeyDefault, wallTime: wallTime)
    }

    /// - Parameter recordsPerKey: after how many records a side takes a new traffic key.
    package init(
        _ credentials: NodeCredentials, recordsPerKey: Int,
        wallTime: @escaping @Sendable () -> Timestamp
    ) throws(CredentialError) {
        let context = try TLSContext(
            credentials, now: wallTime(), recordsPerKey: recordsPerKey)
        files = nil
        self.wallTime = wallTime
        identity = context.identity
        self.context = Mutex(context)
    }

    /// Channels with the credentials in these files, which `reload` reads again. Blocks.
    ///
    /// - Parameter mayBeExpired: takes an expired certificate of our own. Peers still refuse it.
    /// - Throws: `CredentialError`.
    public init(
        files: CredentialFiles, mayBeExpired: Bool = false,
        wallTime: @escaping @Sendable () -> Timestamp
    ) throws(CredentialError) {
        let credentials = try NodeCredentials(files)
        var time = wallTime()
        if mayBeExpired, let own = Certificate.list(pem: credentials.certificate)?.first {
            time = min(time, own.notAfter.advanced(byMilliseconds: -1000))
        }
        let context = try TLSContext(credentials, now: time)
        self.files = files
        self.wallTime = wallTime
        identity = context.identity
        self.context = Mutex(context)
    }

    /// When our own certificate ends.
    public var validUntil: Timestamp { life.end }

    /// Which certificate is in use, and for how long.
    public var life: CertificateLife { context.withLock { $0.life } }

    /// The same for the authority, or for an intermediate one that ends earlier.
    public var authorityLife: CertificateLife? { context.withLock { $0.authorityLife } }

    /// This machine's civil time.
    package var now: Timestamp { wallTime() }

    /// Takes new credentials for the channels that are made from now on; those that there are go on
    /// with the old ones. On an error the old ones stay in use. From any thread.
    ///
    /// - Throws: `CredentialError`, `otherIdentity` among them: a node keeps its name.
    public func replaceCredentials(
        with credentials: NodeCredentials
    ) throws(CredentialError) {
        let new = try check(credentials)
        context.withLock { $0 = new }
    }

    private func check(_ credentials: NodeCredentials) throws(CredentialError) -> TLSContext {
        let new = try TLSContext(credentials, now: wallTime())
        guard new.identity == identity else {
            throw .otherIdentity(expected: identity, found: new.identity)
        }
        return new
    }

    /// Reads the files again, and replaces the credentials. Files that are being replaced are
    /// rejected as `keyDoesNotMatch`; the next call finds them complete. Blocks.
    ///
    /// - Throws: `CredentialError`.
    public func reload() throws(CredentialError) {
        guard let files else { preconditionFailure("these credentials are not from files") }
        try replaceCredentials(with: try NodeCredentials(files))
    }

    /// Puts a certificate that the signer made, and its key, into the files, and takes them for the
    /// channels that are made from now on. A peer would accept them, or nothing is changed. Blocks.
    ///
    /// - Throws: `CredentialError`.
    package func install(
        _ certificate: [UInt8], key: SensitiveBytes
    ) throws(CredentialError) {
        guard let files else { preconditionFailure("these credentials are not from files") }
        guard let first = Certificate.list(pem: certificate)?.first else {
            throw .unreadableCertificate
        }
        // In our own form: text between the certificates does not get into the file.
        let new = NodeCredentials(
            certificate: first.pem(), key: key, authorities: try NodeCredentials.authorities(files))
        let context = try check(new)
        try new.writePair(to: files)
        self.context.withLock { $0 = context }
    }

    public func client(to name: String) -> sending any SecureChannel {
        TLSChannel(context.withLock { $0 }, dialled: name, now: wallTime())
    }

    /// An end that offers the post-quantum layer: the dialler's, or for nil the listener's.
    package func outer(to name: String?) -> sending any OuterChannel {
        TLSChannel(context.withLock { $0 }, dialled: name, now: wallTime(), offersInner: true)
    }

    public func server() -> sending any SecureChannel {
        TLSChannel(context.withLock { $0 }, dialled: nil, now: wallTime())
    }
}

public import Environment

/// The bounds and addresses of one HTTP listener.
public struct IngressOptions: Sendable {
    public var address: SocketAddress
    /// Nil for a listener without TLS.
    public var certificate: IngressCertificate?
    /// The longest body in bytes. The longest request that the API takes, with 50 metadata pairs of
    /// 540 characters, each percent-encoded, has about 80 per cent of it.
    public var bodyByteCountMax = 64 << 10
    /// The longest path with its query, in bytes: eight times the longest that the API documents.
    /// The page to which a processor sends a browser back has room for its result besides.
    public var targetByteCountMax = 8 << 10
    /// The longest header field, in bytes: an idempotency key has 255, an authorization about 50.
    /// The server library applies it to the path too, so that it is above the path's own bound.
    public var headerFieldByteCountMax = 10 << 10
    /// All header fields together, in bytes.
    public var headerListByteCountMax = 16 << 10
    public var headerFieldCountMax = 64
    /// Connections at a time. A further one evicts the oldest that has not authenticated, or waits
    /// in the system's queue. Each costs two descriptors' worth of memory and no thread.
    public var connectionCountMax = 4096
    /// Connections of one address without a whole head: more than a shop's pool opens at once.
    public var waitingCountMax = 1024
    /// How long the PROXY header, the handshake and the first head may take together, and a later
    /// head from its first byte.
    public var headTimeout = Duration.seconds(10)
    public var proxies = Proxies()
    /// How long a connection may stay silent: between two requests, and within one until the next
    /// part of it. Longer than the minute after which client libraries drop an idle connection, so
    /// that the client closes first and never writes into a closing connection.
    public var idleTimeout = Duration.seconds(75)
    /// How long the whole body may take to come.
    public var bodyTimeout = Duration.seconds(20)
    /// The same for a file: 5 MB at half a megabit a second.
    public var uploadTimeout = Duration.seconds(80)

    public init(address: SocketAddress) {
        self.address = address
    }

    /// A listener for a few people and their monitoring.
    public static func forOperators(_ address: SocketAddress) -> IngressOptions {
        var options = IngressOptions(address: address)
        options.connectionCountMax = 128
        options.waitingCountMax = 64
        return options
    }
}

/// Why a listener could not be had, in the words of the system.
public enum IngressError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Without TLS, other addresses than the loopback need an explicit setting.
    case addressNotLoopback(SocketAddress)
    case cannotListen(SocketAddress, reason: String)

    public var description: String {
        switch self {
        case .addressNotLoopback(let address):
            "\(address) is not a loopback address, and requests would cross the network in clear"
        case .cannotListen(let address, let reason):
            "cannot listen on \(address): \(reason)"
        }
    }
}

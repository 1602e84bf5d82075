import HummingbirdCore
import HummingbirdHTTP2
public import Logging
import NIOCore
import Primitives
public import ServiceLifecycle
import Telemetry

public import struct Environment.SocketAddress

/// The responder of a listener.
public enum IngressRole: Sendable {
    /// The merchants' API.
    case merchants(MerchantBackend)
    /// The operator's pages.
    case administration(AdminBackend)
    /// Their health and metrics alone, for the bearer of a token where there is one.
    case monitoring(AdminBackend, token: [UInt8]?)
    /// The operators' console.
    case site(LocalSite)
}

/// One listener over Hummingbird: HTTP/1.1, and HTTP/2 where there is TLS. A graceful shutdown
/// stops accepting, lets requests that have begun be answered, closes their connections and the
/// idle ones, and returns.
public struct IngressServer: Service {
    private let options: IngressOptions
    private let role: IngressRole
    private let logger: Logger
    private let onListening: @Sendable (SocketAddress) -> Void

    /// A listener that is not started yet.
    ///
    /// - Parameters:
    ///   - allowsInsecure: Whether it may listen elsewhere than on the loopback.
    ///   - logger: For failures of the listener itself; no request is ever logged.
    /// - onListening: Gets the bound address, with the port that the system chose.
    /// - Throws: `addressNotLoopback`.
    public init(
        options: IngressOptions, role: IngressRole, allowsInsecure: Bool = false, logger: Logger,
        onListening: @escaping @Sendable (SocketAddress) -> Void
    ) throws(IngressError) {
        guard allowsInsecure || options.address.isLoopback || options.certificate != nil else {
            throw .addressNotLoopback(options.address)
        }
        self.options = options
        self.role = role
        self.logger = logger
        self.onListening = onListening
    }

    /// Has half as many threads read connections as there are cores: the node's loop needs one, and
    /// fewer threads find more to do each time they wake. Once, before any network is used.
    public static func shareCores() {
        NIOSingletons.groupLoopCountSuggestion = max(1, System.coreCount / 2)
    }

    /// Listens until the task's graceful shutdown.
    ///
    /// - Throws: `IngressError.cannotListen`.
    public func run() async throws {
        switch role {
        case .merchants(let backend):
            let listener = ListenerConnections(options) { backend.drops.add(1, $0.rawValue) }
            let server = HTTPServerBuilder { [options] responder in
                GatedChannel(
                    inner: try MerchantChannel(
                        backend: backend, options: options, responder: responder),
                    listener: listener)
            }
            try await run(MerchantResponder(backend: backend), by: server)
        case .administration(let backend):
            try await run(AdminResponder(backend: backend), by: plainServer)
        case .monitoring(let backend, let token):
            try await run(
                MonitoringResponder(admin: AdminResponder(backend: backend), token: token),
                by: plainServer)
        case .site(let site):
            try await run(LocalSiteResponder(site: site), by: plainServer)
        }
    }

    /// The server library runs both versions of HTTP.
    private var plainServer: HTTPServerBuilder {
        let listener = ListenerConnections(options) { _ in }
        let configuration = HTTP1Channel.Configuration(
            additionalChannelHandlers: [ConnectionRulesInstaller()],
            idleTimeout: TimeAmount(options.idleTimeout),
            httpDecoderConfiguration: HTTP1Channel.Configuration.DecoderConfiguration(
                maxHeaderFieldSize: options.headerFieldByteCountMax,
                maxHeaderListSize: options.headerListByteCountMax,
                maxHeaderFieldCount: options.headerFieldCountMax))
        return HTTPServerBuilder { [options] responder in
            guard let certificate = options.certificate else {
                return GatedChannel(
                    inner: HTTP1Channel(responder: responder, configuration: configuration),
                    listener: listener)
            }
            let http2 = HTTP2ChannelConfiguration(
                idleTimeout: options.idleTimeout, streamConfiguration: configuration)
            return GatedChannel(
                inner: try HTTP2UpgradeChannel(
                    tlsConfiguration: certificate.configuration, configuration: http2,
                    responder: responder),
                listener: listener)
        }
    }

    private func run(_ responder: some Responder, by server: HTTPServerBuilder) async throws {
        let (address, onListening) = (options.address, onListening)
        let binding = ServerConfiguration(
            address: .hostname(address.host, port: Int(address.port)),
            availableConnectionsDelegate: .maximum(options.connectionCountMax, logger: quietLogger))
        do {
            try await server.serve(binding, logger: quietLogger) { bound in
                let port: UInt16? = bound.flatMap(UInt16.init(exactly:))
                onListening(SocketAddress(host: address.host, port: port ?? address.port))
            } respond: { request, channel in
                try await responder.respond(to: request, context: ConnectionContext(channel))
            }
        } catch let error as IOError {
            throw IngressError.cannotListen(address, reason: error.shortReason)
        }
    }

    /// The server library logs its own steps; the node logs its listeners itself.
    private var quietLogger: Logger {
        var logger = logger
        logger.logLevel = max(logger.logLevel, .error)
        return logger
    }
}

extension IOError {
    /// The system's words without the call.
    fileprivate var shortReason: String {
        switch errnoCode {
        case 98: "the address is in use"
        case 99: "this machine has no such address"
        case 13: "not permitted"
        default: "\(self)"
        }
    }
}

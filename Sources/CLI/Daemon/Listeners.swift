import CommandKit
import ConfigText
import Environment
import Ingress
import Logging
import ServiceLifecycle
import Settings
import Synchronization

/// The HTTP listeners of a member or an edge.
struct Listeners: Sendable {
    private let group: ServiceGroup
    private let logger: Logger

    /// How long requests under way may take to finish: longer than the longest deadline.
    private static let drainLimit = Duration.seconds(30)

    /// - Parameter linkCount: the connections that links over HTTPS may have.
    init(
        _ listen: ListenPart, _ part: MonitoringPart?, _ certificates: ListenerCertificates,
        backend: MerchantBackend, pages: AdminBackend, linkCount: Int,
        supervision: SupervisionOptions, logger: Logger
    ) throws(CommandFailure) {
        self.logger = logger
        let https = listen.https
        var names: Set = https == nil ? ["http", "admin"] : ["http", "https", "admin"]
        let monitoring = Self.monitoringListener(part, certificates)
        if monitoring != nil { names.insert("monitoring") }
        let addresses = BoundAddresses(names: names) { bound in
            for (name, address) in bound.sorted(by: { $0.key > $1.key }) {
                let hasTLS =
                    name == "https"
                    || name == "monitoring" && monitoring?.options.certificate != nil
                let scheme = hasTLS ? "https" : "http"
                logger.info(
                    "listening", metadata: ["for": "\(name)", "at": "\(scheme)://\(address)"])
            }
            supervision.tell(bound)
        }
        var options = IngressOptions(address: listen.http)
        options.proxies = Proxies(
            trusted: listen.trustedProxies, sendHeader: listen.usesProxyProtocol)
        let listenerCount = https == nil ? 1 : 2
        options.connectionCountMax =
            FileLimit.raise(
                for: listenerCount * options.connectionCountMax, linkCount: linkCount, logger)
            / listenerCount
        do throws(IngressError) {
            let merchants = try IngressServer(
                options: options, role: .merchants(backend),
                allowsInsecure: listen.allowsInsecure, logger: logger
            ) { addresses.add("http", $0) }
            let administration = try IngressServer(
                options: .forOperators(listen.admin),
                role: .administration(pages), logger: logger
            ) { addresses.add("admin", $0) }
            var services = [administration, merchants]
            if let https, let certificate = certificates.https {
                var secured = options
                secured.address = https.address
                secured.certificate = certificate
                services.append(
                    try IngressServer(
                        options: secured, role: .merchants(backend), logger: logger
                    ) { addresses.add("https", $0) })
            }
            if let (options, token) = monitoring {
                services.append(
                    try IngressServer(
                        options: options, role: .monitoring(pages, token: token),
                        allowsInsecure: true, logger: logger
                    ) { addresses.add("monitoring", $0) })
            }
            // Shut down from the last to the first.
            var configuration = ServiceGroupConfiguration(
                services: services, logger: Self.quiet(logger))
            configuration.maximumGracefulShutdownDuration = Self.drainLimit
            group = ServiceGroup(configuration: configuration)
        } catch {
            throw Self.failure(error)
        }
    }

    /// Listens until `shutDown`, or until a listener fails.
    func run() async -> ExitStatus {
        var status = ExitStatus.success
        do {
            try await group.run()
        } catch let error as IngressError {
            let failure = Self.failure(error)
            Console.complain("\(failure)")
            status = failure.status
        } catch let error as ServiceGroupError {
            // A shutdown that came before the start was through.
            logger.debug("\(error)")
        } catch {
            logger.error("listener ended", metadata: ["reason": "\(error)"])
            status = .failed
        }
        return status
    }

    /// Stops accepting; `run` returns once all requests in flight are answered.
    func shutDown() async {
        await group.triggerGracefulShutdown()
    }

    private static func monitoringListener(
        _ part: MonitoringPart?, _ certificates: ListenerCertificates
    ) -> (options: IngressOptions, token: [UInt8]?)? {
        guard let part else { return nil }
        var options = IngressOptions.forOperators(part.address)
        options.certificate = certificates.monitoring
        return (options, certificates.monitoringToken)
    }

    /// The lifecycle library logs each step; the important ones are logged here.
    private static func quiet(_ logger: Logger) -> Logger {
        var logger = logger
        logger.logLevel = .error
        return logger
    }

    private static func failure(_ error: IngressError) -> CommandFailure {
        switch error {
        case .addressNotLoopback:
            CommandFailure(
                .badConfiguration, "\(error)",
                remedy: "listen on 127.0.0.1, or set insecure_listen: true")
        case .cannotListen:
            CommandFailure(
                .unavailable, "\(error)",
                remedy: "name another address under listen, or stop the process that uses this one")
        }
    }
}

/// Gathers the addresses of listeners until it has all of them.
private final class BoundAddresses: Sendable {
    private let bound = Mutex<[String: SocketAddress]>([:])
    private let names: Set<String>
    private let onComplete: @Sendable ([String: SocketAddress]) -> Void

    init(names: Set<String>, onComplete: @escaping @Sendable ([String: SocketAddress]) -> Void) {
        self.names = names
        self.onComplete = onComplete
    }

    func add(_ name: String, _ address: SocketAddress) {
        let all = bound.withLock { bound in
            bound[name] = address
            return bound
        }
        if Set(all.keys) == names { onComplete(all) }
    }
}

import AdminPages
import CommandKit
import ConfigText
import Environment
import Ingress
import Links
import Logging
import MerchantAPI
import Node
import Primitives
import ServiceLifecycle
import Settings
import Synchronization
import Transport

/// A node that serves: its listeners in front of it, from the first address to the last answer.
final class NodeService: Sendable {
    private let process: NodeProcess
    private let group: ServiceGroup
    private let logger: Logger
    private let wasReady = Atomic(false)

    /// How long requests under way may take to finish: longer than the longest deadline.
    private static let drainLimit = Duration.seconds(30)

    init(
        _ process: NodeProcess, supervision: SupervisionOptions, logger: Logger
    ) throws(CommandFailure) {
        self.process = process
        self.logger = logger
        let https = process.file.https
        var names: Set = https == nil ? ["http", "admin"] : ["http", "https", "admin"]
        let monitoring = try Self.monitoringListener(process)
        if monitoring != nil { names.insert("monitoring") }
        try process.startExport()
        try PackFeed.startAll(process)
        process.firewallParts.followCrowdSec(
            for: process.node, on: process.loop, metrics: process.metrics)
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
        var options = IngressOptions(address: process.file.httpAddress)
        options.proxies = Proxies(
            trusted: process.file.trustedProxies, sendHeader: process.file.usesProxyProtocol)
        let listenerCount = https == nil ? 1 : 2
        let linkCount =
            process.file.configuration.links.count { $0.web != nil }
            * LinkOptions.webConnectionCountMax
        options.connectionCountMax =
            FileLimit.raise(
                for: listenerCount * options.connectionCountMax, linkCount: linkCount, logger)
            / listenerCount
        do throws(IngressError) {
            let backend = Self.merchantBackend(process)
            let merchants = try IngressServer(
                options: options, role: .merchants(backend),
                allowsInsecure: process.file.allowsInsecure, logger: logger
            ) { addresses.add("http", $0) }
            let pages = Self.adminBackend(process)
            let administration = try IngressServer(
                options: .forOperators(process.file.adminAddress),
                role: .administration(pages), logger: logger
            ) { addresses.add("admin", $0) }
            var services = [administration, merchants]
            if let https, let certificate = process.ingressCertificate {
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

    /// Serves until `shutDown`, or until a listener fails.
    func run() async -> ExitStatus {
        let starting = Task<ExitStatus, Never> { [process, logger, group] in
            do throws(CommandFailure) {
                try await process.start()
            } catch {
                Console.complain("\(error)")
                await group.triggerGracefulShutdown()
                return error.status
            }
            while !Task.isCancelled, !(await process.node.isReady()) {
                // Each look visits all shards while they elect.
                await process.node.pause(for: .milliseconds(10 + process.node.shardCount / 16))
            }
            if !Task.isCancelled {
                logger.info("ready")
                wasReady.store(true, ordering: .relaxed)
            }
            return .success
        }
        let watching = Task { [process] in
            await StatusLog.watch(process) { self.wasReady.load(ordering: .relaxed) }
        }
        // For as long as the loop runs.
        Task { [process] in await process.renewCertificates() }
        defer { watching.cancel() }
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
        starting.cancel()
        let started = await starting.value
        if status == .success { status = started }
        await process.stop()
        logger.info("ended")
        return status
    }

    /// Stops accepting; `run` returns once all requests in flight are answered.
    func shutDown() {
        Task { [group] in await group.triggerGracefulShutdown() }
    }

    private static func monitoringListener(
        _ process: NodeProcess
    ) throws(CommandFailure) -> (options: IngressOptions, token: [UInt8]?)? {
        guard let part = process.file.monitoring else { return nil }
        var options = IngressOptions.forOperators(part.address)
        options.certificate = process.monitoringCertificate
        return (options, try part.tokenFile.map(Files.token).map { Array($0.utf8) })
    }

    private static func merchantBackend(_ process: NodeProcess) -> MerchantBackend {
        MerchantBackend(
            service: process.node.service, console: process.console,
            now: { [loop = process.loop] in loop.now },
            metrics: process.metrics)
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
                remedy: "name another address under listen, or end the process that has this one")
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

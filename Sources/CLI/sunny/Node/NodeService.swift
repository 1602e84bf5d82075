import AdminPages
import CProcess
import Environment
import Ingress
import Logging
import MerchantAPI
import Node
import Primitives
import ServiceLifecycle
import Settings
import Synchronization
import Transport

/// A node that serves: its two listeners in front of it, from the first address to the last answer.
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
        let names: Set = https == nil ? ["http", "admin"] : ["http", "https", "admin"]
        let addresses = BoundAddresses(names: names) { bound in
            for (name, address) in bound.sorted(by: { $0.key > $1.key }) {
                let scheme = name == "https" ? "https" : "http"
                logger.info(
                    "listening", metadata: ["for": "\(name)", "at": "\(scheme)://\(address)"])
            }
            supervision.tell(bound)
        }
        // The libraries' buffers hold card numbers.
        IngressServer.onEachThread { sunny_wipe_freed_memory() }
        var options = IngressOptions(address: process.file.httpAddress)
        options.connectionCountMax = FileLimit.raise(for: options.connectionCountMax, logger)
        do throws(IngressError) {
            let endpoint = Self.merchantEndpoint(process)
            let merchants = try IngressServer(
                options: options, role: .merchants(endpoint),
                allowsInsecure: process.file.allowsInsecure, logger: logger
            ) { addresses.add("http", $0) }
            let administration = try IngressServer(
                options: .forOperators(process.file.adminAddress),
                role: .administration(Self.adminEndpoint(process)), logger: logger
            ) { addresses.add("admin", $0) }
            var services = [administration, merchants]
            if let https, let certificate = process.ingressCertificate {
                var secured = options
                secured.address = https.address
                secured.certificate = certificate
                services.append(
                    try IngressServer(
                        options: secured, role: .merchants(endpoint), logger: logger
                    ) { addresses.add("https", $0) })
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
                await process.node.pause(for: .milliseconds(10))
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

    private static func merchantEndpoint(_ process: NodeProcess) -> MerchantEndpoint {
        MerchantEndpoint(
            service: process.node.service, now: { [loop = process.loop] in loop.now },
            metrics: process.metrics)
    }

    private static func adminEndpoint(_ process: NodeProcess) -> AdminEndpoint {
        let file = process.file
        let desk = OperatorDesk(
            node: process.node,
            gate: OperatorGate(
                cluster: file.clusterName, node: file.configuration.name,
                authorities: file.operators.authorities, now: { CivilClock.now }),
            isRequired: file.operators.areRequired)
        return AdminEndpoint(
            metrics: process.metrics,
            supplement: { await NodeMetricsText.text(process.served) },
            lagNanoseconds: { [loop = process.loop] in loop.lagNanoseconds },
            unreadyReasons: { [node = process.node] in
                ReadinessText.lines(await node.unreadyReasons())
            },
            dumps: [
                "/admin/payments": { [node = process.node] in
                    guard let lines = await node.paymentLines({ JSON.line(PaymentRecord($0)) })
                    else { return nil }
                    return { await lines.next() }
                },
                "/admin/payouts": { [node = process.node] in
                    guard let lines = await node.payoutLines({ JSON.line(PayoutRecord($0)) }) else {
                        return nil
                    }
                    return { await lines.next() }
                },
            ],
            sections: [
                "cluster": .init(
                    page: { _ in Array((JSON.text(await ClusterPage(process.served)) + "\n").utf8)
                    },
                    change: { [node = process.node] request in
                        guard let change = ClusterChange(request.name, request.parameters) else {
                            return noSuchChange
                        }
                        return await desk.change(AdminChange(request), .open) {
                            let (status, text) = await change.perform(on: node)
                            return (status, text, nil)
                        }
                    }),
                "links": .init(
                    page: { [node = process.node] _ in
                        Array((JSON.text(await LinksPage(node)) + "\n").utf8)
                    },
                    change: { [node = process.node] request in
                        guard let change = LinkRequest(request.name, request.parameters) else {
                            return noSuchChange
                        }
                        return await desk.change(AdminChange(request), .open) {
                            let (status, text) = await change.perform(on: node)
                            return (status, text, nil)
                        }
                    }),
                "merchants": .init(
                    page: { [node = process.node] _ in
                        await MerchantsPage(node).map { Array((JSON.text($0) + "\n").utf8) }
                    },
                    change: { [node = process.node] request in
                        guard let change = MerchantChange(request.name, request.parameters) else {
                            return noSuchChange
                        }
                        return await desk.change(AdminChange(request), .named) {
                            await change.perform(on: node)
                        }
                    }),
                "vault": .init(
                    page: { [node = process.node] _ in
                        Array((JSON.text(VaultPage(await node.vaultStatus())) + "\n").utf8)
                    },
                    change: { [node = process.node] request in
                        guard let change = VaultChange(request.name, request.parameters) else {
                            return noSuchChange
                        }
                        return await desk.change(AdminChange(request), .named) {
                            let (status, text) = await change.perform(on: node)
                            return (status, text, nil)
                        }
                    }),
                "settlement": .init(
                    page: {
                        await SettlementPage(process.node, $0).map {
                            Array((JSON.text($0) + "\n").utf8)
                        }
                    },
                    change: { request in
                        await desk.change(AdminChange(request), .named) {
                            await SettlementChange.perform(
                                request.name, request.parameters, on: process.node)
                        }
                    }),
                "payout-plan": .init(page: {
                    await PayoutPlanPage(process.node, $0).map {
                        Array((JSON.text($0) + "\n").utf8)
                    }
                }),
                "payment": .init(page: { [node = process.node] parameters in
                    await PaymentStories(parameters, node).map {
                        Array((JSON.text($0) + "\n").utf8)
                    }
                }),
                "audit": .init(page: { _ in
                    await AuditPage(process.served).map { Array((JSON.text($0) + "\n").utf8) }
                }),
            ])
    }

    private static let noSuchChange = (400, "no such change, or a parameter is missing\n")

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

extension AdminChange {
    fileprivate init(_ request: AdminEndpoint.Section.Request) {
        self.init(
            target: request.target, name: request.name, parameters: request.parameters,
            certificate: request.header(OperatorProof.certificateHeader),
            signature: request.header(OperatorProof.signatureHeader))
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

import Admin
import CommandKit
import ConfigText
import Environment
import Ingress
import Links
import Logging
import MerchantAPI
import Node
import Primitives
import Settings
import Synchronization
import Transport

/// A node that serves: its listeners in front of it, from the first address to the last answer.
final class NodeService: RoleService {
    private let process: NodeProcess
    private let listeners: Listeners
    private let logger: Logger
    private let wasReady = Atomic(false)
    private let drain = RemovalDrain()

    /// The wait of a drained node for its removal, which takes a round trip and a sync.
    private static let removalWaitMax = Duration.seconds(10)
    /// The topology's leader delays a removal no longer.
    private static let archiveWaitMax = Duration.seconds(60)

    init(
        _ process: NodeProcess, supervision: SupervisionOptions, logger: Logger
    ) throws(CommandFailure) {
        self.process = process
        self.logger = logger
        process.startExport()
        PackFeed.startAll(process)
        process.files.firewallParts.followCrowdSec(
            for: process.node, on: process.loop, metrics: process.metrics)
        listeners = try Listeners(
            process.file.listen, process.file.monitoring, process.files.listenerCertificates,
            backend: Self.merchantBackend(process), pages: Self.operatorPort(process, drain),
            linkCount: process.file.configuration.links.count { $0.web != nil }
                * LinkOptions.webConnectionCountMax,
            supervision: supervision, logger: logger)
    }

    func run() async -> ExitStatus {
        await process.node.drainWhenRemoved { [self] in
            if drain.begin() { Task { await stopServing() } }
            return !drain.isOver
        }
        let starting = Task<ExitStatus, Never> { [process, logger, listeners] in
            do throws(CommandFailure) {
                try await process.start()
            } catch {
                Console.complain("\(error)")
                await listeners.shutDown()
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
        var status = await listeners.run()
        if drain.hasBegun {
            drain.end()
            await process.node.awaitFormerReplicas(for: Self.archiveWaitMax)
            // The removal ends the process.
            await process.node.pause(for: Self.removalWaitMax)
            process.halt.haltForGood(
                "\(process.file.configuration.name): it was removed from the cluster")
        }
        starting.cancel()
        let started = await starting.value
        if status == .success { status = started }
        await process.stop()
        logger.info("ended")
        return status
    }

    func shutDown() async { await listeners.shutDown() }

    /// Sends edges and balancers to other nodes, and then stops accepting.
    private func stopServing() async {
        logger.info("draining before the removal")
        let edges = Task { [node = process.node] in await node.edges.stop() }
        await process.node.pause(for: drain.notice)
        await edges.value
        await listeners.shutDown()
    }

    func reload() {
        process.reloadCertificate()
        process.files.firewallParts.reload()
    }

    private static func operatorPort(_ process: NodeProcess, _ drain: RemovalDrain) -> AdminBackend
    {
        let (node, loop) = (process.node, process.loop)
        let chain = AdminChain(
            process.adminHost, now: { CivilClock.now }, onSigned: { process.certificates.note($0) })
        return AdminBackend(
            metrics: process.metrics, supplement: { await process.presentMetrics() },
            lagNanoseconds: { loop.lagNanoseconds },
            unreadyReasons: {
                ReadinessText.lines(await node.lastingUnreadyReasons()) + drain.faults
            },
            ownFaults: {
                drain.noteProbe()
                return ReadinessText.lines(await node.ownFaults()) + drain.faults
            }, endpoints: chain.endpoints)
    }

    private static func merchantBackend(_ process: NodeProcess) -> MerchantBackend {
        MerchantBackend(
            .member(process.node.service, process.console),
            now: { [loop = process.loop] in loop.now },
            metrics: process.metrics)
    }
}

import CommandKit
import ConfigText
import Edge
import Environment
import Glibc
import Ingress
import Logging
import NodeTLS
import PostQuantum
import Primitives
import Renewal
import Settings
import Synchronization
import Telemetry
import Transport

/// An edge on this machine: one loop and the listeners. It writes no file.
final class EdgeProcess: RoleService {
    private let credentials: CredentialFiles
    private let channels: TLSChannels
    private let certificates: ListenerCertificates
    private let service: EdgeService
    private let listeners: Listeners
    private let logger: Logger

    init(_ file: EdgeFile, supervision: SupervisionOptions, logger: Logger) throws(CommandFailure) {
        self.logger = logger
        credentials = file.credentials.files
        channels = try NodeCertificate.channels(of: file) { CivilClock.now }
        certificates = try ListenerCertificates(file.listen, file.monitoring)
        let (loop, metrics, log) = (try Self.startLoop(), MetricRegistry(), MemberLog(logger))
        let environment = EdgeEnvironment(
            loop: loop, network: UVNetwork(loop: loop),
            channels: PostQuantumChannels(channels) { loop.now }, random: SystemRandom(),
            onChange: { log.tell($0, $1) })
        service = EdgeService(
            seeds: file.members, instance: Self.instance, release: VersionReport().version,
            trustedProxies: file.listen.trustedProxies, in: environment, metrics: metrics)
        let started = CivilClock.now
        let pages = AdminBackend(
            metrics: metrics,
            supplement: { [service, channels, certificates] in
                var lives = certificates.lives
                lives["node"] = channels.life
                lives["authority"] = channels.authorityLife
                return await Self.presentMetrics(service)
                    + ProcessMetrics.text(started: started, certificates: lives)
            }, lagNanoseconds: { loop.lagNanoseconds },
            unreadyReasons: { [service] in await service.status.faults })
        listeners = try Listeners(
            file.listen, file.monitoring, certificates,
            backend: MerchantBackend(.edge(service), now: { loop.now }, metrics: metrics),
            pages: pages, linkCount: 0, supervision: supervision, logger: logger)
    }

    func run() async -> ExitStatus {
        await service.start()
        let status = await listeners.run()
        logger.info("ended")
        return status
    }

    func shutDown() async { await listeners.shutDown() }

    func reload() {
        certificates.reload(logger)
        let serial = channels.life.serial
        channels.reload(credentials, logger)
        if channels.life.serial != serial { Task { await service.reconnect() } }
    }

    private static func startLoop() throws(CommandFailure) -> UVLoop {
        do {
            let loop = try UVLoop(name: "edge")
            try loop.start()
            return loop
        } catch {
            throw CommandFailure(
                .unavailable, "a thread cannot be started: \(error)",
                remedy: "check the limits of this process (ulimit -a)")
        }
    }

    /// The machine or pod, and the process.
    private static var instance: String {
        let host = (Files.read("/proc/sys/kernel/hostname") ?? []).prefix {
            Base62.value(of: $0) != nil || $0 == UInt8(ascii: "-")
        }
        return "\(String(decoding: host.suffix(55), as: UTF8.self)).\(getpid())"
    }

    private static func presentMetrics(_ service: EdgeService) async -> String {
        let (found, status) = (MetricRegistry(), await service.status)
        found.report(
            "sunny_edge_members", "Members that are connected or missing.", by: "state",
            ["connected": status.connected.count, "missing": status.missingCount])
        found.report(
            "sunny_edge_requests_in_flight", "Requests that wait for a member.",
            await service.requestsInFlight)
        return found.exposition()
    }
}

/// Logs the changes of an edge's connections, and "ready" at the first.
private final class MemberLog: Sendable {
    private let logger: Logger
    private let wasReady = Atomic(false)

    init(_ logger: Logger) { self.logger = logger }

    func tell(_ member: String, _ failure: MemberFailure?) {
        guard let failure else {
            logger.info("member connected", metadata: ["member": "\(member)"])
            if !wasReady.exchange(true, ordering: .relaxed) { logger.info("ready") }
            return
        }
        logger.log(
            level: [.unneeded, .renewed].contains(failure) ? .info : .warning,
            "member not connected", metadata: ["member": "\(member)", "reason": "\(failure)"])
    }
}

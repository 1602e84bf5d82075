import Admin
import Cluster
import ConfigText
import Environment
import Logging
import Node
import NodeTLS
import Primitives
import Settings
import Synchronization
import Telemetry
import Transport

// How a node's process reaches its peers.

/// Logs why connections are not there, each peer's once in a while.
final class ConnectionFailureLog: Sendable {
    private let logger: Logger
    private let throttle = Mutex(LogThrottle<MemberID?>(interval: .seconds(10)))

    init(_ logger: Logger) {
        self.logger = logger
    }

    /// A stream did not become a link, or a link ended.
    func tell(
        _ member: ClusterMember?, _ failure: PeerConnections.Failure, at now: MonotonicInstant
    ) {
        guard let heldBack = throttle.withLock({ $0.admit(member?.id, at: now) }) else { return }
        logger.warning(
            "peer connection failed",
            metadata: [
                "peer": "\(member?.name ?? "unknown")", "reason": "\(failure)",
                "not_logged": "\(heldBack)",
            ])
    }
}

extension NodeProcess {
    /// Makes the connections of a node of a cluster; they do not listen yet.
    static func makeConnections(
        _ seat: Seat, _ plan: ClusterPlan, _ channels: (any SecureChannels)?, loop: any NodeLoop,
        network: any Network,
        random: any RandomSource, logger: Logger
    ) -> PeerConnections? {
        guard let channels else { return nil }
        let failures = ConnectionFailureLog(logger)
        return PeerConnections(
            members: ClusterMembers(seat), configured: plan.otherAddresses, loop: loop,
            network: network, channels: channels, random: random
        ) { member, failure in
            failures.tell(member, failure, at: loop.now)
        }
    }

    /// Listens for peers, and takes part.
    func start() async throws(CommandFailure) {
        if let connections {
            let address = file.peerListener ?? file.plan.own.address
            let problem = await withCheckedContinuation { continuation in
                loop.post { continuation.resume(returning: Self.listen(connections, on: address)) }
            }
            if let problem {
                throw CommandFailure(
                    .unavailable, "peers cannot reach this node: \(problem)", at: "\(address)",
                    remedy:
                        "stop the process that uses this address, or change it in cluster.nodes "
                        + "on every node")
            }
            logger.info("listening", metadata: ["for": "peers", "at": "\(address)"])
        }
        await node.pages.use { await AdminRoutes.answerPeer($0, adminHost) }
        await node.start()
        // For as long as the loop runs.
        Task { await StandingWarnings.repeatedly(self) }
        Task { await files.hostLinks.watch(self) }
    }

    private static func listen(
        _ connections: PeerConnections, on address: SocketAddress
    ) -> NetworkError? {
        do throws(NetworkError) {
            try connections.listen(on: address)
            return nil
        } catch {
            return error
        }
    }

    /// Reads the certificates anew, for the connections that are made from now on. On a mistake the
    /// old ones stay in use.
    func reloadCertificate() {
        files.hostLinks.reload()
        files.listenerCertificates.reload(logger)
        guard let channels, let credentials = file.credentials?.files else {
            if files.hostLinks.lives.isEmpty { logger.info("no certificate to reload") }
            return
        }
        channels.reload(credentials, logger)
    }
}

extension TLSChannels {
    func reload(_ files: CredentialFiles, _ logger: Logger) {
        do throws(CredentialError) {
            try reload()
            logger.info(
                "certificate reloaded",
                metadata: ["valid_until": "\(CivilText.text(validUntil))"])
        } catch {
            let (what, remedy) = NodeCertificate.explain(error, files, isOfEdge: identity.isEdge)
            logger.error(
                "new certificate rejected; the old one stays in use",
                metadata: ["reason": "\(what)", "remedy": "\(remedy)"])
        }
    }
}

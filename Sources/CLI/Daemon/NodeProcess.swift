import Admin
import Cluster
import CommandKit
import ConfigText
import Environment
import Gateway
import Inspection
import Journal
import Logging
import MerchantAPI
import MerchantConsole
import Node
import NodeTLS
import OpenPGP
import PayerPages
import PostQuantum
import SMTP
import Settings
import StateStore
import Telemetry
import Tokens
import Transport
import Vault
import WebWire
import Webhooks

/// A node on this machine: its loop, its threads, its files, and the lock on its folder.
struct NodeProcess: Sendable {
    let file: NodeFile
    let loop: UVLoop
    let node: Node
    let console: ConsoleService
    /// Nil without a lake.
    let lake: (any QueryEngine)?
    let metrics: MetricRegistry
    /// Nil while traces are off.
    let tracer: Tracer?
    let logger: Logger
    let started = CivilClock.now
    let files: StartFiles
    /// Nil without a relay.
    let mail: SMTPSender?
    let halt: ProcessHalt
    /// Nil for a node that is alone, as `connections`.
    var channels: TLSChannels? { files.channels }
    let connections: PeerConnections?
    /// For keys and certificates; nil without a signer.
    let certificateWorker: WorkerThread?
    let certificates: CertificateWatch
    /// For looks at files and disks. It is not joined at the end: a mount may hang.
    let probeWorker: WorkerThread
    /// Nil without a destination.
    let archiveProbe: ArchiveProbe?
    /// Read once, as only the end of a process adds a report.
    let trapTexts: String
    let assessments = AssessmentCache()
    /// The subject of the admin pages.
    var served: ServedNode {
        ServedNode(
            node: node, clusterName: file.clusterName, name: file.configuration.name,
            region: file.configuration.region, channels: channels, connections: connections,
            loopLagNanoseconds: { [loop] in loop.lagNanoseconds })
    }
    private let workers: [WorkerThread]
    private let store: StateStore
    private let lock: FileLock

    /// Opens everything and recovers the node's state. Takes as long as the journal is to be read,
    /// and for a node that joins a cluster until that answers.
    ///
    /// - Parameter signals: checked while the cluster does not answer.
    init(
        _ file: NodeFile, firstTestLead: Int64, signals: Signals, halt: ProcessHalt, logger: Logger
    ) throws(CommandFailure) {
        (self.file, self.logger, self.halt) = (file, logger, halt)
        let files = try StartFiles(file, logger: logger)
        self.files = files
        certificates = CertificateWatch(
            file, files.channels, files.hostLinks, files.listenerCertificates)
        let folder = file.configuration.dataDirectory
        try Files.makeFolder(folder)
        lock = try Self.takeLock(of: folder)
        let vault = try VaultFiles.open(file)
        ThisProcess.allowPacedWrites()
        store = try Self.openStore(folder)
        metrics = MetricRegistry()
        tracer = file.traces.map { Tracer($0.sampling, seed: SystemRandom().next()) }
        let objects = try file.openArchive(vault, metrics: metrics, logger: logger)
        // They are not joined at the end: a bucket may hang, and an object is whole or absent.
        let archivists: [WorkerThread]
        var configuration: NodeConfiguration
        do {
            let loop = try UVLoop(name: "node")
            try loop.start()
            self.loop = loop
            // The journal has everything that the state's writer writes: commits do not wait for
            // it, and the installation of a snapshot, or the end, can.
            workers = try [
                "journal", "state writer", "state reader", "vault", "snapshots", "folders",
                "passwords", "inspection", "card files",
            ].map {
                try WorkerThread(
                    name: $0, loop: loop,
                    yields: ["state writer", "snapshots", "card files"].contains($0))
            }
            workers[1].submit({ ThisProcess.paceWritesOfThisThread() }, then: { _ in })
            archivists = try (objects == nil ? [] : ["archive", "backup", "keyring"]).map {
                try WorkerThread(name: $0, loop: loop, yields: $0 == "backup")
            }
            TrapReporter.addSignalStacks(to: workers + archivists)
            mail = try files.relay?.sender(on: loop, logger: logger)
            probeWorker = try WorkerThread(name: "probes", loop: loop)
            configuration = try files.hostLinks.configuration(on: loop)
            configuration.gateway.firstTestLead = firstTestLead
            certificateWorker =
                file.credentials?.signer == nil
                ? nil : try WorkerThread(name: "certificates", loop: loop)
        } catch {
            throw CommandFailure(
                .unavailable, "a thread cannot be started: \(error)",
                remedy: "check the limits of this process (ulimit -a)")
        }
        let network = UVNetwork(loop: loop)
        let peerChannels = files.channels.map { [loop] in PostQuantumChannels($0) { loop.now } }
        let seat = try NodeJoining(
            file: file, loop: loop, network: network, channels: peerChannels, logger: logger
        ).seat(signals)
        connections = Self.makeConnections(
            seat, file.plan, peerChannels, loop: loop, network: network, random: SystemRandom(),
            logger: logger)
        trapTexts = TrapTexts.read(in: folder)
        let notices = NoticeLog(logger, loop: loop)
        lake = try LakeEngine(file, loop: loop, metrics: metrics, logger: logger)
        var environment = NodeEnvironment(
            loop: loop, network: network, connections: connections, fileSystem: PosixFileSystem(),
            journalWorker: workers[0], writeWorker: workers[1], readWorker: workers[2],
            snapshotWorker: workers[4], random: SystemRandom(), vault: vault,
            vaultWorker: workers[3], sealer: vault.keys, store: store, halt: halt,
            webhooks: files.webhooks,
            exchange: ExchangeParts(files: PosixExchange(), worker: workers[5], loop: loop),
            onNotice: { notices.tell($0) })
        environment.archive = objects.map { ($0, archivists[0], archivists[1]) }
        environment.keyringCopies = try file.keyringCopies(objects, vault, on: archivists)
        archiveProbe = ArchiveProbe(environment, of: file, workers: archivists)
        (environment.tracer, environment.mail, environment.mailProbe) = (tracer, mail, mail?.probe)
        environment.pdfs = try PDFEngine(file.pdf, loop: loop, metrics: metrics, logger: logger)
        if let proxy = files.proxy {
            environment.linkNetwork = ProxiedNetwork(network, through: proxy, loop: loop)
        }
        environment.signatures = JWTSignatures()
        environment.fileCipher = (ProcessCipher(), workers[8])
        environment.atlas = files.firewallParts.atlas
        environment.inspector = files.firewallParts.inspector(
            on: loop, worker: workers[7], metrics: metrics)
        do throws(NodeStartError) {
            node = try Node(configuration, seat, in: environment, metrics: metrics)
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: folder,
                remedy: "the folder is left as it was; keep a copy of it before anything else")
        }
        let ledger = JurisdictionLedger(node)
        console = ConsoleService(
            api: node.service, peers: node.pages, worker: workers[6], web: files.webhooks,
            passkeyDomain: file.passkeyDomain, lake: lake,
            printer: Self.printer(node.service.pdfs), statutes: { await ledger.statutes() },
            revokedOperators: { [node] freshness in
                if freshness == .local { return await node.revokedOperators }
                return await node.latestRevokedOperators()
            })
    }

    private static func printer(_ pdfs: (any PDFRenderer)?) -> DocumentPrinter {
        { invoice, note, account, format in
            await PrintedDocument(invoice, note: note, fallback: account).response(format, by: pdfs)
        }
    }

    private static func takeLock(of folder: String) throws(CommandFailure) -> FileLock {
        guard let lock = try FileLock(folder + "/lock") else {
            throw CommandFailure(
                .tryAgain, "another process is using this folder", at: folder,
                remedy: "stop that process first, or give this node a folder of its own")
        }
        return lock
    }

    private static func openStore(_ folder: String) throws(CommandFailure) -> StateStore {
        do throws(StateStoreError) {
            return try StateStore.open(path: folder + "/state.sqlite")
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: folder,
                remedy: "the folder is left as it was; keep a copy of it before anything else")
        }
    }

    /// Writes the state back and ends the threads.
    func stop() async {
        await node.stop()
        // The loop ends last: it carries the completions of the others.
        for worker in workers { worker.stop() }
        certificateWorker?.stop()
        loop.stop()
        try? store.close()
    }
}

import CommandKit
import ConfigText
import Environment
import Glibc
import NIOSSL
import NodeTLS

/// One run of `sunny bench payments`: the servers that its parts share, and the report that they
/// fill. It blocks, and stays on one thread.
final class PaymentsBench {
    typealias Figure = BenchReport.Figure

    /// A cluster with the merchant whose load it gets.
    struct Gateway {
        let cluster: SunnyCluster
        let merchant: SunnyCluster.Merchant
    }

    /// A server and the load for it.
    struct Subject {
        let name: String
        let pids: () -> [pid_t]
        var traffic: LoadTraffic
        /// Waits for work that belongs to a load and outlasts its answers.
        var finish: ((inout LoadResult) -> Void)?
    }

    /// One load, and the processor seconds of each of the subject's processes and of ours.
    struct Turn {
        let result: LoadResult
        let seconds: [Double]
        let generatorSeconds: Double
    }

    let options: PaymentsBenchCommand
    let cleanup: BenchCleanup
    let folder: String
    var report: BenchReport
    /// How many files this process may open.
    let fileLimit: Int
    /// The certificate of etcd and the echo; nil without TLS.
    let server: CredentialFiles?
    private var gateways: [Int: Gateway] = [:]
    private var etcd: EtcdCluster?
    private var isEtcdTried: Bool = false
    private var clusterCount: Int = 0
    private var part: String = ""

    var connectionCount: Int { options.connections.values.max() ?? 1 }

    init(_ options: PaymentsBenchCommand, _ cleanup: BenchCleanup) throws {
        self.options = options
        self.cleanup = cleanup
        let folder: String = try cleanup.uninterrupted {
            try Self.makeFolder(in: options.place.dir, cleanup)
        }
        self.folder = folder
        fileLimit = Int(ThisProcess.raiseFileLimit(to: UInt(Self.idleConnectionCount + 4096)).now)
        server = options.tls ? try Self.makeCertificate(in: folder + "/server") : nil
        report = BenchReport(
            setup: BenchReport.Setup(
                cores: sysconf(Int32(_SC_NPROCESSORS_ONLN)), rounds: options.rounds,
                seconds: options.seconds, tls: options.tls,
                vault: options.softwareVault || !DemoVault.isInstalled ? "software" : "SoftHSM2",
                binary: Files.absolute(options.binary ?? Program.sunny)))
    }

    func run() -> BenchReport {
        #if DEBUG
        report.notes.append("This is a debug build: its generator and its echo are slow.")
        #endif
        for part in options.parts {
            self.part = part.rawValue
            stopServers(unusedBy: part)
            do {
                // A part that a signal's clean-up has cut short must touch no more files.
                defer { cleanup.uninterrupted {} }
                switch part {
                case .peak: try measurePeak()
                case .ramp: try measureRamp()
                case .mix: try measureMix()
                case .reads: try measureReads()
                case .live: try measureLivePath()
                case .bounds: try measureBounds()
                case .follower: try measureStalledFollower()
                case .acquirer: try measureDeadAcquirer()
                case .badInput: try measureBadInput()
                case .overload: try measureOverload()
                case .memory: try measureMemory()
                case .shards: try measureIdleShards()
                case .https: try measureProcessor()
                case .inFlight: try measureInFlight()
                }
            } catch {
                tell("failed: \(error)")
                report.failedParts.append(part.rawValue)
                report.notes.append("The part \(part.rawValue) failed: \(Self.text(of: error))")
                gateways = [:]
            }
        }
        return report
    }

    func tell(_ line: String) { Console.complain("\(part): \(line)") }

    static func text(of error: any Error) -> String {
        (error as? CommandFailure).map { "\($0.what); \($0.remedy)." } ?? "\(error)"
    }

    /// A new folder, so that nothing of an earlier run is measured; one in `--dir` is kept.
    private static func makeFolder(in dir: String?, _ cleanup: BenchCleanup) throws -> String {
        let parent: String = dir ?? environmentValue("TMPDIR") ?? "/tmp"
        if !Files.exists(parent) {
            try Files.makeFolder(parent)
            chmod(parent, 0o711)
        }
        var template: [CChar] = Array("\(Files.absolute(parent))/sunny-bench-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw CommandFailure(
                .unavailable, "cannot create a folder", at: parent,
                remedy: "name another: --dir DIR"
            )
        }
        let path: String = String(decoding: template.dropLast().map(byte), as: UTF8.self)
        // PostgreSQL may run as another user. The folders below are closed.
        chmod(path, 0o711)
        if dir == nil { cleanup.add { Files.remove(path) } }
        return path
    }

    private static func byte(_ character: CChar) -> UInt8 { UInt8(truncatingIfNeeded: character) }

    private static func makeCertificate(in folder: String) throws -> CredentialFiles {
        let files: CredentialFiles = CredentialFiles(folder: folder)
        try Files.makeFolder(folder)
        try ClusterAuthority.make(cluster: "bench", now: CivilClock.now).issueServer(
            hostNames: ["localhost"], addresses: ["127.0.0.1"],
            validity: ClusterAuthority.nodeValidity, now: CivilClock.now
        ).write(to: files)
        return files
    }

    // MARK: Servers

    /// Idle servers would take processor time from the measured ones.
    private func stopServers(unusedBy part: PaymentsBenchCommand.Part) {
        if ![.peak, .ramp].contains(part) { etcd.take()?.stop() }
        if ![.peak, .ramp, .mix].contains(part) { gateways = gateways.filter { $0.key == 3 } }
        if [.overload, .memory, .shards, .https, .inFlight].contains(part) { gateways = [:] }
    }

    func startCluster(
        nodeCount: Int, shardCount: Int? = nil, processor: DemoProcessor? = nil,
        isLive: Bool = false
    ) throws -> SunnyCluster {
        tell("starting \(Self.nodes(nodeCount))" + (shardCount.map { " with \($0) shards" } ?? ""))
        clusterCount += 1
        return try SunnyCluster(
            options.binary.map(Files.absolute) ?? Program.sunny, nodeCount: nodeCount,
            shardCount: shardCount, processor: processor, isLive: isLive,
            usesHsm: report.setup.vault != "software", in: "\(folder)/cluster-\(clusterCount)",
            keepsFiles: options.place.dir != nil, cleanup)
    }

    /// The shared cluster of this size, warm.
    func gateway(nodeCount: Int = 3) throws -> Gateway {
        if let gateway = gateways[nodeCount] { return gateway }
        let cluster: SunnyCluster = try startCluster(nodeCount: nodeCount)
        let gateway: Gateway = Gateway(cluster: cluster, merchant: try cluster.makeMerchant())
        try warm(try subject(gateway))
        gateways[nodeCount] = gateway
        return gateway
    }

    static func nodes(_ count: Int) -> String { count == 1 ? "1 node" : "\(count) nodes" }

    /// - Parameter nodes: those that take the connections; nil for all.
    func subject(
        _ gateway: Gateway, _ mix: PaymentMix = .only(.pay), at nodes: [Int]? = nil
    ) throws -> Subject {
        let cluster: SunnyCluster = gateway.cluster
        return Subject(
            name: Self.nodes(cluster.nodes.count), pids: { cluster.pids },
            traffic: LoadTraffic(
                addresses: (nodes ?? Array(cluster.nodes)).map {
                    cluster.address(of: $0, isTLS: options.tls)
                }, connectionCount: connectionCount,
                tls: try tls(trusting: cluster.folder.authorityCertificate),
                makeClient: gateway.merchant.shop.clients(mix)))
    }

    /// Puts through etcd's JSON gateway and by gRPC; nil, with a note, where there is no etcd.
    func etcdSubjects() throws -> (gateway: Subject, grpc: Subject)? {
        let isFirst: Bool = !isEtcdTried
        isEtcdTried = true
        if isFirst { startEtcd() }
        guard let etcd else { return nil }
        let isTLS: Bool = options.tls
        func subject(
            _ name: String, _ offered: String, _ makeClient: @escaping () -> any LoadClient
        ) throws -> Subject {
            let subject: Subject = Subject(
                name: name, pids: { etcd.processes.map(\.pid) },
                traffic: LoadTraffic(
                    addresses: isTLS ? etcd.secureAddresses : etcd.addresses,
                    connectionCount: connectionCount,
                    tls: try tls(trusting: server?.authorities, offering: offered),
                    makeClient: makeClient))
            if isFirst { try warm(subject) }
            return subject
        }
        return (
            try subject("etcd, JSON", "http/1.1", EtcdCluster.gatewayClient),
            try subject("etcd, gRPC", "h2") { EtcdCluster.grpcClient(isTLS: isTLS) }
        )
    }

    private func startEtcd() {
        guard let program = EtcdCluster.program else {
            return report.notes.append("etcd is left out: apt install etcd-server")
        }
        tell("starting etcd")
        do {
            etcd = try EtcdCluster(program, in: folder + "/etcd", server: server, cleanup)
            report.setup.etcd = try etcd?.waitForLeader().version
        } catch {
            etcd.take()?.stop()
            report.notes.append("etcd is left out: \(Self.text(of: error))")
        }
    }

    /// Nil in a run without TLS.
    func tls(trusting file: String?, offering name: String = "http/1.1") throws -> NIOSSLContext? {
        guard options.tls, let file else { return nil }
        return try Self.tlsContext(trusting: file, offering: name)
    }

    static func tlsContext(trusting file: String, offering name: String) throws -> NIOSSLContext {
        var configuration: TLSConfiguration = .makeClientConfiguration()
        configuration.trustRoots = .file(file)
        configuration.applicationProtocols = [name]
        return try NIOSSLContext(configuration: configuration)
    }

    // MARK: Loads

    /// A short closed loop that fills caches, and returns about the peak rate.
    @discardableResult
    func warm(_ subject: Subject) throws -> Double {
        var result: LoadResult = LoadGenerator.run(
            subject.traffic, for: .seconds(min(1, options.seconds)))
        subject.finish?(&result)
        guard result.doneCount > 0 else {
            throw CommandFailure(
                .unavailable,
                "no request to \(subject.name) got the expected answer"
                    + (result.firstFailure.map { " (\($0))" } ?? ""),
                remedy: "run with --dir, which keeps the logs")
        }
        ProcessUse(subject.pids()).waitUntilQuiet()
        return result.perSecond
    }

    /// Loads the subject for one round, with `others` beside its own traffic.
    func turn(_ subject: Subject, _ label: String, beside others: [LoadTraffic] = []) -> Turn {
        let use: ProcessUse = ProcessUse(subject.pids())
        let (before, ownBefore): ([Double], Double) = (use.seconds, ProcessUse.seconds(of: 0))
        var result: LoadResult = LoadGenerator.run(
            [subject.traffic] + others, for: .seconds(options.seconds))[0]
        subject.finish?(&result)
        let own: Double = ProcessUse.seconds(of: 0) - ownBefore
        use.waitUntilQuiet()
        tell(
            "\(subject.name), \(label): \(BenchText.format(result.perSecond))/s, "
                + "p50 \(BenchReport.number(result.milliseconds(at: 50))) ms, "
                + "p99 \(BenchReport.number(result.milliseconds(at: 99))) ms"
                + (result.failureCount > 0 ? ", \(result.failureCount) failed" : ""))
        if let failure = result.firstFailure { tell("the first failure: \(failure)") }
        return Turn(
            result: result, seconds: zip(use.seconds, before).map { $0 - $1 },
            generatorSeconds: own)
    }

    /// The label of each round.
    var rounds: [String] { (1...options.rounds).map { "round \($0) of \(options.rounds)" } }
}

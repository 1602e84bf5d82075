import Admin
import CommandKit
import ConfigText
import Environment
import Glibc
import Payments
import Primitives
import Synchronization

/// Nodes in one region and two acquirers, configured as a demo's.
final class SunnyCluster {
    struct Merchant {
        let id: MerchantID
        let shop: BenchShop
    }

    /// The processes, by id. They are killed: their data is not needed again.
    private final class Running: Sendable {
        let processes: Mutex<[String: DemoProcess]> = Mutex([:])

        func kill(_ id: String) {
            processes.withLock { processes in
                guard let process = processes.removeValue(forKey: id) else { return }
                process.signal(SIGKILL)
                _ = process.waitForEnd(seconds: 10)
            }
        }

        func killAll() {
            for id in processes.withLock({ Array($0.keys) }) { kill(id) }
        }
    }

    let folder: DemoFolder
    private let program: String
    private let keepsFiles: Bool
    private let cleanup: BenchCleanup
    private var launcher: DemoLauncher
    private var settings: DemoSettings
    private let running: Running = Running()
    /// The processes end by themselves when it is released, also if this one is killed.
    private let lock: FileLock?

    /// Above any rate of a bench, so that the limit of a key rejects nothing.
    private static let keyRequestMax: Int = 1_000_000

    /// Starts everything, and returns when payments are taken.
    ///
    /// - Parameters:
    ///   - processor: takes the place of both acquirers.
    ///   - isLive: whether the links and the merchants' keys are in live mode.
    init(
        _ program: String, nodeCount: Int, shardCount: Int?, processor: DemoProcessor?,
        isLive: Bool = false, mailRelay: String? = nil, usesHsm: Bool, in path: String,
        keepsFiles: Bool,
        _ cleanup: BenchCleanup
    ) throws {
        let folder: DemoFolder = DemoFolder(path: path)
        self.folder = folder
        self.program = program
        self.keepsFiles = keepsFiles
        self.cleanup = cleanup
        launcher = DemoLauncher(folder: folder, isSupervised: true, shardCount: shardCount)
        settings = try DemoSettings.make(
            nodeCount: nodeCount, regionCount: 1, acquirerCount: processor == nil ? 2 : 1,
            isTemporary: true)
        settings.acquirers[0].processor = processor
        // Certificates outlast a run.
        settings.signer = nil
        settings.usesHsm = usesHsm
        settings.isLive = isLive
        let nodeIDs: [String] = settings.nodes.map(\.id)
        lock = try cleanup.uninterrupted {
            try Files.makeFolder(folder.logs)
            for id in nodeIDs { try ClusterFiles.allowFirstStart(in: "\(path)/\(id)") }
            return try FileLock(folder.supervisorLock)
        }
        cleanup.add { [running] in running.killAll() }
        for id in ids { launcher.programs[id] = program }
        // A port that the system chose may be a connection's by a restart.
        for index in settings.acquirers.indices {
            settings.acquirers[index].port = try LocalSocket.freePort()
            settings.acquirers[index].controlPort = try LocalSocket.freePort()
            try startAcquirer(index)
        }
        for index in settings.nodes.indices {
            settings.nodes[index].httpPort = try LocalSocket.freePort()
            settings.nodes[index].httpsPort = try LocalSocket.freePort()
            settings.nodes[index].adminPort = try LocalSocket.freePort()
        }
        try settings.setMailRelay(mailRelay)
        let started: [DemoLauncher.StartedNode] = try nodes.map(startNode)
        try launcher.connectProcessors(settings)
        try launcher.waitUntilReady(started)
        // A payment's cost depends on the version. Another build may never reach our newest.
        launcher.waitForNewestVersion(started, isNew: false)
        try waitForLinks()
    }

    deinit {
        running.killAll()
        if !keepsFiles { Files.remove(folder.path) }
    }

    /// Refuses a `--binary` that is another program.
    static func check(binary: String?) throws(CommandFailure) {
        if let binary, ChildProcess.run(binary, ["version"])?.output.hasPrefix("sunny ") != true {
            throw CommandFailure(
                .usage, "this is no build of sunny", at: binary,
                remedy: "name a sunny executable, or omit the option")
        }
    }

    // MARK: Processes

    var nodes: Range<Int> { settings.nodes.indices }
    var acquirerIDs: [String] { settings.acquirers.map(\.id) }
    /// Nodes first.
    var ids: [String] { settings.nodes.map(\.id) + acquirerIDs }
    /// Of those that run, in the order of `ids`.
    var pids: [pid_t] { running.processes.withLock { all in ids.compactMap { all[$0]?.pid } } }

    private func note(_ id: String, _ pid: pid_t, mark: String) {
        running.processes.withLock { $0[id] = DemoProcess(id: id, pid: pid, mark: mark) }
    }

    func startAcquirer(_ index: Int) throws {
        try cleanup.uninterrupted {
            let started: DemoFile.Acquirer = try launcher.startAcquirer(&settings.acquirers[index])
            note(started.id, started.pid, mark: started.journal)
        }
    }

    private func startNode(_ index: Int) throws -> DemoLauncher.StartedNode {
        try startNode(index) {}
    }

    private func startNode(_ index: Int, onSpawn: () -> Void) throws -> DemoLauncher.StartedNode {
        let id: String = ids[index]
        return try cleanup.uninterrupted {
            try launcher.startNode(index, of: &settings) { pid in
                onSpawn()
                note(id, pid, mark: folder.configuration(of: id))
            }
        }
    }

    func kill(_ id: String) { running.kill(id) }

    func signal(_ number: Int32, to node: Int) {
        running.processes.withLock { $0[ids[node]]?.signal(number) }
    }

    /// Kills a node, and returns the time from its new start until it is ready.
    func crashAndStart(_ node: Int) throws -> Duration {
        kill(ids[node])
        var begun: ContinuousClock.Instant = .now
        try launcher.waitUntilReady([try startNode(node) { begun = .now }])
        return .now - begun
    }

    /// Ends the first node in order, so that all of its state is in the store, and returns the
    /// bytes of the store's files. The journal is bounded, and is left out.
    func stopAndMeasureState() throws -> Int {
        signal(SIGTERM, to: 0)
        let process: DemoProcess? = running.processes.withLock { $0[ids[0]] }
        guard process?.waitForEnd(seconds: 60) == true else { throw failure(of: ["node"]) }
        let data: String = "\(folder.path)/\(ids[0])"
        return Files.names(in: data).filter { $0.hasPrefix("state.") }.reduce(0) { sum, name in
            var status: stat = stat()
            return stat("\(data)/\(name)", &status) == 0 ? sum + status.st_size : sum
        }
    }

    // MARK: Addresses and roles

    func address(of node: Int, isTLS: Bool) -> SocketAddress {
        let ports: DemoSettings.Node = settings.nodes[node]
        return SocketAddress(host: "127.0.0.1", port: isTLS ? ports.httpsPort ?? 0 : ports.httpPort)
    }

    private func admin(of node: Int) -> SocketAddress {
        SocketAddress(host: "127.0.0.1", port: settings.nodes[node].adminPort)
    }

    private func page<Page: Decodable>(_ name: String, of node: Int = 0) -> Page? {
        (try? LocalHTTP.get("/admin/" + name, from: admin(of: node)))
            .flatMap { JSON.decode(Page.self, $0.body) }
    }

    /// The node that leads the merchant's shard.
    func leader(of merchant: Merchant) throws -> Int { try shard(of: merchant).leader }

    private func shard(of merchant: Merchant) throws -> (number: Int, leader: Int) {
        try wait(for: "a leader") {
            guard let page: ClusterPage = page("cluster") else { return nil }
            let shard: Int = merchant.id.stem.slot.shard(of: page.shards.count)
            return page.shards.first { $0.shard == shard }?.leader.flatMap(ids.firstIndex)
                .map { (shard, $0) }
        }
    }

    /// Has the merchant's shard led by another node than the owner of the links, and returns both.
    func separateRoles(of merchant: Merchant) throws -> (leader: Int, owner: Int) {
        try operate(["cluster", "flags", "set", "rebalancing", "off"])
        return try wait(for: "a leader that does not own the links") {
            let (number, leader): (Int, Int) = try shard(of: merchant)
            let owner: Int = try waitForLinks()
            guard leader == owner else { return (leader, owner) }
            // It is refused while an earlier one is under way.
            _ = try? operate([
                "cluster", "transfer", "\(number)", "--to", ids[(owner + 1) % nodes.count],
            ])
            return nil
        }
    }

    /// Returns the node that owns the links, once each of them takes payments.
    @discardableResult
    func waitForLinks() throws -> Int {
        try wait(for: "the links to the acquirers") {
            guard let page: LinksPage = page("links"), let region = page.regions.first,
                region.links?.allSatisfy({ $0.session == "up" && $0.breaker != "open" }) == true
            else { return nil }
            return region.owner.flatMap(ids.firstIndex)
        }
    }

    /// Waits until every node is ready, and no replica is behind.
    func waitUntilWhole() throws {
        for node in nodes {
            _ = try command(["cluster", "wait", "--admin", "\(admin(of: node))"])
        }
    }

    /// A minute, which is longer than the backoff of a link.
    private func wait<Value>(for what: String, _ find: () throws -> Value?) throws -> Value {
        for _ in 0..<1200 {
            if let value = try find() { return value }
            usleep(50_000)
        }
        throw CommandFailure(
            .tryAgain, "a minute has passed without \(what)", at: folder.logs,
            remedy: "run with --dir, which keeps these logs")
    }

    // MARK: Commands

    func makeMerchant() throws -> Merchant {
        struct Created: Decodable {
            struct Account: Decodable {
                let id: String
            }
            let merchant: Account
            let secretKey: String
        }
        // Older builds lack the option.
        let mode: [String] = settings.isLive == true ? ["--mode", "live"] : []
        let output: String = try operate(
            ["merchants", "create", "--name", "Bench", "--key-requests", "\(Self.keyRequestMax)"]
                + mode + ["--output", "json"])
        guard let created = JSON.decode(Created.self, Array(output.utf8)),
            let id = MerchantID(created.merchant.id)
        else { throw failure(of: ["merchants", "create"]) }
        // The merchant has to stay on the shard that is measured. Older builds lack the flag.
        _ = try? operate(["cluster", "flags", "set", "splitting", "off"])
        return Merchant(id: id, shop: BenchShop(key: created.secretKey))
    }

    /// Sends a line to the first acquirer's control port.
    func control(_ line: String) throws {
        let port: SocketAddress = SocketAddress(
            host: "127.0.0.1", port: settings.acquirers[0].controlPort)
        let answer: [UInt8]? = LocalSocket.exchange(
            line + "\n", with: port, endsSending: true, seconds: 5)
        guard answer?.starts(with: "ok".utf8) == true else {
            throw failure(of: ["demo", "control"])
        }
    }

    /// The sum of a metric of the first node, over its labels.
    func total(_ metric: String) -> Double { sum(of: metric + "{", at: 0) }

    /// The sum of one series over all nodes.
    func sum(of series: String) -> Double { nodes.map { sum(of: series, at: $0) }.reduce(0, +) }

    private func sum(of prefix: String, at node: Int) -> Double {
        let body: [UInt8] = (try? LocalHTTP.get("/metrics", from: admin(of: node)))?.body ?? []
        return String(decoding: body, as: UTF8.self).split(separator: "\n")
            .filter { $0.hasPrefix(prefix) }
            .compactMap { $0.split(separator: " ").last.flatMap { Double($0) } }.reduce(0, +)
    }

    /// Moves the test clock, and does not wait for the work that this brings.
    func advanceClock(by step: Duration) throws {
        try operate(["clock", "advance", "\(step.components.seconds)s", "--timeout", "0s"])
    }

    /// Puts a shipped rule pack into force.
    func enforce(pack name: String) throws {
        for step in ["install", "promote"] { try operate(["compliance", "packs", step, name]) }
    }

    /// Trains a risk model on generated payments, and makes it the champion.
    ///
    /// Just the large amounts count as fraud. With the generated labels, the model would send a
    /// load's flood of new cards to reviews.
    func installModel() throws {
        let (payments, model): (String, String) = (
            folder.path + "/payments.csv", folder.path + "/risk.model"
        )
        let generated: String = try command([
            "risk", "generate", "--cards", "300", "--period", "42d",
        ])
        let lines: [String] = generated.split(separator: "\n").map { line in
            // The fifth column is the amount, and the sixth the label.
            let cells: [Substring] = line.split(separator: ",", omittingEmptySubsequences: false)
            let amount: Double? = cells.dropFirst(4).first.flatMap { Double($0) }
            let label: String = amount.map { $0 > 150 ? "1" : "0" } ?? "TX_FRAUD"
            return cells.prefix(5).joined(separator: ",") + ",\(label)\n"
        }
        try Files.write(lines.joined(), to: payments)
        _ = try command([
            "risk", "train", payments, "--into", model, "--operator", folder.operatorFolder,
        ])
        try operate(["risk", "install", model, "--champion"])
    }

    /// Fails unless the nodes and the acquirers agree about every payment.
    func reconcile() throws {
        _ = try command(
            ["reconcile", "--admin", "\(admin(of: 0))"]
                + acquirerIDs.flatMap { ["--journal", "\($0)=\(folder.journal(of: $0))"] })
    }

    /// Runs a command as the operator, at the first node.
    @discardableResult
    func operate(_ arguments: [String]) throws -> String {
        try command(
            arguments + ["--admin", "\(admin(of: 0))", "--operator", folder.operatorFolder])
    }

    private func command(_ arguments: [String]) throws -> String {
        let process: BenchProcess = try cleanup.uninterrupted {
            let process: BenchProcess = try BenchProcess(
                program, ["sunny"] + arguments, log: folder.log(of: "commands"))
            cleanup.add { process.kill() }
            return process
        }
        guard let output = process.finish() else { throw failure(of: arguments) }
        return output
    }

    private func failure(of arguments: [String]) -> CommandFailure {
        let name: String = arguments.prefix { !$0.hasPrefix("-") }.joined(separator: " ")
        return CommandFailure(
            .unavailable, "sunny \(name) failed\n\(folder.logTail(of: "commands"))",
            remedy: "run with --dir, which keeps the logs")
    }
}

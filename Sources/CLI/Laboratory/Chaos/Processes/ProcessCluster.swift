import Chaos
import Cluster
import CommandKit
import ConfigText
import Environment
import Glibc
import Primitives
import ProcessorHost
import Simulator
import StateStore
import Synchronization
import Vault

/// The processes of a scenario, in the folder of a demo. Its methods block; each machine takes one
/// change at a time.
final class ProcessCluster: Sendable {
    /// The means to break connections, disks and clocks, which processes get at their start.
    struct Rigging {
        let network: any ChaosNetwork
        let probe: NetworkProbe
        let library: FaultLibrary
    }

    let folder: DemoFolder
    /// Nil for a cluster that the harness did not start.
    let rigging: Rigging?
    private let launcher: DemoLauncher
    private let settings: Mutex<DemoSettings>
    private let running: Mutex<DemoFile>

    /// Takes a demo that runs.
    init(attachingTo folder: DemoFolder) throws(CommandFailure) {
        let demo = try folder.readDemo()
        guard let settings = try folder.readSettings() else {
            throw CommandFailure(
                .badConfiguration, "the demo's settings are gone", at: folder.settingsFile,
                remedy: "stop the demo and start one in another folder")
        }
        self.folder = folder
        rigging = nil
        launcher = DemoLauncher(folder: folder, isSupervised: try folder.isSupervised())
        self.settings = Mutex(settings)
        running = Mutex(demo)
    }

    /// Starts everything, and returns when payments are taken.
    init(
        _ scenario: ChaosScenario, in folder: DemoFolder, on network: any ChaosNetwork,
        oldRelease: String?
    ) throws(CommandFailure) {
        let cluster = scenario.cluster
        let library = try FaultLibrary(in: folder.path)
        var launcher = DemoLauncher(folder: folder, isSupervised: true)
        var settings = try Self.plan(cluster, on: network)
        // An older release cannot use the HSM keys that this one makes, or its section `firewall`.
        if oldRelease != nil { (settings.usesHsm, settings.hasFirewall) = (false, false) }
        if scenario.has(.backup) || scenario.has(.restore) {
            let path = folder.path + "/backups"
            try Files.makeFolder(path)
            settings.backupFolder = path
            // An older release rejects the setting, and activates keys without a copy.
            if oldRelease == nil { settings.keyringFolder = folder.path + "/keyrings" }
        }
        var demo = DemoFile(keys: settings.keys)
        if scenario.has(.dayEnd) || scenario.has(.restore) {
            demo.bank = try launcher.startBank(nil)
        }
        try network.on(.acquirer) { () throws(CommandFailure) in
            demo.acquirers = [try launcher.startAcquirer(&settings.acquirers[0])]
        }
        var started: [DemoLauncher.StartedNode] = []
        for number in settings.nodes.indices {
            let node = ChaosMachine.node(number)
            try ClusterFiles.allowFirstStart(in: "\(folder.path)/\(node.name)")
            launcher.environments[node.name] = try library.environment(of: node.name, at: node.host)
            if number.isMultiple(of: 2) { launcher.programs[node.name] = oldRelease }
            try network.on(node) { () throws(CommandFailure) in
                started.append(try launcher.startNode(number, of: &settings))
            }
            demo.nodes.append(started[number].file)
            try folder.write(demo)
        }
        try launcher.connectProcessors(settings)
        try launcher.waitUntilReady(started)
        self.folder = folder
        rigging = Rigging(
            network: network, probe: try NetworkProbe(network, cluster), library: library)
        self.launcher = launcher
        self.settings = Mutex(settings)
        running = Mutex(demo)
    }

    /// All ports are chosen here: one that the system chose may be a connection's by the restart.
    private static func plan(
        _ cluster: ChaosCluster, on network: any ChaosNetwork
    ) throws(CommandFailure) -> DemoSettings {
        var settings = try DemoSettings.make(
            nodeCount: cluster.places.count, regionCount: 1, acquirerCount: 1, isTemporary: true)
        // Certificates outlast a run.
        settings.signer = nil
        (settings.replicaCount, settings.replaceAfter) = (
            cluster.replicaCount, cluster.replaceAfter
        )
        let port = try LocalSocket.freePort()
        var acquirer = settings.acquirers[0]
        (acquirer.id, acquirer.host) = (ChaosMachine.acquirer.name, ChaosMachine.acquirer.host)
        acquirer.processor = ProcessorKind(rawValue: cluster.acquirers[0].rawValue)
            .map(DemoProcessor.init)
        acquirer.port = port
        acquirer.controlPort = try LocalSocket.freePort()
        acquirer.relayPort = try network.expose(port, of: .acquirer)
        settings.acquirers[0] = acquirer
        for (number, place) in cluster.places.enumerated() {
            let machine = ChaosMachine.node(number)
            var node = settings.nodes[number]
            (node.id, node.host) = (machine.name, machine.host)
            (node.region, node.zone) = (place.region, place.zone)
            node.httpPort = try LocalSocket.freePort()
            node.httpsPort = try LocalSocket.freePort()
            node.adminPort = try LocalSocket.freePort()
            node.listenPort = cluster.places.count > 1 ? node.peerPort : nil
            node.peerPort = try network.expose(node.peerPort, of: machine)
            settings.nodes[number] = node
        }
        return settings
    }

    // MARK: Addresses

    var demo: DemoFile { running.withLock { $0 } }
    var machines: [ChaosMachine] { demo.nodes.indices.map { .node($0) } + [.acquirer] }
    var httpAddresses: [SocketAddress] {
        demo.nodes.compactMap { SocketAddress(String($0.http.dropFirst("http://".count))) }
    }
    var adminAddresses: [SocketAddress] { demo.nodes.compactMap(\.adminAddress) }

    /// Sends a line to the acquirer's control port; returns the lines of its answer.
    @discardableResult
    func tellAcquirer(_ command: String) -> [String] {
        guard let address = SocketAddress(demo.acquirers[0].control) else { return [] }
        let answer = LocalSocket.exchange(
            command + "\n", with: address, endsSending: true, seconds: 5)
        return String(decoding: answer ?? [], as: UTF8.self).split(separator: "\n").map(String.init)
    }

    // MARK: Processes

    /// Of several acquirers the first is meant, which nodes prefer.
    func process(_ machine: ChaosMachine) -> DemoProcess {
        let demo = demo
        let place = if case .node(let number) = machine { number } else { demo.nodes.count }
        return demo.processes(in: folder)[place]
    }

    /// Starts a process unless it runs; it need not be ready yet. One that does not start is found
    /// by the checks, with its log.
    func start(_ machine: ChaosMachine) {
        let old = process(machine)
        guard !old.isRunning, old.waitForEnd(seconds: 5) else { return }
        var settings = settings.withLock { $0 }
        func note(_ pid: pid_t) {
            running.withLock { $0.setPID(pid, of: old.id) }
            try? folder.changeDemo { $0.setPID(pid, of: old.id) }
        }
        func launch() {
            switch machine {
            case .node(let number):
                _ = try? launcher.startNode(number, of: &settings, onSpawn: note)
            case .acquirer, .counterpart:
                try? note(launcher.startAcquirer(&settings.acquirers[0]).pid)
            }
        }
        if let rigging { rigging.network.on(machine, launch) } else { launch() }
    }

    var nodes: [ChaosMachine] { demo.nodes.indices.map { .node($0) } }

    /// The number of nodes without which a shard has no majority.
    var blockingCount: Int {
        let replicaCount = settings.withLock { $0.replicaCount } ?? ClusterPlan.replicaCountDefault
        return (min(replicaCount, nodes.count) + 1) / 2
    }

    /// Kills all nodes, and starts a restored cluster in their place. Keys and addresses stay.
    /// Returns the id of the original, whose data folders are set aside.
    func restore(from backup: String) -> String? {
        for node in nodes {
            Files.remove(data(of: node).aside)
            try? Files.makeFolder(data(of: node).aside)
        }
        let id = String(ClusterFiles.newClusterID().rawValue, radix: 16)
        guard let original = exchange(for: id) else { return nil }
        // A software vault has its keyring there.
        for (used, aside) in nodes.map(data) where Files.exists(aside + "/keyring") {
            try? Files.copy(aside + "/keyring", to: used + "/keyring")
        }
        guard let files = try? launcher.prepareRestore(of: settings.withLock { $0 }),
            ChildProcess.run(Program.sunny, ["backup", "restore", "--backup", backup] + files)?.code
                == 0
        else { return nil }
        for node in nodes { start(node) }
        return original
    }

    /// Kills all nodes, and gives them the folders that were set aside, of the cluster `id`.
    /// Returns the id of the cluster that is set aside now.
    func exchange(for id: String) -> String? {
        for node in nodes { process(node).signal(SIGKILL) }
        guard nodes.allSatisfy({ process($0).waitForEnd(seconds: 5) }) else { return nil }
        for (used, aside) in nodes.map(data) {
            let moving = used + ".moving"
            guard rename(used, moving) == 0, rename(aside, used) == 0, rename(moving, aside) == 0
            else { return nil }
        }
        return settings.withLock {
            let former = $0.cluster
            $0.cluster = id
            return former
        }
    }

    private func data(of node: ChaosMachine) -> (used: String, aside: String) {
        let path = "\(folder.path)/\(process(node).id)"
        return (path, path + ".aside")
    }

    private func token(of node: ChaosMachine) -> (plugged: String, unplugged: String) {
        let path = DemoVault.options(of: process(node).id, in: folder).tokenFolder
        return (path, path + ".unplugged")
    }

    /// Moves the token of a node's SoftHSM2 away, or back.
    func setToken(of node: ChaosMachine, isPlugged: Bool) {
        let (plugged, unplugged) = token(of: node)
        _ = isPlugged ? rename(unplugged, plugged) : rename(plugged, unplugged)
    }

    func isUnplugged(_ node: ChaosMachine) -> Bool { Files.exists(token(of: node).unplugged) }

    /// Gives a node, which does not run, another address.
    func move(_ node: Int) {
        guard let port = try? LocalSocket.freePort(),
            let dialled = try? rigging?.network.expose(port, of: .node(node))
        else { return }
        settings.withLock {
            $0.nodes[node].listenPort = port
            $0.nodes[node].peerPort = dialled
        }
    }

    /// Does a fault to the files of a node that does not run. False if it found nothing to damage.
    func damage(_ node: Int, by fault: ChaosFault, shard: GroupID, seed: UInt64) -> Bool {
        let data = "\(folder.path)/\(process(.node(node)).id)"
        switch fault {
        case .lostDisk:
            // Its key and certificate stay.
            Files.remove(data)
            return !Files.exists(data)
        case .stateBitFlip:
            guard let store = try? StateStore.open(path: data + "/state.sqlite") else {
                return false
            }
            return (try? StoredDamage.flipBit(in: store, of: shard)) ?? false
        default:
            var random = SeededRandom(seed: seed)
            for name in Files.names(in: data + "/journal").reversed()
            where name.hasSuffix(".journal") {
                let path = "\(data)/journal/\(name)"
                guard let bytes = Files.read(path),
                    let offset = StoredDamage.offset(inSegment: bytes, &random)
                else { continue }
                let descriptor = open(path, O_WRONLY | O_CLOEXEC)
                defer { close(descriptor) }
                return pwrite(descriptor, [bytes[offset] ^ 8], 1, off_t(offset)) == 1
            }
            return false
        }
    }
}

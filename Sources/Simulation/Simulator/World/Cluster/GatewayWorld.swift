import Acquirer
import Chaos
import Cluster
import Dialects
import Environment
import Gateway
import ISO8583
import ISO8583Connector
import Links
import MAC
import MerchantAPI
import Node
import Payments
import Primitives
import Records
import Recovery
import Routing
import StateStore
import Topology
import Vault

/// Some nodes and one acquirer in a world, with their state that outlives a crash.
///
/// The nodes, their journals, codecs and actors are those of production; the world provides the
/// disk, the network, the clock and the channels between nodes.
final class GatewayWorld {
    let world: World
    private(set) var nodes: [SimulatedNode]
    /// If there are any, clients reach the nodes through them.
    private(set) var edges: [SimulatedEdge] = []
    let acquirer: SimulatedProcess
    let merchant: MerchantID
    /// Whether the host forgets reversals of unknown originals, as some do. The link to such a host
    /// has to be quiet for longer than bytes can be in flight; tombstones need less.
    let hostForgets: Bool
    /// How long a hold lasts, in seconds.
    var holdSeconds: UInt32
    /// How far refunds may take the merchant below zero.
    var balanceLimit: BalanceLimit?
    let secretKey = "sk_test_simulated0000000000000000"

    /// How many of the nodes the cluster begins with; the others join it.
    private let founderCount: Int
    private let firstJurisdiction: String
    /// Watches the writes to the acquirer.
    let links: LinkWatch
    /// The merchant's server for events.
    let hooks: SimulatedHooks
    /// Set before the start, in a world with settlement.
    var folders: SimulatedFolders?
    /// Set before the start, in a world with backups.
    var archive: SimulatedArchive?
    /// Set before the start, in a world with other processors than the acquirer.
    var otherLinks: [LinkOptions]?
    var routing: RoutingSettings?
    /// Set before the start, where the acquirer assigns merchant numbers and terminals.
    var identities: [String: LinkIdentities] = [:]
    /// Set before the start: the acquirer refuses other merchant numbers and terminals.
    var assignments = Assignments()
    /// Set before the start: that of the acquirer and its link.
    var dialect = Dialect.standard
    var connectors = ConnectorRegistry.builtIn
    /// Set before the start: changes the configuration of all nodes, also of restored copies.
    var adjust: (inout NodeConfiguration) -> Void = { _ in }
    let acquirerJournal: AcquirerJournal
    private(set) var host: AcquirerHost?

    /// How long nodes may be away before they need snapshots: in half of the worlds not at all.
    var keepsLogFor: Duration

    /// The number of nodes that clients ask; nil for all.
    var askedNodeCount: Int?
    /// The nodes that a load balancer gives to clients; nil without one.
    var balancedNodes: [Int]?
    /// The nodes that pass the balancer's health checks; nil without those.
    var readyNodes: [Int]?
    /// The places of the nodes that run, and that the balancer has not dropped.
    var servingNodes: [Int] {
        (balancedNodes ?? Array(nodes.indices)).filter { nodes[$0].topology != nil }
    }

    /// Nil where no counterpart changes a payment by itself. Filled once the books are closed.
    var revisions: Revisions?

    /// The time during which a plan's faults or restores were in force.
    var troubledTime = Duration.zero
    /// The clock for the timeouts of scripts, which stands still meanwhile.
    var calmTime: Duration { world.elapsed - troubledTime }
    private(set) var copyCount = 0
    /// The requests that their scripts have left to wait for a restore's records.
    var doubtfulRequestCount = 0

    /// The number of shards at the founding.
    let shardCount: Int
    private var newestTopology = Topology()

    /// The newest that a node has heard of.
    var topology: Topology {
        for case let known? in nodes.map({ $0.topology }) where known.epoch > newestTopology.epoch {
            newestTopology = known
        }
        return newestTopology
    }

    var slots: SlotMap {
        let topology = topology
        return topology.isFounded ? topology.slots : SlotMap(founding: shardCount)
    }

    var groups: [GroupID] {
        (0..<max(shardCount, topology.shards.count)).map { GroupID(UInt32($0)) }
    }
    /// The merchant's shard.
    var askedGroup: GroupID { slots.group(of: merchant.stem.slot) }
    /// Further merchants with their keys.
    private(set) var otherMerchants: [(id: MerchantID, secretKey: String)] = []
    var merchants: [(id: MerchantID, secretKey: String)] {
        [(merchant, secretKey)] + otherMerchants
    }

    /// The shards that have merchants.
    var merchantGroups: [GroupID] {
        let slots = slots
        return merchants.map { slots.group(of: $0.id.stem.slot) }
    }

    static let acquirerAddress = SocketAddress(host: "acquirer", port: 8583)

    /// - Parameters:
    ///   - grows: whether, by chance, some of the nodes join later.
    ///   - founderCount: the number of nodes at the beginning; nil to draw it.
    ///   - isSpreadOut: true for nodes on continents of their own, and not only by chance.
    ///   - jurisdictions: each has an equal part of the nodes, and of the shards.
    ///   - places: that of each node; nil for a region each, and distances by chance.
    ///   - hostForgets: nil to draw it.
    init(
        _ world: World, nodeCount: Int, shardCount: Int = 2, grows: Bool = true,
        founderCount wanted: Int? = nil, isSpreadOut: Bool = false,
        jurisdictions: [String] = ["eu"], places: [ChaosCluster.Place]? = nil,
        hostForgets: Bool? = nil, replicaCount: Int = ClusterPlan.replicaCountDefault
    ) throws {
        self.world = world
        self.shardCount = shardCount
        firstJurisdiction = jurisdictions[0]
        links = LinkWatch(world)
        hooks = SimulatedHooks(world)
        let forgetsByChance = world.random.chance(1, in: 3)
        self.hostForgets = hostForgets ?? forgetsByChance
        holdSeconds = UInt32.random(in: 5...40, using: &world.random)
        acquirer = world.addProcess("acquirer")
        merchant = MerchantID(
            stem: IdentifierStem(slot: Slot(4711)!, random: WorldRandom(seed: world.seed)))
        acquirerJournal = try AcquirerJournal(path: nil)
        var retention = SeededRandom(seed: derivedSeed(world.seed, "retention"))
        keepsLogFor = retention.chance(1, in: 2) ? .zero : ClusterNode.keepsLogForDefault
        var chance = SeededRandom(seed: derivedSeed(world.seed, "founders"))
        founderCount = wanted ?? Self.founderCount(of: nodeCount, grows: grows, &chance)
        let founderCount = founderCount
        let planned = (1...nodeCount).map { number in
            ClusterPlan.Node(
                id: number <= founderCount ? MemberID(UInt64(number)) : nil, name: "node\(number)",
                region: places?[number - 1].region ?? "region\(number)",
                zone: places?[number - 1].zone ?? "",
                jurisdiction: jurisdictions[(number - 1) * jurisdictions.count / nodeCount],
                address: SocketAddress(host: "node\(number)", port: 7000))
        }
        let cluster = ClusterID(world.random.next() | 1)
        nodes = try planned.map { node in
            try SimulatedNode(
                world,
                ClusterPlan(
                    cluster: cluster, ownName: node.profile.name, nodes: planned,
                    replicaCount: replicaCount,
                    shardSets: Self.shardSets(of: jurisdictions, shardCount: shardCount)),
                shardCount: shardCount)
        }
        let isSpreadByChance = nodeCount > 1 && world.random.chance(1, in: 3)
        if places == nil, isSpreadByChance || isSpreadOut { spreadOut(10_000...80_000) }
    }

    private static func shardSets(of jurisdictions: [String], shardCount: Int) -> [ShardSet] {
        guard jurisdictions.count > 1 else { return [] }
        return jurisdictions.map {
            ShardSet(
                shardCount: shardCount / jurisdictions.count,
                rule: PlacementRule(jurisdiction: $0))
        }
    }

    /// Puts the nodes as far from each other as continents are, in microseconds.
    func spreadOut(_ ways: ClosedRange<Int64>) {
        for (place, first) in nodes.enumerated() {
            for second in nodes[(place + 1)...] {
                let way = Int64.random(in: ways, using: &world.random)
                world.fabric.setLatency(
                    first.process, second.process,
                    LatencyModel(microseconds: way...(way + way / 10)))
            }
        }
    }

    private var seeds: [(name: String, address: SocketAddress)] {
        nodes[..<founderCount].map {
            ($0.process.name, SocketAddress(host: $0.process.name, port: 7000))
        }
    }

    /// Puts edges in front of the first node's jurisdiction, before the start. Their files list
    /// only the founders.
    func addEdges(_ count: Int) {
        edges = (0..<count).map {
            SimulatedEdge(world, number: $0 + 1, jurisdiction: firstJurisdiction, seeds: seeds)
        }
    }

    /// Spreads further merchants over the slots, before the start.
    func addMerchants(_ count: Int) {
        for number in 1..<count + 1 { addMerchant(atDistance: number * Slot.count / (count + 1)) }
    }

    /// - Parameter distance: in slots, from the first merchant.
    func addMerchant(atDistance distance: Int) {
        let (number, slot) = (merchants.count, Int(merchant.stem.slot.rawValue) + distance)
        let stem = IdentifierStem(
            slot: Slot(slot % Slot.count)!, random: WorldRandom(seed: UInt64(number)))
        otherMerchants.append((MerchantID(stem: stem), secretKey + "\(number)"))
    }

    /// - Parameter joins: the milliseconds after which each of the later nodes starts.
    func start(joins: ClosedRange<Int64> = 500...30_000) {
        acquirer.start { [unowned self] incarnation in
            let host = AcquirerHost(
                options: hostOptions,
                journal: acquirerJournal, loop: incarnation.loop, network: incarnation.network,
                worker: incarnation.makeWorker(), halt: incarnation.halt,
                office: folders?.otherSources?.contains { $0.name == "acquirer" } ?? true
                    ? folders?.office(of: incarnation, isBank: false) : nil)
            self.host = host
            incarnation.loop.start(host) { host in
                do throws(AcquirerHostError) {
                    try await host.start()
                } catch {
                    incarnation.halt.halt("\(error)")
                }
            }
        }
        let settings = settings
        for node in nodes[..<founderCount] { node.start(settings) }
        for edge in edges { edge.start() }
        var chance = SeededRandom(seed: derivedSeed(world.seed, "joins"))
        for node in nodes[founderCount...] {
            let delay = Int64.random(in: joins, using: &chance)
            world.schedule(after: .milliseconds(delay)) { [unowned self] in
                // A restore may have replaced it.
                if nodes.contains(where: { $0 === node }) { node.start(settings) }
            }
        }
    }

    private var hostOptions: AcquirerHost.Options {
        // Only a sign-on that names its region lets the host tell the regions apart.
        var options = AcquirerHost.Options(
            id: "acquirer", address: Self.acquirerAddress, forgetsUnknownReversals: hostForgets,
            takesOneSession: dialect[.signOn]?.uses(.station) == true)
        (options.dialect, options.macKey, options.assignments) = (dialect, macKey, assignments)
        return options
    }

    private var macKey: SoftwareMACKey? {
        dialect.mac.flatMap {
            SoftwareMACKey(algorithm: $0.algorithm, hex: "0123456789ABCDEFFEDCBA9876543210")
        }
    }

    private var settings: SimulatedNode.Settings {
        SimulatedNode.Settings(
            linkOptions: otherLinks ?? [link()], routing: routing, identities: identities,
            connectors: connectors,
            merchant: merchant,
            secretKey: secretKey, otherMerchants: otherMerchants, holdSeconds: holdSeconds,
            balanceLimit: balanceLimit, links: links, keepsLogFor: keepsLogFor, hooks: hooks,
            folders: folders, archive: archive, adjust: adjust)
    }

    /// Starts a second process of a node, on a machine of its own and with an empty folder.
    func startAgain(_ node: SimulatedNode) throws -> SimulatedNode {
        let second = try node.makeSecond(shardCount: shardCount)
        second.start(settings)
        return second
    }

    /// Starts a restored cluster on new machines, which clients ask from now on.
    func startCopy(named name: String, restoredTo point: RestorePoint) throws {
        copyCount += 1
        let cluster = ClusterID(world.random.next() | 1)
        let pairs = try nodes.map { (old: $0, new: try $0.makeCopy(named: name, of: cluster)) }
        for from in pairs {
            for to in pairs {
                world.fabric.link(from: from.new.process, to: to.new.process).latency =
                    world.fabric.link(from: from.old.process, to: to.old.process).latency
            }
        }
        (nodes, newestTopology) = (pairs.map(\.new), Topology())
        for node in nodes { node.start(settings, restoredTo: point) }
        for edge in edges { edge.point(at: seeds) }
    }

    /// Runs the world until the condition holds; false if this much calm time passes first.
    func run(forCalm patience: Duration, until condition: () -> Bool) throws -> Bool {
        let end = calmTime + patience
        while calmTime < end {
            let limit = world.elapsed + max(end - calmTime, .milliseconds(1))
            if try world.run(limit: limit, until: condition) { return true }
            try world.run(until: limit)
        }
        return condition()
    }

    private static func founderCount(
        of nodeCount: Int, grows: Bool, _ chance: inout SeededRandom
    ) -> Int {
        guard grows, nodeCount > 1, chance.chance(1, in: 3) else { return nodeCount }
        return nodeCount == 3 || chance.chance(1, in: 2) ? 1 : 3
    }

    /// The link to the acquirer.
    func link() -> LinkOptions {
        var link = LinkOptions(
            name: "acquirer", address: Self.acquirerAddress, isLive: false)
        link.quietPeriod =
            hostForgets || !dialect.hostRemembersReversals
            ? world.parameters.retransmissionLimit + .seconds(2) : .seconds(2)
        if !dialect.isStandard { link.ownConnector = ISO8583Connector(dialect) }
        link.host.authenticator = macKey
        return link
    }

    /// How often nodes were started.
    var nodeStartCount: Int { nodes.reduce(0) { $0 + $1.startCount } }

    /// Which nodes have a replica of each shard.
    func placements() -> [GroupID: [SimulatedNode]] {
        let topology = topology
        var found: [GroupID: [SimulatedNode]] = [:]
        for (number, shard) in topology.shards.enumerated() {
            let names = shard.replicas.compactMap { topology[$0]?.name }
            found[GroupID(UInt32(number))] = nodes.filter { names.contains($0.process.name) }
        }
        return found
    }

    /// The cluster as one of the nodes sees it; nil where it is down.
    func status(of node: SimulatedNode) throws -> ClusterStatus? {
        guard let running = node.running, let loop = node.process.incarnation?.loop else {
            return nil
        }
        let answer = StatusAnswer()
        loop.start(running) { answer.status = await $0.clusterStatus() }
        _ = try world.run(limit: world.elapsed + .seconds(1)) { answer.status != nil }
        return answer.status
    }

    /// Whether a node can have payments served; false where it is down or does not answer.
    func isReady(_ node: SimulatedNode) throws -> Bool {
        guard let running = node.running, let loop = node.process.incarnation?.loop else {
            return false
        }
        let answer = StatusAnswer()
        loop.start(running) { answer.isReady = await $0.isReady() }
        _ = try world.run(limit: world.elapsed + .seconds(5)) { answer.isReady != nil }
        return answer.isReady ?? false
    }

    /// Whether all nodes are ready, and connected to each other, within this time.
    func becomesReady(within duration: Duration) throws -> Bool {
        let limit = world.elapsed + duration
        while world.elapsed < limit {
            try world.run(for: .milliseconds(500))
            let areReady = try nodes.allSatisfy { node in
                try isReady(node) && status(of: node)?.connected.count == nodes.count - 1
            }
            if areReady { return true }
        }
        return false
    }

    /// Clients that ask any node, and do not share their payments.
    func makeClients(
        _ count: Int, paymentCount: Int, _ recorder: ClientRecorder
    ) -> [SimulatedClient] {
        (0..<count).map { number in
            let sender = RequestSender(
                name: "c\(number)", number: number, gateway: self, recorder: recorder,
                seed: world.random.next(), flaw: nil)
            return SimulatedClient(
                sender, paymentCount: paymentCount, contends: false,
                contentionSeed: 0)
        }
    }

    /// The node that serves a shard loses power, and starts again. False when there is none.
    @discardableResult
    func killLeader(of group: GroupID) -> Bool {
        guard let node = nodes.first(where: { $0.servingTerm(of: group) != nil }) else {
            return false
        }
        node.crash(.powerLoss)
        node.restart()
        return true
    }

    func crashAcquirer(_ kind: CrashKind) {
        guard host != nil else { return }
        host = nil
        acquirer.crash(kind)
    }

    func restartAcquirer() {
        guard host == nil else { return }
        acquirer.restart()
    }

    /// Sends a command to the acquirer's control port.
    func tellAcquirer(_ command: ControlCommand) {
        guard let host, let loop = acquirer.incarnation?.loop else { return }
        loop.start(host) { host in _ = host.perform(command) }
    }
}

// Proof: a world and all its loops run on one thread.
private final class StatusAnswer: @unchecked Sendable {
    var status: ClusterStatus?
    var isReady: Bool?
}

/// Random bytes for the objects that a scenario makes before its processes run.
struct WorldRandom: RandomSource {
    let seed: UInt64

    func next() -> UInt64 {
        var generator = SeededRandom(seed: seed ^ 0x5EED)
        return generator.next()
    }
}

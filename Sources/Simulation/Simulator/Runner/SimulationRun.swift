import Chaos
import Node
import Payments
import Primitives
import Topology

/// The world of a plan, with the services that its workloads share. `PlanRunner` plays it.
final class SimulationRun {
    let scenario: ChaosScenario
    let world: World
    let gateway: GatewayWorld
    /// The nodes use it only after `keepBackups`.
    let archive: SimulatedArchive
    let counterparts: Counterparts
    let calendar: WorldCalendar
    private(set) lazy var injector = SimulatedInjector(self)
    private(set) lazy var operations = Operations(self)
    private(set) lazy var chaos = ChaosRun(
        scenario, gateway, injector, otherKeys: merchants.dropFirst().map(\.secretKey))
    private(set) lazy var events = EventChecks(self)
    private(set) lazy var providerBooks = ProviderBookChecks(self)
    var namedWorkloads: [(name: String, workload: any Workload)] = []
    /// Set before the start: the milliseconds after which each late joiner starts.
    var joins: ClosedRange<Int64>
    /// The sanctions watches that rely on the cluster's one list being missing.
    var listWatchCount = 0
    private(set) var counts: [String: Int] = [:]
    private var clientCounts: [String: Int] = [:]

    init(_ scenario: ChaosScenario, in world: World) throws {
        (self.scenario, self.world, archive) = (scenario, world, SimulatedArchive(world))
        gateway = try PlannedCluster.make(scenario, in: world)
        counterparts = try Counterparts(scenario.cluster, gateway)
        calendar = WorldCalendar(gateway, counterparts)
        joins = 500...max(500, scenario.load.duration.wholeMilliseconds / 2)
        (gateway.folders, archive.isFaulty) = (folders, false)
        counterparts.balancer.mayBeStale = scenario.has(.clockJump) || scenario.has(.clockDrift)
        let faults: [ChaosFault] = [.backup, .restore, .archiveDown, .archiveFaulty, .keyringDown]
        if faults.contains(where: scenario.has) { keepBackups() }
        try OperatorFiles.apply(to: self)
        namedWorkloads = try WorkloadRegistry.workloads(of: self)
    }

    var workloads: [any Workload] { namedWorkloads.map(\.workload) }
    var folders: SimulatedFolders { counterparts.folders }
    var desk: SimulatedOperator { SimulatedOperator(gateway: gateway, pauseMax: .seconds(1)) }
    var isLoadOver: Bool { chaos.isLoadOver }

    /// Whether no fault and no restore is in force.
    var isCalm: Bool { chaos.lasting.isEmpty && !injector.isDisturbing && !operations.isRestoring }

    // MARK: Before the start

    func keepBackups() {
        gateway.archive = archive
        for node in gateway.nodes { node.keyringStore = operations.keyringStore }
    }

    /// Adds a change to the configuration of all nodes, also of restored copies.
    func adjust(_ change: @escaping (inout NodeConfiguration) -> Void) {
        gateway.adjust = { [earlier = gateway.adjust] in
            earlier(&$0)
            change(&$0)
        }
    }

    // MARK: Merchants

    /// Those of the plan's load, without the one that `controls` keeps to itself.
    var merchants: [(id: MerchantID, secretKey: String)] {
        Array(gateway.merchants.prefix(scenario.load.merchantCount))
    }

    /// - Parameter offset: counts on from the workload's merchant, in a circle.
    func merchant(of plan: WorkloadPlan, offset: Int = 0) -> (id: MerchantID, secretKey: String) {
        merchants[(plan.merchant - 1 + offset) % merchants.count]
    }

    /// A new client, with idempotency keys and random numbers of its own.
    func client(for plan: WorkloadPlan, offset: Int = 0, isLive: Bool = false) -> ShopClient {
        let key = merchant(of: plan, offset: offset).secretKey
        let number = clientCounts[plan.name, default: 0] + 1
        clientCounts[plan.name] = number
        return ShopClient(
            gateway, origin: WorldBalancer.origin,
            secretKey: isLive ? Self.liveKey(beside: key) : key, name: "\(plan.name).\(number)")
    }

    /// Every merchant has one in a plan with a live link.
    static func liveKey(beside testKey: String) -> String {
        "sk_live_" + testKey.dropFirst("sk_test_".count)
    }

    func name(of plan: WorkloadPlan) -> String { plan.name }

    func chance(for plan: WorkloadPlan, _ label: String = "") -> SeededRandom {
        world.makeRandom("workload \(plan.name) \(label)")
    }

    /// Whether no other load can reach its merchant. Some workloads use more than their own.
    func isAlone(_ plan: WorkloadPlan) -> Bool {
        let load = scenario.load
        // Under a fault that never heals, `ProgressChecks` sells at the shop.
        let isShopBusy =
            load.hasWebhooks || load.deviceCount + load.subscriptionCount > 0
            || scenario.steps.contains(where: \.isPermanent)
        return load.workloads == [plan] && load.paymentsInTenSeconds == 0
            && (plan.merchant > 1 || !isShopBusy)
    }

    // MARK: During the run

    func count(_ name: String) { counts[name, default: 0] += 1 }

    /// Waits until the running nodes work in the newest version that all programs support.
    func awaitVersion() throws {
        try desk.wait("the version") {
            let wanted = gateway.nodes.map(\.versions.newest).min() ?? .newest
            return gateway.nodes.compactMap { $0.topology?.version }.min().map { $0 >= wanted }
                ?? false
        }
    }

    func awaitCalm() throws { try desk.wait("the faults") { isCalm } }

    /// The original is about to die.
    func willRestore() {
        events.willRestore()
        for workload in workloads { workload.willRestore() }
    }

    func didRestore() {
        if calendar.lead > 0 { calendar.begin() }
        events.didRestore()
        for workload in workloads { workload.didRestore() }
    }

    /// One round of the work that goes on while the books close. Returns the unfinished part.
    func attend(_ books: Books) throws -> [String] {
        try events.list()
        return try operations.attend(books) + workloads.flatMap { try $0.attend(books) }
    }
}

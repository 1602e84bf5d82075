import Acquirer
import Chaos
import Cluster
import Gateway
import Primitives
import Topology

/// Faults that wait for a step of a split, and meet the leader of its parent, of its child or of
/// the topology.
final class GrowthFaults {
    private enum Role: CaseIterable {
        case parent, child, topology
    }

    private unowned let run: SimulationRun
    private var gateway: GatewayWorld { run.gateway }
    private var world: World { run.world }
    private let story: GrowthStory
    private let losesPower: Bool
    private var random: SeededRandom
    private var aimed: [(step: SplitStep, action: () -> Void)] = []
    private var lastSplit = (parent: GroupID(0), child: GroupID(0))
    /// Nodes that the end of a short fault does not start.
    private var dead: Set<Int> = []
    /// Faults and ends of faults that have their time.
    private var scheduledCount = 0
    private var isAbandoned = false
    /// Moments amid splits.
    private(set) var stepTimes: [Timestamp] = []

    private static let steps: [SplitStep] = [
        .clearing, .copying, .catchingUp, .fencing, .opening, .announcing, .purging,
    ]

    init(_ plan: WorkloadPlan, _ run: SimulationRun, _ story: GrowthStory) {
        (self.run, self.story, random) = (run, story, run.chance(for: plan, "faults"))
        losesPower = plan.options.flag("power_loss")
    }

    private func draw(_ milliseconds: ClosedRange<Int64>) -> Duration {
        .milliseconds(Int64.random(in: milliseconds, using: &random))
    }

    private func after(_ delay: Duration, _ action: @escaping () -> Void) {
        scheduledCount += 1
        world.schedule(after: delay) { [unowned self] in
            if !isAbandoned { action() }
            scheduledCount -= 1
        }
    }

    // MARK: Aiming

    /// A parent's leader begins a step. One fault at a time, so that the next meets its successor.
    func reached(_ step: SplitStep, parent: GroupID, child: GroupID) {
        lastSplit = (parent, child)
        stepTimes.append(run.calendar.wallNow)
        guard let place = aimed.firstIndex(where: { $0.step == step }) else { return }
        // A step is some commits, of one to some tens of milliseconds each.
        after(
            draw(0...[0, 20, 100, 600].randomElement(using: &random)!) / 10,
            aimed.remove(at: place).action)
    }

    func aim(_ name: String, _ action: @escaping () -> Void) {
        aim { [unowned self] _ in
            story.tell(name, as: "\(name)_amid_split")
            action()
        }
    }

    private func aim(_ action: @escaping (SplitStep) -> Void) {
        let step = Self.steps.randomElement(using: &random)!
        aimed.append((step, { action(step) }))
    }

    private func leader(_ role: Role) -> Int? {
        let group =
            switch role {
            case .parent: lastSplit.parent
            case .child: lastSplit.child
            case .topology: ClusterNode.metaGroup
            }
        let terms = gateway.nodes.map { $0.servingTerm(of: group) }
        return terms.compactMap { $0 }.max().flatMap { terms.firstIndex(of: $0) }
    }

    /// A leader, or else any node that has not died.
    private func victim() -> Int {
        leader(Role.allCases.randomElement(using: &random)!) ?? gateway.pickNode(&random)
    }

    // MARK: Short faults

    func aimKill() {
        let role = Role.allCases.randomElement(using: &random)!
        aim { [unowned self] in kill(role, at: $0, patience: 1000) }
    }

    /// A child has its first leader only some time into its first step.
    private func kill(_ role: Role, at step: SplitStep, patience: Int) {
        guard let place = leader(role) else {
            guard step == .clearing, patience > 0 else { return }
            return after(.milliseconds(2)) { [unowned self] in
                kill(role, at: step, patience: patience - 1)
            }
        }
        let time = draw(50...2500)
        if random.chance(1, in: 6) {
            guard inject(Disturbance(fault: .pause, nodes: [place], duration: time * 2)) else {
                return
            }
            return story.tell("the \(role)'s leader pauses", as: "leader_paused")
        }
        let fault: ChaosFault = random.chance(1, in: 3) ? .powerLoss : .kill
        guard inject(Disturbance(fault: fault, nodes: [place], duration: time)) else { return }
        story.tell("the \(role)'s leader is killed", as: "killed_\(role)_\(step.rawValue)")
    }

    @discardableResult
    private func inject(_ fault: Disturbance) -> Bool {
        after(fault.duration) {}
        return run.injector.aim(fault)
    }

    func aimPartition() {
        aim("partition") { [unowned self] in
            let one = victim()
            let out = gateway.nodes.indices.filter { $0 != one }.shuffled(using: &random)
                .dropFirst(random.chance(1, in: 4) ? 1 : 0)
                .map { ChaosWay(from: .node(one), to: .node($0)) }
            let back = out.map(\.back)
            let ways = [out, back, out + back, out + back].randomElement(using: &random)!
            inject(Disturbance(fault: .partition, ways: ways, duration: draw(300...8000)))
        }
    }

    /// Leaves messages open at the fence, by chance.
    func delayAcquirer() {
        let fault: Fault? =
            switch Int.random(in: 0..<16, using: &random) {
            case 0...3:
                Fault(
                    .late(milliseconds: draw(20...600).wholeMilliseconds), .authorization, count: 6)
            case 4, 5:
                Fault(.late(milliseconds: draw(500...5000).wholeMilliseconds), .advice, count: 2)
            case 6:
                Fault(
                    .late(milliseconds: draw(2000...14_000).wholeMilliseconds), .authorization,
                    count: 1)
            case 7: Fault(.disconnectAfter, .all, count: 1)
            default: nil
            }
        guard let fault else { return }
        story.tell("acquirer: \(fault)", as: "acquirer_fault")
        gateway.tellAcquirer(.set(fault))
    }

    // MARK: Dead nodes

    private func setDead(_ places: Set<Int>) {
        story.tell("dead: \(places.sorted().map { gateway.nodes[$0].process })")
        for place in places.subtracting(dead).sorted() {
            gateway.nodes[place].crash(losesPower || random.chance(1, in: 3) ? .powerLoss : .kill)
            gateway.nodes[place].holdStart()
        }
        for place in dead.subtracting(places).sorted() { gateway.nodes[place].releaseStart() }
        dead = places
        gateway.balancedNodes = gateway.nodes.indices.filter { !dead.contains($0) }
    }

    private func once(_ condition: @escaping () -> Bool, _ action: @escaping () -> Void) {
        after(.milliseconds(20)) { [unowned self] in
            if condition() { action() } else { once(condition, action) }
        }
    }

    func aimDeath(returns: Bool) {
        aim("death") { [unowned self] in
            setDead([victim()])
            if returns, random.chance(1, in: 3) {
                return once({ [unowned self] in !gateway.topology.dead.isEmpty }) {
                    [unowned self] in
                    story.tell("it is being replaced", as: "returned_amid_replacement")
                    after(draw(0...800)) { [unowned self] in setDead([]) }
                }
            }
            once({ [unowned self] in isWhole }) { [unowned self] in
                story.tell(
                    "it is replaced", as: returns ? "returned_after_replacement" : "replaced")
                if returns { return setDead([]) }
                guard gateway.nodes.count > 4 else { return }
                story.tell("another one dies", as: "second_death")
                setDead(dead.union([victim()]))
            }
        }
    }

    /// The other half cannot tell that from a partition, and may declare no node dead.
    func aimAtHalf() {
        aim("half_dead") { [unowned self] in
            let before = gateway.topology.dead
            var places = gateway.nodes.indices.shuffled(using: &random)
            // Only a meta group that keeps its majority can judge them.
            if random.chance(3, in: 4) { places.sort { metaRank(of: $0) < metaRank(of: $1) } }
            setDead(Set(places.prefix(gateway.nodes.count / 2)))
            after((run.scenario.cluster.replaceAfter ?? .zero) + draw(2000...5000)) {
                [unowned self] in
                if !gateway.topology.dead.allSatisfy(before.contains) {
                    world.fail("nodes are replaced while half of them are down")
                }
                setDead([])
            }
        }
    }

    /// 2 for the leader of the meta group, 1 for its followers, and 0 for the other nodes.
    private func metaRank(of place: Int) -> Int {
        let (node, topology) = (gateway.nodes[place], gateway.topology)
        if node.servingTerm(of: ClusterNode.metaGroup) != nil { return 2 }
        return topology.meta.replicas.count { topology[$0]?.name == node.process.name }
    }

    /// Whether every group has its replicas, all on nodes that run and know it.
    var isWhole: Bool {
        let topology = gateway.topology
        let living = gateway.nodes.indices.filter { !dead.contains($0) }.map { gateway.nodes[$0] }
            .filter { !$0.hasDeparted }
        let members = living.compactMap { topology.node(called: $0.process.name)?.id }
        let places = topology.shards + topology.linkShards.map(\.place) + [topology.meta]
        return topology.isSettled && !members.contains(where: topology.isDead)
            && living.allSatisfy { $0.topology?.epoch == topology.epoch }
            && places.allSatisfy {
                $0.replicas.count >= (living.count < 3 ? 1 : 3)
                    && $0.replicas.allSatisfy(members.contains)
            }
    }

    /// Waits for the last purge to meet its faults, and for the end of all that do end.
    func end() throws {
        _ = try world.run(limit: world.elapsed + .milliseconds(1500)) { aimed.isEmpty }
        aimed = []
        try story.wait("the faults and replacements") { scheduledCount == 0 }
    }

    /// A restored copy has other machines.
    func abandon() {
        if !dead.isEmpty { gateway.balancedNodes = nil }
        (dead, isAbandoned) = ([], true)
    }
}

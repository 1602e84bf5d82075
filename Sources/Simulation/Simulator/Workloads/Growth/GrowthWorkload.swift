import Chaos
import Cluster
import Gateway
import Insight
import Keyring
import Node
import Payments
import Primitives
import Recovery
import Topology
import Vault

/// Splits the merchants' shards again and again, under payments.
final class GrowthWorkload: Workload {
    private unowned let run: SimulationRun
    private var world: World { run.world }
    private var gateway: GatewayWorld { run.gateway }
    private var orders: OperatorOrders { run.operations.orders }
    private let plan: WorkloadPlan
    private let kind: GrowthCase?
    private let story: GrowthStory
    private let merchants: GrowthMerchants
    private let faults: GrowthFaults
    private var random: SeededRandom
    private var exporter: SimulatedExporter?

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        (kind, story) = (plan.options.choice("case"), GrowthStory(run.gateway))
        merchants = GrowthMerchants(plan, run, kind)
        faults = GrowthFaults(plan, run, story)
        if kind == .backup { run.keepBackups() }
        if kind == .joining { run.joins = 2000...5000 }
        if kind == .automatic { run.adjust { $0.plan.growth.splitMegabytes = 0 } }
        for node in gateway.nodes {
            if destroysKey { node.keyPolicy.backupDays = 0 }
            node.onNotice = { [unowned self, earlier = node.onNotice] in
                earlier($0)
                heard($0)
            }
        }
    }

    var counts: [String: Int] { story.counts.merging(merchants.counts, uniquingKeysWith: +) }
    /// The last version without splits has all that its merchants need.
    var worksInAnyVersion: Bool { run.scenario.firstVersion >= .twelfth }
    private var destroysKey: Bool { kind == .rotation && gateway.archive == nil }

    private func heard(_ notice: NodeNotice) {
        switch notice {
        case .gateway(.split(let parent, let child, let step)):
            story.tell("split: \(step.rawValue) \(parent.rawValue) to \(child.rawValue)")
            if let old = gateway.nodes.first(where: { $0.versions.newest <= .twelfth }) {
                world.fail("a split began before \(old.process) was upgraded")
            }
            faults.reached(step, parent: parent, child: child)
            // Chance seldom meets the milliseconds of a small shard's copy.
            if [.copying, .fencing].contains(step) { merchants.rush(child) }
        case .stateDamaged(let group, let what) where !run.scenario.has(.stateBitFlip):
            world.fail("P1 a node cannot read \(what) of \(group)")
        default: break
        }
    }

    func open() throws { try merchants.open() }

    func play() throws {
        if let kind { story.tell("\(kind)", as: "case_\(kind)") }
        if !gateway.identities.isEmpty { story.counts["assigned_terminals"] = 1 }
        if kind == .backup { run.archive.isFaulty = true }
        if kind == .settlement { run.folders.isFaulty = true }
        merchants.start()
        startExport()
        // Some restores begin before the first split, and some amid one.
        if kind == .backup, random.chance(1, in: 2) { orders.backUp() }
        try pause(300...1500)
        for round in 0..<plan.size { try split(isFirst: round == 0) }
        try faults.end()
        merchants.stop()
    }

    private func pause(_ milliseconds: ClosedRange<Int>) throws {
        try world.run(for: .milliseconds(Int.random(in: milliseconds, using: &random)))
    }

    private func startExport() {
        exporter?.stop()
        exporter = plan.options.flag("lake") ? SimulatedExporter(gateway) : nil
        exporter?.start()
    }

    func willRestore() {
        merchants.willRestore()
        faults.abandon()
        exporter?.stop()
    }

    /// A copy needs a new lake.
    func didRestore() { startExport() }

    // MARK: Splits

    private func split(isFirst: Bool) throws {
        if plan.isAimed {
            faults.delayAcquirer()
            for _ in 0..<(kind == .leaders ? 3 : random.chance(1, in: 2) ? 1 : 0) {
                faults.aimKill()
            }
        }
        try arrange(isFirst: isFirst)
        if kind == .automatic, isFirst {
            try story.wait("a large shard") { gateway.slots.count > gateway.shardCount }
            try story.wait("automatic splits") {
                run.desk.begin { _ = await $0.change(.set(.splitting, false)) }
                return !gateway.topology.isOn(.splitting)
            }
        } else {
            for _ in 0..<(random.chance(1, in: 6) ? 2 : 1) {
                if let slot = drawSlot() { orders.split(at: slot) }
            }
        }
        // The next split may meet this one's purge, and a node that is still down.
        try story.wait("the operator's orders") {
            orders.isAtRest && gateway.topology.splits.isEmpty
        }
    }

    /// Lets the case begin at some step of the next split, or shortly before it.
    private func arrange(isFirst: Bool) throws {
        switch kind {
        case .backup:
            faults.aim("backup") { [unowned self] in orders.backUp(isFull: random.chance(1, in: 2))
            }
        case .rotation where isFirst:
            // Its steps take seconds, which the splits meet one after the other.
            orders.rotateKey()
            try pause(0...4000)
        case .settlement where random.chance(1, in: 2):
            faults.aim("day_end") { [calendar = run.calendar] in calendar.begin(days: 1) }
        case .settlement:
            let (reads, end) = (run.folders.saleReadCount, world.elapsed + .seconds(1))
            run.calendar.begin(days: 1)
            if try world.run(limit: end, until: { run.folders.saleReadCount > reads }) {
                story.tell("a file is being read", as: "split_amid_file")
            }
        case .partition: faults.aimPartition()
        case .death where isFirst: faults.aimDeath(returns: false)
        case .returning where isFirst: faults.aimDeath(returns: true)
        case .half where isFirst: faults.aimAtHalf()
        default: break
        }
    }

    /// Mostly right at a merchant or right above it, where a range that is off by one shows.
    private func drawSlot() -> Slot? {
        let slots = gateway.slots
        let edges = gateway.merchants.flatMap { merchant in
            [0, 1, 900].compactMap { Slot(Int(merchant.id.stem.slot.rawValue) + $0) }
        }
        return edges.filter { slots.range(of: slots.group(of: $0))?.first != $0 }
            .randomElement(using: &random)
    }

    // MARK: The verdict

    func finish() throws {
        try merchants.finish()
        try story.wait("the healing") { faults.isWhole }
        guard destroysKey else { return }
        try story.wait("the old key") { gateway.nodes.allSatisfy { !$0.keys.versions.contains(1) } }
    }

    func attend(_ books: Books) throws -> [String] { try merchants.attend(books) }

    func violations(in books: Books) throws -> [String] {
        var found = try merchants.violations(in: books)
        // A copy repeats lost messages, and processors have no STANs.
        if run.operations.restoreCount == 0, !run.scenario.cluster.hasProcessors {
            found += try TerminalScenario.stanViolations(books.snapshot, gateway)
        }
        if Set(books.payments.map(\.id)).count < books.payments.count {
            found.append("P2 two shards serve the same payment")
        }
        found += try exporter?.violations(merchants.payments(in: books)) ?? []
        story.counts["lake_row"] = exporter?.rows.count
        found += try rowViolations(books)
        if destroysKey {
            found += try gateway.nodes.flatMap { try RotationScenario.losses(of: $0, gateway) }
        }
        return try found + restoreViolations(books)
    }

    /// Waits for the last purge, and for the stores.
    private func rowViolations(_ books: Books) throws -> [String] {
        let end = world.elapsed + .seconds(60)
        while true {
            let found = try storedRows().violations(expecting: books.payments)
            if found.isEmpty || world.elapsed >= end { return found }
            try world.run(for: .milliseconds(1100))
        }
    }

    private func storedRows() throws -> SlotChecks {
        var rows = SlotChecks(gateway, map: gateway.slots)
        for (group, nodes) in gateway.placements().sorted(by: { $0.key < $1.key }) {
            try rows.read(group, in: nodes[0].openStore, keysOf: nodes[0])
        }
        return rows
    }

    private func restoreViolations(_ books: Books) throws -> [String] {
        guard kind == .backup, run.operations.restoreCount == 0 else { return [] }
        let (archive, node) = (run.archive, gateway.nodes[0])
        var found = try archive.holes(seenBy: node)
        let amid = try archive.backups(seenBy: node)
        try run.operations.backUp()
        try world.run(for: .seconds(3))
        let latest = try archive.check(against: node)
        story.counts["restored_from_first_backup"] = latest.isFirst ? 1 : 0
        var points = amid.suffix(2).map { (point: RestorePoint.backup(id: $0.id), stamp: $0.stamp) }
        // Where the log has no gap, every moment can be restored.
        if latest.isFirst, let first = amid.first,
            let time = faults.stepTimes.filter({ $0 > first.stamp }).randomElement(
                using: &random)
        {
            points.append((.time(time), time))
        }
        let committed = try storedRows().committed
        // A payment that waits for a link has its date before it has an entry.
        if latest.isFirst, let first = amid.first,
            let time = books.payments.lazy.map({ ($0.id, $0.created.advanced(byMilliseconds: 200)) }
            )
            .first(where: { $1 > first.stamp && $1 < committed[$0] ?? $1 })?.1
        {
            points.append((.time(time), time))
            story.counts["restored_amid_wait"] = 1
        }
        for (point, stamp) in points {
            story.tell("restore to \(point)", as: "restored_amid_splits")
            let copy = try archive.restore(to: point, seenBy: node)
            var rows = SlotChecks(gateway, map: nil)
            for group in copy.groups { try rows.read(group, in: copy.store, keysOf: node) }
            let older = books.payments.filter { committed[$0.id] ?? $0.created < stamp }
            let later = books.payments.filter {
                rows.payments.contains($0.id) && committed[$0.id] ?? $0.created > stamp
            }
            found += (rows.violations(expecting: older) + later.map { "P2 \($0.id) is too new" })
                .map { "\($0), restored to \(point)" }
        }
        return found + latest.violations
    }
}

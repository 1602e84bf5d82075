public import Chaos
import Primitives

/// The plan of a seed of `sunny simulate gateway`. Its script of faults becomes the steps.
public struct GatewayPreset {
    public private(set) var plan: ChaosScenario
    public let script: GatewayScript
    private let options: GatewayScenario.Options

    /// More runs seldom remove another fault.
    private static let runCountMax = 150

    public init(seed: UInt64, _ options: GatewayScenario.Options) {
        let (count, end) = (options.nodeCount, options.faultDuration.wholeMilliseconds)
        let faults =
            options.faults
            ?? GatewayFault.script(
                seed: derivedSeed(seed, "faults"), nodeCount: count, through: end)
        self.options = options
        script = GatewayScript(
            nodeCount: count, clientCount: options.clientCount, paymentCount: options.paymentCount,
            faultsEnd: end, faults: options.hasFaults ? faults.filter { $0.at < end } : [])
        let workload = WorkloadPlan(
            .contention, size: options.paymentCount,
            options: [
                "aimed": options.hasFaults ? "true" : nil, "clients": "\(options.clientCount)",
                "founding": options.hasFaults ? "true" : nil,
                "rivals": options.contends ? nil : "false", "flaw": options.flaw?.rawValue,
                "lookers": options.lookerCount > 0 ? "\(options.lookerCount)" : nil,
                "asked_nodes": options.askedNodeCount.map { "\($0)" },
            ])
        let steps = script.faults.enumerated().flatMap { $1.steps(named: "f\($0)", until: end) }
        plan = ChaosScenario(
            name: "gateway", seed: seed, cluster: Self.cluster(seed: seed, options),
            load: ChaosLoad([workload], duration: options.faultDuration),
            steps: steps.sorted { $0.at < $1.at }.map(\.step))
        plan.load.hasWebhooks = true
    }

    private static func cluster(seed: UInt64, _ options: GatewayScenario.Options) -> ChaosCluster {
        var dice = PlanDice(seed: seed, "gateway")
        var cluster = ChaosCluster(nodeCount: options.nodeCount, shardCount: options.shardCount)
        cluster.edgeCount = options.edgeCount
        if dice.oneIn(3) { cluster.links[0].options["forgets"] = "true" }
        if dice.oneIn(3), options.hasFaults, options.nodeCount > 1 {
            cluster.founderCount = options.nodeCount == 3 ? 1 : dice.pick([1, 3])
        }
        if dice.oneIn(3) || options.isSpreadOut { cluster.spreadOut(milliseconds: 20...160, &dice) }
        if !options.dialects.isEmpty {
            let place = Int(seed % UInt64(options.dialects.count))
            cluster.links[0].options["dialect"] = options.dialects[place]
        }
        return cluster
    }

    /// The fault that a step begins.
    func fault(of step: ChaosStep) -> GatewayFault? {
        Int(step.name.dropFirst()).map { script.faults[$0] }
    }

    /// The smallest script that shows the same symptom, its violation, and the runs that it took.
    public func shrink(_ violation: String) throws -> (
        script: GatewayScript, violation: String, runCount: Int
    ) {
        let symptoms = PlanOutcome(failure: violation).symptoms
        var (best, found, tried) = (script, violation, Set([script]))
        var before: GatewayScript?
        while before != best {
            before = best
            let preset = GatewayPreset(seed: plan.seed, options.playing(best))
            _ = try PlanShrinker.shrink(preset.plan) { candidate in
                guard let smaller = preset.script(of: candidate) else { return false }
                guard tried.count <= Self.runCountMax, tried.insert(smaller).inserted else {
                    return smaller == best
                }
                let same = try GatewayScenario.run(
                    seed: plan.seed, options: options.playing(smaller)
                )
                .violations.first { PlanOutcome(failure: $0).symptoms == symptoms }
                if let same { (best, found) = (smaller, same) }
                return same != nil
            }
        }
        return (best, found, tried.count - 1)
    }

    /// Takes over those simplifications of the plan that a script can express.
    private func script(of smaller: ChaosScenario) -> GatewayScript? {
        smaller.load.workloads.first.map {
            GatewayScript(
                nodeCount: script.nodeCount, clientCount: $0.options.number("clients") ?? 1,
                paymentCount: $0.size, faultsEnd: smaller.load.duration.wholeMilliseconds,
                faults: smaller.steps.compactMap(fault))
        }
    }
}

extension GatewayFault {
    /// - Parameter healing: the millisecond at which all faults end.
    fileprivate func steps(named name: String, until healing: Int64) -> [(
        at: Int64, step: ChaosStep
    )] {
        func step(_ fault: ChaosFault, _ place: Place? = nil, by: ChaosAmount? = nil) -> ChaosStep {
            ChaosStep(
                fault, name: name, target: place?.target, by: by, start: .at(.milliseconds(at)),
                for: fault.isMomentary ? .zero : .milliseconds(max(1, min(end, healing) - at)))
        }
        var first: ChaosStep
        switch kind {
        case .crash(let node, let kind, _):
            first = step(kind == .kill ? .kill : .powerLoss, .node(node))
        case .stop(let node, _): first = step(.stop, .node(node))
        case .killAcquirer: first = step(.acquirerKilled)
        case .partition(let one, let other, let isOneWay, _):
            first = step(.partition, one)
            (first.from, first.direction) = (other.target, isOneWay ? .out : .both)
        case .reset(let one, let other):
            first = step(.reset, one)
            first.from = other.target
        case .stall(let node, _): first = step(.diskStall, .node(node))
        case .pause(let node, _): first = step(.pause, .node(node))
        case .jumpWallClock(let node, let offset):
            first = step(.clockJump, .node(node), by: .time(.milliseconds(offset)))
        case .loseDisk(let node, _): first = step(.lostDisk, .node(node))
        case .remove(let node): first = step(.remove, .node(node))
        case .transfer(let node): first = step(.transfer, .node(node))
        case .acquirer(let fault): first = step(.acquirerCommand, by: .text(fault.command))
        case .quiet: first = step(.lull)
        }
        guard kind == .quiet, end < healing else { return [(at, first)] }
        let silence = ChaosStep(
            .acquirerSilent, name: name + "-end", start: .at(.milliseconds(end - 500)), count: 1)
        return [(at, first), (end - 500, silence)]
    }
}

extension GatewayFault.Place {
    fileprivate var target: ChaosTarget {
        if case .node(let number) = self { .node(number + 1) } else { .acquirer }
    }
}

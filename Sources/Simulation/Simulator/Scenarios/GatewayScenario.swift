import Chaos
import ISO8583
public import Linearizability
import Node
import Payments
import Primitives

/// Plays `GatewayPreset`, and reports the clients' history with the verdict.
public enum GatewayScenario {
    public struct Options: Sendable {
        public var nodeCount = 1
        public var shardCount = 2
        /// With edges, all requests pass one, and they have faults of their own.
        public var edgeCount = 0
        public var clientCount = 4
        public var paymentCount = 20
        /// Seeds take these dialects in turn, by name or path; empty for the standard one.
        public var dialects: [String] = []
        /// False for a world in which nothing breaks.
        public var hasFaults = true
        /// The faults, in place of the seed's.
        public var faults: [GatewayFault]?
        /// Whether other programs of the merchant do something to the clients' payments meanwhile.
        public var contends = true
        /// Always puts the nodes on continents of their own, and not only by chance.
        public var isSpreadOut = false
        /// The number of nodes that clients ask; nil for all.
        public var askedNodeCount: Int?
        /// The number of programs that query the newest payments, each by way of one node, again
        /// and again.
        public var lookerCount = 0
        /// Something that is wrong on purpose.
        public var flaw: PlantedFlaw?
        /// Whether it is counted which faults meet which phases. The nodes are asked for it, so
        /// that a seed goes another way than without.
        public var countsPhases = false
        /// How long things break.
        public var faultDuration: Duration = .seconds(60)
        /// Receives every step, to examine one seed.
        public var onTraceLine: (@Sendable (String) -> Void)?

        public init() {}
    }

    public struct Verdict: Sendable {
        public let seed: UInt64
        /// The name of the acquirer's dialect.
        public let dialect: String
        public let traceHash: UInt64
        public let stepCount: UInt64
        public let virtualDuration: Duration
        public let paymentCount: Int
        public let requestCount: Int
        public let nodeStartCount: Int
        public let faultCounts: [String: Int]
        /// Holds that ran out.
        public let expiredHoldCount: Int
        /// How often nodes wrote to the acquirer, each time as the owner of a region's links.
        public let linkWriteCount: Int
        /// How many faults of each name met a phase; empty unless it was asked for.
        public let phaseCounts: [String: [ClusterPhase: Int]]
        /// The clients' history.
        public let history: PaymentHistory
        /// Empty when every promise was kept.
        public let violations: [String]
    }

    /// A world that cannot go on is a violation as well; the verdict has the history until then.
    public static func run(seed: UInt64, options: Options = Options()) throws -> Verdict {
        let preset = GatewayPreset(seed: seed, options)
        let labels = preset.plan.steps.map { preset.fault(of: $0)?.label }
        let tally = FaultTally()
        return try SimulatedChaos.play(
            preset.plan, onTraceLine: options.onTraceLine,
            prepare: { tally.follow($0, labels, countsPhases: options.countsPhases) }
        ) { run, seen in
            let workload = run.workloads.compactMap { $0 as? ContentionWorkload }[0]
            let (gateway, group) = (run.gateway, workload.group)
            // A run that broke off has not judged its history.
            let rest = seen.violations.isEmpty ? [] : group.historyViolations
            return Verdict(
                seed: seed, dialect: gateway.dialect.name, traceHash: seen.traceHash,
                stepCount: run.world.stepCount, virtualDuration: run.world.elapsed,
                paymentCount: workload.bookedCount ?? group.paymentCount,
                requestCount: group.senders.reduce(0) { $0 + $1.requestCount },
                nodeStartCount: gateway.nodeStartCount,
                faultCounts: tally.counts.merging(workload.edgeFaults.counts, uniquingKeysWith: +),
                expiredHoldCount: seen.counts["expired_hold"] ?? 0,
                linkWriteCount: gateway.links.writeCount,
                phaseCounts: tally.phases.take()?.counts ?? [:], history: group.recorder.history,
                violations: seen.violations + rest.filter { !seen.violations.contains($0) })
        }
    }

    /// Counts the faults that begin, by their labels.
    // Proof: only the world's thread uses it.
    private final class FaultTally: @unchecked Sendable {
        var counts: [String: Int] = [:]
        var phases: PhaseWatch?

        /// - Parameter labels: of the steps, which begin in their order.
        func follow(_ run: SimulationRun, _ labels: [String?], countsPhases: Bool) {
            var rest = labels[...]
            phases = countsPhases ? PhaseWatch(run.gateway) : nil
            phases?.start()
            run.chaos.objection = { [self] _ in
                if case let label?? = rest.popFirst() {
                    counts[label, default: 0] += 1
                    phases?.note(label)
                }
                if rest.isEmpty { phases?.stop() }
                return nil
            }
        }
    }

    /// Lets the world go on until nothing is open, or the time is up, and reads the state.
    static func settle(
        _ gateway: GatewayWorld, until end: Duration, areClientsDone: () throws -> Bool
    ) throws -> GatewaySnapshot {
        let world = gateway.world
        while true {
            try world.run(for: .seconds(4))
            let isOver = world.elapsed >= end
            // Reading the books of every shard costs as much as some seconds of the world: until
            // the end only those of the merchants are read, which alone have anything in them.
            guard try areClientsDone() || isOver else { continue }
            let snapshot = try GatewaySnapshot.read(gateway, of: gateway.merchantGroups)
            let isAtRest =
                !snapshot.payments.contains { $0.hasUnfinishedWork || $0.expires != nil }
                && snapshot.inFlightKeyCount == 0
            guard isAtRest || isOver else { continue }
            // The acquirer was read before the payments: its later changes are in the second
            // snapshot only.
            return try GatewaySnapshot.read(gateway)
        }
    }
}

extension GatewayScenario.Options {
    /// The options with the sizes and the faults of a script.
    public func playing(_ script: GatewayScript) -> GatewayScenario.Options {
        var options = self
        options.nodeCount = script.nodeCount
        options.clientCount = script.clientCount
        options.paymentCount = script.paymentCount
        options.faultDuration = .milliseconds(script.faultsEnd)
        options.faults = script.faults
        return options
    }
}

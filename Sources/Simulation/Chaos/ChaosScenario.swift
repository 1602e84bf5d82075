import Primitives

/// The plan of a run: a cluster, its load, what breaks, and what has to hold. A file, a mixed seed
/// and a preset's seed each give one.
public struct ChaosScenario: Hashable, Sendable {
    /// The file's name without its end.
    public var name: String
    /// Where it is, if it was named by its path.
    public var path: String?
    /// What breaks, in a sentence.
    public var about: String
    /// What should happen, in a sentence or two.
    public var expect = "Every invariant holds, and everything settles."
    public var cluster: ChaosCluster
    public var load: ChaosLoad
    public var steps: [ChaosStep]
    public var hypothesis: [ChaosExpectation] = []
    public var aborts: [ChaosAbort] = []
    /// How long after the end of a step requests may be slow or unanswered.
    public var recovery = Duration.seconds(3600)
    public var seed: UInt64
    /// Names of counts that have to occur, so that a regression cannot go stale.
    public var cases: [String] = []
    /// Whether a step without an effect fails the run. A drawn step often meets nothing.
    public var requiresEffects = false

    /// A plan that bounds no figure: only the invariants have to hold.
    public init(
        name: String, seed: UInt64, cluster: ChaosCluster, load: ChaosLoad, steps: [ChaosStep] = []
    ) {
        (self.name, self.seed, about) = (name, seed, "Seed \(seed) of \(name).")
        (self.cluster, self.load, self.steps) = (cluster, load, [])
        for step in steps { add(step) }
    }

    /// Appends a step, and names it if it has no name.
    public mutating func add(_ step: ChaosStep) {
        var step = step
        if step.name.isEmpty { step.name = "s\(steps.count + 1)" }
        steps.append(step)
    }

    public func has(workload kind: WorkloadKind) -> Bool {
        load.workloads.contains { $0.kind == kind }
    }

    /// A `recovery` as long as the load could never be missed, and so is no figure of the verdict.
    var boundsRecovery: Bool { recovery < load.duration && load.paymentsInTenSeconds > 0 }

    public func has(_ fault: ChaosFault) -> Bool { steps.contains { $0.fault == fault } }
}

/// The machines of a scenario.
public struct ChaosCluster: Hashable, Sendable {
    public struct Place: Hashable, Sendable {
        public let region: String
        /// Empty where the scenario names none.
        public let zone: String

        public init(region: String, zone: String = "") {
            self.region = region
            self.zone = zone
        }
    }

    /// There and back between two regions.
    public struct RoundTrip: Hashable, Sendable {
        public let first: String
        public let second: String
        public let duration: Duration
    }

    /// The `kind` of a link.
    public enum AcquirerKind: String, CaseIterable, Sendable {
        case iso8583, stripe, adyen, pix, paystack, sepa

        public var takesCards: Bool { [.iso8583, .stripe, .adyen].contains(self) }
    }

    /// One for each node.
    public var places: [Place]
    public var roundTrips: [RoundTrip]
    /// In the order in which payments try them. Faults meet the first, unless a step names another.
    public var links: [LinkPlan]
    /// At the founding; nil for two.
    public var shardCount: Int?
    /// The first nodes found the cluster, and the others join later; nil for all.
    public var founderCount: Int?
    /// Of `PlanOption.ofCluster`.
    public var options: PlanOptions = [:]
    /// Of `PlanOption.ofBounds`.
    public var bounds: PlanOptions = [:]
    /// An operator's node files and routing policy.
    public var files: ChaosFiles?
    /// The nodes' `cluster.replicas` and `cluster.replace_after`; nil for their defaults.
    public var replicaCount: Int?
    public var replaceAfter: Duration?
    /// With edges, every request passes one of them.
    public var edgeCount = 0

    public init(
        places: [Place], roundTrips: [RoundTrip] = [], acquirers: [AcquirerKind] = [.iso8583]
    ) {
        self.places = places
        self.roundTrips = roundTrips
        links = acquirers.map { LinkPlan($0) }
    }

    /// The nodes take the regions `region1`, `region2` and so on in turn.
    ///
    /// - Parameter regionCount: nil for a region each.
    public init(
        nodeCount: Int, regionCount: Int? = nil, shardCount: Int? = nil,
        links: [LinkPlan] = [LinkPlan(.iso8583)]
    ) {
        places = (0..<nodeCount).map { Place(region: "region\($0 % (regionCount ?? .max) + 1)") }
        (roundTrips, self.links, self.shardCount) = ([], links, shardCount)
    }

    public var acquirers: [AcquirerKind] { links.map(\.kind) }

    /// The place of a step's link in `links`; nil for an unknown name.
    public func place(ofLink name: String?) -> Int? {
        links.firstIndex { name == nil || $0.name == name }
    }

    /// Draws a round trip for each pair of regions.
    public mutating func spreadOut(milliseconds: ClosedRange<Int>, _ dice: inout PlanDice) {
        let regions = Set(places.map(\.region)).sorted()
        roundTrips = regions.enumerated().flatMap { place, second in
            regions[..<place].map {
                RoundTrip(first: $0, second: second, duration: dice.milliseconds(milliseconds))
            }
        }
    }

    /// Appends a link, unless there is one of its name.
    public mutating func add(_ link: LinkPlan) {
        if !links.contains(where: { $0.name == link.name }) { links.append(link) }
    }

    /// Whether a link leads to another counterpart than an ISO 8583 host.
    public var hasProcessors: Bool { links.contains { $0.kind != .iso8583 } }

    public var machines: [ChaosMachine] { places.indices.map { .node($0) } + [.acquirer] }

    /// The time that data takes in one direction while nothing is broken.
    public func distance(_ way: ChaosWay) -> Duration {
        guard case .node(let from) = way.from, case .node(let to) = way.to else { return .zero }
        return (roundTrip(from, to) ?? .zero) / 2
    }

    /// Between two nodes; nil within a region, and where nothing was said.
    public func roundTrip(_ first: Int, _ second: Int) -> Duration? {
        let regions = [places[first].region, places[second].region]
        return roundTrips.first {
            regions == [$0.first, $0.second] || regions == [$0.second, $0.first]
        }?.duration
    }
}

/// The customers of a scenario. They come whether others are served or not.
public struct ChaosLoad: Hashable, Sendable {
    /// New payments in ten seconds.
    public var paymentsInTenSeconds = 50
    public var duration = Duration.seconds(30)
    public var mix = ChaosMix()
    /// Customers go to them in turn. The first is "the shop", which targets and spikes mean.
    public var merchantCount = 1
    /// How often a request without a definite answer is sent again; nil for until it has one.
    public var retryCount: Int?
    /// Whether the shop has a server for events.
    public var hasWebhooks = true
    /// Data in the shop's shard before the first customer.
    public var storedMegabytes = 0
    /// The shop's devices, each of which queues a sale every second.
    public var deviceCount = 0
    /// The shop's daily subscriptions, which all renew at each `day-end`.
    public var subscriptionCount = 0
    /// They may outlast `duration`.
    public var workloads: [WorkloadPlan] = []

    public init() {}

    /// Only these workloads: no other customers, and no server for events.
    public init(_ workloads: [WorkloadPlan], duration: Duration = .seconds(5)) {
        (self.workloads, self.duration) = (workloads, duration)
        (paymentsInTenSeconds, hasWebhooks) = (0, false)
        merchantCount = workloads.map(\.merchant).max() ?? 1
    }
}

/// The operations of a load, in per cent; nil for the usual share.
public struct ChaosMix: Hashable, Sendable {
    /// Payments that are authorized first, and captured, raised or canceled later.
    public var holds: Int?
    /// Captured payments that are refunded.
    public var refunds: Int?
    /// Payments with a card that the bank declines.
    public var declines: Int?
    /// Answered requests that are sent once more.
    public var replays: Int?

    public init() {}
}

/// A state of the cluster that a step can wait for.
public enum ChaosCondition: String, CaseIterable, Sendable {
    case noLeader = "no leader"
    /// The shop's shard has another leader than at the beginning.
    case newLeader = "new leader"
    case breakerOpen = "breaker open"
    /// More than one in five of the last seconds' requests took over a second.
    case slowAnswers = "slow answers"
    /// The shop's shard is whole on other nodes than at the beginning.
    case newReplicas = "new replicas"
}

/// One thing that breaks.
public struct ChaosStep: Hashable, Sendable {
    public enum Start: Hashable, Sendable {
        /// Since the first customer.
        case at(Duration)
        /// After the end of an earlier step.
        case after(Int, Duration)
        /// Once so many payments were begun.
        case payments(Int)
        case when(ChaosCondition)
    }

    public enum Direction: String, CaseIterable, Sendable {
        case both
        /// Only what the target sends is met.
        case out
        /// Only what the target is sent is met.
        case `in`
    }

    /// The messages that a fault of the acquirer meets.
    public enum Messages: String, CaseIterable, Sendable {
        case all, authorization, advice, reversal
    }

    /// The duration of `for: ever`: longer than any run.
    public static let forever = Duration.seconds(3650 * 86_400)

    public var name: String
    public var fault: ChaosFault
    public var target: ChaosTarget
    /// The other side of connections.
    public var from: ChaosTarget
    public var direction: Direction
    public var amount: ChaosAmount?
    public var start: Start
    /// Zero for a momentary fault, and for one that only its `count` ends.
    public var duration: Duration
    /// The name of the link whose counterpart is "the acquirer"; nil for the first.
    public var link: String?
    /// Nil for those that the fault usually meets.
    public var messages: Messages?
    /// The number of messages after which a fault of the acquirer ends.
    public var count: Int?
    /// The response code of `acquirer-declining` or `acquirer-refusing`.
    public var code: String?
    /// In the scenario's file; 0 without one.
    public var line = 0

    public init(
        _ fault: ChaosFault, name: String = "", target: ChaosTarget? = nil,
        from: ChaosTarget = .rest, direction: Direction = .both, by amount: ChaosAmount? = nil,
        start: Start, for duration: Duration = .zero, link: String? = nil,
        messages: Messages? = nil, count: Int? = nil, code: String? = nil
    ) {
        (self.name, self.fault, self.from, self.direction) = (name, fault, from, direction)
        self.target = target ?? (fault.subject == .acquirer ? .acquirer : .rest)
        (self.amount, self.start, self.duration) = (amount, start, duration)
        (self.link, self.messages, self.count, self.code) = (link, messages, count, code)
    }

    /// Whether it never heals.
    public var isPermanent: Bool { duration == Self.forever }
}

/// The value of `by`.
public enum ChaosAmount: Hashable, Sendable {
    case time(Duration)
    /// 1 to 90; negative for a clock that runs slow.
    case percent(Int)
    case factor(Int)
    case kilobytesPerSecond(Int)
    case text(String)
}

/// A figure of the load, measured over a phase.
public enum ChaosProbe: String, CaseIterable, Sendable {
    /// The share of requests with a definite answer at the end, in per cent.
    case answered
    /// The share of requests with a definite answer within a second, in per cent.
    case prompt
    /// The share of customers whose payment has its right outcome within a second: availability.
    case served
    /// The time within which half of the answers came, in milliseconds.
    case median
    /// The same for 99 of 100.
    case p99

    var isShare: Bool { self != .median && self != .p99 }
}

/// What a figure has to be.
public struct ChaosBound: Hashable, Sendable {
    public enum Side: Sendable {
        case atLeast, atMost
    }

    public let side: Side
    /// Per cent, or milliseconds.
    public let value: Int

    public func holds(_ figure: Double) -> Bool {
        side == .atLeast ? figure >= Double(value) : figure <= Double(value)
    }
}

/// A part of the steady state.
public struct ChaosExpectation: Hashable, Sendable {
    public enum Phase: String, CaseIterable, Sendable {
        /// Until the first fault.
        case before
        /// While something is broken, and until it has to have recovered.
        case during
        case after
        case always
        /// In every five seconds of the load.
        case continuous
    }

    public let probe: ChaosProbe
    public let phase: Phase
    public let bound: ChaosBound
}

/// Ends the run, and every fault, when a figure stays out of its bound for so long.
public struct ChaosAbort: Hashable, Sendable {
    public let probe: ChaosProbe
    public let bound: ChaosBound
    public let patience: Duration
}

extension ChaosScenario {
    /// Simulated disks are in memory, with every replica's journal and state.
    private static let simulatedMegabytesMax = 50

    /// Why a back-end cannot play it, with the line of the file; nil where it can.
    public func obstacle(on backend: ChaosBackend) -> (reason: String, line: Int?)? {
        for step in steps {
            guard let reason = step.fault.obstacle(on: backend) else { continue }
            return ("\(step.fault.rawValue) is not possible here: \(reason)", step.line)
        }
        guard backend == .simulated else { return realObstacle(on: backend) }
        guard load.storedMegabytes > Self.simulatedMegabytesMax else { return nil }
        return ("load.stored is at most \(Self.simulatedMegabytesMax)MB in virtual time", nil)
    }

    private func realObstacle(on backend: ChaosBackend) -> (reason: String, line: Int?)? {
        if backend != .deployed, cluster.links.count > 1 {
            return ("a second acquirer is not possible here: this back-end starts one", nil)
        }
        if cluster.edgeCount > 0 || load.deviceCount > 0 {
            return ("edges and devices are not possible here: they run in virtual time", nil)
        }
        let keys: [(String, Bool)] = [
            ("load.workloads", !load.workloads.isEmpty), ("cases", !cases.isEmpty),
            ("load.rate: 0/s", load.paymentsInTenSeconds == 0),
            ("cluster.files", cluster.files != nil), ("cluster.bounds", cluster.bounds != [:]),
            ("cluster.shards", cluster.shardCount != nil),
            ("cluster.founders", cluster.founderCount != nil),
            ("cluster.\(cluster.options.names.first ?? "")", cluster.options != [:]),
            ("a link with options", cluster.links.contains { $0.options != [:] }),
        ]
        if let (key, _) = keys.first(where: \.1) {
            return ("\(key) runs only in virtual time", nil)
        }
        for step in steps {
            guard let part = virtualPart(of: step) else { continue }
            return ("\(part) runs only in virtual time", step.line)
        }
        return nil
    }

    private func virtualPart(of step: ChaosStep) -> String? {
        if let conflict = realConflict(of: step) { return conflict }
        if step.isPermanent { return "for: ever" }
        if step.count != nil { return "count" }
        if [.restore, .dayEnd].contains(step.fault), step.amount != nil || cluster.hasProcessors {
            return "a \(step.fault.rawValue) with by, or with a processor,"
        }
        return nil
    }

    /// Whether real processes can play each part of the file, but not the parts together.
    public var hasRealConflict: Bool { steps.contains { realConflict(of: $0) != nil } }

    private func realConflict(of step: ChaosStep) -> String? {
        if step.fault == .dayEnd, cluster.hasProcessors { return "a day-end with a processor" }
        if step.fault == .restore, load.hasWebhooks || load.subscriptionCount > 0 {
            return "a restore with load.webhooks or load.subscriptions"
        }
        if step.fault == .restore, cluster.places.count == 1 { return "a restore of one node" }
        let others = steps.filter { $0.fault.subject == .acquirer && $0.name != step.name }
        return step.fault.subject == .acquirer && others.contains(where: step.overlaps)
            ? "more than one fault of the acquirer at a time" : nil
    }
}

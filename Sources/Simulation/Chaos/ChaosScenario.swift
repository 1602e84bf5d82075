import Primitives

/// A scenario: a cluster, its load, what breaks, and what has to hold.
public struct ChaosScenario: Sendable {
    /// The file's name without its end.
    public let name: String
    /// Where it is, if it was named by its path.
    public var path: String?
    /// What breaks, in a sentence.
    public let about: String
    /// What should happen, in a sentence or two.
    public let expect: String
    public let cluster: ChaosCluster
    public let load: ChaosLoad
    public let steps: [ChaosStep]
    public let hypothesis: [ChaosExpectation]
    public let aborts: [ChaosAbort]
    /// How long after the end of a step requests may be slow or unanswered.
    public let recovery: Duration
    public var seed: UInt64

    /// A `recovery` as long as the load could never be missed, and so is no figure of the verdict.
    var boundsRecovery: Bool { recovery < load.duration }

    public func has(_ fault: ChaosFault) -> Bool { steps.contains { $0.fault == fault } }
}

/// The machines of a scenario.
public struct ChaosCluster: Sendable {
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
    public enum AcquirerKind: String, Sendable {
        case iso8583, stripe, adyen, pix, paystack, sepa

        public var takesCards: Bool { [.iso8583, .stripe, .adyen].contains(self) }
    }

    /// One for each node.
    public let places: [Place]
    public let roundTrips: [RoundTrip]
    /// In the order in which payments try them. Faults meet the first.
    public let acquirers: [AcquirerKind]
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
        self.acquirers = acquirers
    }

    /// Whether payments go to Stripe or Adyen.
    public var hasProcessors: Bool { acquirers != [.iso8583] }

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
public struct ChaosLoad: Sendable {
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
public struct ChaosStep: Sendable {
    public enum Start: Sendable {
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

    public let name: String
    public let fault: ChaosFault
    public let target: ChaosTarget
    /// The other side of connections.
    public let from: ChaosTarget
    public let direction: Direction
    public let amount: ChaosAmount?
    public let start: Start
    /// Zero for a momentary fault.
    public let duration: Duration
    /// In the scenario's file.
    public let line: Int
}

/// The value of `by`.
public enum ChaosAmount: Hashable, Sendable {
    case time(Duration)
    /// 1 to 90; negative for a clock that runs slow.
    case percent(Int)
    case factor(Int)
    case kilobytesPerSecond(Int)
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
public struct ChaosExpectation: Sendable {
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
public struct ChaosAbort: Sendable {
    public let probe: ChaosProbe
    public let bound: ChaosBound
    public let patience: Duration
}

extension ChaosScenario {
    /// Simulated disks are in memory, with every replica's journal and state.
    private static let simulatedMegabytesMax = 50
    /// Each sale of a simulated restore has a higher amount, and must fit the offline limit.
    private static let restoredSaleCountMax = 240

    /// Why a back-end cannot play it, with the line of the file; nil where it can.
    public func obstacle(on backend: ChaosBackend) -> (reason: String, line: Int?)? {
        for step in steps {
            guard let reason = step.fault.obstacle(on: backend) else { continue }
            return ("\(step.fault.rawValue) is not possible here: \(reason)", step.line)
        }
        if let reason = restoreObstacle(on: backend) { return reason }
        if backend != .simulated, cluster.acquirers.count > 1 {
            return ("a second acquirer is not possible here: this back-end starts one", nil)
        }
        if backend != .simulated, cluster.edgeCount > 0 || load.deviceCount > 0 {
            return ("edges and devices are not possible here: they run in virtual time", nil)
        }
        guard backend == .simulated, load.storedMegabytes > Self.simulatedMegabytesMax else {
            return nil
        }
        return ("load.stored is at most \(Self.simulatedMegabytesMax)MB in virtual time", nil)
    }

    private func restoreObstacle(on backend: ChaosBackend) -> (reason: String, line: Int?)? {
        let restores = steps.filter { $0.fault == .restore }
        guard backend == .simulated else {
            return restores.first { $0.amount != nil || cluster.hasProcessors }.map {
                ("a restore with a lag or a processor runs only in virtual time", $0.line)
            }
        }
        guard let line = restores.first?.line else { return nil }
        let known: [ChaosFault] = [.restore, .acquirerKilled, .devicesOffline, .devicesTwice]
        if let other = steps.first(where: { !known.contains($0.fault) }) {
            return ("\(other.fault.rawValue) cannot join a restore in virtual time", other.line)
        }
        let keys = [
            ("cluster.round_trips", !cluster.roundTrips.isEmpty),
            ("cluster.replace_after", cluster.replaceAfter != nil),
            ("cluster.edges", cluster.edgeCount > 0), ("load.mix", load.mix != ChaosMix()),
            ("load.merchants", load.merchantCount > 1), ("load.retries", load.retryCount != nil),
            ("load.stored", load.storedMegabytes > 0),
        ]
        if let (key, _) = keys.first(where: \.1) {
            return ("a restore in virtual time does not support \(key)", line)
        }
        let rate = load.paymentsInTenSeconds + 10 * load.deviceCount
        let most = Self.restoredSaleCountMax
        guard rate * Int(load.duration.wholeMilliseconds) > most * 10_000 else { return nil }
        return ("a restore in virtual time takes up to \(most) sales, with those of devices", line)
    }
}

import Primitives

/// What a back-end saw of a step.
public struct StepRecord: Sendable {
    public let disturbance: Disturbance
    /// Since the first customer.
    public let begun: Duration
    public var ended: Duration?
    /// The proof that the fault took effect; nil without one.
    public var evidence: String?

    public init(_ disturbance: Disturbance, begun: Duration) {
        self.disturbance = disturbance
        self.begun = begun
    }
}

/// All that a back-end reports of a run.
public struct ChaosObservation: Sendable {
    public var traffic = TrafficLog()
    /// By the step's number.
    public var steps: [Int: StepRecord] = [:]
    /// When which node began to lead the shop's shard.
    public var leaders: [(at: Duration, node: String)] = []
    /// When a breaker opened, and when all were closed again.
    public var breakers: [(at: Duration, isOpen: Bool)] = []
    public var paymentCount = 0
    /// Broken promises: each begins with its number, such as P2.
    public var violations: [String] = []
    public var abortReason: String?
    /// After an abort: how long the probes took, and the faults that they still found.
    public var removal: (took: Duration, leftovers: [String])?
    /// The time of the whole run on its back-end's clock, with start and checks.
    public var duration = Duration.zero
    /// How often each case occurred, in the workloads, the operations and the checks.
    public var counts: [String: Int] = [:]
    /// The names of workloads that did nothing.
    public var idleWorkloads: [String] = []
    /// Promises that the back-end could not check: each begins with its number, and says why.
    public var unchecked: [String] = []
    /// Equal for equal runs in virtual time.
    public var traceHash: UInt64 = 0

    public init() {}
}

/// The verdict on a run, for people and machines.
public struct ChaosVerdict: Codable, Sendable {
    public struct Promise: Codable, Sendable {
        public let promise: String
        public let isKept: Bool
        /// What breaks it.
        public let details: [String]
        /// The reason why the back-end could not check it, or a part of it.
        public var notChecked: String?
    }

    public struct Figure: Codable, Sendable {
        public let what: String
        /// Nil where nothing was measured, which keeps no bound.
        public let value: String?
        public let isKept: Bool
    }

    public struct Step: Codable, Sendable {
        public let name: String
        public let fault: String
        public let words: String
        /// Machines or connections.
        public let subject: String?
        public let beginMilliseconds: Int64?
        public let endMilliseconds: Int64?
        /// Nil for a fault that did not take effect.
        public let evidence: String?
        /// How long requests were slow, or payments failed, from the beginning on.
        public let recoveryMilliseconds: Int64?
    }

    /// A second of the load.
    public struct Second: Codable, Sendable {
        public let requests: Int
        public let prompt: Int
        /// The customers that came, and those of them that were served.
        public let payments: Int
        public let served: Int
        /// Tries without a definite answer, and payments that failed with a good card.
        public let errors: Int
        public let medianMilliseconds: Int?
        public let p99Milliseconds: Int?
    }

    public struct Leader: Codable, Sendable {
        public let node: String
        public let sinceMilliseconds: Int64
    }

    public struct Breaker: Codable, Sendable {
        public let isOpen: Bool
        public let sinceMilliseconds: Int64
    }

    public let scenario: String
    /// Of a scenario outside the folder.
    public let path: String?
    public let about: String
    public let expect: String
    public let backend: String
    public let seed: UInt64
    public let isPassed: Bool
    public let abortReason: String?
    public let payments: Int
    public let requests: Int
    /// The share of payments that were served within a second, in per cent.
    public let availability: Double?
    public let p99Milliseconds: Int?
    public let durationMilliseconds: Int64
    /// From an abort until probes found every fault removed.
    public let removalMilliseconds: Int64?
    public let promises: [Promise]
    public let figures: [Figure]
    public let steps: [Step]
    /// Whether a step without evidence fails the run.
    public let requiresEffects: Bool
    public let leaders: [Leader]
    public let breakers: [Breaker]
    public let seconds: [Second]
    /// How often each case occurred.
    public let counts: [String: Int]
    /// The workloads that did nothing, and so prove nothing.
    public let idleWorkloads: [String]
    /// The command that plays the same again.
    public let replay: String

    private static let promiseNames = [
        ("P1", "no acknowledged change is lost"),
        ("P2", "every payment is charged once, and the acquirer's journal agrees"),
        ("P3", "no outcome stays unknown"),
        ("P4", "what customers saw is linearizable, and replays are equal to the byte"),
        ("P5", "all replicas have the same state"),
        ("P6", "the books balance"),
        ("P7", "every request is answered within its time"),
        ("P8", "no event is missing, doubled or untrue"),
    ]

    public init(
        _ scenario: ChaosScenario, on backend: ChaosBackend, _ seen: ChaosObservation,
        replay: String
    ) {
        self.scenario = scenario.name
        path = scenario.path
        about = scenario.about
        expect = scenario.expect
        self.backend = backend.rawValue
        seed = scenario.seed
        abortReason = seen.abortReason
        payments = seen.paymentCount
        requests = seen.traffic.count
        let whole = [Duration.zero..<scenario.load.duration]
        availability = seen.traffic.figure(.served, in: whole, at: seen.duration)
        p99Milliseconds = seen.traffic.figure(.p99, in: whole, at: seen.duration).map { Int($0) }
        durationMilliseconds = seen.duration.wholeMilliseconds
        removalMilliseconds = seen.removal.flatMap {
            $0.leftovers.isEmpty ? $0.took.wholeMilliseconds : nil
        }
        breakers = seen.breakers.map {
            Breaker(isOpen: $0.isOpen, sinceMilliseconds: $0.at.wholeMilliseconds)
        }
        self.replay = replay
        (counts, idleWorkloads) = (seen.counts, seen.idleWorkloads)
        let promises = Self.promises(seen.violations, unchecked: seen.unchecked)
        let figures = Self.figures(scenario, seen)
        let steps = scenario.steps.enumerated().map { number, step in
            Step(step, seen.steps[number], seen.traffic)
        }
        self.promises = promises
        self.figures = figures
        (self.steps, requiresEffects) = (steps, scenario.requiresEffects)
        leaders = seen.leaders.map {
            Leader(node: $0.node, sinceMilliseconds: $0.at.wholeMilliseconds)
        }
        seconds = Self.seconds(scenario.load.duration, seen.traffic)
        isPassed =
            seen.abortReason == nil && promises.allSatisfy(\.isKept) && figures.allSatisfy(\.isKept)
            && steps.allSatisfy { $0.evidence != nil || !scenario.requiresEffects }
    }

    private static func promises(_ violations: [String], unchecked: [String]) -> [Promise] {
        var rest = violations
        var promises = promiseNames.map { number, name in
            let broken = violations.filter { $0.hasPrefix(number) }
            rest.removeAll { $0.hasPrefix(number) }
            let reasons = unchecked.filter { $0.hasPrefix(number) }.map { $0.dropFirst(3) }
            return Promise(
                promise: name, isKept: broken.isEmpty, details: broken,
                notChecked: reasons.isEmpty ? nil : reasons.joined(separator: "; "))
        }
        if !rest.isEmpty {
            promises.append(
                Promise(promise: "the run came to its end", isKept: false, details: rest))
        }
        return promises
    }

    // MARK: Figures

    private static func figures(
        _ scenario: ChaosScenario, _ seen: ChaosObservation
    ) -> [Figure] {
        let phases = Phases(scenario, seen)
        var figures = scenario.hypothesis.map { expectation in
            let ranges = phases.ranges(expectation.phase)
            let values = (expectation.phase == .continuous ? ranges.map { [$0] } : [ranges])
                .compactMap { seen.traffic.figure(expectation.probe, in: $0, at: seen.duration) }
            let value = expectation.bound.side == .atLeast ? values.min() : values.max()
            return Figure(
                what: expectation.words,
                value: value.map { ChaosText.figure($0, expectation.probe) },
                isKept: value.map { expectation.bound.holds($0) } ?? false)
        }
        for (number, step) in scenario.steps.enumerated() where scenario.boundsRecovery {
            guard let record = seen.steps[number] else { continue }
            // Customers have to be served again although a permanent fault stays.
            let end = step.isPermanent ? record.begun : record.ended ?? record.begun
            // Slow answers after the beginning of a later step are that step's.
            let next = seen.steps.values.map(\.begun).filter { $0 > end && $0 < phases.end }.min()
            if let next, !seen.traffic.hasRequests(from: end, until: next) { continue }
            let took = seen.traffic.recovery(since: end, until: next ?? phases.end)
            // Only requests after the last slow one show a recovery.
            let isKnown =
                next != nil || took > scenario.recovery
                || seen.traffic.hasRequests(from: end + took, until: phases.end)
            figures.append(
                Figure(
                    what: "\(step.name): customers are served again within "
                        + ChaosText.time(scenario.recovery),
                    value: isKnown ? ChaosText.time(took) : nil,
                    isKept: isKnown && took <= scenario.recovery))
        }
        for name in scenario.cases {
            let count = seen.counts[name] ?? 0
            figures.append(
                Figure(
                    what: "the case \(name) occurs", value: "seen \(count) times", isKept: count > 0
                ))
        }
        if let (took, leftovers) = seen.removal {
            figures.append(
                Figure(
                    what: "the abort removes every fault within 1 s",
                    value: ([ChaosText.time(took)] + leftovers).joined(separator: "; "),
                    isKept: leftovers.isEmpty && took <= .seconds(1)))
        }
        return figures
    }

    private static func seconds(_ duration: Duration, _ traffic: TrafficLog) -> [Second] {
        let count = Int(duration.wholeMilliseconds / 1000)
        var made = [[TrafficLog.Request]](repeating: [], count: count)
        for request in traffic.requests {
            let place = Int(request.begun.wholeMilliseconds / 1000)
            if made.indices.contains(place) { made[place].append(request) }
        }
        return made.map { requests in
            let latencies = requests.compactMap { $0.latency?.wholeMilliseconds }.sorted()
            func percentile(_ percent: Int) -> Int? {
                latencies.isEmpty
                    ? nil
                    : Int(latencies[min(latencies.count - 1, latencies.count * percent / 100)])
            }
            return Second(
                requests: requests.count,
                prompt: requests.count(where: \.isPrompt),
                payments: requests.count(where: \.isPayment),
                served: requests.count(where: \.isServed),
                errors: requests.reduce(0) { $0 + $1.errorCount + ($1.isFailed ? 1 : 0) },
                medianMilliseconds: percentile(50), p99Milliseconds: percentile(99))
        }
    }
}

extension ChaosVerdict.Figure {
    /// Why it is not kept.
    public var finding: String {
        value.map { "it is \($0)" }
            ?? "not measured, as no request was begun then; let the load last longer, or move "
            + "the steps"
    }
}

extension ChaosVerdict.Step {
    fileprivate init(_ step: ChaosStep, _ record: StepRecord?, _ traffic: TrafficLog) {
        name = step.name
        fault = step.fault.rawValue
        words = step.words
        subject = record?.disturbance.subject
        beginMilliseconds = record?.begun.wholeMilliseconds
        endMilliseconds = record.map { ($0.ended ?? $0.begun).wholeMilliseconds }
        evidence = record?.evidence
        recoveryMilliseconds = record.map {
            traffic.recovery(since: $0.begun, until: .seconds(86_400)).wholeMilliseconds
        }
    }
}

/// The parts of a run that hypotheses speak of.
private struct Phases {
    let end: Duration
    private let disturbed: [Range<Duration>]

    init(_ scenario: ChaosScenario, _ seen: ChaosObservation) {
        end = scenario.load.duration
        disturbed = seen.steps.values.map { record in
            record.begun..<((record.ended ?? record.begun) + scenario.recovery)
        }
    }

    func ranges(_ phase: ChaosExpectation.Phase) -> [Range<Duration>] {
        let first = disturbed.map(\.lowerBound).min() ?? end
        let last = disturbed.map(\.upperBound).max() ?? end
        return switch phase {
        case .before: [.zero..<first]
        case .during: disturbed
        case .after: last < end ? [last..<end] : []
        case .always: [.zero..<end]
        case .continuous:
            (0...max(0, end.wholeMilliseconds / 1000 - 5)).map {
                Duration.seconds($0)..<Duration.seconds($0 + 5)
            }
        }
    }
}

public import Environment
import FoundationEssentials
import Glibc
import Primitives
import Synchronization
public import Telemetry

/// Runs the OWASP Core Rule Set on a worker, within a budget for each request and one for all. The
/// first request loads the library and the rules.
public final class CoreRuleSet: RequestInspector {
    private struct Load {
        var state = "not loaded yet"
        var isUnavailable = false
        var waitingCount = 0
        /// The time at which all work so far is within the share.
        var paidAt: MonotonicInstant
    }

    private let folder: String
    private let loop: any NodeLoop
    private let worker: any BlockingWorker
    private let onFailure: @Sendable (InspectionFailure) -> Void
    private let outcomes: MetricRegistry.Counter
    private let times: MetricRegistry.Histogram
    private let load: Mutex<Load>
    /// Worker only.
    private let engine = Mutex<RuleEngine?>(nil)

    /// No slice begins after this processor time, which leaves the last one and the API room
    /// within 20 ms.
    private static let budget = Duration.milliseconds(6)
    /// So many slices run in any case: a small request gets the same verdict on a slow machine.
    private static let callCountMin = 3
    /// A request waits for at most so many others.
    private static let waitingCountMax = 16
    /// A flood gets a fifth of a core, after the share of five seconds at once.
    private static let shareDivisor = 5
    private static let advanceMax = Duration.seconds(5)

    /// - Parameter onFailure: is called once, if the library or the rules cannot be loaded.
    public init(
        folder: String, loop: any NodeLoop, worker: any BlockingWorker, metrics: MetricRegistry,
        onFailure: @escaping @Sendable (InspectionFailure) -> Void
    ) {
        self.folder = folder
        self.loop = loop
        self.worker = worker
        self.onFailure = onFailure
        load = Mutex(Load(paidAt: loop.now))
        outcomes = metrics.counter(
            "sunny_inspections_total", "Requests given to the Core Rule Set.", labels: "outcome")
        times = metrics.histogram(
            "sunny_inspection_seconds", "The CPU time of an inspection by the Core Rule Set.")
        do { _ = try files() } catch { load.withLock { $0.state = "unavailable: \(error)" } }
    }

    public var state: String { load.withLock { $0.state } }

    public func inspect(_ request: InspectedRequest) async -> InspectionVerdict {
        let obstacle: String? = load.withLock { load in
            if load.isUnavailable { return "unavailable" }
            guard load.waitingCount < Self.waitingCountMax, load.paidAt < loop.now + Self.advanceMax
            else { return "busy" }
            load.waitingCount += 1
            return nil
        }
        if let obstacle {
            outcomes.add(1, obstacle)
            return .skipped
        }
        let verdict = await worker.run(on: loop) { self.work(on: request) }
        load.withLock { $0.waitingCount -= 1 }
        switch verdict {
        case .clean: outcomes.add(1, "clean")
        case .attack: outcomes.add(1, "attack")
        case .unfinished: outcomes.add(1, "unfinished")
        case .skipped: outcomes.add(1, "unavailable")
        }
        return verdict
    }

    private func work(on request: InspectedRequest) -> InspectionVerdict {
        engine.withLock { engine in
            if engine == nil, !load.withLock({ $0.isUnavailable }) { engine = makeEngine() }
            guard let engine else { return .skipped }
            let start = Self.threadTime
            let verdict = Self.judge(request, engine, until: start + Self.budget)
            let cost = Self.threadTime - start
            times.observe(microseconds: cost.wholeNanoseconds / 1000)
            load.withLock { $0.paidAt = max($0.paidAt, loop.now) + cost * Self.shareDivisor }
            return verdict
        }
    }

    private static func judge(
        _ request: InspectedRequest, _ engine: RuleEngine, until deadline: Duration
    ) -> InspectionVerdict {
        var pending = Array(RequestSlice.all(of: request).reversed())
        var (callCount, assuredCount) = (0, callCountMin)
        while let slice = pending.popLast() {
            if callCount >= assuredCount, threadTime > deadline { return .unfinished }
            callCount += 1
            if let rule = engine.match(slice) {
                guard slice.fields.count > 1 else {
                    let kind = RuleTuning.kinds.first { $0.key == rule / 1000 }?.value
                    return .attack(rule: rule, kind: kind ?? "attack")
                }
                // The second sign that a rule needs may have been another field's.
                pending += slice.singles.reversed()
                // The first match is decided in any case, or a slow machine would let it pass.
                if callCount <= callCountMin, assuredCount == callCountMin {
                    assuredCount += slice.fields.count
                }
            }
        }
        return .clean
    }

    private static var threadTime: Duration {
        var time = timespec()
        unsafe clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }

    private func makeEngine() -> RuleEngine? {
        do throws(InspectionFailure) {
            let texts = try files().map { (path) throws(InspectionFailure) in
                guard let text = FileManager.default.contents(atPath: path) else {
                    throw InspectionFailure("\(path) cannot be read")
                }
                return Array(text)
            }
            let engine = try RuleEngine(rules: RuleTuning.text(files: texts, in: folder))
            // The first call is slow, and must not use a request's budget.
            _ = engine.match(RequestSlice(fields: [([0x61], [0x27])]))
            load.withLock { $0.state = "loaded" }
            return engine
        } catch {
            load.withLock { ($0.state, $0.isUnavailable) = ("unavailable: \(error)", true) }
            onFailure(error)
            return nil
        }
    }

    private func files() throws(InspectionFailure) -> [String] {
        let names = ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted()
        let chosen = RuleTuning.kinds.flatMap { number, _ in
            names.filter { $0.hasPrefix("REQUEST-\(number)-") && $0.hasSuffix(".conf") }
        }
        guard !chosen.isEmpty else { throw InspectionFailure("\(folder) has no rules") }
        return chosen.map { "\(folder)/\($0)" }
    }
}

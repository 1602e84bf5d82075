import Chaos
import CommandKit
import ConfigText
import Glibc
import Primitives
import Synchronization

/// Plays one scenario at a time, by `sunny chaos run` in a process of its own. The run makes its
/// own cluster: the one that the console shows is never touched.
final class ChaosRuns: Sendable {
    struct Scenario: Encodable {
        let name: String
        let about: String
        /// Empty for a file with a mistake, which `about` then names.
        let backends: [String]
        let faults: [String]
        let nodeCount: Int
        let seconds: Int64
        /// A text, as JavaScript's numbers have 53 bits.
        let seed: String
        let explanation: String?
    }

    struct Order: Decodable {
        let scenario: String
        let backend: String
        let seed: String
        /// Drawn by the page for each form: a form that is sent twice starts one run.
        let token: String
    }

    struct Status: Encodable {
        struct Run: Encodable {
            enum State: String, Encodable {
                case running, stopping, ended
            }

            let scenario: String
            let backend: String
            let seconds: Int64
            let state: State
            /// The last lines that it printed.
            let lines: [String]
            /// The file with its verdict; nil for a run that has none.
            let report: String?
        }

        /// The present or last one.
        let run: Run?
    }

    private struct Run {
        let scenario: String
        let backend: ChaosBackend
        let seconds: Int64
        /// Of its files, without the ending.
        let name: String
        let pid: pid_t
        var state = Status.Run.State.running
    }

    private struct State {
        var run: Run?
        var tokens: [String] = []
    }

    let reports: ChaosReports
    private let option: ScenarioOption
    private let state = Mutex(State())

    /// `host` needs root.
    private static let backends = [ChaosBackend.simulated, .proxy]
    /// Ten minutes of a run.
    private static let lineCountMax = 600
    /// More forms than are open in all tabs.
    private static let tokenCountMax = 256

    init(_ option: ScenarioOption, reports: ChaosReports) {
        self.option = option
        self.reports = reports
    }

    // MARK: Scenarios

    func scenarios() throws -> [Scenario] {
        try option.names().map { describe($0, isWhole: false) }
    }

    func scenario(_ name: String) throws -> Scenario { describe(try known(name), isWhole: true) }

    /// `ScenarioOption` also reads paths, which the page may not name.
    private func known(_ name: String) throws -> String {
        guard try option.names().contains(name), !name.hasSuffix(".yaml") else {
            throw ConsoleRefusal(
                404, "there is no such scenario", remedy: "choose one from the list")
        }
        return name
    }

    private func describe(_ name: String, isWhole: Bool) -> Scenario {
        do throws(CommandFailure) {
            let scenario = try option.read(name)
            return Scenario(
                name: name, about: scenario.about,
                backends: Self.backends.filter { scenario.obstacle(on: $0) == nil }.map(\.rawValue),
                faults: Set(scenario.steps.map(\.fault.rawValue)).sorted(),
                nodeCount: scenario.cluster.places.count,
                seconds: scenario.load.duration.components.seconds, seed: "\(scenario.seed)",
                explanation: isWhole ? scenario.explanation : nil)
        } catch {
            return Scenario(
                name: name, about: ConsoleRefusal(error).what, backends: [], faults: [],
                nodeCount: 0, seconds: 0, seed: "", explanation: isWhole ? error.remedy : nil)
        }
    }

    // MARK: Runs

    func start(_ order: Order) throws {
        let scenario = try option.read(known(order.scenario))
        guard let backend = Self.backends.first(where: { $0.rawValue == order.backend }) else {
            throw ConsoleRefusal.unreadable
        }
        guard let seed = UInt64(order.seed) else {
            throw ConsoleRefusal(
                400, "the seed is not a whole number from 0 to \(UInt64.max)", remedy: "correct it")
        }
        if let obstacle = scenario.obstacle(on: backend) {
            throw ConsoleRefusal(400, obstacle.reason, remedy: "choose another back-end")
        }
        try state.withLock { state in
            guard !state.tokens.contains(order.token) else { return }
            if let run = Self.look(at: &state), run.state != .ended {
                throw ConsoleRefusal(
                    409, "\(run.scenario) is running", remedy: "wait for its end, or stop it")
            }
            state.run = try launch(order.scenario, scenario, backend, seed)
            state.tokens = state.tokens.suffix(Self.tokenCountMax) + [order.token]
        }
    }

    private func launch(
        _ title: String, _ scenario: ChaosScenario, _ backend: ChaosBackend, _ seed: UInt64
    ) throws(CommandFailure) -> Run {
        try Files.makeFolder(reports.folder)
        let name = "\(CivilClock.now.milliseconds)-\(title)"
        let stem = "\(reports.folder)/\(name)"
        let arguments =
            ["chaos", "run", "--progress", "--backend", backend.rawValue, "--seed", "\(seed)"]
            + ["--json", stem + ".json"] + option.arguments + ["--", title]
        let process = try DemoProcess.start(title, arguments, mark: stem, log: stem + ".log")
        return Run(
            scenario: title, backend: backend, seconds: scenario.load.duration.components.seconds,
            name: name, pid: process.pid)
    }

    /// A run with real processes ends its faults and still gives a verdict; a simulated one ends.
    func stop() {
        state.withLock { state in
            guard let run = Self.look(at: &state), run.state == .running else { return }
            kill(run.pid, SIGTERM)
            state.run?.state = .stopping
        }
    }

    func status() -> Status {
        guard let run = state.withLock({ Self.look(at: &$0) }) else { return Status(run: nil) }
        let stem = "\(reports.folder)/\(run.name)"
        let lines = (Files.read(stem + ".log") ?? []).split(separator: UInt8(ascii: "\n"))
        let hasReport = run.state == .ended && Files.exists(stem + ".json")
        return Status(
            run: Status.Run(
                scenario: run.scenario, backend: run.backend.rawValue, seconds: run.seconds,
                state: run.state,
                lines: lines.suffix(Self.lineCountMax).map { String(decoding: $0, as: UTF8.self) },
                report: hasReport ? run.name + ".json" : nil))
    }

    /// The only place that reaps the process: until then its number is no other's.
    private static func look(at state: inout State) -> Run? {
        if let run = state.run, run.state != .ended, waitpid(run.pid, nil, WNOHANG) != 0 {
            state.run?.state = .ended
        }
        return state.run
    }
}

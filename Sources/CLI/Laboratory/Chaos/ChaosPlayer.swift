import Admin
import Chaos
import CommandKit
import ConfigText
import Foundation
import Glibc
import Simulator
import Synchronization

/// Plays scenarios side by side on one back-end, and prints each verdict when it is there.
struct ChaosPlayer: Sendable {
    let output: OutputOption
    let backend: ChaosBackend
    /// Further options of the command that replays a scenario.
    let options: [String]
    var foreign: ForeignCluster?
    var isTraced = false
    var oldRelease: String?
    var metricsFile: String?
    /// Also where no person waits.
    var showsProgress = false
    /// Whether scenarios come with several seeds.
    var hasSeeds = false

    private typealias Progress = @Sendable (Duration, String) -> Void

    private static let isInterrupted = Atomic(false)

    /// Leaves out the scenarios that the back-end cannot play, and says so.
    func possible(of scenarios: [ChaosScenario]) -> [ChaosScenario] {
        scenarios.filter { scenario in
            guard let obstacle = scenario.obstacle(on: backend) else { return true }
            output.tellProgress("skipped \(scenario.name): \(obstacle.reason)")
            return false
        }
    }

    func play(_ scenarios: [ChaosScenario], jobs: Int?) throws -> [ChaosVerdict] {
        try scenarios.forEach(check)
        if backend != .simulated { try prepareProcess() }
        if let foreign { output.tellProgress(foreign.legend) }
        let isLive =
            scenarios.count == 1
            && (showsProgress || output.format == .text && Console.isInteractive)
        let progress: Progress = { time, line in
            if isLive { Console.complain("\(ChaosText.time(time))  \(line)") }
        }
        let jobs = jobs ?? (backend == .simulated ? 2 : 1)
        let verdicts = try scenarios.mapSideBySide(jobs: jobs) { scenario -> ChaosVerdict? in
            guard !Self.isInterrupted.load(ordering: .relaxed) else { return nil }
            let verdict = try judge(scenario, progress)
            output.tellProgress(
                verdict.summary(titled: scenario.name + (hasSeeds ? ", seed \(scenario.seed)" : ""))
            )
            return verdict
        }
        let played = verdicts.compactMap { $0 }
        guard played.count == scenarios.count || played.contains(where: { !$0.isPassed }) else {
            throw CommandFailure(
                .failed, "aborted after \(played.count) of \(scenarios.count) scenarios",
                remedy: "run it again for a verdict on all")
        }
        return played
    }

    private func judge(_ scenario: ChaosScenario, _ progress: @escaping Progress) throws
        -> ChaosVerdict
    {
        var seen = ChaosObservation()
        if backend != .simulated {
            seen = try playWithProcesses(scenario, progress)
        } else if hasSeeds {
            // Each run leaves the tasks of its killed nodes in memory, and a trap would end all.
            let child = ChildProcess.run(
                Program.own, arguments(of: scenario) + ["--output", "json"])
            let verdicts = JSON.decode([ChaosVerdict].self, Array((child?.output ?? "").utf8))
            if let verdict = verdicts?.first { return verdict }
            seen.violations = ["its process ended with \(child?.code ?? -1)"]
        } else {
            seen = try simulate(scenario, progress)
        }
        let words = (["sunny"] + arguments(of: scenario)).map(Self.shellWord)
        return ChaosVerdict(scenario, on: backend, seen, replay: words.joined(separator: " "))
    }

    /// Refuses a scenario that cannot be played here, before anything is started.
    private func check(_ scenario: ChaosScenario) throws(CommandFailure) {
        if let (step, reason) = scenario.rejectedCommand {
            throw CommandFailure(
                .badConfiguration, reason, at: "\(scenario.path ?? scenario.name):\(step.line)",
                remedy: "correct by; docs/reference/links/simulators.md lists the commands")
        }
        for step in scenario.steps {
            guard let reason = foreign?.objection(to: step) else { continue }
            throw CommandFailure(
                .usage, reason, at: "\(scenario.name), line \(step.line)",
                remedy: "change the step or --may-touch, or play it without --dir")
        }
        guard let (reason, line) = scenario.obstacle(on: backend) else { return }
        let other = ChaosBackend.local.first { scenario.obstacle(on: $0) == nil }
        throw CommandFailure(
            backend != .simulated && scenario.hasRealConflict ? .badConfiguration : .usage, reason,
            at: scenario.name + (line.map { ", line \($0)" } ?? ""),
            remedy: other.map { "use another back-end: --backend \($0.rawValue)" }
                ?? "no back-end has all of its faults: split it in two")
    }

    private func prepareProcess() throws(CommandFailure) {
        if backend == .host {
            guard geteuid() == 0 else {
                throw CommandFailure(
                    .unavailable, "the back-end host needs root, for its network namespaces",
                    remedy: "run it with sudo, or use --backend proxy")
            }
            // Fails with the means that this machine lacks.
            _ = try NetworkNamespace(host: ChaosMachine.harnessHost)
        }
        // During an outage every waiting customer has a connection.
        ThisProcess.raiseFileLimit(to: 65_536)
        // Before any other thread begins, so that signals come here.
        let signals = Signals(SIGINT, SIGTERM)
        Thread.detachNewThread {
            _ = signals.next()
            Self.isInterrupted.store(true, ordering: .relaxed)
            Console.progress(
                "ending all faults, and checking the money (press Ctrl-C again to exit at once)")
            endProcess(Signals.status(of: signals.next()))
        }
    }

    private func simulate(
        _ scenario: ChaosScenario, _ progress: @escaping Progress
    ) throws -> ChaosObservation {
        let trace: (@Sendable (String) -> Void)? =
            isTraced ? { @Sendable line in Console.print(line) } : nil
        let scrapes = metricsFile.map { _ in SimulatedScrapes() }
        let seen = try SimulatedChaos.run(
            scenario, onTraceLine: trace, onProgress: progress, scrapes: scrapes)
        if let metricsFile, let scrapes { try Files.write(scrapes.text, to: metricsFile) }
        return seen
    }

    private func playWithProcesses(
        _ scenario: ChaosScenario, _ progress: @escaping Progress
    ) throws -> ChaosObservation {
        let place = try RunFolder(for: foreign)
        var keepsLogs = foreign == nil
        defer { place.close(keepsLogs: keepsLogs) }
        let network: any ChaosNetwork =
            try backend == .host ? PacketSwitch(scenario) : ConnectionRelay(scenario)
        defer { network.close() }
        let cluster =
            try foreign.map { try ProcessCluster(attachingTo: $0.folder) }
            ?? ProcessCluster(
                scenario, in: place.folder, on: network, oldRelease: oldRelease)
        defer { cluster.rigging?.probe.close() }
        let chaos = try ProcessChaos(scenario, cluster, allowedInEpoch: foreign?.askForEpoch())
        chaos.run.onProgress = progress
        chaos.run.objection = { foreign?.objection(to: $0.fault, of: $0.nodes) }
        let seen = chaos.play { Self.isInterrupted.load(ordering: .relaxed) }
        let verdict = ChaosVerdict(scenario, on: backend, seen, replay: "")
        keepsLogs = keepsLogs && !verdict.isPassed
        if keepsLogs {
            Console.complain("the logs of \(scenario.name) are in \(place.folder.logs)")
        }
        return seen
    }

    /// Those of the command that plays it again.
    private func arguments(of scenario: ChaosScenario) -> [String] {
        let stage =
            foreign?.arguments ?? (backend == .simulated ? [] : ["--backend", backend.rawValue])
        return ["chaos", "run", scenario.path ?? scenario.name, "--seed", "\(scenario.seed)"]
            + stage + options + (oldRelease.map { ["--old-release", $0] } ?? [])
    }

    /// A text as a shell takes it for one word.
    static func shellWord(_ text: String) -> String {
        let isPlain = text.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "._/-,".contains($0))
        }
        return isPlain ? text : "'" + text.replacing("'", with: "'\\''") + "'"
    }
}

extension ChaosVerdict {
    var summary: String { summary(titled: scenario) }

    /// The verdict in a line, and below it what is wrong.
    fileprivate func summary(titled title: String) -> String {
        var lines = ["\(isPassed ? "passed" : "FAILED")  \(title): \(headline)"]
        if let abortReason { lines.append("  aborted: \(abortReason)") }
        if let removalMilliseconds {
            lines.append("  probes found every fault removed after \(removalMilliseconds) ms")
        }
        for promise in promises where !promise.isKept {
            lines.append("  broken: \(promise.promise)")
            lines += promise.details.prefix(5).map { "    \($0)" }
            if promise.details.count > 5 {
                lines.append("    and \(promise.details.count - 5) more, which --output json lists")
            }
        }
        for figure in figures where !figure.isKept {
            lines.append("  \(figure.what): \(figure.finding)")
        }
        for step in steps where step.evidence == nil {
            let outcome = step.beginMilliseconds == nil ? "never began" : "had no effect"
            lines.append("  \(step.name): \(step.fault) \(outcome)")
        }
        lines += idleWorkloads.map { "  the workload \($0) did nothing" }
        lines += promises.compactMap { promise in
            promise.notChecked.map { "  not checked: \(promise.promise): \($0)" }
        }
        if !isPassed { lines.append("  again: \(replay)") }
        return lines.joined(separator: "\n")
    }
}

import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Foundation
import Glibc
import Simulator
import Synchronization

struct ChaosDeployedCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deployed", abstract: "Run a scenario against a cluster that you deployed.",
        discussion: """
            EXAMPLE:
              sunny chaos deployed leader-killed --faults systemd.yaml --operator anna \\
                --api https://pay.example.com --admin 127.0.0.1:8081,127.0.0.1:8082,127.0.0.1:8083

            Shows its plan and asks. A new merchant then pays in test mode, while your own \
            commands inject the faults. A scenario without steps gives the verdict while another \
            tool injects them. --admin has to name every node. See docs/operate/chaos-deployed.md.
            """)

    @Argument(help: "A scenario's name, or its file.")
    var scenario: String

    @Option(help: "The file with the command and the undo of each fault.", completion: .file())
    var faults: String?

    @Option(
        help: ArgumentHelp(
            "The API's address: a balancer's, or each node's in the order of --admin. "
                + "[default: $SUNNY_API]", valueName: "url"))
    var api: String?

    @Option(help: MerchantOption.authorityHelp, completion: .file())
    var authority: String?

    @Flag(help: "Run although the cluster has live links, whose payments the faults meet too.")
    var allowLive = false

    @Option(help: "Abort once more live payments than this have failed.")
    var liveFailures = 0

    @Option(help: "With live links, abort once a shard has had no leader for this long.")
    var liveOutage = DurationArgument.seconds(5)

    @Option(help: "The jurisdiction of the run's merchant. [default: any]")
    var jurisdiction: String?

    @Option(help: "LINK=NUMBER: its merchant number (MID) at a test host. Can be repeated.")
    var merchantNumber: [String] = []

    @Option(help: "The random seed. It overrides the scenario's own seed.")
    var seed: UInt64?

    @Flag(help: "Do not ask.")
    var yes = false

    @Flag(help: "Print a line for each second also without a terminal.")
    var progress = false

    @OptionGroup var node: AdminOption
    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var reports: ChaosReportOption

    private static let isInterrupted = Atomic(false)

    private var address: String { api ?? environmentValue("SUNNY_API") ?? "" }

    /// The commands' working directory.
    private var folder: String {
        "/" + Files.absolute(faults ?? ".").split(separator: "/").dropLast().joined(separator: "/")
    }

    private var numbers: [(link: String, number: String)] {
        merchantNumber.compactMap { text in
            let parts: [Substring] = text.split(separator: "=")
            guard parts.count == 2 else { return nil }
            return (link: String(parts[0]), number: String(parts[1]))
        }
    }

    func validate() throws {
        guard !address.isEmpty else {
            throw ValidationError("name the API: --api https://HOST, or set SUNNY_API")
        }
        guard liveFailures >= 0 else { throw ValidationError("--live-failures takes 0 or more") }
        try liveOutage.check("--live-outage", from: .seconds(2), to: .minutes(60))
        guard numbers.count == merchantNumber.count else {
            throw ValidationError("--merchant-number takes LINK=NUMBER")
        }
    }

    func run() throws {
        let file =
            try faults.map { try FaultFile(file: $0, text: Files.text(of: $0)) } ?? FaultFile()
        // A wrong address or authority is found before anything is changed.
        _ = try MerchantOption.client(at: address, key: "", authority: authority)
        try reports.checkFolders()
        try checkJournals()
        let cluster = try DeployedCluster.onceHealthy(node)
        var plan = try scenarios.read(scenario, for: cluster.plan, faults: file)
        if let seed { plan.seed = seed }
        try checkConsent(of: cluster, to: plan)
        // With JSON, standard error has only the error, unless a person has to answer.
        if !yes || reports.output.format == .text { Console.complain(text(plan, cluster, file)) }
        try checkPrograms(of: plan, file)
        if !yes { try ask(cluster) }
        let turn = try plan.steps.isEmpty ? nil : UndoJournal.takeTurn()
        defer { withExtendedLifetime(turn) {} }
        try checkJournals()
        let seen = try play(plan, on: yes ? cluster : checkAgain(cluster, for: plan), file)
        let words = ["sunny"] + CommandLine.arguments.dropFirst().filter { $0 != "--yes" }
        let verdict = ChaosVerdict(
            plan, on: .deployed, seen,
            replay: words.map(ChaosPlayer.shellWord).joined(separator: " "))
        reports.output.tellProgress(verdict.summary)
        try reports.report([verdict])
    }

    private func checkJournals() throws {
        guard try UndoJournal.abandoned().allSatisfy(\.isEmpty) else {
            throw CommandFailure(
                .tryAgain, "an earlier run has left faults in force",
                remedy: "end them first: sunny chaos undo")
        }
    }

    /// A misspelled undo would otherwise show only once its fault is in force.
    private func checkPrograms(of plan: ChaosScenario, _ file: FaultFile) throws(CommandFailure) {
        let searched = (environmentValue("PATH") ?? "/bin:/usr/bin").split(separator: ":")
        func isRunnable(_ name: String) -> Bool {
            let paths: [String] = name.contains("/") ? [name] : searched.map { "\($0)/\(name)" }
            return paths.contains { access($0.hasPrefix("/") ? $0 : "\(folder)/\($0)", X_OK) == 0 }
        }
        for commands in plan.steps.compactMap({ file.commands(of: $0.fault) }) {
            for name in [commands.begin[0], commands.undo[0]] where !isRunnable(name) {
                throw CommandFailure(
                    .badConfiguration, "there is no executable program \(name.debugDescription)",
                    at: commands.place,
                    remedy: "correct its name or $PATH, and put a comma before each argument")
            }
        }
    }

    /// The question may have been open for hours.
    private func checkAgain(
        _ shown: DeployedCluster, for plan: ChaosScenario
    ) throws -> DeployedCluster {
        let now = try DeployedCluster.onceHealthy(node)
        try checkConsent(of: now, to: plan)
        guard now.name == shown.name, now.liveLinks == shown.liveLinks,
            now.nodes.elementsEqual(shown.nodes, by: { $0.name == $1.name && $0.host == $1.host })
        else {
            throw CommandFailure(
                .tryAgain, "the cluster has changed since the plan was shown", at: now.name,
                remedy: "repeat this command")
        }
        return now
    }

    private func checkConsent(
        of cluster: DeployedCluster, to plan: ChaosScenario
    ) throws(CommandFailure) {
        guard cluster.liveLinks.isEmpty || allowLive else {
            throw CommandFailure(
                .usage, "the cluster has live links: \(cluster.liveLinks.joined(separator: ", "))",
                at: cluster.name,
                remedy: "the load and the faults would meet real customers; to accept that, add "
                    + "--allow-live")
        }
        guard cluster.allowedInEpoch != nil || plan.steps.isEmpty else {
            throw CommandFailure(
                .badConfiguration, "this cluster does not allow chaos", at: cluster.name,
                remedy: "allow it: sunny cluster flags set chaos on")
        }
    }

    private func text(_ plan: ChaosScenario, _ cluster: DeployedCluster, _ file: FaultFile)
        -> String
    {
        let nodes = cluster.nodes.enumerated().map { "node\($0 + 1) is \($1.name) (\($1.host))" }
        var lines = [
            "\(plan.name): \(plan.about)", "",
            "Cluster \(cluster.name): \(nodes.joined(separator: ", ")).",
            "Load: \(Double(plan.load.paymentsInTenSeconds) / 10) test payments a second for "
                + "\(ChaosText.time(plan.load.duration)), of "
                + "\(Plural.text(plan.load.merchantCount, "new merchant")), at \(address).",
            "Test links: \(cluster.testLinks.map(\.name).joined(separator: ", ")).",
        ]
        if !cluster.liveLinks.isEmpty {
            lines.append(
                "LIVE links: \(cluster.liveLinks.joined(separator: ", ")). The run aborts when "
                    + "more than \(liveFailures) live payments fail, or a shard has no leader for "
                    + "\(liveOutage).")
        }
        lines += plan.steps.isEmpty ? ["", "It injects no faults."] : [""]
        for step in plan.steps {
            lines.append(step.words)
            guard let commands = file.commands(of: step.fault) else { continue }
            for (label, words) in [("do:  ", commands.begin), ("undo:", commands.undo)] {
                lines.append(
                    "  \(label) \(words.map(ChaosPlayer.shellWord).joined(separator: " "))")
            }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private func ask(_ cluster: DeployedCluster) throws(CommandFailure) {
        Console.write("Run this on \(cluster.name)? [y/N] ", to: STDERR_FILENO)
        guard ["y", "yes"].contains(readLine()?.lowercased() ?? "") else {
            throw CommandFailure(
                .usage, "the plan was not confirmed, and nothing was changed",
                remedy: "answer y, or add --yes")
        }
    }

    private func play(
        _ plan: ChaosScenario, on cluster: DeployedCluster, _ file: FaultFile
    ) throws -> ChaosObservation {
        let journal = try UndoJournal.create()
        defer { journal.removeIfEmpty() }
        Self.catchSignals(journal)
        // During an outage every waiting customer has a connection.
        ThisProcess.raiseFileLimit(to: 65_536)
        let access = ChaosMerchant.Access(
            admin: node, api: address, authority: authority, jurisdiction: jurisdiction,
            numbers: numbers)
        var merchants: [ChaosMerchant] = []
        defer { for merchant in merchants { merchant.close() } }
        for _ in 0..<plan.load.merchantCount { merchants.append(try ChaosMerchant(access)) }
        let chaos = DeployedChaos(
            plan, on: cluster, node, merchants: merchants, faults: file,
            folder: folder, journal,
            LiveWatch.Limits(failureCount: liveFailures, outage: liveOutage.duration))
        if progress || reports.output.format == .text && Console.isInteractive {
            chaos.run.onProgress = { Console.complain("\(ChaosText.time($0))  \($1)") }
        }
        return chaos.play { Self.isInterrupted.load(ordering: .relaxed) }
    }

    /// No signal that can be caught ends or stops the harness while a fault is in force. That
    /// includes a closed terminal, and a pipe whose reader Ctrl-C has ended.
    private static func catchSignals(_ journal: UndoJournal) {
        _ = Signals(SIGPIPE)
        let signals = Signals(SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP)
        Thread.detachNewThread {
            _ = signals.next()
            isInterrupted.store(true, ordering: .relaxed)
            Console.progress("undoing all faults, and checking the payments")
            while true {
                let number = signals.next()
                if journal.isEmpty { endProcess(Signals.status(of: number)) }
                Console.progress("still undoing the faults")
            }
        }
    }
}

struct ChaosUndoCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "undo", abstract: "Undo the faults that a crashed run has left in a cluster.",
        discussion: """
            EXAMPLE:
              sunny chaos undo

            Runs the undos that sunny chaos deployed has stored for this user on this machine. It \
            needs no node. To end a run that is still playing, use sunny chaos abort.
            """)

    @OptionGroup var output: OutputOption

    func run() throws {
        let results = try UndoJournal.abandoned().map { $0.undoAll() }
        let (undone, failures) = (results.flatMap(\.undone), results.flatMap(\.failures))
        for what in undone { output.tellProgress("undone: \(what)") }
        guard failures.isEmpty else {
            throw CommandFailure(
                .failed, failures.joined(separator: "; "),
                remedy: "repeat this command; or end the fault by hand, and delete that file")
        }
        guard UndoJournal.harnesses.isEmpty else {
            throw CommandFailure(
                .tryAgain, "a run is still playing, and keeps its faults",
                remedy: "end it: sunny chaos abort")
        }
        output.tell(["undone": undone], "no fault is left")
    }
}

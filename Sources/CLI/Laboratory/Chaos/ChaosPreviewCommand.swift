import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Glibc
import Primitives

struct ChaosPreviewCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "preview", abstract: "Show which machines a scenario would affect, and when.",
        discussion: """
            EXAMPLE:
              sunny chaos preview leader-killed --seed 7

            Nothing is started. Leaders are known only at run time, so the preview assumes that \
            node1 leads every group. It omits steps that wait for a condition.
            """)

    @Argument(help: "A scenario's name, or its file.")
    var scenario: String

    @Option(help: "The random seed. It overrides the scenario's own seed.")
    var seed: UInt64?

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var output: OutputOption

    private struct Line: Encodable {
        let milliseconds: Int64
        let what: String
        let fault: String
        let subject: String
    }

    func run() throws {
        var scenario = try scenarios.read(scenario)
        if let seed { scenario.seed = seed }
        let view = ClusterView(
            places: scenario.cluster.places, leader: 0, topologyLeader: 0, linkOwner: 0)
        var conductor = ChaosConductor(scenario)
        var traffic = TrafficLog()
        var lines: [Line] = []
        var now = Duration.zero
        while !conductor.isOver, now < scenario.load.duration + .seconds(120) {
            traffic.paymentCount =
                Int(now.wholeMilliseconds) * scenario.load.paymentsInTenSeconds / 10_000
            for directive in conductor.advance(to: now, view, traffic) {
                let (what, disturbance): (String, Disturbance)
                switch directive {
                case .begin(_, let begun): (what, disturbance) = ("begins", begun)
                case .end(_, let ended): (what, disturbance) = ("ends", ended)
                case .abort: continue
                }
                lines.append(
                    Line(
                        milliseconds: now.wholeMilliseconds, what: what,
                        fault: disturbance.fault.rawValue, subject: disturbance.subject))
            }
            now += .milliseconds(50)
        }
        var table = TextTable("AT", "FAULT", "", "TARGET")
        for line in lines {
            table.add(
                ChaosText.time(.milliseconds(line.milliseconds)), line.fault, line.what,
                line.subject)
        }
        output.tell(lines, table.text)
    }
}

struct ChaosAbortCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "abort", abstract: "End all faults of the scenarios running on this machine.",
        discussion: """
            EXAMPLE:
              sunny chaos abort

            Applies to the scenarios with real processes that this user has started. All faults \
            end within a second; each run then checks the money, and says that it was aborted. \
            Ctrl-C in its terminal does the same.
            """)

    @OptionGroup var output: OutputOption

    func run() throws {
        let harnesses = RunFolder.harnesses.union(UndoJournal.harnesses)
        guard !harnesses.isEmpty else {
            throw CommandFailure(
                .usage, "no scenario runs here",
                remedy: "to stop a simulated scenario, press Ctrl-C in its terminal")
        }
        for harness in harnesses { kill(harness, SIGINT) }
        output.tell(["aborted": harnesses.count], "asked \(harnesses.count) to end all faults")
    }
}

import Admin
import ArgumentParser
import CommandKit
import Primitives
import Routing

struct RoutingSimulateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: "Simulate routing while acquirers' approval rates drift.",
        discussion: """
            EXAMPLE:
              sunny routing simulate --worlds 3 --period 30min

            Each world is one simulation with its own seed. It has three acquirers whose approval \
            rates differ by brand and country, and drift. Later the best one breaks, and recovers. \
            The router has the default policy, without fallbacks. Differences are in percentage \
            points of approval rate.
            """)

    @Option(help: "The first world's seed.")
    var seed: UInt32 = 1

    @Option(help: "The number of worlds, 1 to 1000.")
    var worlds = 10

    @Option(help: "The simulated time of each world, 6min to 24h.")
    var period = DurationArgument.hours(2)

    @Option(help: "Payments a second, 1 to 1000.")
    var rate = 50

    @Option(
        help:
            """
            The spread of approval rates in percentage points, 0 to 5. It applies to each of \
            acquirer, brand, country and drift.
            """
    )
    var spread = 3

    @OptionGroup var output: OutputOption

    private struct World: Encodable {
        let seed: UInt64
        let approvalRate: Double
        let overSecondBest: Double
        let overBest: Double
        let overOracle: Double
        let overOracleInFault: Double
        let noticedMilliseconds: Int64?
        let recoveredMilliseconds: Int64?
    }

    private struct Report: Encodable {
        let worlds: [World]
        /// With the learning, and the simulation's own work.
        let nanosecondsPerPayment: Int64
    }

    private var minutes: Int { Int(period.seconds / 60) }

    func validate() throws {
        try period.check("--period", from: .minutes(6), to: .hours(24), step: .minutes(1))
        let ranges: [(String, Int, ClosedRange<Int>)] = [
            ("worlds", worlds, 1...1000), ("rate", rate, 1...1000),
            ("spread", spread, 0...5),
        ]
        for (name, value, range) in ranges where !range.contains(value) {
            throw ValidationError("--\(name) takes \(range.lowerBound) to \(range.upperBound)")
        }
    }

    func run() throws {
        let begun = ContinuousClock.now
        let found = (0..<worlds).map { number in
            let seed = UInt64(seed) + UInt64(number)
            let run = RoutingSimulation(
                seed: seed, minutes: minutes, perSecond: rate, spreadPoints: spread)
            let calm = run.calm
            return World(
                seed: seed, approvalRate: calm.routed, overSecondBest: calm.routed - calm.fixed[1],
                overBest: calm.routed - calm.fixed[0], overOracle: calm.routed - calm.oracle,
                overOracleInFault: run.broken.routed - run.broken.oracle,
                noticedMilliseconds: run.noticedAfter?.wholeMilliseconds,
                recoveredMilliseconds: run.recoveredAfter?.wholeMilliseconds)
        }
        let each = (ContinuousClock.now - begun) / (worlds * minutes * 60 * rate)
        let report = Report(worlds: found, nanosecondsPerPayment: each.wholeNanoseconds)
        output.tell(report, Self.text(report))
    }

    private static func text(_ report: Report) -> String {
        var table = TextTable(
            "SEED", "APPROVED", "VS SECOND", "VS BEST", "VS ORACLE", "IN THE FAULT", "NOTICED",
            "RECOVERED")
        func add(_ name: String, _ worlds: [World]) {
            func mean(_ value: (World) -> Double) -> Double {
                worlds.map(value).reduce(0, +) / Double(worlds.count)
            }
            func time(_ value: (World) -> Int64?) -> String {
                let times = worlds.compactMap(value)
                guard times.count == worlds.count else { return "-" }
                return "\(times.reduce(0, +) / Int64(times.count)) ms"
            }
            table.add(
                name, PercentText.text(mean(\.approvalRate)),
                PercentText.points(mean(\.overSecondBest)), PercentText.points(mean(\.overBest)),
                PercentText.points(mean(\.overOracle)),
                PercentText.points(mean(\.overOracleInFault)), time(\.noticedMilliseconds),
                time(\.recoveredMilliseconds))
        }
        for world in report.worlds { add("\(world.seed)", [world]) }
        add("mean", report.worlds)
        return table.text + "\n\(report.nanosecondsPerPayment) ns a payment: routing, learning, "
            + "and the simulation itself"
    }
}

import Node
import Telemetry

/// The metrics of a run's nodes, as Prometheus would have scraped them every 15 seconds.
//
// Proof of `Sendable`: the world's thread writes, and has ended when the caller's reads.
public final class SimulatedScrapes: @unchecked Sendable {
    private var lines = ""

    private static let intervalSeconds = 15

    public init() {}

    /// In OpenMetrics, with the seconds since the first customer as times.
    public var text: String { lines + "# EOF\n" }

    func start(_ gateway: GatewayWorld, _ run: ChaosRun, second: Int = 0) {
        guard !run.isOver else { return }
        for (place, node) in gateway.nodes.enumerated() {
            guard gateway.isRunning(place), let running = node.running,
                let loop = node.process.incarnation?.loop, !node.process.isPaused
            else {
                add("up 0", of: place, at: second)
                continue
            }
            loop.start(running) { [self] in
                add(
                    "up 1\n" + $0.metrics.exposition() + (await NodeMetrics($0).presentMetrics()),
                    of: place,
                    at: second)
            }
        }
        gateway.world.schedule(after: .seconds(Self.intervalSeconds)) { [self] in
            start(gateway, run, second: second + Self.intervalSeconds)
        }
    }

    private func add(_ exposition: String, of place: Int, at second: Int) {
        for line in exposition.utf8.split(separator: UInt8(ascii: "\n")).map(Substring.init)
        where line.first != "#" {
            let name = line.prefix { $0 != "{" && $0 != " " }
            let rest = line[name.endIndex...]
            lines +=
                "\(name){job=\"sunny\",instance=\"node-\(place + 1)\""
                + (rest.first == "{" ? ",\(rest.dropFirst())" : "}\(rest)") + " \(second)\n"
        }
    }
}

import Admin
import ArgumentParser
import CommandKit
import Glibc

struct TopCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "top", abstract: "Show each node's load, measured over two seconds.",
        discussion: """
            EXAMPLE:
              sunny top --admin 127.0.0.1:8081
              sunny top --watch --dir /tmp/shop
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        var cluster = try node.page()
        var (before, begun) = (node.vitals(of: cluster), ContinuousClock.now)
        repeat {
            sleep(2)
            cluster = (try? node.page()) ?? cluster
            let (now, seconds) = (
                node.vitals(of: cluster), (ContinuousClock.now - begun) / .seconds(1)
            )
            var loads: [String: NodeLoad] = [:]
            var table = TextTable(
                "NODE", "READY", "LEADS", "REQ/S", "5XX/S", "P99", "IN FLIGHT", "CPU", "MEMORY",
                "DISK FREE")
            for name in cluster.members.map(\.name) {
                loads[name] = now[name].map {
                    NodeLoad($0, since: before[name] ?? $0, seconds: seconds)
                }
                table.add(
                    row: [name]
                        + (loads[name]?.cells ?? ["no answer"] + Array(repeating: "-", count: 8)))
            }
            if watching.watch { Console.clear() }
            output.tell(loads, table.text)
            (before, begun) = (now, .now)
        } while watching.watch
    }
}

extension NodeLoad {
    fileprivate var cells: [String] {
        [
            isReady ? "yes" : "no", "\(shardsLed)", "\(requestsPerSecond)",
            "\(errorsPerSecond)",
            p99Milliseconds == 0 ? "-" : "<\(Int(p99Milliseconds.rounded(.up))) ms",
            "\(inFlight)", "\(cpuPercent) %", ByteProgress.text(memoryBytes),
            ByteProgress.text(diskFreeBytes),
        ]
    }
}

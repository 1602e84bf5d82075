import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc

struct LogsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logs", abstract: "Print the recent log lines of the cluster's nodes.",
        discussion: """
            EXAMPLE:
              sunny logs -f --admin 127.0.0.1:8081
              sunny logs us-1 --tail 500 --output json --dir /tmp/shop

            A node keeps its last 10,000 lines in memory. Older ones are in its standard error.
            """)

    @Argument(help: "The nodes. [default: all]")
    var names: [String] = []
    @Flag(name: .shortAndLong, help: "Keep printing new lines until you press Ctrl-C.")
    var follow = false
    @Option(help: "The number of past lines per node, 1 to 10000.")
    var tail = 50
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard (1...10_000).contains(tail) else { throw ValidationError("--tail takes 1 to 10000") }
    }

    func run() throws {
        let cluster = try node.page()
        let members = try names.isEmpty ? cluster.members : names.map(cluster.member)
        var last: [String: LogPage] = [:]
        while true {
            let lines = members.flatMap { read($0.name, after: &last[$0.name]) }
            for line in lines.sorted(by: { $0.time < $1.time }) {
                Console.print(line.text(output.format == .json ? .json : .text))
            }
            guard follow else { break }
            usleep(250_000)
        }
        guard let silent = members.first(where: { last[$0.name] == nil }) else { return }
        throw CommandFailure(
            .unavailable, "\(silent.name) does not answer",
            remedy: "check with sunny cluster status that the node is running this release")
    }

    private func read(_ name: String, after last: inout LogPage?) -> [LogLine] {
        var (lines, next) = ([LogLine](), last?.next ?? -tail)
        while let page = node.page("logs/\(next)", of: name).flatMap({
            JSON.decode(LogPage.self, $0)
        }) {
            if next > 0, page.begun != last?.begun {
                next = 0
                continue
            }
            if page.lostCount > 0 {
                Console.complain("sunny: missed \(page.lostCount) of the log lines of \(name)")
            }
            lines += page.lines
            (last, next) = (page, page.next)
            if page.lines.count < LogPage.lineCountMax { break }
        }
        return lines
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Primitives

struct ClusterVersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version", abstract: "Show or raise the cluster version.",
        discussion: """
            EXAMPLE:
              sunny cluster version --admin 127.0.0.1:8081
              sunny cluster version --raise --admin 127.0.0.1:8081

            The cluster uses a release's new features once every node runs that release. The \
            cluster version then rises automatically. If cluster.upgrade is manual, raise it with \
            --raise. Afterwards, no node can run an older release.
            """)

    @Flag(help: "Raise the cluster version to the newest that all nodes support.")
    var raise = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let version: UInt16
        /// By node; without nodes that have not reported recently.
        let supported: [String: String]
    }

    func run() throws {
        if raise {
            let before = try node.page()
            try node.change(
                .version, VersionInput(),
                remedy: "sunny cluster version lists what the nodes support")
            // A raised version ends the way back.
            if before.isUpgrading { try node.setUpgradeHold(false, since: before) }
        }
        let page = try node.page()
        let supported = page.members.reduce(into: [:]) { $0[$1.name] = $1.versions }
        output.tell(
            Report(version: page.version ?? 1, supported: supported), ClusterText.version(page))
    }
}

struct ClusterWaitCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "wait", abstract: "Wait until a node is ready and no replica is behind.",
        discussion: """
            EXAMPLE:
              systemctl restart sunny && sunny cluster wait --config /etc/sunny/node.yaml

            Run this command between the steps of a rolling restart. A restarted node has to catch \
            up before you stop the next one. Exit code 75 at the timeout.
            """)

    @Option(help: "How long to wait.")
    var timeout = DurationArgument.minutes(10)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let node: String
        let isReady: Bool
    }

    private static let lookMicroseconds: UInt32 = 500_000
    /// Entries that are on their way all the time.
    private static let lagMax: UInt64 = 1000

    func run() throws {
        let end = CivilClock.now.advanced(byMilliseconds: timeout.milliseconds)
        var last = ""
        while true {
            let reasons = reasonsToWait()
            guard !reasons.isEmpty else { break }
            let text = reasons.joined(separator: "; ")
            if text != last { Console.progress(text) }
            last = text
            guard CivilClock.now < end else {
                throw CommandFailure(
                    .tryAgain, "not ready after \(timeout.seconds) seconds: \(text)",
                    at: "\(try node.address())", remedy: "sunny cluster status has the details")
            }
            usleep(Self.lookMicroseconds)
        }
        let page = try node.page()
        output.tell(Report(node: page.node, isReady: true), "\(page.node) is ready")
    }

    private func reasonsToWait() -> [String] {
        do throws(CommandFailure) {
            let page = try node.page()
            let late = page.shards.flatMap { shard in
                (shard.lags ?? [:]).filter { $0.value > Self.lagMax }.map(\.key)
            }
            let behind = Set(late).sorted().map { "\($0) is behind" }
            return (page.reasons ?? (page.isReady ? [] : ["not ready"])) + behind
        } catch {
            return [error.what]
        }
    }
}

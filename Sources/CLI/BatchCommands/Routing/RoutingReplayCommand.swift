import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Payments
import Primitives
import Routing
import Settings

struct RoutingReplayCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replay", abstract: "Backtest routing policies on past payments.",
        discussion: """
            EXAMPLE:
              sunny routing replay --dir /tmp/shop
              sunny routing replay policy.yaml --period 72h --admin 127.0.0.1:8081

            Shows the results of each policy that routed payments. Estimates the results of the \
            shadow policies, and of the policy in the file. Reads the shards of the node that you \
            connect to, and changes nothing.
            """)

    @Argument(help: "A YAML file with a `routing` section.", completion: .file())
    var file: String?

    @Option(help: "The period to replay, ending at the newest attempt.")
    var period = DurationArgument.hours(24)

    @Option(help: "Replay test or live payments. [default: live, if it has any attempts]")
    var mode: ModeArgument?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    /// About 300 MiB.
    private static let attemptCountMax = 500_000

    private struct Decided: Encodable {
        let policy: String
        let attempts: Int
        let approvalRate: Double
        /// Half the width of the 95 % interval.
        let margin: Double
        let approvalRateWithFallbacks: Double
    }

    private struct Estimated: Encodable {
        let policy: String
        /// `shadow` or `file`.
        let source: String
        let attempts: Int
        let difference: Double
        let margin: Double
        let changed: Double
        let uncovered: Double
        let costBefore: Double
        let cost: Double
        let shares: [Share]
        let verdict: String

        struct Share: Encodable {
            let link: String
            let share: Double
        }

        init(_ policy: String, _ source: String, _ found: PolicyComparison) {
            (self.policy, self.source, attempts) = (policy, source, found.count)
            (difference, margin) = (found.difference, found.margin)
            (changed, uncovered) = (found.changed, found.uncovered)
            (costBefore, cost) = (found.cost, found.otherCost)
            shares = found.shares.sorted { $0.key < $1.key }.map {
                Share(link: $0.key, share: $0.value)
            }
            verdict = found.verdict.rawValue
        }
    }

    private struct Report: Encodable {
        let decided: [Decided]
        let estimated: [Estimated]
    }

    func validate() throws {
        try period.check("--period", from: .hours(1), to: .days(365))
    }

    func run() throws {
        let page: LinksPage = try node.page("links")
        let links = Set(page.regions.flatMap { $0.links ?? [] }.map(\.name)).sorted()
        var settings: RoutingSettings?
        if let file { settings = try RoutingFile.read(file, links: links) }
        let attempts = try attempts()
        let past = attempts.compactMap(\.past)
        guard !past.isEmpty else {
            throw CommandFailure(
                .usage, "this node has no attempts to replay", remedy: "take some payments first")
        }
        var estimated = RoutingReplay.shadows(over: past).sorted { $0.key < $1.key }.map {
            Estimated($0.key, "shadow", $0.value)
        }
        if let settings {
            let found = RoutingReplay.compare(settings, over: past)
            estimated.append(Estimated(settings.policy.name, "file", found))
        }
        let arms = Dictionary(grouping: attempts, by: \.route.policy).sorted { $0.key < $1.key }
        let report = Report(decided: arms.map { Self.sum($0.key, $0.value) }, estimated: estimated)
        output.tell(report, Self.text(report))
    }

    /// Those of the mode and the period, the oldest first.
    private func attempts() throws(CommandFailure) -> [RoutedAttempt] {
        let address = try node.address()
        var isLive = mode == .live
        var found: [RoutedAttempt] = []
        func keepNewest() {
            found.sort { $0.at < $1.at }
            found.removeFirst(max(0, found.count - Self.attemptCountMax))
        }
        let status = try node.reader.getLines("/admin/attempts", from: address) { line in
            guard !line.isEmpty, let attempt = JSON.decode(RoutedAttempt.self, line) else { return }
            if attempt.isLive, !isLive, mode == nil { (isLive, found) = (true, []) }
            if attempt.isLive == isLive { found.append(attempt) }
            if found.count > Self.attemptCountMax * 5 / 4 { keepNewest() }
        }
        guard status == 200 else {
            throw CommandFailure(
                .unavailable, "the node does not list its attempts", at: "\(address)",
                remedy: "check that a majority of the nodes runs this release: sunny cluster status"
            )
        }
        keepNewest()
        let newest = found.last?.at ?? 0
        return found.filter { newest - $0.at <= period.milliseconds }
    }

    private static func sum(_ policy: String, _ attempts: [RoutedAttempt]) -> Decided {
        let count = Double(attempts.count)
        let rate = Double(attempts.count(where: \.isApproved)) / count
        return Decided(
            policy: policy, attempts: attempts.count, approvalRate: rate,
            margin: 1.96 * (rate * (1 - rate) / count).squareRoot(),
            approvalRateWithFallbacks: rate + Double(attempts.count(where: \.isRescued)) / count)
    }

    private static func text(_ report: Report) -> String {
        var table = TextTable("POLICY", "ATTEMPTS", "APPROVED", "WITH FALLBACKS")
        for row in report.decided {
            table.add(
                row.policy, "\(row.attempts)",
                "\(PercentText.text(row.approvalRate)) ± \(PercentText.number(row.margin))",
                PercentText.text(row.approvalRateWithFallbacks))
        }
        return ([table.text] + report.estimated.map(text)).joined(separator: "\n\n")
    }

    private static func text(_ row: Estimated) -> String {
        let shares = row.shares.map { "\($0.link) \(PercentText.text($0.share))" }
        return """
            policy \(row.policy) (\(row.source)) over \(row.attempts) attempts: \(row.verdict)
              approval rate  \(PercentText.points(row.difference)) points \
            ± \(PercentText.number(row.margin))
              cost           \(PercentText.text(row.cost)) of the amount, \
            against \(PercentText.text(row.costBefore))
              traffic        \(shares.joined(separator: ", "))
              moved          \(PercentText.text(row.changed)); \
            to links without past outcomes \(PercentText.text(row.uncovered))
            """
    }
}

import Admin
import ArgumentParser
import CommandKit
import Settings

struct RoutingCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "routing",
        abstract: "Show how payments are routed, and evaluate routing policies.",
        discussion: """
            EXAMPLE:
              sunny routing status --dir /tmp/shop
              sunny routing replay policy.yaml --dir /tmp/shop
              sunny routing simulate
            """,
        subcommands: [
            RoutingStatusCommand.self, RoutingReplayCommand.self, RoutingSimulateCommand.self,
        ])
}

struct RoutingStatusCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show each link's traffic, and why it has changed.",
        discussion: """
            EXAMPLE:
              sunny routing status --dir /tmp/shop

            Each node learns approval rates from the attempts of the shards that it leads. The \
            rates survive a restart and a change of leader.
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page: RoutingPage = try node.page("routing")
        let silent = page.silentNodes.joined(separator: ", ")
        output.tell(
            page, page.nodes.map(Self.text).joined(separator: "\n\n"),
            warning: silent.isEmpty ? nil : "no answer from \(silent)")
    }

    private static func text(_ member: RoutingPage.Member) -> String {
        guard let policy = member.policy else {
            return "\(member.node): no policy; the first usable link takes every payment"
        }
        var head = "\(member.node): policy \(policy)"
        if let experiment = member.experiment { head += ", experiment \(experiment)" }
        if let shadow = member.shadow { head += ", shadow \(shadow)" }
        guard !member.regions.isEmpty else { return head + "; no attempts yet" }
        return ([head] + member.regions.map(text)).joined(separator: "\n")
    }

    private static func text(_ region: RoutingPage.Region) -> String {
        var table = TextTable("REGION", "LINK", "TRAFFIC", "APPROVES", "USUALLY", "ANSWER", "STATE")
        for link in region.links {
            let parts = link.degradedSegments.prefix(5).joined(separator: ", ")
            table.add(
                region.region, link.name, PercentText.text(link.traffic),
                link.presentRate.map(PercentText.text) ?? "-",
                link.usualRate.map(PercentText.text) ?? "-", "\(link.milliseconds) ms",
                link.isDegraded ? "degraded" : parts.isEmpty ? "normal" : "degraded for \(parts)")
        }
        let fallbacks =
            "\(region.fallbacks) fallbacks, \(region.withheldFallbacks) withheld by a limit"
        let changes = region.changes.map { "\($0.at)  \($0.link) \($0.what)" }
        return ([table.text, fallbacks] + changes).joined(separator: "\n")
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Topology

/// Refuses a step towards green nodes that lack the backups, links or banks of the blue ones. The
/// command decides, since the asked node may run an older release.
struct GreenCheck: ParsableArguments {
    @Option(help: "Continue although green lacks backups, or this link or bank. Can be repeated.")
    var without: [String] = []

    private enum Duty: Hashable, Comparable {
        case backups
        case link(String)
        case source(String)

        var name: String {
            switch self {
            case .backups: "backups"
            case .link(let name), .source(let name): name
            }
        }

        var text: String {
            switch self {
            case .backups: "a destination for backups"
            case .link(let name): "the link \(name)"
            case .source(let name): "the bank or the settlement files of \(name)"
            }
        }
    }

    private struct Member {
        let name: String
        let jurisdiction: String
        /// Nil for an older release, and for a node that does not answer.
        let page: DutiesPage?
        /// Nil for a node that does not answer.
        let duties: Set<Duty>?

        init(_ member: ClusterPage.Member, through node: AdminOption) {
            (name, jurisdiction) = (member.name, member.jurisdiction)
            page = node.page("duties", of: member.name).flatMap { JSON.decode(DutiesPage.self, $0) }
            if let page {
                let named = page.links.map(Duty.link) + page.sources.map(Duty.source)
                duties = Set(named + (page.hasBackups ? [.backups] : []))
            } else if let metrics = node.page("metrics", of: member.name) {
                // An older node shows the links that it has used, and no bank.
                let links = Vitals(metrics).labels("link", of: "sunny_link_up").map(Duty.link)
                let hasBackups = metrics.contains("\nsunny_backup_age_seconds ".utf8)
                duties = Set(links + (hasBackups ? [.backups] : []))
            } else {
                duties = nil
            }
        }
    }

    func run(_ release: ReleasePage, at node: AdminOption) throws(CommandFailure) {
        let cluster = try node.page()
        func running(_ set: NodeSet) -> [Member] {
            let names = release.names(in: set)
            return cluster.members.filter {
                names.contains($0.name) && $0.link != .down && $0.standing != "leaving"
            }.map { Member($0, through: node) }
        }
        let green = running(.green)
        guard !green.isEmpty else { return }
        let blue = running(.blue)
        let olderSources = try sourcesOfOlder(blue, green, at: node)
        for member in green {
            var needed = Set(olderSources.map(Duty.source))
            for old in blue where old.jurisdiction == member.jurisdiction {
                needed.formUnion(old.duties ?? [])
            }
            // An older green node shows too little to compare more.
            if member.page == nil, member.duties != nil { needed.formIntersection([.backups]) }
            let missing = needed.subtracting(member.duties ?? []).filter {
                !without.contains($0.name)
            }.sorted()
            guard !missing.isEmpty else { continue }
            let texts = missing.map(\.text).joined(separator: ", ")
            guard member.duties != nil else {
                throw CommandFailure(
                    .tryAgain, "\(member.name) does not say whether it has \(texts)",
                    remedy: "try again, or check that node's log")
            }
            let options = Set(missing.map { "--without \($0.name)" }).sorted()
            throw CommandFailure(
                .badConfiguration, "\(member.name) lacks what blue has: \(texts)",
                remedy: "correct the green nodes' files and restart them; if that is intended, add "
                    + options.joined(separator: " "))
        }
    }

    /// Older nodes have no page with their banks, but name them as the leaders of shards.
    private func sourcesOfOlder(_ blue: [Member], _ green: [Member], at node: AdminOption)
        throws(CommandFailure) -> [String]
    {
        guard blue.contains(where: { $0.page == nil }),
            let asker = green.first(where: { $0.page != nil })
        else { return [] }
        guard let bytes = node.page("sources", of: asker.name),
            let names = JSON.decode([String].self, bytes)
        else {
            throw CommandFailure(
                .tryAgain, "blue's banks are not known, as a shard does not answer now",
                remedy: "does a majority of the nodes run? sunny cluster status")
        }
        return names
    }
}

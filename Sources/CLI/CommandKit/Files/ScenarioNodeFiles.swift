package import Chaos
import Cluster
package import ConfigText
import Links
import Node
import Payments
import Settings
import Topology

/// Turns the `cluster.files` of a scenario into its nodes and links. It opens no key, certificate
/// or address that they name.
package enum ScenarioNodeFiles {
    package static func resolve(_ described: ChaosCluster) throws(CommandFailure) -> ChaosCluster {
        guard var files = described.files else { return described }
        var cluster = described
        for path in files.nodes + (files.routing.map { [$0] } ?? []) {
            files.texts[path] = try ConfigurationText.read(Files.contents(of: path), file: path)
        }
        var nodes: [NodeFile] = []
        for path in files.nodes {
            let file = try NodeFile(path: path, text: files.texts[path] ?? "")
            guard
                nodes.allSatisfy({
                    $0.plan.cluster == file.plan.cluster && $0.plan.ownName != file.plan.ownName
                })
            else {
                throw CommandFailure(
                    .badConfiguration, "this node is named twice, or is of another cluster",
                    at: path, remedy: "give cluster.files.nodes the files of one cluster's nodes")
            }
            nodes.append(file)
        }
        files.linkNames = cluster.links.map(\.name)
        if !nodes.isEmpty {
            try place(nodes, in: &cluster, &files)
            link(nodes, in: &cluster, &files)
        }
        if let path = files.routing {
            // Its mistakes are found before anything is started.
            let names = nodes.flatMap(\.configuration.links).map(\.name)
            files.knownLinks = Set(files.linkNames + names).sorted()
            _ = try RoutingPart.read(
                path: path, text: files.texts[path] ?? "", links: files.knownLinks,
                unrivaled: cluster.links.filter { !$0.kind.takesCards }.map(\.name))
            files.notes.append("Payments are routed by \(path).")
        }
        cluster.files = files
        return cluster
    }

    private static func place(
        _ nodes: [NodeFile], in cluster: inout ChaosCluster, _ files: inout ChaosFiles
    ) throws(CommandFailure) {
        let first = nodes[0].configuration
        var seen: Set<String> = []
        let all = nodes.flatMap(\.plan.nodes).map(\.profile).filter {
            seen.insert($0.name).inserted
        }
        let members = all.filter { $0.jurisdiction == first.jurisdiction }
        let sets = first.plan.shardSets(shardCount: first.shardCount)
            .filter { [nil, first.jurisdiction].contains($0.rule.jurisdiction) }
        guard members.count <= ChaosFiles.nodeCountMax, !sets.isEmpty else {
            throw CommandFailure(
                .badConfiguration,
                "virtual time plays a jurisdiction with shards, and up to "
                    + "\(ChaosFiles.nodeCountMax) nodes", at: files.nodes[0],
                remedy: "name another node's file first, or a copy with fewer cluster.nodes")
        }
        cluster.places = members.map { ChaosCluster.Place(region: $0.region, zone: $0.zone) }
        cluster.shardCount = sets.reduce(0) { $0 + $1.shardCount }
        cluster.replicaCount = first.plan.replicaCount
        files.nodeNames = members.map(\.name)
        let legend = members.enumerated().map { "node\($0 + 1) is \($1.name)" }
        files.notes.append("From your files: \(legend.joined(separator: ", ")).")
        if members.count < all.count {
            files.notes.append("Only the jurisdiction \(first.jurisdiction) takes part.")
        }
    }

    private static func link(
        _ nodes: [NodeFile], in cluster: inout ChaosCluster, _ files: inout ChaosFiles
    ) {
        var seen: Set<String> = []
        let all = nodes.filter { files.nodeNames.contains($0.plan.ownName) }
            .flatMap(\.configuration.links).filter { seen.insert($0.name).inserted }
        // The live links are those that matter, and test cards reach only test links.
        let isLive = all.contains(where: \.isLive)
        if isLive { files.notes.append("Only the live links take part, in test mode.") }
        (cluster.links, files.linkNames) = ([], [])
        for link in all where link.isLive == isLive {
            var kind = link.connector.flatMap(ChaosCluster.AcquirerKind.init) ?? .iso8583
            if kind == .iso8583, cluster.acquirers.contains(.iso8583) {
                kind = .adyen
                files.notes.append("A simulated Adyen plays \(link.name): there is only one host.")
            }
            if kind.takesCards, !link.takesCardNumbers || link.payee != .gateway {
                files.notes.append("\(link.name) takes card numbers here, and pays the gateway.")
            }
            // A processor's machine has the name of its link.
            let isTaken =
                kind != .iso8583
                && ["acquirer", "bank", "balancer"].contains(link.name)
            let name = isTaken ? "\(link.name)-link" : link.name
            if isTaken { files.notes.append("Steps know \(link.name) as \(name).") }
            if link.hasExternalSettlement != false {
                files.notes.append("After a restore, \(link.name) awaits its accounting reports.")
            }
            let external: String? =
                switch link.hasExternalSettlement {
                case true?: "true"
                case false?: nil
                case nil: "unknown"
                }
            let options: PlanOptions = [
                "name": name, "timeout": PlanTime.text(link.answerTimeout),
                "quiet": PlanTime.text(link.quietPeriod),
                "archive_first": link.archivesFirst ? "true" : nil,
                "external_settlement": external,
            ]
            cluster.links.append(LinkPlan(kind, options))
            files.linkNames.append(link.name)
        }
    }
}

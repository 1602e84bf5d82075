import Chaos
import Cluster
import Gateway
import ISO8583
import ISO8583Connector
import Links
import Node
import Payments
import Routing
import Settings
import Topology

/// Gives a world's nodes those settings of an operator's files that decide how they meet faults.
/// Addresses, keys, merchants and fees stay the world's own.
struct OperatorFiles {
    /// By the operator's name of a link, the world's.
    private let linkNames: [String: String]
    private let merchants: [MerchantID]

    static func apply(to run: SimulationRun) throws {
        let cluster = run.scenario.cluster
        guard let files = cluster.files else { return }
        let names = zip(files.linkNames, run.counterparts.links.map(\.name))
        let mapping = OperatorFiles(
            linkNames: Dictionary(names) { first, _ in first },
            merchants: run.merchants.map(\.id))
        let nodes = try files.nodes.map { try NodeFile(path: $0, text: files.texts[$0] ?? "") }
        var policy = try files.routing.map {
            try RoutingPart.read(
                path: $0, text: files.texts[$0] ?? "", links: files.knownLinks,
                unrivaled: files.knownLinks)
        }
        policy?.jurisdiction = nodes.first?.configuration.jurisdiction ?? "eu"
        run.gateway.routing =
            policy.map(mapping.renamed) ?? (nodes.isEmpty ? run.gateway.routing : nil)
        guard let first = nodes.first else { return }
        if first.backup != nil { run.keepBackups() }
        mapping.takeDialect(among: nodes.flatMap(\.configuration.links), run)
        run.adjust { [policy] node in
            let place = node.plan.nodes.firstIndex { $0.profile.name == node.name }
            let name = files.nodeNames.enumerated().first { $0.offset == place }?.element
            let own = nodes.first { $0.plan.ownName == name }
            let given = (own ?? first).configuration
            node.plan = Self.plan(node, placedAs: first.configuration)
            node.plan.growth = given.plan.growth
            if let time = cluster.replaceAfter { node.plan.growth.replaceAfter = time }
            node.plan.machine = own?.plan.machine ?? ""
            node.links = mapping.links(node.links, as: given.links)
            node.gateway.routing = (policy ?? given.gateway.routing).map(mapping.renamed)
        }
    }

    private func takeDialect(among links: [LinkOptions], _ run: SimulationRun) {
        let host = links.first { linkNames[$0.name] == run.counterparts.hostLink.name }
        guard let connector = host?.ownConnector as? ISO8583Connector else { return }
        run.gateway.dialect = connector.dialect
        run.counterparts.hostLink.ownConnector = connector
        run.counterparts.hostLink.host = run.gateway.link().host
    }

    private static func plan(
        _ node: NodeConfiguration, placedAs given: NodeConfiguration
    ) -> ClusterPlan {
        guard given.plan.hasPlacements else { return node.plan }
        let sets = given.plan.shardSets(shardCount: given.shardCount)
            .filter { [nil, given.jurisdiction].contains($0.rule.jurisdiction) }
            .map { set in
                let rule = PlacementRule(
                    jurisdiction: node.jurisdiction, home: set.rule.home,
                    survival: set.rule.survival)
                return ShardSet(shardCount: set.shardCount, rule: rule)
            }
        return ClusterPlan(
            cluster: node.plan.cluster, ownName: node.name, nodes: node.plan.nodes,
            replicaCount: node.plan.replicaCount, raisesVersion: node.plan.raisesVersion,
            shardSets: sets)
    }

    /// Those of the world's links that a node's file has, in its order and with its times.
    private func links(_ all: [LinkOptions], as given: [LinkOptions]) -> [LinkOptions] {
        given.compactMap { own in
            guard var link = all.first(where: { $0.name == linkNames[own.name] }) else {
                return nil
            }
            (link.answerTimeout, link.quietPeriod) = (own.answerTimeout, own.quietPeriod)
            (link.connectTimeout, link.echoInterval) = (own.connectTimeout, own.echoInterval)
            link.archivesFirst = own.archivesFirst
            link.hasExternalSettlement = own.hasExternalSettlement
            if link.web == nil {
                (link.acquirerID, link.wantsCardInAdvices) = (
                    own.acquirerID, own.wantsCardInAdvices
                )
            }
            return link
        }
    }

    /// The merchants that rules name become the world's second, third and so on. So the shop is one
    /// without rules of its own.
    private func renamed(_ given: RoutingSettings) -> RoutingSettings {
        var named: [MerchantID] = []
        func link(_ name: String) -> String { linkNames[name] ?? "absent \(name)" }
        func merchant(_ id: MerchantID) -> MerchantID {
            if !named.contains(id) { named.append(id) }
            return zip(named, merchants.dropFirst()).first { $0.0 == id }?.1 ?? id
        }
        func policy(_ given: RoutingPolicy) -> RoutingPolicy {
            var policy = given
            for (place, rule) in given.rules.enumerated() {
                policy.rules[place].links = rule.links.map(link)
                policy.rules[place].merchants = rule.merchants.map(merchant)
            }
            return policy
        }
        var settings = given
        settings.policy = policy(given.policy)
        settings.experiment = given.experiment.map(policy)
        settings.shadow = given.shadow.map(policy)
        settings.costs = given.costs.map { old in
            var cost = LinkCost(link: link(old.link), fees: old.fees, cards: old.cards)
            (cost.crossBorder, cost.conversion) = (old.crossBorder, old.conversion)
            return cost
        }
        return settings
    }
}

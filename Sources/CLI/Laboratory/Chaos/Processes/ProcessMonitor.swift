import Admin
import Chaos
import CommandKit
import Environment
import Primitives
import Simulator
import Topology

/// Asks each node some times a second whether it is ready and what it leads, as a monitor and a
/// load balancer do. It ends with the front's loop.
struct ProcessMonitor {
    /// The nodes' present admin addresses.
    let admins: () -> [SocketAddress]
    let front: RealFront
    let run: ChaosRun
    /// The shop's.
    let slot: Slot
    /// The topology's epoch in which the flag `chaos` was seen on; nil if the run needs no flag.
    let allowedInEpoch: UInt64?
    /// Gets each node's page; nil where it does not answer.
    var onPage: (_ node: Int, ClusterPage?) -> Void = { _, _ in }

    func start() {
        for node in admins().indices { watch(node) }
        watchBreakers()
    }

    /// Nil for a node that does not answer.
    static func page<Page: Decodable>(_ name: String, at address: SocketAddress) -> Page? {
        (try? LocalHTTP.get("/admin/" + name, from: address, seconds: 1))
            .flatMap { JSON.decode(Page.self, $0.body) }
    }

    private func watch(_ node: Int) {
        let address = admins()[node]
        front.inbox.work { () -> ClusterPage? in
            Self.page("cluster", at: address)
        } then: { page in
            front.readyNodes.removeAll { $0 == node }
            if page?.isReady == true { front.readyNodes.append(node) }
            run.take(page.map(sight), of: node)
            onPage(node, page)
            // A node that has just started shows older topologies, in which the flag was off.
            if let page, !page.allowsChaos, page.topologyEpoch > allowedInEpoch ?? .max {
                run.abort("the cluster's flag chaos was turned off")
            }
            front.schedule(after: .milliseconds(200)) { watch(node) }
        }
    }

    private func sight(_ page: ClusterPage) -> NodeSight {
        let shard = page.shard(serving: slot)
        return NodeSight(
            servingTerm: shard?.isServing == true ? shard?.term : nil,
            leadsTopology: page.topologyLeader == page.node,
            linkRegions: page.linkShards.filter { $0.leader == page.node }.map(\.region),
            shard: shard?.shard ?? 0,
            replicas: shard.flatMap { $0.isSettled ? Set($0.replicas) : nil })
    }

    private func watchBreakers() {
        let address = admins()[run.view.leader ?? 0]
        front.inbox.work { () -> LinksPage? in
            Self.page("links", at: address)
        } then: { page in
            if let links = page?.regions.flatMap({ $0.links ?? [] }) {
                run.takeBreakers(isAnyOpen: links.contains { $0.breaker != "closed" })
            }
            front.schedule(after: .milliseconds(500), watchBreakers)
        }
    }
}

extension ClusterPage {
    var allowsChaos: Bool { flags.contains { $0.name == ClusterFlag.chaos.name && $0.isOn } }
}

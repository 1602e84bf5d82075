import Admin
import Chaos
import CommandKit
import ConfigText
import Environment
import Glibc

/// An operator's running cluster, as its admin ports show it before a run.
struct DeployedCluster {
    struct Member {
        let name: String
        /// Of its address for peers.
        let host: String
        let admin: SocketAddress
        let place: ChaosCluster.Place
    }

    let name: String
    /// In the order of `--admin`.
    let nodes: [Member]
    let testLinks: [LinkPlan]
    let liveLinks: [String]
    /// The topology's epoch in which the flag `chaos` was seen on; nil where it is off.
    let allowedInEpoch: UInt64?

    /// Takes the place of a scenario's `cluster`.
    var plan: ChaosCluster {
        var cluster = ChaosCluster(places: nodes.map(\.place))
        cluster.links = testLinks
        return cluster
    }

    /// Waits for the 20 seconds in which leaderships and links move back after an earlier run.
    static func onceHealthy(_ admin: AdminOption) throws(CommandFailure) -> DeployedCluster {
        let end = ContinuousClock.now + .seconds(20)
        while true {
            do { return try DeployedCluster(admin) } catch {
                guard error.status == .tryAgain, ContinuousClock.now < end else { throw error }
                usleep(500_000)
            }
        }
    }

    /// Only reads. Throws unless the cluster is healthy, and can take test payments.
    private init(_ admin: AdminOption) throws(CommandFailure) {
        let first = try admin.page()
        (name, allowedInEpoch) = (first.cluster, first.allowsChaos ? first.topologyEpoch : nil)
        nodes = try Self.nodes(of: first, at: admin.addresses())
        let page: LinksPage = try admin.page("links")
        // A silent region may have live links.
        guard !page.regions.isEmpty, page.regions.allSatisfy({ $0.links != nil }) else {
            throw CommandFailure(
                .tryAgain, "the owner of a region's links does not answer", at: name,
                remedy: "look at it: sunny links list")
        }
        let links = page.regions.flatMap { $0.links ?? [] }
        liveLinks = Set(links.filter { $0.mode == "live" }.map(\.name)).sorted()
        testLinks = links.filter { $0.mode == "test" }.reduce(into: []) { found, link in
            guard !found.contains(where: { $0.name == link.name }) else { return }
            // A scenario only tells hosts from processors, which have credentials.
            found.append(
                LinkPlan(link.credentials == nil ? .iso8583 : .stripe, ["name": link.name]))
        }
        guard !testLinks.isEmpty else {
            throw CommandFailure(
                .badConfiguration, "the cluster has no link in test mode, which the load needs",
                at: name,
                remedy: "start `sunny acquirer`, add {name: chaos, mode: test, address: HOST:PORT} "
                    + "to `links` in each node's file, and restart the nodes in turn: "
                    + "docs/operate/chaos-deployed.md")
        }
        let names = nodes.flatMap { [$0.name, $0.host] } + testLinks.map(\.name)
        if let odd = names.first(where: { !FaultFile.isPlain($0) }) {
            throw CommandFailure(
                .badConfiguration, "a command could misread the name \(odd.debugDescription)",
                at: name, remedy: "use letters, digits, dots and dashes, and no dash at the start")
        }
    }

    private static func nodes(
        of first: ClusterPage, at addresses: [SocketAddress]
    ) throws(CommandFailure) -> [Member] {
        var nodes: [Member] = []
        for address in addresses {
            guard let page = ForeignCluster.pageOnceReady(address), page.whole != false else {
                throw CommandFailure(
                    .tryAgain, "this node does not answer, is not ready, or misses a peer",
                    at: "\(address)",
                    remedy: "a scenario needs a healthy cluster: sunny cluster status --admin "
                        + "\(address)")
            }
            guard page.id == first.id, !nodes.contains(where: { $0.name == page.node }) else {
                throw CommandFailure(
                    .usage, "\(page.node) is named twice, or is of another cluster",
                    at: "\(address)", remedy: "give --admin one address for each node")
            }
            let own = try page.member(page.node)
            nodes.append(
                Member(
                    name: own.name, host: SocketAddress(own.address)?.host ?? address.host,
                    admin: address, place: .init(region: own.region, zone: own.zone)))
        }
        let missing = first.members.filter { member in
            member.health != "replaced" && !nodes.contains { $0.name == member.name }
        }
        guard missing.isEmpty else {
            throw CommandFailure(
                .usage, "--admin has no address of \(missing.map(\.name).joined(separator: ", "))",
                remedy: "name every node's admin port, separated by commas: the run has to see "
                    + "both sides of a partition")
        }
        return nodes
    }
}

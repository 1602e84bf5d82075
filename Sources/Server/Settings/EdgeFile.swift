package import ConfigText
package import Environment
import MerchantAPI
import NodeTLS
import Topology

/// The value of `node.role`.
enum NodeRole: String, CaseIterable {
    case member, edge
}

/// A configuration file of either role.
package enum RoleFile: Sendable {
    case member(NodeFile)
    case edge(EdgeFile)

    package init(path: String, text: String) throws(CommandFailure) {
        let root = try ConfigurationSection(file: path, text: text, keys: NodeFile.keys)
        let role =
            root.isMapping("node")
            ? try root.section("node", keys: nil).choice("role", else: NodeRole.member) : .member
        switch role {
        case .member: self = .member(try NodeFile(path: path, text: text))
        case .edge: self = .edge(try EdgeFile(path: path, text: text))
        }
    }

    package var effective: ConfigurationTree {
        switch self {
        case .member(let file): file.effective
        case .edge(let file): file.effective
        }
    }
}

/// The configuration file of an edge, read and checked. See `docs/reference/cluster/edges.md`.
package struct EdgeFile: Sendable {
    package let clusterName: String
    package let name: String
    package let jurisdiction: String
    /// The one that its certificate has to show.
    let identity: NodeIdentity
    /// The members to ask for the first map.
    package let members: [(name: String, address: SocketAddress)]
    package let credentials: NodeFile.Credentials
    package let listen: ListenPart
    package let monitoring: MonitoringPart?

    private static let keys = [
        "cluster", "node", "listen", "insecure_listen", "trusted_proxies", "monitoring",
    ]

    fileprivate init(path: String, text: String) throws(CommandFailure) {
        let root = try ConfigurationSection(
            file: path, text: text, keys: NodeFile.keys, guide: "docs/reference/cluster/edges.md")
        if let key = root.keys.first(where: { !Self.keys.contains($0) }) {
            throw root.failure(
                key, "only members have this setting",
                remedy: "leave it out; an edge has \(Self.keys.joined(separator: ", "))")
        }
        let folder = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        let node = try root.section("node", keys: ["role", "name", "jurisdiction"])
        name = try node.name("name")
        jurisdiction = try node.name("jurisdiction")
        let cluster = try root.section("cluster", keys: ["name", "nodes", "tls"])
        clusterName = try cluster.name("name")
        guard
            let identity = NodeIdentity(
                cluster: clusterName, jurisdiction: jurisdiction, edge: name)
        else {
            throw cluster.failure(
                "name", "no certificate can name this cluster, jurisdiction and edge",
                remedy: "write them as sunny edge issue did")
        }
        self.identity = identity
        members = try Self.readMembers(cluster)
        credentials = try ClusterPart.readCredentials(cluster, folder)
        guard credentials.signer == nil else {
            throw cluster.failure(
                "tls", "the signer renews only the certificates of members",
                remedy: "leave signer out; sunny edge issue makes an edge's next certificate")
        }
        listen = try ListenPart(root, root.section("listen", keys: ListenPart.keys), folder: folder)
        monitoring = try MonitoringPart(root, folder: folder, besides: listen.addresses)
    }

    private static func readMembers(
        _ cluster: ConfigurationSection
    ) throws(CommandFailure) -> [(name: String, address: SocketAddress)] {
        let items = try cluster.sections("nodes", keys: ClusterPart.nodeKeys)
        guard (1...Topology.nodeCountMax).contains(items.count) else {
            throw cluster.failure(
                "nodes", items.isEmpty ? "there are none" : "there are \(items.count)",
                remedy: "list 1 to \(Topology.nodeCountMax) members of the edge's jurisdiction")
        }
        var members: [(name: String, address: SocketAddress)] = []
        for item in items {
            let name = try item.name("name")
            guard !members.contains(where: { $0.name == name }) else {
                throw item.failure(
                    "name", "two nodes are called \(name)", remedy: "list each member once")
            }
            members.append((name, try item.addressWithPort("address")))
        }
        return members
    }

    fileprivate var effective: ConfigurationTree {
        var tree = EdgeFileTemplate(
            cluster: clusterName, name: name, jurisdiction: jurisdiction, members: members
        ).tree
        let files = credentials.files
        tree["cluster"]?["tls"] = [
            "certificate": .text(files.certificate), "key": .text(files.key),
            "authorities": .text(files.authorities),
        ]
        tree["listen"] = listen.tree(peers: nil)
        tree["insecure_listen"] = .flag(listen.allowsInsecure)
        tree["trusted_proxies"] = .list(listen.trustedProxies.map { .text($0.description) })
        tree["monitoring"] = monitoring?.tree
        return tree
    }
}

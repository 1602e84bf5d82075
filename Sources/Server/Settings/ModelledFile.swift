public import Cluster
public import ConfigText
public import Environment
import Gateway
import Node
import NodeTLS
public import Primitives
import Topology

/// Where a node listens, other than for its peers.
public struct NodeListeners: Sendable {
    public let http: SocketAddress
    public let admin: SocketAddress
    public var https: SocketAddress?
    public var monitoring: SocketAddress?

    public init(http: SocketAddress, admin: SocketAddress) {
        self.http = http
        self.admin = admin
    }
}

/// The file of a new node, modelled on that of another: for a node that joins the model's cluster,
/// or founds a cluster with the same settings.
public struct ModelledFile: Sendable {
    public private(set) var tree: ConfigurationTree
    /// The paths in it that were taken over and count from the file's folder.
    public private(set) var relativePaths: [String] = []

    /// The model is read as if it lay in this folder. No path can contain it, so it marks the
    /// relative ones, of whatever key.
    private static let folder = "\0/"

    /// - Parameters:
    ///   - text: the model's file.
    ///   - known: the nodes that the new one can ask, without itself.
    public init(
        like text: String, for node: ClusterPlan.Node, asking known: [ClusterPlan.Node],
        _ listeners: NodeListeners, dataDirectory: String
    ) throws(CommandFailure) {
        let model = try NodeFile(path: Self.folder + "node.yaml", text: text)
        let effective = model.effective
        var tree = model.joined(
            by: node, asking: known, http: listeners.http, admin: listeners.admin)
        // Peers dial the node's own address; another one is kept where it suits any machine.
        let peers = model.peerListener.flatMap {
            $0.isWildcard ? SocketAddress(host: $0.host, port: node.address.port) : nil
        }
        tree["listen"] = effective["listen"]
        for (key, address) in [
            ("http", listeners.http), ("admin", listeners.admin), ("https", listeners.https),
            ("cluster", peers),
        ] { tree["listen"]?[key] = address.map { .text("\($0)") } }
        tree["monitoring"] = effective["monitoring"]
        tree["monitoring"]?["listen"] = listeners.monitoring.map { .text("\($0)") }
        tree["node"]?["data_directory"] = .text(dataDirectory)
        tree["node"]?["cache_megabytes"] = effective["node"]?["cache_megabytes"]
        // Only where it is set, as earlier releases reject the key.
        if model.configuration.gateway.cardHistoryCount != GatewayOptions().cardHistoryCount {
            tree["node"]?["card_histories"] = effective["node"]?["card_histories"]
        }
        if model.operators.authorities != model.credentials?.files.authorities {
            tree["operators"] = effective["operators"]
        }
        self.tree = tree
        self.tree = restoringPaths(tree)
    }

    /// Sets the place of a node that joins, whose region and jurisdiction may be new to the model.
    public mutating func place(
        _ node: ClusterPlan.Node, on machine: String?, beside known: [ClusterPlan.Node],
        like model: NodeFile
    ) {
        tree["node"]?["machine"] = machine.map { .text($0) }
        tree["node"]?["jurisdiction"] = .text(node.profile.jurisdiction)
        // A keyring stays within its jurisdiction.
        if node.profile.jurisdiction != model.configuration.jurisdiction {
            tree["backup"]?["keyring"] = nil
        }
        guard known.contains(where: { $0.profile.jurisdiction != node.profile.jurisdiction })
        else { return }
        let founding = model.plan.shardSets(shardCount: model.configuration.shardCount)
        tree["cluster"]?["regions"] = NodeFile.regions(of: known + [node])
        tree["cluster"]?["placements"] = .list(founding.map(NodeFile.effective))
    }

    /// Replaces the model's cluster by a new one.
    public mutating func found(_ cluster: ClusterID, with founders: [ClusterPlan.Node]) {
        tree["cluster"]?["id"] = .text(String(cluster.rawValue, radix: 16))
        tree["cluster"]?["nodes"] = .list(founders.map(NodeFile.effective))
    }

    private mutating func restoringPaths(_ tree: ConfigurationTree) -> ConfigurationTree {
        switch tree {
        case .text(let text) where text.utf8.starts(with: Self.folder.utf8):
            let path = String(decoding: text.utf8.dropFirst(Self.folder.utf8.count), as: UTF8.self)
            relativePaths.append(path)
            return .text(path)
        case .list(let items):
            return .list(items.map { restoringPaths($0) })
        case .mapping(let pairs):
            // A key that the model leaves out is shown as an empty text, which no file may have.
            let given = pairs.filter { $0.value != "" }
            return .mapping(
                given.map { ConfigurationTree.Pair(key: $0.key, value: restoringPaths($0.value)) })
        case .text, .number, .flag:
            return tree
        }
    }
}

extension SocketAddress {
    /// Whether a listener at it takes connections to any address of its machine.
    package var isWildcard: Bool { host == "0.0.0.0" || host == "::" }
}

extension ConfigurationTree {
    /// The value of a mapping's key. A new key goes to the end, and nil removes one.
    subscript(key: String) -> ConfigurationTree? {
        get {
            guard case .mapping(let pairs) = self else { return nil }
            return pairs.first { $0.key == key }?.value
        }
        set {
            guard case .mapping(var pairs) = self else { return }
            let place = pairs.firstIndex { $0.key == key } ?? pairs.endIndex
            pairs.removeAll { $0.key == key }
            if let newValue { pairs.insert(Pair(key: key, value: newValue), at: place) }
            self = .mapping(pairs)
        }
    }
}

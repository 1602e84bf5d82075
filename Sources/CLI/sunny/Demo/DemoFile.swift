import Environment
import Glibc
import NodeTLS
import Primitives
import Settings

/// `demo.json`: the running processes, for people and scripts. It exists while the demo runs, and
/// is written when everything is ready.
struct DemoFile: Codable, Sendable {
    struct Node: Codable, Sendable {
        var id: String
        var region: String
        /// `http://127.0.0.1:PORT`, as `admin`.
        var http: String
        /// `https://localhost:PORT`; nil for a demo of an older release.
        var https: String?
        var admin: String
        var pid: pid_t

        /// The address of the admin port; nil for an edited file.
        var adminAddress: SocketAddress? {
            admin.hasPrefix("http://") ? SocketAddress(String(admin.dropFirst(7))) : nil
        }
    }

    struct Acquirer: Codable, Sendable {
        var id: String
        /// `127.0.0.1:PORT`, as `control`.
        var address: String
        var control: String
        /// The path of its SQLite file.
        var journal: String
        var pid: pid_t
    }

    struct Bank: Codable, Sendable {
        var id: String
        var journal: String
        var pid: pid_t
    }

    /// The signer of the nodes' certificates.
    struct Signer: Codable, Sendable {
        var id: String
        /// `127.0.0.1:PORT`.
        var address: String
        /// `http://127.0.0.1:PORT`.
        var admin: String
        var pid: pid_t
    }

    var apiKey: String
    var publishableKey: String
    var nodes: [Node]
    var acquirers: [Acquirer]
    /// Nil for a node that is alone, which has no certificate.
    var signer: Signer?
    /// Nil for a demo of an older release.
    var bank: Bank?

    /// The ids of everything that runs.
    var ids: [String] {
        nodes.map(\.id) + acquirers.map(\.id) + [bank?.id, signer?.id].compactMap { $0 }
    }

    mutating func setPID(_ pid: pid_t, of id: String) {
        for index in nodes.indices where nodes[index].id == id { nodes[index].pid = pid }
        for index in acquirers.indices where acquirers[index].id == id {
            acquirers[index].pid = pid
        }
        if signer?.id == id { signer?.pid = pid }
        if bank?.id == id { bank?.pid = pid }
    }
}

/// The settings that a demo keeps between starts: keys, ports, counts.
struct DemoSettings: Codable, Sendable {
    struct Acquirer: Codable, Sendable {
        var id: String
        /// 0 until the first start.
        var port: UInt16 = 0
        var controlPort: UInt16 = 0
        /// Where nodes connect instead, if something relays their messages.
        var relayPort: UInt16?
        /// Another address of the loopback than 127.0.0.1.
        var host: String?
    }

    struct Node: Codable, Sendable {
        var id: String
        /// Its member's number.
        var number: UInt64
        var region: String
        var httpPort: UInt16 = 0
        var httpsPort: UInt16? = 0
        var adminPort: UInt16 = 0
        /// Known before the first start, as every node has to know all others.
        var peerPort: UInt16
        /// Where the node itself listens, if something relays its peers' messages.
        var listenPort: UInt16?
        /// Another address of the loopback than 127.0.0.1.
        var host: String?
        var zone: String?
    }

    struct Signer: Codable, Sendable {
        var id = CertificateSigner.name
        /// Known before the first start, as every node has to know it.
        var port: UInt16
        /// 0 until the first start.
        var adminPort: UInt16 = 0
    }

    /// In hexadecimal.
    var cluster: String
    var keys: MerchantKeys
    var nodes: [Node]
    var acquirers: [Acquirer]
    /// Nil for a node that is alone, and in a folder of a demo that had none.
    var signer: Signer?
    /// Whether the folder was made for this run only.
    var isTemporary: Bool
    /// Nil in a folder of an older release, which has the software vault.
    var usesHsm: Bool? = DemoVault.isInstalled
    /// Nil for clusters of chaos runs, whose nodes may be of a release without this setting.
    var passkeyDomain: String?

    static let nodeCounts = [1, 3, 5]
    /// The regions of a demo's nodes, in the order of their use.
    static let regions = ["eu", "us", "ap", "sa", "af"]

    /// A new demo. The nodes go to the regions in turn: `eu-1`, `us-1`, `ap-1`, `eu-2`, `us-2`.
    static func make(
        nodeCount: Int, regionCount: Int, acquirerCount: Int, isTemporary: Bool
    ) throws(CommandFailure) -> DemoSettings {
        guard var ports = LocalSocket.freePorts(nodeCount + 1) else {
            throw CommandFailure(
                .unavailable, "there are no free ports", at: "127.0.0.1",
                remedy: "end some of what listens on this machine")
        }
        let signerPort = ports.removeLast()
        return DemoSettings(
            cluster: String(ClusterFiles.newClusterID().rawValue, radix: 16),
            keys: MerchantKeys.make(),
            nodes: ports.enumerated().map { index, port in
                let region = regions[index % regionCount]
                return Node(
                    id: "\(region)-\(index / regionCount + 1)", number: UInt64(index + 1),
                    region: region, peerPort: port)
            },
            acquirers: (1...acquirerCount).map { Acquirer(id: "acquirer-\($0)") },
            signer: nodeCount > 1 ? Signer(port: signerPort) : nil,
            isTemporary: isTemporary)
    }
}

import ArgumentParser
import Cluster
import CommandKit
import ConfigText
import Primitives
import Settings
import Topology

struct DataDirectoryOption: ParsableArguments {
    @Option(
        name: .customLong("data-directory"),
        help: "A node's data folder on its machine: absolute, or relative to its node.yaml.")
    var path = "data"
}

/// The identity and the nodes of a cluster that is being created.
struct NewCluster {
    let id = ClusterFiles.newClusterID()
    let nodes: [NodeArgument]
    let dataDirectory: String

    /// - Parameter model: a file whose nodes give their URLs to those of the same name.
    func founders(like model: NodeFile? = nil) -> [ClusterPlan.Node] {
        nodes.enumerated().map { index, node in
            ClusterPlan.Node(
                id: MemberID(UInt64(index + 1)), name: node.name, region: node.region,
                zone: node.zone, address: node.address,
                url: model?.plan.nodes.first { $0.profile.name == node.name }?.profile.url ?? "")
        }
    }
}

/// The content of a new node's folder, checked before anything is written.
struct NodeDraft {
    static let vaultKeyFile = "vault.key"

    let folder: String
    /// The node's file, as the node will read it.
    let file: NodeFile
    private let text: String
    /// The files that it names, by their paths in the folder.
    private let files: [String: [UInt8]]

    init(in folder: String, _ text: String, files: [String: [UInt8]]) throws(CommandFailure) {
        file = try ClusterFiles.check(text, at: folder + "/node.yaml")
        (self.folder, self.text, self.files) = (folder, text, files)
    }

    var path: String { folder + "/node.yaml" }

    var usesHSM: Bool { if case .pkcs11 = file.vault { true } else { false } }

    var lacksVaultKey: Bool { !usesHSM && files[Self.vaultKeyFile] == nil }

    /// Writes the node's file, and the others that the folder lacks. Returns the paths of those.
    @discardableResult
    func write() throws(CommandFailure) -> [String] {
        let missing = files.filter { !Files.exists("\(folder)/\($0.key)") }
        for (path, bytes) in missing {
            let parents = path.split(separator: "/").dropLast()
            try Files.makeFolder(([folder[...]] + parents).joined(separator: "/"))
            try Files.write(bytes, to: "\(folder)/\(path)")
        }
        try Files.write(text, to: path)
        return Array(missing.keys)
    }

    static func heading(of node: NodeArgument, in cluster: String) -> String {
        """
        # Node \(node.name) of the cluster \(cluster), made by sunny cluster init.
        #
        #   sunny config check node.yaml    reads this file and the certificate
        #   sunny node --config node.yaml   starts the node
        #
        # Relative paths count from this file's folder.
        """
    }
}

/// An existing node's file, from which new nodes take their settings.
struct ModelNode {
    let path: String
    let text: String
    let file: NodeFile

    init(path: String) throws(CommandFailure) {
        self.path = path
        text = try Files.text(of: path)
        file = try NodeFile(path: path, text: text)
    }

    var name: String { file.plan.ownName }

    /// The files in its folder that a new node's file names, and a software vault's key. Paths that
    /// leave the folder lead to the same place from the new one.
    func files(for new: ModelledFile) throws(CommandFailure) -> [String: [UInt8]] {
        let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
        var files: [String: [UInt8]] = [:]
        for path in new.relativePaths where !path.split(separator: "/").contains("..") {
            files[path] = Files.read(folder + path)
        }
        if case .software(let keyFile) = file.vault {
            files[NodeDraft.vaultKeyFile] = try Files.contents(of: keyFile)
        }
        return files
    }
}

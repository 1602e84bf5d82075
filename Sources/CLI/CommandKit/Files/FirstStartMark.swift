import Cluster
package import ConfigText
import Environment
import Journal
import Node
package import Primitives
package import Settings

/// Brings the mark that lets a founder begin with an empty data folder (`NodeSeat`) from the folder
/// that `sunny cluster init` made to the data folder, wherever the file puts that.
package enum FirstStartMark {
    /// Leaves the mark in the folder `data` beside a node's file.
    package static func put(
        beside config: String, of node: String, in cluster: ClusterID
    ) throws(CommandFailure) {
        let folder = folder(beside: config)
        try Files.makeFolder(folder)
        try Files.write(text(node, cluster), to: NodeSeat.markPath(in: folder))
    }

    /// Moves the node's own mark into its data folder, or drops it if that has begun already. It is
    /// removed first: a mark that stayed would let a lost disk vote twice.
    package static func move(beside config: String, to file: NodeFile) throws(CommandFailure) {
        let (source, data) = (folder(beside: config), file.configuration.dataDirectory)
        let mark = NodeSeat.markPath(in: source)
        guard Files.read(mark) == text(file.configuration.name, file.plan.cluster),
            Files.absolute(source) != Files.absolute(data)
        else { return }
        try Files.makeFolder(data)
        // Fails while the mark is still there if the data folder cannot be written.
        let draft = NodeSeat.markPath(in: data) + ".moving"
        try Files.write("", to: draft)
        defer { Files.remove(draft) }
        let disk = PosixFileSystem()
        do {
            try disk.remove(mark)
            try disk.synchronizeDirectory(source)
            guard !Files.exists(data + "/seat"), !Files.exists(data + "/journal") else { return }
            try disk.rename(draft, to: NodeSeat.markPath(in: data))
            try disk.synchronizeDirectory(data)
        } catch {
            throw CommandFailure(
                .badConfiguration, "the mark of the first start cannot be moved: \(error)",
                at: mark, remedy: "move it to \(data) if this node has never run, else delete it")
        }
    }

    /// Advice for a founder that waits for admission; nil for a later node.
    package static func advice(for file: NodeFile) -> String? {
        guard file.plan.own.id != nil else { return nil }
        let mark = NodeSeat.markPath(in: file.configuration.dataDirectory)
        return "this founder has no mark of a first start, and needs a running cluster to admit "
            + "it; only if the cluster has never begun, create \(mark) and restart the node"
    }

    /// Whether a supervisor would put the mark into a lost disk: it names the file that allows that
    /// in the environment.
    package static var isStillOffered: Bool {
        environmentValue(offerVariable).map(Files.exists) ?? false
    }

    static let offerVariable = "SUNNY_FIRST_START_OFFER"

    private static func folder(beside config: String) -> String {
        (config.lastIndex(of: "/").map { String(config[..<$0]) } ?? ".") + "/data"
    }

    /// Names the node, so that the file of another one in the same folder does not take it.
    private static func text(_ node: String, _ cluster: ClusterID) -> [UInt8] {
        Array("first start of \(node) in cluster \(String(cluster.rawValue, radix: 16))\n".utf8)
    }
}

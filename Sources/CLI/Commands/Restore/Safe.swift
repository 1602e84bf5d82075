import Cluster
import CommandKit
import ConfigText
import Keyring
import Settings
import Topology
import Vault

/// The folder with one jurisdiction's settings and keys, which no backup has.
struct Safe {
    let folder: String
    let model: ModelNode

    private static let guide = "docs/operate/restore.md lists the files of a safe"

    init(_ folder: String) throws(CommandFailure) {
        // The safe of `sunny setup` has the node's whole folder.
        let paths = [folder + "/node.yaml", folder + "/node/node.yaml"]
        guard let path = paths.first(where: Files.exists) else {
            throw CommandFailure(
                .usage, "this folder has no node.yaml of the original", at: folder,
                remedy: "name the safe: --safe FOLDER; \(Self.guide)")
        }
        (self.folder, model) = (folder, try ModelNode(path: path))
    }

    /// The original's nodes, as values of `--node`.
    var nodes: [String] {
        model.file.plan.nodes.map {
            let zone = $0.profile.zone.isEmpty ? "" : "/" + $0.profile.zone
            return "\($0.profile.name)@\($0.profile.region)\(zone)=\($0.address)"
        }
    }

    /// Nil if the safe lacks it.
    func path(of name: String) -> String? {
        Files.exists("\(folder)/\(name)") ? "\(folder)/\(name)" : nil
    }

    /// The certificates that verify the original's audit log.
    var authorities: [UInt8] {
        ["authorities.crt", "authority.crt", "shop/authorities.crt", "node/tls/authority.crt"]
            .flatMap { Files.read("\(folder)/\($0)") ?? [] }
    }

    /// The files of three shares that give a key; none for a software vault.
    func shares() throws(CommandFailure) -> [String] {
        guard case .pkcs11(let options) = model.file.vault else { return [] }
        let names = Files.names(in: folder).filter { $0.hasPrefix("share-") }
        guard names.count >= CustodianShare.threshold else {
            throw CommandFailure(
                .usage, "the safe has \(names.count) of \(CustodianShare.threshold) key shares",
                at: folder, remedy: "put the custodians' files share-N.txt into it")
        }
        guard path(of: "keyring") != nil || model.file.backup?.keyring != nil else {
            throw CommandFailure(.usage, "the safe has no keyring", at: folder, remedy: Self.guide)
        }
        let paths = names.prefix(CustodianShare.threshold).map { "\(folder)/\($0)" }
        _ = try ShareFile.combine(paths, of: options.owner)
        return paths
    }
}

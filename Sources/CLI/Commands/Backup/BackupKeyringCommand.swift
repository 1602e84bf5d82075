import ArgumentParser
import CommandKit
import ConfigText
import Keyring
import Node
import Settings
import Vault

struct BackupKeyringCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keyring",
        abstract: "Copy the keyring that a restore needs, and record the copy.",
        discussion: """
            EXAMPLE:
              sunny backup keyring /media/safe --config /etc/sunny/node.yaml

            Run it as the node's user, on one node of each jurisdiction. The command replaces an \
            older copy in the folder. Keep that folder away from the nodes and from the backups. \
            The alert SunnyKeyringCopyOld fires when the keys have changed since the last copy. \
            A key rotation waits for this command, unless backup.keyring.destination is set.
            """)

    @Argument(help: "The folder for the copy.", completion: .directory)
    var folder: String
    @OptionGroup var shelf: ShelfOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let path: String
        /// The versions of the data key.
        let keys: [UInt32]
    }

    func run() throws {
        try hardenProcess()
        let file = try ConfigurationFile.read(shelf.config)
        let vault = try VaultFiles.open(file)
        let (keyring, copy) = (vault.keys.keyring, VaultFiles.keyring(in: folder))
        try refuseOwnFolders(of: file)
        try Files.makeFolder(folder)
        if let old = try? copy.read(),
            old.lineage != keyring.lineage || old.newest.number > keyring.newest.number
                || old.supersedes(keyring)
        {
            throw CommandFailure(
                .usage, "this keyring is another vault's, or newer than the node's",
                at: copy.path,
                remedy: "name another folder")
        }
        do { try copy.write(keyring) } catch {
            throw CommandFailure(
                .unavailable, "\(error)",
                remedy: "check the folder's owner, and the free space on its disk")
        }
        if file.backup != nil {
            try file.withDestination {
                try KeptKeyring($0, cluster: file.configuration.backup.cluster, vault: vault)
                    .record()
            }
        }
        let keys = keyring.versions.map(\.number)
        output.tell(
            Report(path: copy.path, keys: keys),
            "\(copy.path) has the data keys \(keys.map { "\($0)" }.joined(separator: ", "))")
    }

    /// A copy there would be lost with the node, or keep destroyed keys beside their backups.
    private func refuseOwnFolders(of file: NodeFile) throws(CommandFailure) {
        var own = [file.configuration.dataDirectory]
        if case .pkcs11(let options) = file.vault { own.append(options.folder) }
        if case .folder(let path)? = file.backup?.destination { own.append(path) }
        let target = Files.absolute(folder) + "/"
        guard let found = own.first(where: { target.hasPrefix(Files.absolute($0) + "/") }) else {
            return
        }
        throw CommandFailure(
            .usage, "the copy would be stored with the node's data, keys or backups", at: found,
            remedy: "name a folder elsewhere")
    }
}

import CommandKit
import ConfigText
import HSM
import Keyring
import Node
import Settings
import Vault

/// Checks a node's vault, data folder and destinations without changing them, as a start would.
struct StoreCheck {
    let file: NodeFile

    private var folder: String { file.configuration.dataDirectory }

    /// Checks those that are there, which holds on any machine.
    func checkPresentFiles() throws(CommandFailure) {
        switch file.vault {
        case .software(let keyFile):
            try Self.require(.read, keyFile)
            guard Files.exists(keyFile) else { break }
            do throws(VaultError) {
                _ = try SoftwareKeyVault(environment: file.vaultEnvironment, keyFile: keyFile)
            } catch {
                throw Self.wrongKey("\(error)", at: keyFile)
            }
        case .pkcs11(let options):
            // No login: a wrong PIN would use up a try.
            try Self.require(.write, options.folder)
            try VaultFiles.explained { () throws(VaultError) in
                _ = try VaultFiles.keyring(in: options.folder).read()
                guard case .file(let path) = options.pin, Files.exists(path) else { return }
                do throws(HSMFailure) { try PINGuard(options).check() } catch { throw .hsm(error) }
            }
        }
        try Self.require(.write, folder)
        _ = try file.monitoring?.tokenFile.flatMap { Files.exists($0) ? $0 : nil }.map(Files.token)
    }

    /// Checks that nothing is missing on the node's own machine.
    ///
    /// - Returns: warnings about variables, which the service may have and this shell lack.
    func checkForStart() throws(CommandFailure) -> [String] {
        let nearest = Files.nearestFolder(above: folder)
        try Self.require(.write, nearest)
        guard Files.exists(nearest + "/.") || !Files.exists(nearest) else {
            throw CommandFailure(
                .badConfiguration, "node.data_directory: this is not a folder", at: nearest,
                remedy: "name a folder, or a path at which one can be made")
        }
        try checkVault()
        var warnings: [String] = []
        if case .pkcs11(let options) = file.vault, case .variable(let name) = options.pin,
            environmentValue(name) == nil
        {
            warnings.append("the node needs its PIN in $\(name), which is not set here")
        }
        if let backup = file.backup {
            if Self.lacksVariables(backup.destination) {
                warnings.append(Self.noKeys("backup"))
            } else {
                _ = try backup.open(dataFolder: folder, isNode: false)
            }
        }
        if file.backup?.keyring.map(Self.lacksVariables) == true {
            warnings.append(Self.noKeys("backup.keyring"))
        } else {
            _ = try file.keyringDestination(isNode: false)
        }
        if let lake = file.lake {
            if Self.lacksVariables(lake.destination) {
                warnings.append(Self.noKeys("lake"))
            } else {
                _ = try LakeSite(lake, jurisdiction: file.configuration.jurisdiction)
            }
        }
        return warnings
    }

    private func checkVault() throws(CommandFailure) {
        switch file.vault {
        case .software(let keyFile):
            let stored = try VaultFiles.explained { () throws(VaultError) in
                try VaultFiles.keyring(in: folder).read()
            }
            // A first start makes its key.
            guard let stored, Files.exists(folder + "/state.sqlite") else { return }
            guard Files.exists(keyFile),
                try VaultFiles.open(file).keys.keyring.lineage == stored.lineage
            else { throw Self.wrongKey("the node's data is sealed under another key", at: keyFile) }
        case .pkcs11(let options):
            try VaultFiles.explained { () throws(VaultError) in
                guard Files.exists(options.folder) else { throw .hsm(.noKey) }
                guard case .file = options.pin else { return }
                do throws(HSMFailure) { try PINGuard(options).check() } catch { throw .hsm(error) }
            }
            _ = try VaultFiles.storedKeyring(in: options.folder)
            guard Files.exists(options.module) else {
                throw CommandFailure(
                    .badConfiguration, "vault.pkcs11.module: there is no such library",
                    at: options.module, remedy: "install it, or correct the path")
            }
        }
    }

    private static func lacksVariables(_ destination: StoreDestination) -> Bool {
        guard case .bucket(let bucket) = destination else { return false }
        return bucket.credentialsFile == nil && environmentValue("AWS_ACCESS_KEY_ID") == nil
            && environmentValue("AWS_WEB_IDENTITY_TOKEN_FILE") == nil
    }

    private static func noKeys(_ section: String) -> String {
        "the node needs the keys of \(section).destination in its environment, and none is set here"
    }

    private static func wrongKey(_ reason: String, at path: String) -> CommandFailure {
        CommandFailure(
            .badConfiguration, "vault.software.key_file: \(reason)", at: path,
            remedy: "restore the file that the node was started with")
    }

    private static func require(_ use: Permissions.Use, _ path: String) throws(CommandFailure) {
        guard let missing = Permissions.missing(use, path) else { return }
        throw CommandFailure(.badConfiguration, missing.what, at: path, remedy: missing.remedy)
    }
}

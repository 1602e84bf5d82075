import ArgumentParser
import CommandKit
import ConfigText
import HSM
import Keyring
import Node
import Primitives
import Settings
import Transport
import Vault

/// The result of `init` and `enroll`.
struct TokenReport: Encodable {
    let token: String
    let key: String
    let keyring: String

    init(_ options: HSMOptions) {
        token = options.token
        key = options.owner
        keyring = VaultFiles.keyring(in: options.folder).path
    }

    var text: String { "the token \(token) protects the key of \(key); its keyring is \(keyring)" }
}

struct VaultInitCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init", abstract: "Create a jurisdiction's keys in the HSM of its first node.",
        discussion: """
            EXAMPLE:
              sunny vault init --config node.yaml
              sunny vault init --config node.yaml --key-file vault.key

            Run this command once for each jurisdiction. On its other nodes, run `sunny vault \
            enroll`. With SoftHSM2, the command also creates the token and a PIN. It overwrites \
            nothing.
            """)

    @OptionGroup var hsm: HSMOption

    @Option(help: "The key file of a software vault whose keys are imported.", completion: .file())
    var keyFile: String?

    @OptionGroup var output: OutputOption

    func run() throws {
        let (file, options) = try hsm.read()
        let report = TokenReport(options)
        let data = file.configuration.dataDirectory
        guard !Files.exists(report.keyring) else {
            throw CommandFailure(
                .usage, "this node has its keys, and nothing is overwritten", at: report.keyring,
                remedy: "for a new HSM: sunny vault enroll; for a new key: sunny vault rotate")
        }
        guard keyFile != nil || !Files.exists(data + "/state.sqlite") else {
            throw CommandFailure(
                .usage, "this node has data, which new keys could not decrypt", at: data,
                remedy: "name its software vault by --key-file, or run sunny vault enroll")
        }
        let earlier = try keyFile.map { try softwareVault($0, data) }
        let vault = try VaultFiles.prepareToken(options)
        let keyring = try VaultFiles.explained { () throws(VaultError) in
            let key = try vault.firstKey(at: CivilClock.now)
            guard let earlier else {
                return try key.makeKeyring(random: SystemRandom(), at: CivilClock.now)
            }
            return try key.adopt(earlier.keyring, of: earlier.vault)
        }
        try VaultFiles.store(keyring, of: vault)
        let last = keyFile.map { "\n4. Run sunny vault rotate, and remove every copy of \($0)." }
        let start =
            file.backup != nil && file.backup?.keyring == nil
            ? "Copy the keyring, which every restore needs: sunny backup keyring FOLDER --config "
                + "\(hsm.config)\n   Then start this node."
            : "Start this node."
        output.tell(
            report,
            """
            \(report.text)

            1. Give custodians their shares: sunny vault custodians FOLDER --config \(hsm.config)
            2. \(start)
            3. On each other node of the jurisdiction: sunny vault enroll --config FILE\(last ?? "")
            """)
    }

    private func softwareVault(
        _ path: String, _ data: String
    ) throws(CommandFailure) -> (vault: SoftwareKeyVault, keyring: Keyring) {
        try VaultFiles.explained { () throws(VaultError) in
            guard Files.exists(path) else {
                throw .keyFile(path: path, operation: "open", reason: "there is no such file")
            }
            let vault = try SoftwareKeyVault(environment: .development, keyFile: path)
            let stored = try VaultFiles.keyring(in: data).read()
            let keyring = try vault.keyring(stored: stored, at: CivilClock.now)
            guard stored == nil || stored == keyring else {
                throw .keyFile(path: path, operation: "use", reason: "it is not this node's key")
            }
            return (vault, keyring)
        }
    }
}

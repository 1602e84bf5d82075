import Admin
import ArgumentParser
import CommandKit
import ConfigText
import HSM
import OpenPGP
import Settings
import Vault

struct VaultCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "vault", abstract: "Manage the keys that encrypt cards and data.",
        discussion: """
            EXAMPLE:
              sunny vault init --config node.yaml
              sunny vault status --config node.yaml
            """,
        subcommands: [
            VaultCheckCommand.self, VaultInitCommand.self, VaultEnrollCommand.self,
            VaultCustodiansCommand.self,
            VaultStatusCommand.self, VaultRotateCommand.self, VaultMigrateCommand.self,
            VaultEraseCommand.self,
            VaultUnlockCommand.self, VaultModuleCommand.self, VaultCipherCommand.self,
        ])
}

/// The node whose HSM a command uses, on that node's machine.
struct HSMOption: ParsableArguments {
    @Option(help: "The node's configuration file.", completion: .file())
    var config: String

    func read() throws(CommandFailure) -> (file: NodeFile, options: HSMOptions) {
        try hardenProcess()
        return try Self.read(config)
    }

    static func read(
        _ config: String
    ) throws(CommandFailure) -> (file: NodeFile, options: HSMOptions) {
        let file = try ConfigurationFile.read(config)
        guard case .pkcs11(let options) = file.vault else {
            throw CommandFailure(
                .badConfiguration, "\(VaultError.noHSM)", at: config,
                remedy: "replace vault.software by vault.pkcs11; "
                    + "docs/reference/cluster/vault.md has the steps")
        }
        return (file, options)
    }
}

struct VaultStatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "List the keys, and the state of a rotation.",
        discussion: """
            EXAMPLE:
              sunny vault status --admin 127.0.0.1:8081

            Exit code 1 while the node's vault is unavailable.
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: VaultPage = try node.page("vault")
        var keys = TextTable("KEY", "VERSION", "ALGORITHM", "ID", "AGE", "STATE")
        for key in page.keys {
            keys.add(
                key.use, "\(key.version)", key.algorithm, key.id, "\(key.ageDays)d",
                key.state + (key.destruction.map { " until \($0)" } ?? ""))
        }
        let state = page.failure.map { "unavailable: \($0)" } ?? "available"
        let rotation =
            page.isRotating
            ? (["rotating"] + page.progressLines).joined(separator: "\n")
            : "next rotation: \(page.nextRotation)"
        let heading = "vault of \(page.jurisdiction): \(page.vault), \(state)"
        let hsms = page.vault == "pkcs11" ? [page.nodeTable] : []
        output.tell(page, ([heading, keys.text] + hsms + [rotation]).joined(separator: "\n\n"))
        if page.failure != nil { throw ExitCode(ExitStatus.failed.rawValue) }
    }
}

struct VaultUnlockCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unlock", abstract: "Reset the count of wrong PINs.",
        discussion: """
            EXAMPLE:
              sunny vault unlock --config node.yaml

            After \(PINGuard.tryCountMax) wrong PINs in a row, a node stops logging in to its HSM. \
            Correct the PIN first, because the HSM may also count wrong PINs.
            """)

    @OptionGroup var hsm: HSMOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let options = try hsm.read().options
        let pins = PINGuard(options)
        let count = pins.wrongCount
        pins.reset()
        guard pins.wrongCount == 0 else {
            throw CommandFailure(
                .unavailable, "the count cannot be reset", at: options.folder,
                remedy: "run this as the folder's owner")
        }
        output.tell(["wrong_pins": count], "unlocked; wrong PINs until now: \(count)")
    }
}

struct VaultModuleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "module", abstract: "Run a PKCS#11 module for the parent process.",
        shouldDisplay: false)

    @Argument(help: "The vault's folder.")
    var folder: String

    func run() throws {
        try hardenProcess()
        ModuleService.run(in: folder)
    }
}

struct VaultCipherCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cipher", abstract: "Run OpenPGP for the parent process.",
        shouldDisplay: false)

    func run() throws {
        try hardenProcess()
        CipherService.run()
    }
}

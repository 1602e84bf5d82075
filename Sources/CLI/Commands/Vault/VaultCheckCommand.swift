import ArgumentParser
import CommandKit
import ConfigText
import Foundation
import HSM
import Keyring
import Vault

struct VaultCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Check whether a hardware security module (HSM) can hold the vault.",
        discussion: """
            EXAMPLE:
              sunny vault check --config node.yaml
              sunny vault check --module /opt/hsm/libpkcs11.so --token shop --pin-file pin

            Logs in to the HSM once, and tests each PKCS#11 mechanism with temporary keys, or with \
            the key that you name. The command changes none of a node's keys. Exit code 1 if no \
            mechanism works.
            """)

    @Option(help: "A node's configuration file, instead of the HSM options.", completion: .file())
    var config: String?

    @Option(help: "The PKCS#11 library.", completion: .file())
    var module: String?

    @Option(help: "The token's label.")
    var token: String?

    @Option(help: "The file of the user's PIN, with mode 0600.", completion: .file())
    var pinFile: String?

    @Option(help: "The label of a key that you made with the HSM vendor's tool.")
    var key: String?

    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        struct Trial: Encodable {
            let mechanism: String
            let works: Bool
            let reason: String?
        }

        let token: String
        let manufacturer: String
        let model: String
        /// The operator's.
        let key: String?
        /// Nil if none works.
        let mechanism: String?
        let mechanisms: [Trial]
    }

    func validate() throws {
        let named = [module, token, pinFile].compactMap { $0 }
        guard config == nil ? named.count == 3 : named.isEmpty && key == nil else {
            throw ValidationError("name either --config, or --module, --token and --pin-file")
        }
        guard token.map({ (1...32).contains($0.utf8.count) }) != false else {
            throw ValidationError("the label of a token has 1 to 32 bytes")
        }
        guard key.map(HSMOptions.isKeyLabel) != false else {
            throw ValidationError("--key: expected \(HSMOptions.keyLabelRule)")
        }
    }

    func run() throws {
        try hardenProcess()
        var template = Array((NSTemporaryDirectory() + "/sunny-check-XXXXXX").utf8CString)
        guard let made = mkdtemp(&template) else {
            throw CommandFailure(
                .unavailable, "no temporary folder can be made", remedy: "check $TMPDIR")
        }
        let scratch = String(cString: made)
        defer { Files.remove(scratch) }
        let (options, createsToken) = try options(scratch)
        let check = try VaultFiles.explained { () throws(VaultError) in
            try ModuleCheck(ModuleClient(options, createsToken: createsToken))
        }
        let report = Report(
            token: options.token, manufacturer: check.manufacturer, model: check.model,
            key: options.key, mechanism: check.chosen?.rawValue,
            mechanisms: check.trials.map {
                .init(
                    mechanism: $0.mechanism.rawValue, works: $0.obstacle == nil, reason: $0.obstacle
                )
            })
        output.tell(report, text(report))
        if report.mechanism == nil { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func options(
        _ scratch: String
    ) throws(CommandFailure) -> (options: HSMOptions, createsToken: Bool) {
        var options = HSMOptions(folder: scratch, cluster: "", jurisdiction: "", node: "")
        if let config {
            let own = try HSMOption.read(config).options
            guard VaultFiles.makesToken(own), !Files.exists(own.tokenFolder) else {
                return (own, false)
            }
            // The node's setup would make this token.
            (options.token, options.key) = (own.token, own.key)
            try VaultFiles.prepareSoftHSM(options)
            return (options, true)
        }
        (options.module, options.token, options.key) = (module!, token!, key)
        options.pin = .file(pinFile!)
        return (options, false)
    }

    private func text(_ report: Report) -> String {
        var table = TextTable("MECHANISM", "RESULT")
        for trial in report.mechanisms { table.add(trial.mechanism, trial.reason ?? "works") }
        let verdict =
            if let mechanism = report.mechanism {
                "The token can hold the vault, with \(mechanism)."
            } else if report.key == nil {
                "The token cannot hold the vault with keys that Sunny makes. If it only refuses to "
                    + "make them, use the vendor's tool, and name the key by vault.pkcs11.key or "
                    + "--key (docs/reference/cluster/hsm.md)."
            } else {
                "The token cannot hold the vault with this key; "
                    + "docs/reference/cluster/hsm.md has the requirements."
            }
        return "token \(report.token): \(report.manufacturer), \(report.model)\n\n"
            + "\(table.text)\n\n\(verdict)"
    }
}

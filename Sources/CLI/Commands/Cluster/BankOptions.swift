import ArgumentParser
import ConfigText
import Settings

/// `NAME=FOLDER`.
struct NamedFolder: ExpressibleByArgument {
    let name: String
    let path: String

    init?(argument: String) {
        let parts = argument.split(separator: "=", maxSplits: 1)
        guard parts.count == 2 else { return nil }
        (name, path) = (String(parts[0]), String(parts[1]))
    }

    /// A relative path counts from a node's file, so each node would have a folder of its own.
    func validate(_ option: String) throws {
        guard path.hasPrefix("/") else {
            throw ValidationError(
                "\(option) takes an absolute path on a volume that all nodes share, such as "
                    + "\(name)=/srv/sunny/\(name)")
        }
    }
}

/// The options of `sunny cluster init` for the banks that pay merchants out.
struct BankOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The bank for payouts in test mode, and the shared folder of its files.",
            valueName: "name=folder"))
    var bank: NamedFolder?

    @Option(
        help: ArgumentHelp(
            "The bank for payouts in live mode, and the shared folder of its files.",
            valueName: "name=folder"))
    var liveBank: NamedFolder?

    @Option(
        help: """
            Your own account at the bank: an IBAN, or ROUTING/ACCOUNT. With it, payout orders and \
            statements are in ISO 20022; without it, in Sunny's own format.
            """)
    var bankAccount: String?

    @Option(help: "The name of that account's holder.")
    var bankHolder: String?

    @Option(help: "The bank's BIC, if its orders need one.")
    var bankBic: String?

    func validate() throws {
        try bank?.validate("--bank")
        try liveBank?.validate("--live-bank")
        guard (bankAccount == nil) == (bankHolder == nil), bankBic == nil || bankAccount != nil
        else { throw ValidationError("ISO 20022 needs both --bank-account and --bank-holder") }
        guard bankAccount == nil || !all.isEmpty else {
            throw ValidationError("--bank-account needs --live-bank or --bank")
        }
    }

    var all: [NodeFileTemplate.Bank] {
        [(bank, false), (liveBank, true)].compactMap { folder, isLive in
            folder.map {
                NodeFileTemplate.Bank(
                    name: $0.name, isLive: isLive, folder: $0.path, settings: settings)
            }
        }
    }

    private var settings: [String] {
        guard let number = bankAccount?.filter({ !$0.isWhitespace }).uppercased() else { return [] }
        let account: [(String, String?)] = [
            ("name", bankHolder), ("iban", number), ("bic", bankBic),
        ]
        return ["format: iso20022", "account:"]
            + account.compactMap { key, value in
                value.map { "  \(key): \(ConfigurationTree.text($0).yaml)" }
            }
    }
}

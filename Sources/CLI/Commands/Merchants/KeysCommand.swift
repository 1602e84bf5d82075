import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Primitives
import Records
import Transport
import Vault

struct KeysCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keys", abstract: "Create, list, roll and revoke merchants' API keys.",
        discussion: """
            EXAMPLE:
              sunny keys create --merchant acct_1a0… --mode live --dir /tmp/shop
              sunny keys create --merchant acct_1a0… --access refunds:write,charges:read \\
                --dir /tmp/shop
              sunny keys create --merchant acct_1a0… --publishable --dir /tmp/shop
              sunny keys roll 1 --merchant acct_1a0… --keep 24h --dir /tmp/shop
              sunny keys revoke 1 --merchant acct_1a0… --dir /tmp/shop

            The command generates a secret key and shows it once. The cluster stores only its \
            SHA-256 digest. When the command returns, a new key works at every node, and a revoked \
            key works at none.
            """,
        subcommands: [
            KeysCreateCommand.self, KeysListCommand.self, KeysRollCommand.self,
            KeysRevokeCommand.self,
        ])
}

/// A key as it is shown once.
private struct KeyReport: Encodable {
    let merchant: String
    let number: Int
    let secretKey: String?
    let publishableKey: String?

    init(_ key: NewKey, of merchant: String, number: Int) {
        (self.merchant, self.number) = (merchant, number)
        (secretKey, publishableKey) = key.isPublishable ? (nil, key.text) : (key.text, nil)
    }

    var text: String {
        secretKey.map { "Key \(number), shown this once: \($0)" }
            ?? "Key \(number), for the shop's pages: \(publishableKey ?? "")"
    }
}

struct KeysCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a secret, restricted or publishable API key.",
        discussion: """
            EXAMPLE:
              sunny keys create --merchant acct_1a0… --mode live --name till --dir /tmp/shop
              sunny keys create --merchant acct_1a0… --access refunds:write,charges:read \\
                --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var mode: ModeOption

    @Flag(
        help: "Create a key for browsers, which can only store cards and pay with a client secret.")
    var publishable = false

    @Option(help: "A name that describes the key's purpose.")
    var name = ""

    @Option(
        help: """
            The key's permissions: all, or a list for a restricted key, such as \
            refunds:write,charges:read.
            """)
    var access = "all"

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard !publishable || access == "all" else {
            throw ValidationError("--publishable cannot be combined with --access")
        }
        guard AccessText.access(access) == nil else { return }
        let names = APIResource.allCases.map(\.name).joined(separator: ", ")
        throw ValidationError(
            "--access takes all, or RESOURCE:read and RESOURCE:write; the resources are \(names)")
    }

    func run() throws {
        let access = publishable ? "publishable" : access
        let key = try NewKey(of: merchant, mode: mode.value, access: access)
        let changed = try node.changeMerchant(
            .add, key.input(of: merchant, name: name, access: access))
        let report = KeyReport(key, of: merchant, number: changed.keys.last?.number ?? 0)
        output.tell(report, report.text)
        mode.warnIfDefaultHasNoLink(at: node)
    }
}

struct KeysListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List a merchant's API keys.",
        discussion: """
            EXAMPLE:
              sunny keys list --merchant acct_1a0… --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let found = try node.merchant(merchant)
        output.tell(found.keys, MerchantText.text(found))
    }
}

struct KeysRollCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roll",
        abstract: "Rotate an API key. The old key stays valid for a grace period.",
        discussion: """
            EXAMPLE:
              sunny keys roll 1 --merchant acct_1a0… --keep 24h --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Argument(help: "The key's number, from `sunny keys list`.")
    var number: Int

    @Option(help: "How long the old key stays valid, such as 0s, 30min, 24h or 7d.")
    var keep = DurationArgument.hours(24)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        try keep.check("--keep", from: .seconds(0), to: .days(366))
    }

    func run() throws {
        let found = try node.merchant(merchant)
        guard let old = found.keys.first(where: { $0.number == number }) else {
            throw CommandFailure(
                .usage, "\(merchant) has no key \(number)",
                remedy: "sunny keys list shows its keys")
        }
        let access = old.access.joined(separator: ",")
        let key = try NewKey(
            of: merchant, mode: old.mode == "live" ? .live : .test, access: access)
        let input = key.input(
            of: merchant, name: old.name, access: access, replacing: number,
            keepSeconds: keep.seconds)
        let changed = try node.changeMerchant(.roll, input)
        let report = KeyReport(key, of: merchant, number: changed.keys.last?.number ?? 0)
        let end = changed.keys.first { $0.number == number }?.ends ?? ""
        output.tell(report, "\(report.text)\nKey \(number) expires at \(end)")
    }
}

struct KeysRevokeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke an API key immediately.",
        discussion: """
            EXAMPLE:
              sunny keys revoke 1 --merchant acct_1a0… --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Argument(help: "The key's number, from `sunny keys list`.")
    var number: Int

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let changed = try node.changeMerchant(
            .revoke, KeyRevocationInput(merchant: merchant, number: number))
        output.tell(
            changed.keys, "key \(number) of \(merchant) is revoked at every node")
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Records

struct CardsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cards", abstract: "Import and export a merchant's cards in encrypted files.",
        discussion: """
            EXAMPLE:
              sunny cards key create --merchant acct_… --out import.asc --dir /tmp/shop
              sunny cards import cards.csv.gpg --mapping ids.csv --merchant acct_… --dir /tmp/shop
            """,
        subcommands: [
            CardKeyCommand.self, CardsImportCommand.self, CardsApproveCommand.self,
            CardsWithdrawCommand.self, CardsExportCommand.self, CardsStatusCommand.self,
        ])
}

/// The options of every command about card files.
struct CardOwnerOption: ParsableArguments {
    @Option(help: "The merchant's id.")
    var merchant: String

    @OptionGroup var mode: ModeOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    /// Making a key takes up to half a minute, and other work on card files waits behind it.
    static let patienceSeconds = 150

    var runInput: CardRunInput { CardRunInput(merchant: merchant, mode: mode.value.rawValue) }

    func page() throws(CommandFailure) -> CardFilesPage {
        let query = PercentCoding.query([("merchant", merchant), ("mode", mode.value.rawValue)])
        let page: CardFilesPage = try node.page("card-files?" + query)
        guard let problem = page.problem else { return page }
        throw CommandFailure(.usage, problem, remedy: "see sunny merchants list").withOwnRemedy
    }

    func change(
        _ action: CardBookInput.Action, fingerprint: Fingerprint? = nil
    ) throws(CommandFailure) -> CardFilesPage {
        try node.changeCards(
            action,
            CardBookInput(
                merchant: merchant, mode: mode.value.rawValue, fingerprint: fingerprint?.text),
            as: CardFilesPage.self)
    }
}

/// The value of `--fingerprint`.
struct Fingerprint: ExpressibleByArgument {
    let text: String

    init?(argument: String) {
        guard let normal = KeyFingerprint.normal(argument) else { return nil }
        text = normal
    }
}

extension AdminOption {
    @discardableResult
    func changeCards<Input: AdminInput>(
        _ action: Input.Action, _ input: Input, body: String = ""
    ) throws(CommandFailure) -> ChangeAnswer {
        do {
            return try change(
                action, input, body: body, seconds: CardOwnerOption.patienceSeconds,
                remedy: "see sunny cards status")
        } catch { throw error.withOwnRemedy }
    }

    func changeCards<Input: AdminInput, Answer: Decodable>(
        _ action: Input.Action, _ input: Input, body: String = "", as: Answer.Type
    ) throws(CommandFailure) -> Answer {
        try decoded(Array(changeCards(action, input, body: body).line.utf8))
    }

    func decoded<Answer: Decodable>(_ bytes: [UInt8]) throws(CommandFailure) -> Answer {
        guard let answer = JSON.decode(Answer.self, bytes) else {
            throw CommandFailure(
                .unavailable, "the node's answer cannot be read",
                remedy: "use the node's release of sunny")
        }
        return answer
    }
}

extension CommandFailure {
    /// A node's error about card files has its remedy as a second line.
    var withOwnRemedy: CommandFailure {
        let lines = what.split(separator: "\n")
        guard lines.count == 2 else { return self }
        return CommandFailure(status, String(lines[0]), at: place, remedy: String(lines[1]))
    }
}

// MARK: The import key

struct CardKeyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "key", abstract: "Manage the key to which a processor encrypts card files.",
        discussion: """
            EXAMPLE:
              sunny cards key create --merchant acct_… --out import.asc --dir /tmp/shop
            """,
        subcommands: [
            CardKeyCreateCommand.self, CardKeyShowCommand.self, CardKeyRevokeCommand.self,
        ])
}

struct PublicKeyOption: ParsableArguments {
    @Option(help: "A file for the public key. [default: standard output]", completion: .file())
    var out: String?

    func tell(_ page: CardFilesPage, _ output: OutputOption) throws(CommandFailure) {
        guard let key = page.key else {
            throw CommandFailure(
                .usage, "the merchant has no valid import key in this mode",
                remedy: "make one: sunny cards key create")
        }
        if let out { try Files.write(key.publicKey, to: out) }
        // OpenPGP programs skip the text before the armor.
        output.tell(key, key.text + (out.map { ", in \($0)" } ?? "\n\n" + key.publicKey))
    }
}

struct CardKeyCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Make a merchant's import key, and print its public part.",
        discussion: """
            EXAMPLE:
              sunny cards key create --merchant acct_… --out import.asc --dir /tmp/shop

            The key is RSA 4096, for one merchant and mode, and valid for 180 days. Its secret \
            part never leaves the cluster.
            """)

    @OptionGroup var file: PublicKeyOption
    @OptionGroup var owner: CardOwnerOption

    func run() throws {
        Console.progress("making the key, which takes some seconds")
        try file.tell(owner.change(.createKey), owner.output)
    }
}

struct CardKeyShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Print the public part of a merchant's import key.",
        discussion: """
            EXAMPLE:
              sunny cards key show --merchant acct_… --dir /tmp/shop
            """)

    @OptionGroup var file: PublicKeyOption
    @OptionGroup var owner: CardOwnerOption

    func run() throws { try file.tell(owner.page(), owner.output) }
}

struct CardKeyRevokeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Delete a merchant's import key.",
        discussion: """
            EXAMPLE:
              sunny cards key revoke --fingerprint 3A1F… --merchant acct_… --dir /tmp/shop

            A running import stops, and no file for this key can be imported any more.
            """)

    @Option(help: "The key's whole fingerprint.")
    var fingerprint: Fingerprint

    @OptionGroup var owner: CardOwnerOption

    func run() throws {
        let page = try owner.change(.revokeKey, fingerprint: fingerprint)
        owner.output.tell(page, "import key \(fingerprint.text) revoked")
    }
}

// MARK: The approval

struct CardsApproveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "approve", abstract: "Approve one export of a merchant's cards to a key.",
        discussion: """
            EXAMPLE:
              sunny cards approve --fingerprint 9C4E… --merchant acct_… --dir /tmp/shop

            An export needs two operators, and an owner of the merchant in the console, within 7 \
            days. Each takes the fingerprint from the receiver, and not from another approver.
            """)

    @Option(help: "The whole fingerprint of the receiver's OpenPGP key.")
    var fingerprint: Fingerprint

    @OptionGroup var owner: CardOwnerOption

    func run() throws {
        let page = try owner.change(.approve, fingerprint: fingerprint)
        owner.output.tell(page, page.approvalText)
    }
}

struct CardsWithdrawCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "withdraw", abstract: "Withdraw the approval of an export, and stop its run.",
        discussion: """
            EXAMPLE:
              sunny cards withdraw --merchant acct_… --dir /tmp/shop
            """)

    @OptionGroup var owner: CardOwnerOption

    func run() throws {
        let page = try owner.change(.withdraw)
        owner.output.tell(page, page.approvalText)
    }
}

struct CardsStatusCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show a merchant's import key and its approval.",
        discussion: """
            EXAMPLE:
              sunny cards status --merchant acct_… --dir /tmp/shop
            """)

    @OptionGroup var owner: CardOwnerOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page = try owner.page()
        owner.output.tell(page, (page.key?.text ?? "no import key") + "\n" + page.approvalText)
    }
}

extension CardFilesPage.Key {
    fileprivate var text: String { "import key \(fingerprint), valid until \(expires)" }
}

extension CardFilesPage {
    fileprivate var approvalText: String {
        guard let approval else { return "no export is approved" }
        var lines = ["export to the key \(approval.fingerprint): \(approval.status)"]
        if approval.status == "incomplete" || approval.status == "approved" {
            let missing = Approvers.operatorCount - approval.operators.count
            let operators = approval.operators + (missing > 0 ? ["\(missing) missing"] : [])
            lines += [
                "  operators: \(operators.joined(separator: ", "))",
                "  owner:     \(approval.owner ?? "missing; in the console, under Card export")",
                "  expires:   \(approval.expires)",
            ]
            if !isExportOn {
                lines.append("exports are off; run sunny cluster flags set card_export on")
            }
        }
        if let cards = approval.cards, let mandates = approval.mandates {
            lines.append("  \(Plural.text(cards, "card")), \(Plural.text(mandates, "mandate"))")
        }
        return lines.joined(separator: "\n")
    }
}

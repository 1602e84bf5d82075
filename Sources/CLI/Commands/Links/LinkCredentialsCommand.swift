import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Payments
import Records

struct LinkCredentialsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "credentials",
        abstract: "Set, roll, list and remove the credentials for processors.",
        discussion: """
            EXAMPLE:
              sunny links credentials set stripe --file stripe.env --admin 127.0.0.1:8081
              sunny links credentials list --admin 127.0.0.1:8081

            Secrets come from a file or from standard input, and are never shown again:

              api_key=…        the key of the processor's API
              notice_secret=…  the secret that signs its notifications (webhooks)
              account=…        Adyen's merchant account
              report_key=…     the key for reports: at Adyen, that of a report user

            A Pix link has client_id=…, client_secret=… and pix_key=…, and the client certificate \
            of --certificate.
            """,
        subcommands: [
            CredentialsSetCommand.self, CredentialsRollCommand.self, CredentialsListCommand.self,
            CredentialsRemoveCommand.self,
        ])
}

/// Names an account at a processor.
struct LinkAccountOptions: ParsableArguments {
    @Argument(help: "The link's name, from `sunny links list`.")
    var link: String

    @Option(
        help: "A merchant that has its own account at the processor. [default: the link's account]")
    var merchant: String?

    var merchantID: MerchantID? { merchant.flatMap { MerchantID($0) } }
    var title: String { link + (merchant.map { " for \($0)" } ?? "") }

    func validate() throws {
        guard merchant == nil || merchantID != nil else {
            throw ValidationError("--merchant takes an id from sunny merchants list: acct_…")
        }
    }
}

struct CredentialInput: ParsableArguments {
    @Option(help: "The file with the secrets. [default: standard input]", completion: .file())
    var file: String?

    @Option(help: "A client certificate with its chain, in PEM.", completion: .file())
    var certificate: String?

    @Option(
        help: "The certificate's private key, in PEM. [default: in the certificate's file]",
        completion: .file())
    var certificateKey: String?

    func validate() throws {
        guard certificate != nil || certificateKey == nil else {
            throw ValidationError("--certificate-key needs --certificate")
        }
    }

    func fields() throws(CommandFailure) -> CredentialFields {
        let path = file == "-" ? nil : file
        if path == nil, isatty(STDIN_FILENO) == 1 {
            Console.complain("Type api_key=… and the other lines, and then Ctrl-D.")
        }
        let text = try Self.bytes(of: path, "the secrets", "--file, or pipe it to standard input")
        var fields = CredentialFields()
        if !text.isEmpty || certificate == nil {
            fields = try CredentialText.fields(in: text, file: path ?? "standard input")
        }
        guard let certificate else { return fields }
        var pem = try Self.bytes(of: certificate, "the certificate", "--certificate")
        if let certificateKey {
            pem += try "\n".utf8 + Self.bytes(of: certificateKey, "the key", "--certificate-key")
        }
        fields.certificate = try CredentialText.certificate(pem: pem)
        return fields
    }

    /// Reads pipes too, such as `<(…)` of a password manager.
    private static func bytes(
        of path: String?, _ content: String, _ option: String
    ) throws(CommandFailure) -> [UInt8] {
        let descriptor = path.map { open($0, O_RDONLY | O_CLOEXEC) } ?? STDIN_FILENO
        defer { if path != nil, descriptor >= 0 { close(descriptor) } }
        var (bytes, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 4096))
        while bytes.count <= CredentialText.byteCountMax {
            let count = descriptor < 0 ? -1 : read(descriptor, &buffer, buffer.count)
            guard count != 0 else { break }
            guard count > 0 else {
                // Without the path: a secret may have been typed in its place.
                throw CommandFailure(
                    .badConfiguration,
                    "the file with \(content) cannot be read: \(String(cString: strerror(errno)))",
                    remedy: "name it by \(option)")
            }
            bytes += buffer[..<count]
        }
        return bytes
    }
}

private struct AccountChangeOption: ParsableArguments {
    @Flag(
        help: """
            Take a key of another account, although saved cards, open payments or a move depend \
            on the present one.
            """)
    var otherAccount = false
}

private struct CredentialsSetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Set a link's credential, replacing any earlier one completely.",
        discussion: """
            EXAMPLE:
              sunny links credentials set stripe --file stripe.env --admin 127.0.0.1:8081

            Prints the path to which the processor has to send its notifications (webhooks). For \
            the format of the file, see `sunny links credentials --help`.

            Then tries the key without moving money, and warns if that fails. It reads, and with a \
            live key opens and expires one page. `sunny links check` tries a sandbox's page.
            """)

    @OptionGroup var account: LinkAccountOptions
    @OptionGroup var input: CredentialInput
    @OptionGroup var consent: AccountChangeOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let answer = try node.change(.set(input.fields()), of: account, consent)
        try output.tell(answer, as: "set", account)
        node.warnUnlessWorking(account)
    }
}

private struct CredentialsRollCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roll", abstract: "Rotate some of a credential's secrets.",
        discussion: """
            EXAMPLE:
              sunny links credentials roll stripe --file new.env --admin 127.0.0.1:8081

            Secrets that the file omits stay unchanged. A new key is used at once. Notifications \
            that are signed with the earlier notice secret are accepted for the duration of \
            --keep.
            """)

    @OptionGroup var account: LinkAccountOptions
    @OptionGroup var input: CredentialInput
    @OptionGroup var consent: AccountChangeOption

    @Option(help: "How long the earlier notice secret stays valid, up to 7d.")
    var keep = DurationArgument.hours(24)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        let hoursMax = LinkCredentialInput.keepSecondsMax / 3600
        try keep.check("--keep", from: .seconds(0), to: .hours(UInt16(hoursMax)))
    }

    func run() throws {
        let action = CredentialChange.Action.roll(
            try input.fields(), keepSeconds: Int(keep.seconds))
        try output.tell(node.change(action, of: account, consent), as: "rolled", account)
        node.warnUnlessWorking(account)
    }
}

private struct CredentialsListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Show which credentials are set.",
        discussion: """
            EXAMPLE:
              sunny links credentials list --admin 127.0.0.1:8081

            A fingerprint is the first eight digits of `printf %s SECRET | sha256sum`.
            """)

    @Argument(help: "The link's name. [default: all links]")
    var link: String?

    @Option(help: "A merchant's id. Lists only that merchant's credentials.")
    var merchant: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        var page: CredentialsPage = try node.page("credentials")
        page.credentials.removeAll {
            $0.link != link ?? $0.link || $0.merchant != merchant ?? $0.merchant
        }
        var table = TextTable(
            "LINK", "MERCHANT", "KEY", "NOTICE SECRET", "CHANGED", "BY", "ACCOUNT")
        for one in page.credentials {
            table.add(
                one.link, one.merchant ?? "-", one.keyFingerprint ?? "-",
                one.noticeSecretFingerprint ?? "-", one.changed, one.changedBy,
                one.accountText ?? "-")
        }
        output.tell(page, page.credentials.isEmpty ? "no credential is set" : table.text)
    }
}

private struct CredentialsRemoveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove a credential.",
        discussion: """
            EXAMPLE:
              sunny links credentials remove stripe --admin 127.0.0.1:8081

            Until you set a new credential, the account's captures, refunds and reversals wait, \
            and Sunny rejects its notifications. The key stays valid at the processor.
            """)

    @OptionGroup var account: LinkAccountOptions
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Removal: Encodable {
        let link: String
        let merchant: String?
        let removed = true
    }

    func run() throws {
        _ = try node.change(.remove, of: account)
        output.tell(
            Removal(link: account.link, merchant: account.merchant),
            "the credential of \(account.title) is removed")
    }
}

extension AdminOption {
    fileprivate func change(
        _ action: CredentialChange.Action, of account: LinkAccountOptions,
        _ consent: AccountChangeOption? = nil
    ) throws(CommandFailure) -> ChangeAnswer {
        let request = LinkCredentialInput.request(
            link: account.link, merchant: account.merchantID, action,
            otherAccount: consent?.otherAccount ?? false)
        return try change(
            request.action, request.input, body: request.body, seconds: 60,
            remedy: "sunny links credentials list shows which are set")
    }
}

extension CredentialsPage.Credential {
    fileprivate var accountText: String? {
        guard let id = processorAccount, keyAccount != id else { return processorAccount }
        return "\(id) (\(keyAccount.map { "refused: the key is of \($0)" } ?? "key unconfirmed"))"
    }
}

extension OutputOption {
    fileprivate func tell(
        _ answer: ChangeAnswer, as verb: String, _ account: LinkAccountOptions
    ) throws(CommandFailure) {
        guard let shown = JSON.decode(CredentialsPage.Credential.self, Array(answer.line.utf8))
        else {
            throw CommandFailure(
                .unavailable, "the node's response cannot be read: it may run another release",
                remedy: "run this command with the same release of sunny as the node")
        }
        let lines = [
            "the credential of \(account.title) is \(verb): key \(shown.keyFingerprint ?? "none"), "
                + "notice secret \(shown.noticeSecretFingerprint ?? "none")",
            shown.accountText.map { "its account is \($0)" },
            shown.earlierSecretValidUntil.map { "the earlier notice secret is valid until \($0)" },
            shown.certificateValidUntil.map { "the client certificate is valid until \($0)" },
            "notifications go to \(shown.noticePath) at the public address of the API",
        ]
        tell(shown, lines.compactMap { $0 }.joined(separator: "\n"))
        if let warning = answer.warning { Console.complain("sunny: warning: \(warning)") }
    }
}

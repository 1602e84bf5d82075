import Admin
import ArgumentParser
import CommandKit
import ConfigText
import MerchantAPI
import MerchantConsole
import Payments
import Primitives
import Records
import Tokens
import Transport

struct OAuthCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "oauth", abstract: "Create, list and revoke merchants' OAuth clients.",
        discussion: """
            EXAMPLE:
              sunny oauth create --merchant acct_1a0… --name till --scope refunds:write \\
                --dir /tmp/shop
              sunny oauth list --merchant acct_1a0… --dir /tmp/shop

            A client gets short-lived access tokens for its own merchant. With a redirect URI it \
            can also ask other merchants for their consent. Team members manage clients in the \
            merchant's console, under Apps.
            """,
        subcommands: [
            OAuthCreateCommand.self, OAuthListCommand.self, OAuthRevokeCommand.self,
            OAuthDisconnectCommand.self,
        ])
}

private func merchantID(_ text: String) throws -> MerchantID {
    guard let id = MerchantID(text) else {
        throw ValidationError("a merchant id is acct_ and 17 characters; see sunny merchants list")
    }
    return id
}

private func clientID(_ text: String) throws -> OAuthClientID {
    guard let id = OAuthClientID(text) else {
        throw ValidationError("a client id is ca_test_… or ca_live_…; see sunny oauth list")
    }
    return id
}

extension AdminOption {
    fileprivate func changeClient(
        _ action: OAuthInput.Action, _ input: OAuthInput, remedy: String
    ) throws(CommandFailure) -> OAuthPage.Client {
        let answer = try change(action, input, remedy: remedy)
        guard let client = JSON.decode(OAuthPage.Client.self, Array(answer.line.utf8)) else {
            throw CommandFailure(
                .unavailable, "the node's response cannot be read: it may run another release",
                remedy: "run this command with the same release of sunny as the node")
        }
        return client
    }
}

struct OAuthCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Register an OAuth client, with a secret or a public key.",
        discussion: """
            EXAMPLE:
              sunny oauth create --merchant acct_1a0… --name till --scope refunds:write \\
                --dir /tmp/shop

            The command generates the secret and shows it once. The cluster stores only its \
            SHA-256 digest.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.", transform: merchantID)
    var merchant: MerchantID

    @Option(help: "The client's name, which the consent page shows.")
    var name: String

    @Option(
        help: """
            The maximum scope of the client's tokens: read_only, read_write, or a list of \
            permissions such as refunds:write,charges:read.
            """)
    var scope: String

    @OptionGroup var mode: ModeOption

    @Option(
        name: .customLong("redirect-uri"),
        help: "The URI to which the consent page redirects. Repeatable.")
    var redirectURIs: [String] = []

    @Option(
        help: "A file with the client's public key (PEM, JWK or JWK set), in place of a secret.",
        completion: .file())
    var publicKey: String?

    @Flag(
        name: .customLong("public"),
        help: "Register a public client, which has no secret or key. Needs --redirect-uri.")
    var isPublic = false

    @Flag(help: "Issue only tokens that are bound to a key by DPoP.")
    var dpop = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let client: OAuthPage.Client
        let clientSecret: String?
    }

    func validate() throws {
        guard OAuthScope(scope) != nil else {
            throw ValidationError("--scope takes \(OAuthScope.usage)")
        }
        guard !isPublic || publicKey == nil else {
            throw ValidationError("--public cannot be combined with --public-key")
        }
    }

    func run() throws {
        let owner = MerchantMode(merchant: merchant, isLive: mode.value.isLive)
        let id = OAuthClientID(owner: owner, random: SystemRandom())
        let secret = isPublic || publicKey != nil ? nil : id.newSecret(random: SystemRandom())
        var input = OAuthInput(merchant: "\(merchant)", client: "\(id)")
        (input.name, input.scope, input.dpop) = (name, scope, dpop)
        input.redirectUris = redirectURIs.isEmpty ? nil : redirectURIs.joined(separator: " ")
        switch try credential(secret) {
        case .secret(let digest, let hint):
            (input.digest, input.hint) = (Hexadecimal.text(digest), hint)
        case .keys(let keys): input.keys = #"{"keys":[\#(keys.joined(separator: ","))]}"#
        case .absent: input.public = true
        }
        let client = try node.changeClient(
            .create, input, remedy: "sunny oauth create --help explains the options")
        output.tell(
            Report(client: client, clientSecret: secret),
            "Client: \(id)" + (secret.map { "\nSecret, shown this once: \($0)" } ?? ""))
        mode.warnIfDefaultHasNoLink(at: node)
    }

    /// Reads the key here: a private one, named by mistake, must not reach the audit log.
    private func credential(_ secret: String?) throws(CommandFailure) -> ClientCredential {
        guard let publicKey else { return secret.map { ClientCredential(secret: $0) } ?? .absent }
        let text = TextDecoder.lenientText(try Files.contents(of: publicKey))
        do throws(APIError) {
            return try ClientCredential(publicKeys: text, JWTSignatures())
        } catch {
            throw CommandFailure(
                .usage, error.message, at: publicKey,
                remedy: "openssl pkey -in PRIVATE.pem -pubout prints a public key")
        }
    }
}

struct OAuthListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List a merchant's OAuth clients, and the clients that it has authorized.",
        discussion: """
            EXAMPLE:
              sunny oauth list --merchant acct_1a0… --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.", transform: merchantID)
    var merchant: MerchantID

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: OAuthPage = try node.page("oauth?merchant=\(merchant)")
        if let problem = page.problem {
            throw CommandFailure(
                .usage, problem, remedy: "sunny merchants list shows the merchants")
        }
        var table = TextTable("CLIENT", "NAME", "STATUS", "SINCE", "SCOPE")
        for one in page.clients { table.add(one.id, one.name, one.status, one.created, one.scope) }
        for one in page.grants {
            table.add(one.client, one.name, "connected", one.created, one.scope)
        }
        output.tell(page, table.text)
    }
}

struct OAuthRevokeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke an OAuth client and its tokens for all merchants.",
        discussion: """
            EXAMPLE:
              sunny oauth revoke ca_test_1a0… --dir /tmp/shop
            """)

    @Argument(help: "The client: ca_… from `sunny oauth list`.", transform: clientID)
    var client: OAuthClientID

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let revoked = try node.changeClient(
            .revoke, OAuthInput(merchant: "\(client.owner.merchant)", client: "\(client)"),
            remedy: "sunny oauth list --merchant \(client.owner.merchant) shows its status")
        output.tell(revoked, "\(client) and its tokens are revoked at every node")
    }
}

struct OAuthDisconnectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "disconnect", abstract: "Withdraw one merchant's consent to an OAuth client.",
        discussion: """
            EXAMPLE:
              sunny oauth disconnect ca_test_1a0… --merchant acct_2b1… --dir /tmp/shop
            """)

    @Option(help: "The merchant that gave the consent: acct_…", transform: merchantID)
    var merchant: MerchantID

    @Argument(help: "The client: ca_… from `sunny oauth list`.", transform: clientID)
    var client: OAuthClientID

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let answer = try node.change(
            .disconnect, OAuthInput(merchant: "\(merchant)", client: "\(client)"),
            remedy: "sunny oauth list --merchant \(merchant) shows the clients that act for it")
        output.tell(["merchant": "\(merchant)", "client": "\(client)"], answer.line)
    }
}

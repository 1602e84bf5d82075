import CommandKit
import ConfigText
import MerchantConsole
import Primitives
import Synchronization
import Tokens
import Webhooks

// Single sign-on, in place of printed addresses.
//
//   begin ──▶ the provider ──▶ the page /sso ── once, within ten minutes ──▶ a person with a role
//
// The attempt's secret is in the page's storage: servers at other ports can read and set a cookie.
// Nothing is kept before a person is known, so visitors cannot fill a table.

/// Signs people in at the OpenID Connect provider that the file of `--sso` names.
final class ConsoleSignOn: Sendable {
    struct Start: Encodable {
        let url: String
        /// Its time in seconds, a dot, and a secret. The nonce covers both.
        let attempt: String
    }

    struct Return: Decodable {
        let attempt: String
        let query: String
    }

    let issuer: String
    private let clientID: String
    private let clientSecret: String?
    private let scope: String
    private let roleClaim: String
    private let emailClaim: String
    private let groups: [ConsolePerson.Role: [String]]
    private let web: HTTPWebhookSender
    /// Ties attempts to this process.
    private let key = ConsoleAccess.secret()
    /// The states of the recent attempts that have signed in, with their times.
    private let used = Mutex<[String: Int64]>([:])

    /// The time to find a password and a second factor.
    private static let attemptSeconds: Int64 = 600

    init(file: String) throws(CommandFailure) {
        let root = try ConfigurationSection(
            file: file, text: Files.text(of: file),
            keys: [
                "issuer", "client_id", "client_secret_file", "scope", "role_claim", "email_claim",
                "roles", "authorities",
            ], guide: "docs/reference/cluster/console.md")
        let folder = file.lastIndex(of: "/").map { String(file[..<$0]) } ?? "."
        func text(_ key: String, else fallback: String? = nil) throws(CommandFailure) -> String {
            try root.value(key, expecting: "a text", else: fallback) { $0.isEmpty ? nil : $0 }
        }
        issuer = try text("issuer")
        clientID = try text("client_id")
        clientSecret = try root.optionalPath("client_secret_file", from: folder).map(Files.token)
        scope = try root.value(
            "scope", expecting: "scopes with openid among them", else: RelyingParty.usualScope
        ) { $0.split(separator: " ").contains("openid") ? $0 : nil }
        roleClaim = try text("role_claim", else: "groups")
        emailClaim = try text("email_claim", else: "email")
        groups = try Self.readGroups(root)
        var options = HTTPWebhookSender.Options()
        options.allowsPrivateAddresses = true
        options.authorities = try root.optionalPath("authorities", from: folder)
        guard let web = try? HTTPWebhookSender(options) else {
            throw root.failure(
                "authorities", "the certificates cannot be read", remedy: "name a file in PEM")
        }
        self.web = web
    }

    private static func readGroups(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> [ConsolePerson.Role: [String]] {
        let roles = try root.section("roles", keys: ConsolePerson.Role.allCases.map(\.rawValue))
        var groups: [ConsolePerson.Role: [String]] = [:]
        for role in ConsolePerson.Role.allCases where roles.has(role.rawValue) {
            groups[role] = try roles.list(role.rawValue, expecting: "a list of groups") {
                $0.isEmpty ? nil : $0
            }
        }
        guard !groups.values.joined().isEmpty else {
            throw root.failure("roles", "no group has a role", remedy: "such as admin: [payments]")
        }
        return groups
    }

    func check() async throws(SignOnFailure) { try await party(at: "127.0.0.1").check() }

    /// - Parameter host: the console's, as the browser names it.
    func begin(at host: String) async throws(SignOnFailure) -> Start {
        let attempt = "\(CivilClock.now.seconds).\(ConsoleAccess.secret())"
        let url = try await party(at: host).begin(SignOnAttempt(secret: key + attempt))
        return Start(url: url, attempt: attempt)
    }

    func finish(_ back: Return, at host: String) async throws(SignOnFailure) -> ConsolePerson {
        let (now, attempt) = (CivilClock.now, SignOnAttempt(secret: key + back.attempt))
        let oldest = now.seconds - Self.attemptSeconds
        guard let start = Int64(back.attempt.prefix { $0 != "." }),
            (oldest...now.seconds).contains(start)
        else { throw .stale }
        let identity = try await party(at: host).finish(attempt, query: back.query, now: now)
        let own = try identity.groups()
        let role = ConsolePerson.Role.allCases.last {
            // By bytes: strings that a provider tells apart may be equal in Swift.
            groups[$0, default: []].contains { group in
                own.contains { $0.utf8.elementsEqual(group.utf8) }
            }
        }
        guard let role else {
            throw .refused("None of your groups in the claim \(roleClaim) has a role here.")
        }
        let isFirst = used.withLock { used in
            // Kept for longer than an attempt, as another request may have passed the check above.
            used = used.filter { $0.value >= oldest - Self.attemptSeconds }
            return used.updateValue(start, forKey: attempt.state) == nil
        }
        guard isFirst else { throw .stale }
        return ConsolePerson(email: try? identity.email(), subject: identity.subject, role: role)
    }

    private func party(at host: String) -> RelyingParty {
        RelyingParty(
            issuer: issuer, clientID: clientID, clientSecret: clientSecret, scope: scope,
            claimNames: SignOnIdentity.ClaimNames(groups: roleClaim, email: emailClaim),
            redirectURI: "http://\(host)/sso", web: web, signatures: JWTSignatures())
    }
}

/// A person who has come by single sign-on.
struct ConsolePerson: Encodable, Sendable {
    /// Each has the rights of those before it.
    enum Role: String, Encodable, CaseIterable {
        case viewer, support, admin
    }

    let email: String?
    let subject: String
    let role: Role

    func require(_ needed: Role) throws(ConsoleRefusal) {
        guard Role.allCases.drop(while: { $0 != needed }).contains(role) else {
            throw ConsoleRefusal(
                403, "the role \(role) may not do this",
                remedy: "ask for a group with the role \(needed) at your identity provider")
        }
    }
}

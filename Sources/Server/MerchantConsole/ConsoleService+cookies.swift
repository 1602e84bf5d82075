import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Vault
import WebWire

/// A cookie that scripts cannot read, and other sites cannot send.
struct ConsoleCookie: Sendable {
    let name: String

    func value(_ call: ConsoleCall) -> String? {
        let prefix = fullName(call) + "="
        // HTTP/2 sends each cookie in a field of its own.
        let pairs = call.request.headers.filter { $0.name == "cookie" }.flatMap {
            $0.value.split { $0 == ";" || $0 == " " }
        }
        return pairs.first { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    }

    func header(
        _ value: String, seconds: Int64, _ call: ConsoleCall
    ) -> (name: String, value: String) {
        let rules = "Path=/; HttpOnly; SameSite=Strict\(isSecure(call) ? "; Secure" : "")"
        return ("Set-Cookie", "\(fullName(call))=\(value); Max-Age=\(seconds); \(rules)")
    }

    /// With the prefix no other host of the domain can set it.
    private func fullName(_ call: ConsoleCall) -> String {
        isSecure(call) ? "__Host-\(name)" : name
    }

    private func isSecure(_ call: ConsoleCall) -> Bool {
        call.request.origin?.hasPrefix("http:") != true
    }
}

/// The secret of a sign-in: the 17 characters of its merchant and of its member, and 32 more.
struct SignInCookie: Sendable {
    let merchant: MerchantID
    let member: TeamMemberID
    private let text: String

    private static let cookie = ConsoleCookie(name: "sunny_session")

    static func newSecret(from random: any RandomSource) -> String {
        Base62.random(32, from: random)
    }

    init(for member: TeamMember, random: any RandomSource) {
        self.init(for: member, secret: Self.newSecret(from: random))
    }

    init(for member: TeamMember, secret: String) {
        (merchant, self.member) = (member.merchant, member.id)
        text = merchant.stem.text + member.id.stem.text + secret
    }

    init?(_ call: ConsoleCall) {
        guard let value = Self.cookie.value(call) else { return nil }
        let count = IdentifierStem.characterCount
        guard let merchant = IdentifierStem(utf8: value.utf8.prefix(count)),
            let member = IdentifierStem(utf8: value.utf8.dropFirst(count).prefix(count))
        else { return nil }
        (self.merchant, self.member) = (MerchantID(stem: merchant), TeamMemberID(stem: member))
        text = value
    }

    /// Single sign-on stores the digest of the secret alone, as the shard chooses the member.
    func digest(in access: TeamAccess) -> String {
        let skipped = access.binding == nil ? 0 : 2 * IdentifierStem.characterCount
        return Base64URL.digest(of: String(decoding: text.utf8.dropFirst(skipped), as: UTF8.self))
    }

    /// 24 characters that only the holder of this cookie can derive from a text.
    func secret(for purpose: String) -> String {
        let code = authenticationCode(of: Array(purpose.utf8), key: Array(text.utf8))
        return String(
            decoding: code.prefix(24).map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
    }

    func signIn(_ call: ConsoleCall) -> ConsoleSignIn {
        ConsoleSignIn(digest: Base64URL.digest(of: text), call)
    }

    func header(_ call: ConsoleCall) -> (name: String, value: String) {
        Self.cookie.header(text, seconds: ConsoleSignIn.lifetime / 1000, call)
    }

    static func removal(_ call: ConsoleCall) -> (name: String, value: String) {
        cookie.header("", seconds: 0, call)
    }
}

/// A team member with a valid sign-in.
struct SignedIn: Sendable {
    let member: TeamMember
    let access: TeamAccess
    let signIn: ConsoleSignIn

    init?(_ member: TeamMember, _ cookie: SignInCookie, at now: Timestamp) {
        guard let access = member.access,
            let signIn = access.signIn(cookie.digest(in: access), at: now)
        else { return nil }
        (self.member, self.access, self.signIn) = (member, access, signIn)
    }

    var merchant: MerchantID { member.merchant }
}

extension ConsoleSignIn {
    init(digest: String, _ call: ConsoleCall) {
        let agent = (call.request.header("user-agent") ?? "").utf8.prefix(200)
        let shown = String(decoding: agent.filter { (0x20..<0x7F).contains($0) }, as: UTF8.self)
        self.init(
            digest: digest, address: call.address, agent: CardNumber.appears(in: shown) ? "" : shown
        )
    }

    /// Enough of its digest to name it.
    fileprivate var id: String { String(digest.prefix(16)) }
}

extension ConsoleService {
    /// In milliseconds. The use of a sign-in is committed this often, and not for each request.
    private static let touchInterval: Int64 = 2 * 60_000

    func authenticate(_ call: ConsoleCall) async throws(APIError) -> SignedIn {
        guard let cookie = SignInCookie(call),
            let member = try await ask(.member(cookie.member), of: cookie.merchant, call),
            let user = SignedIn(member, cookie, at: now)
        else { throw .signedOut }
        // A page that refreshes itself is no use by a person.
        if call.request.header("sunny-poll") == nil,
            user.signIn.lastSeen.advanced(byMilliseconds: Self.touchInterval) < now
        {
            _ = try? await change(.touch(signIn: user.signIn.digest), of: user, call)
        }
        return user
    }

    func describe(_ user: SignedIn, _ call: ConsoleCall) async throws(APIError) -> Answer {
        let account = try await account(user.merchant, call)
        return Answer(for: .stranger) { writer in
            writer.accountName(account)
            writer.object("member") { writer in
                writer.teamMember(user.member)
                writer.member("has_password", user.access.password != nil)
                writer.member("recovery_codes_left", Int64(user.access.recoveryDigests.count))
                writer.objects("passkeys", user.access.passkeys) { writer, passkey in
                    writer.member("id", passkey.id)
                    writer.member("name", passkey.name)
                    writer.member("created", passkey.created.seconds)
                }
            }
            writer.texts("permissions", user.member.role.permissions.map(\.rawValue))
            writer.member(
                "expires",
                user.signIn.created.advanced(byMilliseconds: ConsoleSignIn.lifetime).seconds)
        }
    }

    static func currentSignIn(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        return .console(try await service.describe(user, call))
    }

    static func signIns(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let now = service.now
        return .console(list: user.access.signIns.filter { now < $0.expires }.reversed()) {
            $0.member("id", $1.id)
            $0.member("created", $1.created.seconds)
            $0.member("last_seen", $1.lastSeen.seconds)
            $0.member("address", $1.address)
            $0.member("agent", $1.agent)
            $0.member("current", $1.digest == user.signIn.digest)
        }
    }

    static func signOut(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        try await service.end(user.signIn, of: user, call)
        return .console(Answer(for: .stranger) { _ in }, more: [SignInCookie.removal(call)])
    }

    static func endSignIn(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard let signIn = user.access.signIns.first(where: { $0.id == call.id }) else {
            throw .noSuch("session", call.id, param: "id", status: 404)
        }
        try await service.end(signIn, of: user, call)
        return .console { _ in }
    }

    /// A sign-in ends also while the audit log cannot be written.
    private func end(
        _ signIn: ConsoleSignIn, of user: SignedIn, _ call: ConsoleCall
    ) async throws(APIError) {
        try await change(.signOut(signIn: signIn.digest), of: user, call)
        try? await log(user.member, "session.sign_out", "from \(signIn.address)", call)
    }

    private func change(
        _ own: AccessChange, of user: SignedIn, _ call: ConsoleCall
    ) async throws(APIError) {
        try await change(.own(user.member.id, own), of: user.merchant, call)
    }

    // MARK: A member's own credentials

    private func change(
        _ own: AccessChange, of user: SignedIn, as name: String, _ text: String,
        _ call: ConsoleCall
    ) async throws(APIError) {
        try call.parameters.finish()
        try await audited(user.member, name, nil, call) { () throws(APIError) in
            (try await change(own, of: user, call), text)
        }
    }

    static func addPasskey(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let passkey = try await service.newPasskey(&call)
        try await service.change(
            .add(.passkey(passkey), signIn: user.signIn.digest), of: user, as: "passkey.create",
            "named \(passkey.name)", call)
        return .console { $0.member("id", passkey.id) }
    }

    static func removePasskey(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let name = user.access.passkeys.first { $0.id == call.id }?.name ?? ""
        try await service.change(
            .removePasskey(id: call.id), of: user, as: "passkey.delete", "named \(name)", call)
        return .console { _ in }
    }

    static func newTOTPSecret(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        return .console { $0.totp(TOTP.newSecret(from: service.random), of: user.member) }
    }

    static func setPassword(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let password = try await service.newPassword(&call)
        try await service.change(
            .add(.password(password), signIn: user.signIn.digest), of: user,
            as: "password.update", "all other sessions have ended", call)
        return .console { _ in }
    }

    static func renewRecoveryCodes(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let codes = RecoveryCodes(from: service.random)
        try await service.change(
            .setRecoveryCodes(digests: codes.digests), of: user, as: "recovery_codes.update",
            "the old ones work no more", call)
        return .console { $0.texts("recovery_codes", codes.codes) }
    }
}

extension JSONWriter {
    mutating func accountName(_ account: Account) {
        object("account") { writer in
            writer.member("id", account.id.description)
            writer.member("name", account.settings.name)
        }
    }

    mutating func totp(_ secret: String, of user: TeamMember) {
        member("totp_secret", secret)
        member("totp_uri", TOTP.uri(secret: secret, email: user.email, merchant: user.merchant))
    }
}

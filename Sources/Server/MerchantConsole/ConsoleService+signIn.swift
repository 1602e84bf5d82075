import Environment
import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import WebWire

// From an invitation to a sign-in. A cookie is sent only once that is in the audit log.

extension ConsoleService {
    static func configuration(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        return .console { $0.member("passkey_domain", service.passkeyDomain) }
    }

    static func invitation(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let (member, _) = try await service.invited(&call)
        try call.parameters.finish()
        let account = try await service.account(member.merchant, call)
        // A new one each time: the inviter knows the token too.
        let secret = TOTP.newSecret(from: service.random)
        return .console { writer in
            writer.accountName(account)
            writer.object("member") { $0.teamMember(member) }
            writer.totp(secret, of: member)
        }
    }

    static func join(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let (invited, token) = try await service.invited(&call)
        let name = try call.label("name")
        let hasPasskey = call.parameters.has("passkey[id]")
        let credential: TeamCredential =
            hasPasskey
            ? .passkey(try await service.newPasskey(&call))
            : .password(try await service.newPassword(&call))
        try call.parameters.finish()
        let codes = RecoveryCodes(from: service.random)
        let cookie = SignInCookie(for: invited, random: service.random)
        let enrollment = TeamEnrollment(
            invitationDigest: token.digest, name: name, credential: credential,
            recoveryDigests: codes.digests, signIn: cookie.signIn(call))
        try await service.audited(invited, "team_member.join", nil, call) { () throws(APIError) in
            try await service.change(.join(invited.id, enrollment), of: invited.merchant, call)
            return (
                (), "as \(invited.role.rawValue), with a \(hasPasskey ? "passkey" : "password")"
            )
        }
        return .console(
            Answer(for: .stranger) { $0.texts("recovery_codes", codes.codes) },
            more: [cookie.header(call)])
    }

    private func invited(
        _ call: inout ConsoleCall
    ) async throws(APIError) -> (TeamMember, InvitationToken) {
        try signInLimits.check(call.address, nil, at: loop.now)
        if let token = InvitationToken(try call.parameters.required("token")),
            let member = try await ask(
                .memberWithInvitation(digest: token.digest), of: token.merchant, call),
            try await isBackedByAuthor(member, call)
        {
            return (member, token)
        }
        signInLimits.addFailure(call.address, nil, at: loop.now)
        api.reputation?.noteFailedSignIn(of: call.request)
        throw .noSuchInvitation
    }

    /// Checks the rights that end without a commit of the merchant's shard: an operator's, and
    /// those at an identity provider.
    private func isBackedByAuthor(
        _ invited: TeamMember, _ call: ConsoleCall
    ) async throws(APIError) -> Bool {
        switch invited.maker {
        case .operator(let name)?:
            guard let revoked = await revokedOperators(.latest) else { throw .consoleUnavailable }
            return !revoked.contains(name)
        case .member(let id)?:
            let author = try await ask(.member(id), of: invited.merchant, call)
            return author?.backsInvitations(at: now) == true
        case .key?, .client?, .app?, nil: return true
        }
    }

    static func signIn(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let (claimed, proof) =
            call.parameters.has("passkey[id]")
            ? try await service.provePasskey(&call) : try await service.provePassword(&call)
        let cookie = SignInCookie(for: claimed, random: service.random)
        let member: TeamMember
        do throws(APIError) {
            member = try await service.change(
                .own(claimed.id, .signIn(proof, cookie.signIn(call))), of: claimed.merchant, call)
        } catch {
            throw error.status == 404 ? .wrongSignIn : error
        }
        let means =
            switch proof {
            case .code: "password and code"
            case .recoveryCode: "a recovery code"
            case .passkey: "a passkey"
            }
        try await service.log(member, "session.sign_in", "with \(means)", call)
        guard let user = SignedIn(member, cookie, at: service.now) else { throw .signedOut }
        return .console(try await service.describe(user, call), more: [cookie.header(call)])
    }

    private func provePasskey(
        _ call: inout ConsoleCall
    ) async throws(APIError) -> (TeamMember, SignInProof) {
        let signature = try call.parameters.binary("passkey[signature]")
        let holder = try Self.passkeyHolder(&call)
        guard let (response, challenge) = try await passkeyResponse("webauthn.get", &call),
            let (merchant, id) = holder,
            let member = try await ask(.member(id), of: merchant, call),
            let passkey = member.access?.passkeys.first(where: { $0.id == response.id }),
            passkey.hasSigned(response, signature)
        else { throw .wrongSignIn }
        try call.parameters.finish()
        return (member, .passkey(id: passkey.id, challenge: challenge, counter: response.counter))
    }

    /// The member named by the user handle. An authenticator that was given a list of passkeys
    /// may omit it: the cookie then names the member, and the signature is the proof either way.
    private static func passkeyHolder(
        _ call: inout ConsoleCall
    ) throws(APIError) -> (MerchantID, TeamMemberID)? {
        guard let handle = try call.parameters.clearableText("passkey[user]") else {
            return SignInCookie(call).map { ($0.merchant, $0.member) }
        }
        let names = String(decoding: Base64URL.decoded(handle) ?? [], as: UTF8.self)
            .split(separator: "/")
        guard names.count == 2, let merchant = MerchantID(names[0]), let id = TeamMemberID(names[1])
        else { return nil }
        return (merchant, id)
    }

    private func provePassword(
        _ call: inout ConsoleCall
    ) async throws(APIError) -> (TeamMember, SignInProof) {
        let merchant = MerchantID(try call.parameters.required("account"))
        let email = TeamEmail.normal(try call.parameters.required("email"))
        let password = try call.parameters.clearableText("password") ?? ""
        let code = try call.parameters.required("code")
        try call.parameters.finish()
        guard let merchant, let email else { throw .wrongSignIn }
        let target = "\(merchant) \(email)"
        try signInLimits.check(call.address, target, at: loop.now)
        let member = try await ask(.memberWithEmail(email), of: merchant, call)
        let stored = member?.access?.password
        let isRight = try await matches(password, stored)
        // A member with passkeys alone has no password to show.
        if let member, isRight || stored == nil, let digest = RecoveryCodes.digest(of: code),
            member.access?.recoveryDigests.contains(digest) == true
        {
            return (member, .recoveryCode(digest: digest))
        }
        if let member, let stored, isRight {
            if let step = TOTP.step(of: code, secret: stored.totpSecret, at: now) {
                return (member, .code(step: step))
            }
            try await change(.own(member.id, .wrongCode), of: merchant, call)
            try await log(
                member, "session.sign_in", isDone: false, "the right password, and a wrong code",
                call)
        }
        signInLimits.addFailure(call.address, target, at: loop.now)
        api.reputation?.noteFailedSignIn(of: call.request)
        throw .wrongSignIn
    }
}

import Environment
import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import WebWire

/// A team's single sign-on: its settings, and the two halves of a sign-in.
///
///     begin ─▶ cookie ─▶ the provider ─▶ the page /console/sso/ACCOUNT ─▶ finish, at any node
///
/// Each account has its own redirect URI. With a shared one, a team's provider could send a
/// browser on to another team's, and be handed that one's code (RFC 9700, section 4.4).
enum SignOnAnswers {
    static let routes: [ConsoleRoute] = [
        .anonymous("POST /sso/begin", begin),
        .anonymous("POST /sso/finish", finish),
        .member("GET /sso", .team, settings),
        .sensitive("POST /sso", .team, setUp),
        .member("DELETE /sso", .team, switchOff),
    ]

    /// Holds the start in milliseconds, a dot, and a secret. The nonce covers both.
    private static let cookie = ConsoleCookie(name: "sunny_sign_on")
    /// In seconds: the time to find a password and a second factor.
    private static let attemptLifetime: Int64 = 600

    // MARK: Signing in

    private static func begin(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let (provider, terms) = try await namedProvider(service, &call)
        let secret = "\(service.now.milliseconds)." + Base62.random(32, from: service.random)
        let url = try await ask(terms, of: provider.merchant, service, &call) {
            party throws(SignOnFailure) in try await party.begin(attempt(secret, at: provider))
        }
        return .console(
            Answer(for: .stranger) { $0.member("url", url) },
            more: [cookie.header(secret, seconds: attemptLifetime, call)])
    }

    private static func finish(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let query = try call.parameters.required("code")
        let (provider, terms) = try await namedProvider(service, &call)
        let now = service.now
        guard let secret = cookie.value(call), let start = Int64(secret.prefix { $0 != "." }),
            abs(now.seconds - start / 1000) < attemptLifetime
        else { throw APIError(SignOnFailure.stale) }
        let person = try await ask(terms, of: provider.merchant, service, &call) {
            party throws(SignOnFailure) in
            try await party.finish(attempt(secret, at: provider), query: query, now: now)
        }
        let (email, groups): (String, [String])
        do throws(SignOnFailure) {
            (email, groups) = (try person.email(), try person.groups())
        } catch {
            throw .forbidden("\(error)")
        }
        let session = SignInCookie.newSecret(from: service.random)
        let binding = ProviderBinding(
            issuer: terms.issuer, subject: person.subject, version: provider.version,
            begun: Timestamp(milliseconds: start))
        let signIn = ProviderSignIn(
            binding, email: email, name: person.name ?? email, role: terms.role(for: groups),
            signIn: ConsoleSignIn(digest: Base64URL.digest(of: session), call))
        let member = try await admit(signIn, to: provider.merchant, service, call)
        let signedIn = SignInCookie(for: member, secret: session)
        guard let user = SignedIn(member, signedIn, at: service.now) else { throw .signedOut }
        return .console(try await service.describe(user, call), more: [signedIn.header(call)])
    }

    private static func admit(
        _ signIn: ProviderSignIn, to merchant: MerchantID, _ service: isolated ConsoleService,
        _ call: ConsoleCall
    ) async throws(APIError) -> TeamMember {
        let member: TeamMember
        do throws(APIError) {
            member = try await service.change(.signOn(signIn), of: merchant, call)
        } catch {
            throw error.status == 401 ? APIError(SignOnFailure.stale) : error
        }
        guard member.access != nil else {
            try await service.log(member, "team_member.delete", "has no role at the provider", call)
            throw APIError(TeamRefusal.noRole)
        }
        try await service.log(
            member, "session.sign_in", "by single sign-on, as \(member.role.rawValue)", call)
        return member
    }

    private static func attempt(_ secret: String, at provider: IdentityProvider) -> SignOnAttempt {
        SignOnAttempt(secret: "\(provider.merchant) \(provider.version) \(secret)")
    }

    private static func namedProvider(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> (IdentityProvider, ProviderTerms) {
        let merchant = MerchantID(try call.parameters.required("account"))
        try call.parameters.finish()
        try service.signOnLimits.count(call.address, at: service.loop.now)
        guard let merchant, let provider = try await provider(of: merchant, service, call),
            let terms = provider.terms
        else {
            throw .invalid("This account has no single sign-on. Check its ID.", param: "account")
        }
        return (provider, terms)
    }

    // MARK: Settings

    private static func settings(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let stored = try await provider(of: user.merchant, service, call)
        let names = try await MakerNames(of: [stored?.maker], service, user, call)
        let terms = stored?.terms
        let redirectURI = redirectURI(of: user.merchant, call)
        return .console { writer in
            writer.member("redirect_uri", redirectURI)
            guard let terms else { return writer.null("provider") }
            writer.object("provider") { writer in
                names.write(stored?.maker, to: &writer)
                writer.member("issuer", terms.issuer)
                writer.member("client_id", terms.clientID)
                writer.member("scope", terms.scope)
                writer.member("role_claim", terms.roleClaim)
                writer.member("email_claim", terms.emailClaim)
                writer.member("role_source", terms.roleSource.rawValue)
                writer.object("roles") { writer in
                    for role in ProviderTerms.roles {
                        writer.member(role.rawValue, terms.groups.first { $0.role == role }?.name)
                    }
                }
            }
        }
    }

    private static func setUp(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let old = try await provider(of: user.merchant, service, call)?.terms
        let terms = try ProviderTerms(&call.parameters, replacing: old)
        return try await store(terms, service, user, &call)
    }

    private static func switchOff(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try await store(nil, service, user, &call)
    }

    private static func store(
        _ terms: ProviderTerms?, _ service: isolated ConsoleService, _ user: SignedIn,
        _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard user.member.role == .owner else {
            throw .forbidden("Only an owner changes single sign-on.", code: "role")
        }
        let feature: ClusterFeature = terms?.hasOptions == true ? .addressClaims : .singleSignOn
        guard service.gateway.clusterVersion.supports(feature) else { throw .beingUpdated }
        var (action, text) = ("single_sign_on.delete", "its sessions have ended")
        if let terms {
            try service.signOnLimits.count(call.address, at: service.loop.now)
            try await ask(terms, of: user.merchant, service, &call) {
                party throws(SignOnFailure) in try await party.check()
            }
            let roles = terms.groups.map { ", \($0.name) as \($0.role.rawValue)" }
            (action, text) = ("single_sign_on.update", "at \(terms.issuer)\(roles.joined())")
        }
        let line = try await service.logRequest(user.member, action, nil, isLive: nil, call)
        _ = try await service.perform(
            .edit(.setIdentityProvider(user.merchant, terms)), of: user.merchant,
            by: user.member.id, until: call.deadline)
        await service.logResult(of: line, isDone: true, text)
        return .console { _ in }
    }

    // MARK: The provider

    private static func provider(
        of merchant: MerchantID, _ service: isolated ConsoleService, _ call: ConsoleCall
    ) async throws(APIError) -> IdentityProvider? {
        guard service.gateway.clusterVersion.supports(.singleSignOn) else { return nil }
        return try await service.ask(
            .record(IdentityProvider.self, merchant.stem), of: merchant, call)
    }

    private static func redirectURI(of merchant: MerchantID, _ call: ConsoleCall) -> String {
        "\(call.request.origin ?? "")/console/sso/\(merchant)"
    }

    /// The provider has timeouts of its own, so the call's deadline starts anew afterwards.
    private static func ask<Value: Sendable>(
        _ terms: ProviderTerms, of merchant: MerchantID, _ service: isolated ConsoleService,
        _ call: inout ConsoleCall, _ body: (RelyingParty) async throws(SignOnFailure) -> Value
    ) async throws(APIError) -> Value {
        guard let signatures = service.api.signatures else { throw .consoleUnavailable }
        let party = RelyingParty(
            issuer: terms.issuer, clientID: terms.clientID, clientSecret: terms.clientSecret,
            scope: terms.scope,
            claimNames: SignOnIdentity.ClaimNames(groups: terms.roleClaim, email: terms.emailClaim),
            redirectURI: redirectURI(of: merchant, call), web: service.web, signatures: signatures)
        try service.signOnLimits.enter(merchant)
        defer {
            service.signOnLimits.leave(merchant)
            call.deadline = service.loop.now + service.api.limits.deadline
        }
        do throws(SignOnFailure) { return try await body(party) } catch { throw APIError(error) }
    }
}

/// Bounds the requests that visitors make this node send to providers.
struct SignOnLimits: Sendable {
    private var byAddress = PeriodCounter<String>(period: .seconds(60))
    private var inFlight: [MerchantID] = []

    /// An office of 150 that signs in within one minute.
    private static let addressCountMax = 300
    /// A quarter of the console's requests, of which one silent provider gets a sixteenth.
    private static let inFlightMax = (all: 256, ofMerchant: 16)

    mutating func count(_ address: String, at now: MonotonicInstant) throws(APIError) {
        let address = IPAddress.subscriber(of: address)
        guard byAddress.count(of: address, at: now) < Self.addressCountMax else {
            throw .tooManySignIns
        }
        byAddress.add(address, at: now)
    }

    mutating func enter(_ merchant: MerchantID) throws(APIError) {
        guard inFlight.count < Self.inFlightMax.all,
            inFlight.count(where: { $0 == merchant }) < Self.inFlightMax.ofMerchant
        else { throw .overloaded }
        inFlight.append(merchant)
    }

    mutating func leave(_ merchant: MerchantID) {
        if let place = inFlight.firstIndex(of: merchant) { inFlight.remove(at: place) }
    }
}

extension ProviderTerms {
    fileprivate init(_ form: inout Parameters, replacing old: ProviderTerms?) throws(APIError) {
        func line(_ name: String) throws(APIError) -> String? {
            let text = try form.clearableText(name, characterCountMax: 255)
            guard text?.isFitForLogs != false else {
                throw .invalid("The \(name) must be one line of text.", param: name)
            }
            return text
        }
        guard let issuer = try line("issuer") else { throw .missing("issuer") }
        guard let clientID = try line("client_id") else { throw .missing("client_id") }
        // A stored secret is never sent to another issuer.
        let kept = old?.issuer == issuer && old?.clientID == clientID ? old?.clientSecret : nil
        guard let secret = try line("client_secret") ?? kept else {
            throw .missing("client_secret")
        }
        let scope = try line("scope") ?? RelyingParty.usualScope
        guard scope.split(separator: " ").contains("openid") else {
            throw .invalid("The scope must include openid.", param: "scope")
        }
        var groups: [Group] = []
        for role in Self.roles {
            if let name = try line("roles[\(role.rawValue)]") {
                groups.append(Group(name, role: role))
            }
        }
        guard !groups.isEmpty else {
            throw .invalid("Name the group of at least one role.", param: "roles")
        }
        self.init(
            issuer: issuer, clientID: clientID, clientSecret: secret, scope: scope,
            roleClaim: try line("role_claim") ?? "groups", groups: groups)
        emailClaim = try line("email_claim") ?? Self.usualEmailClaim
        let sources = RoleSource.allCases.map { ($0.rawValue, $0) }
        roleSource = try form.choice("role_source", of: sources) ?? .provider
    }
}

extension APIError {
    fileprivate init(_ failure: SignOnFailure) {
        switch failure {
        // No 5xx: a team's provider is not the gateway's fault, and must raise no alert.
        case .provider(let text): self = .invalid(text, code: "identity_provider")
        case .refused(let text):
            self.init(status: 401, kind: .invalidRequest, code: "sign_in_failed", message: text)
        }
    }
}

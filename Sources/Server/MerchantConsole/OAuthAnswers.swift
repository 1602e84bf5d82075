import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// A merchant's OAuth clients, its grants to clients, and the calls of the consent page.
///
/// A grant is worth a restricted key, and so needs the same role and a recent sign-in.
enum OAuthAnswers {
    static let routes: [ConsoleRoute] = [
        .member("GET /oauth/clients", .develop, clients),
        .sensitive("POST /oauth/clients", .develop, createClient),
        .member("DELETE /oauth/clients/:id", .develop, revokeClient),
        .member("POST /oauth/review", .develop, review),
        .member("GET /oauth/grants", .develop, grants),
        .sensitive("POST /oauth/grants", .develop, consent),
        .member("DELETE /oauth/grants/:id", .develop, revokeGrant),
    ]

    // MARK: Clients

    private static func clients(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let clients = try await service.api.oauthRegistry.clients(of: owner(user, call))
        let names = try await MakerNames(of: clients.map(\.maker), service, user, call)
        return .console(list: clients) { writer, client in
            writer.client(client)
            names.write(client.maker, to: &writer)
        }
    }

    private static func createClient(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let name = try call.label("name")
        guard let scope = OAuthScope(try call.parameters.required("scope")) else {
            throw .invalid("The scope must be \(OAuthScope.usage).", param: "scope")
        }
        let uris = try call.parameters.clearableText("redirect_uris") ?? ""
        let needsProof = try call.parameters.boolean("dpop") ?? false
        let (id, secret) = identity(of: owner(user, call), call, service.random)
        let method = try call.parameters.choice(
            "authentication", of: ["secret", "key", "none"].map { ($0, $0) })
        var (credential, shown) = (ClientCredential.absent, String?.none)
        if method == "key" {
            credential = try ClientCredential(
                publicKeys: try call.parameters.required("public_key"), service.api.signatures)
        } else if method != "none" {
            (credential, shown) = (ClientCredential(secret: secret), secret)
        }
        try call.parameters.finish()
        let terms = ClientTerms(
            name: name, scope: scope, credential: credential,
            redirectURIs: uris.split(whereSeparator: \.isWhitespace).map(String.init),
            needsProof: needsProof)
        let client = try await service.audited(
            user.member, "oauth_client.create", "\(id)", isLive: call.isLive, call
        ) { () throws(APIError) in
            let maker = Maker.member(user.member.id)
            return (
                try await service.api.oauthRegistry.create(id, terms, by: maker), "for \(scope)"
            )
        }
        return .console { writer in
            writer.object("client") { $0.client(client) }
            writer.member("secret", shown)
        }
    }

    /// A form that is sent again gets its first id and secret, although that is stored nowhere.
    private static func identity(
        of owner: MerchantMode, _ call: ConsoleCall, _ random: any RandomSource
    ) -> (id: OAuthClientID, secret: String) {
        let fresh = OAuthClientID(owner: owner, random: random)
        // The last 14 characters of an id are chance.
        let start = "\(fresh)".dropLast(14)
        guard let key = call.request.header("idempotency-key"), let cookie = SignInCookie(call),
            let id = OAuthClientID("\(start)\(cookie.secret(for: "\(start)\n\(key)").prefix(14))")
        else { return (fresh, fresh.newSecret(random: random)) }
        return (id, id.secret(endingIn: cookie.secret(for: "secret of \(id)\n\(key)")))
    }

    private static func revokeClient(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard let id = OAuthClientID(call.id), id.owner == owner(user, call) else {
            throw .noSuch("client", call.id, param: "id", status: 404)
        }
        let client = try await service.audited(
            user.member, "oauth_client.revoke", "\(id)", isLive: call.isLive, call
        ) { () throws(APIError) in (try await service.api.oauthRegistry.revoke(id), "done") }
        return .console { $0.client(client) }
    }

    // MARK: Grants

    private static func grants(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let grants = try await service.api.oauthRegistry.grants(of: owner(user, call))
        let names = try await MakerNames(of: grants.map(\.maker), service, user, call)
        return .console(list: grants) { writer, grant in
            writer.member("id", "\(grant.client)")
            writer.member("name", grant.terms.name)
            writer.member("scope", grant.consent?.scope.description)
            writer.member("created", grant.consent?.at.seconds)
            writer.member("renewed", grant.renewed?.seconds)
            names.write(grant.maker, to: &writer)
        }
    }

    private static func revokeGrant(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard let id = OAuthClientID(call.id), id.owner.isLive == call.isLive else {
            throw .noSuch("grant", call.id, param: "id", status: 404)
        }
        _ = try await service.audited(
            user.member, "oauth_grant.revoke", "\(id)", isLive: call.isLive, call
        ) { () throws(APIError) in
            (try await service.api.oauthRegistry.revokeGrant(to: id, of: user.merchant), "done")
        }
        return .console { _ in }
    }

    /// The content of the consent page. Any merchant can register a redirect URI, so the browser
    /// goes there only after a click, also with an error (RFC 9700, section 4.11.2).
    private static func review(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let request = try await request(service, &call)
        let owner = request.client.id.owner
        // Operators name accounts, while a client names itself.
        let maker = try await service.account(owner.merchant, call)
        let recordsMakers = service.gateway.clusterVersion.supports(.makers)
        return .console { writer in
            writer.member("name", request.client.terms.name)
            writer.member("records_makers", recordsMakers)
            writer.accountName(maker)
            writer.member("livemode", owner.isLive)
            switch request.terms {
            case .success(let terms):
                writer.member("scope", "\(terms.scope)")
                writer.member("refusal", request.redirect([("error", "access_denied")]))
            case .failure(let mistake):
                writer.member("mistake", mistake.message)
                writer.member("refusal", request.redirect(mistake))
            }
        }
    }

    private static func consent(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        // Another tab may have signed in elsewhere since the page has named the account.
        guard try call.parameters.required("account") == "\(user.merchant)" else {
            throw .invalid(
                "You are signed in to another account now. Reload the page.", param: "account")
        }
        let request = try await request(service, &call)
        let terms = try request.terms.mapError { APIError.invalid($0.message, code: $0.code) }.get()
        let id = request.client.id
        let code = try await service.audited(
            user.member, "oauth_grant.create", "\(id)", isLive: id.owner.isLive, call
        ) { () throws(APIError) in
            let code = try await service.api.oauthRegistry.authorize(
                request.client, for: user.merchant, scope: terms.scope,
                member: "\(user.member.id)", redirectURI: request.redirectURI,
                challenge: terms.challenge, proofKey: terms.proofKey,
                requestedScope: request.requestedScope)
            return (code, "for \(terms.scope)")
        }
        return .console { $0.member("redirect", request.redirect([("code", code)])) }
    }

    private static func request(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> AuthorizationRequest {
        let query = try call.parameters.clearableText("request") ?? ""
        try call.parameters.finish()
        return try await AuthorizationRequest(
            query, issuer: call.request.origin, service.api.oauthRegistry)
    }

    private static func owner(_ user: SignedIn, _ call: ConsoleCall) -> MerchantMode {
        MerchantMode(merchant: user.merchant, isLive: call.isLive)
    }
}

extension OAuthScope {
    /// The words of a scope, for a person who has mistyped one.
    package static var usage: String {
        "read_only, read_write, or RESOURCE:read and RESOURCE:write of "
            + APIResource.allCases.map(\.name).joined(separator: ", ")
    }
}

extension JSONWriter {
    fileprivate mutating func client(_ client: OAuthClient) {
        member("id", "\(client.id)")
        member("name", client.terms.name)
        member("scope", "\(client.terms.scope)")
        member("authentication", client.terms.credential.method)
        texts("redirect_uris", client.terms.redirectURIs)
        member("dpop", client.terms.needsProof)
        member("created", client.created.seconds)
        member("status", "\(client.state)")
    }
}

import ConfigText
import MerchantAPI
package import Node
import Payments
import Primitives
import Records
import Requests
import Settings

/// `/admin/oauth?merchant=…`: a merchant's OAuth clients, and its grants to clients, in both modes.
package struct OAuthPage: Codable, Sendable {
    package struct Client: Codable, Sendable {
        package let id: String
        package let name: String
        package let scope: String
        package let authentication: String
        package let redirectUris: [String]
        package let dpop: Bool
        package let created: String
        /// `active`, `revoking` or `revoked`.
        package let status: String
        /// Left out where it is unknown.
        package let createdBy: String?
    }

    package struct Grant: Codable, Sendable {
        package let client: String
        package let name: String
        package let scope: String
        /// The team member who consented.
        package let member: String
        package let created: String
    }

    package private(set) var clients: [Client] = []
    package private(set) var grants: [Grant] = []
    /// The reason why there are none; left out where the merchant could have some.
    package private(set) var problem: String?

    /// Nil when the merchant's shard does not answer.
    package init?(_ node: Node, _ parameters: [String: String]) async {
        do throws(APIError) {
            let merchant = try await Self.merchant(parameters["merchant"] ?? "", node)
            for isLive in [false, true] {
                let owner = MerchantMode(merchant: merchant, isLive: isLive)
                clients += try await node.service.oauthRegistry.clients(of: owner).map(Client.init)
                grants += try await node.service.oauthRegistry.grants(of: owner)
                    .compactMap(Grant.init)
            }
        } catch {
            guard error.status < 500 else { return nil }
            problem = error.message
        }
    }

    fileprivate static func merchant(_ text: String, _ node: Node) async throws(APIError)
        -> MerchantID
    {
        func failure(_ error: AdminError) -> APIError {
            APIError(status: error.status, kind: .invalidRequest, message: error.text)
        }
        guard await node.supports(.oauth) else { throw failure(.tooOld(nil)) }
        guard let merchant = MerchantID(text) else { throw failure(.noSuchMerchant) }
        guard case .success(let account) = await MerchantAccounts(node).account(merchant) else {
            throw failure(.silentMerchant)
        }
        guard account != nil else { throw failure(.noSuchMerchant) }
        return merchant
    }
}

/// Creates or revokes a merchant's OAuth client, or ends the merchant's grant to a client.
package struct OAuthInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case create, revoke, disconnect }
    package static let route = ChangeRoute(
        "oauth", rule: .business, audit: AuditPolicy(.merchant), longDigits: ["digest": .digest])

    let merchant: String
    let client: String
    package var name, scope: String?
    package var dpop = false
    /// With a space between two.
    package var redirectUris: String?
    /// A new client has a secret's digest and hint, or a set of JSON web keys, or is public.
    package var digest, hint, keys: String?
    package var `public` = false

    package init(merchant: String, client: String) {
        (self.merchant, self.client) = (merchant, client)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let registry = call.node.service.oauthRegistry
        guard let id = OAuthClientID(client) else { throw .wrong("client") }
        do throws(APIError) {
            let merchant = try await OAuthPage.merchant(merchant, call.node)
            // The audit log shows the change to the named merchant.
            guard action == .disconnect || id.owner.merchant == merchant else {
                throw .invalid("the client does not belong to this merchant")
            }
            let changed: OAuthClient
            switch action {
            case .create: changed = try await registry.create(id, terms(call.node), by: call.maker)
            case .revoke: changed = try await registry.revoke(id)
            case .disconnect:
                _ = try await registry.revokeGrant(to: id, of: merchant)
                return ChangeAnswer("\(id) no longer acts for \(merchant), at any node")
            }
            let shown = OAuthPage.Client(changed)
            return ChangeAnswer(
                JSON.text(shown), logged: "\(id) is \(shown.status): \(shown.scope)")
        } catch { throw AdminError(error.status, error.message) }
    }

    private func terms(_ node: Node) throws(APIError) -> ClientTerms {
        guard let name, let scope = OAuthScope(scope ?? "") else {
            throw .invalid("a client needs a name and a scope")
        }
        let credential: ClientCredential
        if let keys {
            credential = try ClientCredential(publicKeys: keys, node.service.signatures)
        } else if `public` {
            credential = .absent
        } else {
            guard let digest = Hexadecimal.bytes(digest ?? ""), digest.count == 32, let hint,
                hint.isShortLine
            else { throw .invalid("a client needs keys, or the digest and the hint of a secret") }
            credential = .secret(digest: digest, hint: hint)
        }
        let uris = (redirectUris ?? "").split(separator: " ").map(String.init)
        return ClientTerms(
            name: name, scope: scope, credential: credential, redirectURIs: uris, needsProof: dpop)
    }
}

extension OAuthPage.Client {
    fileprivate init(_ client: OAuthClient) {
        let terms = client.terms
        (id, name, scope) = ("\(client.id)", terms.name, "\(terms.scope)")
        authentication = terms.credential.method
        createdBy = client.maker?.text
        (redirectUris, dpop) = (terms.redirectURIs, terms.needsProof)
        (created, status) = (CivilText.text(client.created), "\(client.state)")
    }
}

extension OAuthPage.Grant {
    fileprivate init?(_ grant: OAuthGrant) {
        guard let consent = grant.consent else { return nil }
        (client, name, scope) = ("\(grant.client)", grant.terms.name, "\(consent.scope)")
        (member, created) = (consent.member, CivilText.text(consent.at))
    }
}

import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Vault

extension ConsoleService {
    static func keys(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let keys = try await service.keys(of: user, call)
        // The publishable keys of the node's file have no number, and change with the file.
        let owner = MerchantMode(merchant: user.merchant, isLive: call.isLive)
        let ofFile = await service.api.publishableKeys(of: owner).map { [call] text in
            APIKey(
                number: 0, digest: [], isLive: call.isLive, access: .publishable,
                name: "of the configuration", hint: text,
                created: keys.first?.created ?? service.now, ends: nil)
        }
        let names = try await MakerNames(of: keys.map(\.maker), service, user, call)
        let version = service.gateway.clusterVersion
        let resources = APIResource.allCases.filter { $0.version <= version }.map(\.name)
        return .console(
            list: keys.reversed() + ofFile,
            more: { $0.array("resources") { for name in resources { $0.element(name) } } },
            { [now = service.now] writer, key in
                writer.key(key, at: now)
                names.write(key.maker, to: &writer)
            })
    }

    static func createKey(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let name = try call.label("name")
        let isPublishable = try call.parameters.boolean("publishable") ?? false
        guard !isPublishable || service.gateway.clusterVersion.supports(.browserCalls) else {
            throw .beingUpdated
        }
        let scope = try call.keyScope(in: service.gateway.clusterVersion)
        guard scope == nil || !isPublishable else {
            throw .invalid("A publishable key has no scope.", param: "scope")
        }
        let kind = isPublishable ? "pk" : scope == nil ? "sk" : "rk"
        let terms = scope.map { "\(name)\n\($0)" } ?? name
        let prefix = "\(kind)_\(call.isLive ? "live" : "test")_\(user.merchant.stem.text)"
        // A form that is sent again gets its first key, although that is stored nowhere.
        let derived = call.request.header("idempotency-key").flatMap {
            SignInCookie(call)?.secret(for: "\(prefix)\n\($0)\n\(terms)")
        }
        let secret = prefix + (derived ?? Base62.random(24, from: service.random))
        let draft = APIKeyDraft(
            digest: sha256Digest(of: Array(secret.utf8)), isLive: call.isLive,
            access: isPublishable ? .publishable : scope?.access ?? .all, name: name,
            hint: isPublishable ? secret : String(secret.suffix(4)))
        let key =
            if let known = try await service.account(user.merchant, call).key(digest: draft.digest)
            {
                known
            } else {
                try await service.change(.addKey(draft), draft.digest, "create", user, call)
            }
        return .console { writer in
            writer.object("key") { $0.key(key, at: service.now) }
            writer.member("secret", secret)
        }
    }

    static func revokeKey(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        guard let old = try await service.keys(of: user, call).first(where: { $0.id == call.id })
        else { throw .noSuch("key", call.id, param: "id", status: 404) }
        let key = try await service.change(
            .revokeKey(number: old.number), old.digest, "revoke", user, call)
        return .console { $0.key(key, at: service.now) }
    }

    private func keys(of user: SignedIn, _ call: ConsoleCall) async throws(APIError) -> [APIKey] {
        try await account(user.merchant, call).keys.filter { $0.isLive == call.isLive }
    }

    /// Returns the key of a digest after the command.
    private func change(
        _ command: AccountCommand, _ digest: [UInt8], _ verb: String, _ user: SignedIn,
        _ call: ConsoleCall
    ) async throws(APIError) -> APIKey {
        try call.parameters.finish()
        return try await audited(user.member, "key.\(verb)", nil, isLive: call.isLive, call) {
            () throws(APIError) in
            guard
                case .account(let account) = try await perform(
                    .account(command), of: user.merchant, by: user.member.id, until: call.deadline),
                let key = account.key(digest: digest)
            else { throw .consoleUnavailable }
            return (key, "key \(key.number), \(key.shown)")
        }
    }
}

extension ConsoleCall {
    /// The permissions of a restricted key. An empty scope is refused, and never means all.
    fileprivate mutating func keyScope(in version: ClusterVersion) throws(APIError) -> OAuthScope? {
        guard parameters.has("scope") else { return nil }
        guard let scope = OAuthScope(try parameters.required("scope")) else {
            throw .invalid("The scope must be \(OAuthScope.usage).", param: "scope")
        }
        guard scope.known(in: version) == scope else { throw .beingUpdated }
        return scope
    }
}

extension APIKey {
    fileprivate var id: String { number == 0 ? hint : "\(number)" }

    fileprivate var shown: String {
        guard access != .publishable else { return hint }
        return "\(access == .all ? "sk" : "rk")_\(isLive ? "live" : "test")_…\(hint)"
    }
}

extension JSONWriter {
    fileprivate mutating func key(_ key: APIKey, at now: Timestamp) {
        member("id", key.id)
        member("name", key.name)
        member("shown", key.shown)
        member("livemode", key.isLive)
        switch key.access {
        case .all: member("access", "all")
        case .publishable: member("access", "publishable")
        case .only(let grants):
            let words = grants.map { "\($0.resource.name):\($0.allowsWriting ? "write" : "read")" }
            member("access", words.joined(separator: ", "))
        }
        member("reads_client_secrets", Viewer.readsSecretsAsOlder(key))
        member("created", key.created.seconds)
        member("expires", key.ends?.seconds)
        member("status", key.isValid(at: now) ? "active" : "ended")
    }
}

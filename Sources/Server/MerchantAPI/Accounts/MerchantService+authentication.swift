import Environment
import Firewall
import Primitives
import Records
import Requests

// Finds the caller of a request. The node's own file knows some keys; others name their
// account, whose shard vouches for them.

extension MerchantService {
    /// Runs the checks of callers.
    func caller(of request: APIRequest) async throws(APIError) -> Caller {
        for check in checks.ofCallers {
            guard let caller = try await check.run(self, request) else { continue }
            // Anyone has a publishable key: its connection stays a stranger's.
            if caller.access != .publishable { request.onAuthentication() }
            return caller
        }
        throw .unknownKey("")
    }

    func keyHolder(of request: APIRequest) async throws(APIError) -> Caller {
        let authorization = request.header("authorization")
        if let token = Authentication.token(authorization: authorization) {
            return try await holder(ofToken: token, request)
        }
        let key = try Authentication.key(authorization: authorization) {
            tokenizer.sha256(of: $0)
        }
        if key.publishable != nil {
            guard let match = try RouteMatch(request, among: BrowserRoutes.all),
                match.id != "search"
            else {
                throw .needsSecretKey(request)
            }
            return try await holder(ofPublishable: key, request)
        }
        if let entry = directory.entry(keyDigest: key.digest) {
            return Caller(
                merchant: entry.merchant, isLive: entry.isLive,
                // The file knows only the founding, and the slot may have moved since.
                jurisdiction: guide?.jurisdiction(of: entry.merchant) ?? entry.jurisdiction,
                name: entry.name, keyDigest: key.digest, access: .all, shownKey: key.shown,
                limits: TrafficLimits())
        }
        if let known = knownKeys.caller(key.digest, at: loop.now) { return known }
        return try await accountHolder(of: key, request)
    }

    /// Asks the account that the key names.
    @inline(never)
    func accountHolder(of key: CallerKey, _ request: APIRequest) async throws(APIError) -> Caller {
        guard let merchant = key.merchant else { throw reject(.unknownKey(key.shown), request) }
        // This node may be the last to hear that there are accounts.
        guard gateway.clusterVersion.supports(.accounts) else { throw .beingUpdated }
        let reply = await gateway.ask(
            .key(key.digest), by: MerchantAsker(merchant: merchant, isLive: false),
            deadline: request.receivedAt + limits.deadline)
        switch reply {
        case .success(let found?):
            var caller = Caller(
                merchant: merchant, isLive: found.isLive,
                jurisdiction: guide?.jurisdiction(of: merchant) ?? "", name: found.merchantName,
                keyDigest: key.digest, access: found.access, shownKey: key.shown,
                limits: found.limits)
            if case .only = found.access, !found.guardsSecrets { caller.kind = .olderKey }
            knownKeys.add(caller, at: loop.now)
            return caller
        case .success(nil): throw reject(.unknownKey(key.shown), request)
        case .failure(.keyEnded): throw reject(.endedKey(key.shown), request)
        case .failure(let failure): throw APIError(failure, key: nil)
        }
    }

    /// Counts a wrong key. The limit applies only after the check, as valid keys may come from the
    /// same address.
    func reject(_ error: APIError, _ request: APIRequest) -> APIError {
        reputation?.note(.unknownKey, from: request.remoteAddress)
        return callerLimits.takeWrongKey(from: request.remoteAddress, at: loop.now)
            ? error : .tooManyWrongKeys
    }

    /// The error for a failure that the shard has reported.
    func error(_ failure: GatewayFailure, of caller: Caller, key: String?) -> APIError {
        guard failure == .keyEnded else { return APIError(failure, key: key) }
        if let handle = caller.keyDigest, TokenHandle(bytes: handle) != nil {
            knownTokens.forget(handle)
            return .revokedToken
        }
        if let digest = caller.keyDigest { knownKeys.forget(digest) }
        return .endedKey(caller.shownKey)
    }
}

extension Caller {
    /// The digest of the key for the account's shard, which older clusters do not ask for.
    func asker(in version: ClusterVersion) -> MerchantAsker {
        MerchantAsker(
            merchant: merchant, isLive: isLive,
            keyDigest: version.supports(.accounts) && isKeyOfAccount ? keyDigest : nil)
    }
}

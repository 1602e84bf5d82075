package import Environment
import Payments
import Primitives
import Records
import Requests
import WebWire

// Finds the caller of a request with an access token. It becomes that of a restricted key.

extension MerchantService {
    /// Nil in the simulator.
    package nonisolated var signatures: (any TokenSignatures)? { accessTokens?.parts.signatures }

    var civilTime: Timestamp { gateway.agreedTime ?? loop.wallTime }

    /// Leaves a proof unspent, as the head of a request may be checked before its body.
    @inline(never)
    func holder(ofToken text: String, _ request: APIRequest) async throws(APIError) -> Caller {
        guard let accessTokens, let token = try await accessTokens.token(text, now: civilTime)
        else {
            throw reject(.unknownToken, request)
        }
        guard civilTime.seconds < token.expires else { throw .badToken("has expired") }
        let scheme = request.header("authorization")?.prefix { $0 != " " }
        guard scheme?.lowercased() == token.type.lowercased() else {
            throw .badToken("has to be sent as 'Authorization: \(token.type) TOKEN'")
        }
        var proof: SingleUse?
        if let key = token.proofKey {
            proof = try await .proof(
                of: request, origin: try issuer(of: request), accessToken: text, now: civilTime,
                accessTokens.parts.signatures)
            guard proof?.signer == key else { throw .badProof("is not signed by the token's key") }
        }
        var caller = knownTokens.caller(token.handle.bytes, at: loop.now)
        if caller == nil { caller = try await holder(of: token) }
        guard var caller else { throw .revokedToken }
        caller.proof = proof
        return caller
    }

    /// Asks the token's shard; nil once it is revoked.
    func holder(of token: AccessToken) async throws(APIError) -> Caller? {
        let handle = token.handle.bytes
        guard let found = try await oauthRegistry.ask(.key(handle), of: token.owner),
            found.isLive == token.owner.isLive, token.scope.isWithin(found.access)
        else { return nil }
        var caller = Caller(
            merchant: token.merchant, isLive: found.isLive,
            jurisdiction: guide?.jurisdiction(of: token.merchant) ?? "", name: found.merchantName,
            keyDigest: handle, access: token.scope.access, shownKey: "\(token.client)",
            limits: found.limits)
        caller.kind = .token
        let isOwn = token.handle.source.kind == .oauthClient
        caller.maker = isOwn ? .client(token.client) : .app(token.client)
        knownTokens.add(caller, at: loop.now)
        return caller
    }

    @inline(never)
    func spend(
        _ proof: SingleUse, at merchant: MerchantID, by deadline: MonotonicInstant
    ) async throws(APIError) {
        guard try await oauthRegistry.spend(proof, at: merchant, deadline: deadline) else {
            throw .spentProof
        }
    }

    /// The sender chooses `Host`: with any name accepted, a proof for another server would pass.
    func issuer(of request: APIRequest) throws(APIError) -> String {
        guard let origin = request.origin, let url = HTTPURL(origin),
            limits.oauthOrigins.isEmpty
                || limits.oauthOrigins.contains(where: { HTTPURL($0) == url })
        else {
            throw .invalid(
                "OAuth is not served under this scheme and Host. Use an address that the gateway's "
                    + "operator has listed in oauth.origins.")
        }
        return origin
    }
}

extension APIError {
    static let revokedToken = badToken("was revoked")
    /// Has a code of its own, as the firewall spares the holders of genuine tokens.
    fileprivate static let unknownToken = oauth(
        "unknown_token", "The access token is not one of this gateway, or expired long ago.",
        status: 401)

    fileprivate static func badToken(_ fault: String) -> APIError {
        oauth("invalid_token", "The access token \(fault).", status: 401)
    }
}

extension Answer {
    /// The value of `WWW-Authenticate`. Bearer comes first, as requests-oauth2client takes a
    /// leading DPoP for the demand of a nonce.
    var challenge: String? {
        switch errorCode {
        case "invalid_token", "unknown_token":
            #"Bearer error="invalid_token", DPoP error="invalid_token""#
        case "invalid_dpop_proof": #"Bearer, DPoP error="invalid_dpop_proof""#
        default: nil
        }
    }
}

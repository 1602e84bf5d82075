import Primitives
import Records
import Requests
import WebWire

/// The endpoints of the authorization server. The console has `/oauth/authorize`.
package enum OAuthEndpoint: String, CaseIterable, Sendable {
    case metadata = "/.well-known/oauth-authorization-server"
    case keySet = "/oauth/jwks"
    case token = "/oauth/token"
    case introspection = "/oauth/introspect"
    case revocation = "/oauth/revoke"
    /// Stripe's way to end a grant.
    case deauthorization = "/oauth/deauthorize"

    package var method: String { self == .metadata || self == .keySet ? "GET" : "POST" }

    /// RFC 8414.
    fileprivate static func metadata(of issuer: String) -> JSONValue {
        let algorithms = JSONValue.array(WebToken.Algorithm.allCases.map { .string($0.rawValue) })
        let scopes = APIResource.allCases.flatMap { ["\($0.name):read", "\($0.name):write"] }
        let common: JSONValue = [
            "issuer": "\(issuer)", "authorization_endpoint": "\(issuer)/oauth/authorize",
            "jwks_uri": "\(issuer)\(keySet.rawValue)",
            "scopes_supported": .array((["read_only", "read_write"] + scopes).map { .string($0) }),
            "response_types_supported": ["code"], "response_modes_supported": ["query"],
            "grant_types_supported": ["authorization_code", "client_credentials", "refresh_token"],
            "code_challenge_methods_supported": ["S256"],
            "authorization_response_iss_parameter_supported": true,
            "dpop_signing_alg_values_supported": algorithms,
        ]
        let endpoints = [token, introspection, revocation].map { endpoint -> JSONValue in
            [
                "\(endpoint)_endpoint": "\(issuer)\(endpoint.rawValue)",
                "\(endpoint)_endpoint_auth_methods_supported": [
                    "client_secret_basic", "client_secret_post", "private_key_jwt", "none",
                ],
                "\(endpoint)_endpoint_auth_signing_alg_values_supported": algorithms,
            ]
        }
        return .object(common.members + endpoints.flatMap(\.members))
    }
}

extension MerchantService {
    func show(
        _ endpoint: OAuthEndpoint, _ request: APIRequest, _ deadline: MonotonicInstant
    ) async -> APIResponse {
        var headers = [("Content-Type", "application/json"), ("Cache-Control", "no-store")]
        var status = 200
        let body: JSONValue
        do {
            body = try await answer(endpoint, request, deadline)
        } catch {
            // RFC 6749, section 5.2.
            status = error.code == "invalid_dpop_proof" ? 400 : error.status
            let code = status >= 429 ? "temporarily_unavailable" : error.code ?? "invalid_request"
            body = ["error": .string(code), "error_description": .string(error.message)]
            if status == 401 { headers.append(("WWW-Authenticate", #"Basic realm="Sunny""#)) }
            if status == 405 { headers.append(("Allow", endpoint.method)) }
        }
        return APIResponse(status: status, headers: headers, body: body.withoutNulls.bytes)
    }

    private func answer(
        _ endpoint: OAuthEndpoint, _ request: APIRequest, _ deadline: MonotonicInstant
    ) async throws(APIError) -> JSONValue {
        guard (request.method == "HEAD" ? "GET" : request.method) == endpoint.method else {
            throw .oauth("invalid_request", "This endpoint takes \(endpoint.method).", status: 405)
        }
        guard let accessTokens, gateway.clusterVersion.supports(.oauth) else { throw .beingUpdated }
        guard requestsInFlight < limits.requestsInFlightMax else { throw .overloaded }
        requestsInFlight += 1
        defer { requestsInFlight -= 1 }
        let issuer = try issuer(of: request)
        func call() throws(APIError) -> ClientCall {
            try ClientCall(request, issuer: issuer, deadline: deadline, self, accessTokens)
        }
        do throws(APIError) {
            switch endpoint {
            case .metadata: return OAuthEndpoint.metadata(of: issuer)
            case .keySet: return await accessTokens.keySet(now: civilTime)
            case .token: return try await call().token()
            case .introspection: return try await call().introspect()
            case .revocation: return try await call().revoke()
            case .deauthorization: return try await call().deauthorize()
            }
        } catch {
            throw error.code == "invalid_client" ? reject(error, request) : error
        }
    }
}

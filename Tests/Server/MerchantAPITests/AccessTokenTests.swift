import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Synchronization
import Testing
import Tokens
import WebWire

/// A shard with one client, and a clock that the test moves.
private final class ClientShard: MerchantGateway {
    static let id = OAuthClientID(
        owner: MerchantMode(merchant: Samples.merchant, isLive: false), random: TestRandom())
    static let secret = id.newSecret(random: TestRandom())

    let clusterVersion: ClusterVersion
    /// Ten seconds before a full hour.
    let seconds = Mutex<Int64>(1_795_435_190)

    init(_ version: ClusterVersion = .newest) { clusterVersion = version }

    var agreedTime: Timestamp? { seconds.withLock { Timestamp(milliseconds: $0 * 1000) } }

    func perform(_ request: MerchantRequest) async -> CommandReply { .failure(.overloaded) }

    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply {
        let digest = TestTokenizer().sha256(of: Array(Self.secret.utf8))
        let terms = ClientTerms(
            name: "Till", scope: OAuthScope("read_only")!,
            credential: .secret(digest: digest, hint: ""), redirectURIs: [], needsProof: false)
        switch query {
        case .record:
            return .object(
                try? OAuthChange.create(terms).decide(
                    on: nil, of: Self.id, by: Self.id.owner, now: Timestamp(milliseconds: 0)))
        case .key:
            return .key(
                AuthenticatedKey(isLive: false, access: terms.scope.access, merchantName: ""))
        default: return .payments([], hasMore: false)
        }
    }
}

private struct TokenNode {
    private let service: MerchantService

    init(_ shard: ClientShard, cluster: String = "one") {
        let parts = OAuthParts(signatures: JWTSignatures(), cluster: cluster) { [Samples.merchant] }
        service = MerchantService(
            loop: TestLoop(), gateway: shard, tokenizer: TestTokenizer(),
            directory: MerchantDirectory([]), oauth: parts, random: TestRandom())
    }

    func send(_ path: String, _ bearer: String = "", form: String = "") async -> APIResponse {
        await service.respond(
            to: APIRequest(
                method: form.isEmpty ? "GET" : "POST", path: path,
                headers: [("authorization", "Bearer \(bearer)")],
                body: SensitiveBytes(copying: form.utf8),
                receivedAt: MonotonicInstant(nanoseconds: 0), origin: "https://pay.example"))
    }

    func ask() async -> APIResponse {
        await send("/oauth/token", ClientShard.secret, form: "grant_type=client_credentials")
    }

    func token() async throws -> String {
        try #require(JSONValue(parsing: await ask().body)?["access_token"].text)
    }

    func status(_ token: String) async -> Int { await send("/v1/payment_intents", token).status }

    func keys() async -> [String?] {
        WebKey.all(in: JSONValue(parsing: await send("/oauth/jwks").body) ?? .null).map(\.id)
    }
}

@Suite struct AccessTokenTests {
    @Test("a token outlasts the rotation of its key, and ends after five minutes")
    func rotation() async throws {
        let shard = ClientShard()
        let node = TokenNode(shard)
        let (first, published) = (try await node.token(), await node.keys())
        shard.seconds.withLock { $0 += 299 }
        let ids = [first, try await node.token()].map { WebToken($0)?.header["kid"].text }
        #expect(ids[0] != ids[1] && ids.allSatisfy(published.contains))
        for node in [node, TokenNode(shard)] { #expect(await node.status(first) == 200) }
        shard.seconds.withLock { $0 += 1 }
        for node in [node, TokenNode(shard)] { #expect(await node.status(first) == 401) }
        shard.seconds.withLock { $0 += 3600 }
        let later = await node.keys()
        #expect(ids.map(later.contains) == [false, true])
    }

    @Test("another cluster with the same vault and the same client rejects a token")
    func otherCluster() async throws {
        let shard = ClientShard()
        let (one, other) = (TokenNode(shard), TokenNode(shard, cluster: "other"))
        #expect(await other.status(try await one.token()) == 401)
        #expect(Set(await one.keys()).isDisjoint(with: await other.keys()))
    }

    @Test("a cluster with older nodes issues no token")
    func olderCluster() async {
        #expect(await TokenNode(ClientShard(ClusterFeature.splits.version)).ask().status == 503)
    }
}

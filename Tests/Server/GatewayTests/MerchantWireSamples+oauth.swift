import Gateway
import Payments
import Primitives
import Records

// Messages about OAuth clients and grants, of version 14.
extension WireSamples {
    private static let client = OAuthClientID(
        owner: MerchantMode(merchant: Samples.merchant, isLive: false),
        stem: Samples.payment(2).stem)

    private static func clientTerms(_ credential: ClientCredential) -> ClientTerms {
        ClientTerms(
            name: "Books", scope: OAuthScope("refunds:write")!, credential: credential,
            redirectURIs: ["https://a/b"], needsProof: true)
    }

    private static let oauthChanges: [OAuthChange] = [
        .create(clientTerms(.secret(digest: [1], hint: "abcd"))),
        .consent(
            clientTerms(.keys(["{}"])), OAuthScope("refunds:read")!, member: "m",
            CodeTerms(code: [1], redirectURI: "https://a/b", challenge: "c"), proofKey: "k"),
        .addMerchant(Samples.merchant), .advance(to: .revoking),
        .exchange(secret: [1], code: [1], next: [2], proofKey: nil), .end(code: [1]),
        .revoke(TokenHandle(bytes: client.stem.encoded + [195] + [UInt8](0..<14))!),
    ]

    static let oauthCommands: [(name: String, command: MerchantCommand)] =
        oauthChanges.map { ("oauth", .object(.oauth(client, $0))) }
        + [("spend", .object(.spend(7, from: Samples.now, until: Samples.now)))]

    static let oauthQueries: [(name: String, query: MerchantQuery)] = [
        ("oauthClient", .record(client.record)),
        ("oauthGrant", .record(client.grant(of: Samples.merchant))),
        ("oauthClients", .objects(ObjectPage(kind: .all(.oauthClient), limit: 1, cursor: nil))),
        ("oauthGrants", .objects(ObjectPage(kind: .all(.oauthGrant), limit: 1, cursor: nil))),
    ]

    static let oauthReplies: [(name: String, reply: QueryReply)] = oauthChanges.prefix(2).map {
        ("oauth", .object(try? $0.decide(on: nil, of: client, by: client.owner, now: Samples.now)))
    }
}

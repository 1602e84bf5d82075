import Environment
import Testing
import Tokens
import WebWire

/// `test_oauth.py` has every algorithm, signed by another library.
@Suite struct SignatureTests {
    private let signatures = JWTSignatures()
    private let secret = [UInt8](1...32)

    private func text(_ header: String, _ claims: String = "{}") async throws -> String {
        let signed = [header, claims].map { Base64URL.encoded(Array($0.utf8)) }
            .joined(separator: ".")
        let signature = await signatures.signature(of: Array(signed.utf8), secret: secret)
        return signed + "." + Base64URL.encoded(try #require(signature))
    }

    @Test("a signature counts only with its key, and under that key's algorithm")
    func algorithms() async throws {
        let key = try #require(signatures.publicKey(ofSecret: secret))
        let other = try #require(signatures.publicKey(ofSecret: secret.reversed()))
        for algorithm in WebToken.Algorithm.allCases {
            let token = try #require(WebToken(try await text(#"{"alg":"\#(algorithm.rawValue)"}"#)))
            #expect(await signatures.verifies(token, among: [other, key]) == (algorithm == .es256))
            #expect(await !signatures.verifies(token, with: other))
        }
    }

    @Test("a token has a known algorithm, no critical header, and one spelling")
    func forms() async throws {
        for header in [
            #"{"alg":"none"}"#, #"{"alg":"HS256"}"#, #"{"alg":"es256"}"#, "{}", "[]",
            #"{"alg":"ES256","alg":"none"}"#, #"{"alg":"ES256","crit":["b64"]}"#,
        ] { #expect(WebToken(try await text(header)) == nil, "\(header)") }
        let good = try await text(#"{"alg":"ES256"}"#, #"{"a":1.5,"b":1e400,"c":-1,"d":"1"}"#)
        let token = try #require(WebToken(good))
        #expect(["a", "b", "c", "d"].map(token.seconds) == [1, nil, nil, nil])
        for bad in [good + "==", good + ".", " " + good, good.dropLast() + "B", "..", "é.é.é"] {
            #expect(WebToken(bad) == nil, "\(bad)")
        }
    }

    @Test("private keys, and keys of another use or size, are left out of a set")
    func keys() throws {
        let key = try #require(signatures.publicKey(ofSecret: secret))
        let changes: [JSONValue] = [
            ["d": "AQ"], ["use": "enc"], ["alg": "RS256"], ["kty": "oct"], ["crv": "secp256k1"],
            ["x": ""], ["kty": "RSA", "crv": .null, "e": "AQAB", "n": "AQAB"], [:],
        ]
        let all = changes.map { JSONValue.object($0.members + key.canonical.members) }
        #expect(WebKey.all(in: ["keys": .array(all)]) == [key])
    }
}

import MerchantAPI
import Payments
import Primitives
import Records
import Vault
import WebWire

// The relying party's checks of Web Authentication (W3C, level 3, sections 7.1 and 7.2), without
// attestation. The browser hands over the public key in DER, so that no CBOR is read.

/// The parts that the answers to `create` and to `get` share, once they are checked.
struct PasskeyResponse {
    let id: String
    /// To be checked by its issuer.
    let challenge: [UInt8]
    let counter: Int64
    /// The bytes that an assertion signs.
    let signed: [UInt8]

    /// Nil for a response of another ceremony or site, or without the user's verification.
    ///
    /// - Parameter type: `webauthn.create` or `webauthn.get`.
    init?(_ parameters: inout Parameters, type: String, domain: String) throws(APIError) {
        id = try parameters.required("passkey[id]")
        let client = try parameters.binary("passkey[client_data]")
        let data = try parameters.binary("passkey[authenticator_data]")
        let presentAndVerified: UInt8 = 0b101
        // An id has up to 1,023 bytes.
        guard id.utf8.count <= 1364, Base64URL.decoded(id) != nil,
            let json = JSONObject(client), json.text("type") == type, json["topOrigin"] == nil,
            json["crossOrigin"] != .bool(true),
            json.text("origin").map({ Self.isOrigin($0, of: domain) }) == true,
            let challenge = json.text("challenge").flatMap(Base64URL.decoded),
            data.count >= 37, data.starts(with: sha256Digest(of: Array(domain.utf8))),
            data[32] & presentAndVerified == presentAndVerified
        else { return nil }
        self.challenge = challenge
        counter = data[33..<37].reduce(0) { $0 << 8 | Int64($1) }
        signed = data + sha256Digest(of: client)
    }

    /// The domain or one below it, on any port; only localhost may lack TLS.
    private static func isOrigin(_ origin: String, of domain: String) -> Bool {
        let scheme = ["https://", domain == "localhost" ? "http://" : "https://"].first {
            origin.hasPrefix($0)
        }
        guard let scheme else { return false }
        let host = origin.dropFirst(scheme.count).prefix { $0 != ":" }
        return host == domain || host.hasSuffix("." + domain)
    }
}

extension Parameters {
    mutating func binary(_ name: String) throws(APIError) -> [UInt8] {
        guard let bytes = Base64URL.decoded(try required(name)) else {
            throw .invalid("Invalid \(name): must be base64url.", param: name)
        }
        return bytes
    }
}

extension ConsoleService {
    /// In milliseconds: the time to find a security key.
    private static let challengeLifetime: Int64 = 5 * 60_000

    // A challenge is its time, 16 random bytes, and a keyed digest of both: any node can check it,
    // and none stores it. A passkey answers only challenges that are later than its last one.

    static func newChallenge(
        _ service: isolated ConsoleService, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        var writer = ByteWriter()
        writer.writeFixed(UInt64(clamping: service.now.milliseconds))
        writer.writeRaw(service.random.bytes(16))
        let challenge = writer.bytes + (try await service.seal(ofChallenge: writer.bytes, call))
        return .console { $0.member("challenge", Base64URL.encoded(challenge)) }
    }

    private func seal(ofChallenge head: [UInt8], _ call: ConsoleCall) async throws(APIError)
        -> [UInt8]
    {
        let message = Array("challenge of the console\n".utf8) + head
        let digests = await api.tokenizer.keyedDigests(
            of: [message], for: .operators, deadline: call.deadline)
        guard let digest = digests?.first else { throw .consoleUnavailable }
        return digest
    }

    /// A response of this site to a recent challenge of this cluster, and the time of that.
    func passkeyResponse(
        _ type: String, _ call: inout ConsoleCall
    ) async throws(APIError) -> (response: PasskeyResponse, challenge: Timestamp)? {
        guard let passkeyDomain else {
            throw .invalid("Passkeys are off. Ask your operator to set console.passkey_domain.")
        }
        guard
            let response = try PasskeyResponse(&call.parameters, type: type, domain: passkeyDomain)
        else { return nil }
        let head = Array(response.challenge.prefix(24))
        var reader = ByteReader(head)
        guard let written = try? reader.readFixed(UInt64.self),
            areEqualSecrets(
                try await seal(ofChallenge: head, call), response.challenge.dropFirst(24))
        else { return nil }
        let time = Int64(clamping: written)
        guard abs(now.milliseconds - time) < Self.challengeLifetime else { return nil }
        return (response, Timestamp(milliseconds: time))
    }

    func newPasskey(_ call: inout ConsoleCall) async throws(APIError) -> Passkey {
        let name =
            call.parameters.has("passkey[name]") ? try call.label("passkey[name]") : "Passkey"
        let key = try call.parameters.binary("passkey[public_key]")
        guard let (response, _) = try await passkeyResponse("webauthn.create", &call),
            key.count <= 1024, PasskeyVerifier.knows(key)
        else {
            throw .invalid("This passkey cannot be used here. Try again, or another device.")
        }
        return Passkey(
            id: response.id, publicKey: Base64URL.encoded(key), name: name,
            counter: response.counter,
            created: now)
    }
}

extension Passkey {
    func hasSigned(_ response: PasskeyResponse, _ signature: [UInt8]) -> Bool {
        guard let verifier = PasskeyVerifier(publicKey: Base64URL.decoded(publicKey) ?? []) else {
            return false
        }
        return verifier.accepts(signature, of: response.signed)
    }
}

import AdminWire
import ConfigText
import Environment
package import NodeTLS
package import Primitives
import Records
import Synchronization

// The signature of an operator's request. The command signs a text that names the node, the time
// and the request; the node accepts each text once, and for a minute.

/// The headers of a signed request.
package struct OperatorProof: Sendable {
    /// The signature of a read cannot stand for a change in the audit log.
    package enum Purpose: String, Sendable {
        case change = "POST"
        case read = "GET"
    }

    package static let certificateHeader = "Sunny-Operator-Certificate"
    package static let signatureHeader = "Sunny-Operator-Signature"

    /// In PEM.
    let certificate: [UInt8]
    let at: Timestamp
    let nonce: String
    let signature: [UInt8]

    /// The text that is signed.
    static func text(
        cluster: String, node: String, at: Timestamp, nonce: String, target: String,
        _ purpose: Purpose
    ) -> String {
        """
        request of an operator
        cluster \(cluster)
        node \(node)
        at \(at.milliseconds)
        nonce \(nonce)
        \(purpose.rawValue) \(target)
        """
    }

    /// Signs a request to a node.
    package static func headers(
        for target: String, cluster: String, node: String, credentials: NodeCredentials,
        now: Timestamp, random: any RandomSource, _ purpose: Purpose
    ) throws(CredentialError) -> [(name: String, value: String)] {
        let nonce = Base62.random(22, from: random)
        let text = text(
            cluster: cluster, node: node, at: now, nonce: nonce, target: target, purpose)
        let signature = try OperatorSignature.sign(Array(text.utf8), key: credentials.key)
        return [
            (certificateHeader, Hexadecimal.text(credentials.certificate)),
            (signatureHeader, "\(now.milliseconds) \(nonce) \(Hexadecimal.text(signature))"),
        ]
    }

    /// Nil when the headers are not what `headers` writes.
    init?(certificate: String, signature: String) {
        let parts = signature.split(separator: " ")
        guard parts.count == 3, let at = Int64(parts[0]), at >= 0, parts[1].utf8.count <= 64,
            let certificate = Hexadecimal.bytes(certificate),
            let signature = Hexadecimal.bytes(String(parts[2]))
        else { return nil }
        self.certificate = certificate
        self.at = Timestamp(milliseconds: at)
        nonce = String(parts[1])
        self.signature = signature
    }
}

/// Checks the signatures of requests.
package final class OperatorGate: Sendable {
    private let cluster: String
    private let node: String
    /// The file with the authorities of operators; nil where there is none.
    private let authorities: String?
    private let now: @Sendable () -> Timestamp
    /// The nonces of the last minutes, with the times of their texts.
    private let nonces = Mutex<[String: Timestamp]>([:])

    /// The most that the clocks of an operator and of the node may differ, in milliseconds.
    private static let ageMax: Int64 = 60_000
    /// More requests than a script sends within the time.
    private static let nonceCountMax = 100_000

    init(
        cluster: String, node: String, authorities: String?,
        now: @escaping @Sendable () -> Timestamp
    ) {
        self.cluster = cluster
        self.node = node
        self.authorities = authorities
        self.now = now
    }

    /// Nil for a request without a certificate, as programs of older releases send it.
    func verify(_ request: AdminRequest, _ purpose: OperatorProof.Purpose) throws(AdminError)
        -> OperatorRequest?
    {
        let certificate = request.header(OperatorProof.certificateHeader)
        let signature = request.header(OperatorProof.signatureHeader)
        guard certificate != nil || signature != nil else { return nil }
        guard let certificate, let signature,
            let proof = OperatorProof(certificate: certificate, signature: signature)
        else { throw .invalid("the operator's signature cannot be read") }
        let now = now()
        guard abs(now.milliseconds - proof.at.milliseconds) <= Self.ageMax else {
            throw AdminError(
                401, "the request was signed at another time than now: compare the clocks")
        }
        // Read for each request, so that a new authority counts at once. They are rare.
        guard let authorities, let trusted = try? CredentialFiles.authorities(in: authorities)
        else {
            throw AdminError(
                401,
                "this node trusts no certificate authority for operators: set operators.authorities"
            )
        }
        let text = OperatorProof.text(
            cluster: cluster, node: node, at: proof.at, nonce: proof.nonce, target: request.target,
            purpose)
        let name: String
        do throws(OperatorRefusal) {
            name = try OperatorSignature.verify(
                Array(text.utf8), proof.signature, certificate: proof.certificate,
                authorities: trusted, cluster: cluster, now: now)
        } catch { throw AdminError(401, Self.explain(error)) }
        guard remember(proof, now) else { throw AdminError(401, "this request was sent before") }
        return OperatorRequest(
            name: name, text: text, certificate: proof.certificate, signature: proof.signature)
    }

    static func revoked(_ name: String) -> String {
        "the operator \(name) is revoked, and so is every certificate of this name"
    }

    /// False for a nonce that was used before.
    private func remember(_ proof: OperatorProof, _ now: Timestamp) -> Bool {
        nonces.withLock { nonces in
            if nonces.count >= Self.nonceCountMax {
                nonces = nonces.filter { now.milliseconds - $0.value.milliseconds <= Self.ageMax }
            }
            guard nonces.count < Self.nonceCountMax else { return false }
            return nonces.updateValue(proof.at, forKey: proof.nonce) == nil
        }
    }

    package static func explain(_ refusal: OperatorRefusal) -> String {
        switch refusal {
        case .unreadableCertificate: "the operator's certificate cannot be read"
        case .noOperator: "the certificate does not belong to an operator of this cluster"
        case .outsideValidity: "the operator's certificate has expired, or is not valid yet"
        case .untrusted(let reason):
            "the operator's certificate was not issued by this cluster's authority: \(reason)"
        case .wrongSignature: "the signature does not match this request"
        }
    }
}

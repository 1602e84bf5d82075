import Crypto
import FoundationEssentials
import Primitives

/// One jurisdiction's encrypted counters of one period.
package struct TotalsContribution: Codable, Equatable, Sendable {
    /// The facts in clear.
    package struct Label: Codable, Equatable, Sendable {
        package let key: HexBytes
        package let jurisdiction: String
        package let period: TotalsPeriod
        /// Whether it has fewer charges than the key's minimum.
        package let isSmall: Bool

        var bytes: [UInt8] {
            var writer = ByteWriter()
            writer.fields(key.bytes, jurisdiction, period.description, isSmall)
            return writer.bytes
        }
    }

    package let label: Label
    let ciphertext: ProvenCiphertext
    /// Of `id`.
    fileprivate(set) var signature = HexBytes([])

    package var id: HexBytes {
        let numbers = [
            ciphertext.value, ciphertext.challenge, ciphertext.plainResponse,
            ciphertext.randomResponse,
        ]
        return HexBytes(digestFor: "contribution", [label.bytes] + numbers.map(\.bytes))
    }

    /// Checks its key, period and signature.
    package func check(under key: TotalsKey) throws(TotalsRefusal) {
        let name = label.jurisdiction
        guard label.key == key.id else { throw .contribution(of: name, .otherKey) }
        _ = try key.days(of: label.period)
        guard isSigned(under: key) else { throw .contribution(of: name, .wrongSignature) }
    }

    fileprivate func isSigned(under key: TotalsKey) -> Bool {
        guard let place = key.terms.jurisdictions.firstIndex(of: label.jurisdiction),
            let signer = try? Curve25519.Signing.PublicKey(
                rawRepresentation: key.signers[place].bytes)
        else { return false }
        return signer.isValidSignature(signature.bytes, for: id.bytes)
    }
}

/// A jurisdiction's secret, which signs its contributions and opens nothing.
package struct TotalsContributor: Codable, Sendable {
    package let key: TotalsKey
    package let jurisdiction: String
    let signingKey: HexBytes

    package func contribute(
        _ counters: TotalsCounters, to period: TotalsPeriod
    ) throws(TotalsRefusal) -> TotalsContribution {
        _ = try key.days(of: period)
        let label = TotalsContribution.Label(
            key: key.id, jurisdiction: jurisdiction, period: period,
            isSmall: counters[.charges] < key.terms.chargesMin)
        let ciphertext = key.paillier.encrypt(try counters.packed(), context: label.bytes)
        var made = TotalsContribution(label: label, ciphertext: ciphertext)
        let signer = try? Curve25519.Signing.PrivateKey(rawRepresentation: signingKey.bytes)
        guard let signature = try? signer?.signature(for: made.id.bytes) else { throw .damagedKey }
        made.signature = HexBytes(signature)
        guard made.isSigned(under: key) else { throw .damagedKey }
        return made
    }
}

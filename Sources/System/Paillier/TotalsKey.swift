import Crypto
import FoundationEssentials
package import Primitives

/// The public result of a ceremony: the key, and the terms of every total under it. They allow
/// one set of contributors and one length of periods, so that no two totals overlap.
package struct TotalsKey: Codable, Equatable, Sendable {
    package struct Terms: Codable, Equatable, Sendable {
        package let jurisdictions: [String]
        package let period: TotalsPeriod.Length
        /// Amounts are converted to it: a currency's own total is often one jurisdiction's.
        package let currency: String
        /// A jurisdiction with fewer charges in a period hides no other's figures.
        package let chargesMin: Int64

        package init(
            jurisdictions: [String], period: TotalsPeriod.Length, currency: String,
            chargesMin: Int64
        ) {
            self.jurisdictions = jurisdictions
            self.period = period
            self.currency = currency
            self.chargesMin = chargesMin
        }

        package func check() throws(TotalsRefusal) {
            if let odd = (jurisdictions + [currency]).first(where: { !Self.isName($0) }) {
                throw .badTerms("\(odd.debugDescription) is not a name")
            }
            guard Set(jurisdictions).count == jurisdictions.count else {
                throw .badTerms("a jurisdiction is named twice")
            }
            guard jurisdictions.count > 1 else { throw .oneContributor }
            let countMax = TotalsCounters.contributorCountMax
            guard jurisdictions.count <= countMax else {
                throw .badTerms("a key has at most \(countMax) jurisdictions")
            }
            guard chargesMin > 0 else { throw .badTerms("the minimum of charges is at least 1") }
        }

        /// Names go into paths and messages.
        private static func isName(_ text: String) -> Bool {
            (1...64).contains(text.count)
                && text.allSatisfy {
                    $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0))
                }
        }
    }

    package let terms: Terms
    package let paillier: ThresholdKey
    /// The Ed25519 keys of the jurisdictions, in their order.
    let signers: [HexBytes]

    /// 128 bits of security.
    package static let bitCount = 3072

    package var id: HexBytes {
        var writer = ByteWriter()
        writer.fields(terms.jurisdictions, terms.period.rawValue, terms.currency, terms.chargesMin)
        let numbers = [paillier.modulus, paillier.base] + paillier.verifiers
        return HexBytes(
            digestFor: "key", [writer.bytes] + numbers.map(\.bytes) + signers.map(\.bytes))
    }

    /// The days of a period. Every use of a key from a file begins here, so it checks the key too.
    package func days(of period: TotalsPeriod) throws(TotalsRefusal) -> Range<CivilDay> {
        try terms.check()
        guard paillier.modulus.bitCount == Self.bitCount, paillier.isWellFormed,
            signers.count == terms.jurisdictions.count
        else { throw .damagedKey }
        guard let days = period.days(as: terms.period) else { throw .badPeriod(terms.period) }
        return days
    }
}

/// Everything that a ceremony hands out. The primes are in none of it.
package struct TotalsCeremony: Sendable {
    package let key: TotalsKey
    package let holders: [TotalsHolder]
    package let contributors: [TotalsContributor]

    /// - Parameter onCandidate: gets the number of the prime that is searched, 1 or 2.
    package init(
        _ terms: TotalsKey.Terms, onCandidate: (_ prime: Int) -> Void = { _ in }
    ) throws(TotalsRefusal) {
        try terms.check()
        let search = SafePrimes()
        let primes = [1, 2].map { number in
            search.next(bitCount: TotalsKey.bitCount / 2) { onCandidate(number) }
        }
        let (paillier, shares) = ThresholdKey.deal(primes[0], primes[1])
        let signers = terms.jurisdictions.map { _ in Curve25519.Signing.PrivateKey() }
        let key = TotalsKey(
            terms: terms, paillier: paillier,
            signers: signers.map { HexBytes($0.publicKey.rawRepresentation) })
        self.key = key
        holders = zip(ThresholdKey.holders, shares).map {
            TotalsHolder(key: key, number: $0, share: $1)
        }
        contributors = zip(terms.jurisdictions, signers).map {
            TotalsContributor(
                key: key, jurisdiction: $0, signingKey: HexBytes($1.rawRepresentation))
        }
    }
}

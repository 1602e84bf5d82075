/// The encrypted total of a period, with the contributions from which it can be computed again.
package struct TotalsSum: Codable, Equatable, Sendable {
    package let period: TotalsPeriod
    /// In the order of the key's jurisdictions.
    package let contributions: [TotalsContribution]
    let ciphertext: BigNumber

    package var id: HexBytes { HexBytes(digestFor: "sum", contributions.map(\.id.bytes)) }

    /// Adds one signed contribution of each jurisdiction. It computes no power, so that a node can
    /// do it between payments: the proofs are left to the holders.
    package init(_ given: [TotalsContribution], under key: TotalsKey) throws(TotalsRefusal) {
        guard given.count > 1 else { throw .oneContributor }
        let period = given[0].label.period
        var byName: [String: TotalsContribution] = [:]
        for one in given {
            let name = one.label.jurisdiction
            try one.check(under: key)
            guard one.label.period == period else { throw .contribution(of: name, .otherPeriod) }
            guard byName.updateValue(one, forKey: name) == nil else {
                throw .contribution(of: name, .givenTwice)
            }
        }
        let missing = key.terms.jurisdictions.filter { byName[$0] == nil }
        guard missing.isEmpty else { throw .missing(missing) }
        guard given.count(where: { !$0.label.isSmall }) > 1 else {
            throw .tooSmall(chargesMin: key.terms.chargesMin)
        }
        self.period = period
        contributions = key.terms.jurisdictions.compactMap { byName[$0] }
        ciphertext = key.paillier.add(given.map(\.ciphertext.value))
    }

    /// Adds the contributions again: the node that made the sum is not trusted.
    package func check(under key: TotalsKey) throws(TotalsRefusal) {
        guard try TotalsSum(contributions, under: key) == self else { throw .wrongSum }
    }

    /// The total, from the right parts of any two holders, and the faults of the other parts.
    package func open(
        with parts: [TotalsPart], under key: TotalsKey
    ) throws(TotalsRefusal) -> (counters: TotalsCounters, holders: [Int], refused: [String]) {
        try check(under: key)
        var (right, refused) = ([PartialDecryption](), [String]())
        for part in parts {
            let name = "the part of holder \(part.decryption.holder)"
            if part.sum != id {
                refused.append("\(name) is of another sum")
            } else if !key.paillier.accepts(part.decryption, of: ciphertext, context: id.bytes) {
                refused.append("\(name) is wrong: its proof fails")
            } else if right.contains(where: { $0.holder == part.decryption.holder }) {
                refused.append("\(name) is given twice")
            } else {
                right.append(part.decryption)
            }
        }
        guard right.count > 1 else { throw .tooFewParts(refused: refused) }
        let plain = key.paillier.combine(right[0], right[1])
        let counters = try TotalsCounters(sum: plain, of: contributions.count)
        return (counters, right.map(\.holder), refused)
    }
}

/// A holder's part of the opening of one sum. It opens no other ciphertext.
package struct TotalsPart: Codable, Sendable {
    package let sum: HexBytes
    let decryption: PartialDecryption
}

/// A holder's secret, with the holder's own copy of the key and its terms.
package struct TotalsHolder: Codable, Sendable {
    package let key: TotalsKey
    package let number: Int
    let share: BigNumber

    package func part(of sum: TotalsSum) throws(TotalsRefusal) -> TotalsPart {
        try sum.check(under: key)
        let (paillier, id) = (key.paillier, sum.id)
        for one in sum.contributions
        where !paillier.accepts(one.ciphertext, context: one.label.bytes) {
            throw .contribution(of: one.label.jurisdiction, .wrongProof)
        }
        guard ThresholdKey.holders.contains(number) else { throw .damagedKey }
        let made = paillier.decrypt(sum.ciphertext, as: number, share: share, context: id.bytes)
        // A damaged share shows here, before the period counts as opened.
        guard paillier.accepts(made, of: sum.ciphertext, context: id.bytes) else {
            throw .damagedKey
        }
        return TotalsPart(sum: id, decryption: made)
    }
}

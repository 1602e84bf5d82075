// Paillier's encryption with the threshold decryption of Damgård and Jurik, for two of three
// holders. Powers are modulo n², and Δ = 3! = 6.
//
//   deal      n = pq of safe primes, m = (p-1)(q-1)/4, d ≡ 0 mod m, d ≡ 1 mod n;
//             holder i gets s_i = d + a·i mod nm; a square v and v_i = v^(Δ s_i) are public
//   encrypt   c = (1 + xn) r^n, with a proof that the sender knows x and r
//   add       the product of ciphertexts
//   part      c_i = c^(2Δ s_i), with a proof that log of c_i² to c⁴ = log of v_i to v
//   open      c_i^(2Δj/(j-i)) / c_j^(2Δi/(j-i)) = 1 + 4Δ² xn
//
// A proof's challenge is a hash of its statement, its commitments and a context.

/// A ciphertext with the proof that its sender knows the plaintext. Without that proof a
/// contributor could send a power of another's ciphertext, and read it in the sum.
package struct ProvenCiphertext: Codable, Equatable, Sendable {
    package var value: BigNumber
    package var challenge: BigNumber
    package var plainResponse: BigNumber
    package var randomResponse: BigNumber
}

/// One holder's decryption of one ciphertext, with the proof that the holder's share made it.
package struct PartialDecryption: Codable, Equatable, Sendable {
    package var holder: Int
    package var value: BigNumber
    package var challenge: BigNumber
    package var response: BigNumber
}

/// The public key.
package struct ThresholdKey: Codable, Equatable, Sendable {
    package let modulus: BigNumber
    /// v, and the v_i by holder.
    let base: BigNumber
    let verifiers: [BigNumber]

    package static let holders = 1...3
    private static let delta = 6
    /// A proof's mask is this much longer than n²: the challenge's 256 bits, and as many to hide.
    private static let maskBitCount = 512

    private var square: BigNumber { modulus * modulus }

    /// Whether the arithmetic is defined: 4Δ² has an inverse, and the modulus is odd.
    var isWellFormed: Bool {
        modulus.remainder(by: 2) != 0 && modulus.remainder(by: 3) != 0
            && verifiers.count == Self.holders.count
    }

    /// A new key and the holders' shares, from two different safe primes of one length.
    package static func deal(
        _ first: BigNumber, _ second: BigNumber
    ) -> (key: ThresholdKey, shares: [BigNumber]) {
        let (modulus, order) = (first * second, (first / 2) * (second / 2))
        let (square, range) = (modulus * modulus, modulus * order)
        let secret = order * order.inverse(modulo: modulus)
        let slope = BigNumber.random(below: range)
        let shares = holders.map { (secret + slope * .small($0)) % range }
        let base = BigNumber.random(below: square).power(2, modulo: square)
        let verifiers = shares.map { base.power($0 * .small(delta), modulo: square) }
        return (ThresholdKey(modulus: modulus, base: base, verifiers: verifiers), shares)
    }

    // MARK: Contributors

    package func encrypt(_ plain: BigNumber, context: [UInt8]) -> ProvenCiphertext {
        func draw() -> BigNumber { .random(below: modulus) }
        let (random, plainMask, randomMask) = (draw(), draw(), draw())
        let value = encrypt(plain, with: random)
        let commitment = encrypt(plainMask, with: randomMask)
        let challenge = challenge("plaintext", context, [value, commitment])
        return ProvenCiphertext(
            value: value, challenge: challenge,
            plainResponse: (plainMask + challenge * plain) % modulus,
            randomResponse: randomMask * random.power(challenge, modulo: modulus) % modulus)
    }

    package func accepts(_ sent: ProvenCiphertext, context: [UInt8]) -> Bool {
        // A response of zero would fit every ciphertext.
        guard sent.value.isUnit(modulo: square), sent.randomResponse.isUnit(modulo: modulus),
            sent.plainResponse < modulus
        else { return false }
        let commitment = divide(
            encrypt(sent.plainResponse, with: sent.randomResponse), by: sent.value, sent.challenge)
        return sent.challenge == challenge("plaintext", context, [sent.value, commitment])
    }

    /// The ciphertext of the plaintexts' sum.
    package func add(_ ciphertexts: [BigNumber]) -> BigNumber {
        let square = square
        return ciphertexts.reduce(1) { $0 * $1 % square }
    }

    // MARK: Holders

    /// - Precondition: `holder` is one of `holders`.
    package func decrypt(
        _ ciphertext: BigNumber, as holder: Int, share: BigNumber, context: [UInt8]
    ) -> PartialDecryption {
        let exponent = share * .small(Self.delta)
        let value = power(ciphertext, exponent * 2)
        let mask = BigNumber.random(bitCount: square.bitCount + Self.maskBitCount)
        let commitments = [power(ciphertext, mask * 4), power(base, mask)]
        let challenge = challenge(
            "part", context, [ciphertext, value, base, verifiers[holder - 1]] + commitments)
        return PartialDecryption(
            holder: holder, value: value, challenge: challenge,
            response: mask + challenge * exponent)
    }

    package func accepts(
        _ part: PartialDecryption, of ciphertext: BigNumber, context: [UInt8]
    ) -> Bool {
        guard Self.holders.contains(part.holder) else { return false }
        let statement = [ciphertext, part.value, base, verifiers[part.holder - 1]]
        guard statement.allSatisfy({ $0.isUnit(modulo: square) }) else { return false }
        let commitments = [
            divide(power(ciphertext, part.response * 4), by: part.value, part.challenge * 2),
            divide(power(base, part.response), by: verifiers[part.holder - 1], part.challenge),
        ]
        return part.challenge == challenge("part", context, statement + commitments)
    }

    /// The plaintext, from the accepted parts of two different holders.
    package func combine(_ one: PartialDecryption, _ other: PartialDecryption) -> BigNumber {
        let (low, high) = one.holder < other.holder ? (one, other) : (other, one)
        let scale = 2 * Self.delta / (high.holder - low.holder)
        let joined = divide(
            power(low.value, .small(scale * high.holder)), by: high.value,
            .small(scale * low.holder))
        let factor = BigNumber.small(4 * Self.delta * Self.delta).inverse(modulo: modulus)
        return joined / modulus * factor % modulus
    }

    // MARK: Arithmetic

    private func encrypt(_ plain: BigNumber, with random: BigNumber) -> BigNumber {
        (plain * modulus + 1) * power(random, modulus) % square
    }

    private func power(_ number: BigNumber, _ exponent: BigNumber) -> BigNumber {
        number.power(exponent, modulo: square)
    }

    /// Divides by a power of a unit.
    private func divide(_ number: BigNumber, by unit: BigNumber, _ exponent: BigNumber) -> BigNumber
    {
        number * power(unit.inverse(modulo: square), exponent) % square
    }

    private func challenge(_ purpose: String, _ context: [UInt8], _ all: [BigNumber]) -> BigNumber {
        let parts = [context, modulus.bytes] + all.map(\.bytes)
        return BigNumber(bytes: HexBytes(digestFor: purpose, parts).bytes)
    }
}

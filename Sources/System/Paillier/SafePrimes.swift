/// Finds primes p = 2q + 1 whose q is prime too.
///
/// OpenSSL's own search divides by a few hundred primes only, and so tests about three times as
/// many candidates as this sieve leaves. The last word on each prime is OpenSSL's.
package struct SafePrimes {
    private let divisors: [Int]

    /// The bound of the divisors, and the numbers that are sieved at a time: a stretch of this
    /// length holds about one q of 1,535 bits.
    private static let span = 1 << 20

    package init() {
        var isComposite = [Bool](repeating: false, count: Self.span)
        var found: [Int] = []
        for number in 2..<Self.span where !isComposite[number] {
            found.append(number)
            Self.strike(&isComposite, from: number * number, by: number)
        }
        divisors = found
    }

    /// A random one, with its two highest bits set.
    package func next(bitCount: Int, onCandidate: () -> Void = {}) -> BigNumber {
        let two: BigNumber = 2
        while true {
            let start = BigNumber.random(bitCount: bitCount - 1, isLarge: true)
            var isOut = [Bool](repeating: false, count: Self.span)
            for divisor in divisors {
                // It divides q at the remainder 0, and 2q + 1 at (divisor - 1) / 2.
                let first = divisor - start.remainder(by: divisor)
                Self.strike(&isOut, from: first % divisor, by: divisor)
                Self.strike(&isOut, from: (first + (divisor - 1) / 2) % divisor, by: divisor)
            }
            for offset in isOut.indices where !isOut[offset] {
                onCandidate()
                let half = start + .small(offset)
                let prime = half * two + 1
                if two.power(prime, modulo: prime) == two, prime.bitCount == bitCount,
                    half.isPrime, prime.isPrime
                {
                    return prime
                }
            }
        }
    }

    private static func strike(_ marks: inout [Bool], from first: Int, by step: Int) {
        var place = first
        while place < span {
            marks[place] = true
            place += step
        }
    }
}

import Primitives

/// The keys of the latest answered requests, by which a duplicate is told from a stray answer.
///
/// Every answer adds a key, and hardly any looks one up. So keys lie in a ring, chained by a hash
/// from newer to older ones, and nothing is ever removed: a chain ends where the ring has been
/// overwritten or the memory has expired.
struct AnsweredKeys: Sendable {
    private struct Line {
        let key: ExchangeKey
        let until: MonotonicInstant
        /// The number of the line before it in its chain.
        let previous: Int
    }

    private let countMax: Int
    /// Line n, counted from 1, is at (n − 1) modulo `countMax`.
    private var lines: [Line] = []
    private var addedCount = 0
    /// The number of each chain's newest line; 0 for none.
    private var heads = [Int](repeating: 0, count: 1 << AnsweredKeys.chainBitCount)

    /// A full ring of the usual size has 32 lines in a chain.
    private static let chainBitCount = 11

    init(countMax: Int) { self.countMax = countMax }

    /// - Parameter until: not before that of an earlier call.
    mutating func add(_ key: ExchangeKey, until: MonotonicInstant) {
        let chain = Self.chain(of: key)
        let line = Line(key: key, until: until, previous: heads[chain])
        if lines.count < countMax {
            lines.append(line)
        } else {
            lines[addedCount % countMax] = line
        }
        addedCount += 1
        heads[chain] = addedCount
    }

    func contains(_ key: ExchangeKey, at now: MonotonicInstant) -> Bool {
        var number = heads[Self.chain(of: key)]
        while number > addedCount - lines.count {
            let line = lines[(number - 1) % countMax]
            guard now < line.until else { return false }
            if line.key == key { return true }
            number = line.previous
        }
        return false
    }

    private static func chain(of key: ExchangeKey) -> Int {
        Int(key.digest >> (64 - chainBitCount))
    }
}

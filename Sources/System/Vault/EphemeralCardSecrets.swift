public import Primitives

/// Card verification codes between a payment's beginning and its final outcome: in memory only,
/// encrypted to a key that ends with this value, for 15 minutes at most.
///
/// There is one owner: the value cannot be copied. A code's ciphertext is wiped when it is removed,
/// replaced or expired; OpenSSL wipes the key at the end of the value, and without it the
/// ciphertexts are useless. A crash loses every code, by design: the payment continues without.
/// `CardKey` lists the limits of wiping.
public struct EphemeralCardSecrets: ~Copyable {
    /// How long a code is kept (the longest a payment waits for the payer's answer).
    public static let lifetime = Duration.seconds(15 * 60)
    /// About 30 MB at the most; 111 payments a second for 15 minutes without one being finished.
    public static let countMax = 100_000
    /// A code has three or four digits.
    private static let codeByteCounts = 3...4
    /// Longer than any id of ours.
    private static let idByteCountMax = 255

    private struct Entry {
        /// Ciphertext and tag. The nonce is the number.
        var sealed: [UInt8]
        let number: UInt64
        let deadline: MonotonicInstant
    }

    private let key: AESKey
    private let countLimit: Int
    private var entries: [String: Entry] = [:]
    /// Numbers and ids in the order of putting, which is that of the deadlines. An entry whose
    /// number is no longer that of its id was removed or replaced.
    private var order: [(number: UInt64, id: String)] = []
    private var orderStart = 0
    private var lastNumber: UInt64 = 0

    /// An empty store with a key of its own from `random`, the operating system's generator.
    public init(random: any RandomSource) {
        self.init(random: random, countLimit: Self.countMax)
    }

    /// The same with a smaller bound, for tests.
    package init(random: any RandomSource, countLimit: Int) {
        var bytes = random.bytes(32)
        key = AESKey(bytes)
        wipe(&bytes)
        self.countLimit = countLimit
    }

    /// The number of codes, including expired ones that were not removed yet.
    public var count: Int { entries.count }

    /// Keeps `code` for the payment `id` until `now` + 15 minutes, and replaces an earlier one.
    ///
    /// - Throws: `tooManyCodes` when the store is full of unexpired codes: the payment continues
    ///   without, and no other code is evicted. `invalidCode` for an impossible length of a code or
    ///   id.
    public mutating func put(
        _ id: String, code: Secret<[UInt8]>, now: MonotonicInstant
    ) throws(VaultError) {
        guard code.reveal({ Self.codeByteCounts.contains($0.count) }),
            id.utf8.count <= Self.idByteCountMax
        else { throw .invalidCode }
        expire(now)
        remove(id)
        guard entries.count < countLimit else { throw .tooManyCodes }
        lastNumber += 1
        let sealed = code.reveal { seal($0, id, lastNumber) }
        entries[id] = Entry(sealed: sealed, number: lastNumber, deadline: now + Self.lifetime)
        order.append((lastNumber, id))
        compact()
    }

    /// The code of the payment `id`, which the store keeps; nil when there is none, or no longer.
    public func peek(_ id: String, now: MonotonicInstant) -> Secret<[UInt8]>? {
        guard let entry = entries[id], now < entry.deadline else { return nil }
        return open(entry, id)
    }

    /// Wipes the codes whose time is over.
    ///
    /// - Returns: how many these were.
    @discardableResult
    public mutating func expire(_ now: MonotonicInstant) -> Int {
        var expiredCount = 0
        while orderStart < order.count {
            let (number, id) = order[orderStart]
            // The entry itself is not held here, or its wiping would reach only a copy.
            if entries[id]?.number == number, let deadline = entries[id]?.deadline {
                guard deadline <= now else { break }
                remove(id)
                expiredCount += 1
            }
            orderStart += 1
        }
        compact()
        return expiredCount
    }

    /// Wipes the code of the payment `id` without opening it.
    public mutating func remove(_ id: String) {
        guard let index = entries.index(forKey: id) else { return }
        wipe(&entries.values[index].sealed)
        entries.remove(at: index)
    }

    /// Drops outdated elements of `order` once they are more than half of it, so that endless use
    /// costs no memory, and on average constant time.
    private mutating func compact() {
        guard order.count > 2 * entries.count + 64 else { return }
        let held = order[orderStart...].filter { entries[$0.id]?.number == $0.number }
        order = held
        orderStart = 0
    }

    /// The nonce counts up under a key that no other process has, so it never comes twice (NIST SP
    /// 800-38D, section 8.2.1). The id is authenticated.
    private func seal(_ code: [UInt8], _ id: String, _ number: UInt64) -> [UInt8] {
        key.seal(code, number: number, beside: Array(id.utf8))
    }

    private func open(_ entry: Entry, _ id: String) -> Secret<[UInt8]> {
        guard let code = key.open(entry.sealed[...], number: entry.number, beside: Array(id.utf8))
        else {
            preconditionFailure("a code that this process encrypted does not open: memory is bad")
        }
        return Secret(code)
    }
}

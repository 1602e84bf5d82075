public import Primitives

/// Finds accounts that belong together, payment by payment and in bounded memory.
///
/// An account is a customer, or a card without one. Two accounts are linked when their common
/// tokens weigh 3: a card or a device weighs 3, an address 2, and paying one merchant within the
/// same two minutes 1. A token with many accounts is a hub, such as a carrier or an office, and
/// weighs nothing. Links are derived when a ring is asked for, and not stored: a hub also undoes
/// the links that it made while it was small.
public struct RingFinder: Sendable {
    private enum Kind: UInt64 {
        case card, device, address, moment

        var weight: Int { self == .moment ? 1 : self == .address ? 2 : 3 }
        /// With more accounts a token is a hub.
        var accountCountMax: Int { self == .card || self == .device ? 32 : 12 }
    }

    /// The tokens of each account, the newest last. A token's lowest two bits are its kind.
    private var tokens: RecentTable
    /// The accounts of each token; none for a hub.
    private var accounts: RecentTable
    /// The same for moments, which are so many that they would evict the rest.
    private var moments: RecentTable

    /// Smaller groups are households.
    public static let ringSizeMin = 6
    private static let linkWeight = 3
    /// Of an account's moments, and of its other tokens.
    private static let tokenCountMax = 12

    /// - Parameter capacity: at least so many of the latest accounts are remembered, and at most
    ///   twice as many; tokens likewise.
    public init(capacity: Int = 8192) {
        tokens = RecentTable(capacity: capacity)
        accounts = RecentTable(capacity: 2 * capacity)
        moments = RecentTable(capacity: capacity)
    }

    public static func account(of seen: Observation) -> UInt64? { seen.customer ?? seen.card }

    public mutating func observe(_ seen: Observation, at now: Timestamp) {
        guard let account = Self.account(of: seen) else { return }
        if let card = seen.card, seen.customer != nil { add(.card, card, to: account) }
        if let device = seen.device { add(.device, device, to: account) }
        if let address = seen.address { add(.address, address, to: account) }
        // A server bills its subscribers in the same order each month: only payers have timing.
        guard let merchant = seen.merchant, seen.device != nil || seen.address != nil else {
            return
        }
        let moment = UInt64(truncatingIfNeeded: now.seconds / 120)
        add(.moment, merchant &* 0xD6E8_FEB8_6659_FD93 &+ moment, to: account)
    }

    /// The accounts that are linked with the observation's, itself included, up to `countMax`.
    public func size(of seen: Observation, countMax: Int = 32) -> Int {
        Self.account(of: seen).map { group(of: $0, countMax: countMax).count } ?? 0
    }

    /// The account, and those that links lead to.
    public func group(of account: UInt64, countMax: Int) -> [UInt64] {
        var (found, known, next) = ([account], Set<UInt64>(), 0)
        while next < found.count, found.count < countMax {
            for other in linked(with: found[next]) where other != account && found.count < countMax
            {
                if known.insert(other).inserted { found.append(other) }
            }
            next += 1
        }
        return found
    }

    /// All groups of at least `ringSizeMin` accounts, the largest first.
    public func rings() -> [[UInt64]] {
        var (rings, known) = ([[UInt64]](), Set<UInt64>())
        for account in tokens.keys.sorted() where !known.contains(account) {
            let group = group(of: account, countMax: .max).filter { known.insert($0).inserted }
            if group.count >= Self.ringSizeMin { rings.append(group.sorted()) }
        }
        return rings.sorted { ($1.count, $0[0]) < ($0.count, $1[0]) }
    }

    private func linked(with account: UInt64) -> [UInt64] {
        // Each other account as often as the weight of the tokens in common.
        var votes: [UInt64] = []
        for token in tokens[account] ?? [] {
            let kind = Self.kind(of: token)
            for other in (kind == .moment ? moments[token] : accounts[token]) ?? []
            where other != account {
                votes += repeatElement(other, count: kind.weight)
            }
        }
        votes.sort()
        return votes.indices.dropFirst(Self.linkWeight - 1).compactMap {
            votes[$0] == votes[$0 - Self.linkWeight + 1] ? votes[$0] : nil
        }
    }

    private static func kind(of token: UInt64) -> Kind { Kind(rawValue: token & 3) ?? .moment }

    private mutating func add(_ kind: Kind, _ digest: UInt64, to account: UInt64) {
        let mixed = digest &* 0x9E37_79B9_7F4A_7C15
        let token = (mixed ^ (mixed >> 32)) << 2 | kind.rawValue
        var isHub = false
        func join(_ members: inout [UInt64], isNew: Bool) {
            if isNew || !members.isEmpty, !members.contains(account) { members.append(account) }
            if members.count > kind.accountCountMax { members = [] }
            isHub = members.isEmpty
        }
        if kind == .moment { moments.change(token, join) } else { accounts.change(token, join) }
        tokens.change(account) { own, _ in
            own.removeAll { $0 == token }
            guard !isHub else { return }
            func isAlike(_ other: UInt64) -> Bool {
                (Self.kind(of: other) == .moment) == (kind == .moment)
            }
            if own.count(where: isAlike) >= Self.tokenCountMax,
                let oldest = own.firstIndex(where: isAlike)
            {
                own.remove(at: oldest)
            }
            own.append(token)
        }
    }
}

/// Lists by key, in two generations: when the young one is full, the old one is dropped.
private struct RecentTable: Sendable {
    let capacity: Int
    private var young: [UInt64: [UInt64]] = [:]
    private var old: [UInt64: [UInt64]] = [:]

    init(capacity: Int) { self.capacity = capacity }

    var keys: [UInt64] { Array(young.keys) + old.keys }

    subscript(key: UInt64) -> [UInt64]? { young[key] ?? old[key] }

    mutating func change(_ key: UInt64, _ body: (inout [UInt64], _ isNew: Bool) -> Void) {
        if let place = young.index(forKey: key) { return body(&young.values[place], false) }
        let kept = old.removeValue(forKey: key)
        if young.count >= capacity { (old, young) = (young, [:]) }
        var list = kept ?? []
        body(&list, kept == nil)
        young[key] = list
    }
}

import Gateway
import Payments
package import Primitives
package import Records
import StateStore

/// Decides about the objects of one pass, in the order of `AgingObject.kinds`. An object that stays
/// marks those that it uses, and so they stay too. A value without I/O.
package struct RetentionJudge: Sendable {
    package enum Verdict: Sendable {
        case keep, erase, remove
        /// Beyond a period, and kept.
        case open, held
    }

    let days: [DataKind: Int]
    let now: Timestamp
    let testLead: Int64
    /// Cards and customers have real stamps in test mode too. Those before these stamps are older
    /// than a payment that has outlived the period by the test clock.
    var testStamps: [DataKind: Timestamp] = [:]
    /// Earlier payments may be gone under a shorter period, and with them a customer's last use.
    package var removedBefore = Timestamp(milliseconds: 0)
    private let held: Set<IdentifierStem>
    private var used: [DataKind: StemFilter]
    /// Payments and payouts with an open break.
    private var broken: StemFilter

    package init(days: [DataKind: Int], held: Set<IdentifierStem>, now: Timestamp, testLead: Int64)
    {
        (self.days, self.held, self.now, self.testLead) = (days, held, now, testLead)
        let empty = StemFilter(salt: now.milliseconds.magnitude)
        (used, broken) = (days.filter { $0.key != .invoices }.mapValues { _ in empty }, empty)
    }

    /// May be repeated with a newer state of the object.
    package mutating func verdict(on object: AgingObject) -> Verdict {
        var ended = DataKind.allCases.filter { hasOutlived(object, $0) }
        for kind in ended {
            guard let stamp = object.stampOfLastUse else { break }
            testStamps[kind] = max(testStamps[kind] ?? stamp, stamp)
        }
        // Only its own period ends a customer that the merchant has not deleted.
        if object.key.kind == .customer, !object.erasedBy.isEmpty, !ended.contains(.customers) {
            ended = []
        }
        var verdict: Verdict =
            ended.contains(.payments)
            ? .remove : object.erasedBy.contains(where: ended.contains) ? .erase : .keep
        if object.key.kind == AggregateKind(.keptDocument) {
            verdict = ended.contains(.invoices) ? .remove : .keep
        } else if verdict == .remove, object.issued != nil, days[.invoices] != nil,
            !ended.contains(.invoices)
        {
            // Its amounts stay for the tax report, and its page in the console leads to its copy.
            verdict = object.erasedBy.isEmpty ? .keep : .erase
            ended.removeAll { $0 == .payments }
        }
        if object.outlastsPeriods { verdict = .keep }
        if let obstacle = obstacle(to: object) {
            (verdict, ended) = (verdict == .keep ? .keep : obstacle, [])
        }
        keep(object, except: ended)
        return verdict
    }

    /// Marks the objects that this one uses.
    mutating func keep(_ object: AgingObject, except ended: [DataKind] = []) {
        for kind in DataKind.allCases where !ended.contains(kind) {
            for stem in object.uses { used[kind]?.insert(stem) }
        }
        if object.isOpen, let parent = object.parent { broken.insert(parent) }
    }

    private func obstacle(to object: AgingObject) -> Verdict? {
        if held.contains(object.owner.merchant.stem)
            || object.anchors.contains(where: held.contains)
            || object.uses.contains(where: held.contains)
        {
            return .held
        }
        return object.isOpen || object.anchors.contains(where: broken.mayContain) ? .open : nil
    }

    /// In real time; nil without a period.
    func cutoff(of kind: DataKind) -> Timestamp? {
        days[kind].map { now.advanced(byMilliseconds: -Int64($0) * CivilDay.milliseconds) }
    }

    /// Those of the periods that the object has outlived, unless a user turns up.
    package func undecided(_ kinds: [DataKind], of object: AgingObject) -> [DataKind] {
        object.key.kind == .payment ? [] : kinds.filter { hasOutlived(object, $0) }
    }

    /// The earliest time at which a later pass with the same periods may do more than keep it.
    package func nextLook(at object: AgingObject) -> Timestamp {
        // A stamp counts by a payment that has outlived the period on the test clock.
        let lead = object.owner.isLive ? 0 : testLead
        func end(of kind: DataKind, from start: Timestamp?) -> Timestamp? {
            guard let start, start != AgeMap.never, let count = days[kind] else { return nil }
            return start.advanced(byMilliseconds: Int64(count) * CivilDay.milliseconds - lead)
        }
        let invoices = end(of: .invoices, from: object.issued)
        if object.key.kind == AggregateKind(.keptDocument) { return invoices ?? AgeMap.never }
        var ends = object.erasedBy.compactMap { end(of: $0, from: object.lastUsed) }
        if object.key.kind != .customer || object.erasedBy.isEmpty,
            let removal = end(of: .payments, from: object.lastUsed)
        {
            // Its erasure does not wait for the period of invoices.
            ends.append(object.erasedBy.isEmpty ? max(removal, invoices ?? removal) : removal)
        }
        if object.stampOfLastUse != nil {
            ends += days.keys.compactMap { end(of: $0, from: object.lastUsed) }.filter { $0 >= now }
        }
        return ends.min() ?? AgeMap.never
    }

    private func hasOutlived(_ object: AgingObject, _ kind: DataKind) -> Bool {
        guard var end = cutoff(of: kind), kind != .customers || end >= removedBefore else {
            return false
        }
        if !object.owner.isLive {
            end =
                object.isStamped
                ? max(end, testStamps[kind] ?? end) : end.advanced(byMilliseconds: testLead)
        }
        if kind == .invoices { return object.issued.map { $0 < end } ?? false }
        // Nothing uses a payment, so the filter's errors do not delay one.
        return object.lastUsed < end
            && (object.key.kind == .payment
                || !object.anchors.contains { used[kind]?.mayContain($0) == true })
    }
}

/// A Bloom filter of ids. An error keeps an object until the next pass, which has another salt.
private struct StemFilter: Sendable {
    let salt: UInt64
    /// Sparse, as most shards need few.
    var words: [UInt32: UInt64] = [:]

    /// A table of 12 MiB, with five bits for each of ten million ids.
    private static let wordCount: UInt64 = 3 << 18

    mutating func insert(_ stem: IdentifierStem) {
        let (word, bits) = place(of: stem)
        words[word, default: 0] |= bits
    }

    func mayContain(_ stem: IdentifierStem) -> Bool {
        let (word, bits) = place(of: stem)
        return words[word, default: 0] & bits == bits
    }

    private func place(of stem: IdentifierStem) -> (word: UInt32, bits: UInt64) {
        var mixer = SeededRandom(
            seed: stem.withBytes { $0.reduce(salt) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 } })
        let word = UInt32(mixer.next() % Self.wordCount)
        return (word, (0..<3).reduce(0) { bits, _ in bits | 1 << (mixer.next() % 64) })
    }
}

package import Primitives

/// A history under its key, as it is sent and stored.
package struct KeyedHistory: Hashable, Sendable {
    package let key: UInt64
    package let history: CardHistory
}

/// A node's copy of the histories of its jurisdiction's cards, with the order of their changes.
package struct CardTable: Sendable {
    private struct Entry {
        var history = CardHistory()
        /// Of its last change.
        var number: UInt64 = 0
        /// Of the last change that this node has to pass on.
        var ownNumber: UInt64 = 0
    }

    /// About 30 MB in a full table.
    package static let usualCountMax = 65_536
    /// Only a change of this age evicts another: full tables would trade old cards for ever.
    private static let freshMilliseconds: Int64 = 60_000

    private var table: SlotTable<UInt64, Entry>
    /// By rising number. A line is outdated once its slot has another number.
    private var changes: [(number: UInt64, place: Int)] = []
    package private(set) var changeCount: UInt64 = 0

    package init(countMax: Int = usualCountMax) {
        table = SlotTable(countMax: countMax, blank: Entry())
    }

    package var count: Int { table.count }
    package subscript(key: UInt64) -> CardHistory? { table[key]?.history }

    mutating func store(_ history: CardHistory, for key: UInt64, passesOn: Bool = true) {
        let place = table.use(key, isProtected: history.isProtected).place
        changeCount += 1
        table.values[place].history = history
        table.values[place].number = changeCount
        if passesOn { table.values[place].ownNumber = changeCount }
        if changes.count >= 2 * table.countMax {
            changes = changes.filter { table.values[$0.place].number == $0.number }
        }
        changes.append((changeCount, place))
    }

    package mutating func erase(_ key: UInt64, by merchant: UInt64, at now: Timestamp) {
        store((self[key] ?? CardHistory()).erased(by: merchant, at: now), for: key)
    }

    /// The origin of a copy, which decides whether this node passes it on.
    package enum Origin: Sendable {
        /// A peer that tells all others itself.
        case peer
        /// A peer of a large cluster, which tells a few.
        case neighbour
        /// A row, whose writer may have died before it had told all.
        case row
    }

    /// Returns whether the copy has brought an erasure.
    @discardableResult
    package mutating func merge(_ copy: KeyedHistory, from origin: Origin, at now: Timestamp)
        -> Bool
    {
        let (key, given) = (copy.key, copy.history)
        let age = now.milliseconds - given.profile.changedAt.milliseconds
        guard age < Profile.lifetimeMilliseconds else { return false }
        guard let own = self[key] else {
            let fits = table.count < table.countMax || age < Self.freshMilliseconds
            if fits || given.isProtected {
                store(given, for: key, passesOn: origin == .row || (origin == .neighbour && fits))
            }
            return given.erasedAt != 0
        }
        let merged = own.merged(with: given)
        // The sender lacks something, as after an eviction.
        let isAhead = merged != given
        if merged != own || isAhead || origin == .row {
            store(merged, for: key, passesOn: isAhead || origin != .peer)
        }
        return merged.erasedAt > own.erasedAt
    }

    /// A peer's progress through the changes.
    package struct Cursor: Hashable, Sendable {
        package fileprivate(set) var position: UInt64 = 0
        /// The position at which the peer last had everything; nil while it needs the whole table.
        fileprivate var completeAt: UInt64?

        package init() {}
    }

    /// The next histories that a peer lacks, and its cursor once it has them.
    package func news(after cursor: Cursor, countMax: Int) -> ([KeyedHistory], Cursor) {
        var (low, high) = (0, changes.count)
        while low < high {
            let middle = (low + high) / 2
            if changes[middle].number <= cursor.position { low = middle + 1 } else { high = middle }
        }
        var (found, next) = ([KeyedHistory](), cursor)
        for (number, place) in changes[low...] where table.values[place].number == number {
            guard found.count < countMax else { return (found, next) }
            next.position = number
            guard cursor.completeAt.map({ table.values[place].ownNumber > $0 }) ?? true,
                let key = table.key(at: place)
            else { continue }
            found.append(KeyedHistory(key: key, history: table.values[place].history))
        }
        (next.position, next.completeAt) = (changeCount, changeCount)
        return (found, next)
    }
}

/// The rows in which one shard stores the histories that its leaders have changed.
package struct CardSlots: Sendable {
    /// The last erasure that each row knows.
    private var table: SlotTable<UInt64, Int64>

    package init(countMax: Int = CardTable.usualCountMax) {
        table = SlotTable(countMax: countMax, blank: 0)
    }

    package mutating func admit(_ stored: KeyedHistory, at slot: Int) {
        let isDouble = table.place(of: stored.key) != nil
        table.admit(
            stored.history.erasedAt, for: stored.key, at: slot,
            isProtected: stored.history.isProtected
        ) { _ in true }
        if isDouble, let place = table.place(of: stored.key) { table.noteChange(at: place) }
    }

    package mutating func noteChange(of key: UInt64, in cards: CardTable) {
        guard let history = cards[key] else { return }
        table.noteChange(at: table.use(key, isProtected: history.isProtected).place)
    }

    /// Whether the card's row is older than its erasure.
    package func missesErasure(of key: UInt64, in cards: CardTable) -> Bool {
        table[key].map { $0 < cards[key]?.erasedAt ?? 0 } ?? false
    }

    package mutating func takeRows(of cards: CardTable, countMax: Int) -> [SlotRow] {
        table.takeChanges(countMax: countMax) { $1 }.map { place in
            guard let key = table.key(at: place), let history = cards[key] else {
                return SlotRow(slot: place, changedAt: Timestamp(milliseconds: 0), bytes: [])
            }
            table.values[place] = history.erasedAt
            return SlotRow(
                slot: place, changedAt: history.profile.changedAt,
                bytes: KeyedHistory(key: key, history: history).encoded)
        }
    }
}

extension KeyedHistory: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.writeFixed(key)
        writer.fields(history)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        key = try reader.readFixed(UInt64.self)
        history = try reader.field()
    }
}

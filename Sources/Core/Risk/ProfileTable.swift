package import Primitives

/// The profiles of a shard's cards, customers, addresses, devices and merchants, separate for each
/// merchant. Those of merchants are protected from the many others.
package struct ProfileTable: Sendable {
    fileprivate struct Key: Hashable, Sendable {
        /// A digest of merchant and mode.
        let owner: UInt64
        let subject: Subject
        let digest: UInt64
    }

    /// The contents of a stored row.
    package struct Stored: Sendable {
        fileprivate let slot: Int
        fileprivate let key: Key
        fileprivate let profile: Profile

        /// Nil for an empty row, and for one that cannot be read: its profile begins anew.
        package init?(slot: Int, _ bytes: [UInt8]) {
            var reader = ByteReader(bytes)
            guard let owner = try? reader.readFixed(UInt64.self),
                let subject = (try? reader.readByte()).flatMap({ Subject(rawValue: $0) }),
                let digest = try? reader.readFixed(UInt64.self),
                let profile = try? reader.field(Profile.self)
            else { return nil }
            self.slot = slot
            self.profile = profile
            key = Key(owner: owner, subject: subject, digest: digest)
        }
    }

    /// About 12 MB in a full table.
    package static let usualCountMax = 32_768

    private var table: SlotTable<Key, Profile>

    package init(countMax: Int = usualCountMax) {
        table = SlotTable(countMax: countMax, blank: Profile())
    }

    package var count: Int { table.count }

    package func profiles(of seen: Observation, at now: Timestamp, _ cards: CardTable) -> Profiles {
        var found = Profiles(of: seen, at: now) { table[Self.key(seen, $0, $1)] }
        if let key = seen.historyKey { found.share(cards[key]) }
        return found
    }

    package mutating func store(_ profiles: Profiles, _ cards: inout CardTable) {
        profiles.forEach { subject, digest, profile in
            let key = Self.key(profiles.observation, subject, digest)
            let (place, isNew) = table.use(key, isProtected: subject == .merchant)
            // Every payment changes its merchant's profile: one row a second is enough, except for
            // a report and the first payment after it.
            let canWait =
                subject == .merchant && !isNew
                && table.values[place].changedAt == profile.changedAt
                && table.values[place].fraudCount == profile.fraudCount
                && profile.frauds?.reportedAtCount != profile.paymentCount - 1
            table.values[place] = profile
            if !canWait { table.noteChange(at: place) }
        }
        if let key = profiles.changedHistoryKey, let history = profiles.history {
            cards.store(history, for: key)
        }
    }

    private static func key(_ seen: Observation, _ subject: Subject, _ digest: UInt64) -> Key {
        Key(owner: seen.merchant ?? 0, subject: subject, digest: digest)
    }

    // MARK: Rows

    /// The rows of the slots that have changed since the last call.
    package mutating func takeRows() -> [SlotRow] { table.takeChanges(Self.row) }

    /// Removes the profiles of a person, and returns the empty rows that replace theirs.
    package mutating func forget(_ seen: Observation) -> [SlotRow] {
        [Subject.card, .customer, .address, .device].compactMap { subject in
            guard let digest = seen[subject],
                let place = table.place(of: Self.key(seen, subject, digest))
            else { return nil }
            table.empty(place)
            return Self.row(table, place)
        }
    }

    package mutating func admit(_ stored: Stored) {
        table.admit(
            stored.profile, for: stored.key, at: stored.slot,
            isProtected: stored.key.subject == .merchant
        ) { $0.changedAt < stored.profile.changedAt }
    }

    private static func row(_ table: SlotTable<Key, Profile>, _ place: Int) -> SlotRow {
        var writer = ByteWriter(capacity: 160)
        if let key = table.key(at: place) {
            writer.writeFixed(key.owner)
            writer.fields(key.subject.rawValue)
            writer.writeFixed(key.digest)
            writer.fields(table.values[place])
        }
        return SlotRow(slot: place, changedAt: table.values[place].changedAt, bytes: writer.bytes)
    }
}

package import Primitives
package import Risk

/// The profiles of a shard's cards, customers, addresses, devices and merchants, at its leader.
///
/// Each has a numbered slot, and each slot is one row: memory and disk hold the same bounded set,
/// so that no payment has to ask the disk whether its card is new. A full table reuses the slot of
/// a profile that was not used again since the hand last passed it.
package struct ProfileTable: Sendable {
    package struct Key: Hashable, Sendable {
        /// A digest of merchant and mode.
        let owner: UInt64
        let subject: Subject
        let digest: UInt64
    }

    /// The contents of a stored row.
    package struct Stored: Sendable {
        let slot: Int
        let key: Key
        let profile: Profile
    }

    private struct Slot {
        var key: Key?
        var profile = Profile()
        var isReused = false
        var isChanged = false
    }

    /// About 12 MB in a full table.
    package static let usualCountMax = 32_768

    private let countMax: Int
    private var slots: [Slot] = []
    private var places: [Key: Int] = [:]
    private var hand = 0
    private var changed: [Int] = []

    package init(countMax: Int = usualCountMax) { self.countMax = countMax }

    package var count: Int { places.count }

    package func profiles(of seen: Observation, at now: Timestamp) -> Profiles {
        Profiles(of: seen, at: now) { subject, digest in
            places[Key(seen, subject, digest)].map { slots[$0].profile }
        }
    }

    package mutating func store(_ profiles: Profiles) {
        profiles.forEach { subject, digest, profile in
            let key = Key(profiles.observation, subject, digest)
            let known = places[key]
            let place = known ?? takeSlot(for: key)
            // Every payment changes its merchant's profile: one row a second is enough.
            let canWait =
                subject == .merchant && known != nil
                && slots[place].profile.changedAt == profile.changedAt
                && slots[place].profile.fraudCount == profile.fraudCount
            slots[place].profile = profile
            slots[place].isReused = known != nil
            guard !canWait, !slots[place].isChanged else { return }
            slots[place].isChanged = true
            changed.append(place)
        }
    }

    private mutating func takeSlot(for key: Key) -> Int {
        var place = slots.count
        if place < countMax {
            slots.append(Slot())
        } else {
            while slots[hand].isReused {
                slots[hand].isReused = false
                hand = (hand + 1) % countMax
            }
            place = hand
            hand = (hand + 1) % countMax
            if let old = slots[place].key { places[old] = nil }
        }
        slots[place].key = key
        places[key] = place
        return place
    }

    // MARK: Rows

    /// The rows of the slots that have changed since the last call.
    package mutating func takeRows() -> [RadarRow] {
        guard !changed.isEmpty else { return [] }
        for place in changed { slots[place].isChanged = false }
        defer { changed.removeAll(keepingCapacity: true) }
        return changed.map(row)
    }

    /// Removes the profiles of a person, and returns the empty rows that replace theirs.
    package mutating func forget(_ seen: Observation) -> [RadarRow] {
        [Subject.card, .customer, .address, .device].compactMap { subject in
            guard let digest = seen[subject],
                let place = places.removeValue(forKey: Key(seen, subject, digest))
            else { return nil }
            slots[place] = Slot(isChanged: slots[place].isChanged)
            return row(place)
        }
    }

    private func row(_ place: Int) -> RadarRow {
        var writer = ByteWriter(capacity: 160)
        if let key = slots[place].key {
            writer.writeFixed(key.owner)
            writer.fields(key.subject.rawValue)
            writer.writeFixed(key.digest)
            writer.fields(slots[place].profile)
        }
        // By the day, so that the store's index of expiry seldom changes.
        let day = slots[place].profile.changedAt.milliseconds / 86_400_000
        return RadarRow(
            kind: .profile, id: String(place), created: day * 86_400_000, bytes: writer.bytes)
    }

    /// Adds a stored profile. The row of an evicted one may have outlived a rejected entry, and is
    /// emptied then.
    package mutating func admit(_ stored: Stored) {
        guard (0..<countMax).contains(stored.slot) else { return }
        while slots.count <= stored.slot { slots.append(Slot()) }
        if let other = places[stored.key] {
            let isNewer = slots[other].profile.changedAt < stored.profile.changedAt
            let stale = isNewer ? other : stored.slot
            slots[stale] = Slot(isChanged: true)
            changed.append(stale)
            guard isNewer else { return }
        }
        slots[stored.slot] = Slot(key: stored.key, profile: stored.profile)
        places[stored.key] = stored.slot
    }
}

extension ProfileTable.Key {
    fileprivate init(_ seen: Observation, _ subject: Subject, _ digest: UInt64) {
        self.init(owner: seen.merchant ?? 0, subject: subject, digest: digest)
    }
}

extension ProfileTable.Stored {
    /// Nil for an empty row, and for one that cannot be read: its profile begins anew.
    package init?(_ row: RadarRow) {
        var reader = ByteReader(row.bytes)
        guard let slot = Int(row.id), let owner = try? reader.readFixed(UInt64.self),
            let subject = (try? reader.readByte()).flatMap({ Subject(rawValue: $0) }),
            let digest = try? reader.readFixed(UInt64.self),
            let profile = try? reader.field(Profile.self)
        else { return nil }
        self.init(
            slot: slot, key: ProfileTable.Key(owner: owner, subject: subject, digest: digest),
            profile: profile)
    }
}

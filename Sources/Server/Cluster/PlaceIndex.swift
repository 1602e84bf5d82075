import Primitives

/// Finds the place of a key by its hash: open addressing with linear probing.
///
/// A dictionary would hold each key a second time, and miss the processor's cache for most
/// look-ups. A slot here has eight bytes.
package struct PlaceIndex: Sendable {
    private struct Slot {
        var hash: UInt32 = 0
        /// Negative in an empty slot.
        var place: Int32 = -1
    }

    /// A power of two, at most half of them taken; none before the first key.
    private var slots: [Slot] = []
    package private(set) var count = 0

    package init() {}

    private var mask: Int { slots.count - 1 }

    /// The place with this hash that `isKey` accepts.
    @inline(__always)
    package func find(_ hash: UInt32, where isKey: (Int) -> Bool) -> Int? {
        guard count > 0 else { return nil }
        var index = Int(hash) & mask
        while slots[index].place >= 0 {
            let place = Int(slots[index].place)
            if slots[index].hash == hash, isKey(place) { return place }
            index = (index + 1) & mask
        }
        return nil
    }

    package mutating func add(_ place: Int, hash: UInt32) {
        count += 1
        if 2 * count > slots.count {
            let old = slots
            slots = Array(repeating: Slot(), count: max(16, 2 * old.count))
            for slot in old where slot.place >= 0 { put(slot) }
        }
        put(Slot(hash: hash, place: Int32(place)))
    }

    private mutating func put(_ slot: Slot) {
        var index = Int(slot.hash) & mask
        while slots[index].place >= 0 { index = (index + 1) & mask }
        slots[index] = slot
    }

    /// Later slots move up, so that no search ends at the gap (Knuth, section 6.4, algorithm R).
    package mutating func remove(_ place: Int, hash: UInt32) {
        var gap = Int(hash) & mask
        while Int(slots[gap].place) != place {
            precondition(slots[gap].place >= 0, "place \(place) is not in the index")
            gap = (gap + 1) & mask
        }
        var index = (gap + 1) & mask
        while slots[index].place >= 0 {
            if (index - Int(slots[index].hash)) & mask >= (index - gap) & mask {
                slots[gap] = slots[index]
                gap = index
            }
            index = (index + 1) & mask
        }
        slots[gap] = Slot()
        count -= 1
    }
}

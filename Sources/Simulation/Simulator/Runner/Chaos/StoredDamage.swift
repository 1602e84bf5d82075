package import Primitives
package import StateStore

/// Flips bits in the files of a node that is down, on simulated disks and real ones.
package enum StoredDamage {
    /// Flips a bit in a merchant's books, which every payment needs. False without any.
    package static func flipBit(in store: StateStore, of group: GroupID) throws -> Bool {
        guard let (applied, row) = StateFaultScenario.books(in: store, [group]) else {
            return false
        }
        var payload = row.payload
        payload[payload.count / 2] ^= 8
        let damaged = AggregateRow(
            key: row.key, owner: row.owner, created: row.created, version: row.version,
            isOpen: row.isOpen, payload: payload)
        try store.write([
            StateBatch(
                group: group, appliedIndex: applied.index, appliedTerm: applied.term,
                rows: [damaged])
        ])
        return true
    }

    /// A byte of an older batch in a segment of a journal; nil without one.
    ///
    /// Spared are batches with a record of the promises of support, as from the loss of the newest
    /// of them no node comes back under its name.
    package static func offset(inSegment bytes: [UInt8], _ random: inout SeededRandom) -> Int? {
        // The newest are not proven to have been there.
        let sound = batches(in: bytes).dropLast(3).filter { batch in
            !batch.dropLast(4).contains { bytes[$0..<($0 + 4)].elementsEqual(promisesGroup) }
        }
        guard let batch = sound.randomElement(using: &random) else { return nil }
        return batch.lowerBound + Int.random(in: 64..<400, using: &random)
    }

    /// The places of batches: blocks that begin with their mark and have rising numbers, up to the
    /// remains of an older segment.
    private static func batches(in bytes: [UInt8]) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var next: UInt64?
        for start in stride(from: 0, to: bytes.count - blockByteCount, by: blockByteCount)
        where bytes[start...].starts(with: Array("SBAT".utf8)) {
            let field = bytes[(start + 8)..<(start + 16)]
            let number = field.reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            guard number == next ?? number else { break }
            next = number + 1
            found.append(start..<start + blockByteCount)
        }
        return found
    }

    private static let blockByteCount = 4096
    /// The number of the group that holds the promises, as a record has it.
    private static let promisesGroup: [UInt8] = [255, 255, 255, 255]
}

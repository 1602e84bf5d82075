import GRDB
import Primitives
import Synchronization

extension StateStore {
    /// Names the kinds for `lacks`; the first call that names any counts.
    ///
    /// - Parameter capacities: in keys, of which each takes two bytes: 1 to 64 MiB.
    public func filterKeys(
        of kinds: Set<AggregateKind>, capacities: ClosedRange<Int> = (1 << 19)...(1 << 25)
    ) {
        filter.withLock {
            guard $0 == nil, !kinds.isEmpty else { return }
            $0 = KeyFilter(kinds: kinds.sorted(), capacities: capacities)
        }
    }

    /// True only when there is no row of the key. In memory: does not block.
    public func lacks(_ key: AggregateKey) -> Bool { filter.withLock { $0?.lacks(key) ?? false } }

    /// Whether `scanKeys` has work. In memory: costs nothing.
    public var hasKeysToScan: Bool {
        filter.withLock { $0?.scan != nil || $0?.dueCapacity != nil }
    }

    /// Reads up to `limit` more keys for the filter.
    public func scanKeys(limit: Int) throws(StateStoreError) {
        let operation: StaticName = "scan keys"
        guard let writer = connection.writer else { throw .readOnly(operation: operation) }
        do {
            // On the write connection each transaction has either ended, or adds its keys later.
            try writer.writeWithoutTransaction { database in
                if let capacity = filter.withLock({ $0?.dueCapacity }) {
                    var bits: KeyFilter.Bits? = KeyFilter.Bits(capacity: capacity)
                    filter.withLock { $0?.begin(bits.take()!) }
                }
                let (kinds, begun) = filter.withLock { ($0?.kinds, $0?.scan) }
                guard let kinds, var scan = begun else { return }
                var hashes: [UInt64] = []
                let hasEnded = try scan.read(
                    kinds, of: table(database, known: layout), limit: limit, into: &hashes)
                filter.withLock {
                    $0?.add(scanned: hashes)
                    $0?.scan = scan
                    if hasEnded { $0?.endScan() }
                }
            }
        } catch {
            throw StateStoreError(error, during: operation)
        }
    }

    /// Inside the transaction that writes the rows.
    func noteKeys(of rows: SortedRows) {
        guard let kinds = filter.withLock({ $0?.kinds }) else { return }
        var hashes: [UInt64] = []
        for (kind, part) in rows.kinds where kinds.contains(kind) {
            part.forEach { hashes.append(KeyFilter.hash($0.key.name)) }
        }
        filter.withLock { $0?.add(hashes) }
    }
}

extension KeyFilter.Scan {
    /// - Returns: whether all keys have been read.
    fileprivate mutating func read(
        _ kinds: [AggregateKind], of table: any RowTable, limit: Int, into hashes: inout [UInt64]
    ) throws -> Bool {
        while hashes.count < limit {
            guard
                let (slot, kind, id) = try last ?? table.slot(after: doneSlot).map({ ($0, 0, nil) })
            else { return true }
            let page = RowPage(
                range: .kind(kinds[kind], after: id, isOpenOnly: false),
                countMax: min(limit - hashes.count, StateStore.pageRowCountMax))
            let rows = try table.read(page, in: slot)
            hashes += rows.map { KeyFilter.hash($0.key.name) }
            if rows.count == page.countMax {
                last = (slot, kind, rows.last?.key.id)
            } else if kind + 1 < kinds.count {
                last = (slot, kind + 1, nil)
            } else {
                (doneSlot, last) = (slot.number, nil)
            }
        }
        return false
    }
}

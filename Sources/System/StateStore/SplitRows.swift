import Primitives

/// The rows from cluster version 25 on: some kinds in bundles, and the others as before.
struct SplitRows: RowTable {
    let items: CompactRows
    let bundles: BundledRows
    /// The bundled ones, in their order.
    let kinds: [AggregateKind]
    /// Whether rows of these may still be items.
    let isMoving: Bool

    private var bundled: any KindTable {
        isMoving ? MovingRows(old: items, new: bundles) : bundles
    }

    private func table(of kind: AggregateKind) -> any KindTable {
        kinds.contains(kind) ? bundled : items
    }

    func load(_ keys: [AggregateKey], _ slots: SlotTable) throws -> [AggregateRow?] {
        let ours = keys.filter { kinds.contains($0.kind) }
        guard !ours.isEmpty else { return try items.load(keys, slots) }
        var found = try bundled.load(ours, slots)[...]
        var others = try items.load(keys.filter { !kinds.contains($0.kind) }, slots)[...]
        return keys.map { kinds.contains($0.kind) ? found.removeFirst() : others.removeFirst() }
    }

    func list(_ query: AggregateQuery, in slot: Slot) throws -> [AggregateRow] {
        try table(of: query.kind).list(query, in: slot)
    }

    func read(_ page: RowPage, in slot: Slot) throws -> [AggregateRow] {
        let last: AggregateKey?
        switch page.range {
        case .kind(let kind, _, _): return try table(of: kind).read(page, in: slot)
        case .all(let key): last = key
        }
        var (rows, rest) = ([AggregateRow](), page)
        var kind = Int(last?.kind.rawValue ?? 0)
        // A bundled kind, or all kinds up to the next of them.
        while kind <= UInt8.max, rest.countMax > 0, rest.byteCountMax > 0 {
            let first = AggregateKind(rawValue: UInt8(kind))
            let (next, after) = (kinds.first { $0 >= first }, last?.kind == first ? last : nil)
            let part: [AggregateRow]
            if next == first {
                rest.range = .kind(first, after: after?.id, isOpenOnly: false)
                part = try bundled.read(rest, in: slot)
                kind += 1
            } else {
                rest.range = .all(after: after)
                part = try items.read(rest, from: first, before: next, in: slot)
                kind = next.map { Int($0.rawValue) } ?? .max
            }
            rows += part
            rest.countMax -= part.count
            rest.byteCountMax -= part.reduce(0) { $0 + $1.payload.count }
        }
        return rows
    }

    // Bundled rows have labels too.
    func slot(after number: Int64) throws -> Slot? { try items.slot(after: number) }
    func lastSlot() throws -> Slot? { try items.lastSlot() }

    func write(_ rows: SortedRows, in slot: Slot) throws -> Int {
        try rows.kinds.reduce(0) { try $0 + table(of: $1.kind).write($1.rows, in: slot) }
    }

    func remove(_ keys: [AggregateKey], in slot: Slot) throws -> Int {
        guard !keys.isEmpty else { return 0 }
        return try bundled.remove(keys.filter { kinds.contains($0.kind) }, in: slot)
            + items.remove(keys.filter { !kinds.contains($0.kind) }, in: slot)
    }

    func remove(_ expired: ExpiredRows, in slot: Slot, limit: Int) throws -> Int {
        try table(of: expired.kind).remove(expired, in: slot, limit: limit)
    }

    /// The labels go last, with the items.
    func removeAll(in slot: Slot, limit: Int) throws -> Int {
        let count = try bundles.removeAll(in: slot, limit: limit)
        return try count + items.removeAll(in: slot, limit: limit - count)
    }

    /// The first slot and bundled kind that still has items.
    func unmoved() throws -> (slot: Slot, range: RowPage.Range)? {
        var last = Int64.min
        while let slot = try slot(after: last) {
            last = slot.number
            for kind in kinds {
                let range = RowPage.Range.kind(kind, after: nil, isOpenOnly: false)
                let first = try items.read(RowPage(range: range, countMax: 1), in: slot)
                if !first.isEmpty { return (slot, range) }
            }
        }
        return nil
    }
}

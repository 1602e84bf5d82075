import Environment
package import Lake
package import Primitives

/// Changes all tables of a lake in one step. Every call blocks.
///
///     data files ─▶ _export/N, if absent ─▶ each table's Delta entry, if absent
///
/// - The second write commits the rows together with the export's position.
/// - A writer completes the Delta entries of step N before it attempts N + 1.
/// - After any error the step may count or not: open a new writer, and go on from its position.
package struct LakeWriter: Sendable {
    package private(set) var state: LakeState
    private let catalog: LakeCatalog
    private var random: SeededRandom
    private var horizon: LakeState?
    private let removeDrafts: @Sendable (_ folder: String) throws -> Void
    private var store: any ExclusiveStore { catalog.store }

    /// Replaced files stay for queries that have begun: at least this long, at most twice that.
    private static let retentionMilliseconds: Int64 = 3_600_000
    /// Earlier states stay for readers that have just listed them.
    private static let keptStateCount = 4

    /// - Parameters:
    ///   - seed: random; the names of files come from it.
    ///   - removeDrafts: removes the unlisted remains of interrupted writes; called every hour.
    package init(
        _ catalog: LakeCatalog, seed: UInt64,
        removeDrafts: @escaping @Sendable (_ folder: String) throws -> Void = { _ in }
    ) throws {
        self.removeDrafts = removeDrafts
        self.catalog = catalog
        random = SeededRandom(seed: seed)
        state = try catalog.latest() ?? LakeState(id: seed)
        horizon = try catalog.horizon(of: state)
        // Some stores of S3's protocol ignore the condition silently.
        let probe = LakeCatalog.folder + "/probe"
        for text in ["first", "\(seed)"] { try store.create(Array(text.utf8), as: probe) }
        guard try store.get(probe) != Array("\(seed)".utf8) else {
            throw RemoteError(description: "the store ignores If-None-Match, which a lake needs")
        }
        try publish(state)
    }

    /// - Parameters:
    ///   - erased: the charges that lose their pseudonym, in all their rows.
    ///   - replacesAll: drops all earlier rows.
    package mutating func commit(
        _ batches: [LakeRows], erased: [(id: String, created: Timestamp)] = [], position: [UInt8],
        replacesAll: Bool = false, now: Timestamp
    ) throws {
        var next = try begin(changesData: true, now: now)
        (next.position, next.time) = (position, now)
        for table in LakeTable.allCases where replacesAll {
            next.replace(state.files(of: table), by: [], in: table)
        }
        let ids = Set(erased.map(\.id))
        for file in next.files(of: .charges)
        where erased.contains(where: { file.times.contains($0.created) }) {
            var rows = try read([file], of: .charges)
            if rows.erasePayers(of: ids) { try write(rows, replacing: [file], in: &next) }
        }
        for var rows in batches where rows.count > 0 {
            rows.erasePayers(of: ids)
            try write(rows, replacing: [], in: &next)
        }
        try finish(next)
    }

    /// Removes old files and joins small ones. Touches the store only when either is due.
    package mutating func tidy(now: Timestamp) throws {
        try removeObsolete(now: now)
        while true {
            let due = LakeTable.allCases.map { ($0, LakeFile.compaction(of: state.files(of: $0))) }
                .filter { !$1.isEmpty }
            if due.isEmpty { return }
            var next = try begin(changesData: false, now: now)
            for (table, files) in due {
                try write(read(files, of: table), replacing: files, in: &next)
            }
            try finish(next)
        }
    }

    private func begin(changesData: Bool, now: Timestamp) throws -> LakeState {
        try checkIsLatest()
        return state.next(changesData: changesData, now: now)
    }

    /// Also notices a destination that was emptied.
    private func checkIsLatest() throws {
        let latest = try catalog.latest() ?? LakeState(id: state.id)
        guard latest.id == state.id, latest.sequence == state.sequence else {
            throw LakeError.conflict
        }
    }

    private func read(_ files: [LakeFile], of table: LakeTable) throws -> LakeRows {
        var rows = LakeRows(table)
        for file in files {
            try rows.append(parquet: store.get("\(table.rawValue)/\(file.name)") ?? [], of: file)
        }
        return rows
    }

    private mutating func write(
        _ rows: LakeRows, replacing old: [LakeFile], in next: inout LakeState
    ) throws {
        guard rows.count <= LakeFile.rowCountMax else {
            throw RemoteError(description: "\(rows.count) rows are too many for one file")
        }
        let bytes = rows.parquet
        let file = LakeFile(rows, bytes: bytes, sequence: next.sequence, nonce: random.next())
        try store.put(bytes, as: "\(rows.table.rawValue)/\(file.name)")
        next.replace(old, by: [file], in: rows.table)
    }

    private mutating func finish(_ next: LakeState) throws {
        let (name, bytes) = (LakeCatalog.name(of: next.sequence), next.bytes)
        try store.create(bytes, as: name)
        // After a long pause the name is free again, as old states are removed. Later ones show it.
        let sequences = try catalog.sequences()
        guard sequences.last == next.sequence, try store.get(name) == bytes else {
            throw LakeError.conflict
        }
        try publish(next)
        state = next
        for old in sequences.dropLast(Self.keptStateCount) {
            try store.remove(LakeCatalog.name(of: old))
        }
    }

    private func publish(_ state: LakeState) throws {
        for table in LakeTable.allCases {
            let log = DeltaLog(of: table, in: state)
            guard let entry = log.entry else { continue }
            try store.create(entry.bytes, as: entry.name)
            guard log.isOwn(entry: try store.get(entry.name) ?? []) else {
                throw LakeError.damaged(
                    "another program wrote \(entry.name): export to an empty destination, "
                        + "and let other programs only read")
            }
            for file in log.checkpoint { try store.put(file.bytes, as: file.name) }
        }
    }

    /// Removes the files that were already obsolete an hour ago.
    private mutating func removeObsolete(now: Timestamp) throws {
        let due = horizon?.written.advanced(byMilliseconds: Self.retentionMilliseconds)
        guard state.sequence > 0, due ?? now <= now else { return }
        try checkIsLatest()
        for table in LakeTable.allCases {
            guard let horizon, horizon.has(table) else { continue }
            let log = DeltaLog(of: table, in: horizon)
            try [table.rawValue, log.folder].forEach(removeDrafts)
            for name in log.obsolete(among: try store.list(log.folder)) {
                try store.remove("\(log.folder)/\(name)")
            }
            for name in horizon.obsolete(among: try store.list(table.rawValue), of: table) {
                try store.remove("\(table.rawValue)/\(name)")
            }
        }
        try removeDrafts(LakeCatalog.folder)
        var next = state
        next.written = now
        try store.put(next.bytes, as: LakeCatalog.horizonName)
        horizon = next
    }
}

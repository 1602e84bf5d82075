import Cluster
import Environment
package import Primitives
package import StateStore

/// The backups and the archived log of one shard. Every call blocks.
///
///     shard-N/backups/ID.EXPIRY                    manifests
///     shard-N/base/ID-TERM-PART.EXPIRY             rows
///     shard-N/log/HISTORY-FIRST-LAST.EXPIRY        entries; those of two leaders may overlap
///     shard-N/heads/HISTORY                        `ArchiveHead`
///     shard-N/successors/HISTORY                   the history of the copy that has taken over
///     shard-N/takeovers/HISTORY                    a copy's `Takeover.Record`
///     shard-N/archived-first/HISTORY               the links that send only what is archived
///
/// A history is one line of a shard's life; a restore begins another. An object's name has its
/// expiry in seconds, never before that of a backup that needs it: removing needs no key and no
/// lock.
package struct ShardArchive: Sendable {
    package let group: GroupID
    private let store: SealedStore
    /// The version that objects are written in.
    private let version: ClusterVersion
    /// Empty for readers that need only the index of a head.
    package var resting = RestingHeads()

    /// The payload of an object: its sync or upload holds up other work for some ten milliseconds.
    package static let partByteCount = 2 << 20

    package init(
        group: GroupID, store: SealedStore, version: ClusterVersion = ClusterFeature.backups.version
    ) {
        self.group = group
        self.store = store
        self.version = version
    }

    private func path(_ name: String) -> String { "shard-\(group.rawValue)/\(name)" }

    private func put(_ bytes: [UInt8], as name: String) throws {
        try store.put(bytes, as: path(name), version: version)
    }

    private func list(_ folder: String) throws -> [(name: String, stem: String, expires: Int64)] {
        try store.list(path(folder)).compactMap { name in
            let parts = name.split(separator: ".")
            guard parts.count == 2, let expires = Int64(parts[1]) else { return nil }
            return (path("\(folder)/\(name)"), String(parts[0]), expires)
        }
    }

    package func removeExpired(at now: Timestamp) throws {
        for folder in ["backups", "base", "log"] {
            for object in try list(folder) where object.expires < now.seconds {
                try store.remove(object.name)
            }
        }
    }

    // MARK: Manifests and heads

    package func write(_ manifest: BackupManifest) throws {
        try put(
            manifest.encoded, as: "backups/\(manifest.record.id).\(manifest.record.expires.seconds)"
        )
    }

    /// The manifests that have not expired, by id; all of them without `id`.
    package func manifests(at now: Timestamp, id: String?) throws -> [String: Result<
        BackupManifest, any Error
    >] {
        try list("backups").filter { $0.expires >= now.seconds && $0.stem == id ?? $0.stem }.reduce(
            into: [:]) { found, object in
                found[object.stem] = Result {
                    try BackupManifest(encoded: store.require(object.name))
                }
            }
    }

    package func hasManifest(_ id: String) throws -> Bool {
        try list("backups").contains { $0.stem == id }
    }

    package func write(_ head: ArchiveHead, of history: String) throws {
        try put(head.encoded, as: "heads/\(history)")
    }

    package func head(of history: String) throws -> ArchiveHead? {
        try store.get(path("heads/\(history)")).map {
            resting.newest(try ArchiveHead(encoded: $0), of: history)
        }
    }

    /// By history, without those of other clusters and those whose keys are destroyed.
    package func heads() throws -> [String: ArchiveHead] {
        var found: [String: ArchiveHead] = [:]
        for history in try store.list(path("heads")) {
            do { found[history] = try head(of: history) } catch let error as ArchiveError
                where error.isForeign
            { continue }
        }
        return found
    }

    /// Whether any cluster has archived this shard here.
    package func hasHeads() throws -> Bool { try !store.list(path("heads")).isEmpty }

    func write(successor: String, of history: String) throws {
        try put(Array(successor.utf8), as: "successors/\(history)")
    }

    package func successor(of history: String) throws -> String? {
        try store.get(path("successors/\(history)")).map { String(decoding: $0, as: UTF8.self) }
    }

    func removeSuccessor(of history: String) throws {
        try store.remove(path("successors/\(history)"))
    }

    func write(_ record: Takeover.Record, by history: String) throws {
        try put(record.encoded, as: "takeovers/\(history)")
    }

    func takeover(by history: String) throws -> Takeover.Record? {
        try store.get(path("takeovers/\(history)")).map { try Takeover.Record(encoded: $0) }
    }

    /// By history, without those of other clusters and those whose keys are destroyed.
    func takeovers() throws -> [(history: String, record: Takeover.Record)] {
        try store.list(path("takeovers")).compactMap { history in
            do { return try takeover(by: history).map { (history, $0) } } catch let error
                as ArchiveError where error.isForeign
            { return nil }
        }
    }

    package func write(linksArchivedFirst links: [String], in history: String) throws {
        var writer = ByteWriter()
        writer.fields(links)
        try put(writer.bytes, as: "archived-first/\(history)")
    }

    /// A declaration whose key is destroyed promises nothing.
    func linksArchivedFirst(in history: String) throws -> [String] {
        do {
            guard let bytes = try store.get(path("archived-first/\(history)")) else { return [] }
            var reader = ByteReader(bytes)
            return try reader.field()
        } catch let error as ArchiveError where error.isForeign { return [] }
    }

    // MARK: Rows

    private func name(ofPart number: Int, _ base: BaseCopy) -> String {
        "base/\(base.name)-\(number).\(base.expires.seconds)"
    }

    package static func part(of rows: [AggregateRow]) -> [UInt8] {
        var writer = ByteWriter(capacity: partByteCount)
        for row in rows { writer.writeRow(row) }
        return writer.takeBytes()
    }

    package func write(part: [UInt8], _ number: Int, of base: BaseCopy) throws {
        try put(part, as: name(ofPart: number, base))
    }

    package func hasAllParts(of base: BaseCopy) throws -> Bool {
        Set(try list("base").map(\.name)).isSuperset(
            of: (0..<base.partCount).map { path(name(ofPart: $0, base)) })
    }

    package func rows(ofPart number: Int, of base: BaseCopy) throws -> [AggregateRow] {
        var reader = ByteReader(try store.require(path(name(ofPart: number, base))))
        var rows: [AggregateRow] = []
        while reader.remainingCount > 0 { rows.append(try reader.readRow(of: group)) }
        return rows
    }

    // MARK: The log

    /// One object of the log.
    package struct Segment: Sendable {
        fileprivate let name: String
        package let indexes: ClosedRange<LogIndex>
    }

    /// - Precondition: the entries are consecutive, and there are some.
    package func write(_ entries: [LogEntry], of history: String, expires: Timestamp) throws {
        var writer = ByteWriter()
        for entry in entries where entry.kind == .command {
            writer.fields(entry.index, entry.term)
            writer.writeFixed(entry.keyID)
            writer.fields(entry.payload)
        }
        try put(
            writer.bytes,
            as: "log/\(history)-\(entries[0].index)-\(entries.last!.index).\(expires.seconds)")
    }

    /// The segments with entries behind an index, in their order.
    package func segments(of history: String, after index: LogIndex) throws -> [Segment] {
        try list("log").compactMap { object in
            let parts = object.stem.split(separator: "-")
            guard parts.count == 3, parts[0] == history, let first = LogIndex(parts[1]),
                let last = LogIndex(parts[2]), first <= last, last > index
            else { return nil }
            return Segment(name: object.name, indexes: first...last)
        }.sorted { $0.indexes.lowerBound < $1.indexes.lowerBound }
    }

    /// The entries of a history that the destination has, by the names of its segments.
    package func coverage(of history: String) throws -> LogCoverage {
        LogCoverage(try segments(of: history, after: 0).map(\.indexes))
    }

    /// Passes the commands behind an index, up to the first hole or until `body` returns false.
    ///
    /// - Returns: the last index before that hole or the log's end; nil when `body` has stopped.
    package func readLog(
        of history: String, after index: LogIndex, _ body: (LogIndex, [UInt8]) throws -> Bool
    ) throws -> LogIndex? {
        var read = index
        for segment in try segments(of: history, after: index)
        where segment.indexes.contains(read + 1) {
            for (index, payload) in try commands(in: segment, after: read) {
                guard try body(index, payload) else { return nil }
            }
            read = segment.indexes.upperBound
        }
        return read
    }

    /// A segment's commands behind an index, in plain text.
    package func commands(in segment: Segment, after index: LogIndex) throws -> [(
        index: LogIndex, payload: [UInt8]
    )] {
        var reader = ByteReader(try store.require(segment.name))
        var sealing = EntrySealing(group, store.sealer, seed: 0)
        var commands: [(index: LogIndex, payload: [UInt8])] = []
        while reader.remainingCount > 0 {
            let entry = LogEntry(
                index: try reader.field(), term: try reader.field(), kind: .command,
                keyID: try reader.readFixed(UInt32.self), payload: try reader.field())
            guard entry.index > index else { continue }
            guard let payload = sealing.open(entry) else {
                throw ArchiveError("\(segment.name) needs a key that the keyring does not have")
            }
            commands.append((entry.index, payload))
        }
        return commands
    }
}

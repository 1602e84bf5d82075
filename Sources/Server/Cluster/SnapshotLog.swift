import Environment
import Primitives
import Raft

/// The entries that a leader compacts while it makes and sends a snapshot, in a file beside it. The
/// receiver needs them afterwards, and hours of them would not fit in memory.
///
/// The file is a sequence of encoded appends, and this value is its index.
struct SnapshotLog: Sendable {
    struct Batch: Sendable {
        let lastIndex: LogIndex
        let offset: Int
        let byteCount: Int
        let checksum: UInt32
    }

    /// The id of the snapshot.
    let id: UInt64
    /// The last entry that was passed to the writing thread.
    private(set) var last: LogPosition
    /// Those that are written.
    var batches: [Batch] = []
    /// The group's members from each of these indexes on, which the instance forgets.
    private var configurations: [(index: LogIndex, members: Configuration)]

    init(id: UInt64, after base: LogPosition, _ configuration: Configuration) {
        self.id = id
        last = base
        configurations = [(base.index, configuration)]
    }

    var byteCount: Int { batches.last.map { $0.offset + $0.byteCount } ?? 0 }

    /// The members at a compacted index.
    func configuration(at index: LogIndex) -> Configuration {
        (configurations.last { $0.index <= index } ?? configurations[0]).members
    }

    /// Takes the next entries, and returns them as appends of the usual size.
    mutating func add(_ entries: [LogEntry], _ options: Options) -> [Message.Append] {
        var (appends, rest) = ([Message.Append](), entries[...])
        for entry in entries where entry.kind == .configuration {
            guard let members = try? Configuration(encoded: entry.payload) else { continue }
            configurations.append((entry.index, members))
        }
        while !rest.isEmpty {
            var byteCount = 0
            let fitting = rest.prefix(options.appendCountMax).prefix {
                byteCount += $0.payload.count
                return byteCount <= options.appendByteCountMax
            }
            let part = Array(rest.prefix(max(1, fitting.count)))
            let end = part[part.count - 1]
            appends.append(Message.Append(previous: last, entries: part, commitIndex: end.index))
            last = LogPosition(index: end.index, term: end.term)
            rest = rest.dropFirst(part.count)
        }
        return appends
    }

    /// The written batches with entries behind an index.
    func batches(after index: LogIndex) -> ArraySlice<Batch> {
        batches.drop { $0.lastIndex <= index }
    }
}

// MARK: - On a worker

extension SnapshotStorage {
    func append(
        _ appends: [Message.Append], to path: String
    ) throws(SnapshotError) -> [SnapshotLog.Batch] {
        let batches = try Self.inFiles { () throws(FileError) -> [SnapshotLog.Batch] in
            let file = try fileSystem.open(path, create: true)
            defer { file.close() }
            var batches: [SnapshotLog.Batch] = []
            for append in appends {
                let (bytes, offset) = (append.encoded, try file.byteCount())
                try file.writeEvenly(bytes, at: offset)
                batches.append(
                    SnapshotLog.Batch(
                        lastIndex: append.commitIndex, offset: offset, byteCount: bytes.count,
                        checksum: CRC32C.checksum(bytes)))
            }
            return batches
        }
        try requireRoom(for: 0, of: batches.last?.offset ?? 0)
        return batches
    }

    /// The entries of these batches behind an index; nil when the file has changed.
    func read(
        _ batches: [SnapshotLog.Batch], after index: LogIndex, from path: String
    ) -> [Message.Append]? {
        var appends: [Message.Append] = []
        for batch in batches {
            guard let bytes = try? read(path, at: batch.offset, count: batch.byteCount),
                CRC32C.checksum(bytes) == batch.checksum,
                let append = try? Message.Append(encoded: bytes)
            else { return nil }
            // A follower ignores an append that begins before its commit index.
            let known = append.entries.prefix { $0.index <= index }
            let previous = known.last.map { LogPosition(index: $0.index, term: $0.term) }
            appends.append(
                Message.Append(
                    previous: previous ?? append.previous,
                    entries: Array(append.entries.dropFirst(known.count)),
                    commitIndex: append.commitIndex))
        }
        return appends
    }
}

public import Environment
import Journal
public import Primitives
public import StateStore
import Synchronization

/// The folder of snapshots: those that are being sent, and the markers of those being received.
public struct SnapshotStorage: Sendable {
    /// One piece is in flight at a time, so this is the yield of a round trip; like an append, it
    /// delays the heartbeats behind it only briefly.
    public static let pieceByteCountDefault = 1 << 20

    public var pieceByteCount = pieceByteCountDefault
    /// The receptions that an earlier process has left unfinished.
    private(set) var resumed: [GroupID: SnapshotReception] = [:]
    let fileSystem: any FileSystem
    let directory: String
    /// The thread of the files. Making one can take minutes, so no request needs it.
    public var worker: any BlockingWorker
    /// The thread of the state's writes.
    let writer: any BlockingWorker
    /// Notified of what a sync of the store covers, before the journal drops it. Loop only.
    let synchronized: (@Sendable ([GroupID: LogIndex]) -> Void)?

    public init(
        fileSystem: any FileSystem, directory: String, worker: any BlockingWorker,
        writer: any BlockingWorker,
        synchronized: (@Sendable ([GroupID: LogIndex]) -> Void)? = nil
    ) {
        self.fileSystem = fileSystem
        self.directory = directory
        self.worker = worker
        self.writer = writer
        self.synchronized = synchronized
    }

    /// Creates the folder, and removes files of earlier processes, except the markers of receptions
    /// that `store` can continue. Blocks: before the node starts.
    public mutating func prepare(resumingIn store: StateStore) throws(FileError) {
        if !fileSystem.exists(directory) {
            try fileSystem.createDirectory(directory)
            // The folder has to exist before the disk is full.
            try fileSystem.synchronizeDirectory(dataDirectory)
        }
        for name in try fileSystem.list(directory) {
            if let reception = SnapshotReception(marker: name, in: store) {
                resumed[reception.generation.group] = reception
            } else {
                try fileSystem.remove(path(name))
            }
        }
    }

    /// The parent folder.
    var dataDirectory: String {
        guard let end = directory.lastIndex(of: "/") else { return "." }
        return end == directory.startIndex ? "/" : String(directory[..<end])
    }

    func path(_ name: String) -> String { directory + "/" + name }

    /// A snapshot made here.
    func madePath(_ group: GroupID, id: UInt64) -> String {
        path("\(group)-\(String(id, radix: 16)).snapshot")
    }

    /// The entries behind it that were compacted.
    func logPath(_ group: GroupID, id: UInt64) -> String {
        madePath(group, id: id) + "-log"
    }
}

/// The progress of a snapshot that is being made, shared with the thread that makes it.
final class SnapshotMaking: Sendable {
    private let state = Mutex((byteCount: 0, isCancelled: false))

    var byteCount: Int { state.withLock { $0.byteCount } }

    func cancel() { state.withLock { $0.isCancelled = true } }

    fileprivate func advance(to byteCount: Int) throws(SnapshotError) {
        let isCancelled = state.withLock {
            $0.byteCount = byteCount
            return $0.isCancelled
        }
        if isCancelled { throw .cancelled }
    }
}

extension FileSystem {
    /// The bytes that a folder's disk lacks for the rest of a shard's copy; 0 when it fits.
    ///
    /// The copy must leave as much free as it is large, up to a gibibyte, since a full disk stops
    /// the payments of all shards.
    package func missingByteCount(at path: String, for rest: Int, of total: Int) -> Int {
        guard let free = freeByteCount(at: path) else { return 0 }
        return max(0, min(rest, .max / 2) + min(total, 1 << 30) - free)
    }
}

// MARK: - On a worker

extension SnapshotStorage {
    /// A snapshot file.
    struct Written: Hashable, Sendable {
        let position: LogPosition
        let byteCount: Int
        let checksum: UInt32
    }

    /// Writes the shard's stored state, as of one moment, to a file; nil without one.
    ///
    /// - Parameter expectedByteCount: it does not begin without room for that.
    func make(
        _ group: GroupID, id: UInt64, from store: StateStore, _ making: SnapshotMaking,
        expectedByteCount: Int = 0
    ) throws(SnapshotError) -> Written? {
        try requireRoom(for: expectedByteCount, of: expectedByteCount)
        let file: any File
        do throws(FileError) {
            file = try fileSystem.open(madePath(group, id: id), create: true)
        } catch {
            throw .file(error)
        }
        defer { file.close() }
        var written: Result<(SnapshotWriter, LogPosition), SnapshotError>?
        do throws(StateStoreError) {
            _ = try store.export(
                group, countMax: SnapshotFormat.blockRowCountMax,
                byteCountMax: min(pieceByteCount, SnapshotFormat.blockPayloadByteCountMax)
            ) { applied, rows in
                let position = LogPosition(index: applied.index, term: applied.term)
                do throws(SnapshotError) {
                    guard case .success((var writer, _))? = written else {
                        let header = SnapshotHeader(group: group, position: position)
                        written = .success((try SnapshotWriter(file, header), position))
                        return true
                    }
                    try requireRoom(for: 0, of: writer.byteCount)
                    try writer.write(rows)
                    try making.advance(to: writer.byteCount)
                    written = .success((writer, position))
                    return true
                } catch {
                    written = .failure(error)
                    return false
                }
            }
        } catch {
            throw .store(error)
        }
        guard let (writer, position) = try written?.get() else { return nil }
        return Written(
            position: position, byteCount: writer.byteCount, checksum: writer.checksum)
    }

    func read(_ path: String, at offset: Int, count: Int) throws(FileError) -> [UInt8] {
        let file = try fileSystem.open(path, create: false)
        defer { file.close() }
        return try file.read(at: offset, count: count)
    }

    func requireRoom(for rest: Int, of total: Int) throws(SnapshotError) {
        let missing = fileSystem.missingByteCount(at: directory, for: rest, of: total)
        if missing > 0 { throw .noRoom(missing: missing) }
    }

    static func inStore<Value>(
        _ body: () throws(StateStoreError) -> Value
    ) throws(SnapshotError) -> Value {
        do throws(StateStoreError) { return try body() } catch { throw .store(error) }
    }

    static func inFiles<Value>(
        _ body: () throws(FileError) -> Value
    ) throws(SnapshotError) -> Value {
        do throws(FileError) { return try body() } catch { throw .file(error) }
    }

    func remove(_ path: String) throws(FileError) {
        guard fileSystem.exists(path) else { return }
        // Only a courtesy to the journal, which a full disk may refuse.
        try? shrink(path)
        try fileSystem.remove(path)
    }

    /// Frees a large file in steps: while a file system frees gigabytes, every sync waits.
    private func shrink(_ path: String) throws(FileError) {
        let file = try fileSystem.open(path, create: false)
        defer { file.close() }
        let step = SnapshotFormat.freedByteCountMax
        for size in stride(from: try file.byteCount() - step, to: 0, by: -step) {
            try file.truncate(to: size)
            try file.synchronize()
        }
    }
}

typealias SnapshotResult<Value> = Result<Value, SnapshotError>

extension Result where Failure == SnapshotError {
    init(_ body: () throws(SnapshotError) -> Success) {
        do throws(SnapshotError) {
            self = .success(try body())
        } catch {
            self = .failure(error)
        }
    }
}

extension SnapshotError {
    /// The room that is lacking, at least; nil for an error of another kind.
    var missingByteCount: Int? {
        switch self {
        case .noRoom(let missing): missing
        case .store(.full): 1
        case .file(let error): error.isNoRoom ? 1 : nil
        case .store, .cancelled: nil
        }
    }
}

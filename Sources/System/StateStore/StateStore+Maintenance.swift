import GRDB
import GRDBSQLite
public import Primitives
import Synchronization

extension StateStore {
    /// Brings everything that was committed into the file itself and syncs it, so that it survives
    /// a loss of power. In memory there is nothing to bring anywhere.
    ///
    /// SQLite syncs the write-ahead log, copies it, syncs the file and empties the log
    /// (`SQLITE_CHECKPOINT_TRUNCATE`). Reads that are under way are waited for, except exports,
    /// which take minutes: beside one only the log is synced, as `synchronous=FULL` does.
    ///
    /// - Returns: how far each shard's journal may be compacted.
    /// - Throws: `io`, `full`, `busy` when a reader did not end; the journal must then be kept.
    public func checkpoint() throws(StateStoreError) -> [GroupID: LogIndex] {
        guard let writer = connection.writer else { throw .readOnly(operation: "checkpoint") }
        let isExporting = exportCount.withLock { $0 > 0 }
        // In memory an export has the only connection.
        if isExporting, writtenPath == nil { throw .busy(operation: "checkpoint") }
        do {
            // On the write connection no commit comes between the look and the checkpoint.
            return try writer.writeWithoutTransaction { database in
                let applied = try RowReader.applied(database)
                if isExporting {
                    guard let writtenPath, try StateFile.synchronizeLog(of: writtenPath) else {
                        throw StateStoreError.busy(operation: "checkpoint")
                    }
                } else if case .pool = connection {
                    try database.checkpoint(.truncate)
                }
                return Dictionary(uniqueKeysWithValues: applied.map { ($0.group, $0.index) })
            }
        } catch {
            throw StateStoreError(error, during: "checkpoint")
        }
    }

    /// 8 MiB, which a disk syncs in some ten milliseconds even if they are scattered.
    private static let loggedPageCountMax: Int32 = 2_048

    /// Copies a long write-ahead log into the file, so that the next commit overwrites it. Each
    /// idempotency key changes a page of its own, and ten seconds of them in one sync of the file
    /// would stall the journal and this thread.
    func copyLogIfLong() throws(StateStoreError) {
        do {
            try connection.writer?.writeWithoutTransaction { database in
                var (count, highest): (Int32, Int32) = (0, 0)
                let handle = database.sqliteConnection
                sqlite3_db_status(handle, SQLITE_DBSTATUS_CACHE_WRITE, &count, &highest, 0)
                guard count >= Self.loggedPageCountMax else { return }
                sqlite3_db_status(handle, SQLITE_DBSTATUS_CACHE_WRITE, &count, &highest, 1)
                try database.checkpoint(.passive)
            }
        } catch {
            switch StateStoreError(error, during: "copy the log") {
            // The commits are in the log, and the next checkpoint retries.
            case .busy, .full: return
            case let failure: throw failure
            }
        }
    }

    /// The bytes of the file's free pages, which new rows fill before the file grows.
    public func freeByteCount() throws(StateStoreError) -> Int {
        try view("count the free pages") { database, counts in
            counts.statements += 2
            let count = try Int.fetchOne(database, sql: "PRAGMA freelist_count") ?? 0
            return try count * (Int.fetchOne(database, sql: "PRAGMA page_size") ?? 0)
        }
    }

    /// Checks every page and index. Takes as long as reading the whole file.
    ///
    /// - Returns: SQLite's findings, at most 100 lines, without the contents of rows; empty when
    ///   sound.
    /// - Throws: `corrupt` when the damage prevents the check.
    public func integrityCheck() throws(StateStoreError) -> [String] {
        try view("check the file") { database, counts in
            counts.statements += 1
            let findings = try String.fetchAll(database, sql: "PRAGMA integrity_check(100)")
            return findings == ["ok"] ? [] : findings
        }
    }
}

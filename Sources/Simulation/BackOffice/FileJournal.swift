public import Clearing
package import GRDB
import Primitives

/// The files that an acquirer or a bank has issued, in its SQLite journal. Every call blocks.
///
/// ```sql
/// files (number, source, day, cut_over, is_published)
/// lines (id, file, reference, text)   -- as they stand in the file, in its order
/// ```
public struct FileJournal: Sendable {
    private let queue: DatabaseQueue

    /// Adds the tables to a journal.
    package init(in queue: DatabaseQueue) throws {
        self.queue = queue
        try queue.write { database in
            try database.execute(
                sql: """
                    CREATE TABLE IF NOT EXISTS files (
                        number INTEGER PRIMARY KEY, source TEXT NOT NULL, day TEXT NOT NULL,
                        cut_over INTEGER, is_published INTEGER NOT NULL
                    ) STRICT;
                    CREATE TABLE IF NOT EXISTS lines (
                        id INTEGER PRIMARY KEY, file INTEGER NOT NULL, reference TEXT NOT NULL,
                        text TEXT NOT NULL
                    ) STRICT;
                    CREATE INDEX IF NOT EXISTS lines_by_file ON lines (file);
                    """)
        }
    }

    /// A journal of files alone; in memory without a path.
    public init(path: String?) throws {
        var configuration = Configuration()
        configuration.busyMode = .timeout(5)
        // The library must not read the machine's clock.
        configuration.transactionClock = .custom { _ in throw ClearingError("no clock") }
        if path != nil { configuration.journalMode = .wal }
        let queue = try DatabaseQueue(path: path ?? ":memory:", configuration: configuration)
        try queue.writeWithoutTransaction { database in
            let tables =
                "SELECT count(*) FROM sqlite_schema WHERE tbl_name NOT IN ('files', 'lines')"
            guard try Int.fetchOne(database, sql: tables) == 0 else {
                throw ClearingError("this is another program's database")
            }
            try database.execute(sql: "PRAGMA synchronous = FULL")
        }
        try self.init(in: queue)
    }

    /// The lines of one transaction: an acquirer's answers wait for the same database.
    private static let portion = 256

    /// Lines count once their file has its row; a crash before leaves some to remove.
    func append(_ files: [ClearingFile]) throws {
        guard let first = files.first?.header.number else { return }
        try queue.write {
            try $0.execute(sql: "DELETE FROM lines WHERE file >= ?", arguments: [first])
        }
        for file in files {
            for start in stride(from: 0, to: file.lines.count, by: Self.portion) {
                let rows: [StatementArguments] = file.lines[start...].prefix(Self.portion).map {
                    [file.header.number, $0.reference, $0.text]
                }
                try queue.write { database in
                    let insert = try database.cachedStatement(
                        sql: "INSERT INTO lines VALUES (NULL, ?, ?, ?)")
                    for row in rows { try insert.execute(arguments: row) }
                }
            }
        }
        try queue.write { database in
            for header in files.map(\.header) {
                try database.execute(
                    sql: "INSERT INTO files VALUES (?, ?, ?, ?, 0)",
                    arguments: [
                        header.number, header.source, "\(header.day)", header.cutOver?.milliseconds,
                    ])
            }
        }
    }

    func set(_ number: Int, isPublished: Bool) throws {
        try queue.write {
            try $0.execute(
                sql: "UPDATE files SET is_published = ? WHERE number = ?",
                arguments: [isPublished, number])
        }
    }

    /// In the order of their numbers.
    public func files(onlyUnpublished: Bool = false) throws -> [ClearingFile] {
        try queue.read { database in
            let sql = "SELECT * FROM files WHERE NOT (is_published AND ?) ORDER BY number"
            return try Row.fetchAll(database, sql: sql, arguments: [onlyUnpublished]).map { row in
                guard let day = CivilDay(row["day"] as String) else {
                    throw ClearingError("a file has no day")
                }
                let header = ClearingHeader(
                    source: row["source"], number: row["number"], day: day,
                    cutOver: (row["cut_over"] as Int64?).map { Timestamp(milliseconds: $0) })
                let texts = try String.fetchAll(
                    database, sql: "SELECT text FROM lines WHERE file = ? ORDER BY id",
                    arguments: [header.number])
                return ClearingFile(header, try texts.map { try ClearingLine(text: $0) })
            }
        }
    }
}

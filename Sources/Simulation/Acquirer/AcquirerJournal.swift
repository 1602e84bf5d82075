public import BackOffice
import GRDB
import Primitives

/// The host's journal: a SQLite file, or a database in memory that lives as long as this object.
/// `AcquirerJournalSchema` describes the tables.
///
/// In a file it is a write-ahead log with `synchronous = FULL`: every commit is synced before its
/// answers leave. An answer that a power loss could remove from the journal would falsify the
/// record for reconciliation. One sync serves all messages that arrived during the one before, so
/// that the cost is shared. Every call blocks.
public final class AcquirerJournal: Sendable {
    private let queue: DatabaseQueue
    public let files: FileJournal

    /// Opens the journal at `path`, which is made when it is not there; nil for one in memory.
    public init(path: String?) throws(AcquirerJournalError) {
        do {
            var configuration = Configuration()
            configuration.label = "Acquirer"
            // No statement uses a transaction's date, and time is passed in: the library must not
            // read the machine's clock for every transaction.
            configuration.transactionClock = .custom { _ in throw NoTransactionDate() }
            // A reader may hold the lock while it opens; there is no other writer.
            configuration.busyMode = .timeout(5)
            if let path {
                configuration.journalMode = .wal
                configuration.prepareDatabase { database in
                    try database.execute(sql: "PRAGMA synchronous = FULL")
                }
                queue = try DatabaseQueue(path: path, configuration: configuration)
            } else {
                queue = try DatabaseQueue(configuration: configuration)
            }
            try queue.writeWithoutTransaction { try AcquirerJournalSchema.prepare($0) }
            files = try FileJournal(in: queue)
        } catch {
            throw AcquirerJournalError(error, during: "open the journal")
        }
    }

    /// Writes all of the batch, or nothing.
    public func append(_ batch: JournalBatch) throws(AcquirerJournalError) {
        do {
            try queue.writeWithoutTransaction { database in
                // GRDB's own transactions compile these two statements each time.
                try database.cachedStatement(sql: "BEGIN IMMEDIATE").execute()
                defer { if database.isInsideTransaction { try? database.rollback() } }
                try AcquirerJournalRows.write(batch.transactions, database)
                try AcquirerJournalRows.write(batch.advices, database)
                try AcquirerJournalRows.write(hostReferences: batch.hostReferences, database)
                try AcquirerJournalRows.write(batch.messages, database)
                try database.cachedStatement(sql: "COMMIT").execute()
            }
        } catch {
            throw AcquirerJournalError(error, during: "commit to the journal")
        }
    }

    /// Everything that the host is rebuilt from.
    public func records() throws(AcquirerJournalError) -> JournalRecords {
        do {
            var records = try queue.read { database in
                JournalRecords(
                    transactions: try AcquirerJournalRows.transactions(database),
                    advices: try AcquirerJournalRows.advices(database))
            }
            records.hostReferences = try queue.read(AcquirerJournalRows.hostReferences)
            records.files = try files.files()
            return records
        } catch {
            throw AcquirerJournalError(error, during: "read the journal")
        }
    }

    /// How many messages are logged.
    package func messageCount() throws(AcquirerJournalError) -> Int {
        do {
            return try queue.read { try Int.fetchOne($0, sql: "SELECT count(*) FROM messages")! }
        } catch {
            throw AcquirerJournalError(error, during: "read the journal")
        }
    }

    /// The merchant number (DE 42) under each reference, as a host's portal shows it.
    package func merchantNumbers() throws(AcquirerJournalError) -> [String: String] {
        let sql = """
            SELECT rrn, merchant FROM messages JOIN particulars USING (sequence) WHERE rrn NOTNULL
            """
        do {
            let pairs: [(String, String)] = try queue.read {
                try Row.fetchAll($0, sql: sql).map { ($0[0], $0[1]) }
            }
            return Dictionary(pairs) { first, _ in first }
        } catch {
            throw AcquirerJournalError(error, during: "read the journal")
        }
    }

    /// Closes the file. The journal must not be used afterwards.
    public func close() throws(AcquirerJournalError) {
        do {
            try queue.close()
        } catch {
            throw AcquirerJournalError(error, during: "close the journal")
        }
    }
}

/// The answer to the library's request for the date of a transaction.
private struct NoTransactionDate: Error {}

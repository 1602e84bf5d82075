import GRDB
import GRDBSQLite
import Primitives

/// Writes rows by a prepared statement: each value in the order of its parameter, then `finishRow`.
///
/// Values go to SQLite directly, as GRDB's boxes for them cost more than the write itself.
struct RowWriter: ~Copyable {
    /// Holds the statement while its handle is in use.
    private let statement: Statement
    private let handle: OpaquePointer
    private var parameter: Int32 = 0
    /// The first failure to bind a value of the row.
    private var code = SQLITE_OK

    init(_ database: Database, _ sql: String) throws {
        statement = try database.cachedStatement(sql: sql)
        handle = statement.sqliteStatement
    }

    mutating func add(_ number: Int64?) {
        parameter += 1
        guard let number else { return note(sqlite3_bind_null(handle, parameter)) }
        note(sqlite3_bind_int64(handle, parameter, number))
    }

    mutating func add(_ text: String?) {
        parameter += 1
        guard let text else { return note(sqlite3_bind_null(handle, parameter)) }
        // Makes SQLite copy the bytes, which are valid during the call only.
        let transient = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        let (handle, parameter, count) = (handle, parameter, Int32(clamping: text.utf8.count))
        note(text.withCString { sqlite3_bind_text(handle, parameter, $0, count, transient) })
    }

    mutating func finishRow() throws {
        precondition(parameter == sqlite3_bind_parameter_count(handle), "a value for each column")
        let result = code == SQLITE_OK ? sqlite3_step(handle) : code
        sqlite3_reset(handle)
        (parameter, code) = (0, SQLITE_OK)
        guard result == SQLITE_DONE else {
            throw DatabaseError(resultCode: ResultCode(rawValue: result))
        }
    }

    private mutating func note(_ result: Int32) {
        if code == SQLITE_OK { code = result }
    }
}

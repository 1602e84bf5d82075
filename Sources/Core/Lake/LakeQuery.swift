public import Primitives
public import WebWire

/// One `SELECT` with the parameters `$1`, `$2`… It sees two views of each table: `raw.charges` has
/// the signed rows, and `charges` each object as it is now.
public struct LakeQuery: Hashable, Sendable {
    public let sql: String
    public let parameters: [LakeValue]
    public let tables: [LakeTable]
    /// Files that end before it are left out.
    public let since: Timestamp?
    /// The absolute path of the provider's journal as CSV, which is the view `postings`.
    public var journal: String?

    public init(
        _ sql: String, parameters: [LakeValue] = [], tables: [LakeTable] = LakeTable.allCases,
        since: Timestamp? = nil
    ) {
        self.sql = sql
        self.parameters = parameters
        self.tables = LakeTable.allCases.filter(tables.contains)
        self.since = since
    }

    /// An operator's text. It is a value to the engine's shell, and `query` takes one `SELECT`.
    public init(typed text: String, tables: [LakeTable] = LakeTable.allCases) {
        self.init("SELECT * FROM query(\(Self.literal(.text(text))))", tables: tables)
    }

    public func files(of table: LakeTable, in state: LakeState) -> [LakeFile] {
        state.files(of: table).filter { file in since.map { file.times.upperBound >= $0 } ?? true }
    }

    /// The input of DuckDB's shell, which then prints a JSON object for each row.
    public func script(over state: LakeState, in folder: String, megabytes: Int, threadCount: Int)
        -> String
    {
        let settings = [
            "autoinstall_known_extensions = false", "autoload_known_extensions = false",
            "allow_persistent_secrets = false", "temp_directory = ''",
            "enable_external_file_cache = false", "memory_limit = '\(megabytes)MiB'",
            "threads = \(threadCount)", "TimeZone = 'UTC'",
            "allowed_directories = [\(Self.literal(.text(folder + "/")))]",
            "enable_external_access = false", "lock_configuration = true",
        ]
        let values = parameters.map(Self.literal).joined(separator: ", ")
        var statements = settings.map { "SET " + $0 } + ["CREATE SCHEMA raw"]
        if let path = journal.map({ Self.literal(.text($0)) }) {
            statements = ["SET allowed_paths = [\(path)]"] + statements + [Self.postings(in: path)]
        }
        statements += tables.flatMap { views(of: $0, in: state, folder: folder) }
        statements += [
            "PREPARE answer AS SELECT to_json(sunny_row) FROM (\n\(sql)\n) AS sunny_row",
            "EXECUTE answer" + (parameters.isEmpty ? "" : "(\(values))"),
        ]
        return statements.map { $0 + ";\n" }.joined()
    }

    /// Amounts are exact, where the engine would take them for floating point.
    private static func postings(in path: String) -> String {
        """
        CREATE VIEW postings AS SELECT *, coalesce(debit, -credit) AS amount
        FROM read_csv(\(path), header = true, delim = ',', quote = '"', escape = '"',
            hive_partitioning = false, auto_type_candidates = ['VARCHAR'],
            types = {entry: 'BIGINT', date: 'DATE',
                debit: 'DECIMAL(18,3)', credit: 'DECIMAL(18,3)'})
        """
    }

    private func views(of table: LakeTable, in state: LakeState, folder: String) -> [String] {
        let name = table.rawValue
        let paths = files(of: table, in: state).map {
            Self.literal(.text("\(folder)/\(name)/\($0.name)"))
        }
        let nulls = table.columns.map {
            "NULL::\($0.kind == .time ? "timestamptz" : $0.kind.rawValue) AS \"\($0.name)\""
        }
        let rows =
            paths.isEmpty
            ? "SELECT \(nulls.joined(separator: ", ")) WHERE false"
            : "FROM read_parquet([\(paths.joined(separator: ", "))], hive_partitioning = false)"
        return [
            "CREATE VIEW raw.\(name) AS \(rows)",
            """
            CREATE VIEW \(name) AS SELECT * EXCLUDE (sign) FROM raw.\(name) AS this
            ANTI JOIN (SELECT id, version FROM raw.\(name) WHERE sign = -1) AS later
            ON later.id = this.id AND later.version > this.version WHERE sign = 1
            """,
        ]
    }

    /// A constant. A text that would need any escape is written in Base64 instead.
    private static func literal(_ value: LakeValue) -> String {
        switch value {
        case .null: "NULL"
        case .flag(let flag): "\(flag)"
        case .number(let number): "'\(number)'::BIGINT"
        case .time(let time): "epoch_ms('\(time.milliseconds)'::BIGINT)::TIMESTAMPTZ"
        case .text(let text):
            text.utf8.allSatisfy { (0x2B...0x7A).contains($0) && $0 != 0x5C }
                ? "'\(text)'" : "decode(from_base64('\(Base64.encoded(Array(text.utf8)))'))"
        }
    }
}

public struct LakeAnswer: Hashable, Sendable {
    /// None without rows.
    public private(set) var columns: [String] = []
    public private(set) var rows: [[JSONValue]] = []
    /// The time of the last export.
    public let exported: Timestamp

    /// The bound of the engine's output, which its caller holds in memory.
    public static let byteCountMax = 8 << 20

    public init(columns: [String], rows: [[JSONValue]], exported: Timestamp) {
        self.columns = columns
        self.rows = rows
        self.exported = exported
    }

    /// Reads the output of `LakeQuery.script`.
    public init?(output: [UInt8], exported: Timestamp) {
        self.exported = exported
        for line in output.split(separator: 0x0A) {
            let row = JSONValue(parsing: Array(line)) ?? JSONValue(parsing: Self.finite(line))
            guard case .object(let members) = row else { return nil }
            if rows.isEmpty { columns = members.map(\.name) }
            guard members.count == columns.count else { return nil }
            rows.append(members.map(\.value))
        }
    }

    /// Replaces the numbers that JSON lacks by null.
    private static func finite(_ line: ArraySlice<UInt8>) -> [UInt8] {
        let words = ["NaN", "Infinity", "-Infinity"]
        var (rest, bytes, isQuoted) = (line, [UInt8](), false)
        while let byte = rest.first {
            let word = isQuoted ? nil : words.first { rest.starts(with: $0.utf8) }
            let count = word?.count ?? (byte == 0x5C ? 2 : 1)
            if byte == 0x22 { isQuoted.toggle() }
            bytes += word == nil ? rest.prefix(count) : ArraySlice("null".utf8)
            rest = rest.dropFirst(count)
        }
        return bytes
    }
}

public enum QueryFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case noEngine, noLake, busy, timeout, outOfMemory, tooLarge
    /// The texts of these two are for operators only: they may name files.
    case rejected(String), unavailable(String)

    public var code: String {
        switch self {
        case .noEngine: "no_engine"
        case .noLake: "no_lake"
        case .busy: "busy"
        case .timeout: "timeout"
        case .outOfMemory: "out_of_memory"
        case .tooLarge: "too_large"
        case .rejected: "rejected"
        case .unavailable: "unavailable"
        }
    }

    public var description: String {
        switch self {
        case .noEngine: "DuckDB is not installed"
        case .noLake: "nothing has been exported to the lake yet"
        case .busy: "too many queries are waiting"
        case .timeout: "the query exceeded its time limit"
        case .outOfMemory: "the query exceeded its memory limit"
        case .tooLarge: "the result is larger than \(LakeAnswer.byteCountMax >> 20) MiB"
        case .rejected(let text), .unavailable(let text): text
        }
    }
}

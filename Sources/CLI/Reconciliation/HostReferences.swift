import GRDB

/// Gives the rows of a spool our references where a host has named them by its own.
struct HostReferences {
    private let database: Database

    init(_ database: Database) throws {
        self.database = database
        try database.execute(
            sql: "CREATE TABLE aliases (source TEXT, place INTEGER, rrn TEXT, host TEXT)")
    }

    /// Copies those of the attached journal.
    func copy(of name: String, place: Int) throws {
        guard try database.tableExists("host_references", in: "journal") else { return }
        try database.execute(
            sql:
                "INSERT INTO aliases SELECT ?, ?, rrn, host_reference FROM journal.host_references",
            arguments: [name, place])
    }

    /// Once both sides are complete. A request that carried no reference is found by its terminal
    /// and STAN; where those have returned, by the host's reference or else in order.
    func replace(at acquirers: [String]) throws {
        try database.execute(
            sql: """
                CREATE INDEX aliases_by_rrn ON aliases (place, rrn);
                CREATE INDEX aliases_by_host ON aliases (source, host);
                CREATE TABLE unnamed AS
                    SELECT min(theirs.rowid) AS first, place, rrn, terminal, stan
                    FROM theirs JOIN aliases USING (place, rrn) WHERE rrn = host GROUP BY place, rrn
                    UNION ALL SELECT rowid, place, rrn, terminal, stan FROM theirs WHERE rrn = '';
                CREATE TABLE named (
                    first INTEGER PRIMARY KEY, place INTEGER, rrn TEXT, own TEXT,
                    UNIQUE (place, own));
                """)
        if try Bool.fetchOne(database, sql: "SELECT EXISTS (SELECT 1 FROM unnamed)") == true {
            try findByName(at: acquirers)
        }
        try database.execute(
            sql: """
                UPDATE issued SET reference = aliases.rrn FROM aliases
                WHERE aliases.source = issued.source AND aliases.host = issued.reference
                """)
    }

    private func findByName(at acquirers: [String]) throws {
        try database.execute(sql: "CREATE INDEX attempts_by_name ON attempts (terminal, stan)")
        try Row.fetchCursor(database, sql: "SELECT * FROM unnamed ORDER BY first").forEach { row in
            try database.cachedStatement(
                sql: """
                    INSERT INTO named SELECT ?1, ?2, ?3, reference FROM attempts
                    WHERE link = ?4 AND terminal = ?5 AND stan = ?6 AND coalesce(host, ?3) = ?3
                        AND NOT EXISTS (SELECT 1 FROM named WHERE place = ?2 AND own = reference)
                    ORDER BY host IS NULL, reference LIMIT 1
                    """
            ).execute(arguments: [
                row["first"] as Int64, row["place"] as Int, row["rrn"] as String,
                acquirers[row["place"]], row["terminal"] as String, Int(row["stan"] as String),
            ])
        }
        try database.execute(
            sql: """
                UPDATE theirs SET rrn = own FROM named
                WHERE named.rrn != '' AND named.place = theirs.place AND named.rrn = theirs.rrn;
                UPDATE theirs SET rrn = own FROM named
                WHERE named.rrn = '' AND first = theirs.rowid;
                UPDATE aliases SET rrn = own FROM named
                WHERE named.place = aliases.place AND named.rrn = aliases.host;
                """)
    }
}

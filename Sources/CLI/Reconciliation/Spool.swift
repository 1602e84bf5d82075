import Acquirer
package import Admin
import Clearing
import Foundation
import GRDB
import Primitives

/// All sides of a reconciliation in a temporary SQLite file, which sorts them by reference: memory
/// is that of one range of references, however many payments there are.
///
/// Fill it in this order: ours before, banks, acquirers, ours after.
package final class Spool {
    private let database: Database
    /// By source, the last file that the gateway had read at the start.
    private let readThrough: [String: Int]
    private let period: Range<Int64>?
    package let books: BookSpool
    private let hostReferences: HostReferences
    private var acquirers: [String] = []
    private var banks: [String] = []
    private var units = AcquirerUnits()
    /// By adjustment, the differences that it explains.
    private var subjects: [String: [String]] = [:]
    private var report = ReconciliationReport(
        paymentCount: 0, attemptCount: 0, transactionCount: 0, breaks: [], inFlight: [], totals: [])
    /// The journals that a payment's link has named.
    private var usedJournals: Set<String> = []

    /// As of a moment after the last reading of our side.
    package var removed: RemovedPage?

    private static let rangeCount = 2000

    /// - Parameter period: compares only the payments of this time, in milliseconds since 1970.
    package static func run<Value>(
        readThrough: [String: Int], period: Range<Int64>? = nil, _ body: (Spool) throws -> Value
    ) throws -> Value {
        // SQLite removes a database without a name, after a kill too.
        try DatabaseQueue(path: "").inDatabase { database in
            try database.execute(
                sql: """
                    PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -32768;
                    PRAGMA busy_timeout = 5000;
                    CREATE TABLE before (id TEXT, version INTEGER);
                    CREATE TABLE attempts (
                        reference TEXT, number INTEGER, moved INTEGER, json BLOB, exponent INTEGER,
                        link TEXT, terminal TEXT, stan INTEGER, host TEXT, created INTEGER);
                    CREATE TABLE payouts (source TEXT, reference TEXT, moved INTEGER, json BLOB);
                    CREATE TABLE issued (source TEXT, reference TEXT, file INTEGER, text TEXT);
                    CREATE TABLE sums (
                        source TEXT, file TEXT, currency TEXT, sent INTEGER, received INTEGER,
                        shown INTEGER);
                    """)
            return try body(try Spool(database, readThrough, period))
        }
    }

    private init(_ database: Database, _ readThrough: [String: Int], _ period: Range<Int64>?) throws
    {
        self.period = period
        self.database = database
        books = try BookSpool(database)
        hostReferences = try HostReferences(database)
        self.readThrough = readThrough
    }

    private func run(_ sql: String, _ arguments: StatementArguments = []) throws {
        try database.cachedStatement(sql: sql).execute(arguments: arguments)
    }

    private func rows(_ sql: String, _ arguments: StatementArguments = []) throws -> RowCursor {
        try Row.fetchCursor(database.cachedStatement(sql: sql), arguments: arguments)
    }

    /// Runs many insertions as one transaction.
    package func together(_ body: () throws -> Void) throws {
        try database.inTransaction {
            try body()
            return .commit
        }
    }

    package func noteBefore(_ id: String, version: UInt64) throws {
        try run("INSERT INTO before VALUES (?, ?)", [id, Int64(clamping: version)])
    }

    /// Copies a journal, as of one moment.
    package func copyJournal(of name: String, at path: String, isBank: Bool) throws {
        let encoded = path.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? path
        try run("ATTACH ? AS journal", ["file:\(encoded)?mode=ro"])
        try together {
            if !isBank {
                try database.execute(
                    sql: """
                        CREATE TABLE IF NOT EXISTS theirs AS
                            SELECT 0 AS place, * FROM journal.transactions LIMIT 0;
                        INSERT INTO theirs SELECT ?, * FROM journal.transactions;
                        """, arguments: [acquirers.count])
                try hostReferences.copy(of: name, place: acquirers.count)
            }
            // The journal of an older release has no files.
            guard try isBank || database.tableExists("lines", in: "journal") else { return }
            try run(
                """
                INSERT INTO issued SELECT ?, reference, file, text FROM journal.lines
                WHERE file IN (SELECT number FROM journal.files) ORDER BY file, id
                """, [name])
        }
        try run("DETACH journal")
        if isBank { banks.append(name) } else { acquirers.append(name) }
    }

    private static let indexOfBefore =
        "CREATE INDEX IF NOT EXISTS before_by_id ON before (id, version)"
    static let moved = "NOT EXISTS (SELECT 1 FROM before WHERE id = ? AND version = ?)"

    package func add(_ payment: PaymentRecord, json: [UInt8]) throws {
        if report.paymentCount == 0 { try run(Self.indexOfBefore) }
        units.noteLinks(of: payment)
        if isInPeriod(payment.created) {
            report.paymentCount += 1
            report.noteLoss(of: payment)
            for (code, sum) in payment.converted ?? [:] { report.add(sum, code, to: \.converted) }
        }
        for attempt in payment.attempts {
            guard attempt.paidTo == nil else {
                try books.add(attempt, of: payment, json: json)
                continue
            }
            guard acquirers.contains(attempt.trace.link) else {
                if isInPeriod(payment.created) {
                    report.tally(payment.only(attempt: attempt.number))
                }
                continue
            }
            usedJournals.insert(attempt.trace.link)
            try run(
                "INSERT INTO attempts VALUES (?, ?, \(Self.moved), ?, ?, ?, ?, ?, ?, ?)",
                [
                    attempt.trace.reference, attempt.number, payment.id,
                    Int64(clamping: payment.version), Data(json), attempt.exponent,
                    attempt.trace.link, attempt.trace.terminal, attempt.trace.stan,
                    attempt.trace.hostReference, payment.created,
                ])
        }
    }

    /// A host whose journal is needed: it has no folder for the files that its money awaits, or a
    /// journal was given under a name that no link has.
    package var missingJournal: String? {
        let isMisnamed = acquirers.contains { !usedJournals.contains($0) && readThrough[$0] == nil }
        return report.fileSources.filter {
            !$0.isBank && (isMisnamed || readThrough[$0.name] == nil && $0.awaited > 0)
        }.map(\.name).min()
    }

    package func add(_ payout: PayoutRecord, json: [UInt8]) throws {
        guard banks.contains(payout.bank) else { return report.tally(payout) }
        try run(Self.indexOfBefore)
        try run(
            "INSERT INTO payouts VALUES (?, ?, \(Self.moved), ?)",
            [payout.bank, payout.id, payout.id, Int64(clamping: payout.version), Data(json)])
    }

    package func add(_ adjustment: AdjustmentRecord) {
        // A booking that was taken back explains nothing, and neither does its opposite.
        if let id = adjustment.undone {
            subjects[id] = []
        } else if subjects[adjustment.id] == nil {
            subjects[adjustment.id] = adjustment.subjects
        }
        report.add(adjustment.amount, adjustment.currency, to: \.adjusted)
        report.add(adjustment.writtenOff, adjustment.currency, to: \.writtenOff)
    }

    private func isInPeriod(_ time: Int64?) -> Bool {
        time.flatMap { period?.contains($0) } ?? true
    }

    /// Keeps the payments of a period with all their rows, and its rows that have no payment.
    private func keep(_ period: Range<Int64>) throws {
        let bounds: StatementArguments = [period.lowerBound, period.upperBound]
        let outside = "FROM attempts WHERE created < ?1 OR created >= ?2"
        if !acquirers.isEmpty {
            try run(
                """
                DELETE FROM theirs WHERE rrn IN (SELECT reference \(outside))
                OR (created_at < ?1 OR created_at >= ?2)
                AND rrn NOT IN (SELECT reference FROM attempts)
                """, bounds)
        }
        try run("DELETE \(outside)", bounds)
        try books.keep(period)
    }

    package func compare() throws -> ReconciliationReport {
        report.explained = Set(subjects.values.joined())
        if !acquirers.isEmpty { try together { try hostReferences.replace(at: acquirers) } }
        try database.execute(
            sql: """
                CREATE TABLE IF NOT EXISTS theirs (rrn TEXT);
                CREATE INDEX attempts_by_reference ON attempts (reference);
                CREATE INDEX theirs_by_reference ON theirs (rrn);
                CREATE INDEX issued_by_reference ON issued (source, reference);
                """)
        try removed.map(RemovedRows.init)?.leaveOut(of: database, acquirers: acquirers, &report)
        if let period { try keep(period) }
        let next = """
            SELECT reference FROM attempts WHERE reference >= ?1
            UNION SELECT rrn FROM theirs WHERE rrn >= ?1
            ORDER BY 1 LIMIT 1 OFFSET \(Self.rangeCount)
            """
        var start = ""
        while let end = try String.fetchOne(database, sql: next, arguments: [start]) {
            try compare(from: start, to: end)
            start = end
        }
        try compare(from: start, to: "\u{10FFFF}")
        try books.compare(into: &report)
        books.explainPayouts(units, in: &report.reasons)
        (report.isOfPeriod, report.comparesBank) = (period != nil, period == nil && !banks.isEmpty)
        if period == nil {
            for bank in banks { try comparePayouts(of: bank) }
            try together { try compareTransfers() }
        } else {
            // Files and payouts cut across periods, so their sums cannot be compared.
            report.flows = []
        }
        // The nodes' own breaks count whatever was decided before.
        report.explained = []
        return report
    }

    private func compare(from start: String, to end: String) throws {
        var comparison = Reconciliation(journals: acquirers)
        (comparison.units, comparison.explained) = (units, report.explained)
        try rows(
            "SELECT * FROM theirs WHERE rrn >= ? AND rrn < ? ORDER BY rrn, rowid", [start, end]
        ).forEach { row in
            guard let transaction = AcquirerJournalRows.transaction(row) else {
                throw AcquirerJournalError.corrupt(table: "transactions", id: row["id"] ?? 0)
            }
            comparison.add(transaction, toJournal: row["place"])
        }
        try rows("SELECT * FROM attempts WHERE reference >= ? AND reference < ?", [start, end])
            .forEach { row in
                let payment = JSON.decode(PaymentRecord.self, Array(row["json"] as Data))!.only(
                    attempt: row["number"])
                comparison.check(payment, hasMoved: row["moved"])
                let trace = payment.attempts[0].trace
                guard readThrough[trace.link] != nil else { return }
                compare(
                    payment, hasMoved: row["moved"], try issued(by: trace.link, trace.reference))
            }
        report.add(comparison.finish())
    }

    private func compare(_ payment: PaymentRecord, hasMoved: Bool, _ issued: IssuedLines) {
        let finding = report.finding { $0.check(payment, hasMoved: hasMoved, issued) }
        guard let reason = hasMoved ? .inFlight : finding else { return }
        let attempt = payment.attempts[0]
        let ours = payment.unit(of: attempt).amount(payment.settledAmount ?? 0)
        report.reasons.add(-ours, payment.currency, to: .settled, reason)
        for line in issued.lines where line.kind != .fee {
            let unit = AcquirerUnits.Unit(line.currency, exponent: attempt.exponent)
            report.reasons.add(unit.amount(line.settledAmount), line.currency, to: .settled, reason)
        }
    }

    private func issued(by source: String, _ reference: String) throws -> IssuedLines {
        var issued = IssuedLines()
        try rows(
            "SELECT file, text FROM issued WHERE source = ? AND reference = ? ORDER BY rowid",
            [source, reference]
        ).forEach { row in
            issued.lines.append(try ClearingLine(text: row[1]))
            if row[0] as Int > readThrough[source] ?? 0 { issued.isUnread = true }
        }
        return issued
    }

    private func comparePayouts(of bank: String) throws {
        let sql = """
            SELECT reference, max(moved), max(json) FROM (
                SELECT reference, moved, json FROM payouts WHERE source = ?1
                UNION ALL SELECT reference, 0, NULL FROM issued
                WHERE source = ?1 AND text LIKE 'payout%'
            ) GROUP BY reference
            """
        try rows(sql, [bank]).forEach { row in
            let payout = (row[2] as Data?).flatMap { JSON.decode(PayoutRecord.self, Array($0)) }
            let theirs = try issued(by: bank, row[0])
            if payout == nil,
                removed.map(RemovedRows.init)?.covers(payout: theirs.lines, at: bank) == true
            {
                guard let last = theirs.lines.last, last.kind == .payoutPaid else { return }
                report.reasons.add(last.amount, last.currency, to: .paidOut, .withoutPayment)
                return report.add(last.amount, last.currency, to: \.paidOutByBank)
            }
            let currencies = Set([payout?.currency, theirs.lines.last?.currency].compactMap { $0 })
            report.explain(currencies.sorted()) {
                $0.check(payout, hasMoved: row[1], theirs, bank: bank)
            }
        }
    }

    /// Each file's sum against the money that a bank has received for it.
    private func compareTransfers() throws {
        let sql = """
            SELECT source, file, text, attempts.rowid IS NOT NULL, exponent, EXISTS (
                SELECT 1 FROM attempts WHERE reference = issued.reference AND link = issued.source
            ) FROM issued
            LEFT JOIN attempts ON attempts.rowid =
                (SELECT rowid FROM attempts WHERE reference = issued.reference LIMIT 1)
            """
        try rows(sql).forEach { row in
            let line = try ClearingLine(text: row[2])
            let unit =
                row[3] as Bool
                ? AcquirerUnits.Unit(line.currency, exponent: row[4])
                : units.unit(of: line.currency, at: row[0])
            let values: StatementArguments =
                line.kind == .transfer
                ? [line.reference, line.item, line.currency, 0, line.amount, 0]
                : [
                    row[0] as String, row[1] as Int, line.currency, line.settledAmount, 0,
                    unit.amount(line.settledAmount),
                ]
            if line.kind == .fee {
                // The acquirers' side is compared gross, and the bank's net.
                report.add(unit.amount(line.amount), line.currency, to: \.keptByAcquirers)
                report.add(unit.amount(line.amount), line.currency, to: \.settledByAcquirers)
                report.reasons.add(-unit.amount(line.amount), line.currency, to: .received, .fees)
            } else if !(row[5] as Bool) {
                report.reasons.add(
                    unit.amount(line.settledAmount), line.currency, to: .settled, .withoutPayment)
            }
            try run("INSERT INTO sums VALUES (?, ?, ?, ?, ?, ?)", values)
        }
        try rows(
            """
            SELECT source, file, currency, sum(sent), sum(received), sum(shown),
                count(*) > count(shown)
            FROM sums GROUP BY 1, 2, 3
            """
        ).forEach { row in
            let (source, file, currency): (String, String, String) = (row[0], row[1], row[2])
            let (sent, received): (Int64, Int64) = (row[3], row[4])
            let unit = units.unit(of: currency, at: source)
            // A processor's payout is net: the lines of its batch are counted by themselves.
            let shown = row[6] as Bool ? unit.amount(sent) : row[5] as Int64
            if !(row[6] as Bool) { report.add(shown, currency, to: \.settledByAcquirers) }
            report.add(
                received == sent ? shown : unit.amount(received), currency, to: \.receivedByBank)
            // The nodes compare the transfers of a host whose files are not at hand here.
            let isUnseen = sent == 0 && readThrough[source] != nil && !acquirers.contains(source)
            guard sent != received, !banks.isEmpty else { return }
            let isBooked = report.explained.contains("\(source):\(file)")
            let open: Difference.Reason = received == 0 ? .inFlight : .breaks
            report.reasons.add(
                unit.amount(received) - shown, currency, to: .received,
                isUnseen ? .withoutJournal : isBooked ? .booked : open)
            guard !isUnseen, !isBooked else { return }
            guard received != 0 else {
                return report.note("\(source):\(file)", "its money has not reached the bank")
            }
            report.add(
                .amount, source, reference: "\(source):\(file)", payment: nil,
                "the file has \(unit.text(sent)) \(currency), "
                    + "the bank received \(unit.text(received))")
        }
    }
}

extension PaymentRecord {
    /// The part under one reference. Only the last attempt can have money.
    func only(attempt number: Int) -> PaymentRecord {
        var part = self
        part.attempts = attempts.filter { $0.number == number }
        part.refunds = refunds.filter { $0.attempt == number }
        part.surpluses = surpluses?.filter { $0.attempt == number }
        part.currency = part.attempts.first?.currency ?? currency
        if number != attempts.last?.number {
            (part.settledAmount, part.cases) = (nil, nil)
            (part.settledCaptures, part.settledRefunds) = (nil, nil)
        }
        return part
    }
}

import Admin
import Clearing
package import Connectors
import Foundation
import GRDB
import Primitives

/// The part of a `Spool` with the books of processors, and the attempts that were made at them.
package final class BookSpool {
    private let database: Database
    /// The accounts that have a credential. The payments of others cannot be compared.
    package var accounts: Set<String> = []
    /// Those at a bank, whose statements may repeat a booking.
    package var bankAccounts: Set<String> = []
    /// The accounts whose processor has a listing.
    private var listed: Set<String> = []

    /// By link, in its units: the parts of its payouts.
    private var parts: [String: Differences] = [:]

    init(_ database: Database) throws {
        self.database = database
        try database.execute(
            sql: """
                CREATE TABLE booked (account TEXT, key TEXT, read INTEGER, line BLOB, at INTEGER);
                CREATE TABLE arranged (
                    account TEXT, key TEXT, number INTEGER, moved INTEGER, json BLOB,
                    created INTEGER);
                """)
    }

    package func add(batch name: String, _ lines: [BookLine], of account: String, isRead: Bool)
        throws
    {
        try add(lines, of: account, isRead: isRead)
        if reasonOfSettled(at: account) == .withoutPayment {
            for line in lines { parts[account, default: Differences()].add(line, isRead: isRead) }
        }
        // The gateway's bank gets only the payouts of a link's own account.
        for line in lines where line.kind == .payout && BookSource(account)?.merchant == nil {
            try database.execute(
                sql: "INSERT INTO sums VALUES (?, ?, ?, ?, 0, NULL)",
                arguments: [account, name, line.net.currency, -line.net.units])
        }
    }

    /// The reason that a payment's settled money is taken from. That of a link's own account has
    /// all lines of payments at first, and so keeps those that no payment claims.
    private func reasonOfSettled(at account: String) -> Difference.Reason {
        if bankAccounts.contains(account) { return .withoutJournal }
        return BookSource(account)?.merchant == nil ? .withoutPayment : .paidToMerchants
    }

    /// Adds the reasons why processors' payouts differ from the payments that they settle.
    func explainPayouts(_ units: AcquirerUnits, in reasons: inout Differences) {
        for (link, found) in parts {
            for part in found.all {
                let amount = units.unit(of: part.currency, at: link).amount(part.amount)
                reasons.add(amount, part.currency, to: .received, part.reason)
            }
        }
    }

    package func add(listing lines: [BookLine], of account: String) throws {
        listed.insert(account)
        try add(lines, of: account, isRead: nil)
    }

    private func add(_ lines: [BookLine], of account: String, isRead: Bool?) throws {
        let insert = try database.cachedStatement(sql: "INSERT INTO booked VALUES (?, ?, ?, ?, ?)")
        for line in lines where line.kind.account == nil && line.kind != .other {
            guard let reference = line.reference, !reference.isOfCheck else { continue }
            try insert.execute(arguments: [
                account, reference.attemptKey, isRead, Data(line.encoded), line.at?.milliseconds,
            ])
        }
    }

    func add(_ attempt: PaymentRecord.Attempt, of payment: PaymentRecord, json: [UInt8]) throws {
        let link = attempt.trace.link
        try database.cachedStatement(
            sql: "INSERT INTO arranged VALUES (?, ?, ?, \(Spool.moved), ?, ?)"
        )
        .execute(arguments: [
            attempt.paidTo == "merchant" ? "\(link)/\(payment.merchant)" : link,
            attempt.trace.reference + payment.id.suffix(5), attempt.number, payment.id,
            Int64(clamping: payment.version), Data(json), payment.created,
        ])
    }

    package func markUnread(_ account: String) throws {
        try database.execute(
            sql: "UPDATE booked SET read = 0 WHERE account = ? AND read", arguments: [account])
    }

    /// After a change of `paid_to`, a link's source and a merchant's may name one account. Each
    /// line then counts only at the source of its attempt.
    private func dropSiblingsLines() throws {
        let link = "substr(account, 1, instr(account || '/', '/') - 1)"
        try database.execute(
            sql: """
                DELETE FROM booked WHERE (account, key) NOT IN (SELECT account, key FROM arranged)
                AND (\(link), key, instr(account, '/') = 0) IN
                    (SELECT \(link), key, instr(account, '/') > 0 FROM arranged)
                """)
    }

    /// Keeps the payments of a period with all their lines, and its lines that have no payment.
    func keep(_ period: Range<Int64>) throws {
        try dropSiblingsLines()
        for sql in [
            """
            DELETE FROM booked WHERE (account, key) IN
                (SELECT account, key FROM arranged WHERE created < ?1 OR created >= ?2)
            OR (at < ?1 OR at >= ?2) AND (account, key) NOT IN (SELECT account, key FROM arranged)
            """, "DELETE FROM arranged WHERE created < ?1 OR created >= ?2",
        ] { try database.execute(sql: sql, arguments: [period.lowerBound, period.upperBound]) }
    }

    func compare(into report: inout ReconciliationReport) throws {
        try dropSiblingsLines()
        try database.execute(sql: "CREATE INDEX booked_by_key ON booked (account, key)")
        let lines = try database.cachedStatement(
            sql: "SELECT line, read FROM booked WHERE account = ? AND key = ?")
        try Row.fetchCursor(database, sql: "SELECT * FROM arranged").forEach { row in
            let (account, key): (String, String) = (row["account"], row["key"])
            let payment = JSON.decode(PaymentRecord.self, Array(row["json"] as Data))!
            guard accounts.contains(account) else {
                return report.note(payment.id, "not compared: \(account) has no credential")
            }
            var theirs = ListedLines(isComplete: listed.contains(account))
            let part = payment.only(attempt: row["number"])
            var surpluses = (part.surpluses ?? []).map { (ours: $0, theirs: theirs) }
            var seen: Set<BookLine> = []
            for found in try Row.fetchAll(lines, arguments: [account, key]) {
                let line = try BookLine(encoded: Array(found[0] as Data))
                if bankAccounts.contains(account), !seen.insert(line).inserted { continue }
                if let place = surpluses.firstIndex(where: { $0.ours.has(line) }) {
                    surpluses[place].theirs.add(line, isRead: found[1])
                } else {
                    theirs.add(line, isRead: found[1])
                }
            }
            let (source, hasMoved) = (reasonOfSettled(at: account), row["moved"] as Bool)
            let hasReturn =
                part.refunds.contains { $0.state == .returned }
                || part.effects.contains { $0.kind == .capture && $0.state == .refused }
            report.hasProcessors = true
            report.explain([part.currency], usually: hasReturn ? .returned : .notReported) {
                $0.check(part, hasMoved: hasMoved, theirs, from: source)
            }
            for (ours, theirs) in surpluses {
                report.explain([ours.currency]) {
                    $0.check(ours, of: part, hasMoved: hasMoved, theirs, from: source)
                }
            }
        }
        let unknown = """
            SELECT account, line FROM booked
            WHERE (account, key) NOT IN (SELECT account, key FROM arranged) GROUP BY account, key
            """
        try Row.fetchCursor(database, sql: unknown).forEach { row in
            let line = try BookLine(encoded: Array(row[1] as Data))
            report.transactionCount += 1
            report.add(
                .missingWithUs, row[0], reference: line.reference?.attempt ?? "", payment: nil,
                "with them it is a \(line.kind.rawValue), "
                    + "\(line.gross.units) \(line.gross.currency)"
            )
        }
    }
}

extension Differences {
    /// Adds a line's part of its batch's payout.
    fileprivate mutating func add(_ line: BookLine, isRead: Bool) {
        let reason: Difference.Reason
        switch line.kind {
        case .payout: return
        case .capture, .refund, .refundReturned: reason = isRead ? .withoutPayment : .inFlight
        case .chargeback, .chargebackReversed, .secondChargeback: reason = .disputes
        case .captureReturned: reason = .returned
        case .fee: reason = .fees
        case .reserve: reason = .reserve
        case .carried: reason = .carried
        case .other: reason = .withoutPayment
        }
        let (gross, net) = (line.gross, line.net)
        add(gross.units, gross.currency, to: .received, reason)
        guard gross.currency != net.currency else {
            return add(net.units - gross.units, net.currency, to: .received, .fees)
        }
        add(-gross.units, gross.currency, to: .received, .conversion)
        add(net.units + line.fee, net.currency, to: .received, .conversion)
        add(-line.fee, net.currency, to: .received, .fees)
    }
}

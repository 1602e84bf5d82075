import Admin
import Clearing
import GRDB
import Primitives

/// Leaves the others' rows about payments and payouts that retention has removed out of a spool.
/// Rows of the same age whose payments are kept are still compared.
struct RemovedRows {
    let page: RemovedPage

    /// An acquirer's clock may be ahead by this much, in milliseconds.
    private static let clockMargin: Int64 = 60_000

    /// Once the acquirers' rows have our references.
    func leaveOut(
        of database: Database, acquirers: [String], _ report: inout ReconciliationReport
    ) throws {
        for (code, amount) in page.settled {
            report.add(amount, code, to: \.settledInLedger)
            report.reasons.add(-amount, code, to: .settled, .withoutPayment)
        }
        for (code, amount) in page.paidOut {
            report.add(amount, code, to: \.paidOutInLedger)
            report.reasons.add(-amount, code, to: .paidOut, .withoutPayment)
        }
        for (place, name) in acquirers.enumerated() {
            guard let through = through(at: name) else { continue }
            try database.execute(
                sql: """
                    DELETE FROM theirs WHERE place = ? AND created_at <= ?
                    AND rrn NOT IN (SELECT reference FROM attempts)
                    """, arguments: [place, through + Self.clockMargin])
        }
        // A processor's lines have no time, and references count up within a shard.
        for mark in page.marks where !acquirers.contains(mark.source) && !mark.reference.isEmpty {
            try database.execute(
                sql: """
                    DELETE FROM booked WHERE instr(account || '/', ?1 || '/') = 1
                    AND substr(key, 1, 12) BETWEEN substr(?2, 1, 3) AND ?2
                    AND (account, key) NOT IN (SELECT account, key FROM arranged)
                    """, arguments: [mark.source, mark.reference])
        }
    }

    func covers(payout lines: [ClearingLine], at bank: String) -> Bool {
        guard let due = lines.compactMap(\.due).min(), let through = through(at: bank) else {
            return false
        }
        return due.start.milliseconds <= through
    }

    private func through(at source: String) -> Int64? {
        page.marks.filter { $0.source == source }.map(\.through).max()
    }
}

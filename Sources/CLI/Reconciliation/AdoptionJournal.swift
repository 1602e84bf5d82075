package import Clearing
import Foundation
import GRDB
import ISO8583Connector
import Payments
package import Primitives

/// The journal of an acquirer or a bank, as an adoption reads it. Memory is that of one reference.
package struct AdoptionJournal {
    package let name: String
    private let queue: DatabaseQueue

    package init(name: String, path: String) throws {
        self.name = name
        queue = try DatabaseQueue(path: "")
        let encoded = path.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? path
        try queue.inDatabase {
            try $0.execute(
                sql: "PRAGMA busy_timeout = 5000; ATTACH ? AS journal",
                arguments: ["file:\(encoded)?mode=ro"])
        }
    }

    /// The number of an acquirer's last message, echo tests included.
    package func lastMessage() throws -> Int64 {
        try queue.inDatabase {
            try Int64.fetchOne($0, sql: "SELECT max(sequence) FROM journal.messages") ?? 0
        }
    }

    /// Each payout that a bank has accepted.
    package func forEachPayout(_ body: (ClearingLine) throws -> Void) throws {
        try queue.inDatabase {
            try String.fetchCursor(
                $0, sql: "SELECT text FROM journal.lines WHERE text LIKE 'payout_accepted%'"
            ).forEach { try body(ClearingLine(text: $0)) }
        }
    }

    /// Each reference with a message since `time`, in their order.
    package func forEachRecord(since time: Timestamp, _ body: (AcquirerRecord) throws -> Void)
        throws
    {
        try queue.inDatabase { database in
            try database.execute(
                sql: """
                    CREATE TABLE heard AS
                        SELECT rrn, terminal, stan, merchant, amount, transmitted
                        FROM journal.messages LEFT JOIN journal.particulars USING (sequence)
                        WHERE direction = 'in' AND at >= ? AND rrn NOTNULL;
                    CREATE INDEX heard_by_reference ON heard (rrn);
                    CREATE TABLE answered AS
                        SELECT * FROM journal.advices WHERE rrn IN (SELECT rrn FROM heard);
                    CREATE INDEX answered_by_reference ON answered (rrn);
                    """, arguments: [time.milliseconds])
            try String.fetchCursor(database, sql: "SELECT DISTINCT rrn FROM heard ORDER BY rrn")
                .forEach { reference in
                    func rows(_ table: String) throws -> [Row] {
                        try Row.fetchAll(
                            database.cachedStatement(sql: "SELECT * FROM \(table) WHERE rrn = ?"),
                            arguments: [reference])
                    }
                    try record(
                        reference, rows("journal.transactions"), rows("answered"), rows("heard")
                    ).map(body)
                }
        }
    }

    /// Nil where no money can have moved, as for the verification of a card.
    private func record(
        _ reference: String, _ transactions: [Row], _ advices: [Row], _ heard: [Row]
    ) -> AcquirerRecord? {
        func sequence(_ row: Row) -> UInt64 {
            AcquirerTrace.sequence(
                terminal: row["terminal"] ?? "", stan: UInt32(row["stan"] ?? "" as String) ?? 0)
                ?? 0
        }
        func message(_ row: Row?) -> Row? {
            row.flatMap { row in heard.first { sequence($0) == sequence(row) } }
        }
        let requests = transactions.filter { $0["kind"] != "refund" }
        guard let first = requests.first else { return nil }
        let movements = (requests + advices).compactMap { row -> AcquirerRecord.Movement? in
            guard let kind = AcquirerRecord.Movement.Kind(rawValue: row["kind"]) else { return nil }
            // Only the reversal of such a request has arrived, and names its amount.
            let reversal =
                row["state"] as String? == "tombstone"
                ? advices.first { $0["transaction_id"] == row["id"] as Int64? } : nil
            let original =
                kind == .reversal
                ? requests.first { $0["id"] == row["transaction_id"] as Int64? } : nil
            return AcquirerRecord.Movement(
                kind: kind, sequence: sequence(row),
                amount: message(reversal)?["amount"] ?? row["amount"],
                responseCode: row["response_code"], approvalCode: row["approval_code"] ?? "",
                transmitted: row["transmitted"] ?? message(row)?["transmitted"] ?? "",
                original: original.map(sequence))
        }
        return AcquirerRecord(
            link: name, reference: reference,
            merchant: heard.lazy.compactMap { $0["merchant"] }.first ?? "",
            maskedNumber: first["pan_masked"] ?? "",
            currency: Int(UInt16(first["currency"] as String) ?? 0),
            movements: movements.sorted { $0.sequence < $1.sequence })
    }
}

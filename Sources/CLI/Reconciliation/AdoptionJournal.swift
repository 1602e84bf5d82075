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

    /// The STANs that an acquirer has received since `time`, by the shard that sends them. Small
    /// gaps are filled, as a reservation or a message that was not sent leaves them.
    package func stans(since time: Timestamp, shardCount: Int) throws -> [Int: [SentSTANs]] {
        var found: [Int: [SentSTANs]] = [:]
        try queue.inDatabase { database in
            try Row.fetchCursor(
                database,
                sql: """
                    SELECT DISTINCT terminal, CAST(stan AS INTEGER) AS number FROM journal.messages
                    WHERE direction = 'in' AND at >= ? AND terminal NOTNULL AND number > 0
                        AND mti NOT LIKE '_8%'
                    ORDER BY 1, 2
                    """, arguments: [time.milliseconds]
            ).forEach { row in
                let (terminal, stan): (String, UInt32) = (row[0], row[1])
                let shard = TerminalBook.shard(ofSTAN: stan, of: shardCount)
                var first = stan
                if let last = found[shard]?.last, last.terminal == terminal,
                    stan - last.stans.upperBound <= 2 * shardCount + Int(stan) / 256
                {
                    first = found[shard]!.removeLast().stans.lowerBound
                }
                found[shard, default: []].append(SentSTANs(terminal: terminal, stans: first...stan))
            }
        }
        return found
    }

    /// Each reference with a message since `time`, in their order.
    ///
    /// - Parameter hasTerminals: whether the acquirer assigns terminals.
    package func forEachRecord(
        since time: Timestamp, hasTerminals: Bool, _ body: (HostRecord) throws -> Void
    ) throws {
        try queue.inDatabase { database in
            // The journal has no index by reference, so each look-up there would read all of it.
            try database.execute(
                sql: """
                    CREATE TABLE heard AS
                        SELECT sequence, rrn, terminal, stan, merchant, amount, transmitted
                        FROM journal.messages LEFT JOIN journal.particulars USING (sequence)
                        WHERE direction = 'in' AND at >= ? AND rrn NOTNULL AND rrn != '';
                    CREATE INDEX heard_by_reference ON heard (rrn);
                    CREATE TABLE answered AS
                        SELECT * FROM journal.advices WHERE rrn IN (SELECT rrn FROM heard);
                    CREATE INDEX answered_by_reference ON answered (rrn);
                    CREATE TABLE booked AS
                        SELECT * FROM journal.transactions WHERE rrn IN (SELECT rrn FROM heard)
                        ORDER BY id;
                    CREATE INDEX booked_by_reference ON booked (rrn);
                    """, arguments: [time.milliseconds])
            let hasReferences = try database.tableExists("host_references", in: "journal")
            try String.fetchCursor(database, sql: "SELECT DISTINCT rrn FROM heard ORDER BY rrn")
                .forEach { reference in
                    func rows(_ table: String) throws -> [Row] {
                        try Row.fetchAll(
                            database.cachedStatement(sql: "SELECT * FROM \(table) WHERE rrn = ?"),
                            arguments: [reference])
                    }
                    let host = hasReferences ? try rows("journal.host_references").first : nil
                    try JournalEntry(
                        link: name, reference: reference, hostReference: host?["host_reference"],
                        transactions: rows("booked"), advices: rows("answered"),
                        heard: rows("heard")
                    ).record(hasTerminals: hasTerminals).map(body)
                }
        }
    }
}

/// The rows of an acquirer's journal under one reference.
private struct JournalEntry {
    let link: String
    let reference: String
    let hostReference: String?
    let transactions: [Row]
    let advices: [Row]
    let heard: [Row]

    private func name(_ row: Row) -> MessageName {
        MessageName(terminal: row["terminal"] ?? "", stan: UInt32(row["stan"] ?? "" as String) ?? 0)
    }

    private func message(_ row: Row?) -> Row? {
        row.flatMap { row in heard.first { name($0) == name(row) } }
    }

    /// Only the reversal of such a request has arrived, and names its amount.
    private func reversal(ofTombstone row: Row) -> Row? {
        row["state"] as String? == "tombstone"
            ? advices.first { $0["transaction_id"] == row["id"] as Int64? } : nil
    }

    /// Nil where no money can have moved, as for the verification of a card.
    func record(hasTerminals: Bool) -> HostRecord? {
        let requests = transactions.filter { $0["kind"] != "refund" }
        guard let first = requests.first else { return nil }
        let madeUp = name(first).ownReference
        let isAssigned = hasTerminals && madeUp != reference
        func arrival(_ row: Row) -> Int64 {
            name(row) == name(first)
                ? -1 : message(reversal(ofTombstone: row) ?? row)?["sequence"] ?? 0
        }
        var rows = (requests + advices).filter {
            AcquirerRecord.Movement.Kind(rawValue: $0["kind"]) != nil
        }
        if isAssigned { rows.sort { arrival($0) < arrival($1) } }
        let names = rows.map(name)
        func sequence(_ row: Row) -> UInt64 {
            let own = name(row)
            return isAssigned
                ? UInt64(names.firstIndex(of: own) ?? 0)
                : AcquirerTrace.sequence(terminal: own.terminal, stan: own.stan) ?? 0
        }
        func sender(_ row: Row) -> UInt32? {
            name(row).ownReference.flatMap { AcquirerTrace.shard(ofReference: $0) }
        }
        let movements = rows.compactMap { row -> AcquirerRecord.Movement? in
            guard let kind = AcquirerRecord.Movement.Kind(rawValue: row["kind"]) else { return nil }
            let original =
                kind == .reversal
                ? requests.first { $0["id"] == row["transaction_id"] as Int64? } : nil
            return AcquirerRecord.Movement(
                kind: kind, sequence: sequence(row),
                amount: message(reversal(ofTombstone: row))?["amount"] ?? row["amount"],
                responseCode: row["response_code"], approvalCode: row["approval_code"] ?? "",
                transmitted: row["transmitted"] ?? message(row)?["transmitted"] ?? "",
                original: original.map(sequence),
                shard: isAssigned || sender(row) == sender(first) ? nil : sender(row))
        }
        let record = AcquirerRecord(
            link: link,
            reference: !isAssigned && hostReference == reference ? madeUp ?? "" : reference,
            merchant: rows.compactMap { message($0)?["merchant"] as String? }.first ?? "",
            maskedNumber: first["pan_masked"] ?? "",
            currency: Int(UInt16(first["currency"] as String) ?? 0),
            movements: isAssigned ? movements : movements.sorted { $0.sequence < $1.sequence })
        return HostRecord(
            record, names: isAssigned ? names : [],
            facts: hostReference.flatMap { ProcessorFacts(id: $0) })
    }
}

package import GRDB
import ISO8583
import Primitives

/// Writing and reading the rows of the journal.
package enum AcquirerJournalRows {
    static func write(_ transactions: [AcquirerTransaction], _ database: Database) throws {
        guard !transactions.isEmpty else { return }
        var rows = try RowWriter(
            database,
            """
            INSERT INTO transactions VALUES
                (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            ON CONFLICT (id) DO UPDATE SET
                terminal = excluded.terminal, stan = excluded.stan, rrn = excluded.rrn,
                transmitted = excluded.transmitted, kind = excluded.kind,
                pan_masked = excluded.pan_masked, amount = excluded.amount,
                currency = excluded.currency, state = excluded.state,
                captured_amount = excluded.captured_amount,
                refunded_amount = excluded.refunded_amount,
                reversed_amount = excluded.reversed_amount,
                approval_code = excluded.approval_code,
                response_code = excluded.response_code, cvc_result = excluded.cvc_result,
                updated_at = excluded.updated_at
            """)
        for transaction in transactions {
            let approval = transaction.approval
            rows.add(transaction.id)
            rows.add(transaction.key.terminal)
            rows.add(transaction.key.trace.description)
            rows.add(transaction.key.reference)
            rows.add(transaction.transmissionTime)
            rows.add(transaction.kind.rawValue)
            rows.add(transaction.originalID)
            rows.add(transaction.maskedNumber)
            rows.add(transaction.amount)
            rows.add(transaction.currency)
            rows.add(transaction.state.rawValue)
            rows.add(approval?.capturedAmount ?? 0)
            rows.add(approval?.refundedAmount ?? 0)
            rows.add(approval?.reversedAmount ?? 0)
            rows.add(approval?.code)
            rows.add(transaction.responseCode.description)
            rows.add(transaction.verification?.rawValue)
            rows.add(transaction.createdAt.milliseconds)
            rows.add(transaction.updatedAt.milliseconds)
            try rows.finishRow()
        }
    }

    static func write(_ advices: [AcquirerAdvice], _ database: Database) throws {
        guard !advices.isEmpty else { return }
        var rows = try RowWriter(database, "INSERT INTO advices VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)")
        for advice in advices {
            rows.add(advice.id)
            rows.add(advice.key.terminal)
            rows.add(advice.key.trace.description)
            rows.add(advice.key.reference)
            rows.add(advice.kind.rawValue)
            rows.add(advice.transactionID)
            rows.add(advice.amount)
            rows.add(advice.responseCode.description)
            rows.add(advice.receivedAt.milliseconds)
            try rows.finishRow()
        }
    }

    static func write(_ entries: [MessageLogEntry], _ database: Database) throws {
        var rows = try RowWriter(
            database, "INSERT INTO messages VALUES (NULL, ?, ?, ?, ?, ?, ?, ?)")
        var particulars = try RowWriter(database, "INSERT INTO particulars VALUES (?, ?, ?, ?)")
        for entry in entries {
            rows.add(entry.direction.rawValue)
            rows.add(entry.messageType.description)
            rows.add(entry.terminal)
            rows.add(entry.trace?.description)
            rows.add(entry.reference)
            rows.add(entry.responseCode?.description)
            rows.add(entry.at.milliseconds)
            try rows.finishRow()
            guard let merchant = entry.merchant else { continue }
            particulars.add(database.lastInsertedRowID)
            particulars.add(merchant)
            particulars.add(entry.amount)
            particulars.add(entry.transmitted)
            try particulars.finishRow()
        }
    }

    static func write(hostReferences: [String: String], _ database: Database) throws {
        for (reference, own) in hostReferences {
            try database.cachedStatement(sql: "INSERT INTO host_references VALUES (?, ?)")
                .execute(arguments: [reference, own])
        }
    }

    /// The host's own references, by those of the gateway. Older journals have none.
    package static func hostReferences(_ database: Database) throws -> [String: String] {
        guard try database.tableExists("host_references") else { return [:] }
        let rows = try Row.fetchCursor(database, sql: "SELECT * FROM host_references")
        var references: [String: String] = [:]
        while let row = try rows.next() { references[row["rrn"]] = row["host_reference"] as String }
        return references
    }

    static func transactions(_ database: Database) throws -> [AcquirerTransaction] {
        var transactions: [AcquirerTransaction] = []
        try forEachTransaction(database) { transactions.append($0) }
        return transactions
    }

    static func forEachTransaction(
        _ database: Database, _ body: (AcquirerTransaction) -> Void
    ) throws {
        let rows = try Row.fetchCursor(database, sql: "SELECT * FROM transactions ORDER BY id")
        var count: Int64 = 0
        while let row = try rows.next() {
            let transaction = transaction(row)
            guard let transaction, transaction.id == count + 1 else {
                throw AcquirerJournalError.corrupt(table: "transactions", id: row["id"] ?? 0)
            }
            count += 1
            body(transaction)
        }
    }

    static func advices(_ database: Database) throws -> [AcquirerAdvice] {
        let rows = try Row.fetchCursor(database, sql: "SELECT * FROM advices ORDER BY id")
        var advices: [AcquirerAdvice] = []
        while let row = try rows.next() {
            guard let advice = advice(row), advice.id == Int64(advices.count) + 1 else {
                throw AcquirerJournalError.corrupt(table: "advices", id: row["id"] ?? 0)
            }
            advices.append(advice)
        }
        return advices
    }

    package static func transaction(_ row: Row) -> AcquirerTransaction? {
        guard let id: Int64 = row["id"], let key = key(row),
            let kind = (row["kind"] as String?).flatMap(AcquirerTransaction.Kind.init),
            let state = (row["state"] as String?).flatMap(AcquirerTransaction.State.init),
            let amount: Int64 = row["amount"], amount >= 0,
            let currency: String = row["currency"],
            let outcome = outcome(row, state),
            let createdAt: Int64 = row["created_at"], let updatedAt: Int64 = row["updated_at"]
        else { return nil }
        let verification: String? = row["cvc_result"]
        let transaction = AcquirerTransaction(
            id: id, key: key, kind: kind, originalID: row["original_id"],
            transmissionTime: row["transmitted"], maskedNumber: row["pan_masked"], amount: amount,
            currency: currency, outcome: outcome,
            verification: verification.flatMap(CardVerificationResult.init),
            createdAt: Timestamp(milliseconds: createdAt),
            updatedAt: Timestamp(milliseconds: updatedAt))
        // The state follows from the rest, and the amounts are within the host's rules.
        let approval = transaction.approval
        let (captured, reversed) = (approval?.capturedAmount ?? 0, approval?.reversedAmount ?? 0)
        let refunded = approval?.refundedAmount ?? 0
        guard transaction.state == state, captured >= 0, reversed >= 0,
            captured <= amount || kind == .authorization,
            reversed <= max(0, amount - captured), refunded >= 0, refunded == 0 || captured > 0
        else { return nil }
        return transaction
    }

    private static func outcome(
        _ row: Row, _ state: AcquirerTransaction.State
    ) -> AcquirerTransaction.Outcome? {
        switch state {
        case .tombstone: return .tombstone
        case .declined: return responseCode(row).map { .declined($0) }
        case .approved, .partiallyReversed, .reversed, .captured:
            guard let code: String = row["approval_code"],
                let captured: Int64 = row["captured_amount"],
                let reversed: Int64 = row["reversed_amount"],
                let refunded: Int64 = row["refunded_amount"]
            else { return nil }
            return .approved(
                AcquirerTransaction.Approval(
                    code: code, capturedAmount: captured, reversedAmount: reversed,
                    refundedAmount: refunded))
        }
    }

    private static func advice(_ row: Row) -> AcquirerAdvice? {
        guard let id: Int64 = row["id"], let key = key(row),
            let kind = (row["kind"] as String?).flatMap(AcquirerAdvice.Kind.init),
            let amount: Int64 = row["amount"], let code = responseCode(row),
            let receivedAt: Int64 = row["received_at"]
        else { return nil }
        return AcquirerAdvice(
            id: id, key: key, kind: kind, transactionID: row["transaction_id"], amount: amount,
            responseCode: code, receivedAt: Timestamp(milliseconds: receivedAt))
    }

    private static func key(_ row: Row) -> TransactionKey? {
        guard let terminal: String = row["terminal"],
            let trace = (row["stan"] as String?).flatMap({ TraceNumber(digits: $0.utf8) }),
            let reference: String = row["rrn"]
        else { return nil }
        return TransactionKey(terminal: terminal, trace: trace, reference: reference)
    }

    private static func responseCode(_ row: Row) -> ResponseCode? {
        (row["response_code"] as String?).flatMap { ResponseCode($0) }
    }
}

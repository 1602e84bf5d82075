package import Payments
package import Primitives
import Records

// The sums and marks that stand for removed payments and payouts. The books keep their sums too.

/// The removed part of a merchant's balance transactions, in one mode.
package struct CarriedSums: Hashable, Sendable {
    /// Nothing later was removed.
    package private(set) var removedThrough: Timestamp?
    /// With the transactions that are left, these add up to the balance.
    package private(set) var nets = CurrencySums()

    package mutating func add(_ transactions: [BalanceTransaction], lastUsed: Timestamp) {
        removedThrough = max(removedThrough ?? lastUsed, lastUsed)
        for one in transactions { nets.add(one.entry.merchantNet, one.source.currency) }
    }
}

/// Minor units by currency, in the order of their first use.
package struct CurrencySums: Hashable, Sendable {
    package private(set) var currencies: [Currency] = []
    package private(set) var amounts: [Int64] = []

    mutating func add(_ amount: Int64, _ currency: Currency) {
        if let place = currencies.firstIndex(of: currency) { return amounts[place] += amount }
        currencies.append(currency)
        amounts.append(amount)
    }
}

/// A shard's removed movements, which the journals of acquirers and banks still have.
package struct RemovedMovements: Hashable, Sendable {
    /// The newest that was removed, of one bank, or of one link and sending shard.
    package struct Mark: Hashable, Sendable {
        package let source: String
        /// Empty for a bank.
        package var reference: String
        /// The stamp of a payment's last change; at a bank the latest due date.
        package var through: Timestamp
    }

    package private(set) var marks: [Mark] = []
    /// By ISO 8583 acquirers.
    package private(set) var settled = CurrencySums()
    package private(set) var paidOut = CurrencySums()

    /// For a split's child. The sums are added up over all shards.
    var inherited: RemovedMovements { RemovedMovements(marks: marks) }

    package mutating func add(_ aggregate: GatewayAggregate, lastUsed: Timestamp) {
        if case .payment(let recorded) = aggregate {
            let payment = recorded.payment
            for trace in payment.attempts.map(\.trace) {
                raise(trace.link, trace.reference, recorded.changed ?? lastUsed)
            }
            guard payment.attempts.last?.arrangement == nil else { return }
            for entry in payment.ledger {
                settled.add(entry.settledAmount, payment.terms.amount.currency)
            }
        } else if case .record(.money(.payout(let payout))) = aggregate {
            let terms = payout.terms
            // An order may be due after the day on which the bank has refused it.
            raise(terms.bank, "", max(CivilDay(lastUsed), terms.arrival).advanced(by: 7).start)
            if payout.state == .paid { paidOut.add(terms.amount.minorUnits, terms.amount.currency) }
        }
    }

    /// Whether a bank's payout that the shard lacks may have been removed.
    package func covers(payoutAt bank: String, due: CivilDay?) -> Bool {
        marks.contains { $0.source == bank && due?.start ?? $0.through <= $0.through }
    }

    /// The same for an attempt. By the test clock it may be minutes old.
    package func covers(attempt reference: String?, at link: String) -> Bool {
        guard let reference, let place = place(of: link, reference) else { return false }
        return reference <= marks[place].reference
    }

    private func place(of source: String, _ reference: String) -> Int? {
        let shard = AcquirerTrace.shard(ofReference: reference)
        return marks.firstIndex {
            $0.source == source && AcquirerTrace.shard(ofReference: $0.reference) == shard
        }
    }

    private mutating func raise(_ source: String, _ reference: String, _ time: Timestamp) {
        guard let place = place(of: source, reference) else {
            return marks.append(Mark(source: source, reference: reference, through: time))
        }
        marks[place].reference = max(marks[place].reference, reference)
        marks[place].through = max(marks[place].through, time)
    }
}

extension CarriedSums: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(removedThrough, nets) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        removedThrough = try reader.field()
        nets = try reader.field()
    }
}

extension CurrencySums: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(currencies)
        for amount in amounts { writer.fields(amount) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        currencies = try reader.field()
        for _ in currencies { amounts.append(try reader.field()) }
    }
}

extension RemovedMovements.Mark: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(source, reference, through) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        source = try reader.field()
        reference = try reader.field()
        through = try reader.field()
    }
}

extension RemovedMovements: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(marks, settled, paidOut) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        marks = try reader.field()
        settled = try reader.field()
        paidOut = try reader.field()
    }
}

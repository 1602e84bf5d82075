import Cluster
import Payments
import Primitives
package import Records
import StateStore

// Invoices get their numbers while an entry is applied, in the order of the log. So the numbers
// have no gaps, and finalizations need no common lane.

extension MerchantRecord {
    /// Whether it is an invoice that the state machine has yet to number.
    package var lacksNumber: Bool {
        guard case .invoice(let invoice) = self, let done = invoice.finalization else {
            return false
        }
        return done.number == nil && invoice.tentative == nil && invoice.status != .deleted
    }

    /// A copy from a decision, with the number that the invoice's row has.
    package func numbered(as row: MerchantRecord?) -> MerchantRecord {
        guard lacksNumber, case .invoice(var copy) = self, case .invoice(let stored)? = row else {
            return self
        }
        copy.finalization?.number = stored.finalization?.number
        return .invoice(copy)
    }
}

extension GatewayMachine {
    static func counterKey(of owner: MerchantMode, _ group: GroupID) -> AggregateKey {
        .record(.invoiceCounter, of: owner, in: group)
    }

    /// The record to store: an invoice keeps its number, or takes the next.
    static func number(
        _ record: MerchantRecord, after before: MerchantRecord?, _ group: GroupID,
        _ table: inout Table
    ) -> MerchantRecord {
        let record = record.numbered(as: before)
        guard record.lacksNumber, case .invoice(var invoice) = record else { return record }
        let key = counterKey(of: invoice.owner, group)
        let next = (table[key]?.record?.version ?? 0) + 1
        table.set(key, .record(.invoiceCounter(InvoiceCounter(owner: invoice.owner, last: next))))
        invoice.finalization?.number = InvoiceNumber(
            sequence: next, era: shardFacts(group, table).era)
        return .invoice(invoice)
    }
}

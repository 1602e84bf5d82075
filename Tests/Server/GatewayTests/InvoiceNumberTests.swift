import Cluster
import Gateway
import Payments
import Primitives
import Records
import Recovery
import StateStore
import Testing
import Topology

/// The numbers that a shard's state machine gives to invoices.
@Suite struct InvoiceNumberTests {
    private let group = GroupID(0)
    private var table = AggregateTable<GatewayAggregate>(cleanCountMax: 256)

    /// As the shard does: only the rows that the entry names are loaded.
    private mutating func apply(_ events: ShardEvent...) {
        let entry = ShardEntry(stamp: Samples.now, events: [.eventsKept] + events)
        let keys = GatewayMachine.keys(of: entry, in: group)
        for key in keys.known + keys.created where !table.knows(key) { table.admit(key, nil) }
        let verdict = GatewayMachine.apply(entry, in: group, to: &table)
        #expect(verdict == .applied)
    }

    private func store(_ invoice: Invoice, version: UInt64 = 1) -> ShardEvent {
        var next = invoice
        next.version = version
        return .recordChanged(.invoice(next), told: nil)
    }

    private func numbers(of invoices: Invoice...) -> [String?] {
        invoices.map { one in
            table[.record(.invoice(one), in: group)]?.record.flatMap { Invoice(record: $0) }?.number
        }
    }

    @Test("follow the order of finalization, in one series for each mode")
    mutating func order() {
        let live = MerchantMode(merchant: Samples.merchant, isLive: true)
        let (first, second) = (BillingSamples.finalized(1), BillingSamples.finalized(2))
        let other = BillingSamples.finalized(3, of: live)
        apply(store(BillingSamples.draft(1)))
        apply(store(second), store(other))
        apply(store(first, version: 2))
        // A later version from a decision that has not seen the number keeps it.
        apply(store(second, version: 2))
        let found = numbers(of: first, second, other)
        #expect(found == ["SHOP-0002", "SHOP-0001", "SHOP-0001"])
    }

    @Test("leave no gap for a tentative invoice that fails")
    mutating func tentative() {
        var (failed, paid) = (BillingSamples.finalized(1), BillingSamples.finalized(2))
        (failed.tentative, paid.tentative) = (Invoice.Tentative(), Invoice.Tentative())
        apply(store(failed), store(paid))
        (failed.status, failed.tentative, paid.tentative) = (.deleted, nil, nil)
        apply(store(failed, version: 2), store(paid, version: 2))
        let found = numbers(of: failed, paid)
        #expect(found == [nil, "SHOP-0001"])
    }

    @Test("are in the entry's events and in its stored answer")
    mutating func copies() throws {
        let (invoice, key) = (BillingSamples.finalized(1), Samples.key(1))
        apply(
            store(invoice), .recordTold(.invoice(invoice), .invoiceFinalized),
            .keyCompleted(key, .record(.invoice(invoice)), payment: nil))
        let row = try #require(table[.record(.invoice(invoice), in: group)]?.record)
        #expect(Invoice(record: row)?.number == "SHOP-0001")
        guard case .eventCopy(let copy)? = table[.eventCopy(invoice.owner, 1, in: group)],
            case .idempotency(let answer, _)? = table[.idempotency(key.claim, in: group)]
        else { return #expect(Bool(false), "the event or the answer is missing") }
        #expect(copy.record == row)
        #expect(answer.state == .completed(.record(row)))
    }

    @Test("are the original's after a replay, and of another era after the restore")
    mutating func restore() throws {
        let (replayed, later) = (BillingSamples.finalized(1), BillingSamples.finalized(2))
        let facts = [.eventsKept, store(replayed), .recordTold(.invoice(replayed), .invoicePaid)]
        let entry = ShardEntry(stamp: Samples.now, events: facts)
        let filter = ReplayFilter(slots: try #require(SlotRange(0..<100)), isInherited: false)
        #expect(filter.facts(of: entry) == facts)
        apply(.replayed([entry]))
        apply(.idRangesSkipped(eras: 1, traces: 0))
        apply(store(later))
        let found = numbers(of: replayed, later)
        #expect(found == ["SHOP-0001", "SHOP-R1-0002"])
    }
}

import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Recovery
import StateStore
import Testing
import Topology

@Suite("The replay of a later log")
struct ReplayTests {
    private let group = GroupID(0)
    private var table = AggregateTable<GatewayAggregate>(cleanCountMax: 64)

    private mutating func apply(_ events: [ShardEvent], at stamp: Timestamp = Samples.now) throws {
        let entry = try ShardEntry(encoded: ShardEntry(stamp: stamp, events: events).encoded)
        let keys = GatewayMachine.keys(of: entry, in: group)
        for key in keys.known + keys.created { table.admit(key, nil) }
        let verdict = GatewayMachine.apply(entry, in: group, to: &table)
        #expect(verdict == .applied)
    }

    private func entry(_ events: ShardEvent...) -> ShardEntry {
        ShardEntry(stamp: Samples.now, events: [.eventsKept] + events)
    }

    private func creation(_ seed: UInt64) -> ShardEvent {
        let new = Samples.creation(Samples.payment(seed))
        return .payment(PaymentScope(Payment(new)), base: 0, events: [.created(new)])
    }

    private mutating func takeRows() -> Set<[UInt8]> {
        let rows = table.takeDirty().filter { $0.key != .shard(GroupID(0)) }
        return Set(rows.map { Array($0.key.id.utf8) + $0.payload })
    }

    @Test("gives the original's rows, also an hour later")
    mutating func sameRows() throws {
        let entries = [
            entry(
                creation(1), .keyCompleted(Samples.key(1), .payment, payment: Samples.payment(1))),
            entry(.idRangesSkipped(eras: 1, traces: 5)),
            entry(.methodCreated(Samples.method), creation(2)),
        ]
        for one in entries { try apply(one.events) }
        let original = takeRows()
        table = AggregateTable(cleanCountMax: 64)
        try apply([.replayed(entries)], at: Samples.now.advanced(byMilliseconds: 3_600_000))
        let replayed = takeRows()
        #expect(replayed == original && original.count >= 5)
    }

    @Test("stops at an entry of another line of descent", arguments: [1, 7] as [UInt64])
    mutating func misfit(base: UInt64) throws {
        let scope = PaymentScope(Payment(Samples.creation(Samples.payment(1))))
        let foreign = ShardEvent.payment(
            scope, base: base, events: [.refundCanceled(number: 0, at: Samples.now)])
        try apply([
            .replayed([entry(creation(1)), entry(creation(2), foreign), entry(creation(3))])
        ])
        let (table, group) = (table, group)
        let found = (1...3).map { table[.payment(Samples.payment($0), in: group)] != nil }
        #expect(found == [true, false, false])
    }

    @Test("has one level")
    func nesting() {
        let bytes = entry(.replayed([entry(.replayed([]))])).encoded
        #expect((try? ShardEntry(encoded: bytes)) == nil)
    }

    @Test("takes a shard's own money, and of an undone change only the event")
    func filter() throws {
        let product = try KindSamples.record(of: .product)
        let given = entry(
            creation(1), .recordChanged(product, told: .productCreated),
            .keyCompleted(Samples.key(1), .record(product), payment: nil),
            .backup(.catalog(BackupCatalog())), .changesKept)
        let own = ReplayFilter(slots: try #require(SlotRange(0..<100)), isInherited: false)
        let other = ReplayFilter(slots: try #require(SlotRange(100..<200)), isInherited: true)
        #expect(
            own.facts(of: given) == [
                .eventsKept, creation(1), .recordTold(product, .productCreated),
            ])
        #expect(other.facts(of: given) == [.eventsKept])
    }

    @Test("names a held order by its break")
    func heldOrders() {
        let id = Samples.payment(1)
        for order in [
            HeldOrder.refund(id, number: 3), .deferral(id), .payout(.init(stem: id.stem)),
        ] {
            #expect(HeldOrder(breakID: order.breakID) == order)
        }
        for name in [
            "", "\(id)", "\(id):close-0", "\(id):restored-", "\(id):restored-999", "x:restored",
        ] {
            #expect(HeldOrder(breakID: name) == nil)
        }
    }
}

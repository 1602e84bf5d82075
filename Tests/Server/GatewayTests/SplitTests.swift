import Clearing
import Cluster
import Gateway
import Lifecycle
import Payments
import Primitives
import StateStore
import Testing
import Topology

/// A machine with a store, which keeps nothing in memory between two entries.
private struct Shard {
    let group: GroupID
    var rows: [AggregateKey: GatewayAggregate] = [:]

    var keys: [AggregateKey] { rows.keys.sorted { ($0.kind, $0.name) < ($1.kind, $1.name) } }

    var facts: ShardFacts {
        for case .shard(let facts) in rows.values { return facts }
        return ShardFacts()
    }

    var total: Int64 {
        rows.values.reduce(0) { if case .books(let sums, _) = $1 { $0 + sums.total } else { $0 } }
    }

    /// The merchants' rows, without their shard.
    var merchantRows: [RowName: GatewayAggregate] {
        Dictionary(
            uniqueKeysWithValues: rows.filter { RowFate($0, $1).slot != nil }
                .map { (RowName($0), $1) })
    }

    @discardableResult
    mutating func apply(_ events: [ShardEvent]) throws -> ApplyVerdict {
        let payload = ShardEntry(stamp: Samples.now, events: events).encoded
        #expect(payload.count < 1000 << 10)
        let entry = try GatewayMachine.entry(of: payload)
        let named = GatewayMachine.keys(of: entry, in: group)
        var table = AggregateTable<GatewayAggregate>(cleanCountMax: 64)
        for key in named.known + named.created { table.admit(key, rows[key]) }
        let verdict = GatewayMachine.apply(entry, in: group, to: &table)
        for key in table.removedKeys { rows[key] = nil }
        for row in table.takeDirty() { rows[row.key] = try .init(row: row) }
        return verdict
    }
}

@Suite struct SplitTests {
    private var parent = Shard(group: GroupID(0))
    private var child = Shard(group: GroupID(1))
    private var copier = RowCopier(to: GroupID(1), slots: SlotRange(100..<Slot.count)!)
    private var mark = CopyMark(term: 2, number: 0)
    private var traces = TraceAllocator(shard: 0, next: 0)

    private func stem(_ slot: Int, _ seed: UInt64) -> IdentifierStem {
        IdentifierStem(slot: Slot(slot)!, random: Samples.Chance(seed: seed))
    }

    /// An approved payment of the slot's merchant, with its key.
    private mutating func sale(in slot: Int, _ number: UInt8) throws -> [ShardEvent] {
        let (id, merchant) = (
            PaymentID(stem: stem(slot, UInt64(number))), MerchantID(stem: stem(slot, 1))
        )
        let creation = PaymentCreated(
            id: id, merchant: merchant, isLive: false, at: Samples.now,
            terms: Samples.creation(id).terms, clientSecret: "secret",
            method: Samples.method.snapshot)
        let context = DecisionContext(
            now: Samples.now, link: "acquirer",
            fees: FeeSchedule(basisPoints: 290, fixedMinorUnits: 30))
        var (payment, events) = (Payment(creation), [PaymentEvent.created(creation)])
        let approval = PaymentCommand.answered(
            .authorization(attempt: 0), .approved(code: "A1", .absent))
        for command in [.confirm(method: nil), approval] {
            let decided = try payment.decide(command, in: context, traces: &traces).get()
            for event in decided { try payment.evolve(event) }
            events += decided
        }
        let key = KeyFacts(merchant: merchant, claim: Samples.key(number).claim, requestID: "req_1")
        return [
            .eventsKept, .testClock(lead: 7), .countsInTotals(withTurnover: true),
            .payment(PaymentScope(payment), base: 0, events: events),
            .keyCompleted(key, .payment, payment: id),
        ]
    }

    private mutating func copy() throws {
        for batch in copier.batches(of: parent.keys, parent.rows) + [copier.lastBatch] {
            mark.number += 1
            try child.apply([.split(.received(mark, batch))])
        }
    }

    private mutating func fence() throws {
        let holding = try #require(parent.facts.holding(of: parent.group, foundingCount: 1))
        try parent.apply([.split(#require(copier.fence(of: holding, at: mark)))])
    }

    private mutating func open() throws {
        try child.apply(#require(parent.facts.openingEntry).events)
    }

    private var leaving: [RowName] {
        parent.rows.filter { copier.moves(RowFate($0, $1)) }.map { RowName($0.key) }
    }

    @Test("each row of a merchant ends in one shard, and both shards balance")
    mutating func whole() throws {
        for (number, slot) in [5, 99, 100, 100, 32_767].enumerated() {
            try parent.apply(sale(in: slot, UInt8(10 + number)))
        }
        let before = parent.merchantRows
        // All but the shard's facts and the link's books.
        #expect(before.count == parent.rows.count - 2)
        try copy()
        try fence()
        try open()
        try parent.apply([.split(.purged(leaving, isLast: true))])
        #expect(parent.merchantRows.count + child.merchantRows.count == before.count)
        #expect(parent.merchantRows.merging(child.merchantRows) { $1 } == before)
        #expect(Set(child.rows.compactMap { RowFate($0, $1).slot?.rawValue }) == [100, 32_767])
        #expect(parent.total == 0 && child.total == 0)
        #expect(child.facts.nextTraceSequence == 5 && child.facts.testLead == 7)
        #expect(child.facts.tenure?.holding?.stans == STANShare(shard: 1, of: 2))
        #expect(parent.facts.tenure?.holding?.stans == STANShare(shard: 0, of: 2))
        #expect(parent.facts.openingEntry == nil)
    }

    @Test(
        "each sale is in the opening balances or in one posting log, and a child keeps closed days")
    mutating func postings() throws {
        let tomorrow = CivilDay(Samples.now).advanced(by: 1)
        try parent.apply(sale(in: 100, 10))
        try parent.apply(sale(in: 101, 11))
        try parent.apply([.postings(.changed(isLive: false, .closed(before: tomorrow)))])
        try parent.apply(sale(in: 100, 12))
        try copy()
        try fence()
        try open()
        try parent.apply([.split(.purged(leaving, isLast: true))])
        try child.apply(sale(in: 101, 13))
        var (opening, lines) = (Int64(0), [PostingLine]())
        for row in Array(parent.rows.values) + child.rows.values {
            if case .books(let sums, _) = row { opening -= sums.opening(.merchantPending) }
            if case .postings(let head) = row { lines += try PostingLine.all(in: head.page.bytes) }
        }
        #expect(opening == 2 * 941)
        #expect(lines.map { $0.subject?.stem } == [stem(100, 12), stem(101, 13)])
        #expect(lines.allSatisfy { $0.at == tomorrow.start && $0.cause == "charge" })
    }

    @Test("no slot takes payments in both shards")
    mutating func fenced() throws {
        let (low, high) = (try sale(in: 99, 10), try sale(in: 100, 11))
        try copy()
        #expect(try child.apply(high) != .applied)
        try fence()
        #expect(try parent.apply(high) != .applied)
        try open()
        #expect(try child.apply(low) != .applied)
        #expect(try parent.apply(low) == .applied)
        #expect(try child.apply(high) == .applied)
    }

    @Test("late batches, clearings and openings change nothing")
    mutating func late() throws {
        try parent.apply(sale(in: 100, 10))
        let old = copier.batches(of: parent.keys, parent.rows)[0]
        try parent.apply(sale(in: 100, 11))
        try copy()
        let copied = child.rows
        let deposed = CopyMark(term: 1, number: 99)
        try child.apply([
            .split(.received(mark, old)), .split(.received(deposed, old)),
            .split(.cleared(deposed, leaving)),
        ])
        #expect(child.rows == copied)
        try fence()
        try open()
        try child.apply(sale(in: 100, 12))
        let served = child.rows
        try open()
        try child.apply([
            .split(.received(CopyMark(term: 9, number: 1), old)), .split(.cleared(mark, leaving)),
        ])
        #expect(child.rows == served)
    }

    @Test("a child without the batch that the fence names stays closed")
    mutating func incomplete() throws {
        try copy()
        mark.number += 1
        try fence()
        try open()
        #expect(child.facts.holding(of: child.group, foundingCount: 1) == nil)
    }

    @Test("a row that is larger than an entry goes in pieces")
    mutating func large() throws {
        let file = FileID(stem: stem(100, 3))
        let kind = AggregateKind(rawValue: RowKind.piece.rawValue)
        let bytes = Array(repeatElement(Array(UInt8(0)...250), count: 5000).joined())
        parent.rows[AggregateKey(group: parent.group, kind: kind, id: "\(file.stem.text):0")] =
            .money(.piece(file, 0, bytes))
        try copy()
        try fence()
        try open()
        #expect(child.merchantRows == parent.merchantRows)
        #expect(child.rows.count == 2)
    }

    @Test("a purge spares a name that has passed to a payment of the parent")
    mutating func reusedName() throws {
        try parent.apply(sale(in: 100, 10))
        try copy()
        try fence()
        let names = leaving
        traces.next = 0
        try parent.apply(sale(in: 5, 11))
        try parent.apply([.split(.purged(names, isLast: true))])
        #expect(leaving.isEmpty)
        #expect(parent.keys.count { $0.kind.rawValue == RowKind.attempt.rawValue } == 1)
    }

    @Test("a split begins anew before its fence, and only goes forward behind it")
    func steps() {
        var instance = SplitInstance(isFenced: false)
        let walk: [(SplitInstance.Outcome, SplitStep)] = [
            (.failed, .clearing), (.done, .copying), (.lostChanges, .clearing), (.done, .copying),
            (.done, .catchingUp), (.behind(2000), .catchingUp), (.behind(2000), .fencing),
            (.failed, .catchingUp), (.behind(0), .fencing), (.done, .opening), (.failed, .opening),
            (.lostChanges, .opening), (.refused, .opening), (.done, .announcing), (.done, .purging),
            (.done, .done),
        ]
        for (outcome, step) in walk {
            _ = instance.onOutcome(outcome)
            #expect(instance.step == step)
        }
        #expect(instance.patience == .seconds(3))
        #expect(SplitInstance(isFenced: true).step == .opening)
    }

    @Test("a family has all descendants, and a founder's slots are the map's")
    func family() {
        var map = SlotMap(founding: 3)
        for group in map.groups {
            #expect(Holding(founding: group, of: 3)?.slots == map.range(of: group))
        }
        for (parent, slot) in [(2, 30_000), (3, 31_000), (2, 25_000), (0, 9)] {
            map.begin(GroupID(UInt32(parent)), at: Slot(slot)!)
            if parent > 0 { map.finish(GroupID(UInt32(map.count - 1))) }
        }
        let families = (0..<8).map { map.family(of: GroupID($0)).map(\.rawValue) }
        #expect(families == [[0], [1], [2, 3, 4, 5], [3, 4], [4], [5], [], []])
    }

    @Test("the middle halves the load, unless one merchant has nearly all")
    func middle() {
        let (low, middle, high) = (Slot(1)!, Slot(50)!, Slot(900)!)
        #expect(Slot(halving: [[low: 30, middle: 30, high: 40]]) == high)
        #expect(Slot(halving: [[low: 10], [low: 1, middle: 500, high: 500]]) == middle)
        #expect(Slot(halving: [[low: 2, middle: 95, high: 3]]) == nil)
        #expect(Slot(halving: [[low: 2], [:]]) == nil)
    }
}

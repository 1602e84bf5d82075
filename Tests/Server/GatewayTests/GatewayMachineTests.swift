import CAllocations
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Testing

/// A shard's log entries applied to a table, whole or not at all.
@Suite struct GatewayMachineTests {
    @Test("an aggregate is small, because tables and queues move it about")
    func size() {
        #expect(MemoryLayout<GatewayAggregate>.size <= 64)
    }

    private let group = GroupID(0)
    private var table = AggregateTable<GatewayAggregate>(cleanCountMax: 64)

    private mutating func apply(
        _ events: [ShardEvent], at stamp: Timestamp = Samples.now, keepsBytes: Bool = false
    ) throws -> ApplyVerdict {
        let payload = ShardEntry(stamp: stamp, events: events, keepsBytes: keepsBytes).encoded
        // As the shard does: only the rows that the entry names are loaded.
        let decoded = try GatewayMachine.entry(of: payload)
        let keys = GatewayMachine.keys(of: decoded, in: group)
        for key in keys.all where !table.knows(key) {
            table.admit(key, nil)
        }
        return GatewayMachine.apply(decoded, in: group, to: &table)
    }

    private func key(_ id: PaymentID) -> AggregateKey {
        AggregateKey(group: group, kind: AggregateKind(rawValue: 1), id: id.stem.text)
    }

    private func payment(_ id: PaymentID) -> Payment? {
        guard case .payment(let payment) = table[key(id)] else { return nil }
        return payment.payment
    }

    private func paid(_ id: PaymentID) throws -> (Payment, [PaymentEvent]) {
        var traces = TraceAllocator(shard: 0, next: 0)
        let context = DecisionContext(
            now: Samples.now, link: "acquirer",
            fees: FeeSchedule(basisPoints: 290, fixedMinorUnits: 30))
        var payment = Payment(Samples.creation(id))
        var events: [PaymentEvent] = []
        let commands: [PaymentCommand] = [
            .confirm(method: nil),
            .answered(.authorization(attempt: 0), .approved(code: "A1", .absent)),
        ]
        for command in commands {
            guard
                case .success(let decided) = payment.decide(command, in: context, traces: &traces)
            else { continue }
            for event in decided { try payment.evolve(event) }
            events += decided
        }
        return (payment, events)
    }

    @Test("a payment made and approved in one entry is posted to balanced books")
    mutating func books() throws {
        let id = Samples.payment(10)
        let (after, events) = try paid(id)
        let verdict = try apply([
            .methodCreated(Samples.method),
            .payment(
                PaymentScope(after), base: 0, events: [.created(Samples.creation(id))] + events),
        ])
        #expect(verdict == .applied)
        #expect(payment(id) == after)
        #expect(after.status == .succeeded(attempt: 0))
        var total: Int64 = 0
        var merchantNet: Int64 = 0
        for row in table.takeDirty() where row.key.kind == AggregateKind(rawValue: 4) {
            guard case .books(let balances, _) = try GatewayAggregate(row: row) else { continue }
            total += balances.total
            merchantNet -= balances[.merchantPending]
        }
        #expect(total == 0)
        // 1000 less 2.9 % and 30: 29 and 30 are the fee.
        #expect(merchantNet == 1000 - 59)
    }

    @Test(
        "a replica applies a payment with few allocations", .tags(.long),
        .enabled(if: CAllocationsAreOptimized())
    )
    mutating func allocations() throws {
        var counts: [Int] = []
        _ = try apply([.postings(.begun)])
        for number in UInt64(100)..<140 {
            let id = Samples.payment(number)
            let (after, events) = try paid(id)
            let facts: [ShardEvent] = [
                .eventsKept, .testClock(lead: 0), .countsInTotals(withTurnover: true),
                .payment(
                    PaymentScope(after), base: 0,
                    events: [.created(Samples.creation(id))] + events),
            ]
            let before = CAllocationsOfThread()
            _ = try apply(facts)
            counts.append(Int(CAllocationsOfThread() - before))
        }
        #expect(counts.sorted()[counts.count / 2] <= 80)
    }

    @Test(
        "a waiting payment is no open row, and late money reaches its own link's books",
        arguments: Payee.allCases)
    mutating func lateMoney(payee: Payee) throws {
        let id = Samples.payment(12)
        var (payment, traces) = (Payment(Samples.creation(id)), TraceAllocator(shard: 0, next: 0))
        _ = try apply([.payment(PaymentScope(payment), base: 0, events: [.created(payment.facts)])])
        let wallet = PaymentMethodSnapshot(
            id: Samples.method.id, instrument: .regional(.wechatPay), billing: BillingDetails())
        var (listing, euros) = (PaymentUpdate(), PaymentUpdate())
        listing.methods = .set(MethodTerms(kinds: [.wechatPay]))
        euros.amount = Money(minorUnits: 700, currency: try #require(Currency(code: "eur")))
        let steps: [(PaymentCommand, isOpen: Bool)] = [
            (.update(listing, method: nil), false), (.confirm(method: wallet), true),
            (.payer(.failed(attempt: 0, Decline(reason: .attemptExpired))), false),
            (.update(euros, method: nil), false), (.confirm(method: wallet), true),
            (.processor(.accepted(attempt: 1, CustomerAction(code: "A"), seconds: 60)), false),
            (
                .payer(
                    .received(attempt: 0, [PayerCredit(id: "E", amount: 1000, currency: "usd")])),
                true
            ),
            (.payer(.orderRefunds), true),
        ]
        for (command, isOpen) in steps {
            var context = DecisionContext(
                now: Samples.now, link: "link\(payment.attempts.count)",
                fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
            context.arrangement = Arrangement(payee: payment.attempts.isEmpty ? payee : .merchant)
            let (base, events) = (
                payment.version, try payment.decide(command, in: context, traces: &traces).get()
            )
            for event in events { try payment.evolve(event) }
            _ = try apply([.payment(PaymentScope(payment), base: base, events: events)])
            #expect(table[key(id)]?.row(key: key(id)).isOpen == isOpen)
        }
        var suspense: [String: Int64] = [:]
        for row in table.takeDirty() {
            guard case .books(let sums, _) = try GatewayAggregate(row: row) else { continue }
            suspense[row.key.id] = sums[.suspense]
        }
        #expect(suspense == (payee == .gateway ? ["link:link0:usd:test": -1000] : [:]))
    }

    /// The merchant's balance in the books, as a leader looks at it.
    private var balance: Int64 {
        let id = "\(Samples.merchant):usd:test"
        let key = AggregateKey(group: group, kind: AggregateKind(rawValue: 4), id: id)
        guard case .books(let sums, _) = table[key] else { return 0 }
        return sums.merchantBalance
    }

    @Test("an entry names the rows that booking back an overtaken capture reads")
    mutating func overtakenCapture() throws {
        let id = Samples.payment(13)
        let creation = Samples.creation(id, capture: .manual)
        var (payment, traces) = (Payment(creation), TraceAllocator(shard: 0, next: 0))
        _ = try apply([.payment(PaymentScope(payment), base: 0, events: [.created(creation)])])
        var context = DecisionContext(
            now: Samples.now, link: "adyen", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        context.arrangement = Arrangement()
        let facts = try #require(ProcessorFacts(id: "psp"))
        let commands: [PaymentCommand] = [
            .confirm(method: nil), .processor(.identified(attempt: 0, facts)),
            .answered(.authorization(attempt: 0), .approved(code: "", .absent)),
            .capture(amount: nil), .effectAcknowledged(number: 0),
            .processor(.unordered(.refund(amount: 100, id: "r", hasFailed: false))),
            .processor(.unordered(.capture(amount: 600, sequence: 0))),
        ]
        for command in commands {
            let base = payment.version
            let events = try payment.decide(command, in: context, traces: &traces).get()
            for event in events { try payment.evolve(event) }
            let verdict = try apply([
                .eventsKept, .testClock(lead: 0), .countsInTotals(withTurnover: true),
                .payment(PaymentScope(payment), base: base, events: events),
            ])
            #expect(verdict == .applied)
        }
        #expect(self.payment(id)?.amountReceived == 600)
        #expect(balance == 500)
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        var counted: [Int64] = []
        if case .turnover(let found)? = table[.turnover(owner, in: group)] {
            #expect(found.countedFrom == nil)
            counted = found.days.flatMap {
                [$0.sales.paymentCount, $0.sales.volume, $0.sales.refunded]
            }
        }
        #expect(counted == [1, 600, 100])
    }

    @Test("the balance follows every entry: charges, refunds before their word, disputes")
    mutating func balances() throws {
        let ids = [Samples.payment(40), Samples.payment(41)]
        for id in ids {
            let (after, events) = try paid(id)
            _ = try apply([
                .payment(
                    PaymentScope(after), base: 0,
                    events: [.created(Samples.creation(id))] + events)
            ])
        }
        #expect(balance == 2 * 941)
        try run(.refund(amount: 600, reason: nil, metadata: []), on: ids[0])
        #expect(balance == 1282)
        try run(.effectAcknowledged(number: 0), on: ids[0])
        #expect(balance == 1282)
        try run(.refund(amount: 400, reason: nil, metadata: []), on: ids[0])
        try run(.effectRefused(number: 1, responseCode: "57"), on: ids[0])
        #expect(balance == 1282)
        let opened = DisputeCase(
            caseNumber: "A", amount: Money(minorUnits: 1000, currency: Samples.usd),
            reason: .fraudulent, isInquiry: false, evidenceDue: Samples.now)
        try run(.openDispute(opened), on: ids[1])
        #expect(balance == 282)
        try run(.refund(amount: 400, reason: nil, metadata: []), on: ids[0])
        #expect(balance == -118)
        try run(.closeDispute(number: 0, .won), on: ids[1])
        #expect(balance == 882)
    }

    @Test("an entry decided on an old version changes nothing at all")
    mutating func stale() throws {
        let id = Samples.payment(11)
        let (after, events) = try paid(id)
        _ = try apply([
            .payment(
                PaymentScope(after), base: 0, events: [.created(Samples.creation(id))] + events)
        ])
        let before = payment(id)
        let verdict = try apply([
            .keyCompleted(Samples.key(1), .refused(.methodMissing), payment: nil),
            .payment(
                PaymentScope(after), base: 1,
                events: [.canceled(reason: nil, at: Samples.now, reversals: [])]),
        ])
        #expect(verdict == .stale(key(id)))
        #expect(payment(id) == before)
        #expect(
            try apply([.keyCompleted(Samples.key(1), .refused(.methodMissing), payment: nil)])
                == .applied)
    }

    @Test("a key is claimed once, completed once, and free again after its lifetime")
    mutating func keys() throws {
        let id = Samples.payment(12)
        let (after, events) = try paid(id)
        let create = ShardEvent.payment(
            PaymentScope(after), base: 0, events: [.created(Samples.creation(id))] + events)
        let awaited = AwaitedOutcome.attempt(id, number: 0)
        #expect(
            try apply([create, .keyClaimed(Samples.key(7), awaited: awaited)]) == .applied)
        let second = try apply([.keyClaimed(Samples.key(7, requestID: "req_2"), awaited: awaited)])
        #expect(second != .applied)
        let foreign = try apply([
            .keyCompleted(Samples.key(7, requestID: "req_2"), .payment, payment: id)
        ])
        #expect(foreign != .applied)
        #expect(
            try apply([.keyCompleted(Samples.key(7), .payment, payment: id)]) == .applied)
        #expect(
            try apply([.keyCompleted(Samples.key(7), .payment, payment: id)]) != .applied)
        let later = Samples.now.advanced(
            byMilliseconds: IdempotencyRecord.lifetimeMilliseconds + 1)
        let anew = try apply(
            [.keyCompleted(Samples.key(7, requestID: "req_3"), .payment, payment: id)], at: later)
        #expect(anew == .applied)
    }

    @Test("a minted key has a row of its own kind, and is free again after a minute")
    mutating func mintedKeys() throws {
        let minted = IdempotencyClaim.minted(from: Samples.Chance(seed: 21))
        let key = KeyFacts(merchant: Samples.merchant, claim: minted, requestID: "req_1")
        let other = KeyFacts(merchant: Samples.merchant, claim: minted, requestID: "req_2")
        let id = Samples.payment(15)
        let (after, events) = try paid(id)
        let create = ShardEvent.payment(
            PaymentScope(after), base: 0, events: [.created(Samples.creation(id))] + events)
        let awaited = AwaitedOutcome.attempt(id, number: 0)
        #expect(try apply([create, .keyClaimed(key, awaited: awaited)]) == .applied)
        #expect(try apply([.keyClaimed(other, awaited: awaited)]) != .applied)
        let rows = table.takeDirty().filter { $0.key.kind == AggregateKind(rawValue: 6) }
        #expect(rows.count == 1 && rows[0].isOpen && rows[0].key.id.count == 24)
        let lifetime = IdempotencyRecord.mintedLifetimeMilliseconds
        // Even in flight: its caller no longer waits.
        let late = Samples.now.advanced(byMilliseconds: lifetime + 1)
        #expect(try apply([.keyClaimed(other, awaited: awaited)], at: late) == .applied)
        let expired = GatewayMachine.expired(in: group, table)
        #expect(expired.map(\.kind.rawValue) == [3, 6, 8, 13, 14, 20, 27, 32, 38, 49, 50, 200])
        #expect(expired[1].createdBefore == late.milliseconds - lifetime - 60_000)
    }

    @Test("an attempt that a merchant's account tells displaces none with its reference")
    mutating func forgedReference() throws {
        let (first, events) = try paid(Samples.payment(16))
        let (trace, creation) = (first.attempts[0].trace, Samples.creation(Samples.payment(17)))
        var (forged, way) = (Payment(creation), Arrangement(payee: .merchant))
        way.isIndexedByAccount = true
        let started = try #require(
            forged.events(
                resuming: trace, way, method: first.attempts[0].method, scale: .same,
                at: Samples.now))
        for event in started { try forged.evolve(event) }
        let own = [PaymentEvent.created(Samples.creation(first.id))] + events
        _ = try apply([.payment(PaymentScope(first), base: 0, events: own)])
        _ = try apply([
            .payment(PaymentScope(forged), base: 0, events: [.created(creation)] + started)
        ])
        let rows = table.takeDirty().filter { $0.key.kind == AggregateKind(rawValue: 7) }
        let name = "\(trace.reference):acquirer"
        #expect(rows.map(\.key.id).sorted() == [name, "\(name)/\(forged.merchant)"])
    }

    @Test("an attempt is found by its link and reference, from the entry that begins it on")
    mutating func attemptIndex() throws {
        let id = Samples.payment(16)
        let (after, events) = try paid(id)
        let entry = [
            ShardEvent.payment(
                PaymentScope(after), base: 0, events: [.created(Samples.creation(id))] + events)
        ]
        _ = try apply(entry)
        let kind = AggregateKind(rawValue: 7)
        let rows = table.takeDirty().filter { $0.key.kind == kind }
        try #require(rows.count == 1)
        #expect(rows[0].key.id == "\(after.attempts[0].trace.reference):acquirer")
        let place = PaymentIndexEntry(
            payment: id, number: 0, created: after.attempts[0].trace.transmittedAt)
        #expect(try GatewayAggregate(row: rows[0]) == .attempt(place))
        // The log alone makes the same row again.
        table = AggregateTable(cleanCountMax: 64)
        _ = try apply(entry)
        #expect(table.takeDirty().filter { $0.key.kind == kind } == rows)
    }

    /// Applies the decision on the payment's row.
    private mutating func run(_ command: PaymentCommand, on id: PaymentID) throws {
        var traces = TraceAllocator(shard: 0, next: 100)
        let context = DecisionContext(
            now: Samples.now, link: "acquirer",
            fees: FeeSchedule(basisPoints: 290, fixedMinorUnits: 30))
        let before = try #require(payment(id))
        let events = try before.decide(command, in: context, traces: &traces).get()
        var after = before
        for event in events { try after.evolve(event) }
        let verdict = try apply([
            .payment(PaymentScope(after), base: before.version, events: events)
        ])
        #expect(verdict == .applied)
    }

    private mutating func dueRows() -> [AggregateRow] {
        table.takeDirty().filter { $0.key.kind == AggregateKind(rawValue: 8) }
    }

    @Test("a hold is due at its end, and no more once it is captured; a payment without is never")
    mutating func due() throws {
        let id = Samples.payment(17)
        let creation = Samples.creation(id, capture: .manual)
        _ = try apply([
            .payment(PaymentScope(Payment(creation)), base: 0, events: [.created(creation)])
        ])
        try run(.confirm(method: nil), on: id)
        #expect(dueRows() == [])
        table.written()
        let approval = AcquirerAnswer.approved(code: "A1", .absent)
        try run(.answered(.authorization(attempt: 0), approval), on: id)
        let end = Samples.now.advanced(byMilliseconds: 7 * 86_400_000)
        let held = dueRows()
        table.written()
        #expect(held.map(\.created) == [end.milliseconds])
        #expect(held.map(\.owner) == [""])
        #expect(try held.map { try GatewayAggregate(row: $0) } == [.due(.payment(id), at: end)])
        try run(.capture(amount: 400), on: id)
        let captured = dueRows()
        table.written()
        #expect(captured.map(\.key) == held.map(\.key))
        #expect(try captured.map { try GatewayAggregate(row: $0) } == [.due(.payment(id), at: nil)])
        // The bound below which the store removes rows.
        let bound = GatewayMachine.expired(in: group, table)[2].createdBefore
        #expect(captured[0].created < bound && bound < held[0].created)

        let (after, events) = try paid(Samples.payment(18))
        let first = [.created(Samples.creation(Samples.payment(18)))] + events
        _ = try apply([.payment(PaymentScope(after), base: 0, events: first)])
        #expect(dueRows() == [])
    }

    @Test("a setup intent is due while its cardholder is asked")
    mutating func setupDue() throws {
        let kind = AggregateKind(rawValue: 20)
        let challenge = Challenge(
            number: 2, method: Samples.method.snapshot, presence: ConfirmationContext(),
            attempt: nil,
            created: Samples.now)
        let asked = WireSamples.setup.beginning(with: [.actionRequired(challenge)])
        _ = try apply([.recordChanged(.setupIntent(asked), told: .setupCreated)])
        let due = table.takeDirty().filter { $0.key.kind == kind }
        table.written()
        #expect(due.map(\.created) == [challenge.expires.milliseconds])
        let ended = asked.committing([.authenticationFailed(at: challenge.expires)])
        _ = try apply([.recordChanged(.setupIntent(ended), told: .setupFailed)])
        let over = table.takeDirty().filter { $0.key.kind == kind }
        #expect(over.map(\.key) == due.map(\.key))
        #expect(over.map(\.created) == [0])
    }

    @Test("a due row keeps its released bytes until an entry names owners, and its key after that")
    mutating func dueOwners() throws {
        let challenge = Challenge(
            number: 2, method: Samples.method.snapshot, presence: ConfirmationContext(),
            attempt: nil, created: Samples.now)
        let asked = MerchantRecord.setupIntent(
            WireSamples.setup.beginning(with: [.actionRequired(challenge)]))
        let id = try #require(asked.id)
        var rows: [AggregateRow] = []
        for marks in [[], [ShardEvent.dueOwnersNamed]] {
            table = AggregateTable(cleanCountMax: 64)
            _ = try apply([.recordChanged(asked, told: nil)] + marks)
            rows += table.takeDirty().filter { $0.key.kind.rawValue == 20 }
        }
        try #require(rows.count == 2)
        var released = ByteWriter()
        released.fields(id.stem, challenge.expires as Timestamp?)
        #expect(rows[0].payload == released.bytes && rows[0].key.id == id.stem.text)
        #expect(rows[1].key == rows[0].key && rows.map(\.owner) == ["", ""])
        #expect(
            try rows.map { try GatewayAggregate(row: $0) }
                == [false, true].map {
                    .due(.record(id, of: asked.owner, namesOwner: $0), at: challenge.expires)
                })
    }

    @Test("an event about an endpoint has none of its secrets")
    mutating func endpointDisabled() throws {
        let endpoint = WireSamples.endpoint
        _ = try apply([.recordChanged(.endpoint(endpoint), told: nil)])
        table.written()
        let disabled = endpoint.disabledForFailures(at: Samples.now)
        _ = try apply([.recordChanged(.endpoint(disabled), told: .endpointDisabled)])
        let rows = table.takeDirty()
        let copy = try #require(rows.first { $0.key.kind == AggregateKind(rawValue: 14) })
        let secret = try #require(endpoint.secrets.first?.text)
        #expect(!String(decoding: copy.payload, as: UTF8.self).contains(secret))
        #expect(String(decoding: copy.payload, as: UTF8.self).contains(endpoint.url))
    }

    @Test("rows read back are the aggregates that were written")
    mutating func rows() throws {
        let id = Samples.payment(13)
        let (after, events) = try paid(id)
        _ = try apply([
            .methodCreated(Samples.method),
            .payment(
                PaymentScope(after), base: 0, events: [.created(Samples.creation(id))] + events),
            .keyCompleted(Samples.key(9), .payment, payment: id),
        ])
        let rows = table.takeDirty()
        #expect(rows.count == 7)
        for row in rows {
            let aggregate = try GatewayAggregate(row: row)
            #expect(aggregate.row(key: row.key) == row)
        }
    }

    @Test("the second form of an entry differs in its first byte, and is replayed in the first")
    func secondForm() throws {
        let stamp = Timestamp(milliseconds: 3)
        let entry = ShardEntry(stamp: stamp, events: [.eventsKept], keepsBytes: true)
        #expect(entry.encoded == [2, 6, 1, 5])
        #expect(try ShardEntry.stamp(of: entry.encoded) == stamp)
        let replay = ShardEntry(stamp: stamp, events: [.replayed([entry])])
        #expect(replay.encoded == [1, 6, 1, 60, 1, 1, 6, 1, 5])
    }

    @Test("both forms of an entry give the same rows, with one payment in it or two")
    mutating func formsAgree() throws {
        func facts(_ seed: UInt8) throws -> (begun: [ShardEvent], ended: [ShardEvent]) {
            let id = Samples.payment(UInt64(seed))
            let (after, events) = try paid(id)
            let (scope, key) = (PaymentScope(after), Samples.key(seed))
            let first = [PaymentEvent.created(Samples.creation(id)), events[0]]
            let begun: [ShardEvent] = [
                .payment(scope, base: 0, events: first),
                .keyClaimed(key, awaited: .attempt(id, number: 0)),
            ]
            let ended: [ShardEvent] = [
                .payment(scope, base: 2, events: Array(events[1...])),
                .keyCompleted(key, .payment, payment: id),
            ]
            return (begun, ended)
        }
        let (one, two, three) = (try facts(1), try facts(2), try facts(3))
        let entries = [one.begun, one.ended, two.begun + three.begun, two.ended + three.ended]
        var rows: [[AggregateRow]] = []
        for isLean in [false, true] {
            table = AggregateTable(cleanCountMax: 64)
            for events in entries {
                #expect(try apply([.eventsKept] + events, keepsBytes: isLean) == .applied)
            }
            _ = table.takeWindow(sheds: isLean)
            #expect(try payment(Samples.payment(1)) == paid(Samples.payment(1)).0)
            rows.append(table.takeDirty())
        }
        #expect(rows[1] == rows[0])
    }

    @Test(
        "an entry cut anywhere is refused, and never traps", arguments: [false, true])
    func truncated(keepsBytes: Bool) throws {
        let id = Samples.payment(14)
        let (after, events) = try paid(id)
        let entry = ShardEntry(
            stamp: Samples.now,
            events: [
                .methodCreated(Samples.method),
                .payment(
                    PaymentScope(after), base: 0,
                    events: [.created(Samples.creation(id))] + events),
                .keyClaimed(Samples.key(3), awaited: .attempt(id, number: 0)),
                .keyCompleted(Samples.key(4), .refused(.alreadyRefunded), payment: nil),
            ], keepsBytes: keepsBytes)
        let bytes = entry.encoded
        #expect(try ShardEntry(encoded: bytes) == entry)
        for count in 0..<bytes.count {
            #expect(throws: DecodingError.self) {
                try ShardEntry(encoded: Array(bytes.prefix(count)))
            }
        }
        #expect(throws: DecodingError.self) { try ShardEntry(encoded: [9] + bytes.dropFirst()) }
    }
}

import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import StoredCards
import Testing
import Topology

enum StoredCardSamples {
    static let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
    static let id = Samples.method.id
    static let customer = CustomerID(stem: id.stem)
    static let name = StoredCardName(customer: "c", method: "m")!
    static let reference = CardReference(link: "l", payee: .merchant, name: name, origin: .saved)
    static let entry = StoredCardEntry(
        method: id, owner: owner, reference: reference, released: nil)
    static let release = CardRelease(
        stem: id.stem, owner: owner, customer: customer, due: Timestamp(milliseconds: 1), version: 1
    )
    static let number = CardFacts(
        brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 1, year: 2026)!, funding: .debit,
        fingerprint: "vault", hasVerificationCode: false, historyKey: 7)
    static let bringIn = StoredCardCommand.bringIn(link: "l", name, BillingDetails(), [])
    static let addNumber = StoredCardCommand.addNumber(
        NewPaymentMethod(
            id: id, instrument: .card(number), sealedCard: [1], verificationCode: nil,
            billing: BillingDetails(), metadata: []))

    static func card(_ lastFour: String = "4242", year: Int = 2030, fingerprint: String = "f")
        -> ProcessorCard
    {
        ProcessorCard(
            brand: .visa, lastFour: lastFour, expiry: CardExpiry(month: 12, year: year)!,
            fingerprint: fingerprint, stored: name)!
    }

    static func method(
        _ origin: CardReference.Origin = .saved,
        of holder: PaymentMethod.Owner = .customer(customer)
    ) -> PaymentMethod {
        PaymentMethod(
            id: id, merchant: owner.merchant, isLive: false, created: Samples.now,
            instrument: .card(card().facts(at: "l", payee: .merchant, origin: origin)),
            sealedCard: [], billing: BillingDetails(), metadata: [], owner: holder)
    }
}

/// The life of a card by reference, as replicas apply it.
@Suite struct StoredCardTests {
    private typealias Cards = StoredCardSamples

    private struct Shard {
        private let group = GroupID(0)
        private var table = AggregateTable<GatewayAggregate>(cleanCountMax: 64)
        private var methodKey: AggregateKey { .record(RecordID(.method, Cards.id.stem), in: group) }
        private var key: AggregateKey { .record(RecordID(.storedCard, Cards.id.stem), in: group) }

        init(with method: PaymentMethod) { apply(.methodCreated(method)) }

        mutating func apply(_ event: ShardEvent) {
            let entry = ShardEntry(stamp: Samples.now, events: [event])
            let keys = GatewayMachine.keys(of: entry, in: group)
            for known in keys.known + keys.created + [key] where !table.knows(known) {
                table.admit(known, nil)
            }
            #expect(GatewayMachine.apply(entry, in: group, to: &table) == .applied)
        }

        mutating func store(_ method: PaymentMethod?) throws {
            apply(.recordChanged(.method(try #require(method)), told: nil))
        }

        mutating func erase() { apply(.erased([RowName(methodKey)])) }
        mutating func finishRemoval() { apply(.removed([RowName(key)])) }

        var method: PaymentMethod { PaymentMethod(record: table[methodKey]!.record!)! }
        var entry: StoredCardEntry? { table[key]?.record.flatMap { StoredCardEntry(record: $0) } }
        var column: String? { table[key]?.row(key: key).owner }

        var isDue: Bool {
            let id = AggregateKey(
                group: group, kind: AggregateKind(rawValue: RowKind.sessionDue.rawValue),
                id: "\(Cards.id.stem.text):\(RecordKind.storedCard.rawValue)")
            guard table.knows(id), case .due(_, let time)? = table[id] else { return false }
            return time != nil
        }
    }

    private enum End: CaseIterable { case detached, erased, released, carried }

    private func end(_ shard: inout Shard, by end: End) throws {
        switch end {
        case .detached: try shard.store(shard.method.owned(by: .detached))
        case .erased: shard.erase()
        case .released: try shard.store(shard.method.withoutReference)
        case .carried: shard.apply(.recordCarried(.method(shard.method.owned(by: .detached))))
        }
    }

    @Test("each end of a saved card orders its removal, once") func removal() throws {
        for way in End.allCases {
            var shard = Shard(with: Cards.method())
            #expect(shard.entry == Cards.entry && !shard.isDue)
            try end(&shard, by: way)
            #expect(shard.entry?.reference == Cards.reference && shard.isDue, "\(way)")
            shard.finishRemoval()
            shard.erase()
            #expect(shard.entry == nil && shard.method.reference == nil, "\(way)")
        }
    }

    @Test("a card that was brought in is only forgotten") func broughtIn() throws {
        for way in End.allCases {
            var shard = Shard(with: Cards.method(.broughtIn))
            #expect(shard.entry != nil)
            try end(&shard, by: way)
            #expect(shard.entry == nil && !shard.isDue, "\(way)")
        }
    }

    @Test("the order outlives the erasure of a detached card") func erasure() throws {
        var shard = Shard(with: Cards.method(of: .detached))
        shard.erase()
        #expect(shard.entry?.released == Samples.now && shard.isDue)
    }

    @Test("a card without a customer is kept, and may get one") func guest() throws {
        var shard = Shard(with: Cards.method(of: .none))
        try shard.store(shard.method.owned(by: .customer(Cards.customer)))
        #expect(shard.entry == Cards.entry && !shard.isDue)
        #expect(shard.column?.count == 16)
    }

    @Test("an added number survives a new expiry, and not new digits") func number() throws {
        var shard = Shard(with: Cards.method())
        try shard.store(shard.method.adding(Cards.number, sealedCard: [1]))
        #expect(shard.method.instrument.card?.custody == .both(Cards.reference))
        #expect(shard.method.instrument.fingerprint == "f" && shard.method.sealedCard == [1])
        try shard.store(shard.method.updated(to: Cards.card(year: 2033)))
        #expect(shard.method.instrument.card?.expiry.year == 2033 && shard.method.sealedCard == [1])
        for other in [Cards.card("1881"), Cards.card(fingerprint: "g")] {
            let next = try #require(shard.method.updated(to: other)).replacing(shard.method)
            #expect(next.instrument.card?.custody == .processor(Cards.reference))
            #expect(next.sealedCard == [] && next.instrument.card?.historyKey == 0)
        }
        #expect(shard.entry == Cards.entry)
        try shard.store(shard.method.withoutReference)
        #expect(shard.method.instrument.card?.custody == .vault && shard.method.sealedCard == [1])
    }

    @Test("the same facts, and a detached card, make no version") func unchanged() {
        #expect(Cards.method().updated(to: Cards.card()) == nil)
        #expect(Cards.method().updated(to: Cards.card(fingerprint: "")) == nil)
        #expect(Cards.method(of: .detached).updated(to: Cards.card("1881")) == nil)
    }

    @Test("another number, a second one, and a merchant's expiry are refused") func refusals()
        throws
    {
        var update = PaymentMethodUpdate()
        let both = try Cards.method().adding(Cards.number, sealedCard: [1])
        #expect(throws: Refusal.object(.storedCard(.takesNoNumber))) {
            try both.adding(Cards.number, sealedCard: [2])
        }
        #expect(throws: Refusal.object(.storedCard(.otherNumber))) {
            try Cards.method().updated(to: Cards.card("1881"))?
                .adding(Cards.number, sealedCard: [1])
        }
        func edit() throws -> MerchantRecord {
            try RecordEdit.updateMethod(Cards.id, update).decide(
                in: EditContext(
                    id: RecordID(.method, Cards.id.stem), owner: Cards.owner, now: Samples.now,
                    stored: .method(both)))
        }
        update.expiryYear = 2030
        #expect(try edit() == .method(both))
        update.expiryYear = 2031
        #expect(throws: Refusal.object(.storedCard(.expiryIsProcessors))) { try edit() }
    }

    @Test("records, refusals and asks keep their bytes") func bytes() throws {
        func pin<Value: BinaryCodable & Equatable>(_ value: Value, _ bytes: [UInt8]) throws {
            #expect(value.encoded == bytes)
            #expect(try Value(encoded: bytes) == value)
        }
        let (stem, merchant) = (Array(Cards.id.stem.text.utf8), Samples.merchant.stem.text.utf8)
        let (owner, name) = (Array(merchant) + [0], [1, 99, 1, 109] as [UInt8])
        let reference: [UInt8] = [1, 108, 1] + name + [0]
        try pin(MerchantRecord.storedCard(Cards.entry), [[66], stem, owner, reference, [0]].flat)
        try pin(
            MerchantRecord.cardRelease(Cards.release), [[67], stem, owner, [1], stem, [2, 1]].flat)
        let plain: [(StoredCardRefusal, UInt8)] = [
            (.noSuchLink, 0), (.sharedAccount, 1), (.noCredential, 2), (.notAtProcessor, 3),
            (.processorSilent, 4), (.beingRemoved, 6), (.takesNoNumber, 7), (.otherNumber, 8),
            (.expiryIsProcessors, 9),
        ]
        for (refusal, tag) in plain { try pin(ObjectRefusal.storedCard(refusal), [66, tag]) }
        try pin(ObjectRefusal.storedCard(.known(Cards.id)), [66, 5] + stem)
        let slots = try #require(SlotRange(0..<1))
        try pin(
            CardNotice(Cards.name, link: "l", account: nil, slots: slots), name + [1, 108, 0, 0, 0])
        try pin(CardReceipt(isTaken: true), [1])
        #expect(CardNotice.tag == [0xCC])
    }
}

extension [[UInt8]] {
    fileprivate var flat: [UInt8] { flatMap { $0 } }
}

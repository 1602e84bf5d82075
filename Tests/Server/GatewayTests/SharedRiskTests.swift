import FraudLab
import Gateway
import Payments
import Primitives
import Requests
import Risk
import Testing

/// A shard's leader on a node of its own, and its replicas' rows.
private struct Leader {
    var cards: SharedCards
    var radar: Radar
    var cursor = CardTable.Cursor()
    var rows: [String: StoredSlot] = [:]
    var knownRows: [String: [UInt8]] = [:]

    init(countMax: Int? = nil, rows: [String: StoredSlot] = [:], at now: Timestamp = Samples.now) {
        cards = SharedCards(countMax: countMax ?? CardTable.usualCountMax)
        radar = Radar(cards: cards)
        radar.hasSharedRisk = true
        radar.profiles = ProfileTable(countMax: countMax ?? ProfileTable.usualCountMax)
        radar.profiles?.keepsKnown = true
        self.rows = rows
        for case .profile(let stored) in rows.values { radar.profiles?.admit(stored) }
        for case .history(let stored, let slot) in rows.values {
            radar.histories.admit(stored, slot: slot, at: now)
        }
        radar.histories.endReading()
    }

    mutating func recall(_ payment: Payment, at now: Timestamp) throws {
        let seen = Observation(
            of: MerchantMode(merchant: payment.merchant, isLive: true),
            instrument: try #require(payment.method).instrument,
            customer: payment.terms.details.customer)
        for key in radar.profiles?.missingKeys(of: seen) ?? [] {
            if let bytes = knownRows[key.name] { radar.profiles?.recall(bytes, at: now) }
        }
    }
}

/// Plays transactions as live payments at the leaders of their merchants.
private struct Shards {
    var leaders: [Leader]
    var sharesCards = true
    private var unreported: [(at: Timestamp, payment: Payment, place: Int)] = []
    private var addresses: [UInt64: Int] = [:]

    init(_ leaders: [Leader]) { self.leaders = leaders }

    /// Commits the changed rows, and exchanges the histories.
    mutating func settle(at now: Timestamp) throws {
        for place in leaders.indices {
            for row in leaders[place].radar.takeRows() {
                let bytes = row.encoded
                if bytes[0] == RowKind.knownProfile.rawValue {
                    leaders[place].knownRows[row.id] = row.bytes
                }
                leaders[place].rows["\(bytes[0]) \(row.id)"] = StoredSlot(
                    try OpaqueRow(encoded: bytes))
            }
            let (news, next) = leaders[place].cards.table.news(
                after: leaders[place].cursor, countMax: .max)
            leaders[place].cursor = next
            for other in leaders.indices where other != place {
                for one in news { leaders[other].cards.table.merge(one, from: .peer, at: now) }
            }
        }
    }

    /// An issuer reports a fraud after a day.
    mutating func pay(_ one: Transaction, _ rules: RuleSet = RuleSet([])) throws -> RiskDecision {
        while let due = unreported.first, due.at.advanced(byMilliseconds: 86_400_000) < one.at {
            try leaders[due.place].recall(due.payment, at: one.at)
            leaders[due.place].radar.countFraud(
                of: due.payment, by: .issuer, isFirst: true, at: one.at)
            unreported.removeFirst()
            try settle(at: one.at)
        }
        let place = Int((one.observation.merchant ?? 0) % UInt64(leaders.count))
        var (payment, payer) = payment(one)
        let method = try #require(payment.method)
        let presence = ConfirmationContext(screening: Screening(payer))
        try leaders[place].recall(payment, at: one.at)
        let decision = leaders[place].radar.decide(
            payment, method, presence, authenticates: false, rules, at: one.at)
        // As in a replay, only card testing keeps a payment from happening.
        var counted = decision
        counted.action = decision.run == nil ? .allow : .block
        leaders[place].radar.count(
            payment, method.instrument, Screening(payer, decision: counted), at: one.at)
        var traces = TraceAllocator(shard: 0, next: 0)
        let context = DecisionContext(
            now: one.at, link: "acquirer", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        let commands: [PaymentCommand] = [
            .confirm(method: nil, presence, authenticates: false),
            .answered(.authorization(attempt: 0), .approved(code: "A1", .absent)),
        ]
        if decision.run == nil, one.isDeclined || one.isFraud {
            for command in commands {
                for event in try payment.decide(command, in: context, traces: &traces).get() {
                    try payment.evolve(event)
                }
            }
            if one.isDeclined {
                leaders[place].radar.count(
                    Decline(reason: .fraudulent), of: payment.attempts[0], payment, at: one.at)
            } else {
                unreported.append((one.at, payment, place))
            }
        }
        try settle(at: one.at)
        return try RiskDecision(encoded: decision.encoded)
    }

    private mutating func payment(_ one: Transaction) -> (Payment, Payer) {
        let seen = one.observation
        let (card, merchant) = (seen.card ?? 0, seen.merchant ?? 0)
        let facts = CardFacts(
            brand: .visa, lastFour: "1111", expiry: CardExpiry(month: 12, year: 2099)!,
            funding: .credit, fingerprint: "\(merchant) \(card)", hasVerificationCode: false,
            historyKey: sharesCards ? card &+ 1 : 0)
        var terms = Samples.creation(Samples.payment(1), amount: seen.amount).terms
        terms.details.customer = seen.customer.map { CustomerID(stem: Samples.payment($0).stem) }
        let created = PaymentCreated(
            id: Samples.payment(1), merchant: MerchantID(stem: Samples.payment(merchant).stem),
            isLive: true, at: one.at, terms: terms, clientSecret: "secret",
            method: PaymentMethodSnapshot(
                id: Samples.method.id, instrument: .card(facts), billing: BillingDetails()))
        var payer = Payer(
            device: seen.device.map { "\($0)" }, robotScore: seen.rhythm.map { UInt8($0) })
        if let address = seen.address {
            let number = addresses[address] ?? addresses.count
            addresses[address] = number
            payer.address = "2001:\(String(number, radix: 16))::1"
        }
        return (Payment(created), payer)
    }
}

@Suite struct SharedRiskTests {
    private static let payments: [Transaction] = {
        var generator = Generator(seed: 1, cardCount: 150)
        return (0..<8).flatMap { _ in generator.nextDay() }.enumerated().map { number, made in
            var one = made
            one.observation.expiry = 1
            one.isFraud = made.isFraud || number % 23 == 0
            one.isDeclined = made.isDeclined || number % 31 == 0
            return one
        }
    }()

    @Test(
        "a replay has a node's features, also while both evict", .tags(.long),
        arguments: [nil, 100])
    func oneShard(countMax: Int?) throws {
        var shards = Shards([Leader(countMax: countMax)])
        var replay = FeatureStream(delayDays: 1, countMax: countMax)
        for one in Self.payments {
            let (live, replayed) = (try shards.pay(one), replay.next(one))
            try #require(live.assessment?.features == replayed.features && live.run == replayed.run)
        }
    }

    @Test("a new leader knows a merchant's regular after a neighbour's flood, for 90 days")
    func regulars() throws {
        var shards = Shards([Leader(countMax: 16)])
        func pay(_ card: UInt64, at merchant: UInt64, day: Int64, isDeclined: Bool = false) throws
            -> [Int64?]
        {
            var one = Transaction(
                at: Samples.now.advanced(byMilliseconds: day * 86_400_000),
                observation: Observation(
                    amount: 2000, card: card, customer: card, merchant: merchant), isFraud: false)
            one.isDeclined = isDeclined
            let own = try shards.pay(one).ownFeatures
            return [own?[.cardAgeHours], own?[.customerAgeHours]]
        }
        for card in 1...UInt64(2) { _ = try pay(card, at: 1, day: 0) }
        for card in 100..<UInt64(200) { _ = try pay(card, at: 2, day: 1, isDeclined: true) }
        let old = shards.leaders[0]
        #expect(old.knownRows.count == 4, "declined cards get no row")
        shards.leaders = [Leader(countMax: 16, rows: old.rows)]
        shards.leaders[0].knownRows = old.knownRows
        #expect(try pay(1, at: 1, day: 89) == [2136, 2136])
        #expect(try pay(1, at: 2, day: 89) == [0, 0])
        #expect(try pay(2, at: 1, day: 91) == [0, 0])
    }

    @Test("three shards have a replay's features, although all their nodes restart", .tags(.long))
    func threeShards() throws {
        var shards = Shards([Leader(), Leader(), Leader()])
        var (replay, sharedCount) = (FeatureStream(delayDays: 1), 0)
        for (number, made) in Self.payments.enumerated() {
            // A merchant's row is written once a second, so a restart may lose a second count.
            var one = made
            one.at = made.at.advanced(byMilliseconds: Int64(number) * 1000)
            if number % 500 == 499 {
                shards.leaders = shards.leaders.map { Leader(rows: $0.rows, at: one.at) }
                try shards.settle(at: one.at)
            }
            let (live, replayed) = (try shards.pay(one), replay.next(one).features)
            try #require(live.assessment?.features == replayed)
            if live.ownFeatures?[.cardFrauds] != replayed[.cardFrauds] { sharedCount += 1 }
        }
        #expect(sharedCount > 50)
    }

    @Test("rules see the same features with and without the other merchants", .tags(.long))
    func privacy() throws {
        var (shared, apart) = (Shards([Leader()]), Shards([Leader()]))
        apart.sharesCards = false
        let rule = StoredRule(
            id: RuleID(stem: Samples.merchant.stem), action: .block,
            predicate: ":card_frauds: > 0 or :card_payments_day: > 0")
        let rules = RuleSet([rule])
        for one in Self.payments {
            let (left, right) = (try shared.pay(one, rules), try apart.pay(one, rules))
            try #require(left.ownFeatures == right.assessment?.features && left.rule == right.rule)
            let ofReports: RiskDecision.Findings = [
                .reportedHere, .agedReport, .reportedElsewhere, .challengeWanted, .challenged,
            ]
            #expect(left.findings.subtracting(ofReports) == right.findings)
            #expect(left.run == right.run && left.ringSize == right.ringSize)
        }
    }
}

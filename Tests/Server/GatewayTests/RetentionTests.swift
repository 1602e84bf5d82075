import Clearing
import Cluster
import Gateway
import Law
import Lifecycle
import Payments
import Primitives
import Records
import StateStore
import Testing
import Treasury

@Suite struct RetentionTests {
    private let group = GroupID(0)
    private let id = Samples.payment(10)
    private let approval = PaymentCommand.answered(
        .authorization(attempt: 0), .approved(code: "A1", .absent))

    private func key(_ kind: UInt8, _ id: String) -> AggregateKey {
        AggregateKey(group: group, kind: AggregateKind(rawValue: kind), id: id)
    }

    private func payment(
        _ commands: [PaymentCommand] = [], capture: CaptureMethod = .automatic
    ) throws -> AgingObject {
        var traces = TraceAllocator(shard: 0, next: 0)
        let context = DecisionContext(
            now: Samples.now, link: "acquirer",
            fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 30))
        var payment = Payment(Samples.creation(id, capture: capture))
        for command in commands {
            for event in try payment.decide(command, in: context, traces: &traces).get() {
                try payment.evolve(event)
            }
        }
        return try #require(AgingObject(key(1, id.stem.text), .payment(RecordedPayment(payment))))
    }

    private func card() throws -> AgingObject {
        try #require(AgingObject(key(2, Samples.method.id.stem.text), .method(Samples.method)))
    }

    private func judge(
        _ days: [DataKind: Int] = [.payments: 540], onDay day: Int64 = 541, lead: Int64 = 0,
        held: Set<IdentifierStem> = []
    ) -> RetentionJudge {
        RetentionJudge(
            days: days, held: held,
            now: Samples.now.advanced(byMilliseconds: day * CivilDay.milliseconds),
            testLead: lead * CivilDay.milliseconds)
    }

    private func verdicts(_ judge: RetentionJudge, _ objects: AgingObject...) -> [RetentionJudge
        .Verdict]
    {
        var judge = judge
        return objects.map { judge.verdict(on: $0) }
    }

    @Test("nothing goes without a period, or before its end")
    func periods() throws {
        let (payment, card) = (try payment(), try card())
        #expect(verdicts(judge([:], onDay: 40_000), payment, card) == [.keep, .keep])
        #expect(verdicts(judge(onDay: 540), payment, card) == [.keep, .keep])
        #expect(verdicts(judge(), payment, card) == [.remove, .remove])
        #expect(verdicts(judge([.personalData: 540]), payment, card) == [.erase, .erase])
        #expect(verdicts(judge([.guestCards: 4], onDay: 5), payment, card) == [.keep, .erase])
    }

    @Test("the test clock ages no live payment, and no card that was just made")
    func testClock() throws {
        var live = try payment()
        live.owner = MerchantMode(merchant: Samples.merchant, isLive: true)
        let ahead = judge(onDay: 0, lead: 3000)
        #expect(try verdicts(ahead, payment(), card(), live) == [.remove, .keep, .keep])
        #expect(verdicts(judge(), live) == [.remove])
    }

    @Test("a payment that is unanswered, uncaptured, unsettled or held stays, with its card")
    func obstacles() throws {
        let confirm = PaymentCommand.confirm(method: nil)
        for open in try [
            payment([confirm]), payment([confirm, approval], capture: .manual),
            payment([confirm, approval]),
        ] {
            #expect(try verdicts(judge(), open, card()) == [.open, .keep])
        }
        for stem in [id.stem, Samples.merchant.stem] {
            #expect(try verdicts(judge(held: [stem]), payment(), card()) == [.held, .keep])
        }
    }

    @Test("an open break keeps its payment", arguments: [nil, "refunded by hand"])
    func breaks(resolution: String?) throws {
        var found = ClearingBreak(
            id: "acquirer:1:2", kind: .amount, source: "acquirer", subject: "\(id)", detail: "",
            since: Samples.now)
        found.resolution = resolution
        let object = try #require(AgingObject(key(26, found.id), .money(.break(found))))
        let expected: RetentionJudge.Verdict = resolution == nil ? .open : .remove
        #expect(try verdicts(judge(), object, payment()) == [expected, expected])
    }

    @Test("a handover stays for its customer's sake, and keeps that only for the period")
    func handover() throws {
        let customer = Customer(
            id: CustomerID(stem: id.stem), merchant: Samples.merchant, isLive: false,
            created: Samples.now.advanced(byMilliseconds: -1000 * CivilDay.milliseconds),
            details: Customer.Details())
        let record = Handover(
            customer: customer.id, owner: customer.header.owner, created: Samples.now)
        var object = try #require(AgingObject(key(192, "h"), .record(.handover(record))))
        let old = try #require(AgingObject(key(10, "c"), .record(.customer(customer))))
        let days: [DataKind: Int] = [.payments: 540, .customers: 540]
        #expect(verdicts(judge(days), object) == [.remove])
        object.outlastsPeriods = true
        #expect(verdicts(judge(days, onDay: 1), object, old) == [.keep, .keep])
        #expect(verdicts(judge(days), object, old) == [.keep, .remove])
    }

    @Test("a customer goes only by its own period, and only where its payments would show")
    func customers() throws {
        let customer = Customer(
            id: CustomerID(stem: id.stem), merchant: Samples.merchant, isLive: false,
            created: Samples.now, details: Customer.Details())
        let object = try #require(AgingObject(key(10, "c"), .record(.customer(customer))))
        let attached = Samples.method.owned(by: .customer(customer.id))
        let card = try #require(AgingObject(key(2, "m"), .method(attached)))
        let others = judge([.payments: 540, .personalData: 540, .guestCards: 1])
        #expect(verdicts(others, object, card) == [.keep, .keep])
        var own = judge([.customers: 540])
        #expect(verdicts(own, object, card) == [.erase, .erase])
        own.removedBefore = Samples.now.advanced(byMilliseconds: 2 * CivilDay.milliseconds)
        #expect(verdicts(own, object, card) == [.keep, .keep])
    }

    @Test("a subscription keeps its customer and card while both parties exist")
    func contracts() throws {
        let customer = Customer(
            id: CustomerID(stem: id.stem), merchant: Samples.merchant, isLive: false,
            created: Samples.now, details: Customer.Details())
        let subscription = Subscription(
            id: SubscriptionID(stem: Samples.payment(11).stem), owner: customer.header.owner,
            created: Samples.now, customer: customer.id,
            currency: try #require(Currency(code: "usd")), mode: .classic, status: .active,
            startDate: Samples.now, anchor: Samples.now,
            period: Period(start: Samples.now, end: Samples.now), origin: "")
        let holder = try #require(AgingObject(key(10, "c"), .record(.customer(customer))))
        let attached = Samples.method.owned(by: .customer(customer.id))
        let card = try #require(AgingObject(key(2, "m"), .method(attached)))
        let contract = try #require(
            AgingObject(key(170, "s"), .record(.subscription(subscription))))
        #expect(contract.party == customer.id)

        let all = judge([.payments: 540, .customers: 540])
        func fates(closed: Timestamp?, customerExists: Bool = true) -> [RetentionJudge.Verdict] {
            var judged = contract
            judged.awaitParties(merchantClosed: closed, customerExists: customerExists)
            return verdicts(all, judged, holder, card)
        }
        let later = Samples.now.advanced(byMilliseconds: 2 * CivilDay.milliseconds)
        #expect(fates(closed: nil) == [.open, .keep, .keep])
        #expect(fates(closed: later) == [.keep, .keep, .keep])
        #expect(fates(closed: Samples.now) == [.remove, .remove, .remove])
        #expect(fates(closed: nil, customerExists: false).first == .remove)
    }

    @Test("a STAN that has passed to a later payment stays in the index")
    func aliases() throws {
        var table = AggregateTable<GatewayAggregate>(cleanCountMax: 64)
        let (own, passed) = (key(7, "~1@acquirer"), key(7, "~2@acquirer"))
        for (key, id) in [(own, id), (passed, Samples.payment(11))] {
            table.admit(
                key, .attempt(PaymentIndexEntry(payment: id, number: 0, created: Samples.now)))
        }
        let rows = [key(1, id.stem.text), own, passed].map(RowName.init)
        let entry = try GatewayMachine.entry(
            of: ShardEntry(stamp: Samples.now, events: [.removed(rows)]).encoded)
        for key in GatewayMachine.keys(of: entry, in: group).known { table.admit(key, nil) }
        #expect(GatewayMachine.apply(entry, in: group, to: &table) == .applied)
        #expect(Set(table.removedKeys) == [key(1, id.stem.text), own])
    }

    @Test("packs bound a period, and nothing goes while they are unknown")
    func limits() throws {
        var text = RulePackText(
            name: "own", version: 1, jurisdiction: "eu", from: "2020-01-01", until: "2030-01-01")
        text.parameters = [
            .init("retain_personal_data_min_days", "700", citation: "Act 1"),
            .init("retain_personal_data_max_days", "800", citation: "Act 2"),
        ]
        text.examples = [.init([], expect: "nothing")]
        let law = InstalledLaw.packs(Statutes([try RulePack(text, id: PackID(1))]))
        let limits = PeriodLimits(of: .personalData, under: law, at: Samples.now)
        let reasons = [699, 700, 800, 801, nil].map { limits.objection(to: $0)?.suffix(6) }
        #expect(reasons == ["Act 1)", nil, nil, "Act 2)", "Act 2)"])

        var policy = RetentionPolicy(jurisdiction: "eu")
        policy.days = [.payments: 600]
        #expect(policy.days(under: law, at: Samples.now) == [.payments: 700])
        #expect(policy.days(under: .loading, at: Samples.now) == nil)
    }

    @Test("asks keep their meaning on the wire, and cut ones are rejected")
    func wire() throws {
        let subject = try #require(HoldSubject("\(id)"))
        let asks: [RetentionAsk] = [
            .status, .set(jurisdiction: "eu", .customers, days: nil),
            .preview(jurisdiction: "eu", .payments, days: 600, token: "t"),
            .place(subject, matter: "m", by: "anna"), .release(subject, matter: "m"),
        ]
        for ask in asks {
            let forwarded = ClearingAsk.forwarded(message: ask.message)
            #expect(forwarded.encoded == [240] + ask.encoded)
            #expect(try ClearingAsk(encoded: forwarded.encoded) == forwarded)
            #expect(try RetentionAsk(encoded: ask.encoded) == ask)
            #expect((try? RetentionAsk(encoded: Array(ask.encoded.dropLast()))) == nil)
        }
        for bytes: [UInt8] in [[9], [4, 1, 65, 0]] {
            #expect((try? RetentionAsk(encoded: bytes)) == nil)
        }
        let report = ConsoleReport.time(Samples.now, removedThrough: Samples.now)
        #expect(try ConsoleReport(encoded: report.encoded).encoded == report.encoded)
    }
}

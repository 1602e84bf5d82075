import Clearing
import Connectors
import Payments
import Primitives
import Records
import Testing

/// A payment of 100 dollars to a merchant that settles in euros.
private struct Sale {
    var walk: Walk
    var terms = SettlementTerms(currencies: [RateTable.euro])
    /// Cents for a euro; nil without a rate.
    var price: Int64? = 125
    var ageDays: Int64 = 0
    var adopts = false
    var arrangement: Arrangement?
    var payment: Payment { walk.payment }

    static let feesInEuros = FeeSchedule(
        basisPoints: 0, fixedMinorUnits: 30, disputeMinorUnits: 1500, currency: RateTable.euro)

    init(_ capture: CaptureMethod = .automatic, amount: Int64 = 10_000) {
        walk = Walk(amount: amount, capture)
        walk.offer = Fixture.allOptions
        walk.fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30, disputeMinorUnits: 1500)
    }

    var context: DecisionContext {
        let today = CivilDay(walk.now)
        let rate = price.flatMap {
            EuroRate(Fixture.usd, millionths: $0 * 10_000, on: today.advanced(by: -ageDays))
        }
        var context = walk.context
        context.arrangement = arrangement
        context.converter = Converter(
            terms, table: RateTable(rate.map { [$0] } ?? []), pack: PackID(7), today: today,
            adopts: adopts)
        return context
    }

    /// The first refusal.
    @discardableResult
    mutating func run(_ commands: PaymentCommand...) -> Refusal? {
        for command in commands {
            let (before, context) = (payment, context)
            do { take(try before.decide(command, in: context, traces: &walk.traces).get()) } catch {
                return error
            }
        }
        return nil
    }

    mutating func take(_ events: [PaymentEvent]) {
        for event in events { walk.payment.mustEvolve(try! PaymentEvent(encoded: event.encoded)) }
    }

    @discardableResult
    mutating func pay() -> Refusal? {
        run(
            .confirm(method: Fixture.visa),
            .answered(.authorization(attempt: payment.attempts.count), Fixture.approval))
    }

    mutating func refund(_ amount: Int64) {
        run(
            .refund(amount: amount, reason: nil, metadata: []),
            .effectAcknowledged(number: payment.effects.count))
    }

    mutating func dispute(_ amount: Int64) {
        run(
            .openDispute(
                DisputeCase(
                    caseNumber: "case\(payment.disputes.count)",
                    amount: Money(minorUnits: amount, currency: Fixture.usd),
                    reason: .fraudulent, isInquiry: false, evidenceDue: walk.now)))
    }

    mutating func settle() {
        for item in payment.ledger.compactMap(\.cause.settledBy) {
            guard let owed = payment.owed(for: item) else { continue }
            run(.settle(item, Money(minorUnits: owed.amount, currency: Fixture.usd)))
        }
    }

    /// A line of a processor that pays `net` after a fee of 10.
    mutating func take(
        _ kind: BookLine.Kind, _ gross: Int64, net: BookAmount, _ account: inout BookAccount
    ) throws {
        let trace = payment.attempts[0].trace
        let line = BookLine(
            kind, reference: ProcessorReference(trace, of: trace, stem: payment.id.stem),
            gross: BookAmount(gross, "usd"), net: net, fee: 10)
        var clearing = PaymentClearing(payment, in: context)
        try account.post(line, against: clearing.take(line, attempt: 0), .standard, at: walk.now)
        take(clearing.events)
    }

    mutating func doAnything(_ random: inout SeededRandom) {
        let amount = Int64.random(in: 1...4000, using: &random)
        let (part, flag) = (Int.random(in: 0...2, using: &random), random.chance(1, in: 2))
        let effect = payment.nextEffect?.number ?? 0
        switch random.next() % 12 {
        case 0, 1: run(.capture(amount: amount, isFinal: part == 0))
        case 2, 3: run(.refund(amount: amount, reason: nil, metadata: []))
        case 4, 5: run(.effectAcknowledged(number: effect, isDeferred: flag))
        case 6:
            run(
                flag
                    ? .effectRefused(number: effect, responseCode: "05")
                    : .cancelRefund(number: part))
        case 7: run(.concludeRefund(number: part, flag ? .paid : .returned))
        case 8: dispute(3 * amount)
        case 9, 10: run(.closeDispute(number: part, flag ? .won : .lost))
        default: settle()
        }
    }

    var transactions: [BalanceTransaction] {
        BalanceTransaction.Source.payment(payment).transactions
    }
    var amounts: [Int64] { transactions.map(\.entry.merchantGross) }

    func books(_ side: (ConvertedEntry) -> LedgerEntry) -> LedgerBalances {
        var sums = LedgerBalances()
        for entry in ConvertedEntry.all(of: payment) ?? [] { sums.post(side(entry)) { _ in true } }
        return sums
    }
}

@Suite("Conversion") struct ConversionTests {
    @Test("a charge, its refund and its dispute each have the rate of their day") func days() {
        var sale = Sale()
        sale.pay()
        sale.price = 100
        sale.refund(1000)
        sale.price = 200
        sale.dispute(3000)
        sale.price = 150
        sale.run(.closeDispute(number: 0, .won), .concludeRefund(number: 0, .returned))
        #expect(sale.amounts == [8000, -1000, -1500, 1500, 1000])
        #expect(sale.transactions.map(\.rate?.decimal) == ["0.8", "1", "0.5", "0.5", "1"])
        #expect(sale.transactions.map(\.entry.fee) == [256 + 80, 0, 750, 0, 0])
        #expect(sale.transactions.map(\.conversionFee) == [80, 0, 0, 0, 0])
        #expect(
            sale.transactions.map(\.presentedAmount?.minorUnits) == [
                10_000, -1000, -3000, 3000, 1000,
            ])
    }

    @Test("a new charge is refused by name without a fresh rate") func refusals() throws {
        let day = CivilDay(Fixture.start).advanced(by: -8)
        let cases: [(amount: Int64, price: Int64?, age: Int64, RateRefusal)] = [
            (100, nil, 0, .missing(Fixture.usd)), (100, 125, 8, .stale(Fixture.usd, day)),
            (100, 50_000, 7, .tooSmall(RateTable.euro)),
            (Money.chargeMaximum, 50, 0, .tooLarge(RateTable.euro)),
        ]
        for (amount, price, age, reason) in cases {
            var sale = Sale(amount: amount)
            (sale.price, sale.ageDays) = (price, age)
            let refusal = Refusal.object(.rate(reason))
            #expect(sale.pay() == refusal)
            #expect(
                sale.run(.confirm(method: nil, ConfirmationContext(), authenticates: true))
                    == refusal)
            #expect(try Refusal(encoded: refusal.encoded) == refusal)
            sale.adopts = true
            #expect(sale.pay() == nil)
            #expect((sale.payment.conversion != nil) == (age == 8))
        }
    }

    @Test("money that has moved takes the newest rate that is known") func neverStuck() {
        var sale = Sale()
        sale.run(.confirm(method: nil))
        (sale.price, sale.terms) = (nil, nil)
        sale.run(.answered(.authorization(attempt: 0), Fixture.approval))
        (sale.price, sale.ageDays) = (100, 10)
        sale.refund(1000)
        sale.walk.now = sale.walk.now.advanced(byMilliseconds: 30 * CivilDay.milliseconds)
        sale.dispute(1000)
        #expect(sale.amounts == [8000, -800, -1000])
    }

    @Test("each attempt follows the merchant's terms, until one has money") func attempts() {
        var sale = Sale()
        sale.run(
            .confirm(method: nil), .answered(.authorization(attempt: 0), .declined(Fixture.decline))
        )
        let quote = sale.payment.conversion?.latest
        sale.terms = SettlementTerms(currencies: [RateTable.euro, Fixture.usd])
        sale.pay()
        #expect(sale.amounts == [10_000] && sale.payment.settlementCurrency == Fixture.usd)
        #expect(throws: Misfit.unexpectedState) { try sale.walk.payment.evolve(.quoted(quote)) }
    }

    @Test(
        "where a processor converts, the merchant gets its rate, and the gateway keeps no position")
    func processor() throws {
        var (sale, account) = (Sale(), BookAccount(BookSource(link: "east", merchant: nil)))
        sale.arrangement = Arrangement(payee: .gateway)
        sale.pay()
        for wrong: Int64 in [789_990, 69, -10, -7910] {
            #expect(throws: LineFault.self) {
                try sale.take(.capture, 10_000, net: BookAmount(wrong, "eur"), &account)
            }
        }
        var (other, otherAccount) = (sale, account)
        try other.take(.capture, 10_000, net: BookAmount(7000, "gbp"), &otherAccount)
        #expect(other.amounts == [8000])

        try sale.take(.capture, 10_000, net: BookAmount(7890, "eur"), &account)
        other = sale
        try other.take(.captureReturned, -10_000, net: BookAmount(-7910, "eur"), &otherAccount)
        #expect(other.books(\.settled) == LedgerBalances())

        sale.refund(1000)
        try sale.take(.refund, -1000, net: BookAmount(-830, "eur"), &account)
        #expect(sale.amounts == [8000, -100, -800, -20])
        #expect(sale.transactions.map(\.rate?.decimal) == ["0.8", "0.79", "0.8", "0.82"])
        #expect(sale.books(\.settled)[.merchantAvailable] == -(7900 - 336 - 820))
        #expect(account.books[RateTable.euro]?[.conversion] == -sale.books(\.settled)[.conversion])
        #expect(account.books[Fixture.usd]?[.conversion] == -sale.books(\.presented)[.conversion])
    }

    @Test("fixed fees in the settlement currency are exact at every rate") func fixedFees() {
        for price: Int64 in [7, 33, 86, 125, 18_000] {
            var sale = Sale(amount: 1_000_000)
            sale.walk.fees = Sale.feesInEuros
            sale.price = price
            sale.pay()
            sale.price = price + 3
            sale.dispute(3000)
            #expect(sale.transactions.map { $0.entry.fee - $0.conversionFee } == [30, 1500])
        }
    }

    @Test("a charge pays no more than it brings, and another balance at the day's rate")
    func fixedFeesAtTheEdges() {
        var small = Sale(amount: 50)
        small.walk.fees = Sale.feesInEuros
        small.price = 500
        small.pay()
        #expect(small.transactions.map(\.entry.fee) == [10] && small.amounts == [10])

        var dollars = Sale()
        dollars.walk.fees = Sale.feesInEuros
        dollars.terms = SettlementTerms(currencies: [RateTable.euro, Fixture.usd])
        dollars.pay()
        dollars.dispute(3000)
        #expect(dollars.transactions.map(\.entry.fee) == [38, 1875])
    }

    @Test("under any history and any rates nothing is rewritten, and nothing is left behind")
    func histories() throws {
        var kinds: Set<String> = []
        for seed: UInt64 in 0..<150 {
            var (sale, random) = (
                Sale(seed % 2 == 0 ? .manual : .automatic), SeededRandom(seed: seed)
            )
            if seed % 3 == 0 { sale.walk.fees = Sale.feesInEuros }
            sale.pay()
            for _ in 0..<30 {
                let before = sale.payment.settlementLedger
                sale.price = random.chance(1, in: 8) ? nil : .random(in: 60...240, using: &random)
                sale.doAnything(&random)
                try #require(sale.payment.settlementLedger.starts(with: before), "seed \(seed)")
            }
            let open = sale.books(\.settled)
            #expect(try LedgerBalances(encoded: open.encoded) == open)
            #expect(try Payment(encoded: sale.payment.encoded) == sale.payment)
            while let effect = sale.payment.nextEffect {
                sale.run(.effectAcknowledged(number: effect.number))
            }
            for refund in sale.payment.refunds {
                sale.run(.concludeRefund(number: refund.number, .returned))
            }
            for dispute in sale.payment.disputes {
                sale.run(.closeDispute(number: dispute.number, .won))
            }
            sale.settle()

            let (euros, dollars) = (sale.books(\.settled), sale.books(\.presented))
            #expect(
                LedgerAccount.allCases.allSatisfy {
                    euros.pending($0) == 0 && dollars.pending($0) == 0
                })
            #expect(euros[.merchantPending] == 0, "seed \(seed)")
            #expect(
                -euros[.merchantAvailable]
                    == sale.transactions.map(\.entry.merchantNet).reduce(0, +))
            // Only charges and lost disputes remain.
            let lasting = sale.transactions.filter { one in
                one.entry.cause.dispute.map { sale.payment.disputes[$0].status == .lost }
                    ?? (one.words.type == "charge")
            }
            #expect(
                euros[.conversion] == lasting.map(\.entry.merchantGross).reduce(0, +),
                "seed \(seed)")
            #expect(
                dollars[.conversion] == sale.payment.amountDisputed - sale.payment.amountReceived)
            kinds.formUnion(sale.payment.ledger.map { String("\($0.cause)".prefix { $0 != "(" }) })
        }
        #expect(
            kinds.isSuperset(of: ["refundReturned", "disputeWon", "disputeLost", "disputeCovered"]))
    }

    @Test("the stored bytes of a rate and of the terms stay") func bytes() throws {
        let quote = Quote(
            to: RateTable.euro, at: ExchangeRate(8, over: 10)!, feeBasisPoints: 1, .invented)
        #expect(hex(PaymentEvent.quoted(quote).encoded) == "6901d207080a0201")
        let settings = AccountSettings(name: "", fees: Fixture.fees, settlement: Sale().terms)
        #expect(hex(settings.encoded).hasSuffix("01d207c801"))
        #expect(try AccountSettings(encoded: settings.encoded) == settings)

        var sale = Sale()
        sale.walk.fees = Sale.feesInEuros
        sale.pay()
        let priced = try #require(sale.payment.conversion?.latest)
        #expect(hex(priced.encoded).hasPrefix("d207080ac801033cb81700"))
        let inEuros = AccountSettings(name: "", fees: Sale.feesInEuros)
        #expect(hex(inEuros.encoded).hasSuffix("d207"))
        #expect(try AccountSettings(encoded: inEuros.encoded) == inEuros)
    }
}

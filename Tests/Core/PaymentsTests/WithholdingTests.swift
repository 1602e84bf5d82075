import Payments
import Primitives
import Records
import Testing

/// A merchant whose charges are of 1,000 with a fee of 59.
private struct ReservingShop {
    var terms: ReserveTerms
    var sales = KeptSales()
    var books = LedgerBalances()

    static func usd(_ amount: Int64) -> Money { Money(minorUnits: amount, currency: Fixture.usd) }
    static func day(_ count: Int64) -> CivilDay { CivilDay(Fixture.start).advanced(by: count) }
    static let settle = PaymentCommand.settle(.capture(attempt: 0, number: 0), usd(1000))

    static func dispute(_ amount: Int64) -> PaymentCommand {
        .openDispute(
            DisputeCase(
                caseNumber: "A", amount: usd(amount), reason: .fraudulent, isInquiry: false,
                evidenceDue: Fixture.start))
    }

    @discardableResult
    mutating func sell(at time: Timestamp = day(0).start, _ then: [PaymentCommand] = [settle])
        -> Walk
    {
        var walk = Walk(.automatic)
        walk.now = time
        walk.fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30, disputeMinorUnits: 0)
        run(.confirm(method: nil), &walk)
        run(.answered(.authorization(attempt: 0), Fixture.approval), &walk)
        for command in then { run(command, &walk) }
        return walk
    }

    mutating func run(_ command: PaymentCommand, _ walk: inout Walk) {
        func available(_ payment: Payment) -> [BalanceTransaction] {
            BalanceTransaction.Source.payment(payment).transactions.filter {
                $0.availableSince != nil
            }
        }
        let (known, count) = (available(walk.payment).map(\.id), walk.payment.ledger.count)
        walk = walk.after(command)
        for entry in walk.payment.ledger[count...] { books.post(entry) { $0.belongsToMerchant } }
        sales.add(available(walk.payment).filter { !known.contains($0.id) }, under: terms)
    }

    func on(_ day: Int64) -> Withholding {
        Withholding(terms, sales, Fixture.usd, on: Self.day(day))
    }

    func payable(on day: Int64) -> Int64 {
        max(0, books.payable(reserved: 0) - on(day).kept(in: books))
    }

    mutating func credit(_ amount: Int64, from account: LedgerAccount) throws {
        let move = Adjustment(
            stem: Fixture.stem, owner: MerchantMode(merchant: Fixture.merchant, isLive: false),
            created: Fixture.start, link: "", subjects: [], amount: Self.usd(amount),
            from: account, to: .merchantAvailable)
        for entry in try Adjustment(encoded: move.encoded).ledger {
            books.post(entry) { $0.belongsToMerchant }
        }
    }

    /// The reserve after the booking that is due.
    mutating func reserve(on day: Int64) throws -> Int64 {
        try credit(on(day).release(in: books), from: .merchantReserve)
        return -books[.merchantReserve]
    }
}

@Suite("Reserves and delays")
struct WithholdingTests {
    private typealias Shop = ReservingShop
    private let tenth = ReserveTerms.Rolling(basisPoints: 1000, dayCount: 5)

    @Test("keep each day's money until its date, whether or not the reserve is booked")
    func dates() throws {
        var shop = Shop(terms: ReserveTerms(delayDayCount: 3, rolling: tenth))
        shop.sell(at: Shop.day(1).start)
        shop.sell()
        let held = shop.on(1).held(in: shop.books)
        #expect(held.map(\.amount.minorUnits) == [200, 1682])
        #expect(held.flatMap(\.releases).map(\.day) == [5, 6, 3, 4].map(Shop.day))
        #expect(shop.payable(on: 3) == 841)
        var payable: [Int64] = []
        for day: Int64 in 2...6 {
            _ = try shop.reserve(on: day)
            payable.append(shop.payable(on: day))
            #expect(shop.books.merchantBalance == 1882)
            #expect(try LedgerBalances(encoded: shop.books.encoded) == shop.books)
        }
        #expect(payable == [0, 841, 1682, 1782, 1882])
        #expect(try KeptSales(encoded: shop.sales.encoded) == shop.sales)
        #expect(try held.map { try HeldFunds(encoded: $0.encoded) } == held)
    }

    @Test("count a dispute once, before or after the settlement", arguments: [false, true])
    func disputes(isEarly: Bool) throws {
        var shop = Shop(terms: ReserveTerms(rolling: tenth))
        let steps = [Shop.settle, Shop.dispute(400)]
        var walk = shop.sell(isEarly ? steps.reversed() : steps)
        #expect(try shop.reserve(on: 0) == 60)
        shop.run(.answerDispute(number: 0, evidence: Samples.metadata, isSubmitted: true), &walk)
        shop.run(.closeDispute(number: 0, .won), &walk)
        #expect(try shop.reserve(on: 0) == 100)
    }

    @Test("free nothing for a charge that had settled before the terms") func earlier() throws {
        var shop = Shop(terms: ReserveTerms())
        var walk = shop.sell()
        #expect(shop.sales.isEmpty)
        shop.terms.rolling = tenth
        shop.sell(at: walk.now)
        shop.run(Shop.dispute(1000), &walk)
        #expect(try shop.reserve(on: 0) == 100)
    }

    @Test("cover a negative balance, fill again, and correct a repeated booking") func fixed()
        throws
    {
        var shop = Shop(terms: ReserveTerms(fixed: [Shop.usd(1200)]))
        shop.sell()
        #expect(try shop.reserve(on: 0) == 941)
        try shop.credit(-300, from: .suspense)
        #expect(try shop.reserve(on: 0) == 641)
        shop.sell()
        #expect(shop.payable(on: 0) == 382)
        #expect(try shop.reserve(on: 900) == 1200)
        try shop.credit(2400, from: .merchantReserve)
        #expect(shop.payable(on: 0) == 382)
        #expect(try shop.reserve(on: 0) == 1200)
        shop.terms.fixed = []
        #expect(try shop.reserve(on: 0) == 0)
    }
}

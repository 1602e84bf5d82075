import Payments
import Primitives
import Records
import Testing

@Suite("Prices by method, and a day's volume")
struct PriceAndVolumeTests {
    private let today = CivilDay(Fixture.start)

    /// A euro costs $1.25.
    private func converter(_ terms: SettlementTerms? = nil) throws -> Converter {
        let rate = try #require(EuroRate(Fixture.usd, millionths: 1_250_000, on: today))
        return Converter(terms, table: RateTable([rate]), pack: nil, today: today)
    }

    @Test("a card of unknown origin pays the price of all cards, also on a processor's page")
    func choice() throws {
        let prices = [
            MethodPrice(.pix, basisPoints: 1, fixedMinorUnits: 0),
            MethodPrice(.card, origin: .international, basisPoints: 2, fixedMinorUnits: 0),
            MethodPrice(.card, basisPoints: 3, fixedMinorUnits: 0),
        ].compactMap { $0 }
        for instrument in [Fixture.visa.instrument, .processorPage] {
            let points = [prices, Array(prices.prefix(2))].map {
                PriceList($0) { _ in nil }.fees(for: instrument, else: Fixture.fees).basisPoints
            }
            #expect(points == [3, 290])
        }
        let settings = AccountSettings(name: "", fees: Fixture.fees, prices: prices)
        #expect(try AccountSettings(encoded: settings.encoded) == settings)
    }

    @Test("a converted payment pays its method's fixed fee", arguments: [true, false])
    func converted(keepsRates: Bool) throws {
        var walk = Walk(amount: 10_000, .automatic)
        walk.fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30, currency: RateTable.euro)
        var context = walk.context
        let price = try #require(MethodPrice(.card, basisPoints: 100, fixedMinorUnits: 7))
        context.prices = PriceList([price]) { _ in nil }
        context.converter = try converter(SettlementTerms(currencies: [RateTable.euro]))
        let approval = PaymentCommand.answered(.authorization(attempt: 0), Fixture.approval)
        for command in [.confirm(method: nil), approval] {
            let events = try walk.payment.decide(command, in: context, traces: &walk.traces).get()
            for event in events { walk.payment.mustEvolve(event) }
            if !keepsRates { context.converter = nil }
        }
        let sale = try #require(BalanceTransaction.Source.payment(walk.payment).transactions.first)
        #expect(sale.entry.fee - sale.conversionFee == 87)
    }

    @Test("a payment counts from its request on, until it fails or is released")
    func shares() {
        let sent = Walk.standing(in: .processing)
        var later = Walk.granted
        later.now = today.advanced(by: 1).start
        let cases: [(Walk, Int64)] = [
            (Walk(), 0), (sent, 1000), (.authorized, 1000), (.paid, 1000),
            (.standing(in: .requiresAction), 1000),
            (sent.after(.answered(.authorization(attempt: 0), .declined(Fixture.decline))), 0),
            (Walk.authorized.after(.cancel(reason: nil)), 0),
            (Walk.authorized.after(.capture(amount: 600)), 600),
            (Walk.paid.after(.refund(amount: nil, reason: nil, metadata: [])), 1000),
            (Walk.granted.after(.capture(amount: 1300)), 1300),
            (later.after(.capture(amount: 1300)), 300),
            (later.after(.capture(amount: nil)), 0), (later.after(.increment(total: 1200)), 200),
        ]
        for (walk, share) in cases {
            #expect(DayVolume.share(of: walk.payment, on: CivilDay(walk.now)).minorUnits == share)
        }
    }

    @Test("other currencies count at their rates, and not at all without one")
    func currencies() throws {
        var volume = DayVolume(of: today)
        volume[Fixture.payment] = Money(minorUnits: 1000, currency: Fixture.usd)
        let limit = Money(minorUnits: 1000, currency: RateTable.euro)
        let rates = try converter()
        let amounts = [200, 201].map { Money(minorUnits: $0, currency: RateTable.euro) }
        #expect(amounts.map { volume.admits($0, within: limit, at: rates) } == [true, false])
        #expect(volume.admits(limit, within: limit, at: nil) == nil)
        let francs = try #require(Currency(code: "chf"))
        volume[Fixture.payment] = Money(minorUnits: 1000, currency: francs)
        #expect(volume.admits(limit, within: limit, at: rates) == true)
        volume[Fixture.payment] = nil
        #expect(volume.admits(limit, within: limit, at: nil) == true)
    }
}

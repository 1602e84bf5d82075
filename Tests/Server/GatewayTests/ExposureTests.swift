import Gateway
import Insight
import Payments
import Primitives
import Testing

@Suite struct ExposureTests {
    private let today = CivilDay(Samples.now)
    private let owner = MerchantMode(merchant: Samples.merchant, isLive: true)
    private let values = EuroValues(RateTable([]))

    private func sales(euros: Int64 = 0, payments: Int64 = 1, disputes: Int64 = 0) -> Sales {
        var sales = Sales()
        (sales.volume, sales.paymentCount, sales.disputeCount) = (euros * 100, payments, disputes)
        return sales
    }

    private func exposure(_ days: [(age: Int64, Sales)], countedDays: Int64? = nil)
        -> MerchantExposure
    {
        let first = countedDays.map { today.advanced(by: -$0) }
        var turnover = Turnover(owner: owner, countedFrom: first)
        for (age, one) in days {
            turnover.add(one, in: RateTable.euro, on: today.advanced(by: -age))
        }
        return MerchantExposure(turnover, on: today, values)
    }

    @Test("a jump is large, recent, and far above the best earlier day")
    func jumps() {
        let large = sales(euros: 12_000)
        #expect(exposure([(0, large)]).signs == [.volumeJump])
        #expect(exposure([(29, sales(euros: 4000)), (1, large)]).signs == [.volumeJump])
        #expect(exposure([(29, sales(euros: 4001)), (1, large)]).signs.isEmpty)
        #expect(exposure([(9, large), (8, large), (-400, sales()), (0, large)]).signs.isEmpty)
        #expect(exposure([(2, large)]).signs.isEmpty)
        #expect(exposure([(0, sales(euros: 9999))]).signs.isEmpty)
    }

    @Test("the first counted days of an older merchant are no jump")
    func upgrade() {
        #expect(exposure([(0, sales(euros: 12_000))], countedDays: 8).signs.isEmpty)
        #expect(exposure([(0, sales(euros: 12_000))], countedDays: 9).signs == [.volumeJump])
    }

    @Test("chargebacks warn by their number and rate, also after the sales have ended")
    func disputes() {
        #expect(exposure([(3, sales(payments: 500, disputes: 5))]).signs == [.disputeRate])
        #expect(exposure([(3, sales(payments: 0, disputes: 5))]).signs == [.disputeRate])
        #expect(exposure([(3, sales(payments: 501, disputes: 5))]).signs.isEmpty)
        #expect(exposure([(3, sales(payments: 4, disputes: 4))]).signs.isEmpty)
        #expect(exposure([(30, sales(payments: 5, disputes: 5))]).signs.isEmpty)
    }

    @Test("a row keeps 30 days, and currencies rank by their value")
    func period() throws {
        let yen = try #require(Currency(code: "jpy"))
        var turnover = Turnover(owner: owner)
        for age in Int64(-99)...0 {
            turnover.add(sales(euros: 2), in: yen, on: today.advanced(by: age))
        }
        #expect(turnover.days.count == 30)
        #expect(try Turnover(encoded: turnover.encoded) == turnover)
        let rate = try #require(EuroRate(yen, millionths: 200 * EuroRate.one, on: today))
        let rated = EuroValues(RateTable([rate]))
        #expect(MerchantExposure(turnover, on: today, rated).cents(rated) == 3000)
    }
}

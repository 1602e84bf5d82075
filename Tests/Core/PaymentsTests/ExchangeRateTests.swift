import Payments
import Primitives
import Testing

@Suite("Exchange rates") struct ExchangeRateTests {
    @Test(
        "an amount is rounded half to even on the step, as with 128 bits",
        arguments: ["eur", "kwd", "isk"])
    func rounding(code: String) throws {
        let currency = try #require(Currency(code: code))
        var random = SeededRandom(seed: 56)
        func number(bits: Int) -> Int64 {
            .random(in: 1...1 << Int.random(in: 1...bits, using: &random), using: &random)
        }
        var tieCount = 0
        for round in 0..<6000 {
            let bits = round % 2 == 0 ? 59 : 4
            let (amount, above, below) = (number(bits: 41), number(bits: bits), number(bits: bits))
            let step = Int128(currency.amountStep)
            let divisor = Int128(below) * step
            var (steps, rest) = (Int128(amount) * Int128(above)).quotientAndRemainder(
                dividingBy: divisor)
            if 2 * rest == divisor { tieCount += 1 }
            if 2 * rest > divisor || 2 * rest == divisor && steps % 2 == 1 { steps += 1 }
            let expected = Int64(min(steps, Int128(ExchangeRate.resultMax) / step) * step)
            let rate = try #require(ExchangeRate(above, over: below))
            try #require(rate.convert(amount, to: currency) == expected, "\(amount) at \(rate)")
            try #require(rate.convert(-amount, to: currency) == -expected)
        }
        #expect(tieCount > 0)
    }

    @Test("a rate is between minor units, by way of the euro") func crossRates() throws {
        let day = CivilDay(Fixture.start)
        let prices: [String: Int64] = ["usd": 1_234_000, "jpy": 180_000_000, "kwd": 400_000]
        let table = RateTable(
            prices.map { EuroRate(Currency(code: $0)!, millionths: $1, on: day)! })
        func rate(_ from: String, _ to: String) throws -> String {
            try table.rate(from: Currency(code: from)!, to: Currency(code: to)!).rate.decimal
        }
        #expect(
            try [rate("eur", "usd"), rate("eur", "jpy"), rate("eur", "kwd")] == [
                "1.234", "1.8", "4",
            ])
        #expect(try rate("jpy", "usd") == "0.685555555555555")
        #expect(throws: RateRefusal.missing(Currency(code: "kes")!)) { try rate("usd", "kes") }
        #expect(try RateTable(encoded: table.encoded) == table)
        #expect(ExchangeRate(0, over: 1) == nil && ExchangeRate(1, over: 0) == nil)
    }

    @Test("a balance allows the largest refund that converts to it") func limit() {
        let quote = Quote(
            to: RateTable.euro, at: ExchangeRate(1, over: 150)!, feeBasisPoints: 0, .invented)
        #expect([0, 1, 100].map(quote.largestAmount) == [75, 224, 15_075])
        #expect(quote.largestAmount(within: .max) == Money.movementMaximum)
    }
}

import Analytics
import Primitives
import Testing

@Suite struct ForecastTests {
    enum Shop: CaseIterable {
        case steady, growing, drifting, closedOnSundays, inDebt

        func days(_ count: Int, _ random: inout SeededRandom) -> [Int64] {
            func noise() -> Double {
                (0..<3).reduce(0) { sum, _ in sum + .random(in: -1...1, using: &random) }
            }
            let week = [1, 0.9, 0.95, 1.05, 1.3, 1.5, self == .closedOnSundays ? 0 : 0.6]
            var level = 100_000.0
            return (0..<count).map { day in
                if self == .growing { level *= 1.005 }
                if self == .drifting { level *= 1 + 0.03 * noise() }
                let sales = level * week[day % 7] * (1 + 0.15 * noise())
                return Int64(sales) - (self == .inDebt ? 100_000 : 0)
            }
        }
    }

    @Test(
        "on the days that follow, it beats last week, and its intervals hold four in five",
        arguments: Shop.allCases, [56, 180])
    func later(shop: Shop, count: Int) {
        var random = SeededRandom(seed: 1)
        var (shown, held, own, lastWeek) = (0, 0, Int64(0), Int64(0))
        for _ in 0..<100 {
            let days = shop.days(count + Forecast.horizon, &random)
            guard let forecast = try? Forecast(daily: Array(days.prefix(count))) else { continue }
            shown += 1
            for (ahead, day) in forecast.days.enumerated() {
                let actual = days[count + ahead]
                if (day.low...day.high).contains(actual) { held += 1 }
                own += abs(actual - day.expected)
                lastWeek += abs(actual - days[count - 7 + ahead % 7])
            }
        }
        #expect(shown >= 50)
        #expect(own < lastWeek)
        #expect((74...86).contains(100 * held / max(1, shown * Forecast.horizon)))
    }

    @Test("a short history gives none, and neither does one that last week foretells")
    func refusals() {
        let weeks = (0..<70).map { Int64(100 + $0 % 7) }
        #expect(throws: Forecast.Refusal.noBetter) { try Forecast(daily: weeks) }
        for days in [[], Array(weeks.prefix(55)), Array(repeating: 0, count: 99) + [5]] {
            #expect(throws: Forecast.Refusal.tooShort) { try Forecast(daily: days) }
        }
    }

    @Test(
        "amounts of any size keep their order, and sales stay above zero",
        arguments: [0, Int64.min])
    func extremes(least: Int64) {
        var random = SeededRandom(seed: 2)
        let days = (0..<20).flatMap { _ in
            let daily = (0..<90).map { _ in Int64.random(in: least ... .max, using: &random) }
            return (try? Forecast(daily: daily))?.days ?? []
        }
        #expect(!days.isEmpty)
        #expect(
            days.allSatisfy { least <= $0.low && $0.low <= $0.expected && $0.expected <= $0.high })
    }
}

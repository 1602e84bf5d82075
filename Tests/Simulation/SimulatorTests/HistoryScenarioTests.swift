import Payments
import Simulator
import Testing

@Suite struct HistoryScenarioTests {
    @Test("an idle day and an erasure read no more rows at ten times the history", .tags(.long))
    func reads() throws {
        let small = try HistoryScenario.reads(seed: 1, customerCount: 30)
        let large = try HistoryScenario.reads(seed: 1, customerCount: 300)
        #expect(large.firstDays > 3 * small.firstDays, "the count sees a scan")
        #expect(small.idleDay > 0 && small.erasure > 0)
        #expect(large.idleDay * 5 <= small.idleDay * 6)
        #expect(large.erasure * 5 <= small.erasure * 6)
    }

    @Test(
        "passes that skip rows erase and remove on the same days as those that read all",
        .tags(.long))
    func passes() throws {
        let whole = try HistoryScenario.census(seed: 1, restarts: true)
        let skipping = try HistoryScenario.census(seed: 1, restarts: false)
        #expect(whole.indices.filter { whole[$0] != skipping[$0] } == [])
        let cards = whole.map { $0[RecordKind.method.rawValue] }
        #expect(Set(cards).count > 8, "cards go at many different times")
        #expect(whole.last?[RowKind.payment.rawValue] == nil)
    }
}

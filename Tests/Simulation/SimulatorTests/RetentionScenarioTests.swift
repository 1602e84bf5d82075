import Payments
import Simulator
import Testing

@Suite struct RetentionScenarioTests {
    @Test(
        "a period leaves no row that grows with payments, through a split and killed leaders",
        .tags(.long),
        arguments: [(1, 8, false), (2, 4, true)])
    func bound(seed: Int, size: Int, speaksISO20022: Bool) throws {
        let verdict = try RetentionScenario.run(
            seed: UInt64(seed), size: size, speaksISO20022: speaksISO20022)
        #expect(verdict.violations == [])
        try #require(verdict.rows.count == 4)
        let (before, held, after) = (verdict.rows[0], verdict.rows[1], verdict.rows[2])
        #expect(before[RowKind.payment.rawValue] ?? 0 > size * 4)
        #expect(before[RecordKind.payout.rawValue] ?? 0 > 0)
        let pageCount = try #require(before[RowKind.postingPage.rawValue])
        #expect(held[RowKind.postingPage.rawValue] ?? 0 >= pageCount, "a hold keeps the journal")
        #expect(held[RowKind.payment.rawValue] == 1 && held[RecordKind.method.rawValue] == 1)

        // These count merchants, currencies, links and files.
        let rows: [RowKind] = [
            .books, .shard, .feed, .purse, .cursor, .progress, .totals, .turnover, .models,
            .retention, .postings,
        ]
        let lasting = rows.map(\.rawValue) + [RecordKind.account, .plan].map(\.rawValue)
        #expect(after.filter { !lasting.contains($0.key) } == [:])
        #expect(after[RowKind.cursor.rawValue] == 6, "two sources in three shards")
        #expect(verdict.rows.map { $0[RecordKind.plan.rawValue] } == [2, 2, 2, 1])
        #expect(verdict.customerCounts == [1, 0], "a clock that jumps removes nothing by itself")
    }
}

import Chaos
import Simulator
import Testing

@Suite struct MoneyScenarioTests {
    @Test(
        "a shop's balance and payouts agree with acquirer and bank, whatever breaks", .tags(.long))
    func seeds() throws {
        let cases = [
            "chargeback", "refund_returned", "payout_returned", "sale_decided_by_file",
            "killed_amid_lines",
        ]
        try expectCases(cases, in: 2...20, least: 12) { .money(seed: $0) }
    }

    @Test(
        "so do they, and the fees, when an acquirer's own files come late, cut and twice",
        .tags(.long))
    func mappedFiles() throws {
        try expectCases(["fee", "repeat", "chargeback"], in: 1...6, least: 3) {
            .money(seed: $0, isMapped: true)
        }
    }

    @Test("a bank that would pay a repeated order again gets each once, in ISO 20022", .tags(.long))
    func iso20022() throws {
        // Four seeds in a row have each style of messages.
        let cases = ["payout_paid", "payout_returned", "order_resent"]
        try expectCases(cases, in: 6...30, least: 5) { .money(seed: $0, speaksISO20022: true) }
    }

    @Test(
        "no payout is ordered under a sanctions hit, or by a node that lacks the list", .tags(.long)
    )
    func sanctions() throws {
        try expectCases(["payout_waited_for_list"], in: 1...8, least: 4) {
            .money(seed: $0, speaksISO20022: $0.isMultiple(of: 2), isListed: true)
        }
    }

    @Test("no order follows its hold, and no reserved or owed money leaves", .tags(.long))
    func controls() throws {
        let cases = [
            "hold_named_an_order", "paid_beside_kept_money", "paid_beside_a_debt", "debt_repaid",
            "debt_written_off", "payments_paused", "daily_volume_exceeded", "ended_days_compared",
            "limited_refund_made", "limited_refund_refused", "renewal_waited",
            "archived_hold_restored",
        ]
        try expectCases(cases, in: 2...40, least: 3) { .controls(seed: $0) }
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long)) func replay()
        throws
    {
        let first = try SimulatedChaos.verdict(.money(seed: 1))
        #expect(first.violations == [])
        #expect(try SimulatedChaos.verdict(.money(seed: 1)).traceHash == first.traceHash)
    }
}

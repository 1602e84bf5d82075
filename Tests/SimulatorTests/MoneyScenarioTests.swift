import Chaos
import Simulator
import Testing

@Suite struct MoneyScenarioTests {
    @Test(
        "a shop's balance and payouts agree with acquirer and bank, whatever breaks", .tags(.long))
    func seeds() throws {
        var seen: Set<String> = []
        for seed in 1...12 as ClosedRange<UInt64> {
            let verdict = try SimulatedChaos.verdict(.money(seed: seed))
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.filter { $0.value > 0 }.keys)
        }
        #expect(
            seen.isSuperset(of: [
                "chargeback", "refund_returned", "payout_returned", "sale_decided_by_file",
            ]))
    }

    @Test(
        "so do they, and the fees, when an acquirer's own files come late, cut and twice",
        .tags(.long))
    func mappedFiles() throws {
        var seen: Set<String> = []
        for seed in 1...3 as ClosedRange<UInt64> {
            let verdict = try SimulatedChaos.verdict(.money(seed: seed, isMapped: true))
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.filter { $0.value > 0 }.keys)
        }
        #expect(seen.isSuperset(of: ["fee", "repeat", "chargeback"]))
    }

    @Test("a bank that would pay a repeated order again gets each once, in ISO 20022", .tags(.long))
    func iso20022() throws {
        var seen: Set<String> = []
        // In 23 an operator fails a payout that is overdue.
        for seed in [6, 7, 8, 9, 23] as [UInt64] {
            let verdict = try SimulatedChaos.verdict(.money(seed: seed, speaksISO20022: true))
            #expect(verdict.violations == [], "seed \(seed)")
            seen.formUnion(verdict.counts.filter { $0.value > 0 }.keys)
        }
        #expect(seen.isSuperset(of: ["payout_paid", "payout_returned", "order_resent"]))
    }

    @Test(
        "no payout is ordered under a sanctions hit, or by a node that lacks the list", .tags(.long)
    )
    func sanctions() throws {
        var waitedCount = 0
        for seed in 1...4 as ClosedRange<UInt64> {
            let verdict = try SimulatedChaos.verdict(
                .money(
                    seed: seed, speaksISO20022: seed > 2, isListed: true))
            #expect(verdict.violations == [], "seed \(seed)")
            waitedCount += verdict.counts["payout_waited_for_list", default: 0]
        }
        #expect(waitedCount > 0)
    }

    @Test("a seed keeps every promise, and goes the same way twice") func replay() throws {
        let first = try SimulatedChaos.verdict(.money(seed: 1))
        #expect(first.violations == [])
        #expect(try SimulatedChaos.verdict(.money(seed: 1)).traceHash == first.traceHash)
    }
}

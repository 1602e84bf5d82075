import Clearing
import Payments
import Primitives
import Testing

@Suite struct ReturnedCreditTests {
    @Test("a known card that ends in four zeros keeps its fee") func knownCard() throws {
        var walk = Walk(.automatic, method: Fixture.snapshot(lastFour: "0000", brand: .visa))
        walk.arrangement = Arrangement(payee: .gateway)
        walk = walk.after(
            .confirm(method: nil), .processor(.identified(attempt: 0, ProcessorFacts(id: "pi_1")!)),
            .answered(.authorization(attempt: 0), .approved(code: "", .absent)),
            .effectAcknowledged(number: 0, isDeferred: false))
        let events = try walk.run(.refund(amount: 1000, reason: nil, metadata: [])).get()
        let payment = walk.payment
        #expect(payment.amountReceived == 1000 && payment.amountRefunded == 1000)
        #expect(BalanceTransaction.Source.payment(payment).transactions.first?.entry.fee == 59)
        let random = SeededSource(seed: 1)
        #expect(Adjustment(feeOf: payment, after: events, lostFrom: nil, random: random) == nil)
    }
}

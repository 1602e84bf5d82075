import Gateway
import Payments
import Primitives
import Records
import StateStore
import Testing

@Suite("Keys that name their payment")
struct PaymentAnswerTests {
    private var recorded = RecordedPayment(
        first: .created(Samples.creation(Samples.payment(1))), at: Samples.now, keepsHistory: true)!
    private var traces = TraceAllocator(shard: 0, next: 0)

    private mutating func perform(_ command: PaymentCommand, afterDays days: Int64 = 0) throws {
        let now = Samples.now.advanced(byMilliseconds: days * 86_400_000)
        let context = DecisionContext(
            now: now, link: "acquirer", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        for event in try recorded.payment.decide(command, in: context, traces: &traces).get() {
            try recorded.evolve(event, at: now, keepsHistory: true)
        }
    }

    @Test("the outcome stays the same when the payment changes", arguments: [0, 31] as [Int64])
    mutating func unchanged(days: Int64) throws {
        try perform(.confirm(method: nil))
        let then = recorded.payment
        // After 31 days this folds the history.
        try perform(
            .answered(.authorization(attempt: 0), .approved(code: "A1", .absent)), afterDays: days)
        #expect(recorded.payment != then)
        let outcomes: [Outcome] = [
            .payment(then), .declined(then, attempt: 0), .refund(then, number: 1),
            .incrementDeclined(then, attempt: 0, number: 2),
        ]
        for outcome in outcomes {
            let answer = try PaymentAnswer(encoded: try #require(PaymentAnswer(outcome)).encoded)
            #expect(answer.outcome(of: recorded) == outcome)
            #expect(answer.outcome(of: recorded.erased) == outcome.erased)
        }
    }

    @Test("a payment whose customer can still be replaced keeps its copy")
    mutating func customer() throws {
        var update = PaymentUpdate()
        update.customer = .set(CustomerID(stem: Samples.merchant.stem))
        try perform(.update(update, method: nil))
        #expect(PaymentAnswer(.payment(recorded.payment)) == nil)
    }

    @Test("the row of such a key is short, reads back, and tells requests apart")
    func row() throws {
        let claim = Samples.key(0x9A).claim
        let record = IdempotencyRecord(
            keyDigest: claim.keyDigest, fingerprint: claim.fingerprint, requestID: "req_1",
            created: Samples.now, state: .completed(.payment(recorded.payment))
        ).withoutCopy
        let aggregate = GatewayAggregate.idempotency(record, merchant: Samples.merchant)
        let row = aggregate.row(
            key: AggregateKey(
                group: GroupID(0), kind: AggregateKind(rawValue: 3),
                name: AggregateName(hexadecimal: claim.keyDigest)))
        #expect(row.payload.count == 39)
        #expect(try GatewayAggregate(row: row) == aggregate)
        #expect(record.matches(claim.fingerprint))
        #expect(!record.matches(Samples.key(1).claim.fingerprint) && !record.matches([]))
    }
}

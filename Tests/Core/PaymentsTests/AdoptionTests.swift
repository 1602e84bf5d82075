import Clearing
import Payments
import Primitives
import Synchronization
import Testing

private final class AdoptionRandom: RandomSource {
    let random = Mutex(SeededRandom(seed: 1))

    func next() -> UInt64 { random.withLock { $0.next() } }
}

/// A random life of a payment, with the messages that its acquirer has answered.
private struct Life {
    static let context = DecisionContext(
        now: Timestamp(milliseconds: 1_798_761_000_000), link: "a",
        fees: FeeSchedule(basisPoints: 290, fixedMinorUnits: 30),
        offer: HoldOptions(allowsIncrements: true, allowsMulticapture: true, overcapturePercent: 15)
    )

    var states: [Payment] = []
    var movements: [AcquirerRecord.Movement] = []
    var traces = TraceAllocator(shard: 0, next: 0)
    var random: SeededRandom

    var record: AcquirerRecord {
        AcquirerRecord(
            link: "a", reference: "000000000000", merchant: "", maskedNumber: "424242******4242",
            currency: 840, movements: movements)
    }

    init(seed: UInt64) throws {
        random = SeededRandom(seed: seed)
        let (source, kind) = (
            AdoptionRandom(), seed % 4 == 0 ? AcquirerRecord.Movement.Kind.sale : .authorization
        )
        movements = [.init(kind: kind, sequence: 0, amount: 1000)]
        let owner = MerchantMode(
            merchant: MerchantID(stem: IdentifierStem(slot: Slot(1)!, random: source)),
            isLive: false)
        states = [Payment(try record.creation(for: owner, in: Self.context, random: source))]
        movements = []
        try run(.confirm(method: nil))
        try answer(kind, amount: 1000)
        for _ in 0..<8 {
            let amount = Int64(random.next() % 5 + 1) * 200
            let total = (states.last!.attempts[0].hold?.authorized ?? 0) + amount
            let commands: [PaymentCommand] = [
                .increment(total: total), .increment(total: total),
                .capture(amount: amount, isFinal: false), .capture(amount: amount),
                .refund(amount: amount, reason: nil, metadata: []), .cancel(reason: nil),
            ]
            guard [.requiresCapture, .succeeded].contains(states.last!.status.name) else { break }
            try run(commands.randomElement(using: &random)!)
            try answer(.authorization, amount: amount)
        }
    }

    mutating func run(_ command: PaymentCommand) throws {
        var payment = states.last!
        for event in (try? payment.decide(command, in: Self.context, traces: &traces).get()) ?? [] {
            try payment.evolve(event)
        }
        states.append(payment)
    }

    mutating func answer(_ kind: AcquirerRecord.Movement.Kind, amount: Int64) throws {
        let attempt = states.last!.attempts[0]
        let raised = attempt.hold?.increments.first { $0.state == .pending }
        if attempt.state == .pending || raised != nil {
            let request: AcquirerRequest =
                raised.map { .increment(attempt: 0, number: $0.number) }
                ?? .authorization(attempt: 0)
            let luck = random.next() % 8
            movements.append(
                .init(
                    kind: kind, sequence: traces.next - 1, amount: amount,
                    responseCode: luck == 0 ? "05" : "00"))
            try run(
                luck == 1
                    ? .unanswered(request, .timedOut)
                    : .answered(
                        request,
                        luck == 0
                            ? .declined(Decline(reason: .generic, responseCode: "05"))
                            : .approved(code: "", .absent))
            )
        }
        while let payment = states.last, let effect = payment.nextEffect {
            let (kind, amount, original): (AcquirerRecord.Movement.Kind, Int64, UInt64?) =
                switch effect.kind {
                case .capture(_, _, let amount): (.capture, amount, nil)
                case .refund(let number): (.refund, payment.refunds[number].amount, nil)
                case .partialReversal(_, let captured): (.reversal, captured, 0)
                case .reversal(.authorization): (.reversal, 0, 0)
                case .reversal(.increment(_, let number)):
                    (.reversal, 0, payment.attempts[0].hold!.increments[number].trace.sequence)
                }
            movements.append(
                .init(
                    kind: kind, sequence: effect.trace.sequence, amount: amount, original: original)
            )
            try run(.effectAcknowledged(number: effect.number))
        }
    }
}

@Suite("Adoption")
struct AdoptionTests {
    @Test("From every earlier state, the acquirer's record leads to the same money, once")
    func lives() throws {
        func held(_ payment: Payment) -> Int64 {
            guard case .authorized(let hold) = payment.attempts[0].state else { return 0 }
            return max(0, hold.authorized - hold.captured)
        }
        for seed in UInt64(1)...500 {
            let life = try Life(seed: seed)
            let truth = life.states.last!
            for state in life.states {
                let adopted = try PaymentAdoption(of: state, to: life.record, in: Life.context)
                    .payment
                try #require(
                    adopted.ledger == truth.ledger && held(adopted) == held(truth), "seed \(seed)")
                try #require(!adopted.hasUnfinishedWork, "seed \(seed)")
                try #require(
                    PaymentAdoption(of: adopted, to: life.record, in: Life.context).events.isEmpty,
                    "seed \(seed)")
            }
        }
    }

    @Test("Another amount under the same reference is a conflict")
    func conflict() throws {
        var life = try Life(seed: 4)
        life.movements = [.init(kind: .sale, sequence: 0, amount: 999)]
        #expect(throws: ClearingError.self) {
            try PaymentAdoption(of: life.states[1], to: life.record, in: Life.context)
        }
    }
}

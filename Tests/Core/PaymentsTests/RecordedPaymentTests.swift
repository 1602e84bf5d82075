import Payments
import Primitives
import Testing

/// What a shard stores of a payment.
@Suite("A payment's history")
struct RecordedPaymentTests {
    private static let day: Int64 = 86_400_000

    /// Each state of a payment that was paid and refunded, with the events that led there.
    private static func steps() -> [(event: PaymentEvent, after: Payment)] {
        var steps: [(PaymentEvent, Payment)] = []
        var walk = Walk(.automatic)
        var payment = walk.payment
        steps.append((.created(payment.facts), payment))
        for command in [
            PaymentCommand.confirm(method: nil),
            .answered(.authorization(attempt: 0), Fixture.approval),
            .refund(amount: 100, reason: nil, metadata: []), .effectAcknowledged(number: 0),
        ] {
            for event in try! walk.run(command).get() {
                payment.mustEvolve(event)
                steps.append((event, payment))
            }
        }
        return steps
    }

    @Test("shows every earlier state, also after it was stored")
    func states() throws {
        let steps = Self.steps()
        var recorded = try #require(
            RecordedPayment(first: steps[0].event, at: Samples.at, keepsHistory: true))
        for step in steps.dropFirst() {
            try recorded.evolve(step.event, at: Samples.at, keepsHistory: true)
        }
        let read = try RecordedPayment(encoded: recorded.encoded)
        #expect(read == recorded)
        for step in steps { #expect(read.state(at: step.after.version) == step.after) }
        #expect(read.state(at: 0) == nil)
        #expect(read.state(at: read.payment.version + 1) == nil)
    }

    @Test("is not kept below version 3, whose rows are the state alone")
    func older() throws {
        let steps = Self.steps()
        var recorded = try #require(
            RecordedPayment(first: steps[0].event, at: Samples.at, keepsHistory: false))
        try recorded.evolve(steps[1].event, at: Samples.at, keepsHistory: false)
        #expect(recorded.encoded == recorded.payment.encoded)
        // A row of then is the beginning of a history now.
        var read = try RecordedPayment(encoded: recorded.encoded)
        try read.evolve(steps[2].event, at: Samples.at, keepsHistory: true)
        #expect(read.state(at: steps[1].after.version) == steps[1].after)
        #expect(read.state(at: steps[0].after.version) == nil)
        #expect(try RecordedPayment(encoded: read.encoded) == read)
    }

    @Test("loses what is older than events are listed, with the next change")
    func folding() throws {
        let steps = Self.steps()
        var recorded = try #require(
            RecordedPayment(first: steps[0].event, at: Samples.at, keepsHistory: true))
        try recorded.evolve(steps[1].event, at: Samples.at, keepsHistory: true)
        let late = Samples.at.advanced(byMilliseconds: 31 * Self.day)
        try recorded.evolve(steps[2].event, at: late, keepsHistory: true)
        #expect(recorded.state(at: steps[0].after.version) == nil)
        #expect(recorded.state(at: steps[1].after.version) == steps[1].after)
        #expect(recorded.payment == steps[2].after)
    }

    @Test("with events that do not fit is refused")
    func misfits() throws {
        let steps = Self.steps()
        var recorded = try #require(
            RecordedPayment(first: steps[0].event, at: Samples.at, keepsHistory: true))
        #expect(throws: Misfit.self) {
            try recorded.evolve(steps[0].event, at: Samples.at, keepsHistory: true)
        }
        #expect(RecordedPayment(first: steps[1].event, at: Samples.at, keepsHistory: true) == nil)
        var bytes = ByteWriter()
        bytes.write(UInt8(2))
        bytes.write(false)
        bytes.fields(Samples.at)
        bytes.write(steps[1].event.encoded)
        #expect(throws: DecodingError.self) { try RecordedPayment(encoded: bytes.bytes) }
    }
}

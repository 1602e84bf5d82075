import Payments
import Primitives
import Testing

@Suite struct HistorySizeTests {
    @Test("a payment takes edits up to a bound, and no log makes its row too large to store")
    func growth() throws {
        var walk = Walk()
        let now = Fixture.start
        var recorded = try #require(
            RecordedPayment(first: .created(walk.payment.facts), at: now, keepsHistory: true))
        var update = PaymentUpdate()
        update.description = .set(String(repeating: "x", count: 1 << 20))
        let event = try #require(walk.run(.update(update, method: nil)).get().first)
        let bytes = event.encoded[...]
        for count in 0..<70 {
            if count <= 8 { #expect(recorded.takesEdit(at: now) == (count < 8)) }
            if count == 8 {
                #expect(recorded.takesEdit(at: now.advanced(byMilliseconds: 31 * 86_400_000)))
            }
            try recorded.evolve(event, at: now, keepsHistory: true, bytes: bytes)
        }
        #expect(recorded.encoded.count < 64 << 20)
        #expect(try RecordedPayment(encoded: recorded.encoded).payment == recorded.payment)
    }
}

import CAllocations
import Payments
import Primitives
import Testing

/// The work of a payment's common way.
@Suite("evolve")
struct EvolveCostTests {
    @Test("works on a state that is passed as a pointer")
    func size() {
        #expect(MemoryLayout<Payment>.size == 8)
        #expect(MemoryLayout<PaymentEvent>.size <= 192)
        #expect(MemoryLayout<PaymentStatus>.size <= 16)
        // Entries are copied as they lie, without a look at each.
        #expect(MemoryLayout<LedgerEntry>.size <= 80)
        #expect(_isPOD(LedgerEntry.self))
        #expect(_isPOD(IdentifierStem.self))
    }

    @Test("leaves the copies of a payment as they were")
    func copies() throws {
        var walk = Walk(.automatic)
        let before = walk.payment
        let bytes = before.encoded
        let events = try walk.payment.decide(
            .confirm(method: nil), in: walk.context, traces: &walk.traces
        ).get()
        for event in events { walk.payment.mustEvolve(event) }
        #expect(before.encoded == bytes)
        #expect(before != walk.payment)
        #expect(try Payment(encoded: bytes) == before)
    }

    @Test(
        "allocates only for new parts while a payment is paid, captured and paid back",
        .tags(.long),
        .enabled(if: CAllocationsAreOptimized()))
    func allocations() {
        // A process allocates more at its first use of this code, so each walk runs twice.
        let captures: [CaptureMethod] = [.automatic, .manual]
        for (round, capture) in (captures + captures).enumerated() {
            var walk = Walk(capture)
            var commands: [PaymentCommand] = [
                .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval),
            ]
            if capture == .manual {
                commands += [.capture(amount: 400), .effectAcknowledged(number: 0)]
            }
            commands += [
                .effectAcknowledged(number: 1), .refund(amount: 300, reason: nil, metadata: []),
                .effectAcknowledged(number: capture == .manual ? 2 : 0),
            ]
            for command in commands {
                guard
                    case .success(let events) = walk.payment.decide(
                        command, in: walk.context, traces: &walk.traces)
                else {
                    Issue.record("\(command) was refused")
                    return
                }
                for event in events {
                    let before = CAllocationsOfThread()
                    walk.payment.mustEvolve(event)
                    let count = CAllocationsOfThread() - before
                    guard round >= captures.count else { continue }
                    #expect(count <= 4, "\(count) allocations for \(event)")
                }
            }
            #expect(walk.payment.refunds.count == 1)
            #expect(walk.payment.ledger.count >= 3)
        }
    }
}

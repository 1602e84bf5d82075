import Connectors
import Payments
import Primitives
import Testing

/// Offline payments whose attempt has met a failure of the processor or the network.
@Suite struct OfflineRetryTests {
    private static let first = AcquirerRequest.authorization(attempt: 0)
    private static let approval = ProcessorNotice.Fact.approved(
        ProcessorFacts(id: "PSP1")!, amount: 1000, currency: "usd", .init())

    /// Its first attempt is pending at a processor that closes by our reference.
    private var sent: Walk {
        var walk = Walk(.automatic)
        walk.arrangement = Arrangement()
        return walk.after(.deferring(.ofDevice()), .sendDeferred)
    }

    /// A proxy has answered with its error page.
    private var closing: Walk { sent.after(.unanswered(Self.first, .mismatchedAnswer)) }
    private var unproven: Walk { closing.after(.notFound(0)) }

    @Test("a proven close leads to a second attempt, and an open one does not")
    func proven() {
        #expect(!closing.isSentAgain)
        let closed = closing.after(.effectAcknowledged(number: 0))
        #expect(closed.isSentAgain && closed.payment.unprovenAttempt == nil)
    }

    @Test("an attempt that the processor never decided is closed, and followed by another")
    func undecided() throws {
        var walk = sent.after(.processor(.accepted(attempt: 0, nil, seconds: 60)))
        walk.now = try #require(walk.payment.expires)
        #expect(walk.after(.expire, .effectAcknowledged(number: 0)).isSentAgain)
    }

    @Test("a failure on the way to the issuer is retried, ten times in all")
    func transientDeclines() {
        for code in ["19", "91", "92", "96", "05", "51", "14", "1A"] {
            var walk = Walk(.automatic).after(.deferring())
            while walk.payment.isDeferred, case let number = walk.payment.attempts.count {
                let answer = AcquirerAnswer.declined(Decline(iso8583: code))
                walk = walk.after(.sendDeferred, .answered(.authorization(attempt: number), answer))
            }
            let expected = ["19", "91", "92", "96"].contains(code) ? 10 : 1
            #expect(walk.payment.attempts.count == expected, "\(code)")
        }
    }

    @Test("without a proof it stays open and unsent, however long that takes")
    func open() throws {
        var walk = unproven
        #expect(walk.payment.statusName == .processing && walk.payment.unprovenAttempt == 0)
        #expect(!walk.isSentAgain)
        #expect(walk.after(.cancel(reason: nil)).payment.statusName == .canceled)
        for _ in 0..<3 {
            walk.now = try #require(walk.payment.expires)
            walk = walk.after(.sendDeferred, .expire)
            #expect(walk.payment.unprovenAttempt == 0 && walk.payment.attempts.count == 1)
            #expect(try #require(walk.payment.expires) > walk.now)
        }
        #expect(try Payment(encoded: walk.payment.encoded) == walk.payment)
        walk.now = try #require(walk.payment.expires)
        #expect(walk.hearing(Self.approval).after(.expire).payment.isDeferred)
    }

    @Test("a proof or an operator's word at the last moment leaves an hour for the next attempt")
    func lastMoment() throws {
        var late = unproven
        late.now = try #require(late.payment.expires)
        var waived = late
        waived.payment.mustEvolve(try #require(late.payment.waiver(of: 0, at: late.now)))
        for var walk in [waived, late.hearing(.done)] {
            #expect(walk.isSentAgain)
            walk.now = late.now.advanced(byMilliseconds: 3_600_000)
            let expired = walk.after(.expire).payment
            #expect(expired.status == .requiresPaymentMethod(lastFailure: .deferral(.expired)))
        }
    }

    @Test("a late notice of the cancel is the proof, under either reference")
    func lateProof() {
        for trace in [unproven.payment.effects[0].trace, unproven.payment.attempts[0].trace] {
            #expect(!unproven.hearing(.refused(code: "05"), of: trace).isSentAgain)
            let told = unproven.hearing(.done, of: trace)
            #expect(told.isSentAgain && told.hearing(.done, of: trace).payment == told.payment)
            var older = unproven
            older.clusterVersion = .seventeenth
            #expect(older.hearing(.done, of: trace).payment == older.payment)
        }
    }

    @Test("a hold that turns up is closed first")
    func lateHold() {
        let held = unproven.hearing(Self.approval)
        #expect(!held.isSentAgain && held.payment.waiver(of: 0, at: held.now) == nil)
        #expect(held.after(.effectAcknowledged(number: 1)).isSentAgain)
        #expect(held.after(.notFound(1)).payment.unprovenAttempt == 0)
    }

    @Test("a second close finds nothing once the first has canceled the hold")
    func twoCloses() {
        let both = closing.hearing(Self.approval)
        #expect(both.after(.effectAcknowledged(number: 0), .notFound(1)).isSentAgain)
        let other = closing.after(
            .effectAcknowledged(number: 0), .approvedLate(Self.first), .notFound(1))
        #expect(!other.isSentAgain && other.payment.unprovenAttempt == 0)
    }

    @Test("an operator's word sends it once, and a hold that turns up afterwards is closed")
    func waiver() throws {
        var walk = unproven
        #expect(closing.payment.waiver(of: 0, at: walk.now) == nil)
        #expect(walk.payment.waiver(of: 1, at: walk.now) == nil)
        walk.payment.mustEvolve(try #require(walk.payment.waiver(of: 0, at: walk.now)))
        #expect(walk.payment.waiver(of: 0, at: walk.now) == nil && walk.isSentAgain)
        let late = walk.after(.sendDeferred).hearing(Self.approval).payment
        #expect(late.nextEffect?.kind == .reversal(Self.first) && late.amountReceived == 0)
        #expect(try Payment(encoded: late.encoded) == late)
    }

    @Test("an operator cannot send a sale again that a host's file may have charged")
    func settledAtHost() {
        let walk = Walk(.automatic).after(
            .deferring(), .sendDeferred, .unanswered(Self.first, .timedOut),
            .approvedLate(Self.first), .effectAcknowledged(number: 0),
            .effectRefused(number: 1, responseCode: "12"))
        #expect(!walk.isSentAgain && walk.payment.waiver(of: 0, at: walk.now) == nil)
    }

    @Test("the events of version 18 keep their bytes")
    func bytes() throws {
        let at = Timestamp(milliseconds: 0)
        let pinned: [(DeferralEvent, [UInt8])] = [
            (.closeProven(effect: 0, at: at), [135, 3, 0, 0]),
            (.closeWaived(effect: 0, at: at), [135, 4, 0, 0]),
            (.extended(at: at), [135, 5, 0]),
        ]
        for (event, bytes) in pinned {
            #expect(PaymentEvent.deferral(event).encoded == bytes)
            #expect(try PaymentEvent(encoded: bytes) == .deferral(event))
        }
    }
}

extension PaymentCommand {
    fileprivate static func notFound(_ effect: Int) -> PaymentCommand {
        .effectRefused(number: effect, responseCode: Reading.unproven)
    }
}

extension Walk {
    /// Whether its turn in the queue would start another attempt.
    fileprivate var isSentAgain: Bool {
        after(.sendDeferred).payment.attempts.count > payment.attempts.count
    }

    /// The walk after a notice about its first attempt.
    fileprivate func hearing(_ fact: ProcessorNotice.Fact, of trace: AcquirerTrace? = nil) -> Walk {
        let attempt = payment.attempts[0]
        let reference = ProcessorReference(
            trace ?? attempt.trace, of: attempt.trace, stem: payment.id.stem)
        let input = ProcessorNotice(reference, fact).input(for: attempt, of: payment)
        return [input.first, input.command].compactMap { $0 }.reduce(self) { $0.after($1) }
    }
}

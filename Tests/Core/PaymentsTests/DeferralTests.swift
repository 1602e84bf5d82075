import Payments
import Primitives
import Testing

extension PaymentCommand {
    static let sendDeferred = PaymentCommand.deferral(.send(nil))

    static func deferring(
        _ presence: ConfirmationContext = ConfirmationContext(), ageSeconds: Int64 = 259_200
    ) -> PaymentCommand {
        .deferral(.begin(Fixture.visa, presence, stamp: Fixture.start, ageSeconds: ageSeconds))
    }
}

extension ConfirmationContext {
    static func ofDevice(storedAt: Timestamp = Fixture.start) -> ConfirmationContext {
        var presence = ConfirmationContext(declinesOnAction: true)
        presence.offline = OfflineFacts(storedAt: storedAt, device: "dev_1", number: 7)
        return presence
    }
}

@Suite struct DeferralTests {
    private static let first = AcquirerRequest.authorization(attempt: 0)
    private let waiting = Walk(.automatic).after(.deferring())
    private var sent: Walk { waiting.after(.sendDeferred) }

    static let walks = [
        GoldenWalk(
            "a device's sale is deferred, reversed, and sent again", Walk(.automatic),
            [
                "defer": .deferring(.ofDevice()), "confirm": .confirm(method: nil),
                "send": .sendDeferred, "no answer": .unanswered(first, .timedOut),
                "reversed": .effectAcknowledged(number: 0), "send again": .sendDeferred,
                "approved": .answered(.authorization(attempt: 1), Fixture.approval),
            ]),
        GoldenWalk(
            "a restore ends a deferral", Walk(.manual),
            ["defer": .deferring(), "end": .deferral(.end(.restored)), "send": .sendDeferred]),
    ]

    @Test("every order of deferrals, answers and reversals keeps the invariants", .tags(.long))
    func explored() {
        var explorer = Explorer(
            ExplorerBounds(attemptCountMax: 2, reversalCountMax: 2, amounts: [], defers: true))
        explorer.explore()
        print("deferrals: \(explorer.stateCount) states")
        #expect(explorer.violations == [])
        #expect(explorer.transitions.contains { $0.events == "effectAcknowledged deferral" })
    }

    @Test("the terms hold to the last minor unit")
    func terms() throws {
        var terms = OfflineTerms(limits: [.init(Fixture.usd, amountMax: 500, sumMax: 800)])
        func breach(_ amount: Int64, _ queued: Int64) -> OfflineTerms.Breach? {
            terms.breach(by: Money(minorUnits: amount, currency: Fixture.usd), queued: queued)
        }
        #expect(breach(1, 0) == .disabled)
        terms.isEnabled = true
        #expect(breach(500, 300) == nil && breach(500, 301) == .sum && breach(1, .max) == .sum)
        #expect(breach(501, 0) == .amount && breach(.min, 0) == .amount)
        let euro = Money(minorUnits: 1, currency: try #require(Currency(code: "eur")))
        #expect(terms.breach(by: euro, queued: 0) == .currency)
    }

    @Test("an issuer's decline is final, also where it asks for the cardholder")
    func declines() {
        for decline in [Fixture.decline, Decline(reason: .authenticationRequired)] {
            let walk = sent.after(.answered(Self.first, .declined(decline)), .sendDeferred)
            #expect(walk.payment.status == .requiresPaymentMethod(lastFailure: .attempt(0)))
        }
    }

    @Test("a sale whose hold has lapsed before its answer is expired, and not declined")
    func lapsed() {
        var walk = sent
        walk.now = Fixture.start.advanced(byMilliseconds: 9 * 86_400_000)
        walk = walk.after(
            .answered(Self.first, .declined(Decline(reason: .generic))), .sendDeferred, .expire)
        #expect(walk.payment.status == .requiresPaymentMethod(lastFailure: .deferral(.expired)))
    }

    @Test("nothing is sent while an earlier attempt may hold money")
    func held() {
        let lost = sent.after(.unanswered(Self.first, .timedOut), .sendDeferred)
        let refused = lost.after(.effectRefused(number: 0, responseCode: "12"), .sendDeferred)
        #expect(refused.payment.attempts.count == 1 && !refused.payment.isAtRisk)
        let late = lost.after(
            .approvedLate(Self.first), .effectAcknowledged(number: 0), .sendDeferred)
        #expect(late.payment.attempts.count == 1 && late.payment.isDeferred)
        #expect(late.after(.effectAcknowledged(number: 1), .sendDeferred).attemptStates.count == 2)
    }

    @Test("ten reversals last for most of a deferral's age, and unsent attempts for all of it")
    func repeats() {
        var (silent, down) = (waiting, waiting)
        while silent.payment.isDeferred, case let number = silent.payment.attempts.count {
            silent.now = silent.payment.deferredUntil ?? silent.now
            silent = silent.after(
                .sendDeferred, .unanswered(.authorization(attempt: number), .timedOut),
                .effectAcknowledged(number: number))
        }
        #expect(silent.payment.attempts.count == 10)
        #expect(silent.now > Fixture.start.advanced(byMilliseconds: 65 * 3_600_000))
        while down.payment.isDeferred, case let number = down.payment.attempts.count {
            down.now = down.payment.deferredUntil ?? down.now
            down = down.after(.sendDeferred, .notSent(.authorization(attempt: number)))
            if down.payment.attempts.count == number { break }
        }
        // A turn leaves the end to `expire`, which a restored shard may hold back.
        #expect(down.payment.isDeferred)
        down = down.after(.expire)
        #expect(down.payment.status == .requiresPaymentMethod(lastFailure: .deferral(.expired)))
    }

    @Test("a device's age counts from its sale, with an hour at least after the upload")
    func ages() {
        for (stored, left) in [(-2, 70), (-72, 1), (5, 72)] as [(Int64, Int64)] {
            let time = Fixture.start.advanced(byMilliseconds: stored * 3_600_000)
            let walk = Walk().after(.deferring(.ofDevice(storedAt: time)))
            #expect(
                walk.payment.expires == Fixture.start.advanced(byMilliseconds: left * 3_600_000))
        }
    }

    @Test("a rule keeps a payment from the queue, and a later one from the acquirer")
    func law() {
        let rule = AppliedRule(.refuse, pack: "p", version: 1, packID: PackID(0), name: "r")
        var (presence, walk) = (ConfirmationContext(), Walk())
        presence.law = AppliedLaw([rule], unmet: rule)
        #expect(walk.run(.deferring(presence)) == .failure(.noLinkAvailable))
        let proven = ConfirmationContext(authentication: Fixture.authentication)
        #expect(walk.run(.deferring(proven)) == .failure(.noLinkAvailable))
        let blocked = waiting.after(.deferral(.send(presence.law)))
        #expect(blocked.attemptStates == [.notSent] && !blocked.payment.isAtRisk)
    }

    @Test("an erasure reaches the card of a deferral that was never sent")
    func erasure() throws {
        var walk = Walk(method: nil)
        var erased = walk.payment.erased
        for command in [.deferring(), PaymentCommand.deferral(.end(.expired))] {
            for event in try walk.run(command).get() { erased.mustEvolve(event.erased) }
        }
        #expect(erased == walk.payment.erased)
        #expect(erased.deferral?.method.instrument.fingerprint == "")
    }
}

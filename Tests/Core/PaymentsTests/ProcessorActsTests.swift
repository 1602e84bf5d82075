import Clearing
import Connectors
import Payments
import Primitives
import Testing

@Suite("Acts of a processor that we did not order") struct ProcessorActsTests {
    private func dispute(
        _ id: String, _ stage: ProcessorDispute.Stage, _ amount: Int64 = 400, namesCase: Bool = true
    ) -> ProcessorNotice.Fact {
        .disputed(
            ProcessorDispute(
                id: id, stage: stage, amount: BookAmount(amount, "usd"), namesCase: namesCase))
    }

    private func refund(_ amount: Int64) -> PaymentCommand {
        .refund(amount: amount, reason: nil, metadata: [])
    }

    @Test(
        "no order of answers, notices and lines loses or doubles a refund", .tags(.long),
        arguments: [true, false])
    func explored(hasReferences: Bool) {
        var explorer = ActsExplorer(hasReferences: hasReferences)
        explorer.explore()
        print("acts of processors: \(explorer.stateCount) states")
        #expect(explorer.violations == [])
        #expect(explorer.witnesses == ["ours exists beside its match", "a match spares ours"])
    }

    @Test(
        "no order of notices and lines loses or doubles a chargeback",
        arguments: DisputeExplorer.Naming.allCases)
    func exploredDisputes(naming: DisputeExplorer.Naming) {
        var explorer = DisputeExplorer(naming)
        explorer.explore()
        print("disputes of processors: \(explorer.stateCount) states")
        #expect(explorer.violations == [])
        let early = naming == .ownCase ? "a line waits for its case" : "two breaks cancel out"
        #expect(explorer.witnesses == ["a second dispute", early])
    }

    @Test("in every order of captures, cancels and expiries a hold ends as at the processor")
    func exploredHolds() {
        var explorer = HoldExplorer()
        explorer.explore()
        print("holds at processors: \(explorer.stateCount) states")
        #expect(explorer.violations == [])
        #expect(
            explorer.witnesses == [
                "an untold end meets a capture", "a capture is told after our cancel or refusal",
            ])
    }

    @Test("a hold ends at the processor's deadline, and is not captured afterwards")
    func deadline() {
        let end = Fixture.start.advanced(byMilliseconds: 86_400_000)
        var late = HeldPayment()
        late.run(
            .processor(.identified(attempt: 0, ProcessorFacts(id: "psp", captureBefore: end)!)))
        for var held in [HeldPayment(captureBefore: end), late] {
            #expect(held.payment.expires == end)
            #expect((try? Payment(encoded: held.payment.encoded)) == held.payment)
            held.now = end
            let decision = held.run(.capture(amount: nil))
            #expect(decision == .failure(.unexpectedStatus(operation: .capture, status: .canceled)))
        }
        let far = end.advanced(byMilliseconds: 30 * 86_400_000)
        #expect(HeldPayment(captureBefore: far).payment.expires == HeldPayment().payment.expires)
    }

    @Test("a hold that the processor ends is canceled without a message", arguments: [true, false])
    func ended(isExpiry: Bool) {
        var held = HeldPayment()
        held.hear(.ended(attemptID: "stray", isExpiry: isExpiry))
        #expect(held.payment.amountCapturable == 1000)
        for _ in 0..<2 { held.hear(.ended(attemptID: "psp", isExpiry: isExpiry)) }
        #expect(held.payment.status == .canceled(at: held.now, reason: isExpiry ? .automatic : nil))
        #expect(!held.payment.hasUnfinishedWork)
    }

    @Test("the end of a hold fails an open capture of all of it, and not of a part")
    func endedUnderCapture() {
        for (amount, status) in [(1000, Refusal.StatusName.canceled), (600, .succeeded)] {
            var held = HeldPayment()
            held.run(.capture(amount: Int64(amount)))
            held.hear(.ended(attemptID: "psp", isExpiry: true))
            #expect(held.payment.statusName == status)
        }
    }

    @Test("a capture is adopted within its hold, and taken back when it fails") func capture() {
        var held = HeldPayment()
        #expect(held.hear(.captured(.init("c", 1001))) == .amount)
        #expect(held.hear(.captured(.init("c", 600, of: "stray"))) == .state)
        #expect(held.hear(.captured(.init("c", 600))) == nil)
        #expect(held.payment.amountReceived == 600 && !held.payment.hasUnfinishedWork)
        for state in [ProcessorMovement.State.failed, .done] {
            #expect(held.hear(.captured(.init("c", 600, state))) == nil)
        }
        #expect(held.payment.statusName == .canceled)

        var ours = HeldPayment.captured
        #expect(ours.hear(.captured(.init("c", 1000, .failed))) == nil)
        #expect(ours.hear(.captured(.init("d", 600))) == .amount)
        #expect(ours.payment == HeldPayment.captured.payment)
    }

    @Test("a capture that overtakes the approval has to come again") func earlyCapture() {
        let held = HeldPayment(asking: Arrangement())
        let notice = ProcessorNotice(held.reference(), .captured(.init("c", 1000)))
        let context = DecisionContext(now: held.now, link: held.link, fees: Fixture.fees)
        var clearing = PaymentClearing(held.payment, in: context)
        #expect(throws: LineFault.tooEarly) { try clearing.take(notice, attempt: 0) }
    }

    @Test("a refund that does not fit is a break, and moves no money") func misfits() {
        var held = HeldPayment.captured
        #expect(held.hear(.refunded(.init("a", 1001))) == .amount)
        #expect(held.hear(.refunded(.init("a", 100, of: "stray"))) == .missingWithUs)
        #expect(held.hear(.unknown(type: "NEW", nil)) == .missingWithUs)
        #expect(held.read(.refund, "a", 100) == .amount)
        #expect(held.payment == HeldPayment.captured.payment)
        for number in 0..<PartID.countMax {
            #expect(held.hear(.refunded(.init("r\(number)", 1))) == nil)
        }
        #expect(held.hear(.refunded(.init("last", 1))) == .state)
        #expect(held.payment.amountRefunded == Int64(PartID.countMax))
    }

    @Test("a refund takes only what a dispute has left, until that is won") func disputed() {
        var held = HeldPayment.captured
        held.hear(dispute("case", .open))
        #expect(held.hear(.refunded(.init("a", 600))) == nil)
        #expect(held.read(.refund, "b", -400) == .amount)
        held.hear(dispute("case", .won))
        #expect(held.read(.refund, "b", -400) == nil)
        #expect(held.payment.amountRefunded == 1000)
    }

    @Test("our refunds that were never sent make room, and one that may be sent stays")
    func unsent() {
        var held = HeldPayment.captured
        for amount: Int64 in [100, 200, 300] { held.run(refund(amount)) }
        #expect(held.hear(.refunded(.init("a", 901))) == .amount)
        #expect(held.hear(.refunded(.init("a", 650))) == nil)
        #expect(held.payment.refunds.map(\.counts) == [true, true, false, true])
    }

    @Test("the refusal of our refund does not fail the one that was taken for it") func refused() {
        var held = HeldPayment.captured
        held.run(refund(1000))
        held.hear(.refunded(.init("a", 1000)))
        for id in ["ours", nil] {
            #expect(held.hear(.refused(code: "13"), refund: 0, id: id) == nil)
        }
        #expect(held.payment.refunds.map(\.state) == [.succeeded(at: held.now)])
    }

    @Test("a step without a case belongs to the payment's dispute, whichever comes first")
    func secondChargeback() {
        let unnamed = dispute("other", .lost, namesCase: false)
        var held = HeldPayment.captured
        #expect(held.read(.chargeback, "case", -400) == nil)
        var overtaken = held
        #expect(held.read(.chargebackReversed, "case", 400) == nil)
        for fact in [unnamed, dispute("psp", .lost)] { #expect(held.hear(fact) == nil) }
        #expect(held.read(.secondChargeback, "case", -400) == nil)
        #expect(held.payment.disputes.map(\.status) == [.won, .lost])

        // These two breaks cancel out.
        overtaken.hear(unnamed)
        #expect(overtaken.read(.chargebackReversed, "case", 400) == .state)
        #expect(overtaken.read(.secondChargeback, "case", -400) == .state)
        var early = HeldPayment.captured
        for fact in [unnamed, dispute("case", .open)] { #expect(early.hear(fact) == nil) }
        for one in [overtaken, early] { #expect(one.payment.disputes.map(\.status) == [.lost]) }
    }

    @Test("only the first named case is that of a step without one") func firstName() {
        var held = HeldPayment.captured
        for stage in [ProcessorDispute.Stage.won, .lost] {
            held.hear(dispute("other", stage, namesCase: false))
        }
        for id in ["a", "b", "a"] { #expect(held.hear(dispute(id, .open)) == nil) }
        #expect(held.payment.disputes.map(\.caseNumber) == ["a", "a-2", "b"])
    }

    @Test("a repeated row confirms no refund that is still open") func repeatedRow() {
        var held = HeldPayment.captured
        held.run(refund(400))
        let sum = BookAmount(-400, "usd")
        var line = AcquirerLine(.refund, gross: sum, net: sum, fee: 0)
        line.day = CivilDay(held.now)
        for isMade in [false, true] {
            let clearing = PaymentClearing(held.payment, in: Walk(.manual).context)
            #expect(clearing.awaits(line, minutesAhead: 0) == isMade)
            held.run(.effectAcknowledged(number: 1))
        }
    }

    @Test("a line is not taken for a refund that has failed unpaid, unless it names that")
    func failedUnpaid() {
        var held = HeldPayment.captured
        held.run(refund(400))
        held.run(.effectAcknowledged(number: 1, isDeferred: true))
        held.run(.concludeRefund(number: 0, .returned))
        #expect(held.read(.refund, "ours", -400, refund: 0) == .state)
        #expect(held.read(.refundReturned, "other", 300) == .state)
        #expect(held.payment.refunds.count == 1)
        #expect(held.read(.refund, "a", -400) == nil)
        #expect(held.payment.refunds.map(\.counts) == [false, true])
    }

    @Test("a line with an unknown case waits for its notice") func equalDisputes() {
        var held = HeldPayment.captured
        held.hear(dispute("a", .open))
        #expect(held.read(.chargeback, "b", -400) == .state)
        #expect(held.read(.chargebackReversed, "b", 400) == .state)
        held.hear(dispute("b", .open))
        #expect(held.read(.chargeback, "b", -400) == nil)
        #expect(held.payment.disputes.map(\.status.holdsMoney) == [true, true])
    }

    @Test("a capture behind our failed one is a break") func capturedAgain() {
        var held = HeldPayment.captured
        #expect(held.read(.captureReturned, "c", -1000) == .state)
        let trace = held.payment.effects[0].trace
        #expect(held.hear(.returned(code: "x"), about: trace) == nil)
        #expect(held.hear(.captured(.init("d", 1000))) == .state)
        #expect(held.read(.capture, "d", 1000) == .state)
    }

    @Test("the account of a failed attempt has no word on the money of the next")
    func otherAttempt() throws {
        var held = HeldPayment(asking: Arrangement(payee: .merchant))
        held.run(.notSent(.authorization(attempt: 0)))
        held.link = "west"
        held.run(.confirm(method: Fixture.visa))
        held.run(.answered(.authorization(attempt: 1), .approved(code: "", .absent)))
        held.run(.capture(amount: nil))
        held.run(refund(400))
        let told = try #require(ProcessorMovement(id: "a", amount: BookAmount(400, "usd")))
        try #require(held.payment.effects.count == 2)
        for effect in held.payment.effects {
            let before = held.payment
            #expect(held.hear(.refunded(told)) == .state)
            for id in [nil, "a"] { held.hear(.done, about: effect.trace, id: id) }
            #expect(held.payment == before)
            held.run(.effectAcknowledged(number: effect.number))
        }
    }

    @Test("the end of a hold that overtakes a page's approval closes the page") func endedPage() {
        var held = HeldPayment(asking: Arrangement(prepares: true, usesPage: true))
        held.run(.processor(.identified(attempt: 0, ProcessorFacts(id: "page")!)))
        held.run(.processor(.accepted(attempt: 0, nil, seconds: 600)))
        held.hear(.ended(attemptID: "psp", isExpiry: false))
        held.run(.answered(.authorization(attempt: 0), .approved(code: "", .absent)))
        #expect(held.payment.attempts[0].hold == nil)
        #expect(held.payment.nextEffect?.kind == .reversal(.authorization(attempt: 0)))
    }

    @Test("the end of a hold that overtakes its approval proves the close that finds nothing")
    func endedBeforeApproval() throws {
        var held = HeldPayment(asking: Arrangement())
        held.hear(.ended(attemptID: "psp", isExpiry: true))
        held.hear(.approved(ProcessorFacts(id: "psp")!, amount: 1000, currency: "usd", .init()))
        let close = try #require(held.payment.nextEffect)
        held.hear(.refused(code: "expired"), about: close.trace)
        #expect(!held.payment.hasUnfinishedWork && !held.payment.isCloseUnproven(of: 0))
    }

    @Test("a notice without the hold's deadline keeps that of the answer") func keptDeadline() {
        let end = Fixture.start.advanced(byMilliseconds: 86_400_000)
        var held = HeldPayment(asking: Arrangement())
        for told in [end, nil] {
            let facts = ProcessorFacts(id: "psp", captureBefore: told)!
            held.run(.processor(.identified(attempt: 0, facts)))
        }
        held.run(.answered(.authorization(attempt: 0), .approved(code: "", .absent)))
        #expect(held.payment.expires == end)
    }

    @Test("an older cluster stores nothing new") func older() {
        let end = Fixture.start.advanced(byMilliseconds: 1000)
        var held = HeldPayment(captureBefore: end, version: .nineteenth)
        #expect(held.payment == HeldPayment().payment)
        held.hear(.ended(attemptID: "psp", isExpiry: true))
        held.run(.capture(amount: nil))
        held.hear(.refunded(.init("a", 100)))
        #expect(held.read(.refund, "a", -100) == .missingWithUs)
        #expect(held.payment.statusName == .succeeded && held.payment.refunds.isEmpty)
    }
}

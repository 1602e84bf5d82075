import Clearing
import Connectors
import Payments
import Primitives
import Testing

/// Attempts whose payers send the money.
@Suite struct PayerTests {
    private let first = PayerCredit(id: "E0", amount: 1000, currency: "eur")
    private let second = PayerCredit(id: "E1", amount: 1000, currency: "eur")

    private func waiting(_ instrument: RegionalInstrument = .wechatPay) -> PayerWalk {
        var walk = PayerWalk(instrument)
        walk.ask()
        return walk
    }

    /// The refund of the second credit is being sent.
    private var paidTwice: PayerWalk {
        var walk = waiting()
        walk.hear(.received(first))
        walk.hear(.received(second))
        walk.run(.payer(.orderRefunds))
        return walk
    }

    private func kind(_ fault: LineFault?) -> ClearingBreak.Kind? {
        if case .broken(let kind, _)? = fault { kind } else { nil }
    }

    @Test(
        "no order of credits, notices and changes of leader loses money", .tags(.long),
        arguments: PayerExplorer.World.allCases)
    func explored(world: PayerExplorer.World) {
        let explorer = PayerExplorer(world)
        print("payers, \(world): \(explorer.stateCount) states")
        #expect(explorer.violations == [])
        let rare: Set<String> =
            switch world {
            case .code:
                [
                    "late", "canceled", "second", "too_much", "too_little",
                    "paid after its close began",
                ]
            case .changed: ["late", "second"]
            case .refunds: ["sent again"]
            case .debit: ["reclaimed", "paid after its close began"]
            }
        #expect(rare.subtracting(explorer.witnesses) == [])
    }

    @Test("the return of a debit that was given up does not wait for its credit")
    func returnAfterSilence() throws {
        var walk = waiting(PayerWalk.debit)
        walk.expire()
        walk.answer(.notFound)
        var clearing = PaymentClearing(walk.payment, in: walk.context)
        for kind in [DebitLine.Kind.returned, .collected] {
            var line = DebitLine(kind, walk.reference(nil), amount: 1000, booked: 1000, reason: "")
            _ = try clearing.take(&line, attempt: 0)
            #expect(clearing.payment.surpluses.map(\.state) == [.reclaimed])
        }
    }

    @Test("a code that expires fails without a charge, and never falls back")
    func expiredCode() {
        var walk = waiting()
        walk.expire()
        walk.answer(.approved())
        #expect(walk.told == [.paymentRequiresAction, .paymentFailed])
        #expect(walk.payment.latestChargedAttempt == nil)
        #expect(walk.payment.attempts[0].failure?.reason == .attemptExpired)
        #expect(walk.payment.fallbackCause == nil)
    }

    @Test("a debit is a pending charge that cannot be canceled, and is given up at its deadline")
    func silentBank() throws {
        var walk = waiting(PayerWalk.debit)
        #expect(
            walk.run(.cancel(reason: nil))
                == .unexpectedStatus(operation: .cancel, status: .processing))
        #expect(walk.payment.attempts[0].isPendingCharge)
        walk.now = try #require(walk.payment.expires)
        walk.expire()
        walk.answer(.accepted())
        #expect(walk.payment.expires == nil)
        walk.answer(.notFound)
        #expect(walk.told == [.chargePending, .paymentProcessing, .chargeFailed, .paymentFailed])
    }

    @Test(
        "a debit that comes back is taken from the merchant at once",
        arguments: [BookLine.Kind.chargeback, .captureReturned])
    func returnedDebit(as kind: BookLine.Kind) {
        var walk = waiting(PayerWalk.debit)
        for kind in [.capture, kind] { #expect(walk.book(walk.line(kind, first)) == nil) }
        #expect(walk.payment.disputes.map(\.status) == [.lost])
        #expect(walk.sum(.merchantAvailable) == 30 && walk.sum(.acquirerReceivable) == 0)
    }

    @Test("a dispute that overtakes its credit is asked for again")
    func earlyDispute() {
        let walk = waiting(PayerWalk.debit)
        var clearing = PaymentClearing(walk.payment, in: walk.context)
        let dispute = ProcessorDispute(
            id: "D", stage: .lost, amount: BookAmount(1000, "eur"), credit: "E0")
        #expect((try? ProcessorDispute(encoded: dispute.encoded)) == dispute)
        #expect(throws: LineFault.tooEarly) { try clearing.take(dispute, attempt: 0) }
    }

    @Test("a method is refused in a currency that it lacks, and a refund after its days")
    func refusals() throws {
        var walk = PayerWalk(.pix(nil))
        let amount = walk.payment.terms.amount
        #expect(
            walk.run(.confirm(method: walk.method))
                == .object(.method(MethodRefusal(.pix, .currency, amount: amount))))
        walk = paidTwice
        let days = try #require(Instrument.Kind.wechatPay.rules?.refundDays)
        let refund = PaymentCommand.refund(amount: 1, reason: nil, metadata: [])
        walk.now = walk.now.advanced(byMilliseconds: Int64(days) * CivilDay.milliseconds)
        #expect(walk.run(refund) == nil)
        // It does not wait behind the surplus.
        #expect(walk.payment.nextEffect?.kind == .refund(number: 0))
        walk.now = walk.now.advanced(byMilliseconds: 1)
        #expect(walk.run(refund) == .object(.method(MethodRefusal(.wechatPay, .refundTooLate))))
    }

    @Test("a credit that cannot be counted changes nothing, and its line is a break")
    func bounds() {
        var walk = waiting()
        let before = walk.payment
        for (id, amount, code) in [
            ("", 1000, "eur"), ("a/b", 1000, "eur"), ("E", 0, "eur"), ("E", Int64.min, "eur"),
            ("E", .max, "eur"), ("E", 1000, "zzz"),
        ] {
            walk.hear(.received(PayerCredit(id: id, amount: amount, currency: code)))
        }
        #expect(walk.payment == before)
        let credits = (0...Surplus.countMax).map {
            PayerCredit(id: "U\($0)", amount: 1000, currency: "USD")
        }
        walk.run(.payer(.received(attempt: 0, credits)))
        #expect(walk.sum(.suspense, "usd") == -1000 * Int64(Surplus.countMax))
        #expect(kind(walk.book(walk.line(.capture, credits[Surplus.countMax]))) == .missingWithUs)
        walk.hear(.received(first))
        #expect(walk.payment.statusName == .succeeded)
    }

    @Test("a surplus that was refunded by hand stays returned when our refund is refused")
    func refundedByHand() {
        var walk = paidTwice
        let ours = walk.payment.surpluses[0].refunds.last
        for kind in [BookLine.Kind.capture, .refund] {
            #expect(walk.book(walk.line(kind, second)) == nil)
        }
        walk.hear(.refused(code: "05"), of: ours)
        #expect(walk.payment.surpluses[0].state == .returned && walk.sum(.suspense) == 0)
        walk.hear(.returned(code: "05"), of: ours)
        #expect(walk.payment.surpluses[0].isRefused)
    }

    @Test("a copy takes the lost refund of a surplus from its line", arguments: [false, true])
    func lostRefund(isRefused: Bool) throws {
        var walk = waiting()
        for credit in [first, second] { walk.hear(.received(credit)) }
        if isRefused {
            walk.run(.payer(.orderRefunds))
            walk.hear(.refused(code: "05"), of: walk.payment.surpluses[0].refunds.last)
        }
        let (link, now) = (walk.payment.attempts[0].trace.link, walk.now)
        let lost = AcquirerTrace(link: link, shard: 0, sequence: 777, transmittedAt: now)
        let line = walk.line(.refund, second, of: lost)
        #expect(kind(walk.book(line)) == .state)
        var copy = PaymentClearing(walk.payment, in: walk.context, window: window(walk, .books))
        _ = try copy.take(line, attempt: 0)
        #expect(copy.payment.surpluses[0].state == .returned)
        #expect(throws: LineFault.self) { try copy.take(line, attempt: 0) }
    }

    private func window(_ walk: PayerWalk, _ kind: Doubt.Kind, closer: Doubt.Closer? = nil)
        -> WindowOfDoubt
    {
        var doubt = Doubt(
            about: walk.payment.attempts[0].trace.link, kind, isLive: false, from: walk.now,
            until: walk.now.advanced(byMilliseconds: 1))
        doubt.closer = closer
        return WindowOfDoubt([doubt])
    }

    @Test("a copy returns a wrong amount at once, except through a bank")
    func surplusInDoubt() {
        var walk = waiting()
        walk.hear(.received(PayerCredit(id: "E2", amount: 5, currency: "eur")))
        #expect(window(walk, .statements).order(ofSurplusesOf: walk.payment) == nil)
        #expect(window(walk, .books).order(ofSurplusesOf: walk.payment) != nil)
    }

    @Test("a copy keeps a second credit if the first has gone back", arguments: [false, true])
    func crossedCredits(isCrossed: Bool) throws {
        var walk = waiting()
        for credit in [first, second] { walk.hear(.received(credit)) }
        #expect(window(walk, .books).order(ofSurplusesOf: walk.payment) == nil)
        if isCrossed { walk.run(.refund(amount: 1000, reason: nil, metadata: [])) }
        #expect((walk.payment.breakOfCrossedCredits(at: walk.now) != nil) == isCrossed)
        let closed = window(walk, .books, closer: .records)
        let input = try #require(closed.order(ofSurplusesOf: walk.payment))
        for case let command? in [input.first, input.command] { walk.run(command) }
        let state = walk.payment.surpluses[0].state
        #expect(state == (isCrossed ? .refused(code: "crossed") : .sending))
    }

    @Test("a surplus that bounces is owed again, until an operator has paid it")
    func bounce() {
        var walk = paidTwice
        let surplus = walk.payment.surpluses[0]
        #expect(walk.book(walk.line(.capture, second)) == nil)
        #expect(kind(walk.book(walk.line(.capture, second))) == .duplicate)
        for _ in 0..<Surplus.refundCountMax {
            let trace = walk.payment.surpluses[0].refunds.last
            for kind in [BookLine.Kind.refund, .refundReturned] {
                #expect(walk.book(walk.line(kind, second, of: trace)) == nil)
            }
            #expect(walk.sum(.suspense) == -1000)
            let money = BreakMoney(refused: walk.payment.surpluses[0], of: walk.payment)
            #expect(money.difference?.minorUnits == 1000)
            walk.run(surplus.command(.retried))
            walk.run(.payer(.orderRefunds))
        }
        #expect(walk.payment.surpluses[0].isRefused)
        for _ in 0..<2 { walk.run(surplus.command(.repaid)) }
        #expect(walk.sum(.suspense) == 0 && walk.sum(.bank) == -1000)
        #expect(kind(walk.book(walk.line(.chargeback, second))) == .state)
    }

    @Test(
        "a restored or lost payment adopts a surplus and its refund once",
        arguments: [true, false], [true, false])
    func adoption(isLost: Bool, isSurplusFirst: Bool) throws {
        let walk = paidTwice
        var lines = [
            walk.line(.capture, first), walk.line(.capture, second),
            walk.line(.refund, second, of: walk.payment.surpluses[0].refunds[0]),
        ]
        if isSurplusFirst { lines.swapAt(0, 1) }
        let record = ProcessorRecord.all(in: lines, of: BookSource(link: "link0", merchant: nil))[0]
        let context = PayerWalk(.wechatPay).context
        let owner = MerchantMode(merchant: walk.payment.merchant, isLive: false)
        let restored =
            isLost
            ? Payment(try record.creation(for: owner, in: context, random: SeededSource(seed: 1)))
            : waiting().payment
        let adopted = try record.events(adopting: restored, in: context).payment
        #expect(adopted.amountReceived == 1000 && adopted.refunds.isEmpty)
        #expect(adopted.surpluses.map(\.state) == [.returned])
        #expect(adopted.breakOfCrossedCredits(at: walk.now)?.detail.hasSuffix("again") == true)
        #expect(try record.events(adopting: adopted, in: context).events == [])
    }

    @Test("a lost partial refund tells the credit that paid, and returns no surplus")
    func partialRefund() throws {
        var walk = waiting()
        let lost = AcquirerTrace(link: "link0", shard: 0, sequence: 777, transmittedAt: walk.now)
        let part = PayerCredit(id: second.id, amount: 200, currency: "eur")
        let lines = [
            walk.line(.capture, first), walk.line(.capture, second),
            walk.line(.refund, part, of: lost),
        ]
        let record = ProcessorRecord.all(in: lines, of: BookSource(link: "link0", merchant: nil))[0]
        let adopted = try record.events(adopting: walk.payment, in: walk.context).payment
        #expect(adopted.amountRefunded == 200 && adopted.surpluses.map(\.credit) == [first])
        walk.hear(.received(first))
        let crossed = try record.events(adopting: walk.payment, in: walk.context).payment
        #expect(crossed.surpluses.map(\.state) == [.owed])
    }
}

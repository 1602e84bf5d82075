import Clearing
import Connectors
import Payments
import Primitives
import Testing

@Suite("A processor's capture that overtakes our order") struct RivalCaptureTests {
    enum Order: CaseIterable { case captureAll, capturePart, cancel, close }

    private enum Fact: CaseIterable { case refusal, notice, line, refund }

    private func ordered(_ order: Order) -> HeldPayment {
        var held = order == .close ? HeldPayment(asking: Arrangement()) : HeldPayment()
        switch order {
        case .captureAll: held.run(.capture(amount: nil))
        case .capturePart: held.run(.capture(amount: 300))
        case .cancel: held.run(.cancel(reason: nil))
        case .close: held.run(.unanswered(.authorization(attempt: 0), .timedOut))
        }
        return held
    }

    private func orders(of facts: [Fact]) -> [[Fact]] {
        guard !facts.isEmpty else { return [[]] }
        return facts.flatMap { first in
            orders(of: facts.filter { $0 != first }).map { [first] + $0 }
        }
    }

    private func fee(_ amount: Int64) -> Int64 {
        Fixture.fees.fee(for: Money(minorUnits: amount, currency: Fixture.usd))
    }

    @Test(
        "it is booked once, in every order of the facts", arguments: Order.allCases,
        [600, 1000] as [Int64])
    func everyOrder(order: Order, amount: Int64) {
        for facts in orders(of: Fact.allCases) {
            var held = ordered(order)
            let ours = held.payment.effects[0].trace
            for fact in facts + facts.filter({ $0 != .line }) {
                switch fact {
                case .refusal: held.hear(.refused(code: "05"), about: ours)
                case .notice: #expect(held.hear(.captured(.init("c", amount))) == nil, "\(facts)")
                case .line: #expect(held.read(.capture, "c", amount) == nil, "\(facts)")
                case .refund: held.hear(.refunded(.init("r", 100)))
                }
            }
            #expect(held.read(.refund, "r", -100) == nil, "\(facts)")
            #expect(held.read(.capture, "c", amount) == .duplicate)
            let payment = held.payment
            #expect(payment.status == .succeeded(attempt: 0) && !payment.hasUnfinishedWork)
            #expect(payment.amountReceived == amount && payment.amountCaptured == amount)
            #expect(held.credit(.merchantAvailable) == amount - fee(amount) - 100, "\(facts)")
            #expect(held.credit(.merchantPending) == 0 && held.credit(.fees) == fee(amount))
            #expect((try? Payment(encoded: payment.encoded)) == payment)
        }
    }

    @Test("our refunds wait on as far as they fit") func refunds() {
        var held = ordered(.captureAll)
        for amount: Int64 in [500, 400] {
            held.run(.refund(amount: amount, reason: nil, metadata: []))
        }
        #expect(held.hear(.captured(.init("c", 600))) == nil)
        #expect(held.payment.refunds.map(\.counts) == [true, false])
        #expect(held.payment.nextEffect?.kind == .refund(number: 0))
    }

    @Test("the merchant's share of a dispute follows the real amount") func share() {
        var held = ordered(.capturePart)
        let dispute = ProcessorDispute(id: "case", stage: .open, amount: BookAmount(1000, "usd"))
        #expect(held.hear(.disputed(dispute)) == nil)
        #expect(held.hear(.captured(.init("c", 1000))) == nil)
        #expect(held.payment.amountDisputed == 1000 && held.payment.loss == 0)
    }

    @Test("the shop hears of a success only if it does not know of one", arguments: [true, false])
    func announcements(isRefused: Bool) throws {
        var held = ordered(.captureAll)
        if isRefused { held.run(.effectRefused(number: 0, responseCode: "05")) }
        var (payment, told) = (held.payment, [EventType]())
        let act = UnorderedAct.capture(amount: 600, sequence: 0)
        for event in try held.run(.processor(.unordered(act))).get() {
            let before = payment.status
            try payment.evolve(event)
            told += payment.announcements(of: event, before: before, next: nil).map(\.type)
        }
        let success: [EventType] = isRefused ? [.paymentSucceeded] : []
        #expect(told == [.chargeCaptured] + success + [.chargeUpdated])
    }

    @Test("only its own failure takes it back, whenever that is told") func failures() {
        var held = ordered(.captureAll)
        held.hear(.captured(.init("c", 600)))
        held.hear(.returned(code: "05"), about: held.payment.effects[0].trace)
        #expect(held.payment.amountReceived == 600)
        for var one in [held, ordered(.cancel)] {
            for state in [ProcessorMovement.State.failed, .done] {
                #expect(one.hear(.captured(.init("c", 600, state))) == nil)
            }
            #expect(one.payment.statusName == .canceled && one.credit(.merchantAvailable) == 0)
        }
    }

    @Test("one whose failure is told first is never adopted", arguments: Order.allCases)
    func failureFirst(order: Order) {
        var held = ordered(order)
        let before = held.payment
        for state in [ProcessorMovement.State.failed, .done] {
            #expect(held.hear(.captured(.init("c", 600, state))) == nil)
        }
        // Two breaks, which cancel out.
        #expect(held.read(.capture, "c", 600) == .state)
        #expect(held.read(.captureReturned, "c", -600) == .state)
        #expect(held.payment == before)

        #expect(held.hear(.captured(.init("d", 600))) == nil)
        #expect(held.hear(.captured(.init("c", 600, .failed))) == nil)
        #expect(held.read(.captureReturned, "c", -600) == .state)
        #expect(held.read(.capture, "d", 600) == nil)
        #expect(held.credit(.merchantAvailable) == 600 - fee(600))
    }

    @Test("the lines of a failed one take back our capture that its notice has confirmed")
    func failureOfOurAmount() {
        var held = ordered(.captureAll)
        for state in [ProcessorMovement.State.failed, .done] {
            #expect(held.hear(.captured(.init("c", 1000, state))) == nil)
        }
        #expect(held.read(.capture, "c", 1000) == nil)
        #expect(held.read(.captureReturned, "c", -1000) == nil)
        #expect(held.payment.statusName == .canceled && held.credit(.merchantAvailable) == 0)
    }

    @Test("the break of an early line on a merchant's account keeps that line")
    func merchantsLine() throws {
        var held = HeldPayment(asking: Arrangement())
        let source = BookSource(link: "east", merchant: held.payment.merchant)
        let (now, subject) = (held.payment.created, "\(held.payment.id)")
        func broken(_ kind: BookLine.Kind, _ amount: Int64) -> ClearingBreak {
            let line = BookLine(kind, id: "c", net: BookAmount(amount, "usd"), attemptID: "psp")
            return ClearingBreak(
                id: "\(source):1:\(kind.turn)", kind: .state, source: "\(source)", subject: subject,
                detail: "", since: now
            ).with(BreakMoney(line, of: source, .standard), in: ClusterFeature.breakActions.version)
        }
        #expect(held.read(.capture, "c", 600) == .state)
        let found = try ClearingBreak(encoded: broken(.capture, 600).encoded)
        #expect(found.difference == nil && found.commands == [.resolve])

        held.run(.unanswered(.authorization(attempt: 0), .timedOut))
        #expect(held.hear(.captured(.init("c", 600))) == nil)
        let line = try #require(found.money?.line)
        #expect(held.read(line.kind, line.id, line.gross.units) == nil)

        var account = BookAccount(source)
        let ended = account.pair([found, broken(.captureReturned, -600)], .standard, at: now)
        #expect(ended.count == 2)
    }

    @Test("a state that cannot safely be left stays, with a break") func breaks() {
        var again = ordered(.close)
        again.run(.effectRefused(number: 0, responseCode: Reading.unproven))
        again.run(.confirm(method: Fixture.visa))
        var givenUp = ordered(.captureAll)
        givenUp.run(.effectRefused(number: 0, responseCode: Capture.givenUpCode))
        var old = HeldPayment(version: ClusterVersion(rawValue: 19))
        old.run(.cancel(reason: nil))
        for var held in [again, givenUp, old] {
            let before = held.payment
            #expect(held.read(.capture, "c", 1000) == .state)
            #expect(held.payment == before)
        }
        var canceled = ordered(.cancel)
        #expect(canceled.hear(.captured(.init("c", 1001))) == .state)
        #expect(canceled.hear(.captured(.init("c", 600, of: "stray"))) == .state)
    }
}

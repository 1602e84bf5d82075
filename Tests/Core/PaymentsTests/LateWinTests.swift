import Clearing
import Connectors
import Payments
import Primitives
import Testing

@Suite("The win of a dispute that is lost")
struct LateWinTests {
    private static func usd(_ amount: Int64) -> Money {
        Money(minorUnits: amount, currency: Fixture.usd)
    }

    /// A payment of 1000, of which a part is refunded, and which has lost these disputes.
    private static func lost(_ amounts: Int64..., refunded: Int64 = 0) -> Walk {
        var walk = Walk.paid
        if refunded > 0 {
            walk = walk.after(
                .refund(amount: refunded, reason: nil, metadata: []), .effectAcknowledged(number: 0)
            )
        }
        for (number, amount) in amounts.enumerated() {
            let opened = DisputeCase(
                caseNumber: "A\(number)", amount: usd(amount), reason: .fraudulent,
                isInquiry: false, evidenceDue: Fixture.start)
            walk = walk.after(.openDispute(opened), .closeDispute(number: number, .lost))
        }
        return walk
    }

    /// The break of the first dispute's win: a host's notice, or a line that returns the money.
    private func found(in walk: Walk, isLine: Bool) -> ClearingBreak {
        let payment = walk.payment
        let line = ClearingLine(
            .disputeClosed, reference: payment.attempts[0].trace.reference, item: "A0",
            amount: payment.disputes[0].amount, currency: "usd")
        var (clearing, detail) = (PaymentClearing(payment, in: walk.context), "")
        do throws(LineFault) { try clearing.take(line, attempt: 0) } catch {
            if case .broken(.state, let text) = error { detail = text }
        }
        let money: BreakMoney? =
            isLine ? .moved(Self.usd(line.amount), nil) : BreakMoney(line, .standard)
        return ClearingBreak(
            id: "east:5:2", kind: .state, source: "east", subject: "\(payment.id)",
            detail: detail + (isLine ? ", in batch 7" : ""), since: walk.now
        ).with(money, in: walk.clusterVersion)
    }

    /// The state after `charge`, and the sums that it adds to the accounts.
    private func charge(_ found: ClearingBreak, _ walk: Walk) throws -> (Walk, LedgerBalances) {
        var context = BreakBooking.Context(
            isLive: walk.payment.isLive, account: .suspense, merchant: walk.payment.merchant,
            now: walk.now)
        context.winsLate = true
        let booking = try BreakBooking(
            .charge(nil), on: found, given: nil, in: context, random: SeededSource(seed: 1))
        var clearing = PaymentClearing(walk.payment, in: walk.context)
        let adjustment = try clearing.take(booking)
        var (after, sums) = (walk, LedgerBalances())
        after.payment = try Payment(encoded: clearing.payment.encoded)
        for entry in Array(after.payment.ledger.dropFirst(walk.payment.ledger.count)) {
            sums.post(entry, to: { _ in true })
        }
        for entry in adjustment.ledger { sums.post(entry, to: { _ in true }) }
        return (after, sums)
    }

    @Test("gives each party the part that it has borne, once", arguments: [false, true])
    func shares(isLine: Bool) throws {
        let walk = Self.lost(1000, refunded: 400)
        let win = found(in: walk, isLine: isLine)
        #expect(win.money?.amount == Self.usd(1000) && (win.difference != nil) == isLine)
        let (won, sums) = try charge(win, walk)
        #expect(sums[.merchantAvailable] == -600 && sums[.losses] == -400)
        #expect(sums[isLine ? .suspense : .acquirerReceivable] == 1000 && sums[.disputeHold] == 0)
        #expect(won.payment.lateWinCount == 1 && won.payment.amountRefundable == 600)
        #expect(throws: LineFault.self) { try charge(win, won) }
        let returned = won.after(.concludeRefund(number: 0, .returned))
        #expect(returned.payment.amountRefundable == 1000)
    }

    @Test("is checked against earlier credits, unless it is paid again", arguments: [false, true])
    func paidOnce(isAgain: Bool) throws {
        let walk = Self.lost(500)
        var context = BreakBooking.Context(
            isLive: walk.payment.isLive, account: .suspense, merchant: walk.payment.merchant,
            now: walk.now)
        context.winsLate = true
        for given in [nil, Self.usd(500)] {
            for named in [nil, walk.payment.merchant] {
                let booking = try BreakBooking(
                    .charge(named, isAgain: isAgain), on: found(in: walk, isLine: true),
                    given: given, in: context, random: SeededSource(seed: 1))
                #expect(booking.paidOnce == (isAgain ? nil : walk.payment.id))
                #expect(try BreakBooking(encoded: booking.encoded) == booking)
            }
        }
    }

    @Test("first covers the loss of another dispute")
    func several() throws {
        let walk = Self.lost(800, 500)
        let (_, sums) = try charge(found(in: walk, isLine: true), walk)
        #expect(sums[.merchantAvailable] == -500 && sums[.losses] == -300)
    }

    @Test("is no guess between equal disputes, unless a line brings the money")
    func equal() throws {
        let walk = Self.lost(500, 500)
        #expect(throws: LineFault.self) { try charge(found(in: walk, isLine: false), walk) }
        let (won, _) = try charge(found(in: walk, isLine: true), walk)
        #expect(throws: LineFault.self) { try charge(found(in: walk, isLine: false), won) }
        #expect(try charge(found(in: walk, isLine: true), won).0.payment.lateWinCount == 2)
    }

    @Test("is not undone by a repeated notice of the loss")
    func repeatedLoss() throws {
        let walk = Self.lost(500)
        let (won, _) = try charge(found(in: walk, isLine: false), walk)
        var clearing = PaymentClearing(won.payment, in: won.context)
        let loss = ProcessorDispute(id: "A0", stage: .lost, amount: BookAmount(500, "usd"))
        try clearing.take(loss, attempt: 0)
        #expect(clearing.events.isEmpty)
    }

    @Test("needs a line once the host has taken the money")
    func taken() throws {
        let walk = Self.lost(500).after(.settle(.dispute(number: 0), Self.usd(-500)))
        #expect(throws: LineFault.self) { try charge(found(in: walk, isLine: false), walk) }
        #expect(try charge(found(in: walk, isLine: true), walk).1[.acquirerReceivable] == 0)
    }

    @Test("is not booked for a line that a second chargeback has cancelled out")
    func cancelledOut() {
        let walk = Self.lost(500)
        var line = found(in: walk, isLine: true)
        line.explain("the two cancel out")
        #expect(throws: ClearingError.self) { try charge(line, walk) }
    }
}

import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

@Suite struct RegionalTests {
    private let sandbox = Sandbox()
    private let start = Timestamp(milliseconds: 0)

    private func facts() throws -> [ProcessorNotice.Fact] {
        try sandbox.events.flatMap { try sandbox.notices(in: sandbox.delivery(of: $0)) }.map(\.fact)
    }

    /// Reads the first payout, with a text of its answers replaced.
    private func batch(_ old: String = "?", as new: String = "?") async throws -> [BookLine] {
        try await StripeConnector().batch(after: nil, since: start) { call in
            let text = String(decoding: sandbox.send(call).body, as: UTF8.self)
            return WebAnswer(
                to: call.name, status: 200, body: Array(text.replacing(old, with: new).utf8))
        }?.lines ?? []
    }

    @Test(
        "look-up, notice, close and books name pushed money alike",
        arguments: [
            (RegionalInstrument.pix(.cpf), "brl", true), (.ideal(bank: nil), "eur", false),
            (.alipay, "cny", false), (.wechatPay, "cny", true), (.upi, "inr", false),
        ])
    func pushed(instrument: RegionalInstrument, currency: String, isCode: Bool) async throws {
        let bill = try Bill(instrument, currency, number: "00000000000", at: sandbox)
        let action =
            isCode
            ? CustomerAction(code: bill.page, testPage: bill.page) : CustomerAction(url: bill.page)
        #expect(try bill.send(.authorize) == .accepted(bill.draft.processor, action))
        bill.play(.pay)
        let id = try #require(bill.draft.processor).id
        let credit = PayerCredit(id: id, amount: 2000, currency: currency)
        #expect(try bill.send(.lookUp) == .received([credit]))
        #expect(try bill.send(bill.close) == .received([credit]))
        #expect(try facts() == [.received(credit)])
        sandbox.pass(days: 1)
        #expect(try await batch().map(\.attemptID) == [id, nil])
        guard case .accepted(let refund?, nil) = try bill.send(.refund) else {
            Issue.record("the refund is not pending")
            return
        }
        #expect(refund.id.hasPrefix("pyr_"))
    }

    @Test("a code expires, and a canceled one cannot be paid")
    func ends() throws {
        let bill = try Bill(.pix(nil), "brl", at: sandbox)
        try bill.send(.authorize)
        sandbox.pass(days: 1)
        #expect(try bill.send(.lookUp) == .declined(Decline(reason: .attemptExpired)))
        #expect(try bill.send(bill.close) == .approved())
        bill.play(.pay)
        #expect(sandbox.story == [.request, .expiry])
    }

    @Test("a debit under way cannot be closed, and is no money yet")
    func debit() async throws {
        let bill = try Bill(Bill.debit, at: sandbox)
        #expect(try bill.send(.authorize) == .accepted(bill.draft.processor))
        sandbox.pass(days: 4)
        #expect(try bill.send(bill.close) == .accepted())
        let period = BookPeriod(start: start)
        let listing = try await StripeConnector().listing(of: period) { sandbox.send($0) }
        #expect(listing == BookListing([]))
        #expect(try await batch() == [])
        sandbox.pass(days: 1)
        #expect(try await batch().map(\.kind) == [.capture, .payout])
        await #expect(throws: BooksFault.self) { try await batch("succeeded", as: "pending") }
    }

    @Test("the lines of a failed debit are never a capture")
    func failedDebit() async throws {
        let bill = try Bill(Bill.debit, number: "DE65370400440002222227", at: sandbox)
        try bill.send(.authorize)
        try Purchase(at: sandbox, currency: "eur").charge()
        sandbox.pass(days: 1)
        #expect(try bill.send(.lookUp) == .declined(Decline(reason: .insufficientFunds)))
        #expect(try await batch().map(\.kind) == [.fee, .capture, .fee, .payout])
        let alone = try await batch("payment_failure_refund", as: "stripe_fee")
        #expect(alone.first?.kind == .other)
        // The card's success is no credit either.
        #expect(try !facts().contains { if case .received = $0 { true } else { false } })
    }

    @Test("an answer that does not fit is unknown, and a wrong account is declined")
    func badInput() throws {
        let changes: [(ArraySlice<String>, JSONValue)] = [
            (["id"], "pi_other"), (["amount"], 2001), (["status"], "succeeded"),
            (["status"], "requires_capture"), (["next_action", "type"], "use_stripe_sdk"),
            (["next_action", "redirect_to_url", "url"], "javascript:alert(1)"),
        ]
        for (path, value) in changes {
            #expect(
                try Bill(.ideal(bank: nil)).send(.authorize) { $0.with(path, value) } == .unknown)
        }
        let wrong = try Bill(Bill.debit, number: "NL92ABNA0417164300")
        #expect(try wrong.send(.authorize) == .declined(Decline(reason: .invalidAccount)))
        #expect(try Bill(.upi, "eur").send(.prepare) == .rejected)
    }
}

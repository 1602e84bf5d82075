import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

@Suite struct RegionalTests {
    private let sandbox = Sandbox()

    /// The ids of the money that notifications have told of.
    private func credits() throws -> [String] {
        try sandbox.notices().compactMap {
            if case .approved(let facts, 2000, _, _) = $0.fact { facts.id } else { nil }
        }
    }

    private func lines() async throws -> [BookLine] {
        sandbox.order(.settle)
        return try await AdyenConnector().batch(after: nil, since: sandbox.now) {
            sandbox.send($0)
        }?
        .lines.filter { $0.reference != nil } ?? []
    }

    @Test(
        "notifications and report name each of two payments alike",
        arguments: [
            (RegionalInstrument.ideal(bank: nil), "eur", false), (.alipay, "cny", false),
            (.wechatPay, "cny", true), (.upi, "inr", true),
        ])
    func pushed(instrument: RegionalInstrument, currency: String, isCode: Bool) async throws {
        let bill = try Bill(instrument, currency, at: sandbox)
        let action = isCode ? CustomerAction(code: bill.page) : CustomerAction(url: bill.page)
        #expect(try bill.send(.authorize) == .accepted(nil, action))
        bill.play(.payTwice)
        let ids = try credits()
        #expect(Set(ids).count == 2)
        #expect(try await lines().map(\.attemptID) == ids)
        bill.draft.processor = ids.last.flatMap { ProcessorFacts(id: $0) }
        #expect(try bill.send(.refund).isAccepted)
        #expect(sandbox.lines.last?.payment == ids.last)
    }

    @Test("a browser's result counts only for its own payment")
    func result() throws {
        let (paid, other) = (try Bill(.alipay, at: sandbox), try Bill(.alipay, at: sandbox))
        func result(_ bill: Bill, _ act: PayerAct) throws -> LinkOperation.Kind {
            try bill.send(.authorize)
            return .resume(result: String(try #require(bill.play(act)?.split(separator: "?").last)))
        }
        let proof = try result(paid, .pay)
        let credits = try credits().map { PayerCredit(id: $0, amount: 2000, currency: "eur") }
        #expect(try paid.send(proof) == .received(credits))
        #expect(try other.send(proof) == .unknown)
        #expect(
            try other.send(result(other, .decline)) == .declined(Decline(reason: .customerDeclined))
        )
    }

    @Test("an offer has no close, ends with the payer's time, and may be paid later")
    func late() throws {
        let bill = try Bill(.upi, "inr", at: sandbox)
        try bill.send(.authorize)
        #expect(AdyenConnector().message(for: bill.operation(bill.close)) == nil)
        sandbox.pass(seconds: Int64(try #require(bill.operation(.authorize).lifetimeSeconds)) - 1)
        #expect(sandbox.mail.isEmpty)
        sandbox.pass(seconds: 1)
        #expect(try sandbox.notices().map(\.fact) == [.declined(Decline(reason: .attemptExpired))])
        bill.play(.pay)
        #expect(try credits().count == 1)
    }

    @Test("a debit that fails is authorised, and then charged back")
    func failedDebit() async throws {
        let bill = try Bill(Bill.debit, number: "AT051904300235473205", at: sandbox)
        #expect(try bill.send(.authorize) == .accepted())
        sandbox.pass(seconds: 1)
        #expect(try credits().count == 1)
        sandbox.pass(seconds: 180)
        let reasons = try sandbox.notices().map {
            if case .disputed(let dispute) = $0.fact {
                dispute.reason
            } else {
                Dispute.Reason.general
            }
        }
        #expect(Set(reasons) == [.debitNotAuthorized])
        #expect(try await lines().map(\.kind) == [.capture, .chargeback])
    }

    @Test("an action that cannot be shown is unknown, and a wrong account is declined")
    func badInput() throws {
        for (name, value): (String, JSONValue) in [("type", "await"), ("qrCodeData", "")] {
            #expect(
                try Bill(.wechatPay).send(.authorize) { $0.with(["action", name], value) }
                    == .unknown)
        }
        let wrong = try Bill(Bill.debit, number: "NL92ABNA0417164300")
        #expect(try wrong.send(.authorize) == .declined(Decline(reason: .invalidAccount)))
        #expect(try Bill(.upi, "eur").send(.authorize) == .rejected)
    }
}

import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

/// The notices and rows of acts that the gateway has not ordered.
@Suite struct ActTests {
    private let sandbox = Sandbox()

    private func facts(after act: ProcessorAct, on purchase: Purchase) throws
        -> [ProcessorNotice.Fact]
    {
        try sandbox.notices()
        #expect(sandbox.act(act, on: try purchase.pspReference))
        let notices = try sandbox.notices()
        #expect(notices.allSatisfy { $0.reference == purchase.request.attemptReference })
        return notices.map(\.fact)
    }

    private func rows() async throws -> [BookLine] {
        sandbox.order(.settle)
        let batch = try await AdyenConnector().batch(after: nil, since: sandbox.now) {
            sandbox.send($0)
        }
        return batch?.lines ?? []
    }

    @Test("a capture and a refund in the Customer Area have one id in notice and report")
    func customerArea() async throws {
        let purchase = try Purchase(at: sandbox)
        try purchase.hold()
        let id = try purchase.pspReference
        #expect(!sandbox.act(.refund(nil), on: id) && !sandbox.act(.capture(2001), on: id))
        var told = try facts(after: .capture(1500), on: purchase)
        told += try facts(after: .refund(400), on: purchase)
        #expect(!sandbox.act(.refund(1101), on: id) && !sandbox.act(.expire, on: id))
        sandbox.order(.returnRefunds(count: 1))
        told += try sandbox.notices().map(\.fact)
        let lines = try await rows().filter { $0.reference == purchase.request.attemptReference }
        try #require(lines.map(\.kind) == [.capture, .refund, .refundReturned])
        func movement(_ line: BookLine, _ state: ProcessorMovement.State) throws
            -> ProcessorMovement
        {
            let amount = BookAmount(abs(line.gross.units), "eur")
            return try #require(
                ProcessorMovement(id: line.id, amount: amount, state: state, attemptID: id))
        }
        let expected: [ProcessorNotice.Fact] = [
            .captured(try movement(lines[0], .done)), .refunded(try movement(lines[1], .done)),
            .refunded(try movement(lines[2], .failed)),
        ]
        #expect(told == expected)
        #expect(lines.map(\.gross.units) == [1500, -400, 400])
    }

    @Test("our refund has one id in answer, notice and report")
    func ownRefund() async throws {
        let purchase = try Purchase(at: sandbox)
        try purchase.charge()
        try purchase.refund(400)
        let reading = try purchase.send(purchase.nextEffect)
        let id = try #require(try sandbox.notices().first?.id)
        #expect(reading == .accepted(ProcessorFacts(id: id)))
        #expect(try await rows().first { $0.kind == .refund }?.id == id)
    }

    @Test("an expiry and a cancel end the hold", arguments: [ProcessorAct.expire, .cancel])
    func ends(act: ProcessorAct) throws {
        let purchase = try Purchase(at: sandbox)
        try purchase.hold()
        let end = ProcessorNotice.Fact.ended(
            attemptID: try purchase.pspReference, isExpiry: act == .expire)
        #expect(try facts(after: act, on: purchase) == [end])
        #expect(!sandbox.act(.capture(nil), on: try purchase.pspReference))
    }

    @Test("only a Visa payment that the merchant initiates is held for less than seven days")
    func deadline() throws {
        let absent = ConfirmationContext(isOffSession: true)
        let visa = try Purchase(at: sandbox, presence: absent)
        let end = visa.request.trace.transmittedAt.advanced(byMilliseconds: 5 * 86_400_000)
        #expect(try visa.send(visa.request).facts?.captureBefore == end)
        for other in [try Purchase(), try Purchase("5555555555554444", presence: absent)] {
            #expect(try #require(try other.send(other.request).facts).captureBefore == nil)
        }
    }

    @Test(
        "a second chargeback names its case only with originalReference", arguments: [true, false])
    func secondChargeback(namesCase: Bool) async throws {
        sandbox.omitsOptionalMembers = !namesCase
        let purchase = try Purchase(at: sandbox)
        try purchase.charge()
        let id = try purchase.pspReference
        let first = try #require(try facts(after: .dispute, on: purchase).last?.dispute)
        #expect(first.namesCase && !sandbox.act(.disputeAgain, on: id))
        #expect(try facts(after: .reverseDispute, on: purchase) == [])
        let steps = try facts(after: .disputeAgain, on: purchase).compactMap(\.dispute)
        #expect(steps.map(\.stage) == [.won, .lost])
        let second = try #require(steps.last)
        #expect(second.stage == .lost && second.namesCase == namesCase)
        #expect(second.id == (namesCase ? first.id : id))
        #expect(!sandbox.act(.reverseDispute, on: id) && !sandbox.act(.disputeAgain, on: id))
        let kinds = try await rows().filter { $0.id == first.id }.map(\.kind)
        #expect(kinds == [.chargeback, .chargebackReversed, .secondChargeback])
    }

    @Test("a payment that is settled externally is in no batch, nor are its fees and refunds")
    func external() async throws {
        let purchase = try Purchase(at: sandbox)
        try purchase.charge()
        #expect(try facts(after: .settleElsewhere, on: purchase) == [])
        #expect(sandbox.act(.refund(300), on: try purchase.pspReference))
        #expect(sandbox.lines.filter { $0.kind == .elsewhere }.map(\.amount) == [2000, -300])
        #expect(sandbox.order(.settle) == 0)
        try sandbox.notices()
        let other = try Purchase(at: sandbox, amount: 1000)
        try other.charge()
        #expect(try await rows().map(\.net.units) == [985, -10, -975])
        #expect(!sandbox.act(.settleElsewhere, on: try other.pspReference))
    }

    @Test("the accounting report of a past day has an external capture and its refund")
    func accounting() async throws {
        sandbox.account.settings.hasDailyReports = true
        let purchase = try Purchase(at: sandbox)
        try purchase.charge()
        let (id, day) = (try purchase.pspReference, CivilDay(sandbox.now))
        #expect(sandbox.act(.settleElsewhere, on: id))
        #expect(sandbox.act(.refund(300), on: id))
        let early = try await AdyenConnector().dailyReport(of: day) { sandbox.send($0) }
        #expect(early == nil)
        sandbox.pass(seconds: 86_400)
        let report = try await AdyenConnector().dailyReport(of: day) { sandbox.send($0) }
        let lines = try #require(report)
        #expect(lines.map(\.kind) == [.capture, .refund])
        #expect(lines.map(\.gross.units) == [2000, -300])
        #expect(lines.allSatisfy { $0.attemptID == id })
        // One is cut off in its last row, and one in its header.
        for keepsHeader in [true, false] {
            let cut = try? await AdyenConnector().dailyReport(of: day) { call in
                let body = sandbox.send(call).body
                let count = keepsHeader ? body.count - 30 : 100
                return WebAnswer(to: call.name, status: 200, body: Array(body.prefix(count)))
            }
            #expect(cut == nil)
        }
    }
}

extension Purchase {
    fileprivate var pspReference: String { get throws { try #require(attempt.processor?.id) } }
}

extension ProcessorNotice.Fact {
    fileprivate var dispute: ProcessorDispute? {
        if case .disputed(let dispute) = self { dispute } else { nil }
    }
}

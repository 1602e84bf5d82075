import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

/// The things that happen at Stripe without an order.
@Suite struct ActTests {
    private let connector = StripeConnector()
    private let sandbox = Sandbox()

    /// The first payout, with a change of each of its transactions.
    private func batch(_ change: (JSONValue) -> [JSONValue] = { [$0] }) async throws -> [BookLine] {
        sandbox.order(.settle)
        return try await connector.batch(after: nil, since: Timestamp(milliseconds: 0)) { call in
            let answer = sandbox.send(call)
            guard call.target.hasPrefix("/balance"), let list = JSONValue(parsing: answer.body)
            else { return answer }
            let changed = list.with(["data"], .array(list["data"].elements.flatMap(change)))
            return WebAnswer(to: call.name, status: 200, body: changed.bytes)
        }?.lines ?? []
    }

    private func charge() throws -> Purchase {
        let purchase = try Purchase(at: sandbox).charge()
        _ = try sandbox.told()
        return purchase
    }

    private func hold() throws -> Purchase {
        let purchase = try Purchase(at: sandbox)
        try purchase.hold()
        _ = try sandbox.told()
        return purchase
    }

    @Test("a dashboard's refund has one id in its events and its line", arguments: [true, false])
    func refund(omits: Bool) async throws {
        sandbox.omitsOptionalMembers = omits
        let purchase = try charge()
        let (intent, reference) = (purchase.intent, purchase.nextRequest.attemptReference)
        #expect(!sandbox.act(.refund(2001), on: intent) && !sandbox.act(.refund(0), on: intent))
        #expect(sandbox.act(.refund(300), on: intent))
        let told = try sandbox.told()
        let line = try #require(try await batch().first { $0.kind == .refund })
        #expect(line.reference == reference && line.attemptID == intent)
        // Version 19 gives the line to the first shard.
        let former = try await connector.formerBatch(after: nil, since: Timestamp(milliseconds: 0))
        {
            sandbox.send($0)
        }
        #expect(former?.lines.filter { $0.kind == .refund }.map(\.reference) == [nil])
        func notice(_ state: ProcessorMovement.State) throws -> ProcessorNotice {
            let movement = ProcessorMovement(
                id: line.id, amount: BookAmount(300, "usd"), state: state, attemptID: intent)
            return ProcessorNotice(reference, .refunded(try #require(movement)))
        }
        #expect(try told == [notice(.done)])
        sandbox.order(.returnRefunds(count: 1))
        #expect(try sandbox.told() == [notice(.failed)])
    }

    @Test("a refund of another sale, or of money that was never taken, gives no notice")
    func noRefund() throws {
        let purchase = try charge()
        sandbox.act(.refund(300), on: purchase.intent)
        let request = sandbox.delivery(of: sandbox.events[sandbox.events.count - 2])
        let call = try #require(connector.lookUp(for: request))
        let refund = try #require(JSONValue(parsing: sandbox.send(call).body))
        func count(_ body: JSONValue, _ status: Int = 200) -> Int? {
            let answer = WebAnswer(to: call.name, status: status, body: body.bytes)
            return connector.notices(in: request, lookedUp: answer)?.count
        }
        #expect(count(refund) == 1)
        let changes: [(ArraySlice<String>, JSONValue)] = [
            (["payment_intent", "metadata"], [:]), (["payment_intent", "status"], "canceled"),
            (["balance_transaction", "reporting_category"], "partial_capture_reversal"),
            (["amount"], -300), (["amount"], JSONValue(Int64.max)), (["id"], "../re"),
        ]
        for (path, value) in changes { #expect(count(refund.with(path, value)) == 0, "\(path)") }
        #expect(count(["error": ["type": "api_error"]], 500) == nil)
        let missing: JSONValue = ["type": "invalid_request_error", "code": "resource_missing"]
        #expect(count(["error": missing], 404) == 0)
    }

    @Test("a dashboard's capture is the same in its event, a look-up and its line")
    func capture() async throws {
        let purchase = try hold()
        #expect(sandbox.act(.capture(1500), on: purchase.intent))
        let told = try sandbox.told()
        let line = try #require(try await batch().first)
        let movement = try #require(
            ProcessorMovement(id: line.id, amount: line.gross, attemptID: purchase.intent))
        #expect(told.map(\.fact) == [.captured(movement)] && line.gross.units == 1500)
        let payment = purchase.payment
        let lookUp = try #require(LinkOperation(.lookUp, about: payment.attempts[0], of: payment))
        #expect(connector.notices(in: try purchase.answer(to: lookUp), to: lookUp) == told)
        #expect(try purchase.lookUp().isApproval)
    }

    @Test("a hold that Stripe ends is told, and cannot be captured", arguments: [true, false])
    func end(isExpiry: Bool) throws {
        let purchase = try hold()
        #expect(sandbox.act(isExpiry ? .expire : .cancel, on: purchase.intent))
        #expect(
            try sandbox.told().map(\.fact) == [
                .changed, .ended(attemptID: purchase.intent, isExpiry: isExpiry),
            ])
        #expect(!sandbox.act(.capture(nil), on: purchase.intent))
        try purchase.run(.capture(amount: nil))
        #expect(try purchase.effect() == .declined(.transactionNotAllowed, "12"))
        #expect(sandbox.story == [.hold, isExpiry ? .expiry : .cancel])
    }

    @Test("our capture is refused after a dashboard's capture of another amount")
    func overtakenCapture() throws {
        let purchase = try hold()
        #expect(sandbox.act(.capture(1500), on: purchase.intent))
        try purchase.run(.capture(amount: nil))
        #expect(try purchase.effect() == .declined(.transactionNotAllowed, "12"))
    }

    @Test("a merchant's Visa hold ends after 114 hours, told or not", arguments: [true, false])
    func deadline(omits: Bool) throws {
        sandbox.omitsOptionalMembers = omits
        let presence = ConfirmationContext(isOffSession: true)
            .with(StoredCredential(initiator: .merchant, networkTransactionID: "N123"))
        guard
            case .approved(_, _, let facts?) = try Purchase(at: sandbox, presence: presence).hold()
        else {
            Issue.record("no approval")
            return
        }
        #expect(facts.captureBefore == sandbox.now.advanced(byMilliseconds: 114 * 3_600_000))
    }

    @Test("a second dispute is another case")
    func secondDispute() async throws {
        let intent = try charge().intent
        try Purchase(at: sandbox, amount: 9000).charge()
        _ = try sandbox.told()
        #expect(!sandbox.act(.disputeAgain, on: intent))
        var told: [ProcessorDispute] = []
        for act in [ProcessorAct.dispute, .reverseDispute, .disputeAgain] {
            #expect(sandbox.act(act, on: intent))
            for case .disputed(let dispute) in try sandbox.told().map(\.fact) {
                told.append(dispute)
            }
        }
        #expect(told.map(\.stage) == [.open, .won, .open] && Set(told.map(\.id)).count == 2)
        let lines = try await batch().filter { $0.id.hasPrefix("du_") }
        #expect(lines.map(\.kind) == [.chargeback, .chargebackReversed, .chargeback])
        #expect(lines.map(\.id) == told.map(\.id))
    }

    @Test("a dispute that was prevented is lost if it has taken the money")
    func prevented() throws {
        sandbox.act(.dispute, on: try charge().intent)
        let request = sandbox.delivery(of: try #require(sandbox.events.last))
        let call = try #require(connector.lookUp(for: request))
        let dispute = try #require(JSONValue(parsing: sandbox.send(call).body))
            .with(["status"], "prevented")
        func stages(_ body: JSONValue) -> [ProcessorDispute.Stage]? {
            let answer = WebAnswer(to: call.name, status: 200, body: body.bytes)
            return connector.notices(in: request, lookedUp: answer)?.compactMap {
                if case .disputed(let state) = $0.fact { state.stage } else { nil }
            }
        }
        #expect(stages(dispute) == [.lost])
        #expect(stages(dispute.with(["balance_transactions"], [])) == [])
    }

    @Test("a payment that is paid out by hand is in no batch")
    func elsewhere() async throws {
        let intent = try charge().intent
        #expect(sandbox.act(.settleElsewhere, on: intent))
        #expect(!sandbox.act(.settleElsewhere, on: intent))
        try Purchase(at: sandbox, amount: 9000).charge()
        #expect(try await batch().map(\.gross.units) == [9000, -8855])
    }

    @Test("the two transactions of an older version's partial capture are one line")
    func partialCapture() async throws {
        sandbox.act(.capture(1500), on: try hold().intent)
        let lines = try await batch { charge in
            guard charge["type"] == "charge" else { return [charge] }
            let rest = charge.with(["type"], "refund")
                .with(["reporting_category"], "partial_capture_reversal")
                .with(["amount"], -500).with(["fee"], -8).with(["net"], -492)
            return [rest, charge.with(["amount"], 2000).with(["fee"], 40).with(["net"], 1960)]
        }
        #expect(lines.map(\.kind) == [.capture, .payout])
        #expect(lines[0].gross.units == 1500 && lines[0].fee == 32 && lines[0].net.units == 1468)
    }

    @Test(
        "a transaction goes by its type, and an adjustment by its category",
        arguments: [
            ("adjustment", "fee", BookLine.Kind.fee),
            ("adjustment", "refund_failure", .refundReturned),
            ("adjustment", "other_adjustment", .other), ("climate_order_refund", "", .fee),
            ("topup", "topup", .other), ("new_type", "charge", .other),
        ])
    func types(type: String, category: String, kind: BookLine.Kind) async throws {
        _ = try charge()
        let lines = try await batch { one in
            guard one["type"] == "charge" else { return [one] }
            return [
                one.with(["type"], .string(type)).with(["reporting_category"], .string(category))
            ]
        }
        #expect(lines.map(\.kind) == [kind, .payout])
    }

    @Test("an unknown event is told if it names one of our payments")
    func unknownEvent() throws {
        let intent = try charge().intent
        let event = try #require(JSONValue(parsing: sandbox.events[0]))
        func facts(_ type: String, _ object: JSONValue? = nil) throws -> [ProcessorNotice.Fact] {
            let changed = event.with(["type"], .string(type))
                .with(["data", "object"], object ?? event["data"]["object"])
            return try sandbox.told(changed.bytes).map(\.fact)
        }
        #expect(
            try facts("charge.<moved>4242424242424242") == [
                .unknown(type: "charge.moved", BookAmount(2000, "usd"))
            ])
        #expect(
            try facts("recall.created", ["payment_intent": .string(intent)]) == [
                .unknown(type: "recall.created", nil)
            ])
        #expect(try facts("recall.created", ["payment_intent": "pi_other"]) == [])
        #expect(try facts("recall.created", [:]) == [] && facts("charge.updated") == [])
    }
}

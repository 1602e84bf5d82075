import Connectors
import Payments
import PaystackConnector
import Primitives
import Processors
import Testing
import WebWire

@Suite struct PromptTests {
    let wallet = Wallet()

    @Test("look-up, close and webhook name the same credit") func paid() throws {
        #expect(try wallet.prompt() == .accepted())
        #expect(wallet.lastBody["mobile_money"] == ["provider": "mpesa", "phone": "+254710000000"])
        #expect(try [wallet.lookUp(), wallet.close()] == [.accepted(), .accepted()])
        let credit = wallet.play("pay")
        #expect(
            try [wallet.lookUp(), wallet.close()] == [.received([credit]), .received([credit])])
        #expect(try wallet.notices(wallet.events[0]).map(\.fact) == [.received(credit)])
    }

    @Test("a prompt fails with its reason, and may still be paid") func failed() throws {
        wallet.faults = [.decline("51")]
        #expect(try wallet.prompt() == .declined(Decline(iso8583: "51")))
        try wallet.prompt()
        wallet.play("decline")
        #expect(
            try wallet.lookUp() == .declined(Decline(reason: .customerDeclined, responseCode: "17"))
        )
        try wallet.prompt()
        wallet.pass(seconds: 180)
        let expired = Reading.declined(Decline(reason: .attemptExpired, responseCode: "68"))
        #expect(try [wallet.lookUp(), wallet.close()] == [expired, expired])
        let credit = wallet.play("pay")
        #expect(try wallet.lookUp() == .received([credit]))
    }

    @Test("only a charge that has done nothing is rejected") func rejected() throws {
        wallet.faults = [.rateLimited]
        #expect(try [wallet.prompt(), wallet.close()] == [.rejected, .notFound])
        wallet.faults = [.storedError]
        #expect(try wallet.prompt() == .unknown)
        #expect(try wallet.send(wallet.operation(.authorize)) == .unknown, "a duplicate")
    }

    @Test("an email stays text") func email() throws {
        wallet.email = #"a@b.co","amount":1,"x":"\"#
        try wallet.prompt()
        #expect(wallet.lastBody["email"].text == wallet.email)
        #expect(wallet.lastBody["amount"] == 50_000)
    }

    @Test(
        "success is never inferred",
        arguments: [
            ("success\"", "successful\""), ("\"test\"", "\"live\""), ("50000", "-50000"),
            ("50000", "500.5"), ("50000", "99999999999999999999"), ("KES", ""), ("}}", ""),
            ("reference\":\"", "reference\":\"0"), ("true", "false"), ("\"id\"", "\"no\""),
        ])
    func badAnswer(old: String, new: String) throws {
        try wallet.sell()
        wallet.forgery = (old, new)
        #expect(try [wallet.lookUp(), wallet.close()] == [.unknown, .unknown])
    }

    @Test("an event of an unknown type is reported, and no documented one is") func types() throws {
        try wallet.sell()
        func facts(_ type: String) throws -> [ProcessorNotice.Fact] {
            try wallet.notices(
                Array(wallet.events[0].replacing("charge.success".utf8, with: type.utf8))
            ).map(\.fact)
        }
        let documented = [
            "customeridentification": "failed success",
            "dedicatedaccount.assign": "failed success", "invoice": "create payment_failed update",
            "paymentrequest": "pending success", "transfer": "failed reversed success",
            "refund": "failed needs-attention pending processed processing",
            "subscription": "create disable expiring_cards not_renew",
        ]
        for (subject, words) in documented {
            for word in words.split(separator: " ") {
                #expect(try facts("\(subject).\(word)") == [])
            }
        }
        #expect(
            try facts("charge.undone") == [
                .unknown(type: "charge.undone", BookAmount(50_000, "kes"))
            ])
    }

    @Test("a dispute is reported once, and again unless it is declined") func disputes() throws {
        try wallet.sell()
        let paid = try #require(try wallet.notices(wallet.events[0]).first).reference
        func notices(_ step: String, _ resolution: String, domain: String = "test") throws
            -> [ProcessorNotice]
        {
            let event = """
                {"event":"charge.dispute.\(step)","data":{"id":7,"domain":"\(domain)",
                "refund_amount":5700,"currency":"KES","resolution":\(resolution),
                "transaction_reference":null,"transaction":{"reference":"\(paid)"}}}
                """
            return try wallet.notices(Array(event.utf8))
        }
        let opened = ProcessorNotice(
            paid, .unknown(type: "charge.dispute.create", nil), id: "dispute_7")
        let lost = ProcessorNotice(
            paid, .unknown(type: "charge.dispute.resolve", nil), id: "resolved_7")
        #expect(try notices("create", "null") == [opened])
        #expect(try notices("remind", "null") == [opened])
        for resolution in [#""auto-accepted""#, #""merchant-accepted""#, "null"] {
            #expect(try notices("resolve", resolution) == [lost])
        }
        #expect(try notices("resolve", #""declined""#) == [])
        #expect(throws: NoticeFault.foreign) { try notices("create", "null", domain: "live") }
    }

    @Test("a refusal has Paystack's code, and a decline is none") func reasons() {
        func reason(_ call: String, _ status: Int, _ body: String) -> ProcessorRefusal? {
            let answer = WebAnswer(to: call, status: status, body: Array(body.utf8))
            return wallet.connector.refusal(in: answer.message)
        }
        let error = #"{"status":false,"message":"Currency not supported","code":"no_currency"}"#
        #expect(
            reason("charge", 403, error)
                == ProcessorRefusal(status: 403, code: "no_currency", cause: .currencyNotSupported))
        #expect(reason("refund", 429, "")?.isTemporary == true)
        #expect(reason("verify", 400, error) == nil)
        #expect(reason("charge", 400, #"{"data":{"status":"failed"}}"#) == nil)
    }

    @Test("a webhook needs the key and the mode") func webhooks() throws {
        try wallet.sell()
        let event = wallet.events[0]
        #expect(throws: NoticeFault.foreign) { try wallet.notices(event, isLive: true) }
        #expect(throws: NoticeFault.unreadable) { try wallet.notices(event.dropLast()) }
        #expect(try wallet.notices(Array(#"{"event":"transfer.success"}"#.utf8)) == [])
        wallet.account.apiKey = "sk_test_2"
        #expect(throws: NoticeFault.forged) { try wallet.notices(event) }
        #expect(wallet.connector.objection(to: wallet.credential, isLive: false) == nil)
        #expect(wallet.connector.objection(to: wallet.credential, isLive: true) != nil)
    }
}

@Suite struct KeylessRefundTests {
    let wallet = Wallet()

    /// Of the first refund.
    let facts = ProcessorFacts(id: "1000000002")

    init() throws { try wallet.sell() }

    @Test(
        "a refund is made once, whatever its answer",
        arguments: [nil, .storedError, .unknownStatus, .otherAmount] as [CallFault?])
    func once(fault: CallFault?) throws {
        let refund = wallet.refund(100)
        wallet.faults = [fault]
        #expect(try wallet.send(refund.first) == (fault == nil ? .accepted(facts) : .unknown))
        #expect(try wallet.send(refund.again) == .accepted(facts))
        wallet.pass(seconds: 1)
        #expect(try wallet.send(refund.late) == .approved(facts))
        #expect(wallet.refunded == [100])
    }

    @Test("a lost one is made after the quiet time, by one call") func lost() throws {
        _ = try wallet.send(wallet.refund(100).first)
        let refund = wallet.refund(100)
        #expect(try wallet.send(refund.again) == .unknown)
        #expect(wallet.refunded == [100])
        wallet.faults = [nil, .storedError]
        // The list never shows it.
        wallet.forgery = ("\(refund.late.reference)", "another")
        #expect(try wallet.send(refund.late) == .unknown)
        #expect(wallet.refunded == [100, 100])
    }

    @Test("a second page, or a list without notes, is no proof of a loss") func lists() throws {
        let oldest = wallet.refund(1)
        _ = try wallet.send(oldest.first)
        wallet.forgery = ("merchant_note", "note")
        #expect(try wallet.send(oldest.late) == .unknown)
        wallet.forgery = nil
        for _ in 0..<100 { _ = try wallet.send(wallet.refund(1).first) }
        #expect(try wallet.send(oldest.late) == .accepted(facts))
        #expect(wallet.refunded.count == 101)
    }

    @Test("the list tells the results that webhooks leave open") func results() async throws {
        let (paid, failed) = (wallet.refund(100).first, wallet.refund(100).first)
        _ = try [paid, failed].map(wallet.send)
        #expect(try wallet.send(wallet.refund(50_000).first) == .declined(Decline(iso8583: "05")))
        wallet.pass(seconds: 1)
        wallet.order(.returnRefunds(count: 1))
        #expect(try wallet.events.dropFirst().flatMap { try wallet.notices($0) } == [])
        let notices = try await wallet.connector.disputes(since: Wallet.start) { wallet.answer($0) }
        #expect(notices.map(\.reference) == [paid.reference, failed.reference])
        #expect(notices.map(\.fact) == [.done, .refused(code: "05")])
    }
}

@Suite struct SettlementTests {
    let wallet = Wallet()
    let credit: PayerCredit

    init() throws {
        credit = try wallet.sell()
        _ = try wallet.send(wallet.refund(1000).first)
        wallet.pass(seconds: 1)
        wallet.order(.settle)
    }

    @Test("settlements come in their order, with all pages") func batches() async throws {
        for _ in 0..<101 { try wallet.sell() }
        wallet.order(.settle)
        let first = try #require(try await wallet.batch())
        #expect(first.lines.map(\.kind) == [.capture, .refund, .payout])
        #expect(first.lines.map(\.net.units) == [49_240, -1000, -48_240])
        #expect(first.lines.map(\.attemptID) == [credit.id, credit.id, nil])
        let former = try await PaystackConnector().formerBatch(after: nil, since: Wallet.start) {
            wallet.answer($0)
        }
        #expect(former?.lines.map(\.net.units) == [49_240, -1000, -48_240])
        let second = try #require(try await wallet.batch(after: first.name))
        #expect(second.lines.count == 102)
        #expect(try await wallet.batch(after: second.name) == nil)
    }

    @Test("a refund waits until later sales cover it") func unpaid() async throws {
        func currencies() async throws -> [String] {
            try await wallet.connector.unpaidBalances(since: Wallet.start) { wallet.answer($0) }
                .map(\.currency)
        }
        #expect(try await currencies() == [])
        _ = try wallet.send(wallet.refund(700).first)
        wallet.pass(seconds: 1)
        #expect(try await currencies() == ["kes"])
        try wallet.sell()
        #expect(try await currencies() == [])
    }

    @Test("a deduction without a refund is a line of its own") func deduction() async throws {
        wallet.forgery = ("deducted_amount", "other")
        #expect(try await wallet.batch()?.lines.map(\.kind) == [.capture, .other, .payout])
    }

    @Test("one that is unpaid waits, and one that does not add up is refused")
    func refused() async throws {
        wallet.forgery = ("success", "processing")
        #expect(try await wallet.batch() == nil)
        wallet.forgery = ("\"fees\":760", "\"fees\":761")
        await #expect(throws: BooksFault.unbalanced) { try await wallet.batch() }
        wallet.forgery = ("\"pageCount\":1", "\"pageCount\":9999999")
        await #expect(throws: BooksFault.unreadable("/settlement does not end")) {
            try await wallet.batch()
        }
    }

    @Test("a restore finds what was paid and refunded") func adoption() async throws {
        try wallet.prompt()
        let lines = Array(try await wallet.parts().joined())
        #expect(lines.map(\.gross.units) == [50_000, -1000])
        #expect(lines.first?.merchant == wallet.operation(.lookUp).merchant)
    }

    @Test("equal refunds are in one settlement each, however late they are read")
    func equalRefunds() async throws {
        for amounts: [Int64] in [[1000, 1000], [], [1000]] {
            try wallet.sell()
            for amount in amounts { _ = try wallet.send(wallet.refund(amount).first) }
            wallet.pass(seconds: 1)
            wallet.order(.settle)
        }
        var (refunds, last) = ([[String]](), String?.none)
        while let batch = try await wallet.batch(after: last) {
            refunds.append(batch.lines.filter { $0.kind == .refund }.map(\.id))
            last = batch.name
        }
        #expect(refunds.map(\.count) == [1, 2, 0, 1] && Set(refunds.joined()).count == 4)
    }

    @Test("a refund from the dashboard has its payment's reference, and one id")
    func dashboard() async throws {
        let first = try await wallet.batch()?.name
        let (credit, reference) = (try wallet.sell(), wallet.operation(.lookUp).reference)
        wallet.refund(700, of: credit)
        wallet.pass(seconds: 1)
        wallet.order(.settle)
        let notices = try await wallet.connector.disputes(since: Wallet.start) { wallet.answer($0) }
        wallet.forgery = ("transaction_reference", "other")
        let line = try #require(try await wallet.batch(after: first)?.lines[1])
        let refund = try #require(
            ProcessorMovement(id: line.id, amount: BookAmount(700, "kes"), attemptID: credit.id))
        #expect(line.reference == reference && line.net.units == -700)
        #expect(notices.last == ProcessorNotice(reference, .refunded(refund)))
    }
}

/// Settlements of 1,000 each, which the simulation does not make.
@Suite struct DeductionTests {
    private func lines(refunds: [Int64], paid: [Int64]) async throws -> [String] {
        let time = JSONValue.string(WebTime.rfc3339(Wallet.start))
        func list(_ amounts: [Int64], as name: String) -> [JSONValue] {
            amounts.enumerated().map { place, amount in
                [
                    "id": JSONValue(place + 1), name: JSONValue(amount), "currency": "KES",
                    "status": "success", "total_amount": 1000, "deducted_amount": 1,
                    "createdAt": time, "settlement_date": time,
                ]
            }
        }
        let lists = [
            "/refund": list(refunds, as: "amount"),
            "/settlement": list(paid, as: "effective_amount"),
        ]
        let sales = list([1000], as: "amount")
        var words: [String] = []
        for last in paid.indices {
            let batch = try await PaystackConnector().batch(after: "\(last)", since: Wallet.start) {
                let data = lists[String($0.target.prefix { $0 != "?" })] ?? sales
                let body: JSONValue = ["status": true, "data": .array(data)]
                return WebAnswer(to: $0.name, status: 200, body: body.bytes)
            }
            let middle = try #require(batch).lines.dropFirst().dropLast()
            words.append(middle.map { "\($0.kind) \($0.net.units)" }.joined(separator: ", "))
        }
        return words
    }

    @Test("a later refund may be deducted first") func order() async throws {
        #expect(
            try await lines(refunds: [500, 600], paid: [400, 500]) == [
                "refund -600", "refund -500",
            ])
    }

    @Test("a refund that is larger than a settlement is carried on") func large() async throws {
        #expect(
            try await lines(refunds: [100, 1500], paid: [0, 400])
                == ["refund -100, carried -900", "refund -1500, carried 900"])
    }

    @Test("a deduction that no refunds make up takes none") func other() async throws {
        #expect(
            try await lines(refunds: [100, 300], paid: [750, 600])
                == ["other -250", "refund -100, refund -300"])
    }
}

import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

@Suite struct BooksTests {
    private let connector = StripeConnector()
    private let sandbox = Sandbox()
    private let start = Timestamp(milliseconds: 0)

    private func batch(after last: String? = nil) async throws -> ProcessorBatch? {
        try await connector.batch(after: last, since: start) { sandbox.send($0) }
    }

    private func disputes() async throws -> [ProcessorDispute] {
        try await connector.disputes(since: start) { sandbox.send($0) }.compactMap {
            if case .disputed(let dispute) = $0.fact { dispute } else { nil }
        }
    }

    @Test("payouts come in order, with fees, reserves and converted amounts")
    func batches() async throws {
        (sandbox.account.settlementCurrency, sandbox.account.reservePercent) = ("EUR", 10)
        let purchase = try Purchase(at: sandbox).charge()
        try purchase.refund(400)
        let refund = try purchase.nextEffect.reference
        try purchase.effect()
        #expect(try await batch() == nil)
        sandbox.pass(days: 1)
        sandbox.order(.returnRefunds(count: 1))
        sandbox.pass(days: 1)

        let first = try #require(try await batch())
        #expect(first.lines.map(\.kind) == [.capture, .refund, .reserve, .payout])
        #expect(first.lines.map(\.net.units) == [2453, -500, -250, -1703])
        #expect(
            first.lines.prefix(2).map(\.gross) == [
                BookAmount(2000, "usd"), BookAmount(-400, "usd"),
            ])
        #expect(
            first.lines.prefix(2).map(\.reference) == [
                purchase.nextRequest.attemptReference, refund,
            ])
        #expect(first.lines[0].fee == 47 && first.lines[0].merchant == Purchase.merchant)
        #expect(first.lines[0].attemptID == purchase.payment.attempts[0].processor?.id)
        let second = try #require(try await batch(after: first.name))
        #expect(second.lines.map(\.kind) == [.refundReturned, .reserve, .payout])
        #expect(try await batch(after: second.name) == nil)
    }

    @Test("a balance of zero is unpaid, unless a payout has emptied it")
    func unpaid() async throws {
        func currencies() async throws -> [String] {
            try await connector.unpaidBalances(since: start) { sandbox.send($0) }.map(\.currency)
        }
        sandbox.account.settlementCurrency = "EUR"
        let purchase = try Purchase(at: sandbox).charge()
        #expect(try await currencies() == [])
        sandbox.pass(days: 1)
        #expect(try await currencies() == [])
        try purchase.refund(400)
        try purchase.effect()
        #expect(try await currencies() == ["eur", "usd"])
        sandbox.order(.returnRefunds(count: 1))
        #expect(try await currencies() == ["eur", "usd"])
    }

    @Test("lists are read across their pages, the oldest first")
    func pages() async throws {
        let amounts = Array(Int64(100)..<205)
        for amount in amounts {
            let form = "amount=\(amount)&currency=usd&confirm=true&payment_method=pm_card_visa"
            _ = sandbox.send(WebCall("other", "POST", "/payment_intents?" + form))
            sandbox.order(.settle)
        }
        let lines = try await connector.listing(of: BookPeriod(start: start)) { sandbox.send($0) }?
            .lines
        #expect(lines?.map(\.gross.units) == amounts)
        #expect(lines?.allSatisfy { $0.reference == nil } == true)
        let first = try #require(try await batch())
        #expect(first.lines[0].gross.units == 100)
        #expect(try await batch(after: first.name)?.lines[0].gross.units == 101)
    }

    @Test("a period is listed in parts, however many pages one second has")
    func parts() async throws {
        let count = BookListing.pageCountMax + 20
        var (period, units) = (BookPeriod?.some(BookPeriod(start: start)), [[Int64]]())
        while let asked = period {
            let listing = try await connector.listing(of: asked) { call in
                let number = (Int(call.target.split(separator: "txn_").last ?? "") ?? 0) + 1
                let charge: JSONValue = [
                    "id": .string("txn_\(number)"), "type": "charge", "currency": "usd",
                    "amount": JSONValue(number), "net": JSONValue(number), "fee": 0, "created": 1,
                ]
                let page: JSONValue = [
                    "object": "list", "data": [charge], "has_more": .bool(number < count),
                ]
                return WebAnswer(to: call.name, status: 200, body: page.bytes)
            }
            units.append(listing?.lines.map(\.gross.units) ?? [])
            period = listing?.rest
        }
        #expect(units.map(\.count) == [BookListing.pageCountMax, 20])
        #expect(units.joined().sorted() == Array(1...Int64(count)))
    }

    @Test("a period begins at its start, and payouts have an order")
    func periods() async throws {
        try Purchase(at: sandbox, amount: 1000).charge()
        sandbox.pass(days: 1)
        try Purchase(at: sandbox, amount: 2000).charge()
        let listing = try await connector.listing(of: BookPeriod(start: sandbox.now)) {
            sandbox.send($0)
        }
        #expect(listing?.lines.map(\.gross.units) == [2000])
        sandbox.order(.settle)
        let first = try #require(try await batch()).name
        let second = try #require(try await batch(after: first)).name
        for (name, other) in [(first, second), (second, first)] {
            let isOlder = try await connector.isBatch(name, before: other) { sandbox.send($0) }
            #expect(isOlder == (name == first))
        }
        let names = try await connector.batchNames(since: start) { sandbox.send($0) }
        #expect(names.starts(with: [first, second]))
    }

    @Test("a payout whose transactions are cut, changed or no JSON is not read")
    func badBatches() async throws {
        try Purchase(at: sandbox).charge()
        sandbox.order(.settle)
        func fault(_ change: (JSONValue) -> [UInt8]) async -> BooksFault? {
            do throws(BooksFault) {
                _ = try await connector.batch(after: nil, since: start) { call in
                    let answer = sandbox.send(call)
                    guard call.target.hasPrefix("/balance"),
                        let list = JSONValue(parsing: answer.body)
                    else { return answer }
                    return WebAnswer(to: call.name, status: 200, body: change(list))
                }
                return nil
            } catch { return error }
        }
        #expect(await fault { $0.with(["data"], []).bytes } == .unbalanced)
        let huge = await fault { list in
            list.with(
                ["data"],
                .array(list["data"].elements.map { $0.with(["net"], JSONValue(Int64.min)) })
            ).bytes
        }
        #expect(huge == .unreadable("the amounts of a balance transaction do not add up"))
        #expect(
            await fault { _ in Array("<html>".utf8) }
                == .unreadable("list was answered with 200, and no object"))
    }

    @Test("a dispute comes in, its evidence goes out once, and its money comes back")
    func dispute() async throws {
        let purchase = try Purchase("4000000000002685", at: sandbox).charge()
        let dispute = try #require(try await disputes().first)
        #expect(dispute.stage == .open && dispute.reason == .productNotReceived)
        #expect(dispute.amount == BookAmount(2000, "usd") && dispute.evidenceDue != nil)
        let evidence = DisputeEvidence(
            dispute: dispute.id, number: 1,
            texts: [MetadataEntry(key: "uncategorized_text", value: "winning_evidence")],
            files: [.init(field: "receipt", format: .pdf, bytes: Array("%PDF-1\r\n--x\r\n".utf8))])
        for _ in 0..<2 { try await connector.submit(evidence) { sandbox.send($0) } }
        #expect(sandbox.calls.filter { $0.service == .files }.count == 1)
        #expect(try await disputes().map(\.stage) == [.won])
        sandbox.order(.settle)
        let lines = try #require(try await batch()).lines[1...2]
        #expect(lines.map(\.kind) == [.chargeback, .chargebackReversed])
        #expect(lines.map(\.net.units) == [-3500, 2000])
        let reference = purchase.nextRequest.attemptReference
        #expect(lines.allSatisfy { $0.id == dispute.id && $0.reference == reference })
    }

    @Test("a dispute under appeal is open") func appeal() async throws {
        try Purchase("4000000000002685", at: sandbox).charge()
        let notices = try await connector.disputes(since: start) { call in
            let answer = sandbox.send(call)
            let text = String(decoding: answer.body, as: UTF8.self)
                .replacing("needs_response", with: "appeal_needs_response")
            return WebAnswer(to: call.name, status: answer.status, body: Array(text.utf8))
        }
        guard case .disputed(let dispute) = try #require(notices.first).fact else {
            Issue.record("no dispute")
            return
        }
        #expect(dispute.stage == .open)
    }

    @Test("evidence after the deadline is refused")
    func lateEvidence() async throws {
        try Purchase("4000000000000259", at: sandbox).charge()
        sandbox.pass(days: 15)
        let dispute = try #require(try await disputes().first)
        #expect(dispute.stage == .lost)
        await #expect(throws: BooksFault.refused("the dispute is closed")) {
            try await connector.submit(
                DisputeEvidence(dispute: dispute.id, number: 1, texts: [], files: [])
            ) {
                sandbox.send($0)
            }
        }
    }
}

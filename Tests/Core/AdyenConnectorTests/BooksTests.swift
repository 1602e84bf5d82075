import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

@Suite struct BooksTests {
    private let connector = AdyenConnector()
    private let since = Timestamp(milliseconds: 0)

    private func batch(after last: String?, at sandbox: Sandbox) async throws -> ProcessorBatch? {
        try await connector.batch(after: last, since: since) { sandbox.send($0) }
    }

    @Test("batches have every movement, with fees, reserve, conversion and a carried balance")
    func batches() async throws {
        let sandbox = Sandbox()
        (sandbox.account.settlementCurrency, sandbox.account.reservePercent) = ("USD", 10)
        let purchase = try Purchase(at: sandbox, amount: 8000, currency: "jpy")
        try purchase.charge()
        #expect(try await batch(after: nil, at: sandbox) == nil)
        sandbox.order(.settle)
        let first = try #require(try await batch(after: nil, at: sandbox))
        #expect(first.name == "1" && first.day == CivilDay(sandbox.now))
        #expect(first.lines.map(\.kind) == [.capture, .fee, .reserve, .payout])
        #expect(first.lines.map(\.net.units) == [9850, -10, -1000, -8840])
        let capture = first.lines[0]
        #expect(
            capture.gross == BookAmount(8000, "jpy") && capture.fee == 150
                && capture.at == sandbox.now)
        #expect(capture.reference?.sequence == purchase.payment.effects[0].trace.sequence)
        #expect(capture.attemptID == purchase.attempt.processor?.id)
        #expect(first.lines[3].id == sandbox.lines.last?.reference)

        try purchase.refund(4000)
        try purchase.effect()
        sandbox.pass(seconds: 86_400)
        let second = try #require(try await batch(after: "1", at: sandbox))
        #expect(second.lines.map(\.kind) == [.refund, .reserve, .carried])
        #expect(second.lines.map(\.net.units) == [-5000, 1000, 4000])
        sandbox.order(.returnRefunds(count: 1))
        sandbox.order(.failCaptures(count: 1))
        sandbox.order(.settle)
        let third = try #require(try await batch(after: "2", at: sandbox))
        #expect(third.lines.map(\.kind) == [.carried, .refundReturned, .captureReturned, .carried])
    }

    @Test(
        "a dispute has one id in notices and reports, and evidence may be sent twice",
        arguments: [
            ("winning_evidence", ProcessorDispute.Stage.won), ("losing_evidence", .lost),
        ])
    func disputes(text: String, end: ProcessorDispute.Stage) async throws {
        let purchase = try Purchase("4000000000002685")
        let sandbox = purchase.sandbox
        guard case .disputed(let dispute)? = try purchase.charge().last else {
            Issue.record("no dispute")
            return
        }
        #expect(dispute.stage == .open && dispute.reason == .productNotReceived)
        #expect(
            dispute.evidenceDue?.seconds == CivilDay(sandbox.now).advanced(by: 15).start.seconds - 1
        )
        let evidence = DisputeEvidence(
            dispute: dispute.id, number: 1,
            texts: [MetadataEntry(key: "uncategorized_text", value: text)],
            files: [.init(field: "receipt", format: .jpg, bytes: [0xFF, 0xD8])])
        for _ in 0..<2 { try await connector.submit(evidence) { sandbox.send($0) } }
        let stages = try sandbox.notices().map {
            if case .disputed(let now) = $0.fact {
                now.stage
            } else {
                nil as ProcessorDispute.Stage?
            }
        }
        #expect(stages == [end])
        #expect(sandbox.bodies.count { $0["defenseDocuments"].elements.count == 2 } == 1)
        sandbox.order(.settle)
        let lines = try #require(try await batch(after: nil, at: sandbox)).lines.filter {
            $0.id == dispute.id
        }
        #expect(
            lines.map(\.kind) == (end == .won ? [.chargeback, .chargebackReversed] : [.chargeback]))
        #expect(
            lines[0].fee == ProcessorTerms.disputeFee
                && lines[0].reference == purchase.request.reference)
        await #expect(throws: BooksFault.refused("Adyen takes no defense of this dispute")) {
            try await connector.submit(
                DisputeEvidence(dispute: "OTHER", number: 1, texts: [], files: [])
            ) { sandbox.send($0) }
        }
    }

    @Test(
        "the end of its time loses a chargeback, and only closes an inquiry",
        arguments: [
            ("4000000000000259", Dispute.Status.lost), ("4000000000001976", .warningClosed),
        ])
    func undefended(number: String, status: Dispute.Status) throws {
        let purchase = try Purchase(number)
        try purchase.charge()
        purchase.sandbox.pass(seconds: 16 * 86_400)
        try purchase.hear()
        #expect(purchase.payment.disputes.map(\.status) == [status])
    }

    // MARK: Reports as files

    private static let header =
        "Merchant Account,Psp Reference,Merchant Reference,Creation Date,TimeZone,Type,"
        + "Modification Reference,Gross Currency,Gross Debit (GC),Gross Credit (GC),Net Currency,"
        + "Net Debit (NC),Net Credit (NC),Batch Number,Modification Merchant Reference"
    private static let rows = [
        header,
        "Shop,P1,order 7,2026-03-01 23:10:00,CET,Settled,M1,EUR,,31.4,EUR,,31.15,7,<auto>",
        "Shop,,,2026-03-02 02:00:00,CET,SomethingNew,,,,,EUR,1,,7,",
        "Shop,,,2026-03-02 02:00:00,CET,MerchantPayout,\"TX1XT batch 7, Shop\",,,,EUR,30.15,,7,",
    ]
    private static let report = rows.joined(separator: "\n")

    private func read(_ bytes: [UInt8]) async -> Result<ProcessorBatch?, BooksFault> {
        do {
            return .success(
                try await connector.batch(after: "6", since: since) {
                    WebAnswer(to: $0.name, status: 200, body: bytes)
                })
        } catch { return .failure(error) }
    }

    private func read(_ text: String) async -> Result<ProcessorBatch?, BooksFault> {
        await read(Array(text.utf8))
    }

    @Test("a report is read by the names of its columns, however it was saved")
    func forms() async throws {
        let expected = await read(Self.report)
        let batch = try #require(try expected.get())
        #expect(
            batch.lines.map(\.kind) == [.capture, .other, .payout]
                && batch.day == CivilDay("2026-03-02"))
        #expect(
            batch.lines[0].fee == 25 && batch.lines[0].reference == nil
                && batch.lines[2].id == "TX1XT")
        let forms = [
            "\u{FEFF}" + Self.rows.joined(separator: "\r\n") + "\r\n",
            Self.rows.joined(separator: "\r"),
            "Settlement details\n\n" + Self.report + "\n,,,\n",
            Self.rows.map { "Extra," + $0 }.joined(separator: "\n\n"),
            Self.report.replacing(",", with: ";").replacing(".", with: ","),
            Self.report.replacing(",", with: "\t").replacing("7\t Shop", with: "7 Shop"),
            Self.report.replacing(Self.header, with: Self.header.uppercased()),
            Self.report.replacing("order 7", with: "\"order\n7\""),
            Self.report.replacing("order 7", with: "order\t7\0"),
            Self.report.replacing("2026-03-01", with: "01.03.2026").replacing(
                "2026-03-02", with: "2026/03/02"),
        ]
        for thousands in ["\"1,031.40\"", "\"1.031,4\"", "1\u{A0}031.4"] {
            let line = try await read(Self.report.replacing("31.4", with: thousands)).get()?.lines[
                0]
            #expect(line?.gross.units == 103_140)
        }
        for form in forms { #expect(await read(form) == expected, "\(form)") }
        #expect(await read([0xFF, 0xFE] + Self.report.utf8.flatMap { [$0, 0] }) == expected)
    }

    /// Adyen publishes no file of them: these are from its pages on the report and on Sales day
    /// payout.
    @Test("every journal type is booked, or is a break")
    func journalTypes() async throws {
        let types: [BookLine.Kind: [String]] = [
            .capture: ["Settled"], .captureReturned: ["SettledReversed", "CaptureFailed"],
            .refund: ["Refunded"], .refundReturned: ["RefundedReversed", "RefundFailed"],
            .chargeback: ["Chargeback"], .chargebackReversed: ["ChargebackReversed"],
            .secondChargeback: ["SecondChargeback"], .payout: ["MerchantPayout"],
            .reserve: ["DepositCorrection", "ReserveAdjustment"], .carried: ["Balancetransfer"],
            .fee: [
                "Fee", "MiscCosts", "PaymentCost", "SettleCost", "InvoiceDeduction",
                "AuthorisationSchemeFee",
            ],
            .other: [
                "RefundNotCleared", "BankInstructionReturned", "MatchedStatement", "MerchantPayin",
                "ManualCorrected", "InternalCompanyPayout", "EpaPaid", "PaidOut", "PaidOutReversed",
            ],
        ]
        for (kind, names) in types {
            for name in names {
                let batch = try await read(Self.report.replacing("Settled", with: name)).get()
                #expect(batch?.lines[0].kind == kind, "\(name)")
            }
        }
    }

    @Test("a report with other columns, of another batch or cut off is refused by its cause")
    func badReports() async {
        let amount = "expected an amount with up to 2 decimal places, and no other sign"
        let changes = [
            ("Net Credit (NC)", "Credit", "lacks the columns Net Credit (NC)"),
            (",7,<auto>", ",8,<auto>", "line 2, Batch Number: expected 7"),
            ("Shop,P1", "Other,P1", "line 3, Merchant Account: expected one account"),
            ("31.15", "31.155", "line 2, Net Credit (NC): " + amount),
            ("31.15", "\"3,100\"", amount), ("31.15", "3e1", amount),
            ("31.4", "99999999999999999999", amount),
            ("31.4", "\"3,1.4\"", amount), ("31.4", "3.1.4", amount),
            ("31.4", "", "line 2, Gross Credit (GC): expected an amount here or in"),
            ("EUR,,31.4", "XYZ,,31.4", "Gross Currency: expected a currency"),
            ("2026-03-01", "01/03/2026", "line 2, Creation Date: expected a time such as"),
            (Self.rows[3], "", "do not add up"),
            (Self.report, "<html>Sign in</html>", "lacks the columns"),
        ]
        for (old, new, cause) in changes {
            let result = await read(Self.report.replacing(old, with: new))
            guard case .failure(let fault) = result, fault.description.contains(cause) else {
                Issue.record("\(new): \(result)")
                continue
            }
        }
        await #expect(throws: BooksFault.gap("7")) {
            try await connector.batch(after: "6", since: since) {
                WebAnswer(to: $0.name, status: $0.target.hasSuffix("_7.csv") ? 404 : 200, body: [])
            }
        }
    }
}

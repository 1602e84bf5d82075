import AdyenConnector
import Connectors
import Foundation
import Payments
import Primitives
import Testing
import Vault
import WebWire

private let outside = ProcessInfo.processInfo.environment["SUNNY_OUTSIDE_DATA"]

/// Messages that Adyen has written.
@Suite(.enabled(if: outside != nil, "SUNNY_OUTSIDE_DATA is not set"))
struct SpecificationTests {
    private func file(_ name: String) throws -> JSONValue {
        let url = URL(filePath: try #require(outside)).appending(path: name)
        return try #require(JSONValue(parsing: Array(try Data(contentsOf: url))))
    }

    private func body(_ item: JSONValue) -> [UInt8] {
        (["live": "false", "notificationItems": [["NotificationRequestItem": item]]] as JSONValue)
            .bytes
    }

    private func read(_ body: JSONValue, of call: String, to operation: LinkOperation) -> Reading {
        let status = Int(body["status"].integer ?? 200)
        return AdyenConnector().read(
            WebAnswer(to: call, status: status, body: body.bytes).message, to: operation)
    }

    @Test(
        "the signed webhooks of its SDK verify",
        arguments: ["backslash", "colon", "forwardslash", "mixed"])
    func signatures(name: String) throws {
        let key = "74F490DD33F7327BAECC88B2947C011FC02D014A473AAA33A8EC93E4DC069174"
        let credential = LinkCredential(
            apiKey: Secret("AQE1"), noticeSecrets: [Secret(key)], account: "Shop")
        let item = try file("adyen/signed-webhooks/\(name).json")
        #expect(try Sandbox.notices(in: body(item), credential) == [])
        #expect(throws: NoticeFault.forged) { try Sandbox.notices(in: body(item)) }
        #expect(throws: NoticeFault.forged) {
            try Sandbox.notices(in: body(item.with(["amount", "value"], 1001)), credential)
        }
    }

    @Test("answers about other payments approve nothing, and with our facts have their meaning")
    func answers() throws {
        let recorded = try file("recorded-answers/adyen-classic.json")
        let examples = try file("adyen/CheckoutService-v72.json")["components"]["examples"]
        let answers = recorded.members.map(\.value) + examples.members.map { $0.value["value"] }
        #expect(answers.count > 100)
        let purchase = try Purchase(amount: 1000)
        let (hold, resume) = (purchase.request, try purchase.question(.resume(result: "")))
        try purchase.hold()
        try purchase.run(.capture(amount: nil))
        let closed = try Purchase()
        try closed.giveUp()
        let page = try Purchase(nil).request
        let asked = [
            ("payments", hold), ("details", resume), ("captures", try purchase.nextEffect),
            ("technical_cancel", try closed.nextEffect), ("create_link", page),
        ]
        for answer in answers {
            for (call, operation) in asked {
                switch read(answer, of: call, to: operation) {
                case .approved, .received, .prepared, .deferred: Issue.record("approved: \(answer)")
                case .accepted: #expect(call == "payments")
                case .declined, .unknown, .rejected, .notFound, .follow, .keyUsed: break
                }
            }
        }

        func own(_ answer: JSONValue, _ field: String, _ operation: LinkOperation) -> JSONValue {
            answer.with([field], "\(operation.reference)")
                .with(["amount"], ["currency": "EUR", "value": JSONValue(operation.amount)])
        }
        func payment(_ answer: JSONValue) -> Reading {
            read(own(answer, "merchantReference", hold), of: "payments", to: hold)
        }
        func example(_ name: String) -> JSONValue { examples["post-" + name]["value"] }
        #expect(
            payment(example("payments-card-direct-200"))
                == .approved(code: "044925", check: .pass, ProcessorFacts(id: "993617895204576J")))
        #expect(
            payment(example("payments-card-3d-secure-redirect-200")).action?.url.hasPrefix(
                "https://") == true)
        #expect(
            payment(recorded["successful_authorize_response_with_network_tx_ref"]).facts?
                .networkTransactionID
                == "858435661128555")
        #expect(payment(recorded["failed_authorize_response"]) == .declined(.expiredCard, "54"))
        #expect(payment(recorded["failed_authorize_visa_response"]) == .declined(.doNotHonor, "01"))
        #expect(payment(recorded["failed_purchase_response"]) == .declined(.incorrectNumber, "14"))
        #expect(payment(recorded["failed_unknown_response"]) == .unknown)
        for status in [400, 401, 403, 422, 500] {
            #expect(payment(examples["generic-\(status)"]["value"]) == .rejected)
        }
        let link = own(example("paymentLinks-basic-201"), "reference", page)
        #expect(read(link, of: "create_link", to: page).action != nil)
        let cancel = own(example("cancels-cancel-with-own-reference-201"), "reference", asked[3].1)
        #expect(read(cancel, of: "technical_cancel", to: asked[3].1) == .accepted())
        #expect(read(recorded["failed_void_response"], of: "cancels", to: asked[3].1) == .notFound)
    }

    @Test("the example of a list has a stored card, and only for its shopper")
    func storedCards() throws {
        let examples = try file("adyen/CheckoutService-v72.json")["components"]["examples"]
        let body = examples["get-storedPaymentMethods-success-200"]["value"].bytes
        func find(_ shopper: String) -> StoredCardReading? {
            AdyenConnector().storedCards?.read(
                WebAnswer(to: "list_tokens", status: 200, body: body),
                to: StoredCardOrder(.find(customer: shopper), account: nil))
        }
        let card = ProcessorCard(
            brand: .visa, lastFour: "1111", expiry: try #require(CardExpiry(month: 10, year: 2030)),
            stored: StoredCardName(customer: "YOUR_SHOPPER_REFERENCE", method: "7219687191761347"))
        #expect(find("YOUR_SHOPPER_REFERENCE") == .found(try #require(card)))
        #expect(find("another") == .unknown)
    }

    @Test("the connector lists exactly the event codes of Adyen's file")
    func eventCodes() throws {
        let webhooks = try file("adyen/Webhooks-v1.json")
        var codes = Set(webhooks["webhooks"].members.map { String($0.name.dropFirst()) })
        for schema in webhooks["components"]["schemas"].members {
            let listed = schema.value["properties"]["eventCode"]["enum"]
            codes.formUnion(listed.elements.compactMap(\.text))
        }
        #expect(codes.symmetricDifference(AdyenConnector.eventCodes) == [])
    }

    @Test("the example of every webhook is read, once it has our reference and signature")
    func webhooks() throws {
        let purchase = try Purchase()
        let attempt = purchase.request.reference
        try purchase.giveUp()
        let later = try purchase.nextEffect.reference
        var facts: [String: ProcessorNotice.Fact] = [:]
        for example in try file("adyen/Webhooks-v1.json")["components"]["examples"].members {
            let value = example.value["value"]
            #expect(throws: NoticeFault.self) { try Sandbox.notices(in: value.bytes) }
            guard let item = value["notificationItems"].elements.first?["NotificationRequestItem"],
                let code = item["eventCode"].text, let amount = item["amount"]["value"].integer
            else { continue }
            let reference = code.hasPrefix("CAPTURE") || code.hasPrefix("REFUND") ? later : attempt
            let fields: [JSONValue] = [
                item["pspReference"], item["originalReference"], "Shop", "\(reference)",
                "\(amount)",
                item["amount"]["currency"], item["eventCode"], item["success"],
            ]
            let signature = authenticationCode(
                of: Array(fields.map { $0.text ?? "" }.joined(separator: ":").utf8),
                key: Array(repeating: 0x5A, count: 32))
            let own = item.with(["merchantAccountCode"], "Shop").with(
                ["merchantReference"], "\(reference)"
            )
            .with(["additionalData", "hmacSignature"], .string(Base64.encoded(signature)))
            facts[code] = try Sandbox.notices(in: body(own)).last?.fact
        }
        let id = try #require(ProcessorFacts(id: "QFQTPCQ8HXSKGK82"))
        #expect(facts["AUTHORISATION"] == .approved(id, amount: 1000, currency: "EUR", .init()))
        let dispute = ProcessorDispute(
            id: id.id, stage: .open, amount: BookAmount(1000, "eur"),
            evidenceDue: Timestamp(milliseconds: 1_627_693_387_000))
        #expect(facts["CAPTURE"] == .done)
        for code in ["CANCELLATION", "CANCEL_OR_REFUND"] {
            #expect(facts[code] == .ended(attemptID: "9913140798220028", isExpiry: false))
        }
        #expect(facts["EXPIRE"] == .ended(attemptID: id.id, isExpiry: true))
        for code in ["SECOND_CHARGEBACK", "PREARBITRATION_LOST", "PREARBITRATION_WON"] {
            let stage: ProcessorDispute.Stage = code.hasSuffix("WON") ? .won : .lost
            let step = ProcessorDispute(
                id: id.id, stage: stage, amount: dispute.amount, namesCase: false)
            #expect(facts[code] == .disputed(step))
        }
        #expect(facts["REFUND"] == .refused(code: "05"))
        for code in ["CAPTURE_FAILED", "REFUND_FAILED", "REFUNDED_REVERSED"] {
            #expect(facts[code] == .returned(code: "05"))
        }
        #expect(facts["CHARGEBACK"] == .disputed(dispute))
        #expect(facts["CHARGEBACK_REVERSED"] == nil && facts["REPORT_AVAILABLE"] == nil)
        // Eleven events of payments, the eight of disputes that have an example, and six breaks.
        #expect(facts.count == 25)
        #expect(facts["OFFER_CLOSED"] == .declined(Decline(reason: .attemptExpired)))
    }
}

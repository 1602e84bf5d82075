import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import Vault
import WebWire

@Suite struct BadInputTests {
    private let connector = AdyenConnector()
    private let operation: LinkOperation
    private let approval: JSONValue

    init() throws {
        let purchase = try Purchase()
        operation = purchase.request
        approval = try #require(JSONValue(parsing: purchase.answer(to: operation).body))
    }

    private func read(_ body: [UInt8], _ status: Int = 200, of call: String = "payments") -> Reading
    {
        connector.read(WebAnswer(to: call, status: status, body: body).message, to: operation)
    }

    @Test("an approval of anything else is unknown, and one that names too little waits")
    func mismatches() {
        #expect(read(approval.bytes).facts != nil)
        let changes: [(ArraySlice<String>, JSONValue)] = [
            (["amount", "value"], 2001), (["amount", "value"], "2000"),
            (["amount", "currency"], "USD"),
            (["amount", "value"], .number("2e3")), (["merchantReference"], "other"),
            (["pspReference"], "../refunds"), (["pspReference"], .null), (["resultCode"], .null),
            (["resultCode"], "PartiallyAuthorised"), (["resultCode"], "Success"),
            (["resultCode"], "ChallengeShopper"), (["resultCode"], "RedirectShopper"),
        ]
        for (path, value) in changes {
            #expect(read(approval.with(path, value).bytes) == .unknown, "\(path) \(value)")
        }
        for field in ["amount", "merchantReference"] {
            #expect(
                read(approval.with([field], .null).bytes) == .accepted(read(approval.bytes).facts))
        }
        let script: JSONValue = [
            "resultCode": "RedirectShopper",
            "action": ["type": "redirect", "url": "javascript:alert(1)"],
        ]
        #expect(read(script.bytes) == .unknown)
        #expect(read(approval.bytes, of: "captures") == .unknown)
    }

    @Test("a page of HTML, a cut answer and an approval with an error's status are unknown")
    func unreadable() {
        let bytes = approval.bytes
        for count in stride(from: 0, to: bytes.count, by: 7) {
            #expect(read(Array(bytes.prefix(count))) == .unknown)
        }
        for status in [200, 302, 400, 401, 403, 404, 422, 429, 500, 502] {
            #expect(read(Array("<html>Bad Gateway</html>".utf8), status) == .unknown)
            #expect(status == 200 || read(bytes, status) == .unknown)
        }
        #expect(connector.read(LinkMessage([1, 2, 3]), to: operation) == .unknown)
    }

    @Test("only errors in the request itself are rejections")
    func errors() {
        func reading(_ status: Int, _ type: JSONValue, _ code: JSONValue) -> Reading {
            read((["errorType": type, "errorCode": code] as JSONValue).bytes, status)
        }
        #expect(reading(422, "validation", "14_030") == .rejected)
        #expect(reading(500, "configuration", "905") == .rejected)
        #expect(reading(500, "configuration", "905_1") == .rejected)
        #expect(reading(422, "validation", "101") == .declined(.incorrectNumber, "14"))
        #expect(reading(422, "validation", "704") == .unknown)
        #expect(reading(409, "validation", "704") == .unknown)
        #expect(reading(422, "validation", "999") == .rejected)
        #expect(reading(422, "validation", "000") == .unknown)
        #expect(reading(500, "validation", "999") == .unknown)
        #expect(reading(500, "internal", "702") == .unknown)
    }

    @Test("a refusal has its code and field, and no other text of its message")
    func refusals() {
        func refusal(
            _ status: Int, _ code: JSONValue, _ message: JSONValue = .null,
            of call: String = "payments"
        ) -> ProcessorRefusal? {
            let body: JSONValue = [
                "errorType": "validation", "errorCode": code, "message": message,
            ]
            return connector.refusal(
                in: WebAnswer(to: call, status: status, body: body.bytes).message)
        }
        #expect(refusal(422, "130", "Required field 'origin' is missing")?.text == "130 (origin)")
        #expect(refusal(422, "14_030", "Invalid value 'ada'")?.text == "14_030")
        #expect(refusal(422, "4242424242424242", "Field '4242424242424242'")?.text == "http_422")
        #expect(refusal(422, "138")?.cause == .currencyNotSupported)
        #expect(refusal(429, "705")?.isTemporary == true)
        #expect(refusal(422, "000")?.isTemporary == true)
        #expect(refusal(500, "905_1")?.cause == .account)
        #expect(refusal(401, .null, of: "report")?.code == "http_401")
        let usual = [
            refusal(422, "101"), refusal(409, "704"), refusal(500, "903"),
            refusal(404, "000", of: "report"), refusal(422, "167", of: "cancels"),
        ]
        #expect(usual.allSatisfy { $0 == nil })
    }

    @Test("no text of a body reaches a decline, an approval or a summary")
    func texts() {
        let text: JSONValue = "<b>4242424242424242: x"
        func refusal(_ number: JSONValue, raw: JSONValue, advice: JSONValue = .null) -> [UInt8] {
            let body: JSONValue = [
                "resultCode": "Refused", "refusalReasonCode": number, "refusalReason": text,
                "additionalData": ["refusalReasonRaw": raw, "merchantAdviceCode": advice],
            ]
            return body.bytes
        }
        #expect(read(refusal(text, raw: text)) == .declined(.generic, "05"))
        let answer = WebAnswer(to: "payments", status: 200, body: refusal(text, raw: text))
        #expect(
            connector.summary(of: answer.message) == .init(isApproval: false, responseCode: "05"))
        let stop = Decline(reason: .generic, responseCode: "05", advice: .stop)
        #expect(read(refusal("2", raw: .null, advice: "03 : Do not try again")) == .declined(stop))
        #expect(read(refusal("2", raw: .null, advice: "031")) == .declined(.generic, "05"))
        #expect(read(refusal("10", raw: .null)) == .declined(.transactionNotAllowed, "62"))
        #expect(read(refusal("46", raw: .null)) == .declined(.velocityExceeded, "61"))
        #expect(read(refusal("12", raw: .null)) == .declined(.insufficientFunds, "51"))
        #expect(read(refusal("27", raw: "46 : Closed account")) == .declined(.generic, "46"))
        #expect(read(refusal("2", raw: "4: Pick up")) == .declined(.doNotHonor, "04"))
        #expect(read(refusal("6", raw: "101 : Expired")) == .declined(.expiredCard, "54"))
        #expect(read(refusal("22", raw: "00 : Approved")) == .declined(.fraudulent, "59"))
        let data: JSONValue = ["authCode": text, "cvcResult": text, "networkTxReference": text]
        let id = ProcessorFacts(id: approval["pspReference"].text ?? "")
        #expect(read(approval.with(["additionalData"], data).bytes) == .approved(id))
    }

    @Test("a credential needs an API key, a merchant account and a hexadecimal HMAC key")
    func credentials() {
        func fits(
            _ key: String = "AQE1", _ secrets: [String] = [Sandbox.secret],
            account: String? = "Shop"
        ) -> Bool {
            let credential = LinkCredential(
                apiKey: Secret(key), noticeSecrets: secrets.map(Secret.init), account: account)
            return connector.objection(to: credential, isLive: false) == nil
        }
        #expect(fits())
        #expect(!fits("test_CLIENTKEY") && !fits("AQE1\r\nHost: other") && !fits(account: nil))
        #expect(!fits("AQE1", []) && !fits("AQE1", ["whsec_1"]) && !fits("AQE1", ["5A"]))
    }

    // MARK: Notifications

    private var item: JSONValue {
        [
            "pspReference": "PSP1", "merchantAccountCode": "Shop", "eventCode": "AUTHORISATION",
            "merchantReference": "\(operation.reference)", "success": "true",
            "amount": ["currency": "EUR", "value": 2000],
        ]
    }

    private func signed(_ item: JSONValue) -> JSONValue {
        let fields = [
            item["pspReference"], item["originalReference"], item["merchantAccountCode"],
            item["merchantReference"], "2000", item["amount"]["currency"], item["eventCode"],
            item["success"],
        ]
        let text = fields.map { $0.text ?? "" }.joined(separator: ":")
        let code = authenticationCode(of: Array(text.utf8), key: Array(repeating: 0x5A, count: 32))
        return item.with(["additionalData", "hmacSignature"], .string(Base64.encoded(code)))
    }

    private func facts(
        _ items: JSONValue..., live: JSONValue = "false",
        _ credential: LinkCredential = Sandbox.credential
    ) -> Result<[ProcessorNotice.Fact], NoticeFault> {
        let body: JSONValue = [
            "live": live,
            "notificationItems": .array(items.map { ["NotificationRequestItem": $0] }),
        ]
        do { return .success(try Sandbox.notices(in: body.bytes, credential).map(\.fact)) } catch {
            return .failure(error)
        }
    }

    @Test(
        "a failure that Adyen retries itself is not passed on",
        arguments: ["CAPTURE_FAILED", "REFUND_FAILED"])
    func retriedFailures(code: String) {
        let later = "\(operation.reference.attempt)00000ZZZZabcde"
        let failure = signed(
            item.with(["eventCode"], .string(code)).with(["merchantReference"], .string(later)))
        let retried: JSONValue = "Capture rejected by card scheme because of a technical issue."
        #expect(facts(failure.with(["reason"], retried)) == .success([]))
        #expect(facts(failure.with(["reason"], "Expired")) == .success([.returned(code: "05")]))
    }

    @Test("a notification that is forged, or of another account or mode, is refused as a whole")
    func forgeries() throws {
        let genuine = signed(item)
        #expect(try facts(genuine, genuine).get().count == 2)
        let changes: [(ArraySlice<String>, JSONValue)] = [
            (["pspReference"], "PSP2"), (["originalReference"], "PSP2"), (["success"], "false"),
            (["merchantAccountCode"], "Other"), (["merchantReference"], "other"),
            (["amount", "value"], 1), (["amount", "currency"], "USD"),
            (["eventCode"], "CANCELLATION"),
            (["additionalData"], .null), (["additionalData", "hmacSignature"], ""),
        ]
        for (path, value) in changes {
            #expect(facts(genuine, genuine.with(path, value)) == .failure(.forged), "\(path)")
        }
        let other = item.with(["merchantAccountCode"], "Other")
        #expect(facts(signed(other)) == .failure(.foreign))
        #expect(facts(signed(other.with(["merchantReference"], "order-7"))) == .success([]))
        #expect(facts(genuine, live: "true") == .failure(.foreign))
        #expect(facts() == .failure(.unreadable))
        #expect(throws: NoticeFault.unreadable) { try Sandbox.notices(in: Array("<html>".utf8)) }

        func credential(_ secrets: String...) -> LinkCredential {
            LinkCredential(
                apiKey: Secret("AQE1"), noticeSecrets: secrets.map(Secret.init), account: "Shop")
        }
        let next = String(repeating: "77", count: 32)
        #expect(facts(genuine, live: "false", credential(next)) == .failure(.forged))
        #expect(facts(genuine, live: "false", credential(next, Sandbox.secret)) == facts(genuine))
    }

    @Test("the signature of a reference with colons does not stand for another event")
    func shiftedFields() {
        let cancel = item.with(["eventCode"], "CANCELLATION")
        let theirs = signed(cancel.with(["merchantReference"], "x:Shop:\(operation.reference)"))
        let shifted = cancel.with(["originalReference"], ":Shop:x")
        #expect(signed(shifted)["additionalData"] == theirs["additionalData"])
        #expect(facts(theirs) == .success([]))
        #expect(facts(signed(shifted)) == .failure(.forged))
    }

    @Test("an unsigned reason cannot cause a fallback")
    func weakEvents() {
        let refusal = signed(item.with(["success"], "false")).with(["reason"], "Issuer Unavailable")
        #expect(
            facts(refusal)
                == .success([.declined(Decline(reason: .issuerNotAvailable, responseCode: "05"))]))
        let blocked = Decline(reason: .doNotHonor, responseCode: "04")
        #expect(facts(refusal.with(["reason"], "Blocked Card")) == .success([.declined(blocked)]))
        #expect(facts(signed(item.with(["success"], "pending"))) == .success([]))
    }

    @Test("an event that the gateway has not ordered counts only if it has succeeded")
    func unorderedEvents() throws {
        let amount = BookAmount(2000, "eur")
        let made = try #require(ProcessorMovement(id: "PSP1", amount: amount))
        let events: [(String, ProcessorNotice.Fact)] = [
            ("CAPTURE", .captured(made)), ("REFUND", .refunded(made)),
            ("CANCEL_OR_REFUND", .ended(attemptID: nil, isExpiry: false)),
            ("EXPIRE", .ended(attemptID: "PSP1", isExpiry: true)),
            ("A_NEW_EVENT", .unknown(type: "A_NEW_EVENT", amount)),
            ("<b>", .unknown(type: "unreadable", amount)),
        ]
        for (code, fact) in events {
            let event = item.with(["eventCode"], .string(code))
            #expect(facts(signed(event)) == .success([fact]))
            #expect(facts(signed(event.with(["success"], "false"))) == .success([]))
        }
        let reversal = signed(item.with(["eventCode"], "CANCEL_OR_REFUND"))
            .with(["additionalData", "modification.action"], "refund")
        #expect(facts(reversal) == .success([.refunded(made)]))
    }
}

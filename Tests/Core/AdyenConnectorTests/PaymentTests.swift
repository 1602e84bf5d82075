import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

@Suite struct PaymentTests {
    private let challenged = "4000000000003220"

    /// The notice of a cancel by our reference has the payment's.
    private func canceled(at sandbox: Sandbox) -> ProcessorNotice.Fact {
        .ended(attemptID: sandbox.lines.last?.payment, isExpiry: false)
    }

    @Test("a replayed approval approves nothing, and a close leaves the first hold alone")
    func usedKey() throws {
        let first = try Purchase(keyTurn: 0)
        #expect(try first.hold().facts != nil)
        let retry = try Purchase(at: first.sandbox, keyTurn: 0)
        #expect(try retry.hold() == .keyUsed)
        #expect(retry.payment.awaitsFirstUse && retry.attempt.processor == nil)
        try retry.giveUp()
        try retry.effect()
        #expect(first.sandbox.story.filter { $0 == .hold } == [.hold])
        #expect(!first.sandbox.story.contains(.cancel))

        // Seven days later Adyen may have forgotten the key.
        first.sandbox.pass(seconds: 7 * 86_400)
        #expect(try Purchase(at: first.sandbox, keyTurn: 0).hold().facts != nil)
    }

    @Test("a replayed decline names the first use of its key, and a running call does not")
    func firstUse() throws {
        let purchase = try Purchase(keyTurn: 0)
        func named(_ status: Int, _ body: JSONValue) -> FirstUse? {
            let answer = WebAnswer(to: "payments", status: status, body: body.bytes)
            return purchase.connector.firstUse(in: answer.message, to: purchase.request)
        }
        let own = purchase.request.attemptReference
        let decline: JSONValue = ["resultCode": "Refused", "merchantReference": .string("\(own)")]
        #expect(named(200, decline) == .reference(own))
        #expect(named(409, ["errorCode": "704"]) == .running)
    }

    @Test("under a derived key, an approval that names no reference gives no PSP reference")
    func unnamedApproval() throws {
        let purchase = try Purchase(keyTurn: 0)
        func read(_ status: Int, _ body: JSONValue) -> Reading {
            let answer = WebAnswer(to: "payments", status: status, body: body.bytes)
            return purchase.connector.read(answer.message, to: purchase.request)
        }
        #expect(read(200, ["resultCode": "Authorised", "pspReference": "FIRST"]) == .accepted())
        #expect(read(409, ["errorCode": "704", "errorType": "validation"]) == .keyUsed)
    }

    @Test("a capture and a refund are only accepted, until their notices come")
    func sale() throws {
        let purchase = try Purchase()
        #expect(try purchase.hold().facts?.networkTransactionID?.count == 15)
        #expect(purchase.sandbox.story == [.hold])
        let body = purchase.sandbox.bodies[0]
        #expect(body["paymentMethod"]["holderName"] == #"Ada","number":"1"#)
        #expect(body["shopperStatement"] == "SHOP* ABC")
        try purchase.run(.capture(amount: 1500))
        #expect(try purchase.effect() == .accepted())
        #expect(purchase.payment.nextEffect != nil)
        #expect(try purchase.hear().last == .done)
        #expect(purchase.payment.nextEffect == nil)
        try purchase.refund(400)
        #expect(try purchase.effect().isAccepted)
        #expect(purchase.payment.refunds[0].state == .pending(at: purchase.sandbox.now))
        try purchase.hear()
        #expect(purchase.payment.refunds[0].state == .succeeded(at: purchase.sandbox.now))
        #expect(purchase.sandbox.lines.map(\.amount) == [2000, 1500, 400])
    }

    @Test(
        "amounts are in Adyen's units",
        arguments: [
            ("isk", 50_000, 50_000), ("clp", 5000, 500_000), ("idr", 900_000, 9000),
            ("jpy", 700, 700),
            ("kwd", 1230, 1230), ("ugx", 500_000, 5000),
        ] as [(String, Int64, Int64)])
    func units(currency: String, ours: Int64, theirs: Int64) throws {
        let purchase = try Purchase(amount: ours, currency: currency)
        try purchase.charge()
        #expect(purchase.sandbox.lines.map(\.amount) == [theirs, theirs])
    }

    @Test(
        "the test cards do the same with their numbers and with Adyen's", arguments: [true, false])
    func declines(takesCardNumbers: Bool) throws {
        let cards: [(String, Reading?)] = [
            ("4000000000000002", .declined(.generic, "05")),
            ("4000000000009995", .declined(.insufficientFunds, "51")),
            ("4000000000009987", .declined(.lostCard, "41")),
            ("4000000000009979", .declined(.stolenCard, "43")),
            ("4000000000000069", .declined(.expiredCard, "54")),
            ("4000000000000127", .declined(.incorrectCVC, "N7")),
            ("4000000000000119", .declined(.processingError, "96")),
            ("4000000000006975", .declined(.velocityExceeded, "65")),
            ("4000000000000341", .declined(.generic, "05")),
            // A Dutch card, with the last digits of one that is declined.
            ("4000005280000002", nil), ("5555555555554444", nil),
        ]
        let sandbox = Sandbox()
        sandbox.account.takesCardNumbers = takesCardNumbers
        for (number, decline) in cards {
            let reading = try Purchase(number, at: sandbox).hold()
            #expect(decline.map { reading == $0 } ?? (reading.facts != nil), "\(number)")
        }
        #expect(try Purchase(challenged, at: sandbox).hold().action != nil)
        #expect(
            sandbox.bodies.allSatisfy {
                ($0["paymentMethod"]["number"] != .null) == takesCardNumbers
            })
    }

    @Test("a refusal before processing is a rejection, and any other fault unknown")
    func faults() throws {
        for fault in [CallFault.rateLimited, .keyRevoked] {
            let purchase = try Purchase()
            #expect(try purchase.hold(fault) == .rejected && purchase.sandbox.story == [])
        }
        let uncleared = try Purchase()
        let operation = uncleared.request
        uncleared.sandbox.account.takesCardNumbers = false
        #expect(try uncleared.send(operation) == .rejected)
        #expect(try Purchase().hold(.decline("91")) == .declined(.issuerNotAvailable, "91"))
        for fault in [CallFault.storedError, .unknownStatus, .otherAmount] {
            let purchase = try Purchase()
            #expect(try purchase.hold(fault) == .unknown)
            purchase.sandbox.mail = []
            #expect(try purchase.effect() == .accepted())
            #expect(try purchase.hear() == [canceled(at: purchase.sandbox)])
            #expect(
                purchase.payment.effects.map(\.state) == [.acknowledged(at: purchase.sandbox.now)])
            #expect(purchase.sandbox.story == [.hold, .cancel])
        }
    }

    @Test("a close that comes before its hold proves nothing, and the late hold is closed again")
    func closeFirst() throws {
        let purchase = try Purchase()
        let delayed = purchase.request
        try purchase.giveUp()
        try purchase.effect()
        try purchase.hear()
        #expect(
            purchase.payment.effects[0].state
                == .refused(responseCode: Reading.unproven, at: purchase.sandbox.now))
        _ = try purchase.send(delayed)
        try purchase.hear()
        try purchase.effect()
        #expect(try purchase.hear() == [.done])
        #expect(purchase.sandbox.story == [.hold, .cancel])
    }

    @Test("a repeated effect has the same bytes and acts once; without its key it is not sent")
    func repetitions() throws {
        let purchase = try Purchase()
        try purchase.charge()
        try purchase.refund(300)
        var refund = try purchase.nextEffect
        let effect = try #require(purchase.payment.nextEffect)
        let first = try #require(LinkOperation(effect, of: purchase.payment, isRepeat: false))
        #expect(purchase.connector.message(for: first) == purchase.connector.message(for: refund))
        #expect(try purchase.send(first, .storedError) == .unknown)
        purchase.sandbox.pass(
            seconds: try #require(purchase.connector.abilities.keyLifetime).components.seconds)
        #expect(try purchase.send(refund) == .unknown)
        #expect(purchase.sandbox.story.count { $0 == .refund } == 1)
        purchase.sandbox.pass(seconds: 2 * 86_400)
        #expect(try purchase.send(refund).isAccepted)
        #expect(purchase.sandbox.story.count { $0 == .refund } == 2, "the reason for the rule")
        refund.isKeyExpired = true
        #expect(purchase.connector.message(for: refund) == nil)
    }

    @Test("a refund that the credential may not make is rejected, and has its reason")
    func refusedRefund() throws {
        let purchase = try Purchase()
        try purchase.charge()
        try purchase.refund(300)
        let body: JSONValue = ["errorType": "security", "errorCode": "010"]
        let answer = WebAnswer(to: "refunds", status: 403, body: body.bytes).message
        #expect(purchase.connector.read(answer, to: try purchase.nextEffect) == .rejected)
        #expect(purchase.connector.refusal(in: answer)?.code == "010")
    }

    @Test("captures and refunds fail by notices, also after their success")
    func failures() throws {
        let refused = try Purchase()
        try refused.hold()
        try refused.run(.capture(amount: nil))
        #expect(try refused.effect(.refuse) == .accepted())
        #expect(try refused.hear().last == .refused(code: "05"))

        let late = try Purchase()
        try late.charge()
        #expect(late.sandbox.order(.failCaptures(count: 1)) == 1)
        #expect(try late.hear() == [.returned(code: "05")])

        let returned = try Purchase("4000000000005126")
        try returned.charge()
        try returned.refund(2000)
        try returned.effect()
        returned.sandbox.pass(seconds: 2)
        #expect(try returned.hear() == [.done, .returned(code: "05")])
        #expect(returned.sandbox.story == [.hold, .capture, .refund, .refundFailed])
    }

    /// The query with which the browser comes back.
    private func result(of purchase: Purchase, _ choice: String) throws -> String {
        let action = try #require(try purchase.hold().action)
        let form = [action.form, "result=\(choice)"].compactMap { $0 }.joined(separator: "&")
        let back = try #require(purchase.sandbox.post(action.url, form)).split(separator: "?")
        #expect(String(back[0]) == purchase.request.returnURL)
        return String(back[1])
    }

    @Test("a challenge is decided by the browser's result, or by the notice")
    func challenge() throws {
        let passed = try Purchase(challenged)
        let query = try result(of: passed, "pass")
        #expect(try passed.send(passed.question(.resume(result: "amount=1&" + query))).facts != nil)
        #expect(passed.sandbox.bodies.last?["details"].members.map(\.name) == ["redirectResult"])
        #expect(try passed.send(passed.question(.resume(result: "redirectResult=x"))) == .unknown)
        #expect(passed.connector.message(for: try passed.question(.resume(result: "a=b"))) == nil)
        #expect(passed.connector.message(for: try passed.question(.lookUp)) == nil)
        try passed.hear()
        #expect(passed.payment.status == .requiresCapture(attempt: 0))

        let failed = try Purchase("5555555555554444", at: passed.sandbox, challenges: true)
        let own = try result(of: failed, "fail")
        #expect(failed.payment.accepted?.acceptance.action?.form?.hasPrefix("MD=") == true)
        #expect(try failed.send(failed.question(.resume(result: query))) == .unknown, "another's")
        #expect(
            try failed.send(failed.question(.resume(result: own)))
                == .declined(.authenticationRequired, "1A"))
    }

    @Test("without a browser there is no challenge, and none is skipped in silence")
    func noBrowser() throws {
        let absent = ConfirmationContext(isOffSession: true)
        #expect(
            try Purchase(challenged, presence: absent).hold()
                == .declined(.authenticationRequired, "1A"))
        let far = Redirect(origin: "http://" + String(repeating: "a", count: 1024), returnURL: nil)
        let asked = try Purchase(presence: ConfirmationContext(redirect: far), challenges: true)
        #expect(asked.connector.message(for: asked.request) == nil)
    }

    @Test("a verified card pays later with the scheme's id, and a proof needs no challenge")
    func storedCards() throws {
        let number = "4000002500003155"
        let purchase = try Purchase(number)
        let proof = CardholderAuthentication(
            indicator: 5, verificationValue: String(repeating: "A", count: 27) + "=",
            transactionID: "c4e59ceb-a382-4d6a-bc87-385d591fa09d",
            imported: .init(version: "2.1.0", status: "C"))
        let verification = Verification(
            number: 0,
            trace: AcquirerTrace(
                link: "adyen", shard: 3, sequence: 900, transmittedAt: purchase.sandbox.now),
            method: try Purchase.method(number),
            presence: ConfirmationContext(authentication: proof),
            at: purchase.sandbox.now)
        let verified = try purchase.send(
            LinkOperation(verification, of: Purchase.merchant, isLive: false))
        let result = purchase.sandbox.bodies[0]["mpiData"]
        #expect(
            ["eci", "threeDSVersion", "directoryResponse", "authenticationResponse"].map {
                result[$0]
            } == ["05", "2.1.0", "C", "Y"])
        #expect(try purchase.sandbox.notices() == [])
        let id = try #require(verified.facts?.networkTransactionID)
        for first in [id, nil] {
            let stored = StoredCredential(initiator: .merchant, networkTransactionID: first)
            let presence = ConfirmationContext(isOffSession: true, credential: stored)
            let reading = try Purchase(number, at: purchase.sandbox, presence: presence).hold()
            #expect((reading.facts != nil) == (first != nil))
        }
        #expect(purchase.sandbox.story == [.verification, .hold, .decline])
    }

    @Test("on Adyen's page a declined card leaves the attempt open for another")
    func page() throws {
        let purchase = try Purchase(nil)
        let url = try #require(try purchase.hold().action?.url)
        #expect(purchase.sandbox.post(url, "result=pay&number=4000000000000002") == nil)
        try purchase.hear()
        #expect(try purchase.send(purchase.question(.lookUp)) == .accepted())
        #expect(purchase.payment.accepted != nil)
        #expect(
            purchase.sandbox.post(url, "result=pay&number=4242424242424242")
                == purchase.request.returnURL)
        try purchase.hear()
        try purchase.run(.capture(amount: nil))
        try purchase.effect()
        #expect(purchase.sandbox.story == [.decline, .hold, .capture])
    }

    @Test("a close expires the page, and cancels what was paid on it", arguments: [false, true])
    func closedPage(isPaid: Bool) throws {
        let purchase = try Purchase(nil)
        let url = try #require(try purchase.hold().action?.url)
        let lookUp = try purchase.question(.lookUp)
        if isPaid { purchase.sandbox.post(url, "result=pay&number=4242424242424242") }
        purchase.sandbox.mail = []
        try purchase.giveUp()
        #expect(try purchase.effect() == .accepted())
        let refused = ProcessorNotice.Fact.refused(code: "05")
        #expect(try purchase.hear() == [isPaid ? canceled(at: purchase.sandbox) : refused])
        #expect(purchase.sandbox.post(url, "result=pay&number=4242424242424242") == nil)
        #expect(purchase.sandbox.story == (isPaid ? [.hold, .cancel] : []))
        #expect(try purchase.send(lookUp) == (isPaid ? .accepted() : .declined(.generic, "17")))
    }
}

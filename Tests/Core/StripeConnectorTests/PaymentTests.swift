import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing

/// The connector against the simulated Stripe.
@Suite struct PaymentTests {
    @Test("a confirmation under a used key holds nothing, until Stripe has forgotten the key")
    func usedKey() throws {
        let sandbox = try Purchase(keyTurn: 0).charge().sandbox
        let (story, retry) = (sandbox.story, try Purchase(at: sandbox, keyTurn: 0))
        #expect(try retry.hold() == .keyUsed)
        #expect(retry.payment.awaitsFirstUse && retry.payment.fallbackCause == nil)
        #expect(sandbox.story.filter { $0 == .hold } == story.filter { $0 == .hold })
        sandbox.pass(days: 1)
        #expect(try Purchase(at: sandbox, keyTurn: 0).hold().isApproval)
    }

    @Test("a hold is captured in part, and refunded", arguments: [true, false])
    func journey(takesCardNumbers: Bool) throws {
        let sandbox = Sandbox()
        sandbox.account.takesCardNumbers = takesCardNumbers
        let purchase = try Purchase(at: sandbox)
        guard case .approved(let code, .pass, let facts?) = try purchase.hold() else {
            Issue.record("no approval")
            return
        }
        #expect(code.count == 6 && facts.networkTransactionID?.count == 15)
        #expect(sandbox.calls[0].form["statement_descriptor_suffix"] == "SHOP A&B=C")
        #expect(sandbox.calls[1].body.contains(.cardNumber) == takesCardNumbers)
        try purchase.run(.capture(amount: 1500))
        #expect(try purchase.effect() == .approved())
        try purchase.refund(400)
        #expect(try purchase.effect().isApproval)
        #expect(sandbox.story == [.hold, .capture, .refund])
        #expect(sandbox.lines.map(\.amount) == [2000, 1500, 400])
        #expect(sandbox.calls.map(\.isUrgent) == [false, false, true, true])
    }

    @Test(
        "declines have our reasons and the schemes' codes",
        arguments: [
            ("4000000000000002", Reading.declined(.generic, "05")),
            ("4000000000009995", .declined(.insufficientFunds, "51")),
            ("4000000000009987", .declined(.lostCard, "41")),
            ("4000000000009979", .declined(.stolenCard, "43")),
            ("4000000000000069", .declined(.expiredCard, "54")),
            ("4000000000000127", .declined(.incorrectCVC, "N7")),
            ("4000000000000119", .declined(.processingError, "96")),
        ], [true, false])
    func declines(card: (number: String, reading: Reading), takesCardNumbers: Bool) throws {
        let sandbox = Sandbox()
        sandbox.account.takesCardNumbers = takesCardNumbers
        #expect(try Purchase(card.number, at: sandbox).hold() == card.reading)
    }

    @Test("a token stands for the whole number, and not for its last digits")
    func tokens() throws {
        func token(_ number: String) throws -> String {
            TestCards.token(of: try CardNumber(number.utf8))
        }
        #expect(try token("4000000760000002") == "pm_card_br")
        #expect(try token("4000000000000002") == "pm_card_visa_chargeDeclined")
        #expect(try token("2223003122003222") == "pm_card_mastercard")
    }

    @Test("amounts are in Stripe's units", arguments: ["jpy", "isk", "ugx", "mga", "kwd", "huf"])
    func units(currency: String) throws {
        let purchase = try Purchase(amount: 50_000, currency: currency).charge()
        #expect(purchase.sandbox.lines.map(\.amount) == [50_000, 50_000])
    }

    @Test("a refusal before processing is a rejection")
    func rejections() throws {
        #expect(try Purchase().hold(.keyRevoked) == .rejected)
        #expect(try Purchase().hold(.rateLimited) == .rejected)
        let purchase = try Purchase()
        try purchase.step()
        let withNumber = purchase.nextRequest
        purchase.sandbox.account.takesCardNumbers = false
        #expect(try purchase.send(withNumber) == .rejected)
        #expect(purchase.sandbox.story == [])
    }

    @Test(
        "an unknown hold is canceled, and its repeated close is proven too",
        arguments: [CallFault.storedError, .unknownStatus, .otherAmount])
    func unknownHold(fault: CallFault) throws {
        let purchase = try Purchase()
        #expect(try purchase.hold(fault) == .unknown)
        let close = try purchase.nextEffect
        #expect(try purchase.effect(.refuse) == .unknown)
        #expect(try purchase.effect(.storedError) == .approved())
        #expect(try purchase.send(close) == .approved())
        #expect(purchase.sandbox.story == [.hold, .cancel])
    }

    @Test("a confirmation that arrives after its close holds nothing")
    func lateConfirmation() throws {
        let purchase = try Purchase()
        try purchase.step()
        let late = purchase.nextRequest
        try purchase.run(.unanswered(.authorization(attempt: 0), .timedOut))
        #expect(try purchase.effect() == .approved())
        #expect(try purchase.send(late) == .unknown)
        #expect(purchase.sandbox.story == [])
    }

    @Test("the close of an intent that other software has captured is not proven")
    func capturedElsewhere() throws {
        let purchase = try Purchase()
        try purchase.hold(.storedError)
        let intent = try #require(purchase.payment.attempts[0].processor?.id)
        _ = purchase.sandbox.send(WebCall("other", "POST", "/payment_intents/\(intent)/capture"))
        #expect(try purchase.effect() == .notFound)
    }

    @Test(
        "captures and refunds act once, whatever their answer",
        arguments: [CallFault.storedError, .unknownStatus, .otherAmount, nil])
    func effectsActOnce(fault: CallFault?) throws {
        let purchase = try Purchase()
        try purchase.hold()
        for command in [
            PaymentCommand.capture(amount: nil), .refund(amount: 300, reason: nil, metadata: []),
        ] {
            try purchase.run(command)
            var operation = try purchase.nextEffect
            let first = purchase.connector.message(for: operation)
            #expect(try purchase.effect(.rateLimited) == .rejected)
            #expect(purchase.connector.message(for: try purchase.nextEffect) == first)
            let approval = try purchase.effect(fault)
            #expect(approval.isApproval)
            #expect(try purchase.send(operation) == approval)
            purchase.sandbox.order(.expireKeys)
            operation.isKeyExpired = true
            #expect(try purchase.send(operation) == approval)
        }
        #expect(purchase.sandbox.story == [.hold, .capture, .refund])
    }

    @Test("an effect that Stripe never saw is made after the life of its key")
    func effectsAfterKeyExpiry() throws {
        let purchase = try Purchase()
        try purchase.hold()
        try purchase.run(.capture(amount: nil))
        #expect(try purchase.effect(isKeyExpired: true) == .approved())
        try purchase.refund(300)
        #expect(try purchase.effect(isKeyExpired: true).isApproval)
        #expect(purchase.sandbox.story == [.hold, .capture, .refund])
    }

    @Test("a refund is found behind a hundred newer ones of other software")
    func pagedRefunds() throws {
        let purchase = try Purchase().charge()
        try purchase.refund(300)
        _ = try purchase.send(try purchase.nextEffect)
        let intent = try #require(purchase.payment.attempts[0].processor?.id)
        for _ in 0..<100 {
            _ = purchase.sandbox.send(
                WebCall("other", "POST", "/refunds?amount=1&payment_intent=\(intent)"))
        }
        purchase.sandbox.order(.expireKeys)
        #expect(try purchase.effect(isKeyExpired: true).isApproval)
        #expect(purchase.sandbox.lines.count { $0.kind == .refund } == 101)
    }

    @Test("effects that cannot be done are refused")
    func refusedEffects() throws {
        let expired = try Purchase()
        try expired.hold()
        try expired.run(.capture(amount: nil))
        expired.sandbox.pass(days: 8)
        #expect(try expired.effect() == .declined(.transactionNotAllowed, "12"))
        let disputed = try Purchase("4000000000000259").charge()
        try disputed.refund(300)
        #expect(try disputed.effect() == .declined(.transactionNotAllowed, "12"))
    }

    @Test(
        "a challenge is passed on, and its result looked up", arguments: [true, false],
        [true, false])
    func challenge(passes: Bool, isAsked: Bool) throws {
        let purchase = try Purchase(
            isAsked ? "4242424242424242" : "4000000000003220", challenges: isAsked)
        let url = try #require(try purchase.hold().url)
        #expect(try purchase.lookUp().url == url)
        let back = purchase.sandbox.post(url, passes ? "result=pass" : "result=fail")
        #expect(back?.hasPrefix("http://sunny.test/processor_return/") == true)
        let reading = try purchase.lookUp()
        #expect(passes ? reading.isApproval : reading == .declined(.authenticationRequired, "1A"))
    }

    @Test("without a cardholder, the issuer takes a proof or the card's first payment")
    func withoutChallenge() throws {
        func hold(_ presence: ConfirmationContext) throws -> Reading {
            try Purchase("4000002500003155", presence: presence).hold()
        }
        let refusal = Reading.declined(.authenticationRequired, "1A")
        #expect(try hold(ConfirmationContext(declinesOnAction: true)) == refusal)
        let absent = ConfirmationContext(isOffSession: true)
        #expect(try hold(absent) == refusal)
        let first = StoredCredential(initiator: .merchant, networkTransactionID: "N123")
        #expect(try hold(absent.with(first)).isApproval)
        let proof = CardholderAuthentication(
            indicator: 5, verificationValue: "AAAB+/kkQQAAAABgJSRBEEFgdI8=", transactionID: "t")
        #expect(try hold(ConfirmationContext(authentication: proof)).isApproval)
    }

    @Test("the page stays open after a decline, and is approved under the id of its intent")
    func page() throws {
        let purchase = try Purchase(usesPage: true)
        let url = try #require(try purchase.step().url)
        purchase.sandbox.post(url, "number=4000000000000002&exp_month=1&exp_year=40")
        #expect(try purchase.lookUp() == .accepted())
        purchase.sandbox.post(url, "number=4242424242424242&exp_month=1&exp_year=40")
        guard case .approved(_, _, let facts?) = try purchase.lookUp() else {
            Issue.record("no approval")
            return
        }
        #expect(facts.id.hasPrefix("pi_"))
    }

    @Test("a page is closed whether it was paid or not", arguments: [true, false])
    func closedPage(isPaid: Bool) throws {
        let purchase = try Purchase(usesPage: true)
        let url = try #require(try purchase.step().url)
        let card = "number=4242424242424242&exp_month=1&exp_year=40"
        if isPaid { purchase.sandbox.post(url, card) }
        try purchase.run(.cancel(reason: nil))
        let close = try purchase.nextEffect
        #expect(try purchase.send(close) == .approved())
        #expect(try purchase.send(close) == .approved())
        purchase.sandbox.post(url, card)
        #expect(purchase.sandbox.story == (isPaid ? [.hold, .cancel] : []))
    }

    @Test("a verification is a setup intent")
    func verification() throws {
        func verify(_ number: String) throws -> Reading {
            let purchase = try Purchase(number)
            let verification = Verification(
                number: 0, trace: purchase.payment.attempts[0].trace,
                method: try Purchase.method(number), presence: Purchase.present,
                at: purchase.sandbox.now)
            return try purchase.send(
                LinkOperation(verification, of: Purchase.merchant, isLive: false))
        }
        #expect(try verify("4000000000000341").isApproval)
        #expect(try verify("4000000000009987") == .declined(.lostCard, "41"))
        #expect(try verify("4000000000003220") == .declined(.authenticationRequired, "1A"))
    }
}

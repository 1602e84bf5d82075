import Payments
import Primitives
import Records
import Testing

/// 3-D Secure in live mode, at processors, and from other providers.
struct CardholderAuthenticationTests {
    private static let request = AcquirerRequest.authorization(attempt: 0)
    private static let present = ConfirmationContext(
        redirect: Redirect(origin: "https://a", returnURL: nil))
    static let proof = CardholderAuthentication(
        indicator: 5, verificationValue: "secret", transactionID: "t",
        imported: .init(version: "2.1.0", status: "Y", exemption: "none", challengeIndicator: "04"))

    private func live() -> Walk {
        var walk = Walk()
        walk.payment = Payment(
            PaymentCreated(
                id: Fixture.payment, merchant: Fixture.merchant, isLive: true, at: walk.now,
                terms: walk.payment.terms, clientSecret: "secret", method: Fixture.visa))
        return walk
    }

    private func atProcessor(_ walk: inout Walk, _ command: PaymentCommand) throws {
        var context = walk.context
        (context.arrangement, context.linkChallenges) = (Arrangement(), true)
        for event in try walk.payment.decide(command, in: context, traces: &walk.traces).get() {
            walk.payment.mustEvolve(event)
        }
    }

    private func roundTrip<Value: BinaryCodable & Equatable>(_ value: Value) throws -> [UInt8] {
        var writer = ByteWriter()
        value.encode(to: &writer)
        var reader = ByteReader(writer.bytes)
        #expect(try Value(from: &reader) == value)
        return writer.bytes
    }

    @Test("the gateway's own challenge never meets a live payment") func ownChallenge() {
        var walk = live()
        #expect(
            walk.run(.confirm(method: nil, Self.present, authenticates: true))
                == .failure(.noLinkAvailable))
        walk = walk.after(
            .confirm(method: nil, Self.present, authenticates: false),
            .answered(Self.request, .declined(Decline(reason: .authenticationRequired))))
        #expect(walk.payment.status == .requiresPaymentMethod(lastFailure: .attempt(0)))
        #expect(walk.payment.attempts[0].isCharge)
    }

    @Test("a processor's page is never started at an ISO 8583 host") func page() {
        var walk = Walk()
        let method = PaymentMethodSnapshot(
            id: Fixture.visa.id, instrument: .processorPage, billing: BillingDetails())
        #expect(walk.run(.confirm(method: method)) == .failure(.noLinkAvailable))
    }

    @Test("a customer gives up a step at a processor, but never passes it here") func givingUp()
        throws
    {
        var walk = live()
        try atProcessor(&walk, .confirm(method: nil, Self.present, authenticates: true))
        let action = CustomerAction(url: "https://bank.example")
        try atProcessor(&walk, .processor(.accepted(attempt: 0, action, seconds: 60)))
        #expect(CheckoutProgress(walk.payment) == .atProcessor(attempt: 0, clientSecret: "secret"))
        #expect(
            walk.run(.authenticated(challenge: 0, Fixture.authentication))
                == .failure(.noSuchChallenge))
        #expect(walk.run(.authenticated(challenge: 1, nil)) == .failure(.noSuchChallenge))
        try atProcessor(&walk, .authenticated(challenge: 0, nil))
        #expect(walk.attemptStates == [.reversing(.abandoned)])
        #expect(walk.effectKinds == [.reversal(Self.request)])
    }

    @Test("an imported cryptogram is never committed, and its request needs it") func cryptogram() {
        let given = ConfirmationContext(authentication: Self.proof)
        let walk = Walk().after(.confirm(method: nil, given, authenticates: false))
        let stored = walk.payment.attempts[0].presence
        #expect(stored.authentication?.verificationValue == "")
        #expect(stored.authentication?.imported == Self.proof.imported)
        #expect(stored.restoring(Self.proof) == given)
        #expect(stored.restoring(nil) == nil && stored.restoring(Fixture.authentication) == nil)
    }

    @Test("the forms of version 9 keep their bytes") func bytes() throws {
        let texts = "\u{6}secret\u{1}t\u{5}2.1.0\u{1}\u{1}Y\u{1}\u{4}none\u{1}\u{2}04"
        #expect(try roundTrip(Self.proof) == [0x85] + Array(texts.utf8))
        var presence = ConfirmationContext()
        presence.challengeRequest = .challenge
        #expect(try roundTrip(presence) == [8, 0, 0, 0, 1])
        var details = TermsDetails()
        (details.challengeRequest, details.confirmsManually) = (.any, true)
        #expect(try roundTrip(details) == [12, 0, 8, 0, 0])
        #expect(try roundTrip(ObjectRefusal.unserved(.noLinkWithPage)) == [51, 1])
    }
}

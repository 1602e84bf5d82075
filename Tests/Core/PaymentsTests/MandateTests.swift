import Payments
import Primitives
import Testing

struct MandateTests {
    private let accepted = Mandate(
        reference: "ABCDEFGH12345678", accepted: Fixture.start, ipAddress: "192.0.2.1",
        userAgent: "Lynx")

    private func account(isKept: Bool? = nil, hasEnded: Bool = false) throws -> PaymentMethod {
        let facts = try IBAN("NL91ABNA0417164300".utf8).facts(fingerprint: "print")
        var method = PaymentMethod(
            id: PaymentMethodID(stem: Fixture.stem), merchant: Fixture.merchant, isLive: false,
            created: Fixture.start, instrument: .regional(.sepaDebit(facts)), sealedCard: [1],
            billing: BillingDetails(), metadata: [])
        if let isKept {
            let mandate = try method.mandate(accepting: accepted, nil, isKept: isKept)
            method.mandate = MandateState(mandate, hasEnded: hasEnded)
        }
        return method
    }

    @Test("only an active mandate for multiple use serves another debit") func reuse() throws {
        #expect(try account(isKept: true).mandate(accepting: nil, nil, isKept: false).isMultiUse)
        #expect(throws: MethodRefusal(.sepaDebit, .mandateMissing)) {
            try account().mandate(accepting: nil, nil, isKept: true)
        }
        let kept = try account(isKept: true)
        let ended = try account(isKept: true, hasEnded: true)
        for method in [try account(isKept: false), ended, kept.owned(by: .detached), kept.erased] {
            #expect(throws: MethodRefusal(.sepaDebit, .mandateInactive)) {
                try method.mandate(accepting: accepted, nil, isKept: true)
            }
        }
    }

    @Test("a version that was decided earlier neither drops nor revives a mandate") func race()
        throws
    {
        let (active, ended) = (try account(isKept: true), try account(isKept: true, hasEnded: true))
        #expect(try account().replacing(active).hasActiveMandate)
        #expect(!active.replacing(ended).hasActiveMandate)
        #expect(!ended.replacing(active).hasActiveMandate)
    }

    @Test("a mandate names its former creditor until a debit has succeeded") func amendment() throws
    {
        var method = try account()
        method.mandate = MandateState(
            Mandate(reference: "M", accepted: Fixture.start, isMultiUse: true, formerCreditor: "C"))
        var (walk, presence) = (PayerWalk(PayerWalk.debit), ConfirmationContext())
        presence.regional = RegionalConfirmation(mandate: method.mandate?.mandate)
        walk.run(.confirm(method: walk.method, presence, authenticates: false))
        walk.accept()
        #expect(method.following(walk.payment).mandate?.mandate.formerCreditor == "C")
        let credit = PayerCredit(id: "E", amount: PayerWalk.amount, currency: "eur")
        walk.run(.payer(.received(attempt: 0, [credit])))
        let amended = method.following(walk.payment)
        #expect(amended.hasActiveMandate && amended.mandate?.mandate.formerCreditor == nil)
    }

    @Test("a method is stored with its mandate, and erased with it") func stored() throws {
        for method in [try account(isKept: false), try account(isKept: true).owned(by: .detached)] {
            #expect(try PaymentMethod(encoded: method.encoded) == method)
            for word in ["192.0.2.1", "Lynx", "print", "ABNA"] {
                #expect(method.encoded.contains(word.utf8))
                #expect(!method.erased.encoded.contains(word.utf8))
            }
        }
    }

    @Test("the bytes of instruments never change") func instruments() throws {
        let phone = try #require(PhoneNumber("0712345678".utf8))
        let wallet = phone.facts(provider: .airtel, fingerprint: "f")
        let bank = try IBAN("NL91ABNA0417164300".utf8).facts(fingerprint: "f")
        let cases: [(RegionalInstrument, head: [UInt8], tail: String)] = [
            (.pix(nil), [129, 0], ""), (.pix(.cnpj), [129, 1, 1], ""),
            (.sepaDebit(bank), [130] + bank.country.encoded, "\u{4}ABNA\u{4}4300\u{1}f"),
            (.ideal(bank: "ing"), [131, 1, 3], "ing"), (.alipay, [132], ""),
            (.wechatPay, [133], ""), (.upi, [134], ""),
            (.mobileMoney(wallet), [135, 1] + wallet.country.encoded, "\u{4}5678\u{1}f"),
        ]
        for (regional, head, tail) in cases {
            #expect(Instrument.regional(regional).encoded == head + tail.utf8)
            #expect(try Instrument(encoded: head + tail.utf8) == .regional(regional))
        }
    }

    @Test("the methods of a setup intent travel and are stored") func setup() throws {
        var options = MethodTerms.Options()
        (options.mandatePrefix, options.allowed) = ("SHOP-", [.pix])
        var update = SetupUpdate()
        update.methods = MethodTerms(kinds: [.sepaDebit], options: options)
        #expect(try SetupUpdate(encoded: update.encoded) == update)
        let created = SetupCreated(
            id: SetupIntentID(stem: Fixture.stem), merchant: Fixture.merchant, isLive: false,
            at: Fixture.start, isForOffSession: true, description: nil, metadata: [],
            clientSecret: "secret", method: nil)
        let intent = try SetupIntent(created).updating(update, method: nil).get()
        #expect(try SetupIntent(encoded: intent.encoded).facts.methods == update.methods)
    }
}

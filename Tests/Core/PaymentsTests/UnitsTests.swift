import Payments
import Primitives
import Testing

@Suite("Units of amounts")
struct UnitsTests {
    private static func currency(_ code: String) -> Currency { Currency(code: code)! }

    /// A payment whose cardholder is charged by an acquirer that counts as `currencies` has it.
    private func walk(
        _ amount: Int64, _ code: String, _ currencies: AcquirerCurrencies = .standard
    ) -> Walk {
        var walk = Walk()
        walk.payment = Payment(
            PaymentCreated(
                id: Fixture.payment, merchant: Fixture.merchant, isLive: false, at: Fixture.start,
                terms: PaymentTerms(
                    amount: Money(minorUnits: amount, currency: Self.currency(code)),
                    capture: .manual, description: nil, receiptEmail: nil,
                    statementDescriptor: nil, statementDescriptorSuffix: nil, metadata: []),
                clientSecret: "secret", method: Fixture.visa))
        walk.currencies = currencies
        return walk
    }

    @Test(
        "of the API are those of ISO 4217 but for three currencies",
        arguments: [
            ("usd", 1099, 1099), ("jpy", 500, 500), ("kwd", 5120, 5120), ("isk", 200_000, 2000),
            ("ugx", 380_000, 3800), ("mga", 5000, 500_000),
        ] as [(String, Int64, Int64)])
    func standard(_ code: String, _ amount: Int64, _ units: Int64) throws {
        let scale = AcquirerCurrencies.standard.scale(of: Self.currency(code))
        #expect(try scale.units(of: amount) == units)
        #expect(scale.amount(ofUnits: units) == amount)
    }

    @Test("of an acquirer may be others, and are said exactly or not at all")
    func configured() throws {
        let isk = Self.currency("isk")
        let huf = Self.currency("huf")
        let acquirer = try #require(AcquirerCurrencies(exponents: [isk: 2, huf: 0]))
        #expect(acquirer.scale(of: isk) == .same)
        #expect(try acquirer.scale(of: huf).units(of: 500) == 5)
        #expect(throws: AcquirerScale.Fault.inexact) {
            try acquirer.scale(of: huf).units(of: 501)
        }
        #expect(throws: AcquirerScale.Fault.tooLarge) {
            try AcquirerCurrencies.standard.scale(of: Self.currency("mga"))
                .units(of: 10_000_000_000)
        }
        #expect(AcquirerCurrencies(exponents: [isk: 5]) == nil)
    }

    @Test("stay with an attempt, for all that follows it")
    func recorded() throws {
        let walk = walk(100_000, "isk").after(
            .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval))
        let scale = walk.payment.attempts[0].scale
        #expect(try scale.units(of: 100_000) == 1000)
        #expect(try Payment(encoded: walk.payment.encoded) == walk.payment)
        var capture = walk
        #expect(
            capture.run(.capture(amount: 9950))
                == .failure(.amountInexact(requested: 9950, step: 100)))
        var refund = walk.after(.capture(amount: nil), .effectAcknowledged(number: 0))
        #expect(
            refund.run(.refund(amount: 50, reason: nil, metadata: []))
                == .failure(.amountInexact(requested: 50, step: 100)))
    }

    @Test("of an attempt from before they were recorded are the ones it was sent in")
    func firstRelease() throws {
        // 500 krónur, which release 65bbff1 sent to an issuer as 500.
        var walk = walk(
            500, "isk", try #require(AcquirerCurrencies(exponents: [Self.currency("isk"): 2])))
        walk = walk.after(
            .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval))
        walk.currencies = .standard
        walk = walk.after(.capture(amount: 300), .effectAcknowledged(number: 0))
        #expect(try walk.payment.attempts[0].scale.units(of: 300) == 300)
    }

    @Test(
        "of fees are whole krónur and shillings, and tens of fils",
        arguments: [
            ("isk", 109_900, 3200, 1500), ("ugx", 180_000, 5200, 1500), ("isk", 100, 0, 1500),
            ("kwd", 10_990, 350, 1530), ("usd", 1099, 62, 1526), ("jpy", 1099, 62, 1526),
        ] as [(String, Int64, Int64, Int64)])
    func fees(_ code: String, _ amount: Int64, _ fee: Int64, _ disputeFee: Int64) {
        let fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30, disputeMinorUnits: 1526)
        #expect(fees.fee(for: Money(minorUnits: amount, currency: Self.currency(code))) == fee)
        #expect(fees.disputeFee(in: Self.currency(code)) == disputeFee)
    }

    @Test("of captures and refunds are tens of fils, but for a rest that has a fraction")
    func steps() {
        let inexact = Result<[PaymentEvent], Refusal>.failure(
            .amountInexact(requested: 101, step: 10))
        for amount in [10_990, 10_995] as [Int64] {
            var walk = walk(amount, "kwd").after(
                .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval))
            #expect(walk.run(.capture(amount: 101)) == inexact)
            walk = walk.after(.capture(amount: nil), .effectAcknowledged(number: 0))
            #expect(walk.run(.refund(amount: 101, reason: nil, metadata: [])) == inexact)
            walk = walk.after(
                .refund(amount: 100, reason: nil, metadata: []),
                .refund(amount: nil, reason: nil, metadata: []))
            #expect(walk.payment.amountRefunded == amount)
        }
    }

    @Test("that no replica of an older node could read are not used")
    func olderCluster() {
        var walk = walk(100_000, "isk")
        walk.clusterVersion = .first
        #expect(walk.run(.confirm(method: nil)) == .failure(.noLinkAvailable))
    }
}

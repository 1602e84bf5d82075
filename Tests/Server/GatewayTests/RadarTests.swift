import Gateway
import Payments
import Primitives
import Risk
import Rules
import Testing

/// The leader's screening, and the rows in which its profiles survive it.
@Suite struct RadarTests {
    private var radar = Radar()
    /// The replicas' rows by id.
    private var stored: [String: OpaqueRow] = [:]

    private func card(_ number: Int) -> PaymentMethodSnapshot {
        let facts = CardFacts(
            brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 12, year: 2034)!,
            funding: .credit, fingerprint: "card \(number)", hasVerificationCode: true)
        return PaymentMethodSnapshot(
            id: Samples.method.id, instrument: .card(facts), billing: BillingDetails())
    }

    private func rules(_ rules: (StoredRule.Action, String)...) -> RuleSet {
        let id = RuleID(stem: Samples.merchant.stem)
        return RuleSet(rules.map { StoredRule(id: id, action: $0, predicate: $1) })
    }

    /// Decides and counts a confirmation; returns the decision and the rows of its entry.
    @discardableResult
    private mutating func pay(
        _ number: Int, amount: Int64 = 1000, from address: String? = nil,
        _ rules: RuleSet = RuleSet([])
    ) -> (decision: RiskDecision, rows: [OpaqueRow]) {
        let payment = Payment(Samples.creation(Samples.payment(1), amount: amount))
        let payer = Payer(address: address)
        let decision = radar.decide(
            payment, card(number), ConfirmationContext(screening: Screening(payer)),
            authenticates: false,
            rules, at: Samples.now)
        radar.count(
            payment, card(number).instrument, Screening(payer, decision: decision), at: Samples.now)
        let rows = radar.takeRows()
        for row in rows { stored[row.id] = row }
        return (decision, rows)
    }

    private mutating func changeLeader(countMax: Int = ProfileTable.usualCountMax) throws {
        radar = Radar()
        var table = ProfileTable(countMax: countMax)
        for (_, row) in stored.sorted(by: { $0.key < $1.key }) {
            if case .profile(let read)? = StoredSlot(try OpaqueRow(encoded: row.encoded)) {
                table.admit(read)
            }
        }
        radar.profiles = table
    }

    @Test("a payment with a card alone writes one row, and a decision of less than 80 bytes")
    mutating func cost() throws {
        try changeLeader()
        #expect(pay(0).rows.count == 2)
        for number in 1..<100 {
            let (decision, rows) = pay(number)
            #expect(rows.count == 1 && rows[0].encoded.count < 100)
            #expect(decision.action == .allow && decision.encoded.count < 80)
        }
    }

    @Test("a run is found at its twentieth card although the leader and the address change")
    mutating func testing() throws {
        for number in 1...19 {
            try changeLeader()
            #expect(pay(number, amount: 100, from: "2001:db8::\(number)").decision.action == .allow)
        }
        let decision = pay(20, amount: 100, from: "2001:db8::ff").decision
        #expect(decision.causesChallenge && decision.run?.cardCount == 19)
        #expect(pay(21, amount: 100, from: "2001:db8:0:1::1").decision.run == nil)
    }

    @Test("a flood of cards adds no rows beyond the bound, and does not evict its own address")
    mutating func bound() throws {
        try changeLeader(countMax: 32)
        for number in 1...1000 {
            let decision = pay(number, amount: 100, from: "192.0.2.1").decision
            #expect((decision.action == .block) == (number >= 20))
        }
        #expect(stored.count == 32 && radar.profiles?.count == 32)
    }

    @Test("a tester cannot outrun the issuers' answers")
    mutating func burst() throws {
        try changeLeader()
        for number in 1...19 { pay(number, amount: 100, from: "192.0.2.1") }
        #expect(pay(20, amount: 100, from: "192.0.2.1").decision.action == .block)
        #expect(pay(21, amount: 1250, from: "192.0.2.1").decision.action == .allow)
    }

    @Test("without features a payment goes by rules, and says so")
    mutating func missingFeatures() {
        let rules = rules((.block, ":amount_in_usd: > 50"), (.block, ":card_payments_day: >= 0"))
        let (small, large) = (pay(1, rules).decision, pay(1, amount: 5001, rules).decision)
        #expect(small.action == .allow && small.level == .unknown && small.score == nil)
        #expect(small.explanation.contains { $0.hasPrefix("features missing") })
        #expect(large.action == .block)
    }

    @Test("an aged report admits a card only with a model's normal score and 3-D Secure")
    func agedReport() {
        func decide(_ score: Int?, isOffSession: Bool = false) -> RiskDecision {
            var decision = RiskDecision()
            decision.findings = [.reportedHere, .agedReport]
            let terms = Samples.creation(Samples.payment(1)).terms
            let facts = ScreenedPayment(
                terms: terms, amount: terms.amount, method: card(1),
                presence: ConfirmationContext(isOffSession: isOffSession),
                features: FeatureVector(), decision: decision, customerEmail: nil, check: nil)
            return RuleSet([]).decide(
                facts, modelScore: score, authenticates: false, takesReported: true)
        }
        #expect(decide(64).action == .allow && decide(64).findings.contains(.challenged))
        for other in [decide(nil), decide(65), decide(0, isOffSession: true)] {
            #expect(other.action == .block && other.score == 90)
        }
    }

    @Test("a rule with an attribute of a newer release is left out")
    mutating func unknownAttribute() {
        let rules = rules((.block, ":of_tomorrow: > 1"), (.review, ":has_cvc:"))
        #expect(pay(1, rules).decision.action == .review)
    }

    /// The decision about a live payment of 10 dollars.
    private mutating func decide(
        _ rules: RuleSet, funding: CardFunding = .unknown, hasCode: Bool = true,
        emails: [String?] = [nil, nil, nil]
    ) -> RiskDecision {
        let terms = PaymentTerms(
            amount: Money(minorUnits: 1000, currency: Samples.usd), capture: .automatic,
            description: nil, receiptEmail: emails[0], statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [])
        var billing = BillingDetails()
        billing.email = emails[1]
        let facts = CardFacts(
            brand: .visa, lastFour: "1111", expiry: CardExpiry(month: 12, year: 2034)!,
            funding: funding, fingerprint: "live", hasVerificationCode: hasCode)
        let method = PaymentMethodSnapshot(
            id: Samples.method.id, instrument: .card(facts), billing: billing)
        let created = PaymentCreated(
            id: Samples.payment(1), merchant: Samples.merchant, isLive: true, at: Samples.now,
            terms: terms, clientSecret: "secret", method: method)
        return radar.decide(
            Payment(created), method, ConfirmationContext(), authenticates: false, rules,
            customerEmail: emails[2], at: Samples.now)
    }

    @Test("the e-mail address is the first of the charge, the card and the customer")
    mutating func email() {
        let rules = rules((.block, ":email_domain: = 'bad.example'"))
        let (bad, good) = ("a@bad.example", "a@good.example")
        let cases: [([String?], RiskDecision.Action)] = [
            ([bad, good, good], .block), ([good, bad, bad], .allow), ([nil, bad, good], .block),
            ([nil, good, bad], .allow), ([nil, nil, bad], .block), (["", "", bad], .block),
        ]
        for (emails, action) in cases { #expect(decide(rules, emails: emails).action == action) }
    }

    @Test("what the cluster does not know matches only its own word, and the author is told")
    mutating func unknownValues() throws {
        try changeLeader()
        for (text, action) in [
            (":card_funding: != 'credit'", RiskDecision.Action.allow),
            (":card_funding: = 'unknown'", .block), (":risk_level: != 'normal'", .allow),
            (":risk_level: = 'not_assessed'", .block), ("not :risk_score: < 20", .allow),
        ] {
            #expect(decide(rules((.block, text))).action == action, "\(text)")
            let condition = try Condition(text, RuleAttributes())
            func warnings(hasModel: Bool) -> [String] {
                RuleWarnings(hasModel: hasModel).about(condition, requestsChallenge: false)
            }
            #expect(warnings(hasModel: false).count == 1)
            #expect(warnings(hasModel: true).isEmpty == text.contains(":risk_"))
        }
        let prepaid = decide(rules((.block, ":card_funding: != 'credit'")), funding: .prepaid)
        #expect(prepaid.action == .block)
    }

    @Test("a payment is sent unless every result of the issuer's check would block it")
    mutating func checks() throws {
        func actions(_ decision: RiskDecision) -> [RiskDecision.Action] {
            let checks: [VerificationCodeCheck] = [.pass, .fail, .unchecked]
            return [decision.action] + checks.map { decision.after($0).action }
        }
        let strict = rules((.block, ":cvc_check: = 'fail'"), (.review, ":cvc_check: != 'pass'"))
        let decision = decide(strict)
        #expect(actions(decision) == [.allow, .allow, .block, .review])
        #expect(try RiskDecision(encoded: decision.encoded) == decision)
        let withoutCode = decide(strict, hasCode: false)
        #expect(withoutCode.action == .review && withoutCode.afterCheck.isEmpty)

        let lenient = rules((.allow, ":cvc_check: = 'pass'"), (.block, ":amount_in_usd: > 5"))
        #expect(actions(decide(lenient)) == [.allow, .allow, .block, .block])
        let always = decide(rules((.block, ":cvc_check: != 'not_provided'")))
        #expect(always.action == .block && always.rule != nil && always.afterCheck.isEmpty)

        try changeLeader()
        for number in 1...19 { pay(number, amount: 100, from: "192.0.2.1") }
        #expect(pay(20, amount: 100, from: "192.0.2.1", lenient).decision.action == .block)
    }

    @Test(
        "a blocked approval is reversed and gets no fallback",
        arguments: VerificationCodeCheck.allCases.filter { $0 != .absent })
    mutating func blockedApproval(check: VerificationCodeCheck) throws {
        let decision = decide(rules((.block, ":cvc_check: != 'pass'")))
        var payment = Payment(Samples.creation(Samples.payment(1)))
        var traces = TraceAllocator(shard: 0, next: 0)
        let context = DecisionContext(
            now: Samples.now, link: "a", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        func run(_ command: PaymentCommand) throws {
            let events = payment.decide(payment.screened(command), in: context, traces: &traces)
            for event in try events.get() {
                try payment.evolve(try PaymentEvent(encoded: event.encoded))
            }
        }
        let presence = ConfirmationContext(screening: Screening(Payer(), decision: decision))
        try run(.confirm(method: nil, presence, authenticates: false))
        // The answer comes twice.
        for _ in 0..<2 {
            try run(.answered(.authorization(attempt: 0), .approved(code: "1", check)))
        }
        guard check != .pass else { return #expect(payment.status == .succeeded(attempt: 0)) }
        #expect(payment.effects.map(\.kind) == [.reversal(.authorization(attempt: 0))])
        try run(.effectAcknowledged(number: 0))
        let attempt = try Attempt(encoded: payment.attempts[0].encoded)
        #expect(attempt.blockedCheck == check && attempt.risk?.action == .block)
        #expect(attempt.failure?.reason == (check == .fail ? .incorrectCVC : .fraudulent))
        #expect(payment.ledger.isEmpty && payment.fallbackCause == nil)
        #expect(payment.erased.attempts[0].risk?.rule?.predicate == "")
    }

    @Test("version 7 has no word that its nodes would leave out")
    func olderVocabulary() throws {
        #expect(RuleAttributes(version: .thirteenth).attribute(named: "ip_country") == nil)
        #expect(RuleAttributes().attribute(named: "ip_country") != nil)
        let (old, new) = (RuleAttributes(version: .seventh), RuleAttributes(version: .eighth))
        #expect(throws: RuleError.self) { try Condition(":cvc_check: = 'fail'", old) }
        #expect(try Condition(":cvc_check: = 'fail'", new).readsRisk == false)
        #expect(try Condition(":card_brand: in ('mc', 'cup') or :risk_score: > 1", old).readsRisk)
    }

    @Test(
        "addresses are read in all their forms",
        arguments: [
            ("192.0.2.1", "::ffff:192.0.2.1", true), ("10.0.0.1", "::FFFF:a00:1", false),
            ("2001:db8::1", "2001:DB8:0:0:0:0:0:1", true), ("::1", "0::0.0.0.1", false),
            ("fd00::", "fd00:0::0", false),
        ])
    func addresses(text: String, same: String, isPublic: Bool) throws {
        let address = try #require(PayerAddress(text))
        #expect(address == PayerAddress(same) && address.isPublic == isPublic)
    }

    @Test(
        "other texts are no addresses",
        arguments: [
            "", "1.2.3", "1.2.3.256", "01.2.3.4", "+1.2.3.4", ":::", "1::2::3", "12345::", "::+1",
            "1:2:3:4:5:6:7", "1:2:3:4::5:6:7:8", "1.2.3.4::", "shop.example",
        ])
    func noAddresses(text: String) { #expect(PayerAddress(text) == nil) }
}

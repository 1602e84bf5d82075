import Gateway
import Payments
import Primitives
import Risk
import Testing

/// The leader's screening, and the rows in which its profiles survive it.
@Suite struct RadarTests {
    private var radar = Radar()
    /// The replicas' rows by id.
    private var stored: [String: RadarRow] = [:]

    private func card(_ number: Int) -> PaymentMethodSnapshot {
        let facts = CardFacts(
            brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 12, year: 2034)!,
            funding: .credit, fingerprint: "card \(number)", hasVerificationCode: true)
        return PaymentMethodSnapshot(id: Samples.method.id, card: facts, billing: BillingDetails())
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
    ) -> (decision: RiskDecision, rows: [RadarRow]) {
        let payment = Payment(Samples.creation(Samples.payment(1), amount: amount))
        let payer = Payer(address: address)
        let decision = radar.decide(
            payment, card(number), Presence(screening: Screening(payer)), authenticates: false,
            rules, at: Samples.now)
        radar.count(
            payment, card(number).card, Screening(payer, decision: decision), at: Samples.now)
        let rows = radar.profiles?.takeRows() ?? []
        for row in rows { stored[row.id] = row }
        return (decision, rows)
    }

    private mutating func changeLeader(countMax: Int = ProfileTable.usualCountMax) throws {
        radar = Radar()
        var table = ProfileTable(countMax: countMax)
        for (_, row) in stored.sorted(by: { $0.key < $1.key }) {
            if let read = ProfileTable.Stored(try RadarRow(encoded: row.encoded)) {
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

    @Test("a run dies at its twentieth card although the leader changes and the address rotates")
    mutating func testing() throws {
        for number in 1...19 {
            try changeLeader()
            #expect(pay(number, amount: 100, from: "2001:db8::\(number)").decision.action == .allow)
        }
        let decision = pay(20, amount: 100, from: "2001:db8::ff").decision
        #expect(decision.action == .block && decision.run?.cardCount == 19)
        #expect(pay(21, amount: 100, from: "2001:db8:0:1::1").decision.action == .allow)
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

    @Test("without features a payment goes by rules, and says so")
    mutating func missingFeatures() {
        let rules = rules((.block, ":amount_in_usd: > 50"), (.block, ":card_payments_day: >= 0"))
        let (small, large) = (pay(1, rules).decision, pay(1, amount: 5001, rules).decision)
        #expect(small.action == .allow && small.level == .unknown && small.score == nil)
        #expect(small.explanation.contains { $0.hasPrefix("features missing") })
        #expect(large.action == .block)
    }

    @Test("a rule with an attribute of a newer release is left out")
    mutating func unknownAttribute() {
        let rules = rules((.block, ":of_tomorrow: > 1"), (.review, ":has_cvc:"))
        #expect(pay(1, rules).decision.action == .review)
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

import Gateway
import Law
import Payments
import Primitives
import Testing

struct LawQuestionTests {
    private func demands(_ change: (inout RiskDecision, inout LawFacts) -> Void) throws
        -> [AppliedRule.Demand]?
    {
        var text = RulePackText(
            name: "p", version: 1, jurisdiction: "eu", from: "2020-01-01", until: "2099-01-01")
        text.rules = [
            ("calm", "exempt risk_analysis", ":fraud_rate_percent: < 1 and not :is_elevated_risk:"),
            ("all", "authenticate", ":is_setup:"),
        ].map { RulePackText.Clause($0, $1, if: $2, citation: "-") }
        var facts = LawFacts(.processorPage, ConfirmationContext(), amount: nil, storesCard: false)
        var risk = RiskDecision()
        facts.fraudRate = 10
        change(&risk, &facts)
        var question = LawQuestion(
            facts, Statutes([try RulePack(text, id: PackID(1))]),
            at: Timestamp(milliseconds: 1_700_000_000_000), isLive: true)
        question.weigh(risk)
        return question.applied(canAuthenticate: true)?.rules.map(\.demand)
    }

    @Test("doubts of screening end the exemption by risk, even if a merchant allows the payment")
    func doubts() throws {
        #expect(try demands { risk, _ in risk.level = .normal } == [.exempt(.riskAnalysis)])
        for level in [RiskDecision.Level.unknown, .elevated, .highest] {
            #expect(try demands { risk, _ in risk.level = level } == [.authenticate])
        }
        #expect(try demands { risk, _ in risk.action = .review } == [.authenticate])
        #expect(
            try demands { risk, _ in (risk.level, risk.score) = (.normal, 65) } == [.authenticate])
    }

    @Test("rules about authentication leave other methods than cards alone") func regional() throws
    {
        #expect(try demands { _, facts in (facts.method, facts.fraudRate) = (.pix, nil) } == nil)
    }

    @Test("a card by reference has a mandate also without the scheme's id") func mandate() throws {
        let presence = ConfirmationContext(
            isOffSession: true,
            credential: StoredCredential(initiator: .merchant, networkTransactionID: nil))
        var card = try #require(Samples.method.instrument.card)
        #expect(!LawFacts(.card(card), presence, amount: nil, storesCard: false).hasMandate)
        let name = try #require(StoredCardName(customer: "cus_1", method: "pm_1"))
        card.custody = .processor(
            CardReference(link: "a", payee: .gateway, name: name, origin: .saved))
        #expect(LawFacts(.card(card), presence, amount: nil, storesCard: false).hasMandate)
    }
}

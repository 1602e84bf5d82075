import Gateway
import Payments
import Primitives

// Messages of fraud screening, of version 7.
extension WireSamples {
    private static let rule = StoredRule(
        id: RuleID(stem: Samples.payment(1).stem), action: .block, predicate: ":risk_score: > 50")

    static let radarCommands: [(name: String, command: MerchantCommand)] = {
        let changes: [RuleChange] = [.add(rule), .remove(rule.id), .replace([rule])]
        var update = PaymentUpdate()
        update.judgement = Judgement(approvesReview: true, report: .safe)
        var decision = RiskDecision()
        (decision.action, decision.level, decision.score) = (.block, .highest, 99)
        (decision.findings, decision.rule, decision.evidence) = (.cardTesting, rule, [1, 2])
        let payer = Payer(address: "192.0.2.1", device: "browser", robotScore: 0)
        let presence = ConfirmationContext(screening: Screening(payer, decision: decision))
        return changes.map { ("rules", .object(.rules($0))) } + [
            ("judgement", .updatePayment(Samples.payment(1), update, method: nil)),
            ("payer", .confirmPayment(Samples.payment(1), method: nil, presence)),
        ]
    }()

    static let radarQueries: [(name: String, query: MerchantQuery)] = [
        (
            "ruleBooks",
            .objects(
                ObjectPage(
                    kind: .all(.ruleBook), limit: 1, cursor: nil, createdFrom: nil,
                    createdThrough: nil))
        ),
        (
            "reviews",
            .parts(
                PartPage(
                    kind: .reviews, limit: 10, cursor: nil, createdFrom: nil, createdThrough: nil))
        ),
    ]

    static let radarReplies: [(name: String, reply: QueryReply)] = {
        let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
        let book = try! RuleBook(owner: owner, created: Samples.now).applying(.add(rule)).get()
        return [("ruleBooks", .objects([.rules(book)], hasMore: false))]
    }()
}

import Gateway
import Payments
import Primitives
import Records

// Messages of fraud screening, of version 7, and of its lists, of version 15.
extension WireSamples {
    private static let rule = StoredRule(
        id: RuleID(stem: Samples.payment(1).stem), action: .block, predicate: ":risk_score: > 50")

    private static let thresholds = RuleChange.thresholds(RiskThresholds(review: 70, block: 100)!)

    private static let valueList = ValueList(
        id: ValueListID(stem: rule.id.stem),
        owner: MerchantMode(merchant: Samples.merchant, isLive: false), created: Samples.now,
        itemType: .email
    ).applying(ValueListUpdate(alias: "bad", name: "Bad"))

    static let radarCommands: [(name: String, command: MerchantCommand)] = {
        let changes: [RuleChange] = [.add(rule), .remove(rule.id), .replace([rule])]
        var update = PaymentUpdate()
        update.judgement = Judgement(approvesReview: true, report: .safe)
        var decision = RiskDecision()
        (decision.action, decision.level, decision.score) = (.block, .highest, 99)
        (decision.findings, decision.rule, decision.evidence) = (.cardTesting, rule, [1, 2])
        let payer = Payer(address: "192.0.2.1", device: "browser", robotScore: 0)
        let presence = ConfirmationContext(screening: Screening(payer, decision: decision))
        let (list, names) = (valueList.id, ValueListUpdate(alias: "bad", name: nil))
        let listChanges: [ValueListChange] = [
            .create(.email, names), .update(list, names), .delete(list), .add("a@b", to: list),
            .remove(ListItemID(stem: list.stem)),
        ]
        let lists: [(name: String, command: MerchantCommand)] = listChanges.map {
            ("lists", .object(.lists($0)))
        }
        return lists + changes.map { ("rules", .object(.rules($0))) } + [
            ("thresholds", .object(.rules(thresholds))),
            ("judgement", .updatePayment(Samples.payment(1), update, method: nil)),
            ("payer", .confirmPayment(Samples.payment(1), method: nil, presence)),
        ]
    }()

    static let radarQueries: [(name: String, query: MerchantQuery)] = [
        ("valueList", .record(RecordID(.valueList, rule.id.stem))),
        ("listItem", .record(RecordID(.listItem, rule.id.stem))),
        ("lists", .lists(ValueListPage(kind: .lists(alias: "bad", containing: "a@b"), limit: 1))),
        ("lists", .lists(ValueListPage(kind: .items(of: valueList.id, including: "a"), limit: 1))),
        ("lists", .lists(ValueListPage(kind: .matches(in: valueList.id, ["a@b"]), limit: 1))),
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
        let item = ListItem(
            id: ListItemID(stem: rule.id.stem), of: valueList, created: Samples.now, value: "a@b")
        return [
            ("ruleBooks", .objects([.rules(book)], hasMore: false)),
            ("thresholds", .object(.rules(try! book.applying(thresholds).get()))),
            ("valueList", .object(.valueList(valueList))), ("listItem", .object(.listItem(item))),
        ]
    }()
}

import Gateway
import Payments
import Primitives
import Records

// Messages of version 5.
extension WireSamples {
    private static let payout = PayoutID(stem: Samples.method.id.stem)
    private static let file = FileID(stem: payout.stem)
    private static let transaction = BalanceTransactionID(stem: payout.stem, place: 70)
    private static let plan = PayoutPlan(
        owner: MerchantMode(merchant: Samples.merchant, isLive: false))
    private static let update = MetadataUpdate(clearsAll: false, entries: metadata)

    static let moneyCommands: [(name: String, command: MerchantCommand)] = {
        let commands: [MoneyCommand] = [
            .createPayout(terms.amount, description: "rent", metadata), .cancelPayout(payout),
            .updatePayout(payout, update), .plan(.weekly, plan.accounts[0]),
            .beginFile(name: "a.pdf", .pdf, byteCount: 3), .fillFile(file, piece: 0, [1, 2, 3]),
            .finishFile(file),
        ]
        let answers: [DisputeAnswer] = [
            .accept, .update(evidence: update, metadata: .none, isSubmitted: true),
        ]
        return commands.map { ("money", .object(.money($0))) }
            + answers.map { ("answerDispute", .answerDispute(Samples.payment(1), number: 1, $0)) }
    }()

    static let moneyQueries: [(name: String, query: MerchantQuery)] = {
        let page = TransactionPage(
            payout: payout, limit: 10, cursor: transaction, isBefore: true, createdFrom: 1,
            createdThrough: nil)
        let queries: [MoneyQuery] = [
            .balance, .plan, .payout(payout), .file(file), .contents(file, piece: 24),
            .transaction(transaction), .transactions(page),
        ]
        var all = queries.map(MerchantQuery.money)
        for (objects, parts) in zip(
            [RecordList.all(.payout), .all(.file)], [PartList.disputes, .fraudWarnings])
        {
            all.append(
                .objects(
                    ObjectPage(
                        kind: objects, limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
                ))
            all.append(
                .parts(
                    PartPage(
                        kind: parts, limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)))
        }
        return all.map { ("money", $0) }
    }()

    static let moneyReplies: [(name: String, reply: QueryReply)] = [
        (
            "transactions",
            .transactions(BalanceTransaction.Source.payment(refunded).transactions, hasMore: true)
        ),
        ("contents", .contents([1, 2, 3])), ("plan", .object(.money(.plan(plan)))),
    ]
}

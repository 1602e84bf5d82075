import Gateway
import Payments
import Primitives
import Records

enum MoveSamples {
    private static let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
    private static let now = Samples.now
    static let stem = owner.stem(ofImported: "sub_1MowQVLkdIwHu7ixeRlqHVzs")

    static let order: MoveOrder = {
        var order = MoveOrder(
            kind: .cutOver(.customers(["cus_1"])), isDry: false, origin: "https://a.example")
        (order.link, order.oldEndpoint) = ("stripe", "we_1")
        order.endpoint = EndpointID(stem: stem)
        return order
    }()

    static let alias: Alias = {
        var alias = Alias(
            stem: stem, owner: owner, created: now, foreign: "sub_1MowQVLkdIwHu7ixeRlqHVzs")
        alias.parts = [.init(native: stem.text(prefix: "si_", suffix: "0"), foreign: "si_1")]
        return alias
    }()

    static let move: Move = {
        var run = Move.Run(number: 2, order: order, started: now)
        (run.state, run.phase, run.cursor) = (.stopped(.keyRefused), .handover, "cus_1")
        run.report.count(.customer, .stays(.renewsSoon))
        var move = Move(
            stem: owner.moveID.stem, owner: owner, created: now, link: "stripe", run: run)
        move.relay = .on(
            .init(old: "we_1", here: EndpointID(stem: stem), events: ["*"]),
            .init(id: "we_2", secret: "whsec_2"))
        move.finished = [.init(kind: .copy, at: now, report: run.report)]
        return move
    }()

    static let records: [MerchantRecord] = {
        var handover = Handover(customer: CustomerID(stem: stem), owner: owner, created: now)
        handover.state = .promised([
            .init(subscription: SubscriptionID(stem: stem), until: now, terms: [1, 2])
        ])
        handover.copiedBalance = -700
        let finding = MoveFinding(
            stem: stem, owner: owner, created: now, run: 2, object: .price, foreign: "gold",
            reason: .unsupported, detail: "meter")
        return [.alias(alias), .move(move), .handover(handover), .moveFinding(finding)]
    }()

    /// The forms that a customer and a subscription have while they move.
    static let mirrors: [MerchantRecord] = {
        var (subscription, details) = (BillingSamples.subscription, Customer.Details())
        (subscription.custody, details.billing.isAtSource) = (.promised(until: now), true)
        return [.subscription(subscription), .customer(WireSamples.customer.with(details))]
    }()
}

// Messages about moves, of version 24.
extension WireSamples {
    static let moveCommands: [(name: String, command: MerchantCommand)] = [
        ("move-start", .object(.move(.start(MoveSamples.order)))),
        ("move-stop", .object(.move(.stop))),
    ]

    static let moveQueries: [(name: String, query: MerchantQuery)] = {
        var request = PassedRequest(method: "POST", target: "/refunds", body: [97])
        (request.version, request.key) = ("2024-06-20", "key")
        request.customer = CustomerID(stem: MoveSamples.stem)
        var keyed = request
        keyed.claim = IdempotencyClaim(keyDigest: Array(1...16), fingerprint: Array(1...32))
        return [
            ("move", .record(RecordID(.move, MoveSamples.move.stem))),
            ("moveFindings", .objects(ObjectPage(kind: .all(.moveFinding), limit: 10))),
            ("resolve", .move(.resolve(["cus_1"]))), ("names", .move(.names([MoveSamples.stem]))),
            ("pass", .move(.pass(request))),
            ("relay", .move(.relay(signature: "t=1,v1=a", body: [123, 125]))),
            ("pass-keyed", .move(.pass(keyed))),
            ("locate", .move(.locate(["cus_1"], keyed.claim, at: Samples.now))),
        ]
    }()

    static let moveReplies: [(name: String, reply: QueryReply)] = {
        let found = ResolvedID(foreign: MoveSamples.alias.foreign, native: MoveSamples.alias.native)
        let replies: [MoveReply] = [
            .resolved([found], hasMove: true), .names([MoveSamples.alias]),
            .answered(status: 200, body: [123, 125]), .refused(.billedAtStripe),
            .located([found], hasMove: true, .source, unpayable: ["pm_1"]),
        ]
        return MoveSamples.records.map { ("\($0.kind)", .object($0)) }
            + MoveSamples.mirrors.map { ("moving-\($0.kind)", .object($0)) }
            + replies.map { ("move", .move($0)) }
    }()
}

import Gateway
import Insight
import Law
import Links
import MerchantAPI
import Node
import Primitives
import Risk
import Vault

/// Puts a world's merchant into live mode, with customers, a rule pack, a risk model and a webhook
/// endpoint. Each payment has a new card.
final class LiveFeatures {
    static let key = "sk_live_simulated0000000000000000"
    private static let customerCount = 200

    private let gateway: GatewayWorld
    private let shop: ShopClient
    private var customers: [String] = []

    /// Before the start.
    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        shop = ShopClient(gateway, secretKey: Self.key)
        shop.refusals = []
        gateway.hooks.onlyCounts = true
        gateway.otherLinks = [
            LinkOptions(name: "acquirer", address: GatewayWorld.acquirerAddress, isLive: true)
        ]
        gateway.adjust = { configuration in
            configuration.merchants += configuration.merchants.map {
                MerchantDirectory.Entry(
                    keyDigest: sha256Digest(of: Array(Self.key.utf8)), merchant: $0.merchant,
                    isLive: true, jurisdiction: $0.jurisdiction)
            }
        }
    }

    /// Once the cluster has its newest version.
    func setUp() throws {
        try enforcePack()
        try installModel()
        for _ in 0..<Self.customerCount {
            shop.send("POST", "/v1/customers", "name=Ada") { [unowned self] in
                customers.append($0["id"]?.text ?? "")
            }
        }
        shop.send(
            "POST", "/v1/webhook_endpoints",
            "url=https://shop.example/events&enabled_events[]=payment_intent.succeeded")
        try SimulatedOperator(gateway: gateway).wait("the shop's set-up") { shop.openCount == 0 }
    }

    /// The form of a payment.
    func sale(_ serial: Int) -> String {
        let number = String(decoding: InventedCards.digits(serial), as: UTF8.self)
        return "amount=1000&currency=eur&confirm=true&payment_method_data[type]=card"
            + ["[number]=\(number)", "[exp_month]=12", "[exp_year]=2044", "[cvc]=123"]
            .map { "&payment_method_data[card]" + $0 }.joined()
            + "&customer=\(customers[serial % customers.count])"
    }

    /// Fails unless each payment had its event, and the newest one a score and a ruling.
    func verify(paymentCount: Int) throws {
        let outcome = try shop.get("/v1/charges", "limit=1")["data"]?.elements.first?["outcome"]
        if outcome?["risk_score"]?.integer == nil { gateway.fail("a payment has no risk score") }
        if outcome?["regulations"]?.elements.count != 1 { gateway.fail("a payment has no ruling") }
        if gateway.hooks.countedCount != paymentCount {
            gateway.fail("\(gateway.hooks.countedCount) events for \(paymentCount) payments")
        }
    }

    private func enforcePack() throws {
        var text = RulePackText(
            name: "house", version: 1, jurisdiction: "eu", from: "1970-01-01", until: "2999-01-01")
        text.rules = [.init("cards", "exempt low_value", if: ":is_card:", citation: "Policy")]
        text.examples = [.init([], expect: "exempt low_value")]
        let pack = try RulePack(text, id: PackID(1))
        let changes: [LawBook.Change] = [
            .install(SignedRules(pack, signer: "operator")), .promote(pack.id),
        ]
        for change in changes {
            try gateway.persist(at: 0) { node in
                (try? await RuleBookStore(node).changeRuleBook(change)) != nil
            }
        }
    }

    /// One tree that finds every payment harmless: the work that is counted is the same for more.
    private func installModel() throws {
        let nodes = [
            Forest.Node(threshold: 500, value: 0, left: 1), .init(value: -2), .init(value: -1),
        ]
        guard let forest = Forest(baseMargin: 0, roots: [0], nodes: nodes) else {
            return gateway.fail("the model is refused")
        }
        let now = gateway.world.parameters.wallStart
        let model = InstalledModel(
            ModelFile(forest, trainedOn: [], at: now), id: ModelID(1), signer: "operator", at: now)
        try gateway.persist(at: 0) { node in
            await node.router.askAll(.install(model, asChampion: true)).allSatisfy { $0 != nil }
        }
    }
}

import Admin
import CommandKit
import ConfigText
import Environment
import NodeTLS

/// A merchant in live mode with the features that most payments meet: customers, a rule pack, a
/// risk model and a webhook endpoint.
final class LivePath {
    private struct Charges: Decodable {
        struct Charge: Decodable {
            struct Outcome: Decodable {
                struct Ruling: Decodable {
                    let pack: String
                }
                let riskLevel: String?
                let riskScore: Int?
                let regulations: [Ruling]?
            }
            struct Details: Decodable {
                struct Card: Decodable {
                    let fingerprint: String
                }
                let card: Card
            }
            let id: String
            let livemode: Bool
            let customer: String?
            let outcome: Outcome
            let paymentMethodDetails: Details
        }
        let data: [Charge]
    }

    let gateway: PaymentsBench.Gateway
    private let shop: LiveShop
    private let sink: WebhookSink
    private var traffic: LoadTraffic
    /// The payments of all loads.
    private var paidCount: Int = 0
    private var hasAllEvents: Bool = true

    private static let pack: String = "eea"
    private static let customerCount: Int = 1000

    /// Sets the features up in a cluster with live links.
    init(_ cluster: SunnyCluster, connectionCount: Int) throws {
        gateway = PaymentsBench.Gateway(cluster: cluster, merchant: try cluster.makeMerchant())
        shop = LiveShop(gateway.merchant.shop)
        sink = try WebhookSink(CredentialFiles(folder: cluster.folder.serverFolder))
        traffic = LoadTraffic(
            addresses: cluster.nodes.map { cluster.address(of: $0, isTLS: true) },
            connectionCount: connectionCount,
            tls: try PaymentsBench.tlsContext(
                trusting: cluster.folder.authorityCertificate, offering: "http/1.1"),
            makeClient: shop.creatingCustomers())
        try cluster.enforce(pack: Self.pack)
        try cluster.installModel()
        let created: LoadResult = LoadGenerator.run(traffic, for: .requests(Self.customerCount))
        guard shop.customers.count == Self.customerCount else {
            throw Self.failure("a customer was not created: \(created.firstFailure ?? "no answer")")
        }
        traffic.makeClient = shop.paying()
        _ = try call(
            "POST", "/v1/webhook_endpoints",
            "url=\(sink.url)&enabled_events[]=payment_intent.succeeded")
    }

    /// Each of its loads lasts until the last payment's event has arrived.
    var subject: PaymentsBench.Subject {
        PaymentsBench.Subject(
            name: "live", pids: { [gateway] in gateway.cluster.pids }, traffic: traffic,
            finish: { [self] result in
                let begun: ContinuousClock.Instant = .now
                paidCount += result.doneCount
                hasAllEvents = hasAllEvents && sink.waitForEvents(paidCount)
                result.seconds += (.now - begun) / .seconds(1)
            })
    }

    /// Fails unless each of the newest payments has met every feature.
    func verify(newest count: Int) throws {
        guard hasAllEvents, sink.eventCount == paidCount else {
            throw Self.failure("\(sink.eventCount) events arrived for \(paidCount) payments")
        }
        var (cards, cursor): (Set<String>, String) = ([], "")
        while cards.count < count {
            let body: [UInt8] = try call(
                "GET", "/v1/charges?limit=\(min(100, count - cards.count))\(cursor)")
            guard let charges = JSON.decode(Charges.self, body)?.data, let last = charges.last
            else { throw Self.failure("only \(cards.count) of \(count) charges can be read") }
            for charge in charges {
                let card: String = charge.paymentMethodDetails.card.fingerprint
                let features: KeyValuePairs<String, Bool> = [
                    "live mode": charge.livemode, "a customer": charge.customer != nil,
                    "a new card": cards.insert(card).inserted,
                    "a risk score": charge.outcome.riskScore != nil,
                    "a normal risk": charge.outcome.riskLevel == "normal",
                    "a ruling": charge.outcome.regulations?.first?.pack == Self.pack,
                ]
                if let missing = features.first(where: { !$0.value }) {
                    throw Self.failure("\(charge.id) was made without \(missing.key)")
                }
            }
            cursor = "&starting_after=\(last.id)"
        }
    }

    private func call(_ method: String, _ path: String, _ form: String = "") throws -> [UInt8] {
        let answer: LocalHTTP.Answer = try LocalHTTP.call(
            method, path, form, to: gateway.cluster.address(of: 0, isTLS: false),
            headers: [
                ("Authorization", "Bearer \(gateway.merchant.shop.key)"),
                ("Content-Type", "application/x-www-form-urlencoded"),
            ])
        guard answer.status == 200 else {
            throw Self.failure("\(method) \(path) was answered with \(answer.status)")
        }
        return answer.body
    }

    private static func failure(_ what: String) -> CommandFailure {
        CommandFailure(.unavailable, what, remedy: "run with --dir, which keeps the logs")
    }
}

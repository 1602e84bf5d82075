import Gateway
import Lifecycle
import MerchantAPI
import Node
import Payments
import Primitives
import Records
import Telemetry

/// Runs one report again and again: undisturbed, with its leader killed after each of its entries
/// in turn, and while a customer in its first row is erased.
public struct ReportScenario {
    /// The results as text.
    public struct Verdict: Sendable {
        public let undisturbed: String
        public let interrupted: [String]
        /// Of runs that take turns; nil for one whose result the erasure has removed.
        public let erased: [String?]
    }

    private let gateway: GatewayWorld
    private let shop: ShopClient
    private var world: World { gateway.world }
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }

    /// Three pages of the reporter.
    public static let saleCount = 520
    private static let runs = "/v1/reporting/report_runs"

    public static func run(seed: UInt64) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
            return try ReportScenario(gateway: gateway, shop: ShopClient(gateway)).play()
        }
    }

    private func play() throws -> Verdict {
        gateway.start()
        try desk.wait("the start") { try gateway.becomesReady(within: .seconds(30)) }
        _ = try shop.get(Self.runs)
        let customer = try create("/v1/customers", "name=Ada")
        let sale = "amount=1000&currency=usd&payment_method=pm_card_visa&confirm=true"
        _ = try create("/v1/payment_intents", "\(sale)&customer=\(customer)")
        for _ in 1..<Self.saleCount {
            shop.send("POST", "/v1/payment_intents", sale)
            try world.run(for: .milliseconds(20))
        }
        try desk.wait("the sales") { shop.openCount == 0 }
        try world.run(for: .seconds(5))
        let type = ReportType.activity.rawValue
        let now = try shop.get("/v1/reporting/report_types/\(type)")["data_available_end"]?.integer
        let form =
            "report_type=\(type)&parameters[interval_start]=0"
            + "&parameters[interval_end]=\((now ?? 0) - 2)"
            + "&parameters[columns][]=balance_transaction_id&parameters[columns][]=customer_name"

        let undisturbed = try result(of: try create(Self.runs, form)) ?? ""
        let interrupted = try (1...4).map { count in
            let id = try create(Self.runs, form)
            try killLeader(afterEntries: Int64(count))
            return try result(of: id) ?? ""
        }
        var ids: [String] = []
        for _ in 0..<8 { shop.send("POST", Self.runs, form) { ids.append($0["id"]?.text ?? "") } }
        _ = try world.run(limit: world.elapsed + .seconds(60)) { shop.openCount == 0 }
        _ = try desk.operate { node in
            guard let id = CustomerID(customer),
                case .erased = try await VaultOperations(node).erase(.customer(id))
            else { throw MoneyObstacle.noLeader }
            return []
        }
        return Verdict(
            undisturbed: undisturbed, interrupted: interrupted, erased: try ids.map(result))
    }

    private func create(_ path: String, _ form: String) throws -> String {
        var id: String?
        shop.send("POST", path, form) { id = $0["id"]?.text ?? "" }
        _ = try world.run(limit: world.elapsed + .seconds(60)) { id != nil }
        return id ?? ""
    }

    private func killLeader(afterEntries count: Int64) throws {
        func entries(_ node: SimulatedNode) -> Int64 {
            node.running?.metrics.value("sunny_proposals_total") ?? 0
        }
        let before = gateway.nodes.map(entries)
        var leader: SimulatedNode?
        _ = try world.run(limit: world.elapsed + .seconds(2)) {
            leader = zip(gateway.nodes, before).first { entries($0) >= $1 + count }?.0
            return leader != nil
        }
        guard let leader else { return gateway.fail("the run ended before entry \(count)") }
        leader.crash(.kill)
        leader.restart()
        try desk.wait("the restart") { try gateway.becomesReady(within: .seconds(30)) }
    }

    private func result(of id: String) throws -> String? {
        var run = JSONText.null
        try desk.wait("the run") {
            run = try shop.get("\(Self.runs)/\(id)")
            return run["status"]?.text == "succeeded"
        }
        guard let file = run["result"]?["id"]?.text else { return nil }
        let message = ClientMessage(
            method: "GET", path: "/v1/files/\(file)/contents", query: "",
            headers: [(name: "authorization", value: "Bearer \(gateway.secretKey)")], body: "")
        var body: [UInt8]?
        gateway.ask(0, message) { response, _ in body = response?.body }
        try desk.wait("the download") { body != nil }
        return String(decoding: body ?? [], as: UTF8.self)
    }
}

import Chaos
import Clearing
import Gateway
import Lifecycle
import Node
import Payments
import Primitives
import Records
import StateStore

/// The routine work of a shop with a history, on one node.
package struct HistoryScenario {
    package struct Reads: Sendable {
        /// A leader's first passes of retention, which read every row.
        package let firstDays: Int
        package let idleDay: Int
        package let erasure: Int
    }

    private let gateway: GatewayWorld
    private let shop: MailShop
    private var world: World { gateway.world }
    private var node: SimulatedNode { gateway.nodes[0] }
    private var desk: SimulatedOperator { shop.desk }

    private static let sale = "amount=900&currency=usd"
    private static let customer =
        "name=Ada&payment_method=pm_card_visa&invoice_settings[default_payment_method]=pm_card_visa"

    private init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        shop = MailShop(
            merchant: gateway.merchant, client: ShopClient(gateway, name: "history"),
            desk: SimulatedOperator(gateway: gateway))
    }

    // MARK: The rows that are read

    /// Counts the rows that the store reads, months after so many customers have bought.
    package static func reads(seed: UInt64, customerCount: Int) throws -> Reads {
        let plan = ChaosScenario(
            name: "history", seed: seed, cluster: ChaosCluster(nodeCount: 1),
            load: ChaosLoad([WorkloadPlan(.money, size: 1)]))
        return try SimulatedChaos.play(plan) { run, _ in
            let scenario = Self(run.gateway)
            let customers = try (0..<customerCount).map { _ in try scenario.buy() }
            _ = try BookClosing(run).close()
            return try scenario.countReads(erasing: customers[customerCount / 2])
        }
    }

    /// A customer's payment with a refund, its invoice, and a guest's payment.
    private func buy() throws -> String {
        let customer = try shop.post("/v1/customers", Self.customer)
        let id = customer["id"]?.text ?? ""
        let card = customer["invoice_settings"]?["default_payment_method"]?.text ?? ""
        let payment = try create(
            "payment_intents", "\(Self.sale)&confirm=true&customer=\(id)&payment_method=\(card)")
        _ = try create("refunds", "payment_intent=\(payment)&amount=100")
        let invoice = try create("invoices", "customer=\(id)&currency=usd")
        _ = try create("invoiceitems", "customer=\(id)&invoice=\(invoice)&\(Self.sale)")
        _ = try create("invoices/\(invoice)/pay", "")
        _ = try create("payment_intents", "\(Self.sale)&confirm=true&payment_method=pm_card_visa")
        try world.run(for: .seconds(2))
        return id
    }

    private func countReads(erasing customer: String) throws -> Reads {
        // Events and mails have expired by then, and the guests' cards are erased.
        try skip(days: 200, restarts: true)
        try set([.guestCards: 30, .personalData: 540, .customers: 1095, .payments: 3650])
        for _ in 0..<2 { try skip(days: 1, restarts: false, thenRun: .seconds(300)) }
        let store = try node.openStore
        let start = store.counts.rowsRead
        try world.run(for: .seconds(86_400))
        let middle = store.counts.rowsRead
        _ = try desk.ask { node -> Bool? in
            guard let id = CustomerID(customer),
                case .erased = try await VaultOperations(node).erase(.customer(id))
            else { return nil }
            return true
        }
        let end = store.counts.rowsRead
        return Reads(
            firstDays: Int(start), idleDay: Int(middle - start), erasure: Int(end - middle))
    }

    // MARK: Years of passes

    /// For every sixth day of some years: each kind's rows with personal data, and all its rows.
    ///
    /// - Parameter restarts: whether the node restarts each time, so that every pass reads all.
    package static func census(seed: UInt64, restarts: Bool) throws -> [[UInt8: [Int]]] {
        try World.simulate(seed: seed) { world in
            let gateway = try GatewayWorld(world, nodeCount: 1, shardCount: 1, grows: false)
            gateway.adjust = { $0.gateway.bounds.pageRowCount = 2 }
            gateway.start()
            let scenario = Self(gateway)
            try scenario.desk.wait("the start") { try gateway.becomesReady(within: .seconds(30)) }
            return try scenario.age(restarts: restarts)
        }
    }

    private func age(restarts: Bool) throws -> [[UInt8: [Int]]] {
        let customers = try (0..<6).map { _ in try create("customers", Self.customer) }
        let cards = try (0..<4).map { _ in
            try create("payment_methods", "type=card&card[token]=tok_visa")
        }
        let payments = try (0..<4).map { _ in
            try create("payment_intents", "\(Self.sale)&payment_method=pm_card_visa")
        }
        _ = try create("payment_methods/\(cards[1])/attach", "customer=\(customers[0])")
        try set([.guestCards: 30, .personalData: 540, .customers: 600, .payments: 700])
        // Each keeps an older object, or lets one go early.
        let acts: [Int: (path: String, form: String)] = [
            2: ("payment_intents", "\(Self.sale)&payment_method=\(cards[0])"),
            3: ("payment_intents/\(payments[0])", "description=later"),
            10: ("payment_intents", "\(Self.sale)&customer=\(customers[1])"),
            12: ("payment_methods", "type=card&card[token]=tok_visa"),
            20: ("payment_methods/\(cards[1])/detach", ""),
            30: ("invoices", "customer=\(customers[2])&currency=usd"),
            40: ("payment_methods/pm_card_visa/attach", "customer=\(customers[3])"),
            50: ("invoiceitems", "customer=\(customers[4])&\(Self.sale)"),
        ]
        return try (0..<160).map { step in
            if let (path, form) = acts[step] { _ = try create(path, form) }
            try skip(days: 6, restarts: restarts)
            try order(.status)
            try world.run(for: .seconds(2))
            var counts: [UInt8: [Int]] = [:]
            for row in try rows() where AgingObject.kinds.contains(row.key.kind) {
                let aggregate = try GatewayAggregate(row: row)
                counts[row.key.kind.rawValue, default: [0, 0]][1] += 1
                if aggregate.erased != aggregate { counts[row.key.kind.rawValue]?[0] += 1 }
            }
            return counts
        }
    }

    // MARK: Steps

    private func create(_ path: String, _ form: String) throws -> String {
        guard let id = try shop.post("/v1/\(path)", form)["id"]?.text else {
            throw WorldFailure.violated("POST /v1/\(path) is refused", elapsed: world.elapsed)
        }
        return id
    }

    private func skip(days: Int, restarts: Bool, thenRun time: Duration = .seconds(35)) throws {
        if restarts { node.crash(.kill) }
        world.suspendMachines(for: .seconds(days * 86_400))
        if restarts { node.restart() }
        try world.run(for: time)
    }

    private func set(_ periods: KeyValuePairs<DataKind, Int>) throws {
        let own = try desk.ask { try await MoneyOperations($0).retention(.status).first?.policy }
        for (kind, days) in periods {
            try order(.set(jurisdiction: own.jurisdiction, kind, days: days))
        }
    }

    /// Returns once the passes that are due have ended.
    private func order(_ ask: RetentionAsk) throws {
        _ = try desk.ask { try await MoneyOperations($0).retention(ask) }
        _ = try desk.ask { node -> Bool? in
            let all = try await MoneyOperations(node).retention(.status)
            return all.contains(where: \.isSweeping) ? nil : true
        }
    }

    private func rows() throws -> [AggregateRow] {
        try gateway.groups.flatMap { try node.clearRows(of: $0, in: node.openStore) }
    }
}

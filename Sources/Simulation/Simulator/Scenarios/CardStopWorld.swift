import Acquirer
import Chaos
import Cluster
import Environment
import Gateway
import Lifecycle
import Links
import Node
import Payments
import Primitives
package import Records
import Routing
import StateStore
import Synchronization
import Topology
import Vault

/// One node with a customer and its saved card. Fallbacks go to a second acquirer, which declines.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
package final class CardStopWorld: @unchecked Sendable {
    private let gateway: GatewayWorld
    private let shop: ShopClient
    private var shard: ShardGateway?
    private var customer = ""
    private var card = ""
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }

    package init(_ world: World) throws {
        gateway = try GatewayWorld(
            world, nodeCount: 1, shardCount: 1, grows: false, places: [.init(region: "region1")],
            hostForgets: false)
        shop = ShopClient(gateway)
        shop.refusals = [402]
        let second = try Self.startSecondAcquirer(in: world)
        var routing = RoutingSettings()
        routing.policy.strategy = .ordered
        (gateway.otherLinks, gateway.routing) = ([gateway.link(), second], routing)
        gateway.adjust = { [weak self] in
            $0.furtherServices = { [weak self] in
                self?.shard = $0
                return []
            }
        }
        gateway.start()
        try desk.wait("the version") {
            gateway.topology.version == SupportedVersions.current.newest
        }
        try world.run(for: .seconds(10))
        customer = try post("customers", "name=Ada")
        try giveCard("visa")
    }

    private static func startSecondAcquirer(in world: World) throws -> LinkOptions {
        let address = SocketAddress(host: "second", port: 8583)
        let (journal, order) = (try AcquirerJournal(path: nil), try ControlCommand("decline 96"))
        world.addProcess("second").start { life in
            let host = AcquirerHost(
                options: .init(id: "second", address: address), journal: journal, loop: life.loop,
                network: life.network, worker: life.makeWorker(), halt: life.halt, office: nil)
            life.loop.start(host) { host in
                try? await host.start()
                _ = host.perform(order)
            }
        }
        return LinkOptions(name: "second", address: address, isLive: false)
    }

    /// Makes a new test card the customer's default.
    package func giveCard(_ name: String) throws {
        card = try post("payment_methods/pm_card_\(name)/attach", "customer=\(customer)")
        try post("customers/\(customer)", "invoice_settings[default_payment_method]=\(card)")
    }

    package func tellAcquirer(_ line: String) throws {
        gateway.tellAcquirer(try ControlCommand(line))
    }

    /// Finalizes an invoice, and lets its automatic attempt come due.
    package func bill() throws {
        let form = "customer=\(customer)&currency=usd"
        let invoice = try post("invoices", form + "&auto_advance=true")
        try post("invoiceitems", form + "&amount=1000&invoice=\(invoice)")
        try post("invoices/\(invoice)/finalize", "")
        try perform { _, shard in
            _ = await shard.setTestClock(lead: shard.clock.testLead + 7_200_000)
        }
        try gateway.world.run(for: .seconds(35))
    }

    /// The merchant's own payment with the card.
    package func charge() throws {
        try confirm("payment_intents", "&amount=1000&currency=usd&off_session=true")
    }
    package func verify() throws { try confirm("setup_intents", "") }

    /// The statuses of all charges, oldest first.
    package func charges() throws -> [String] {
        try shop.list("/v1/charges").reversed().compactMap { $0["status"]?.text }
    }

    package func restart() throws {
        gateway.nodes[0].crash(.kill)
        gateway.nodes[0].restart()
        try gateway.world.run(for: .seconds(20))
    }

    package func standings() throws -> [CardStanding] {
        try perform { _, shard in
            let stems = await shard.replica.page(AggregateKind(.cardStanding), after: nil) {
                rows, _ in
                rows.compactMap { $0.record?.stem }
            }
            // A page shows a removed row until the next write of the state.
            var found: [CardStanding] = []
            for stem in stems ?? [] {
                if let one: CardStanding = await shard.replica.stored(stem) { found.append(one) }
            }
            return found
        }
    }

    /// Leaves the declines only in their payments, as release 0.4.0 did.
    package func removeStandings() throws {
        let ids = try standings().map { RecordID(.cardStanding, $0.stem) }
        try perform { _, shard in
            _ = await shard.propose([.removed(ids.map { RowName(.record($0, in: shard.group)) })])
        }
    }

    /// Stops a further card for each of these links, a hundred in the same millisecond.
    package func addStops(through links: [String]) throws {
        try perform { [card] _, shard in
            guard let id = PaymentMethodID(card), let method = await shard.replica.method(id) else {
                return
            }
            let now = shard.clock.nextStamp()
            let facts = links.enumerated().map { place, link in
                var one = CardStanding(of: method.snapshot, method.header.owner, on: nil) { _ in
                    sha256Digest(of: Array("\(place)".utf8))
                }
                let time = now.advanced(byMilliseconds: Int64(-1 - place / 100))
                one.decline(
                    RefusalRow(.issuer, .never), amount: 1, link: link, at: time, stamp: time)
                return one.storing
            }
            for part in facts.chunks(of: 100) { _ = await shard.propose(part) }
        }
    }

    package func lift(_ link: String, onlyCounts: Bool) throws -> Int {
        try perform { node, shard in
            let (from, until) = (Timestamp(milliseconds: 0), shard.clock.nextStamp())
            return try await MoneyOperations(node)
                .lift(StopLift(link: link, from: from, until: until, onlyCounts: onlyCounts))
        }
    }

    package func eraseCustomer() throws {
        guard let id = CustomerID(customer) else { return }
        try desk.wait("the erasure") {
            try perform { node, _ in
                let state = try await VaultOperations(node).erase(.customer(id))
                return if case .erased = state { true } else { false }
            }
        }
    }

    private func confirm(_ path: String, _ more: String) throws {
        let form = "customer=\(customer)&payment_method=\(card)&payment_method_types[]=card"
        try post(path, form + "&confirm=true" + more)
    }

    @discardableResult
    private func post(_ path: String, _ form: String) throws -> String {
        var id = ""
        shop.send("POST", "/v1/" + path, form) { id = $0["id"]?.text ?? "" }
        try desk.wait(path) { shop.openCount == 0 }
        return id
    }

    private func perform<Value: Sendable>(
        _ work: @escaping @Sendable (isolated Node, ShardGateway) async throws -> Value
    ) throws -> Value {
        let results = Mutex<[Value]>([])
        desk.begin { [shard] node in
            guard let shard else { return }
            let value = try await work(node, shard)
            results.withLock { $0.append(value) }
        }
        try desk.wait("work at the node") { results.withLock { !$0.isEmpty } }
        return results.withLock { $0[0] }
    }
}

import Chaos
import Clearing
import Cluster
import Environment
import MerchantAPI
import Node
import Payments
import Primitives
import StateStore
import Telemetry
import Topology
import Treasury

/// Counts the work of a payment, a retrieve or a renewal on three nodes and their acquirer, without
/// HTTP and TLS.
///
/// The counts must not move with the order of the world's steps, which any change of the code
/// shuffles. So nothing is slow by chance, payments come at a fixed pace, the roles of the nodes
/// are set, and frames and syncs are counted where no two payments share any.
package final class PaymentWork {
    package enum Path: String, CaseIterable, Sendable {
        /// In test mode, with a test card.
        case plain
        /// With `LiveFeatures`.
        case live
        /// Of a plain payment.
        case retrieve
        /// From the end of a trial to its paid invoice.
        case renewal
    }

    /// Over all nodes.
    private struct Totals {
        var allocations = 0
        var rows = 0
        var entryBytes = 0
        var peerBytes = 0
        var frames = 0
        var syncs = 0

        static func - (after: Totals, before: Totals) -> Totals {
            Totals(
                allocations: after.allocations - before.allocations, rows: after.rows - before.rows,
                entryBytes: after.entryBytes - before.entryBytes,
                peerBytes: after.peerBytes - before.peerBytes, frames: after.frames - before.frames,
                syncs: after.syncs - before.syncs)
        }
    }

    /// A load, and the delayed work behind it. Twice the longest period of regular messages.
    private static let window = Duration.seconds(20)
    /// Each payment is over before the next one begins.
    private static let alone = (count: 200, pause: Duration.milliseconds(50))
    /// The shard works in batches.
    private static let busy = (count: 1000, pause: Duration.microseconds(500))
    private static let renewalCount = 200

    private let gateway: GatewayWorld
    private let live: LiveFeatures?
    private let allocationCount: () -> UInt64
    private var world: World { gateway.world }
    private var sentCount = 0
    private var paidCount = 0
    private var lastAnswer: APIResponse?
    /// The payment that requests ask for, in the place of new ones.
    private var retrieved: String?

    /// The counts for one payment, by their names.
    ///
    /// - Parameter allocationCount: of the calling thread so far.
    package static func count(
        _ path: Path, seed: UInt64, allocationCount: @escaping @Sendable () -> UInt64
    ) throws -> [String: Double] {
        var parameters = WorldParameters()
        parameters.networkLatency = LatencyModel(microseconds: 100...150)
        parameters.workLatency = LatencyModel(microseconds: 300...400)
        parameters.oddSegmentOneIn = 1 << 32
        return try World.simulate(seed: seed, parameters: parameters) { world in
            try PaymentWork(world, path, allocationCount).count(path)
        }
    }

    private init(_ world: World, _ path: Path, _ allocationCount: @escaping () -> UInt64) throws {
        gateway = try GatewayWorld(
            world, nodeCount: 3, shardCount: 1, grows: false,
            places: Array(repeating: ChaosCluster.Place(region: "eu"), count: 3),
            hostForgets: false)
        self.allocationCount = allocationCount
        gateway.holdSeconds = 3600
        gateway.keepsLogFor = ClusterNode.keepsLogForDefault
        for node in gateway.nodes {
            node.adjust = { $0.plan.growth.splitRequestsPerSecond = 1_000_000 }
        }
        live = path == .live ? LiveFeatures(gateway) : nil
    }

    private func count(_ path: Path) throws -> [String: Double] {
        gateway.start()
        try SimulatedOperator(gateway: gateway).wait("the start") {
            try gateway.becomesReady(within: .seconds(30))
                && gateway.topology.version == gateway.nodes[0].versions.newest
        }
        try live?.setUp()
        try world.run(for: Self.window)
        // Loads the merchant, and lets buffers grow.
        _ = try work(of: Self.busy.count / 4, every: Self.busy.pause)
        let idle = try work(of: 0, every: .zero)
        if path == .renewal { return try countRenewals(beside: idle) }
        if path == .retrieve { retrieved = JSONText(lastAnswer?.body ?? [])?["id"]?.text }
        let alone = try work(of: Self.alone.count, every: Self.alone.pause)
        let busy = try work(of: Self.busy.count, every: Self.busy.pause)
        try live?.verify(paymentCount: paidCount)
        func ofAlone(_ count: (Totals) -> Int) -> Double {
            Double(count(alone) - count(idle)) / Double(Self.alone.count)
        }
        func ofBusy(_ count: (Totals) -> Int) -> Double {
            Double(count(busy) - count(idle)) / Double(Self.busy.count)
        }
        var counts = [
            "allocations": ofBusy(\.allocations), "peer_bytes": ofBusy(\.peerBytes),
            "frames": ofAlone(\.frames),
        ]
        guard path != .retrieve else { return counts }
        (counts["rows"], counts["entry_bytes"]) = (ofBusy(\.rows), ofBusy(\.entryBytes))
        counts["syncs"] = ofAlone(\.syncs)
        return counts
    }

    /// Runs one window, at whose start the payments go to the nodes in turn.
    private func work(of count: Int, every pause: Duration) throws -> Totals {
        try separateRoles()
        for place in 0..<count {
            let message = nextMessage()
            world.schedule(after: pause * place) { [unowned self] in
                gateway.ask(place % gateway.nodes.count, message) { [unowned self] answer, _ in
                    lastAnswer = answer
                    if answer?.status == 200 { paidCount += 1 }
                }
            }
        }
        let before = try totals()
        try world.run(for: Self.window)
        let after = try totals()
        let body = lastAnswer?.body ?? []
        guard paidCount == sentCount, JSONText(body)?["status"]?.text == "succeeded" else {
            throw WorldFailure.violated(
                "\(paidCount) of \(sentCount) payments were made, and the last answer is "
                    + String(decoding: body, as: UTF8.self), elapsed: world.elapsed)
        }
        return after - before
    }

    /// The counts that do not depend on how the renewals fall into batches.
    private func countRenewals(beside idle: Totals) throws -> [String: Double] {
        let desk = SimulatedOperator(gateway: gateway)
        let client = ShopClient(gateway, origin: WorldBalancer.origin)
        let shop = MailShop(merchant: gateway.merchant, client: client, desk: desk)
        let price = try shop.post(
            "/v1/prices",
            "currency=usd&unit_amount=900&recurring[interval]=month&product_data[name]=News")
        // Within the day, whose end has work of its own.
        let terms =
            "items[0][price]=\(price["id"]?.text ?? "")"
            + "&trial_end=\((price["created"]?.integer ?? 0) + 3600)"
        for _ in 0..<Self.renewalCount {
            let customer = try shop.create(
                "/v1/customers",
                "payment_method=pm_card_visa&invoice_settings[default_payment_method]=pm_card_visa")
            let answer = try shop.post("/v1/subscriptions", "customer=\(customer)&\(terms)")
            if let refusal = answer["error"]?["message"]?.text {
                throw WorldFailure.violated(refusal, elapsed: world.elapsed)
            }
        }
        func paidCount() -> Int64 {
            gateway.nodes.compactMap {
                $0.running?.metrics.value("sunny_invoice_events_total", "paid")
            }.reduce(0, +)
        }
        try world.run(for: Self.window)
        try separateRoles()
        let (before, earlierCount) = (try totals(), paidCount())
        // An invoice is a draft for an hour.
        for hours: Int64 in [1, 3] {
            let end = world.elapsed + Self.window
            _ = try desk.operate {
                try await MoneyOperations($0).ask(.setClock(lead: hours * 3_600_000))
            }
            try world.run(for: end - world.elapsed)
        }
        let work = try totals() - before - idle - idle
        guard paidCount() - earlierCount == Self.renewalCount else {
            throw WorldFailure.violated(
                "\(paidCount() - earlierCount) renewals are paid", elapsed: world.elapsed)
        }
        return [
            "allocations": work.allocations, "rows": work.rows, "entry_bytes": work.entryBytes,
            "peer_bytes": work.peerBytes,
        ].mapValues { Double($0) / Double(Self.renewalCount) }
    }

    private func nextMessage() -> ClientMessage {
        sentCount += 1
        if let retrieved {
            return ClientMessage(
                method: "GET", path: "/v1/payment_intents/\(retrieved)", query: "",
                headers: [("authorization", "Bearer \(gateway.secretKey)")], body: "")
        }
        let plain = "amount=1000&currency=usd&payment_method=pm_card_visa&confirm=true"
        return ClientMessage(
            method: "POST", path: "/v1/payment_intents", query: "",
            headers: [
                ("authorization", "Bearer \(live == nil ? gateway.secretKey : LiveFeatures.key)"),
                ("content-type", "application/x-www-form-urlencoded"),
                ("idempotency-key", "a-payment-with-the-number-\(sentCount)"),
            ], body: live?.sale(sentCount) ?? plain)
    }

    private func totals() throws -> Totals {
        var totals = Totals(allocations: Int(allocationCount()))
        for node in gateway.nodes {
            totals.rows += Int(try node.openStore.counts.rowsChanged)
            guard let traffic = node.peek({ $0.traffic }) else { continue }
            totals.entryBytes += traffic.recordBytes
            totals.peerBytes += traffic.bytes
            totals.frames += traffic.frames
            totals.syncs += traffic.syncs
        }
        return totals
    }

    /// Has the shard led by another node than the owner of the links, as most shards are.
    private func separateRoles() throws {
        let nodes = gateway.nodes
        try SimulatedOperator(gateway: gateway).wait("a transfer of the leadership") {
            let owner = try nodes.firstIndex { node in
                try gateway.status(of: node)?.linkShards.contains { $0.status.isServing } == true
            }
            let leader = nodes.firstIndex { $0.servingTerm(of: gateway.askedGroup) != nil }
            guard let owner, let leader else { return false }
            guard leader == owner else { return true }
            let name = nodes[(leader + 1) % nodes.count].process.name
            nodes[leader].begin { _ = await $0.transfer(shard: 0, to: name) }
            try world.run(for: .seconds(5))
            return false
        }
    }
}

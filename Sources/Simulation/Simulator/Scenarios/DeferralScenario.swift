import Acquirer
import Payments
import Primitives
import Topology

/// A shop sells beyond its offline terms while the acquirer is down, nodes fail and its shard
/// splits. Then the acquirer returns under further faults, and cancellations race the queue.
public enum DeferralScenario {
    private static let outageSeconds = 30
    private static let recoverySeconds = 20
    private static let amountMax: Int64 = 900
    private static let sumMax: Int64 = 9000

    public static func run(seed: UInt64) throws -> MoneyScenario.Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            try play(GatewayWorld(world, nodeCount: 3, shardCount: 1, grows: false))
        }
    }

    private static func play(_ gateway: GatewayWorld) throws -> MoneyScenario.Verdict {
        let (world, desk) = (gateway.world, SimulatedOperator(gateway: gateway))
        let (shop, orders) = (ShopClient(gateway), OperatorOrders(gateway))
        gateway.start()
        shop.send(
            "POST", "/v1/offline_settings",
            "enabled=true&accept_liability=true&limits[usd][max_amount]=\(amountMax)"
                + "&limits[usd][max_sum]=\(sumMax)")
        try desk.wait("the terms") { shop.openCount == 0 }
        gateway.crashAcquirer(.kill)

        let faults = GatewayFaults(gateway, clients: [], script: script(in: world))
        let splitSecond = Int.random(in: 0..<outageSeconds, using: &world.random)
        var deferred: [(id: String, amount: Int64)] = []
        faults.start()
        for second in 0..<outageSeconds {
            if second == splitSecond { orders.split(at: gateway.merchant.stem.slot) }
            for _ in 0..<6 where second % 5 == 0 {
                let amount = Int64.random(in: 100...1000, using: &world.random)
                let card = world.random.chance(1, in: 5) ? "chargeDeclined" : "visa"
                shop.send(
                    "POST", "/v1/payment_intents",
                    "amount=\(amount)&currency=usd&confirm=true&payment_method=pm_card_\(card)"
                ) { answer in
                    guard answer["offline"] != nil, let id = answer["id"]?.text else { return }
                    deferred.append((id, amount))
                }
            }
            try world.run(for: .seconds(1))
        }
        let sum = deferred.reduce(0) { $0 + $1.amount }
        var found = sum > sumMax ? ["P6 \(sum) was deferred, beyond \(sumMax)"] : []

        gateway.restartAcquirer()
        _ = try world.run(limit: world.elapsed + .seconds(1)) { gateway.host != nil }
        gateway.tellAcquirer(.set(Fault(.silence, .authorization, count: 2)))
        for (id, _) in deferred where world.random.chance(1, in: 4) {
            world.schedule(after: .milliseconds(Int.random(in: 0...6000, using: &world.random))) {
                shop.send("POST", "/v1/payment_intents/\(id)/cancel", "")
            }
        }
        try world.run(for: .seconds(recoverySeconds))
        faults.stop()
        try desk.wait("the split") {
            orders.isAtRest && gateway.topology.splits.isEmpty && faults.membership.isAtRest
        }
        let final = try GatewayScenario.settle(gateway, until: world.elapsed + .seconds(600)) {
            shop.openCount == 0
        }

        let offline = final.payments.filter { $0.offline != nil }
        found += GatewayChecks(final, clients: []).violations() + offline.compactMap(fault)
        found += Set(deferred.map(\.id)).subtracting(offline.map { "\($0.id)" }).sorted()
            .map { "P1 \($0) is lost" }
        if try shop.get("/v1/offline_settings")["waiting"]?["count"]?.integer != 0 {
            found.append("P3 payments with an outcome still count for the sum")
        }
        found += gateway.nodes.flatMap(\.process.haltReasons)
            .filter { !SimulatedNode.isOfDeparture($0) }
        var counts = faults.counts
        counts["deferred"] = offline.count
        counts["charged"] = offline.count { $0.amountReceived > 0 }
        counts["canceled"] = offline.count { $0.statusName == .canceled }
        counts["sent_again"] = offline.count { $0.attempts.count > 1 }
        return MoneyScenario.Verdict(traceHash: world.traceHash, counts: counts, violations: found)
    }

    /// The faults of `simulate gateway`, without those that would end the outage.
    private static func script(in world: World) -> [GatewayFault] {
        let now = world.elapsed.wholeMilliseconds
        let back = now + Int64(outageSeconds) * 1000
        return GatewayFault.script(
            seed: world.random.next(), nodeCount: 3, through: back + Int64(recoverySeconds) * 1000
        ).filter { fault in
            if case .killAcquirer = fault.kind { fault.at > back } else { fault.at > now }
        }
    }

    private static func fault(of payment: Payment) -> String? {
        if payment.terms.amount.minorUnits > amountMax { return "P6 \(payment.id) is too large" }
        for attempt in payment.attempts.dropLast() {
            if case .declined(let decline) = attempt.state, !decline.isTransient {
                return "P2 \(payment.id) was sent after a decline"
            }
        }
        guard payment.statusName == .requiresPaymentMethod,
            payment.attempts.count < Payment.deferredReversalCountMax,
            payment.attempts.isEmpty || payment.fallbackCause != nil
        else { return nil }
        switch payment.attempts.last?.state {
        case .declined(let decline) where !decline.isTransient: return nil
        default: return "P3 \(payment.id) failed without an issuer's answer"
        }
    }
}

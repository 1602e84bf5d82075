import Links
import Payments
import Primitives
import ProcessorHost
import Processors
import Topology

/// A shop sends one request under one key: twice at once, and twice when Sunny has forgotten the
/// key. Adyen remembers its own for a week.
public enum ReusedKeyScenario {
    public struct Outcome: Sendable {
        /// Of the four answers.
        public var ids: [String?] = []
        public var statuses: [String?] = []
        /// At Adyen.
        public var holdCount = 0
    }

    public static func run(seed: UInt64) throws -> Outcome {
        try World.simulate(seed: seed) { world in
            let gateway = try GatewayWorld(
                world, nodeCount: 3, shardCount: 1, grows: false, hostForgets: false)
            let adyen = try WorldProcessor(.adyen, payee: .gateway, takesCardNumbers: true, gateway)
            let (balancer, desk) = (WorldBalancer(gateway), SimulatedOperator(gateway: gateway))
            (gateway.otherLinks, gateway.holdSeconds) = ([adyen.link], Hold.lifetimeSeconds)
            gateway.start()
            balancer.start()
            try adyen.start(seed: seed)
            let shop = ShopClient(gateway, origin: WorldBalancer.origin)
            let newest = SupportedVersions.current.newest
            var outcome = Outcome()

            func payTwice() throws {
                try desk.wait("the start") {
                    try gateway.becomesReady(within: .seconds(1))
                        && gateway.nodes.allSatisfy { $0.topology?.version == newest }
                }
                // The nodes compare their clocks.
                try world.run(for: .seconds(5))
                let body =
                    "amount=2000&currency=usd&confirm=true&payment_method=pm_card_visa"
                    + "&capture_method=manual"
                for _ in 0..<2 {
                    shop.send("POST", "/v1/payment_intents", body, key: "order") {
                        outcome.ids.append($0["id"]?.text)
                        outcome.statuses.append($0["status"]?.text)
                    }
                }
                try desk.wait("the payment") { shop.openCount == 0 }
            }

            try payTwice()
            for node in gateway.nodes {
                node.crash(.kill)
                node.process.jumpWallClock(by: .seconds(26 * 3600))
            }
            for node in gateway.nodes { node.restart() }
            try payTwice()
            adyen.peek()
            outcome.holdCount = adyen.lines.count { $0.kind == .hold }
            return withExtendedLifetime(balancer) { outcome }
        }
    }
}

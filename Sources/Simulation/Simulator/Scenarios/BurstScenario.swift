import Node
import Primitives
import Topology

/// One merchant sends many commands of one kind at once, to nodes that are 80 ms apart.
package enum BurstScenario {
    /// The virtual time until the last answer, by kind.
    package static func run(seed: UInt64, count: Int) throws -> [String: Duration] {
        try World.simulate(seed: seed) { world in
            let gateway = try GatewayWorld(world, nodeCount: 3, shardCount: 1, grows: false)
            gateway.spreadOut(40_000...40_000)
            gateway.start()
            try SimulatedOperator(gateway: gateway).wait("the start") {
                try gateway.becomesReady(within: .seconds(30))
                    && gateway.topology.version == gateway.nodes[0].versions.newest
            }
            let client = ShopClient(gateway)
            client.refusals = []
            var times: [String: Duration] = [:]
            @discardableResult
            func burst(_ kind: String, _ path: String, _ form: (Int) -> String) throws -> [String] {
                let begun = world.elapsed
                var ids: [String] = []
                for place in 0..<count {
                    client.send("POST", path, form(place)) { ids.append($0["id"]?.text ?? "") }
                }
                guard try world.run(limit: begun + .seconds(60), until: { ids.count == count })
                else { throw WorldFailure.violated("P7 \(kind) hang", elapsed: world.elapsed) }
                times[kind] = world.elapsed - begun
                return ids
            }
            let card = "payment_method=pm_card_visa&confirm=true"
            let sale = "amount=1000&currency=usd&" + card
            // The first burst waits for the link, and loads the merchant.
            for _ in 0..<2 { try burst("payments", "/v1/payment_intents") { _ in sale } }
            let customers = try burst("customers", "/v1/customers") { _ in "name=Ada" }
            try burst("payments that save a card", "/v1/payment_intents") {
                "\(sale)&customer=\(customers[$0])&setup_future_usage=off_session"
            }
            try burst("setups", "/v1/setup_intents") { "\(card)&customer=\(customers[$0])" }
            try burst("prices", "/v1/prices") {
                "currency=usd&unit_amount=500&product_data[name]=Tea&lookup_key=tea\($0)"
            }
            for customer in customers
            where try client.list("/v1/customers/\(customer)/payment_methods").count != 2 {
                throw WorldFailure.violated("P9 \(customer) lacks a card", elapsed: world.elapsed)
            }
            return times
        }
    }
}

import Environment
import Links
import Node
import Primitives
import Topology

/// Three regions of one node each, which lose their routes to the acquirer. A second link leads
/// nowhere for all of them.
public enum ReachScenario {
    /// Returns the violations.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.adjust = {
            let nowhere = SocketAddress(host: "acquirer", port: 1)
            $0.links.append(LinkOptions(name: "dead", address: nowhere, isLive: false))
        }
        gateway.start()
        try world.run(for: .seconds(30))
        guard let group = gateway.topology.linkGroup(of: "region1") else {
            return ["P9 the region has no links"]
        }
        var found: [String] = []
        func terms() -> [Term?] { gateway.nodes.map { $0.servingTerm(of: group) } }
        /// An idle link notices a lost route by its next echo test.
        func expectOwner(_ place: Int, routed: [Int], _ what: String) throws {
            let before = terms()
            for (number, node) in gateway.nodes.enumerated() {
                if routed.contains(number) {
                    world.fabric.heal(node.process, gateway.acquirer)
                } else {
                    world.fabric.partition(node.process, gateway.acquirer)
                }
            }
            try world.run(for: .seconds(60))
            let settled = before[place] == nil ? terms() : before
            try world.run(for: .seconds(60))
            if settled[place] == nil || terms() != settled {
                found.append("P9 \(what): the owners' terms are \(settled), then \(terms())")
            }
        }
        try expectOwner(0, routed: [0, 1, 2], "no node reaches the second link")
        try expectOwner(2, routed: [2], "only the third node has a route")
        try expectOwner(2, routed: [], "no node has a route")
        try expectOwner(1, routed: [1], "the second node's route is back")
        try expectOwner(1, routed: [0, 1, 2], "the home's route is back, and the link works")
        try expectOwner(0, routed: [0], "only the home has a route")
        return found + gateway.links.violations + gateway.nodes.flatMap(\.process.haltReasons)
    }
}

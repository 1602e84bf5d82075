import Connectors
import Environment
import Links
import Node
import Primitives
import Synchronization

/// A node whose acquirer is slow to answer its sign-on, and an advice that is sent meanwhile.
public enum OpeningLinkScenario {
    /// Whether the advice has reached the connected link, which alone finds that it is empty.
    public static func run(seed: UInt64) throws -> Bool {
        try World.simulate(seed: seed, parameters: WorldParameters()) { world in
            let gateway = try GatewayWorld(world, nodeCount: 1, grows: false)
            gateway.start()
            try world.run(for: .seconds(10))
            gateway.nodes[0].crash(.kill)
            gateway.acquirer.pause(for: .seconds(4))
            gateway.nodes[0].restart()
            try world.run(for: .seconds(2))
            let fence = LinkFence(group: gateway.askedGroup, term: 100)
            let reply = Mutex<LinkReply?>(nil)
            gateway.nodes[0].begin { node in
                let order = LinkOrder(
                    link: "acquirer", message: LinkMessage([]), fence: fence,
                    kind: .advice(undoes: nil, card: nil))
                let given = await node.links.links(of: fence.group)?
                    .send(order, sendBy: node.loop.now + .seconds(10)) { true }
                reply.withLock { $0 = given }
            }
            try world.run(for: .seconds(10))
            return reply.withLock { $0 } == .notSent(.impossible)
        }
    }
}

import Chaos
package import Environment
package import Links
package import MerchantAPI
import Node
package import Payments
import Synchronization

/// A cluster of one region whose only link is a connector's: for tests that bring a connector, and
/// run a processor for it in the same world.
package struct ConnectorWorld {
    private let gateway: GatewayWorld

    /// The address at which the nodes expect the processor.
    package static let processorAddress = SocketAddress(host: "processor", port: 443)

    /// Starts the nodes, and waits until they are ready.
    ///
    /// - Parameter register: adds the connector of this name to those of the program.
    package init(
        _ world: World, nodeCount: Int, connector: String, methods: [Instrument.Kind] = [.card],
        register: (inout ConnectorRegistry) -> Void
    ) throws {
        gateway = try GatewayWorld(
            world, nodeCount: nodeCount, grows: false,
            places: Array(repeating: ChaosCluster.Place(region: "region1"), count: nodeCount))
        register(&gateway.connectors)
        var link = LinkOptions(name: "processor", address: Self.processorAddress, isLive: false)
        link.connector = connector
        link.methods = methods
        gateway.otherLinks = [link]
        gateway.start()
        try waitUntilReady()
    }

    private func waitUntilReady() throws {
        let world = gateway.world
        guard try gateway.becomesReady(within: .seconds(30)) else {
            throw WorldFailure.violated("the nodes are not ready", elapsed: world.elapsed)
        }
    }

    /// Kills the first node, and starts it again.
    package func restart() throws {
        gateway.nodes[0].crash(.kill)
        gateway.nodes[0].restart()
        try waitUntilReady()
    }

    /// A present value of the first node, by its name and labels.
    package func metric(_ name: String) throws -> Int {
        let (world, node) = (gateway.world, gateway.nodes[0])
        let text = Mutex<String?>(nil)
        if let running = node.running {
            node.process.incarnation?.loop.start(running) { running in
                let found = await NodeMetrics(running).presentMetrics()
                text.withLock { $0 = found }
            }
        }
        _ = try world.run(limit: world.elapsed + .seconds(5)) { text.withLock { $0 != nil } }
        let line = text.withLock { $0 }?.split(separator: "\n").first { $0.hasPrefix(name + " ") }
        guard let value = line.flatMap({ Int($0.dropFirst(name.count + 1)) }) else {
            throw WorldFailure.violated("there is no \(name)", elapsed: world.elapsed)
        }
        return value
    }

    /// Sends a merchant's request to the first node, and runs the world until it is answered.
    ///
    /// - Parameter form: the body of a POST; nil for a GET.
    package func request(_ path: String, form: String? = nil) throws -> APIResponse {
        let world = gateway.world
        let message = ClientMessage(
            method: form == nil ? "GET" : "POST", path: path, query: "",
            headers: [
                (name: "authorization", value: "Bearer \(gateway.secretKey)"),
                (name: "content-type", value: "application/x-www-form-urlencoded"),
            ], body: form ?? "", origin: WorldBalancer.origin)
        var answer: APIResponse?
        gateway.ask(0, message) { response, _ in answer = response }
        _ = try world.run(limit: world.elapsed + .seconds(60)) { answer != nil }
        guard let answer else {
            throw WorldFailure.violated("\(path) is not answered", elapsed: world.elapsed)
        }
        return answer
    }
}

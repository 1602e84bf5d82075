package import EdgeWire
import Environment
import Node
import Primitives
import Topology

/// Three members in `eu`, for tests that play an edge message by message.
package struct PeerPortWorld {
    private let gateway: GatewayWorld
    private let process: SimulatedProcess

    /// Starts the members, and waits until they are ready.
    package init(_ world: World) throws {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        self.gateway = gateway
        process = world.addProcess("scripted-edge")
        process.start { _ in }
        gateway.start()
        try SimulatedOperator(gateway: gateway).wait("the start") {
            try gateway.becomesReady(within: .seconds(1))
                && gateway.topology.version.supports(.edges)
        }
    }

    package var secretKey: String { gateway.secretKey }

    /// Opens a channel to the first member.
    package func dial(as name: String, of jurisdiction: String = "eu") throws -> ScriptedEdge {
        try dial(as: name, of: jurisdiction, count: 1)[0]
    }

    package func dial(
        as name: String, of jurisdiction: String = "eu", count: Int
    ) throws -> [ScriptedEdge] {
        let edges = (0..<count).map { _ in ScriptedEdge(process.incarnation!) }
        for edge in edges {
            edge.dial(as: NodeIdentity(cluster: "world", jurisdiction: jurisdiction, edge: name)!)
            try gateway.world.run(for: .milliseconds(5))
        }
        try gateway.world.run(for: .milliseconds(500))
        return edges
    }

    package func revoke(_ name: String) throws {
        let person = SimulatedOperator(gateway: gateway)
        try person.wait("the revocation") {
            person.begin { _ = await $0.change(.revokeEdge(name)) }
            return gateway.topology.revoked.edges.contains(name)
        }
    }

    package func beginStop() { gateway.nodes[0].begin { await $0.stop() } }
}

/// One connection that sends what a test tells it.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
package final class ScriptedEdge: @unchecked Sendable {
    package private(set) var hasEnded = false
    private let incarnation: Incarnation
    private var stream: (any ByteStream)?
    private var frames = EdgeFrames()

    fileprivate init(_ incarnation: Incarnation) { self.incarnation = incarnation }

    fileprivate func dial(as identity: NodeIdentity) {
        let (loop, address) = (incarnation.loop, SocketAddress(host: "node1", port: 7000))
        loop.post { [self] in
            incarnation.network.connect(to: address, timeout: .seconds(1)) { [self] result in
                guard case .success(let plain) = result else { return }
                let channel = PlainChannels(identity: identity).client(to: address.host)
                SecureStream.open(plain, in: channel, loop: loop, timeout: .seconds(1)) {
                    self.stream = try? $0.get()
                    self.stream?.start(Handler(self))
                }
            }
        }
    }

    /// Sends bytes, lets time pass, and returns the replies since the last call.
    package func exchange(_ bytes: [UInt8], for time: Duration) throws -> [EdgeReply] {
        incarnation.loop.post { [self] in stream?.write(bytes) }
        try incarnation.process.world.run(for: time)
        var replies: [EdgeReply] = []
        while let reply = try frames.next(EdgeReply.self) { replies.append(reply) }
        return replies
    }

    private final class Handler: ByteStreamHandler {
        private let edge: ScriptedEdge

        init(_ edge: ScriptedEdge) { self.edge = edge }

        func streamReceived(_ bytes: [UInt8]) { edge.frames.feed(bytes) }
        func streamDrained() {}
        func streamEnded(_ end: StreamEnd) { edge.hasEnded = true }
    }
}

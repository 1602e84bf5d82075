import Cluster
import Environment
import PeerWire
import Primitives
import Simulator
import Synchronization
import Testing

/// Connections between nodes in a world: how they open and end, and what strangers can do.
@Suite("Connections between nodes")
struct PeerConnectionTests {
    /// The messages that a node received.
    private final class Heard: PeerReceiver, Sendable {
        struct State {
            var messages: [PeerMessage] = []
            var endedLinkCount = 0
            var failures: [PeerConnections.Failure] = []
            var hellos: [PeerHello] = []
            var refusals: [PeerRefusal] = []
            var guestAsks: [PeerAsk] = []
        }

        private let state = Mutex(State())
        private let own: MemberID
        private let cluster: ClusterID
        /// Members that it rejects.
        private let departed: Set<MemberID>

        init(_ own: MemberID, _ cluster: ClusterID, departed: Set<MemberID>) {
            self.own = own
            self.cluster = cluster
            self.departed = departed
        }

        var refusesClassical: Bool { true }

        var hello: PeerHello {
            PeerHello(
                cluster: cluster, member: own, token: 1, foundingChecksum: 2, topologyEpoch: 3)
        }

        func refusal(of hello: PeerHello) -> PeerRefusal? {
            if hello.cluster != cluster { return .otherCluster }
            return departed.contains(hello.member) ? .departed(successor: MemberID(9)) : nil
        }

        func heard(_ hello: PeerHello) { state.withLock { $0.hellos.append(hello) } }

        func wasRefused(_ refusal: PeerRefusal, by member: MemberID) {
            state.withLock { $0.refusals.append(refusal) }
        }

        func guestAsked(_ ask: PeerAsk, by identity: NodeIdentity) async -> AskAnswer {
            state.withLock { $0.guestAsks.append(ask) }
            return .answer([UInt8](identity.name.utf8))
        }

        var now: State { state.withLock { $0 } }

        func received(_ message: PeerMessage, from member: MemberID) {
            state.withLock { $0.messages.append(message) }
        }

        func connectionOpened(_ member: MemberID) {}

        func connectionClosed(_ member: MemberID) { state.withLock { $0.endedLinkCount += 1 } }

        func note(_ failure: PeerConnections.Failure) {
            state.withLock { $0.failures.append(failure) }
        }
    }

    /// A node that has only its connections.
    private struct Peer {
        let process: SimulatedProcess
        let connections: PeerConnections
        let heard: Heard
    }

    private static let cluster = ClusterID(7)

    private static func members(_ own: UInt64, of count: UInt64 = 2) -> ClusterMembers {
        ClusterMembers(
            cluster: cluster, own: MemberID(own),
            all: (1...count).map { number in
                ClusterMember(
                    id: MemberID(number), name: "n\(number)", region: "eu",
                    address: SocketAddress(host: "n\(number)", port: 7000))
            })
    }

    /// Starts a node with the name of `own` and the certificate of `identity`.
    private static func start(
        _ world: World, _ members: ClusterMembers, as identity: NodeIdentity? = nil,
        departed: Set<MemberID> = []
    ) throws -> Peer {
        let own = try #require(members[members.own])
        let identity = try #require(
            identity ?? NodeIdentity(cluster: "c", region: own.region, name: own.name))
        let process = world.addProcess(own.name)
        let heard = Heard(members.own, members.cluster, departed: departed)
        let made = Mutex<PeerConnections?>(nil)
        process.start { incarnation in
            let connections = PeerConnections(
                members: members, loop: incarnation.loop, network: incarnation.network,
                channels: PlainChannels(identity: identity), random: incarnation.random,
                onFailure: { _, failure in heard.note(failure) })
            made.withLock { $0 = connections }
            do {
                try connections.listen(on: own.address)
            } catch {
                world.fail("\(error)")
            }
            incarnation.loop.start(connections) { $0.start(receiver: heard) }
        }
        try world.run(for: .milliseconds(1))
        return Peer(process: process, connections: try #require(made.withLock { $0 }), heard: heard)
    }

    private static func onLoop(
        of peer: Peer, _ action: @escaping @Sendable (PeerConnections) -> Void
    ) throws {
        let loop = try #require(peer.process.incarnation?.loop)
        let connections = peer.connections
        loop.post { action(connections) }
    }

    private static func connected(_ peer: Peer, _ world: World) throws -> [MemberID] {
        let found = Mutex<[MemberID]>([])
        try onLoop(of: peer) { connections in
            connections.assumeIsolated { connections in
                found.withLock { $0 = connections.connected }
            }
        }
        try world.run(for: .milliseconds(1))
        return found.withLock { $0 }
    }

    @Test("two nodes have one link, and it carries both ways")
    func oneLink() throws {
        try World.simulate(seed: 1) { world in
            let first = try Self.start(world, Self.members(1))
            let second = try Self.start(world, Self.members(2))
            try world.run(for: .seconds(1))
            #expect(try Self.connected(first, world) == [MemberID(2)])
            #expect(try Self.connected(second, world) == [MemberID(1)])
            let ask = PeerAsk(
                id: 5, group: GroupID(3), budget: .seconds(2), payload: [1, 2, 3])
            try Self.onLoop(of: first) { #expect($0.post(.ask(ask), to: MemberID(2))) }
            try Self.onLoop(of: second) {
                #expect($0.post(.answer(5, .moved(to: MemberID(1))), to: MemberID(1)))
            }
            try world.run(for: .milliseconds(100))
            #expect(second.heard.now.messages == [.ask(ask)])
            #expect(first.heard.now.messages == [.answer(5, .moved(to: MemberID(1)))])
        }
    }

    @Test("a link over which nothing comes is given up, and comes back")
    func silence() throws {
        try World.simulate(seed: 2) { world in
            let first = try Self.start(world, Self.members(1))
            let second = try Self.start(world, Self.members(2))
            try world.run(for: .seconds(1))
            world.fabric.partition(first.process, second.process)
            try world.run(for: .seconds(8))
            #expect(first.heard.now.failures.contains(.silent))
            #expect(second.heard.now.failures.contains(.silent))
            #expect(first.heard.now.endedLinkCount == 1)
            #expect(try Self.connected(first, world).isEmpty)
            world.fabric.heal(first.process, second.process)
            try world.run(for: .seconds(8))
            #expect(try Self.connected(first, world) == [MemberID(2)])
            #expect(try Self.connected(second, world) == [MemberID(1)])
        }
    }

    @Test("a peer that starts again replaces the link that it has forgotten")
    func replaced() throws {
        try World.simulate(seed: 3) { world in
            let first = try Self.start(world, Self.members(1))
            let second = try Self.start(world, Self.members(2))
            try world.run(for: .seconds(1))
            // The second gets no notice that the first's machine is gone.
            first.process.restart(.powerLoss)
            try world.run(for: .seconds(1))
            #expect(second.heard.now.endedLinkCount == 1)
            #expect(try Self.connected(second, world) == [MemberID(1)])
        }
    }

    @Test("a peer without a certificate of the cluster, or with another's name, is rejected")
    func strangers() throws {
        let identities = [
            NodeIdentity(cluster: "other", region: "eu", name: "n1"),
            NodeIdentity(cluster: "c", region: "eu", name: "nobody"),
            NodeIdentity(cluster: "c", region: "us", name: "n1"),
        ]
        for identity in identities {
            try World.simulate(seed: 4) { world in
                let stranger = try Self.start(world, Self.members(1), as: identity)
                let second = try Self.start(world, Self.members(2))
                try world.run(for: .seconds(2))
                #expect(try Self.connected(second, world).isEmpty)
                #expect(!second.heard.now.failures.isEmpty)
                try Self.onLoop(of: stranger) {
                    _ = $0.post(.groups([1, 2, 3]), to: MemberID(2))
                }
                try world.run(for: .seconds(1))
                #expect(second.heard.now.messages.isEmpty)
            }
        }
    }

    @Test("a node that has moved dials its lower peers, and is connected by that")
    func knocking() throws {
        try World.simulate(seed: 5) { world in
            // The first dials the second where nothing listens.
            let second = Self.members(2).all[1]
            let elsewhere = ClusterMember(
                id: second.id, name: second.name, region: second.region,
                address: SocketAddress(host: "n2", port: 9))
            let lost = ClusterMembers(
                cluster: Self.cluster, own: MemberID(1), all: [Self.members(1).all[0], elsewhere])
            let one = try Self.start(world, lost)
            let two = try Self.start(world, Self.members(2))
            try world.run(for: .seconds(2))
            #expect(try Self.connected(two, world).isEmpty)
            try world.run(for: .seconds(8))
            #expect(try Self.connected(one, world) == [MemberID(2)])
            #expect(try Self.connected(two, world) == [MemberID(1)])
            // Found again, it has one link.
            try Self.onLoop(of: one) { $0.update(Self.members(1)) }
            try world.run(for: .seconds(5))
            #expect(try Self.connected(one, world) == [MemberID(2)])
            #expect(try Self.connected(two, world) == [MemberID(1)])
        }
    }

    @Test("a disk that has departed is told so, and gets no link")
    func departed() throws {
        try World.simulate(seed: 7) { world in
            let first = try Self.start(world, Self.members(1))
            let second = try Self.start(world, Self.members(2), departed: [MemberID(1)])
            try world.run(for: .seconds(2))
            #expect(first.heard.now.refusals.contains(.departed(successor: MemberID(9))))
            #expect(try Self.connected(first, world).isEmpty)
            #expect(try Self.connected(second, world).isEmpty)
            #expect(second.heard.now.hellos.isEmpty)
        }
    }

    @Test("a node of another cluster gets no link, whatever its certificate says")
    func otherCluster() throws {
        try World.simulate(seed: 8) { world in
            let own = Self.members(1)
            let other = ClusterMembers(cluster: ClusterID(8), own: own.own, all: own.all)
            let first = try Self.start(world, other)
            let second = try Self.start(world, Self.members(2))
            try world.run(for: .seconds(2))
            #expect(first.heard.now.refusals.first == .otherCluster)
            #expect(try Self.connected(second, world).isEmpty)
        }
    }

    @Test("connections follow the members: new ones are dialled, and those who are gone are let go")
    func changingMembers() throws {
        try World.simulate(seed: 9) { world in
            let first = try Self.start(world, Self.members(1, of: 2))
            let second = try Self.start(world, Self.members(2, of: 3))
            _ = try Self.start(world, Self.members(3, of: 3))
            try world.run(for: .seconds(1))
            #expect(try Self.connected(first, world) == [MemberID(2)])
            try Self.onLoop(of: first) { $0.update(Self.members(1, of: 3)) }
            try world.run(for: .seconds(1))
            #expect(try Self.connected(first, world) == [MemberID(2), MemberID(3)])
            let without = Self.members(1, of: 3).all.filter { $0.id != MemberID(2) }
            try Self.onLoop(of: first) {
                $0.update(ClusterMembers(cluster: Self.cluster, own: MemberID(1), all: without))
            }
            try world.run(for: .seconds(3))
            #expect(try Self.connected(first, world) == [MemberID(3)])
            #expect(second.heard.now.endedLinkCount == 1)
        }
    }

    @Test("bytes that are no handshake end their stream and nothing else")
    func garbage() throws {
        try World.simulate(seed: 6) { world in
            let second = try Self.start(world, Self.members(2))
            let attacker = world.addProcess("attacker")
            attacker.start { incarnation in
                for number in 0..<200 as Range<UInt8> {
                    incarnation.network.connect(
                        to: SocketAddress(host: "n2", port: 7000), timeout: .seconds(1)
                    ) { result in
                        guard case .success(let stream) = result else { return }
                        stream.start(Ignoring())
                        stream.write((0..<64).map { $0 &* 31 &+ number })
                    }
                }
            }
            try world.run(for: .seconds(3))
            let first = try Self.start(world, Self.members(1))
            try world.run(for: .seconds(3))
            #expect(second.heard.now.messages.isEmpty)
            #expect(second.heard.now.failures.count >= 200)
            #expect(try Self.connected(first, world) == [MemberID(2)])
        }
    }

    @Test("what a peer says that is no message ends its link")
    func mistakes() throws {
        let frames: [PeerFrame] = [
            PeerFrame(header: PeerFrameHeader(kind: .init(rawValue: 99)), payload: []),
            PeerFrame(header: PeerFrameHeader(kind: .init(rawValue: 3)), payload: [1]),
            PeerFrame(
                header: PeerFrameHeader(kind: .init(rawValue: 4), requestID: 1), payload: []),
            PeerFrame(
                header: PeerFrameHeader(kind: .init(rawValue: 4), requestID: 1), payload: [9]),
        ]
        for frame in frames {
            #expect(throws: DecodingError.self) { try PeerMessage(frame) }
        }
    }
}

private final class Ignoring: ByteStreamHandler, Sendable {
    func streamReceived(_ bytes: [UInt8]) {}
    func streamDrained() {}
    func streamEnded(_ end: StreamEnd) {}
}

import Environment
import Primitives
import Topology

/// Delays the departure of removed nodes while they answer requests, for which they need their
/// peers. It runs at the topology's leader; a new leader asks again.
actor DrainWatch: LoopActor {
    private enum State { case draining, drained }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let node: ClusterNode
    private let isDraining: @Sendable (String) async -> Bool
    private var states: [MemberID: State] = [:]

    /// The requests of edges, and then those of the listeners, take 30 seconds at most.
    private static let waitMax = Duration.seconds(60)

    init(_ node: ClusterNode, isDraining: @escaping @Sendable (String) async -> Bool) {
        self.node = node
        self.isDraining = isDraining
        loop = node.loop
    }

    /// The nodes that may depart now. Begins to ask the other departing ones.
    func drained(in topology: Topology, present: Set<MemberID>) -> Set<MemberID> {
        states = states.filter { topology[$0.key] != nil }
        for record in topology.nodes
        where record.standing == .leaving && states[record.id] == nil
            && topology.isDeparting(record.id)
        {
            guard present.contains(record.id) else {
                states[record.id] = .drained
                continue
            }
            states[record.id] = .draining
            loop.spawn { await self.follow(record) }
        }
        return Set(states.filter { $0.value == .drained }.keys)
    }

    private func follow(_ record: NodeRecord) async {
        let end = loop.now + Self.waitMax
        while loop.now < end, await isDraining(record.name) {
            await loop.sleep(for: .milliseconds(100))
        }
        // A move that began meanwhile may have kept the node from beginning.
        states[record.id] = node.confirmedTopology.isDeparting(record.id) ? .drained : nil
    }
}

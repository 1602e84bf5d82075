import Edge
import Environment
import Primitives
import Telemetry

/// An edge on a machine of its own. Nothing of it outlives a crash.
final class SimulatedEdge {
    let process: SimulatedProcess
    /// Nil while it is down.
    private(set) var running: EdgeService?
    private var seeds: [MemberAddress]
    private let identity: NodeIdentity

    init(_ world: World, number: Int, jurisdiction: String, seeds: [MemberAddress]) {
        process = world.addProcess("edge\(number)")
        self.seeds = seeds
        identity = NodeIdentity(cluster: "world", jurisdiction: jurisdiction, edge: process.name)!
    }

    /// The names of the members that it is connected to.
    var connected: [String] {
        guard let running, let loop = process.incarnation?.loop else { return [] }
        return process.world.peek(on: loop) { running.onLoop { $0.status.connected } }
    }

    var isReady: Bool { !connected.isEmpty }

    func start() {
        process.start { [unowned self] incarnation in
            let environment = EdgeEnvironment(
                loop: incarnation.loop, network: incarnation.network,
                channels: PlainChannels(identity: identity), random: incarnation.random,
                onChange: { _, _ in })
            let service = EdgeService(
                seeds: seeds, instance: "\(incarnation.number)", release: "simulated",
                trustedProxies: [], in: environment, metrics: MetricRegistry())
            running = service
            incarnation.loop.start(service) { $0.start() }
        }
    }

    /// Gives it another cluster's members, which takes a restart.
    func point(at seeds: [MemberAddress]) {
        self.seeds = seeds
        guard running != nil else { return }
        crash(.kill)
        restart()
    }

    func crash(_ kind: CrashKind) {
        guard running != nil else { return }
        running = nil
        process.crash(kind)
    }

    func restart() {
        if running == nil { process.restart() }
    }
}

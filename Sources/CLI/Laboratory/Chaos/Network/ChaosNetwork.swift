import Chaos
import CommandKit
import ConfigText
import Environment
import Glibc
import Primitives
import Synchronization

/// The network between the processes of a scenario, which the harness can break.
protocol ChaosNetwork: Sendable {
    /// Makes a machine's port reachable through the faults; returns the port that callers dial.
    func expose(_ port: UInt16, of machine: ChaosMachine) throws(CommandFailure) -> UInt16
    /// Runs `body` so that its sockets and child processes are the machine's.
    func on<Result, Failure>(
        _ machine: ChaosMachine, _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result
    func set(_ faults: TroubledWay.Faults, of way: ChaosWay)
    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int
    /// Ends the connections of these directions with a reset; returns how many there were.
    func reset(_ ways: [ChaosWay]) -> Int
    func close()
}

extension ChaosMachine {
    /// The address of the harness itself: of the customers, and the shop's server.
    static let harnessHost = "127.0.1.200"

    /// Each machine has an address of the loopback, as admin and control ports require.
    var host: String {
        switch self {
        case .node(let number): "127.0.1.\(number + 1)"
        case .acquirer, .counterpart: "127.0.1.100"
        }
    }
}

/// The faults and distances of all directions, for any thread.
final class TroubledWays: Sendable {
    private struct State {
        var ways: [ChaosWay: TroubledWay] = [:]
        var random: SeededRandom
    }

    let cluster: ChaosCluster
    private let state: Mutex<State>
    private let begun = ContinuousClock.now

    init(_ scenario: ChaosScenario) {
        cluster = scenario.cluster
        state = Mutex(State(random: SeededRandom(seed: scenario.seed)))
    }

    func machine(at host: String) -> ChaosMachine? { cluster.machines.first { $0.host == host } }

    func with<Result: Sendable>(_ way: ChaosWay, _ body: (inout TroubledWay) -> Result) -> Result {
        state.withLock { body(&$0.ways[way, default: TroubledWay()]) }
    }

    /// Damages the bytes if that is their fate. Its delay is the faults' alone.
    func pass(
        _ bytes: inout [UInt8], isClosing: Bool, on carrier: TroubledWay.Carrier, _ way: ChaosWay
    ) -> TroubledWay.Fate {
        let count = bytes.count
        let (fate, place) = state.withLock { state in
            var random = state.random
            defer { state.random = random }
            let fate = state.ways[way, default: TroubledWay()].pass(
                byteCount: count, isClosing: isClosing, on: carrier, at: .now - begun, &random)
            return (fate, Int.random(in: 0..<max(1, count), using: &random))
        }
        if fate.isDamaged { bytes[place] ^= 1 }
        return fate
    }
}

/// Sends bytes of its own between the machines, through the same faults as their traffic.
struct NetworkProbe: Sendable {
    private let network: any ChaosNetwork
    private let cluster: ChaosCluster
    private var echoes: [ChaosMachine: (server: LocalServer, port: UInt16)] = [:]

    /// Beyond the round trips of connecting and the echo: the time of a busy machine.
    private static let slack = Duration.milliseconds(200)

    init(_ network: any ChaosNetwork, _ cluster: ChaosCluster) throws(CommandFailure) {
        self.network = network
        self.cluster = cluster
        for machine in cluster.machines {
            let server = try network.on(machine) { () throws(CommandFailure) in
                try LocalServer(host: machine.host)
            }
            server.start { descriptor, _ in
                var byte: UInt8 = 0
                if recv(descriptor, &byte, 1, 0) == 1 {
                    _ = LocalSocket.sendAll(descriptor, [byte])
                }
            }
            echoes[machine] = (server, try network.expose(server.address.port, of: machine))
        }
    }

    /// Whether a byte comes back as quickly as the distance allows.
    func passes(_ way: ChaosWay) -> Bool {
        guard let port = echoes[way.to]?.port else { return false }
        let address = SocketAddress(host: way.to.host, port: port)
        let deadline = ContinuousClock.now + cluster.distance(way) * 4 + Self.slack
        let connection = network.on(way.from) {
            LocalSocket.connect(to: address, from: way.from.host, seconds: 3)
        }
        guard let connection else { return false }
        defer { Glibc.close(connection) }
        var byte: UInt8 = 0
        return LocalSocket.sendAll(connection, [42]) && recv(connection, &byte, 1, 0) == 1
            && byte == 42 && .now <= deadline
    }

    func close() { for echo in echoes.values { echo.server.close() } }
}

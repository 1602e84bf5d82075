import Chaos
import CommandKit
import ConfigText
import Environment
import Foundation
import Glibc
import Synchronization

/// The network of the back-end `proxy`: relays every connection between the processes. It needs no
/// privileges: the processes dial its ports, and it knows a caller by its address.
///
/// Each direction of a connection has a thread that reads and one that writes, with a queue between
/// them in which data waits for its time: a delay does not make a connection narrower.
final class ConnectionRelay: ChaosNetwork {
    private let ways: TroubledWays
    private let servers = Mutex([LocalServer]())
    /// By the caller's descriptor. A connection is here for as long as its descriptors are open.
    private let connections = Mutex([Int32: (way: ChaosWay, target: Int32)]())

    init(_ scenario: ChaosScenario) { ways = TroubledWays(scenario) }

    func expose(_ port: UInt16, of machine: ChaosMachine) throws(CommandFailure) -> UInt16 {
        let server = try LocalServer(host: machine.host)
        servers.withLock { $0.append(server) }
        server.start { [self] caller, host in
            // A caller that is no part of the scenario is relayed without faults.
            let way = ChaosWay(from: ways.machine(at: host) ?? machine, to: machine)
            relay(caller, way, to: SocketAddress(host: machine.host, port: port))
        }
        return server.address.port
    }

    func on<Result, Failure>(
        _ machine: ChaosMachine, _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result { try body() }

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        ways.with(way) { $0.faults = faults }
    }

    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int {
        ways.with(way) { $0.metCount(of: fault) }
    }

    func reset(_ ways: [ChaosWay]) -> Int {
        connections.withLock { connections in
            let met = connections.filter {
                ways.contains($0.value.way) || ways.contains($0.value.way.back)
            }
            for end in met.flatMap({ [$0.key, $0.value.target] }) {
                LocalSocket.resetAtClose(end)
                shutdown(end, Int32(SHUT_RDWR))
            }
            return met.count
        }
    }

    func close() {
        for server in servers.withLock({ $0 }) { server.close() }
        servers.withLock { $0 = [] }
    }

    private func waitWhileCut(_ way: ChaosWay) {
        while ways.with(way, { $0.isCut }) {
            ways.with(way) { $0.noteHeld() }
            usleep(10_000)
        }
    }

    /// Returns when both directions have ended.
    private func relay(_ caller: Int32, _ way: ChaosWay, to address: SocketAddress) {
        waitWhileCut(way)
        waitWhileCut(way.back)
        guard let target = LocalSocket.connect(to: address, seconds: 5) else { return }
        defer { Glibc.close(target) }
        connections.withLock { $0[caller] = (way, target) }
        defer { connections.withLock { $0[caller] = nil } }
        let ended = DispatchSemaphore(value: 0)
        for (source, sink, way) in [(caller, target, way), (target, caller, way.back)] {
            LocalSocket.sendAtOnce(sink)
            LocalSocket.waitForever(source)
            let queue = RelayQueue()
            Thread.detachNewThread { [self] in read(source, way, into: queue) }
            Thread.detachNewThread { [self] in
                write(queue, way, from: source, to: sink)
                ended.signal()
            }
        }
        ended.wait()
        ended.wait()
    }

    private func read(_ source: Int32, _ way: ChaosWay, into queue: RelayQueue) {
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = recv(source, &buffer, buffer.count, 0)
            if count < 0, errno == EINTR { continue }
            var bytes = Array(buffer[..<max(0, count)])
            let fate = ways.pass(&bytes, isClosing: count <= 0, on: .stream, way)
            let arrival = ContinuousClock.now + ways.cluster.distance(way)
            queue.push(RelayQueue.Piece(bytes: bytes, arrival: arrival, delay: fate.delay))
            guard count > 0 else { return }
        }
    }

    private func write(_ queue: RelayQueue, _ way: ChaosWay, from source: Int32, to sink: Int32) {
        while true {
            let piece = queue.pop()
            // A delay ends with its fault.
            while case let delay = ways.with(way, { $0.faults.isEmpty ? .zero : piece.delay }),
                case let rest = piece.arrival + delay - .now, rest > .zero
            {
                usleep(UInt32(min(100_000, rest / .microseconds(1))))
            }
            waitWhileCut(way)
            guard !piece.bytes.isEmpty else { break }
            if !LocalSocket.sendAll(sink, piece.bytes) { shutdown(source, Int32(SHUT_RD)) }
        }
        shutdown(sink, Int32(SHUT_WR))
    }
}

/// Data on its way, in order.
private final class RelayQueue: Sendable {
    struct Piece {
        /// Empty for the end.
        let bytes: [UInt8]
        /// Without faults.
        let arrival: ContinuousClock.Instant
        let delay: Duration
    }

    private let pieces = Mutex([Piece]())
    private let filled = DispatchSemaphore(value: 0)
    /// At most 64 MiB; then the sender waits, as for a full window.
    private let room = DispatchSemaphore(value: 1024)

    func push(_ piece: Piece) {
        room.wait()
        pieces.withLock { $0.append(piece) }
        filled.signal()
    }

    func pop() -> Piece {
        filled.wait()
        defer { room.signal() }
        return pieces.withLock { $0.removeFirst() }
    }
}

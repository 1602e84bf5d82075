import Chaos
import ConfigText
import Foundation
import Glibc
import HeapModule
import Synchronization

/// The network of the back-end `host`: a namespace for each machine, so that the kernel's own TCP
/// meets the faults. Partitions are rules of nftables at the receiver. All other faults happen to
/// the IP packets, which one thread carries between the namespaces; so no `netem` is needed.
final class PacketSwitch: ChaosNetwork {
    private struct Packet: Comparable {
        let due: ContinuousClock.Instant
        let number: Int
        let bytes: [UInt8]
        let tunnel: Int32

        static func < (first: Packet, second: Packet) -> Bool {
            (first.due, first.number) < (second.due, second.number)
        }
    }

    /// A namespace, and its machine; nil for the harness, whose packets meet no faults.
    private typealias Port = (machine: ChaosMachine?, namespace: NetworkNamespace)

    private let ways: TroubledWays
    /// By host.
    private let ports: [String: Port]
    private let isClosed = Atomic(false)

    /// About 150 MB; beyond it packets are dropped, as by any switch.
    private static let queuedCountMax = 100_000

    /// The calling thread stays in the harness's namespace.
    init(_ scenario: ChaosScenario) throws(CommandFailure) {
        ways = TroubledWays(scenario)
        let own = try NetworkNamespace(host: ChaosMachine.harnessHost)
        var ports: [String: Port] = [ChaosMachine.harnessHost: (nil, own)]
        for machine in scenario.cluster.machines {
            ports[machine.host] = (machine, try NetworkNamespace(host: machine.host))
        }
        self.ports = ports
        own.enter()
        Thread.detachNewThread { [self] in carry() }
    }

    private func namespace(_ machine: ChaosMachine) -> NetworkNamespace {
        // Every machine of the scenario has a port.
        ports[machine.host]!.namespace
    }

    func expose(_ port: UInt16, of machine: ChaosMachine) -> UInt16 { port }

    func on<Result, Failure>(
        _ machine: ChaosMachine, _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result { try namespace(machine).inside(body) }

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        let wasCut = ways.with(way) { $0.isCut }
        ways.with(way) { $0.faults = faults }
        guard wasCut != ways.with(way, { $0.isCut }) else { return }
        let cut = ways.cluster.machines.filter { sender in
            ways.with(ChaosWay(from: sender, to: way.to)) { $0.isCut }
        }
        // A rule that fails leaves its step without a proof, or is found by the probes.
        try? namespace(way.to).cut(cut.map(\.host))
    }

    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int {
        fault.cuts ? namespace(way.to).droppedCount : ways.with(way) { $0.metCount(of: fault) }
    }

    func reset(_ ways: [ChaosWay]) -> Int {
        ways.reduce(0) { $0 + namespace($1.from).reset($1.to.host) }
    }

    func close() { isClosed.store(true, ordering: .relaxed) }

    private func carry() {
        let senders = Array(ports.values)
        var waits = senders.map {
            pollfd(fd: $0.namespace.tunnel, events: Int16(POLLIN), revents: 0)
        }
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        var queue = Heap<Packet>()
        var number = 0
        while !isClosed.load(ordering: .relaxed) {
            let pause = queue.min.map { ($0.due - .now) / .milliseconds(1) } ?? 100
            poll(&waits, nfds_t(senders.count), Int32(min(100, max(0, pause.rounded(.up)))))
            for (sender, wait) in zip(senders, waits) where wait.revents != 0 {
                let count = read(wait.fd, &buffer, buffer.count)
                guard count > 0, queue.count < Self.queuedCountMax else { continue }
                number += 1
                for packet in route(Array(buffer[..<count]), number, from: sender.machine) {
                    queue.insert(packet)
                }
            }
            while let packet = queue.min, packet.due <= .now {
                queue.removeMin()
                _ = write(packet.tunnel, packet.bytes, packet.bytes.count)
            }
        }
    }

    /// The copies of a packet that arrive. The offsets are those of RFC 791 and RFC 9293.
    private func route(_ bytes: [UInt8], _ number: Int, from sender: ChaosMachine?) -> [Packet] {
        guard bytes.count >= 20, bytes[0] >> 4 == 4,
            let receiver = ports[bytes[16..<20].map { "\($0)" }.joined(separator: ".")]
        else { return [] }
        let tunnel = receiver.namespace.tunnel
        guard let sender, let machine = receiver.machine else {
            return [Packet(due: .now, number: number, bytes: bytes, tunnel: tunnel)]
        }
        let way = ChaosWay(from: sender, to: machine)
        let flags = bytes.dropFirst(Int(bytes[0] & 15) * 4 + 13).first ?? 0
        let finOrReset: UInt8 = 0b101
        var bytes = bytes
        let fate = ways.pass(&bytes, isClosing: flags & finOrReset != 0, on: .packets, way)
        let due = ContinuousClock.now + ways.cluster.distance(way) + fate.delay
        return Array(
            repeating: Packet(due: due, number: number, bytes: bytes, tunnel: tunnel),
            count: fate.copyCount)
    }
}

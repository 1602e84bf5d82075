import Chaos
import Environment
import Primitives

/// One direction between two processes.
final class Link {
    var latency: LatencyModel
    /// The faults of a chaos scenario.
    var way = TroubledWay()
    var isCut = false
    var stalledUntilNanoseconds: Int64 = 0
    /// Data that arrived while the link was blocked. The senders' windows bound it.
    var held: [() -> Void] = []

    init(latency: LatencyModel) {
        self.latency = latency
    }

    func isBlocked(at nanoseconds: Int64) -> Bool {
        isCut || stalledUntilNanoseconds > nanoseconds
    }
}

/// The network between all processes of a world. A process's name is its host name.
///
/// Blocked data is delivered later, as TCP retransmits; a sender whose bytes stay unacknowledged
/// too long gives its stream up.
//
// Proof of `Sendable`: used on the world's thread only: by simulated networks and streams, whose
// entries check it, and by the scenario.
public final class NetworkFabric: @unchecked Sendable {
    private struct Pair: Hashable {
        let from: Int
        let to: Int
    }

    /// Set by the world that owns it, as it begins.
    unowned var world: World!
    private var links: [Pair: Link] = [:]
    private var listeners: [SocketAddress: SimulatedListener] = [:]
    /// Streams that may still be open, oldest first.
    private var streams: [SimulatedStream] = []
    private var nextPort: UInt16 = 40_000
    private var streamCount = 0
    var random: SeededRandom

    init(random: SeededRandom) {
        self.random = random
    }

    // MARK: Faults

    /// Lets nothing pass from one process to another, until `heal`.
    public func cut(from sender: SimulatedProcess, to receiver: SimulatedProcess) {
        world.requireThread()
        link(from: sender, to: receiver).isCut = true
    }

    /// Lets nothing pass between two processes, until `heal`.
    public func partition(_ first: SimulatedProcess, _ second: SimulatedProcess) {
        cut(from: first, to: second)
        cut(from: second, to: first)
    }

    /// Ends every fault between two processes, in both directions.
    public func heal(_ first: SimulatedProcess, _ second: SimulatedProcess) {
        world.requireThread()
        for link in [link(from: first, to: second), link(from: second, to: first)] {
            link.isCut = false
            link.stalledUntilNanoseconds = 0
            release(link)
        }
    }

    /// Replaces a scenario's faults of one direction.
    func set(
        _ faults: TroubledWay.Faults, from sender: SimulatedProcess, to receiver: SimulatedProcess
    ) {
        let link = link(from: sender, to: receiver)
        link.way.faults = faults
        link.isCut = link.way.isCut
        release(link)
    }

    /// Ends all faults.
    public func healAll() {
        for first in world.processes {
            for second in world.processes where first.identifier < second.identifier {
                heal(first, second)
            }
        }
    }

    /// Lets nothing pass from one process to another for `duration`.
    public func stall(
        from sender: SimulatedProcess, to receiver: SimulatedProcess, for duration: Duration
    ) {
        world.requireThread()
        let link = link(from: sender, to: receiver)
        let end = world.elapsedNanoseconds + duration.wholeNanoseconds
        link.stalledUntilNanoseconds = max(link.stalledUntilNanoseconds, end)
        world.schedule(.link, subject: 0, atNanoseconds: end) { [self] in release(link) }
    }

    /// Breaks every stream between two processes with a reset, on both sides at once. Returns how
    /// many ends there were.
    @discardableResult
    public func resetStreams(_ first: SimulatedProcess, _ second: SimulatedProcess) -> Int {
        world.requireThread()
        let broken = streams.filter { $0.joins(first, second) && !$0.isEnded }
        for stream in broken { stream.fail(.reset(reason: "connection reset by peer")) }
        return broken.count
    }

    /// Sets how long bytes take from one process to the other and back.
    public func setLatency(
        _ first: SimulatedProcess, _ second: SimulatedProcess, _ latency: LatencyModel
    ) {
        world.requireThread()
        link(from: first, to: second).latency = latency
        link(from: second, to: first).latency = latency
    }

    // MARK: For networks and streams

    /// Carries something from a process's machine to another's; it happens there on arrival.
    func carry(
        _ kind: StepKind, from sender: SimulatedProcess, to receiver: SimulatedProcess,
        notBefore earliest: Int64 = 0, _ arrival: @escaping () -> Void
    ) -> Int64 {
        carry(
            kind, over: link(from: sender, to: receiver), to: receiver, notBefore: earliest,
            arrival)
    }

    /// The same over a link that was looked up before.
    func carry(
        _ kind: StepKind, over link: Link, to receiver: SimulatedProcess,
        notBefore earliest: Int64 = 0, fate: TroubledWay.Fate? = nil,
        _ arrival: @escaping () -> Void
    ) -> Int64 {
        let delay = (fate ?? self.fate(on: link))?.delay.wholeNanoseconds ?? 0
        let time = max(world.elapsedNanoseconds + link.latency.draw(&random) + delay, earliest)
        world.schedule(kind, subject: receiver.identifier, atNanoseconds: time) {
            [world = world!] in
            if link.isBlocked(at: world.elapsedNanoseconds) {
                link.way.noteHeld()
                link.held.append(arrival)
            } else {
                arrival()
            }
        }
        return time
    }

    /// Nil for a link without faults of a scenario.
    func fate(on link: Link, byteCount: Int = 0, isClosing: Bool = false) -> TroubledWay.Fate? {
        guard !link.way.faults.isEmpty else { return nil }
        return link.way.pass(
            byteCount: byteCount, isClosing: isClosing, on: .stream, at: world.elapsed, &random)
    }

    func listener(at address: SocketAddress) -> SimulatedListener? { listeners[address] }

    func add(_ listener: SimulatedListener) { listeners[listener.address] = listener }

    func remove(_ listener: SimulatedListener) {
        if listeners[listener.address] === listener { listeners[listener.address] = nil }
    }

    func add(_ stream: SimulatedStream) {
        if streams.count >= 64, streams.count.nonzeroBitCount == 1 {
            streams.removeAll { $0.isEnded }
        }
        streams.append(stream)
    }

    func nextStreamIdentifier() -> Int {
        streamCount += 1
        return streamCount
    }

    /// A port that no listener of this host has. The range of 20,000 bounds a process's listeners.
    func freePort(host: String) -> UInt16? {
        for _ in 0..<20_000 {
            nextPort = nextPort == 59_999 ? 40_000 : nextPort + 1
            if listeners[SocketAddress(host: host, port: nextPort)] == nil { return nextPort }
        }
        return nil
    }

    func tearDown() {
        links = [:]
        listeners = [:]
        streams = []
    }

    func link(from sender: SimulatedProcess, to receiver: SimulatedProcess) -> Link {
        let pair = Pair(from: sender.identifier, to: receiver.identifier)
        if let link = links[pair] { return link }
        let parameters = world.parameters
        let link = Link(
            latency: sender === receiver ? parameters.loopbackLatency : parameters.networkLatency)
        links[pair] = link
        return link
    }

    /// Delivers the blocked data, in its order.
    private func release(_ link: Link) {
        guard !link.isBlocked(at: world.elapsedNanoseconds) else { return }
        let held = link.held
        link.held = []
        let latency = link.latency.draw(&random)
        for (index, arrival) in held.enumerated() {
            world.schedule(.link, subject: 0, afterNanoseconds: latency + Int64(index)) {
                [world] in
                if link.isBlocked(at: world.elapsedNanoseconds) {
                    link.held.append(arrival)
                } else {
                    arrival()
                }
            }
        }
    }
}

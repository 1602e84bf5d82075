import Cluster
import Environment
import Links
import Primitives

/// Opens streams to a host: at the link's address, and after a failure at its spare ones in turn.
/// With TLS a stream is handed out only after the host's certificate was verified.
struct HostDialler {
    private let parts: TransportParts
    private let addresses: [SocketAddress]
    private var place = 0
    /// For each address, why it has failed last.
    private var troubles: [LinkTrouble?]

    init(_ parts: TransportParts) {
        let host = parts.options.host
        precondition(host.tls == nil || host.channels != nil, "the files of TLS were not opened")
        self.parts = parts
        addresses = [parts.options.address] + host.spareAddresses
        troubles = addresses.map { _ in nil }
    }

    var trouble: LinkTrouble? { troubles.lazy.compactMap { $0 }.first }

    private var serverName: String { parts.options.host.tls?.serverName ?? addresses[place].host }

    func dial(
        within timeout: Duration,
        _ completion: @escaping @Sendable (Result<any ByteStream, HostFault>) -> Void
    ) {
        let name = serverName
        parts.network.connect(to: addresses[place], timeout: timeout) { [parts] result in
            guard case .success(let stream) = result, let channels = parts.options.host.channels
            else { return completion(result.mapError { HostFault("\($0)") }) }
            SecureStream.open(
                stream, in: channels.client(to: name), loop: parts.loop, timeout: timeout
            ) {
                switch $0 {
                case .success(let secure): completion(.success(secure))
                case .failure(.channel(let error)):
                    completion(.failure(HostFault(error, name: name)))
                case .failure(.timedOut):
                    completion(.failure(HostFault("no TLS handshake in time", .tlsFailed)))
                }
            }
        }
    }

    /// Whether a connection to any of the addresses opens, and lasts for a moment.
    static func reachesHost(_ parts: TransportParts) async -> Bool {
        var dialler = HostDialler(parts)
        let timeout = (ReachKeeper.probeTimeout - LinkTiming.probeLinger) / dialler.addresses.count
        for place in dialler.addresses.indices {
            dialler.place = place
            let result: Result<any ByteStream, HostFault> = await parts.loop.suspend { caller in
                dialler.dial(within: timeout) { caller.resume(returning: $0) }
            }
            guard case .success(let stream) = result else { continue }
            let handler = ProbeHandler()
            stream.start(handler)
            await parts.loop.sleep(for: LinkTiming.probeLinger)
            guard !handler.hasEnded else { continue }
            stream.abort()
            return true
        }
        return false
    }

    /// Why a stream of `dial` has ended.
    func fault(of stream: any ByteStream, _ end: StreamEnd) -> HostFault {
        if let error = (stream as? SecureStream)?.failure {
            return HostFault(error, name: serverName)
        }
        return switch end {
        case .closedByPeer: HostFault("closed by the acquirer")
        case .closedHere: HostFault("closed")
        case .failed(let error): HostFault("\(error)")
        }
    }

    /// The fault with the present address, where there is more than one.
    func located(_ fault: HostFault) -> HostFault {
        addresses.count > 1 ? fault.at(addresses[place]) : fault
    }

    /// Moves to the next address; false when all have been tried.
    mutating func failed(_ fault: HostFault) -> Bool {
        troubles[place] = fault.trouble
        place = (place + 1) % addresses.count
        return place != 0
    }

    mutating func signedOn() { troubles = addresses.map { _ in nil } }

    /// After a session, the link's own address is tried first again.
    mutating func rewind() { place = 0 }
}

/// Notes the end of a probe's connection.
//
// Proof of `Sendable`: it is made and used on the loop of its node alone.
private final class ProbeHandler: ByteStreamHandler, @unchecked Sendable {
    private(set) var hasEnded = false

    func streamReceived(_ bytes: [UInt8]) {}
    func streamDrained() {}
    func streamEnded(_ end: StreamEnd) { hasEnded = true }
}

import Primitives
public import WebWire

/// A network whose outgoing streams are tunnels through an HTTP proxy. A stream is handed out only
/// once its tunnel stands, so nothing was sent at any failure before that. The completion has to
/// `start` it at once.
public struct ProxiedNetwork: Network {
    private let network: any Network
    private let proxy: WebProxy
    private let loop: any NodeLoop

    public init(_ network: any Network, through proxy: WebProxy, loop: any NodeLoop) {
        (self.network, self.proxy, self.loop) = (network, proxy, loop)
    }

    public func listen(
        on address: SocketAddress, onAccept: @escaping @Sendable (any ByteStream) -> Void
    ) throws(NetworkError) -> any StreamListener {
        try network.listen(on: address, onAccept: onAccept)
    }

    public func connect(
        to address: SocketAddress, timeout: Duration,
        completion: @escaping @Sendable (Result<any ByteStream, NetworkError>) -> Void
    ) {
        guard proxy.carries(address.host) else {
            return network.connect(to: address, timeout: timeout, completion: completion)
        }
        let deadline = loop.now + timeout
        let entrance = SocketAddress(host: proxy.host, port: UInt16(clamping: proxy.port))
        network.connect(to: entrance, timeout: timeout) { result in
            switch result {
            case .failure(let error):
                completion(.failure(.unreachable(reason: "\(proxy) cannot be reached: \(error)")))
            case .success(let stream):
                let tunnel = Tunnel(stream, proxy)
                let timer = loop.schedule(after: max(.zero, deadline - loop.now)) {
                    tunnel.fail("opens no tunnel in time")
                }
                tunnel.opening = (completion, timer)
                stream.start(tunnel)
                stream.write(proxy.request(to: address.host, port: Int(address.port)))
            }
        }
    }
}

/// Loop only.
//
// Proof of `Sendable`: it is made and used on one loop alone.
private final class Tunnel: ByteStream, ByteStreamHandler, @unchecked Sendable {
    typealias Completion = @Sendable (Result<any ByteStream, NetworkError>) -> Void

    /// Nil once the proxy has answered.
    var opening: (completion: Completion, timer: any LoopTimer)?
    private let stream: any ByteStream
    private let proxy: WebProxy
    private var reader = TunnelReader()
    private var handler: (any ByteStreamHandler)?

    init(_ stream: any ByteStream, _ proxy: WebProxy) {
        (self.stream, self.proxy) = (stream, proxy)
    }

    func start(_ handler: any ByteStreamHandler) { self.handler = handler }
    func write(_ bytes: [UInt8]) { stream.write(bytes) }
    var unsentByteCount: Int { stream.unsentByteCount }
    func pauseReading() { stream.pauseReading() }
    func resumeReading() { stream.resumeReading() }
    func close() { stream.close() }
    func abort() { stream.abort() }

    func streamReceived(_ bytes: [UInt8]) {
        guard opening != nil else { return handler?.streamReceived(bytes) ?? () }
        switch reader.receive(bytes) {
        case nil: break
        case .refused(let reason): fail(reason)
        case .open(let first):
            finish(.success(self))
            if !first.isEmpty { handler?.streamReceived(first) }
        }
    }

    func streamDrained() { handler?.streamDrained() }

    func streamEnded(_ end: StreamEnd) {
        finish(.failure(.unreachable(reason: "\(proxy) has closed the connection")))
        let handler = handler
        self.handler = nil
        handler?.streamEnded(end)
    }

    func fail(_ reason: String) {
        finish(.failure(.unreachable(reason: "\(proxy) \(reason)")))
        stream.abort()
    }

    private func finish(_ result: Result<any ByteStream, NetworkError>) {
        guard let (completion, timer) = opening else { return }
        opening = nil
        timer.cancel()
        completion(result)
    }
}

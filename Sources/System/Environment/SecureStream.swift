// A byte stream inside a secure channel. Its user gets it only after the handshake, and so cannot
// write before that.
//
//   handshaking ── established ──▶ open ── close, abort, failure, the stream's end ──▶ ended
//        └── failure, timeout, the stream's end ──▶ ended, and never handed out

/// Loop only.
//
// Proof of `Sendable`: it is made and used on one loop alone.
public final class SecureStream: ByteStream, @unchecked Sendable {
    public enum HandshakeFailure: Error, Hashable, Sendable {
        case channel(SecureChannelError)
        case timedOut
    }

    public typealias Completion = @Sendable (Result<SecureStream, HandshakeFailure>) -> Void

    private enum Phase {
        case handshaking(Completion, any LoopTimer)
        case open
        case ended
    }

    /// Why the open channel has ended the stream, if it has. With TLS 1.3 a client learns only here
    /// that its certificate was refused.
    public private(set) var failure: SecureChannelError?
    private let stream: any ByteStream
    private let channel: any SecureChannel
    private var phase = Phase.ended
    private var handler: (any ByteStreamHandler)?

    /// Starts `stream`, and calls `completion` once, which has to `start` its result at once.
    public static func open(
        _ stream: any ByteStream, in channel: any SecureChannel, loop: any NodeLoop,
        timeout: Duration, completion: @escaping Completion
    ) {
        let secure = SecureStream(stream, channel)
        let timer = loop.schedule(after: timeout) {
            stream.abort()
            secure.endHandshake(.timedOut)
        }
        secure.phase = .handshaking(completion, timer)
        stream.start(Ciphertext(secure: secure))
        secure.flush()
    }

    private init(_ stream: any ByteStream, _ channel: any SecureChannel) {
        self.stream = stream
        self.channel = channel
    }

    public func start(_ handler: any ByteStreamHandler) { self.handler = handler }

    public func write(_ bytes: [UInt8]) {
        guard case .open = phase else { return }
        guard channel.send(bytes) else { return abort() }
        flush()
    }

    public var unsentByteCount: Int { stream.unsentByteCount }
    public func pauseReading() { stream.pauseReading() }
    public func resumeReading() { stream.resumeReading() }

    public func close() {
        phase = .ended
        channel.close()
        flush()
        stream.close()
    }

    public func abort() {
        phase = .ended
        stream.abort()
    }

    private func flush() {
        let bytes = channel.takeOutgoing()
        if !bytes.isEmpty { stream.write(bytes) }
    }

    private func endHandshake(_ failure: HandshakeFailure) {
        guard case .handshaking(let completion, let timer) = phase else { return }
        phase = .ended
        timer.cancel()
        completion(.failure(failure))
    }

    private func received(_ bytes: [UInt8]) {
        let events = channel.receive(bytes)
        flush()
        for event in events {
            switch (phase, event) {
            case (.handshaking(let completion, let timer), .established):
                phase = .open
                timer.cancel()
                completion(.success(self))
            case (.handshaking, .failed(let error)):
                // In order, so that the peer gets the alert.
                stream.close()
                endHandshake(.channel(error))
            case (.open, .received(let plaintext)): handler?.streamReceived(plaintext)
            case (.open, .closed):
                abort()
                ended(.closedByPeer)
            case (.open, .failed(let error)):
                failure = error
                abort()
                ended(.failed(.reset(reason: "TLS failed: \(error)")))
            case (.handshaking, _), (.open, .established), (.ended, _): break
            }
        }
    }

    private func ended(_ end: StreamEnd) {
        endHandshake(.channel(.truncated))
        phase = .ended
        let handler = handler
        self.handler = nil
        handler?.streamEnded(end)
    }

    private final class Ciphertext: ByteStreamHandler {
        private let secure: SecureStream

        init(secure: SecureStream) { self.secure = secure }

        func streamReceived(_ bytes: [UInt8]) { secure.received(bytes) }
        func streamDrained() { secure.handler?.streamDrained() }
        func streamEnded(_ end: StreamEnd) { secure.ended(end) }
    }
}

/// A network whose listeners hand out streams after their handshakes.
public struct SecureListening: Network {
    private let network: any Network
    private let loop: any NodeLoop
    private let makeChannel: @Sendable () -> any SecureChannel
    private let onRefusal: @Sendable (SecureStream.HandshakeFailure) -> Void

    private static let handshakeMax = Duration.seconds(10)

    public init(
        _ network: any Network, loop: any NodeLoop,
        makeChannel: @escaping @Sendable () -> any SecureChannel,
        onRefusal: @escaping @Sendable (SecureStream.HandshakeFailure) -> Void
    ) {
        self.network = network
        self.loop = loop
        self.makeChannel = makeChannel
        self.onRefusal = onRefusal
    }

    public func listen(
        on address: SocketAddress, onAccept: @escaping @Sendable (any ByteStream) -> Void
    ) throws(NetworkError) -> any StreamListener {
        try network.listen(on: address) { stream in
            SecureStream.open(stream, in: makeChannel(), loop: loop, timeout: Self.handshakeMax) {
                switch $0 {
                case .success(let secure): onAccept(secure)
                case .failure(let failure): onRefusal(failure)
                }
            }
        }
    }

    public func connect(
        to address: SocketAddress, timeout: Duration,
        completion: @escaping @Sendable (Result<any ByteStream, NetworkError>) -> Void
    ) {
        network.connect(to: address, timeout: timeout, completion: completion)
    }
}

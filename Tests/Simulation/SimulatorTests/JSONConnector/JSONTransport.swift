import Connectors
import Environment
import Links
import Payments
import Primitives
import Synchronization

/// Opens a connection for each message, as a client of HTTP may. It carries made-up cards only, and
/// so does not wipe its copies.
actor JSONTransport: LinkTransport {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private(set) var state = LinkStatus.Connection.opening
    var inFlightCount: Int { streams.count }

    private let parts: TransportParts
    private var streams: [(number: UInt64, stream: any ByteStream)] = []
    private var streamCount: UInt64 = 0

    init(_ connector: JSONConnector, _ parts: TransportParts) {
        self.parts = parts
        loop = parts.loop
    }

    func start() { state = .up }

    func stop() {
        state = .down
        for (_, stream) in streams { stream.abort() }
    }

    /// Two connections have no order: a reversal always waits for the quiet period.
    func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? {
        original.isQuiet ? nil : parts.options.quietPeriod
    }

    func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        var request = message.json(JSONConnector.Request.self)
        request?.number = card?.number.reveal { String(decoding: $0, as: UTF8.self) }
        request?.cvc = card?.verificationCode?.reveal { String(decoding: $0, as: UTF8.self) }
        guard let request, let message = LinkMessage(json: request) else {
            return .notSent(.impossible)
        }
        guard let stream = await connect() else { return .notSent(.refused) }
        defer { stream.abort() }
        guard loop.now < sendBy else { return .notSent(.impossible) }
        guard parts.mayWrite() else { return .notSent(.elsewhere) }

        streamCount += 1
        let number = streamCount
        streams.append((number, stream))
        defer { streams.removeAll { $0.number == number } }
        let deadline = loop.now + parts.options.answerTimeout
        let timer = loop.schedule(after: parts.options.answerTimeout) { stream.abort() }
        defer { timer.cancel() }
        let answer: LinkMessage? = await loop.suspend { resumption in
            stream.start(LineReader { resumption.resume(returning: $0) })
            stream.write(message.bytes + [LineReader.end])
        }
        let connection = LinkConnection(
            group: parts.owner.group, term: parts.owner.term, stream: number)
        if let answer { return .answered(answer, connection: connection) }
        return .unanswered(
            loop.now < deadline ? .connectionLost : .timedOut, connection: connection)
    }

    private func connect() async -> (any ByteStream)? {
        await loop.suspend { resumption in
            parts.network.connect(to: parts.options.address, timeout: parts.options.connectTimeout)
            { resumption.resume(returning: try? $0.get()) }
        }
    }
}

/// Reports the first line of a stream, or nil when the stream ends before it.
final class LineReader: ByteStreamHandler {
    static let end = UInt8(ascii: "\n")

    /// Nil once reported.
    private let received = Mutex<[UInt8]?>([])
    private let report: @Sendable (LinkMessage?) -> Void

    init(_ report: @escaping @Sendable (LinkMessage?) -> Void) {
        self.report = report
    }

    func streamReceived(_ bytes: [UInt8]) {
        received.withLock { $0? += bytes }
        guard bytes.contains(Self.end), let line = received.withLock({ $0.take() }) else { return }
        report(LinkMessage(Array(line.prefix { $0 != Self.end })))
    }

    func streamDrained() {}

    func streamEnded(_ end: StreamEnd) {
        if received.withLock({ $0.take() }) != nil { report(nil) }
    }
}

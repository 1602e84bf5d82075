import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Synchronization
import Webhooks

import let Environment.objectByteCountMax

/// The reason why a server of the operator's did not do a request.
package struct RemoteError: Error, CustomStringConvertible {
    package let description: String
}

/// Requests to one server that may be repeated, over connections that stay open. Every call blocks.
final class HTTPConnections: Sendable {
    struct Answer: Sendable {
        let status: Int
        let retryAfter: String?
        let body: [UInt8]
    }

    /// The answers that a protocol wants retried.
    struct Retries: Sendable {
        /// The bound of a server's `Retry-After`.
        let pauseSecondsMax: Int64
        let isTransient: @Sendable (Answer) -> Bool
    }

    let address: WebhookAddress
    private let timeout: Duration
    private let retries: Retries
    private let tls: NIOSSLContext?
    private let idle = Mutex<[any Channel]>([])

    /// The pauses before further attempts.
    private static let backoffMilliseconds: [UInt32] = [0, 100, 400, 1600]

    /// - Parameter authorities: a file of certificates besides the system's.
    init(url: String, authorities: String?, timeout: Duration, retries: Retries) throws {
        guard let address = WebhookAddress(url) else {
            throw RemoteError(description: "\(url) is not an address of HTTP")
        }
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.additionalTrustRoots = authorities.map { [.file($0)] } ?? []
        tls = address.isSecure ? try NIOSSLContext(configuration: configuration) : nil
        self.address = address
        self.timeout = timeout
        self.retries = retries
    }

    /// Retries answers that are late, cut, or transient.
    func send(
        _ method: HTTPMethod, _ target: String, _ headers: [(String, String)], _ body: [UInt8]
    ) throws -> Answer {
        var head = HTTPRequestHead(
            version: .http1_1, method: method, uri: target, headers: HTTPHeaders(headers))
        head.headers.replaceOrAdd(name: "host", value: address.authority)
        head.headers.add(name: "content-length", value: "\(body.count)")
        var reason = ""
        for pause in [0] + Self.backoffMilliseconds {
            usleep(pause * 1000)
            do {
                let answer = try exchange(head, body)
                guard retries.isTransient(answer) else { return answer }
                reason = "status \(answer.status)"
                // Also behind the last attempt: the caller's next request would come too early.
                let asked = answer.retryAfter.flatMap {
                    RetryAfter.seconds($0, now: Int64(time(nil)))
                }
                sleep(UInt32(min(asked ?? 0, retries.pauseSecondsMax)))
            } catch { reason = "\(error)" }
        }
        throw RemoteError(description: "\(address.authority) keeps failing: \(reason)")
    }

    private func exchange(_ head: HTTPRequestHead, _ body: [UInt8]) throws -> Answer {
        let channel =
            try idle.withLock { $0.popLast() }.flatMap { $0.isActive ? $0 : nil } ?? connect()
        let answer = channel.eventLoop.makePromise(of: Answer.self)
        let timer = channel.eventLoop.scheduleTask(in: TimeAmount(timeout)) {
            answer.fail(RemoteError(description: "no answer in time"))
        }
        defer { timer.cancel() }
        channel.eventLoop.submit {
            let pipeline = channel.pipeline.syncOperations
            try pipeline.handler(type: AnswerHandler.self).answer = answer
            pipeline.write(NIOAny(HTTPClientRequestPart.head(head)), promise: nil)
            pipeline.write(
                NIOAny(HTTPClientRequestPart.body(.byteBuffer(ByteBuffer(bytes: body)))),
                promise: nil)
            pipeline.writeAndFlush(NIOAny(HTTPClientRequestPart.end(nil)), promise: nil)
        }.cascadeFailure(to: answer)
        do {
            let found = try answer.futureResult.wait()
            idle.withLock { $0.append(channel) }
            return found
        } catch {
            channel.close(promise: nil)
            throw error
        }
    }

    private func connect() throws -> any Channel {
        let name =
            (try? SocketAddress(ipAddress: address.host, port: 0)) == nil ? address.host : nil
        let connecting = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .connectTimeout(TimeAmount(timeout)).channelInitializer { [tls] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls {
                        try pipeline.addHandler(
                            NIOSSLClientHandler(context: tls, serverHostname: name))
                    }
                    try pipeline.addHTTPClientHandlers()
                    try pipeline.addHandlers(
                        NIOHTTPClientResponseAggregator(maxContentLength: objectByteCountMax),
                        AnswerHandler())
                }
            }.connect(host: address.host, port: address.port)
        guard let channel = try? connecting.wait() else {
            throw RemoteError(description: "no connection")
        }
        return channel
    }
}

private final class AnswerHandler: ChannelInboundHandler {
    typealias InboundIn = NIOHTTPClientResponseFull

    var answer: EventLoopPromise<HTTPConnections.Answer>?

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let (response, answer) = (unwrapInboundIn(data), answer.take())
        if !response.head.isKeepAlive { context.close(promise: nil) }
        answer?.succeed(
            HTTPConnections.Answer(
                status: Int(response.head.status.code),
                retryAfter: response.head.headers.first(name: "retry-after"),
                body: response.body.map { Array(buffer: $0) } ?? []))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        answer.take()?.fail(error)
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        answer.take()?.fail(RemoteError(description: "the answer is cut"))
    }
}

public import Environment
import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Primitives

// One message, from its URL to the answer's status:
//
//   URL ─▶ addresses of the name ─▶ all allowed? ─▶ connect to the first that answers
//     ─▶ TLS for the name ─▶ request ─▶ status ─▶ closed
//
// The address that was checked is the one that is connected to: nothing looks the name up again.

/// Sends messages to merchants' endpoints over HTTP/1.1, each by a connection of its own.
public struct HTTPWebhookSender: WebhookSender {
    /// The limits of one message.
    public struct Options: Sendable {
        /// Whether endpoints may be at private addresses, such as those of this machine. Those of
        /// clouds' metadata services are refused always.
        public var allowsPrivateAddresses = false
        /// Certificates of further authorities, in PEM; nil for those of the system only.
        public var authorities: String?
        public var connectTimeout = Duration.seconds(5)
        /// From the connection to the answer's status: as the public API waits.
        public var answerTimeout = Duration.seconds(20)

        public init() {}
    }

    private let options: Options
    private let tls: NIOSSLContext

    /// - Throws: when the authorities cannot be read.
    public init(_ options: Options) throws {
        self.options = options
        var configuration = TLSConfiguration.makeClientConfiguration()
        if let path = options.authorities {
            configuration.additionalTrustRoots = [.file(path)]
        }
        tls = try NIOSSLContext(configuration: configuration)
    }

    public func obstacle(to url: String) async -> String? {
        guard let address = WebhookAddress(url) else { return "it is not an address of HTTP." }
        do throws(Obstacle) {
            _ = try await addresses(of: address)
            return nil
        } catch {
            return error.sentence
        }
    }

    public func post(_ post: WebhookPost) async -> WebhookAnswer {
        guard let address = WebhookAddress(post.url) else { return .failed("no such address") }
        do throws(Obstacle) {
            for found in try await addresses(of: address) {
                if let answer = await send(post, to: found, address) { return answer }
            }
            return .failed("no connection")
        } catch {
            return .failed(error.name)
        }
    }

    // MARK: Names

    private enum Obstacle: Error {
        case unknownName, privateAddress, metadataAddress

        var name: StaticName {
            switch self {
            case .unknownName: "unknown name"
            case .privateAddress: "private address"
            case .metadataAddress: "metadata address"
            }
        }

        var sentence: String {
            switch self {
            case .unknownName: "its name has no address."
            case .privateAddress:
                "it leads to a private address, and events are sent to public ones only."
            case .metadataAddress:
                "it leads to a link-local address or to a cloud's metadata service, and events are "
                    + "never sent there."
            }
        }
    }

    /// All addresses of a host, which all have to be allowed: an attacker chooses their order.
    private func addresses(
        of address: WebhookAddress
    ) async throws(Obstacle) -> [NIOCore.SocketAddress] {
        let lookup = NIOThreadPool.singleton.runIfActive(
            eventLoop: MultiThreadedEventLoopGroup.singleton.any()
        ) { Self.lookUp(address.host, address.port) }
        guard let found = try? await lookup.get(), !found.isEmpty else { throw .unknownName }
        for one in found {
            switch AddressRange.refusal(of: one.raw, allowsPrivate: options.allowsPrivateAddresses)
            {
            case .privateAddress?: throw .privateAddress
            case .metadataAddress?: throw .metadataAddress
            case nil: break
            }
        }
        return found.map(\.address)
    }

    fileprivate struct Found: Sendable {
        let address: NIOCore.SocketAddress
        /// 4 or 16 bytes.
        let raw: [UInt8]
    }

    /// Blocks for the system's resolver.
    private static func lookUp(_ host: String, _ port: Int) -> [Found] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, "\(port)", &hints, &list) == 0 else { return [] }
        defer { freeaddrinfo(list) }
        var found: [Found] = []
        var next = list
        while let entry = next?.pointee {
            if let one = Found(entry, port: port) { found.append(one) }
            next = entry.ai_next
        }
        return found
    }

    // MARK: Messages

    /// Nil when no connection came about: another address may have one.
    private func send(
        _ post: WebhookPost, to found: NIOCore.SocketAddress, _ address: WebhookAddress
    ) async -> WebhookAnswer? {
        let group = MultiThreadedEventLoopGroup.singleton
        let bootstrap = ClientBootstrap(group: group)
            .connectTimeout(TimeAmount(options.connectTimeout))
            .channelInitializer { [tls] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if address.isSecure {
                        // A certificate names a host, and no address in the place of one.
                        let isName =
                            (try? NIOCore.SocketAddress(ipAddress: address.host, port: 0)) == nil
                        try pipeline.addHandler(
                            NIOSSLClientHandler(
                                context: tls, serverHostname: isName ? address.host : nil))
                    }
                    try pipeline.addHTTPClientHandlers()
                }
            }
        guard let channel = try? await bootstrap.connect(to: found).get() else { return nil }
        let status = channel.eventLoop.makePromise(of: Int.self)
        let timeout = channel.eventLoop.scheduleTask(in: TimeAmount(options.answerTimeout)) {
            status.fail(ChannelError.connectTimeout(.zero))
        }
        defer {
            timeout.cancel()
            channel.close(promise: nil)
        }
        var head = HTTPRequestHead(version: .http1_1, method: .POST, uri: address.target)
        head.headers.add(name: "Host", value: address.authority)
        head.headers.add(name: "Content-Length", value: "\(post.body.count)")
        head.headers.add(name: "Connection", value: "close")
        for (name, value) in post.headers { head.headers.add(name: name, value: value) }
        let request = head
        let sent = channel.eventLoop.submit {
            try channel.pipeline.syncOperations.addHandler(AnswerReader(status))
            let pipeline = channel.pipeline.syncOperations
            pipeline.write(NIOAny(HTTPClientRequestPart.head(request)), promise: nil)
            let body = IOData.byteBuffer(ByteBuffer(bytes: post.body))
            pipeline.write(NIOAny(HTTPClientRequestPart.body(body)), promise: nil)
            pipeline.writeAndFlush(NIOAny(HTTPClientRequestPart.end(nil)), promise: nil)
        }
        sent.cascadeFailure(to: status)
        guard let answer = try? await status.futureResult.get() else {
            return .failed("no answer in time")
        }
        return .status(answer)
    }
}

/// Takes the status of the answer; its body is not read.
private final class AnswerReader: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private let status: EventLoopPromise<Int>

    init(_ status: EventLoopPromise<Int>) {
        self.status = status
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(let head) = unwrapInboundIn(data), head.status.code >= 200 else { return }
        status.succeed(Int(head.status.code))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        status.fail(error)
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        status.fail(ChannelError.eof)
        context.fireChannelInactive()
    }
}

extension HTTPWebhookSender.Found {
    /// Nil for an address of another family than IP.
    fileprivate init?(_ entry: addrinfo, port: Int) {
        // Where `sockaddr_in` and `sockaddr_in6` have the address.
        let place: Range<Int>
        switch entry.ai_family {
        case AF_INET: place = 4..<8
        case AF_INET6: place = 8..<24
        default: return nil
        }
        guard let pointer = entry.ai_addr, Int(entry.ai_addrlen) >= place.upperBound else {
            return nil
        }
        raw = Array(UnsafeRawBufferPointer(start: pointer, count: place.upperBound)[place])
        guard
            let address = try? NIOCore.SocketAddress(
                packedIPAddress: ByteBuffer(bytes: raw), port: port)
        else { return nil }
        self.address = address
    }
}

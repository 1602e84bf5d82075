import HummingbirdCore
import HummingbirdHTTP2
import Logging
import MerchantAPI
import NIOCore
import NIOHTTP2
import NIOSSL
import NIOTLS

/// Sets up a merchant's connection: a `MerchantConnection` for HTTP/1, and the server library's
/// handlers where TLS has chosen HTTP/2.
struct MerchantChannel: ServerChildChannel {
    struct Value: ServerChildChannelValue {
        let channel: any Channel
        /// Nil for HTTP/1.
        let http2: EventLoopFuture<HTTP2Channel.Value?>
    }

    private let backend: MerchantBackend
    private let tls: NIOSSLContext?
    private let http2: HTTP2Channel
    /// The bound on a head of HTTP/2, for which the library's 16 KiB are too few.
    private let headByteCountMax: Int

    /// - Parameter responder: For the streams of HTTP/2.
    init(
        backend: MerchantBackend, options: IngressOptions,
        responder: @escaping HTTPChannelHandler.Responder
    ) throws {
        self.backend = backend
        tls = try options.certificate.map { certificate in
            var configuration = certificate.configuration
            configuration.applicationProtocols = NIOHTTP2SupportedALPNProtocols
            return try NIOSSLContext(configuration: configuration)
        }
        let streams = HTTP1Channel.Configuration(
            additionalChannelHandlers: [ConnectionRulesInstaller()],
            idleTimeout: TimeAmount(options.idleTimeout))
        http2 = HTTP2Channel(
            responder: responder,
            configuration: HTTP2ChannelConfiguration(
                idleTimeout: options.idleTimeout, streamConfiguration: streams))
        // HTTP/2 counts 32 bytes more for each field.
        headByteCountMax =
            ProcessorReturn.resultByteCountMax + options.headerListByteCountMax
            + 32 * options.headerFieldCountMax
    }

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        channel.eventLoop.makeCompletedFuture {
            guard let tls else {
                try MerchantConnection.install(in: channel, backend: backend)
                return Value(channel: channel, http2: channel.eventLoop.makeSucceededFuture(nil))
            }
            // The handshake offers only the two versions.
            let choice = NIOTypedApplicationProtocolNegotiationHandler<HTTP2Channel.Value?> {
                guard $0 != .negotiated("h2") else { return setUpHTTP2(channel, logger) }
                return channel.eventLoop.makeCompletedFuture {
                    try MerchantConnection.install(in: channel, backend: backend)
                    return nil
                }
            }
            try channel.pipeline.syncOperations.addHandlers(
                NIOSSLServerHandler(context: tls), choice)
            return Value(channel: channel, http2: choice.protocolNegotiationResult)
        }
    }

    private func setUpHTTP2(_ channel: any Channel, _ logger: Logger)
        -> EventLoopFuture<HTTP2Channel.Value?>
    {
        do {
            try channel.pipeline.syncOperations.addHandler(HeadRoom(byteCountMax: headByteCountMax))
        } catch {
            return channel.eventLoop.makeFailedFuture(error)
        }
        return http2.setup(channel: channel, logger: logger).map { $0 }
    }

    /// Returns when the connection has ended: a shutdown waits for that.
    func handle(value: Value, logger: Logger) async {
        let channel = value.channel
        if let streams = try? await value.http2.get() {
            return await withTaskExecutorPreference(ConnectionThread(channel.eventLoop)) {
                await http2.handle(value: streams, logger: logger)
            }
        }
        await withTaskCancellationHandler {
            try? await channel.closeFuture.get()
        } onCancel: {
            channel.close(promise: nil)
        }
    }
}

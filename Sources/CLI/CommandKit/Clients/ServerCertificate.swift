import NIOCore
import NIOPosix
import NIOSSL
import Primitives
import Synchronization
import WebWire

/// The facts of a certificate that was refused, for the message: the TLS library gives the same
/// error for an expired certificate as for an unknown authority.
struct ServerCertificate: Sendable {
    let start: Timestamp
    let end: Timestamp
    let names: [String]

    /// As many names as fit a message.
    private static let nameCountMax = 5

    /// Begins a handshake, and breaks it off at the certificate: no request is sent. Blocks.
    init?(at url: HTTPURL) {
        let found = Mutex<ServerCertificate?>(nil)
        let isName = (try? SocketAddress(ipAddress: url.host, port: 0)) == nil
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .certificates([])
        guard let context = try? NIOSSLContext(configuration: configuration) else { return nil }
        let bootstrap = ClientBootstrap(group: LocalHTTP.loop).channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let handler = try NIOSSLClientHandler(
                    context: context, serverHostname: isName ? url.host : nil,
                    customVerificationCallback: { chain, verdict in
                        let facts = chain.first.map { ServerCertificate($0) }
                        found.withLock { $0 = facts }
                        verdict.succeed(.failed)
                    })
                try channel.pipeline.syncOperations.addHandler(handler)
            }
        }
        let connecting: EventLoopFuture<any Channel> = bootstrap.connect(
            host: url.host, port: url.port)
        guard let channel = try? connecting.wait() else { return nil }
        let timer = channel.eventLoop.scheduleTask(in: .seconds(5)) { channel.close(promise: nil) }
        try? channel.closeFuture.wait()
        timer.cancel()
        guard let facts = found.withLock({ $0 }) else { return nil }
        self = facts
    }

    private init(_ certificate: NIOSSLCertificate) {
        start = Timestamp(milliseconds: Int64(certificate.notValidBefore) * 1000)
        end = Timestamp(milliseconds: Int64(certificate.notValidAfter) * 1000)
        // The server is not trusted, so that only printable names reach the terminal.
        names = certificate._subjectAlternativeNames().filter { $0.nameType == .dnsName }
            .map { Array($0.contents) }.filter { $0.allSatisfy { (0x21...0x7E).contains($0) } }
            .prefix(Self.nameCountMax).map { String(decoding: $0, as: UTF8.self) }
    }
}

import Foundation
import Ingress
import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS
import NodeTLS
import Primitives
import Testing

/// What a client of another library sees of the listener's TLS.
@Suite("The certificate for merchants")
struct IngressCertificateTests {
    private let folder = FileManager.default.temporaryDirectory
        .appending(path: "ingress-\(UUID())").path
    private let authority: ClusterAuthority
    private var files: CredentialFiles { CredentialFiles(folder: folder) }
    private static let now = Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1000))

    init() throws {
        // Old enough to have issued a certificate that has expired.
        let made = Timestamp(milliseconds: Self.now.milliseconds - 72 * 3_600_000)
        authority = try ClusterAuthority.make(cluster: "shop", now: made)
        try FileManager.default.createDirectory(
            atPath: folder, withIntermediateDirectories: true)
        try issue("localhost")
    }

    private func issue(_ name: String, hoursFromNow: Int64 = 0) throws {
        try authority.issueServer(
            hostNames: [name], addresses: [], validity: .seconds(3600),
            now: Timestamp(milliseconds: Self.now.milliseconds + hoursFromNow * 3_600_000)
        ).write(to: files)
    }

    /// The version of TLS that a client gets; throws when there is no handshake.
    private func handshake(
        _ certificate: IngressCertificate, name: String = "localhost",
        _ change: (inout TLSConfiguration) -> Void = { _ in }
    ) async throws -> TLSVersion? {
        let server = try NIOSSLContext(configuration: certificate.configuration)
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .certificates(
            try NIOSSLCertificate.fromPEMBytes(authority.certificate))
        change(&configuration)
        let client = try NIOSSLContext(configuration: configuration)
        let group = MultiThreadedEventLoopGroup.singleton
        let listener = try await ServerBootstrap(group: group)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(
                        NIOSSLServerHandler(context: server))
                }
            }.bind(host: "127.0.0.1", port: 0).get()
        let finished = group.any().makePromise(of: TLSVersion?.self)
        let connection = try await ClientBootstrap(group: group)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    try pipeline.addHandler(
                        NIOSSLClientHandler(context: client, serverHostname: name))
                    try pipeline.addHandler(HandshakeWatch(finished))
                }
            }.connect(to: listener.localAddress!).get()
        defer {
            connection.close(promise: nil)
            listener.close(promise: nil)
        }
        return try await finished.futureResult.get()
    }

    @Test("is shown by TLS 1.3, with keys that a quantum computer does not find")
    func handshake() async throws {
        let certificate = try IngressCertificate(certificate: files.certificate, key: files.key)
        #expect(try await handshake(certificate) == .tlsv13)
        let version = try await handshake(certificate) { $0.curves = [.x25519_MLKEM768] }
        #expect(version == .tlsv13)
        await #expect(throws: (any Error).self) {
            try await handshake(certificate) { $0.maximumTLSVersion = .tlsv12 }
        }
        let older = try IngressCertificate(
            certificate: files.certificate, key: files.key, allowsTLS12: true)
        #expect(try await handshake(older) { $0.maximumTLSVersion = .tlsv12 } == .tlsv12)
    }

    @Test("is another one after it was read again, and stays when the new one is none")
    func reload() async throws {
        let certificate = try IngressCertificate(certificate: files.certificate, key: files.key)
        try issue("shop.example")
        #expect(try await handshake(certificate) == .tlsv13)
        try certificate.reload()
        #expect(try await handshake(certificate, name: "shop.example") == .tlsv13)
        try "nothing".write(toFile: files.certificate, atomically: true, encoding: .utf8)
        #expect(throws: IngressCertificate.Failure.self) { try certificate.reload() }
        #expect(try await handshake(certificate, name: "shop.example") == .tlsv13)
    }

    @Test(
        "stays when the new chain is not valid now", arguments: [-48, 48] as [Int64], [false, true])
    func outsideValidity(hours: Int64, isBehindAGoodLeaf: Bool) async throws {
        let certificate = try IngressCertificate(certificate: files.certificate, key: files.key)
        let before = certificate.validity
        #expect(before.notAfter == Self.now.milliseconds / 1000 + 3600)
        try issue("shop.example", hoursFromNow: hours)
        if isBehindAGoodLeaf {
            let other = try String(contentsOfFile: files.certificate, encoding: .utf8)
            try issue("shop.example")
            let leaf = try String(contentsOfFile: files.certificate, encoding: .utf8)
            try (leaf + other).write(toFile: files.certificate, atomically: true, encoding: .utf8)
        }
        let failure = #expect(throws: IngressCertificate.Failure.self) { try certificate.reload() }
        #expect(failure?.description.contains(hours < 0 ? "expired" : "not valid yet") == true)
        #expect(certificate.validity == before)
        #expect(try await handshake(certificate) == .tlsv13)
    }

    @Test("without its own key is refused")
    func mismatch() throws {
        let other = CredentialFiles(folder: folder + "/other")
        try FileManager.default.createDirectory(
            atPath: folder + "/other", withIntermediateDirectories: true)
        try authority.issueServer(
            hostNames: ["localhost"], addresses: [], validity: .seconds(3600), now: Self.now
        ).write(to: other)
        for key in [other.key, files.certificate, folder + "/none"] {
            #expect(throws: IngressCertificate.Failure.self) {
                try IngressCertificate(certificate: files.certificate, key: key)
            }
        }
    }
}

/// Tells the end of a handshake.
private final class HandshakeWatch: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let finished: EventLoopPromise<TLSVersion?>

    init(_ finished: EventLoopPromise<TLSVersion?>) {
        self.finished = finished
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case .handshakeCompleted? = event as? TLSUserEvent else { return }
        let handler = try? context.pipeline.syncOperations.handler(type: NIOSSLClientHandler.self)
        finished.succeed(handler?.tlsVersion)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        finished.fail(error)
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        finished.fail(ChannelError.eof)
    }
}

import Environment
import Foundation
import HTTPClient
import NIOSSL
import NodeTLS
import Primitives
import Testing
import WebWire

@Suite("Requests over TLS")
final class TLSTests {
    private let folder = FileManager.default.temporaryDirectory
        .appending(path: "http-client-\(UUID())").path
    /// Of localhost, for both sides.
    private var files: CredentialFiles { CredentialFiles(folder: folder) }

    init() throws {
        let now = Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1000))
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try ClusterAuthority.make(cluster: "shop", now: now).issue(
            to: try #require(NodeIdentity(cluster: "shop", region: "eu", name: "a")),
            hostNames: ["localhost"], now: now
        ).write(to: files)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func server(
        demandsCertificate: Bool = false, newest: TLSVersion? = nil
    ) throws -> ScriptedServer {
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: try NIOSSLCertificate.fromPEMFile(files.certificate)
                .map { .certificate($0) },
            privateKey: .privateKey(try NIOSSLPrivateKey(file: files.key, format: .pem)))
        configuration.maximumTLSVersion = newest
        configuration.trustRoots = .file(files.authorities)
        configuration.certificateVerification = demandsCertificate ? .noHostnameVerification : .none
        return try ScriptedServer(hello, tls: NIOSSLContext(configuration: configuration))
    }

    private func send(
        to port: Int, as name: String = "localhost", _ tls: ClientTLS,
        timeout: Duration = .seconds(30)
    ) throws -> Result<Int, HTTPFailure> {
        let url = try #require(HTTPURL("https://\(name):\(port)"))
        let client = origin(url, timeout: .total(timeout)) {
            ($0.tls, $0.address) = (tls, [127, 0, 0, 1])
        }
        return Result { () throws(HTTPFailure) in try client.sendAndWait(get).status }
    }

    @Test("are not sent to a server of another authority or name") func verification() throws {
        let (server, trusting) = (try server(), try ClientTLS(authorities: files.authorities))
        for result in [
            try send(to: server.port, ClientTLS()),
            try send(to: server.port, as: "shop.invalid", trusting),
        ] {
            let failure = #expect(throws: HTTPFailure.self) { try result.get() }
            #expect(failure == failure.map { .notSent($0.cause) })
        }
        #expect(try send(to: server.port, trusting) == .success(200))
        #expect(server.requests.count == 1)
    }

    @Test("are not sent with a version before TLS 1.2") func oldVersions() throws {
        let tls = try ClientTLS(authorities: files.authorities)
        let (old, usual) = (try server(newest: .tlsv11), try server(newest: .tlsv12))
        #expect(try send(to: old.port, tls) != .success(200))
        #expect(try send(to: usual.port, tls) == .success(200))
        #expect(old.requests.isEmpty && usual.requests.count == 1)
    }

    @Test("are not sent while the handshake has no answer") func handshake() throws {
        let server = try ScriptedServer("")
        let result = try send(to: server.port, ClientTLS(), timeout: .milliseconds(50))
        #expect(result == .failure(.notSent(.timeout)) && server.requests.isEmpty)
    }

    @Test("show the client's certificate") func identity() throws {
        let server = try server(demandsCertificate: true)
        #expect(
            try send(to: server.port, ClientTLS(authorities: files.authorities)) != .success(200))
        let known = try ClientTLS(
            authorities: files.authorities, identity: (files.certificate, files.key))
        #expect(try send(to: server.port, known) == .success(200))
        #expect(server.requests.count == 1)
    }
}

import Ingress
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Testing

/// How a connection goes on, as a client sees it.
struct ConnectionRulesTests {
    /// A server's end of a connection, as far as the rules reach.
    private struct Connection {
        let channel = EmbeddedChannel()

        init() throws {
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandler(HTTPResponseEncoder())
            try pipeline.addHandler(ByteToMessageHandler(HTTPRequestDecoder()))
            try pipeline.addHandler(ConnectionRules())
            try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        }

        func receive(_ text: String) throws {
            try channel.writeInbound(ByteBuffer(string: text))
        }

        /// Answers the oldest request with a length.
        func answer(hasLength: Bool = true) throws {
            var head = HTTPResponseHead(version: .http1_1, status: .ok)
            if hasLength { head.headers.add(name: "content-length", value: "2") }
            try channel.writeOutbound(HTTPServerResponsePart.head(head))
            try channel.writeOutbound(
                HTTPServerResponsePart.body(.byteBuffer(ByteBuffer(string: "ok"))))
            try channel.writeOutbound(HTTPServerResponsePart.end(nil))
        }

        /// The bytes that the client got since the last look.
        func sent() throws -> String {
            var text = ""
            while let part = try channel.readOutbound(as: IOData.self) {
                if case .byteBuffer(let bytes) = part { text += String(buffer: bytes) }
            }
            return text
        }

        var requestCount: Int {
            get throws {
                var count = 0
                while let part = try channel.readInbound(as: HTTPServerRequestPart.self) {
                    if case .head = part { count += 1 }
                }
                return count
            }
        }
    }

    @Test("wipes a body that broke off before the responder read it", arguments: [false, true])
    func brokenBody(isReportedAsError: Bool) throws {
        let connection = try Connection()
        let channel = connection.channel
        try connection.receive("POST / HTTP/1.1\r\nContent-Length: 99\r\n\r\n4242")
        if isReportedAsError {
            channel.pipeline.fireErrorCaught(ChannelError.eof)
        } else {
            let pipeline = channel.pipeline.syncOperations
            pipeline.removeHandler(try pipeline.handler(type: ConnectionRules.self), promise: nil)
        }
        _ = try channel.readInbound(as: HTTPServerRequestPart.self)
        let body = try channel.readInbound(as: HTTPServerRequestPart.self)
        #expect(body == .body(ByteBuffer(repeating: 0, count: 4)))
    }

    @Test(
        "ends behind the answer, or not, as the request says",
        arguments: [
            ("HTTP/1.1", "", false), ("HTTP/1.1", "Connection: close\r\n", true),
            ("HTTP/1.1", "connection: Upgrade, CLOSE\r\n", true), ("HTTP/1.0", "", true),
            ("HTTP/1.0", "Connection: Keep-Alive\r\n", false),
        ])
    func ends(_ version: String, _ header: String, _ isLast: Bool) throws {
        let connection = try Connection()
        try connection.receive("GET / \(version)\r\nHost: x\r\n\(header)\r\n")
        try connection.answer()
        let sent = try connection.sent().lowercased()
        #expect(sent.hasPrefix("\(version.lowercased()) 200"))
        #expect(sent.contains("connection: close") == isLast, "\(sent)")
        if version == "HTTP/1.0", !isLast { #expect(sent.contains("connection: keep-alive")) }
        _ = try connection.requestCount
        try? connection.receive("GET / \(version)\r\nHost: x\r\n\(header)\r\n")
        #expect(try connection.requestCount == (isLast ? 0 : 1))
    }

    @Test("answers HTTP/1.0 without chunks, up to the end of the connection")
    func withoutLength() throws {
        let connection = try Connection()
        try connection.receive("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")
        try connection.answer(hasLength: false)
        let sent = try connection.sent().lowercased()
        #expect(!sent.contains("chunked") && sent.contains("connection: close"))
        #expect(sent.hasSuffix("\r\n\r\nok"))
    }

    @Test("ends where a client was refused before it sent what it was asked to wait with")
    func refusedExpectation() throws {
        let connection = try Connection()
        try connection.receive(
            "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n")
        try connection.answer()
        #expect(try connection.sent().lowercased().contains("connection: close"))
    }
}

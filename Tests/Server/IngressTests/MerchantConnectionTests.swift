import Gzip
import Ingress
import MerchantAPI
import NIOCore
import NIOEmbedded
import Primitives
import Synchronization
import Telemetry
import Testing

@Suite("A merchant's connection of HTTP/1")
struct MerchantConnectionTests {
    private let listener = MerchantListener()

    private static func get(_ path: String) -> String { "GET \(path) HTTP/1.1\r\n\r\n" }

    private static func post(_ path: String = "/a", _ fields: String = "", length: Int) -> String {
        "POST \(path) HTTP/1.1\r\nContent-Length: \(length)\r\n\(fields)\r\n"
    }

    private static func ok(_ path: String, _ fields: String = "") -> String {
        "HTTP/1.1 200 OK\r\nContent-Length: \(path.count)\r\n\(fields)\r\n\(path)"
    }

    private static func hasCard(_ bytes: ByteBuffer) -> Bool {
        String(buffer: bytes).contains("4242")
    }

    @Test("passes on a whole request, and wipes its body in the read buffer")
    func request() throws {
        let fields = "HOST: shop:1\r\nX-Forwarded-Proto: HTTPS\r\nIdempotency-Key: K \r\n"
        let client = try listener.connect()
        let first = client.send(Self.post("/a?b=c?d", fields, length: 6) + "4242")
        #expect(listener.callCount == 0 && !Self.hasCard(first))
        client.send("=1")
        let call = try listener.call()
        let request = call.request
        #expect([request.method, request.path, request.query] == ["POST", "/a", "b=c?d"])
        #expect(
            request.headers.map { "\($0.name)=\($0.value)" }
                == ["content-length=6", "x-forwarded-proto=HTTPS", "idempotency-key=K"])
        #expect(call.body == "4242=1")
        #expect(request.origin == "https://shop:1" && request.remoteAddress == "192.0.2.1")
    }

    @Test(
        "takes the path of a whole URL",
        arguments: [
            ("http://a:1/b?c#d", "/b", "c"), ("http://a?c", "/", "c"), ("http://a", "/", ""),
            ("/http://a/b", "/http://a/b", ""),
        ])
    func absoluteForm(_ target: String, _ path: String, _ query: String) throws {
        _ = try listener.connect(Self.get(target))
        let request = try listener.call().request
        #expect(request.path == path && request.query == query)
    }

    @Test("expands gzip, as if the body had come without it")
    func gzip() throws {
        let form = String(repeating: "a=b&", count: 50)
        let packed = try #require(GzipWriter.compress(Array(form.utf8), hiding: []))
        let client = try listener.connect(
            Self.post("/a", "Content-Encoding: GZip\r\n", length: packed.count))
        try client.channel.writeInbound(ByteBuffer(bytes: packed))
        let call = try listener.call()
        #expect(call.body == form)
        #expect(call.request.headers.map { "\($0.name)=\($0.value)" } == ["content-length=200"])
    }

    @Test("writes an answer at once, and lets no field begin a line of its own")
    func answer() throws {
        let client = try listener.connect(Self.get("/a"))
        try listener.answer(
            status: 402, headers: [("X-1", " a\r\nSet-Cookie: b\n"), ("A\r\nB", "c"), ("", "d")])
        let text = String(buffer: try #require(try client.channel.readOutbound()))
        #expect(
            text.hasPrefix(
                "HTTP/1.1 402 Payment Required\r\nX-1: a  Set-Cookie: b\r\nContent-Length: 2\r\n"))
        #expect(text.contains("\r\nDate: ") && text.hasSuffix(" GMT\r\n\r\n/a"))
        #expect(listener.metrics.exposition().contains(#"_count{status_class="4xx"} 1"#))
    }

    @Test("sends no body for a HEAD, and no length with a 304")
    func withoutBody() throws {
        let client = try listener.connect("HEAD /a HTTP/1.1\r\n\r\n" + Self.get("/b"))
        try listener.answer()
        #expect(try client.received() == "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n")
        try listener.answer(status: 304)
        #expect(try client.received() == "HTTP/1.1 304 Not Modified\r\n\r\n")
    }

    @Test(
        "ends behind the answer, or not, as the request says",
        arguments: [
            ("1.1", "", ""), ("1.1", "Connection: Upgrade, CLOSE\r\n", "close"),
            ("1.0", "", "close"), ("1.0", "Connection: Keep-Alive\r\n", "keep-alive"),
        ])
    func persistence(_ version: String, _ field: String, _ announced: String) throws {
        let client = try listener.connect("GET /a HTTP/\(version)\r\n\(field)\r\n")
        try listener.answer()
        let line = announced.isEmpty ? "" : "connection: \(announced)\r\n"
        #expect(try client.received() == "HTTP/\(version)" + Self.ok("/a", line).dropFirst(8))
        let isLast = announced == "close"
        client.send(Self.get("/b"))
        #expect(client.socket.hasEndedOutput == isLast && listener.callCount == (isLast ? 0 : 1))
        client.wait(seconds: 2)
        #expect(client.channel.isActive != isLast)
    }

    @Test("serves pipelined requests in turn, and reads no further while many wait")
    func pipelining() throws {
        let paths = (1...8).map { "/\($0)" }
        let client = try listener.connect(paths.map(Self.get).joined())
        client.channel.read()
        for (place, path) in paths.enumerated() {
            #expect(listener.callCount == 1 && client.socket.readCount == (place < 3 ? 0 : 1))
            try listener.answer()
            #expect(try client.received() == Self.ok(path))
        }
    }

    @Test("does not gather the bytes behind a request for an upgrade")
    func upgrade() throws {
        let client = try listener.connect(
            "GET /a HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n")
        client.send(String(repeating: "x", count: 1 << 20))
        try listener.answer()
        #expect(try client.received() == Self.ok("/a"))
        #expect(client.socket.hasEndedOutput)
    }

    @Test("begins no request while the client does not read")
    func slowReader() throws {
        let client = try listener.connect(Self.get("/a") + Self.get("/b"))
        client.setWritable(false)
        try listener.answer()
        client.wait(seconds: 200)
        #expect(listener.callCount == 0)
        client.setWritable(true)
        try listener.answer()
        #expect(try client.received() == Self.ok("/a") + Self.ok("/b"))
    }

    @Test("answers the requests before a half-close, and before bytes that are no request")
    func endOfInput() throws {
        let closing = try listener.connect(Self.get("/a") + Self.get("/b"))
        closing.fire(ChannelEvent.inputClosed)
        try listener.answer()
        #expect(!closing.socket.hasEndedOutput)
        try listener.answer()
        #expect(try closing.received() == Self.ok("/a") + Self.ok("/b"))
        let garbled = try listener.connect(Self.get("/a") + "BREW / HTTP/1.1\r\n\r\n")
        #expect(!Self.hasCard(garbled.send("4242")))
        try listener.answer()
        #expect(try garbled.received().hasPrefix(Self.ok("/a") + "HTTP/1.1 400 "))
        #expect(closing.socket.hasEndedOutput && garbled.socket.hasEndedOutput)
    }

    @Test(
        "refuses a request in the form of the API, and wipes what follows",
        arguments: [
            (post(length: 70_000), 413), (post("/v1/files", length: 9 << 20), 413),
            (post("/a", "Content-Encoding: br\r\n", length: 9), 415),
            (post("/a", "Content-Encoding: gzip\r\nContent-Encoding: gzip\r\n", length: 9), 415),
            (post("/a", "Content-Encoding: gzip\r\n", length: 4), 400),
            (post("/a", "Expect: 200-ok\r\n", length: 9), 417),
            (post("/" + String(repeating: "a", count: 9000), length: 9), 414),
            (post("/a", "A: \(String(repeating: "a", count: 11_000))\r\n", length: 9), 431),
            (post("/a", String(repeating: "A: b\r\n", count: 64), length: 9), 431),
            ("POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n", 400),
            (
                "POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n20000\r\n"
                    + String(repeating: "a", count: 65_536), 413
            ),
        ].enumerated().map { Refused(number: $0, text: $1.0, status: $1.1) })
    func refusal(_ refused: Refused) throws {
        let client = try listener.connect(refused.text)
        #expect(!Self.hasCard(client.send("4242")))
        let text = try client.received()
        #expect(text.hasPrefix("HTTP/1.1 \(refused.status) ") && text.contains("connection: close"))
        #expect(text.hasSuffix(#""type":"invalid_request_error"}}"#))
        #expect(listener.callCount == 0 && client.socket.hasEndedOutput)
        #expect(listener.metrics.value("sunny_http_refused_total", "\(refused.status)") == 1)
    }

    struct Refused: CustomTestStringConvertible {
        let number: Int
        let text: String
        let status: Int

        var testDescription: String { "\(number): \(status)" }
    }

    @Test("passes on no body that breaks off, and wipes the requests that wait")
    func brokenOff() throws {
        let cut = try listener.connect(Self.post(length: 9) + "amount=1")
        cut.fire(ChannelEvent.inputClosed)
        #expect(try cut.received().hasPrefix("HTTP/1.1 400 ") && listener.callCount == 0)
        let gone = try listener.connect(Self.get("/a"))
        let waiting = gone.send(Self.post(length: 4) + "4242")
        try gone.channel.close().wait()
        #expect(!Self.hasCard(waiting))
        try listener.answer()
        #expect(listener.callCount == 0)
    }

    @Test("asks for a body only after the API has seen a head that it has to check")
    func expectation() throws {
        let listener = MerchantListener(hasForeignMerchants: true)
        let head = Self.post("/a", "Expect: 100-Continue\r\n", length: 4)
        let client = try listener.connect(head)
        let check = try listener.call()
        #expect(try check.isOnlyHead && client.received().isEmpty)
        check.reply(nil)
        #expect(try client.received() == "HTTP/1.1 100 Continue\r\n\r\n")
        client.send("1234")
        try listener.answer()
        #expect(try client.received() == Self.ok("/a"))
        let misdirected = client.send(head + "4242")
        try listener.answer(status: 421)
        #expect(try client.received().hasPrefix("HTTP/1.1 421 ") && !Self.hasCard(misdirected))
        #expect(listener.callCount == 0 && client.socket.hasEndedOutput)
    }

    @Test("takes sixteen uploads at a time, and frees the place of one that ends")
    func uploads() throws {
        func upload() throws -> MerchantClient {
            let client = try listener.connect(Self.post("/v1/files", length: 1))
            try listener.call().reply(nil)
            return client
        }
        let held = try (1...16).map { _ in try upload() }
        #expect(try upload().received().hasPrefix("HTTP/1.1 429 "))
        try held[0].channel.close().wait()
        held[1].send("a")
        try listener.answer()
        let further = try (1...3).map { _ in try upload() }
        #expect(further.map(\.socket.hasEndedOutput) == [false, false, true])
        withExtendedLifetime(held) {}
    }

    @Test("refuses a body that trickles")
    func slowBody() throws {
        let client = try listener.connect(Self.post(length: 9))
        listener.entrance.clock.withLock { $0 = $0 + .seconds(20) }
        client.send("a")
        #expect(try client.received().hasPrefix("HTTP/1.1 408 "))
    }

    @Test("ends after 75 seconds of the client's silence, and not of the node's")
    func idleness() throws {
        let client = try listener.connect(Self.get("/a"))
        client.wait(seconds: 100)
        try listener.answer()
        let stalled = try listener.connect(Self.post(length: 9))
        for silent in [client, stalled] {
            silent.wait(seconds: 74)
            #expect(silent.channel.isActive)
            silent.wait(seconds: 1)
            #expect(!silent.channel.isActive)
        }
    }

    @Test("gives a later head ten seconds")
    func slowHead() throws {
        let client = try listener.connect(Self.get("/a"))
        try listener.answer()
        client.send("GET")
        client.wait(seconds: 10)
        #expect(!client.channel.isActive)
    }

    @Test("closes at a shutdown, after the requests that have begun")
    func draining() throws {
        let idle = try listener.connect(Self.get("/a"))
        try listener.answer()
        let busy = try listener.connect(Self.get("/a") + Self.post("/b", length: 1))
        for client in [idle, busy] { client.fire(ChannelShouldQuiesceEvent()) }
        #expect(!idle.channel.isActive)
        try listener.answer()
        busy.send("x")
        try listener.answer()
        #expect(try busy.received() == Self.ok("/a") + Self.ok("/b", "connection: close\r\n"))
        #expect(busy.socket.hasEndedOutput)
    }

    @Test("closes without an answer where a merchant has ordered that")
    func withheld() throws {
        let client = try listener.connect(Self.get("/a"))
        try listener.call().reply(APIResponse.none)
        #expect(try client.received().isEmpty && !client.channel.isActive)
    }

    private actor Letters: BodyParts {
        nonisolated let byteCount = 4
        let failsAt: Int

        init(failsAt: Int) { self.failsAt = failsAt }

        func part(at offset: Int) throws(APIError) -> [UInt8] {
            guard offset != failsAt else { throw .invalid("removed") }
            return [0x61 + UInt8(offset)]
        }
    }

    @Test("streams a download, and closes where a part fails", arguments: [4, 2])
    func download(failsAt: Int) async throws {
        let (channel, listener) = (NIOAsyncTestingChannel(), listener)
        try await channel.testingEventLoop.executeInContext { try listener.install(in: channel) }
        try await channel.connect(to: .init(ipAddress: "127.0.0.1", port: 1))
        try await channel.writeInbound(ByteBuffer(string: Self.get("/a") + Self.get("/b")))
        try await channel.testingEventLoop.executeInContext {
            var answer = APIResponse(status: 200, headers: [], body: [0x61])
            answer.rest = Letters(failsAt: failsAt)
            try listener.call().reply(answer)
        }
        var text = ""
        for _ in 0..<failsAt { text += String(buffer: try await channel.waitForOutboundWrite()) }
        #expect(text.contains("Content-Length: 4\r\n"))
        #expect(text.hasSuffix("\r\n\r\n" + "abcd".prefix(failsAt)))
        if failsAt < 4 { try await channel.closeFuture.get() }
        let count = try await channel.testingEventLoop.executeInContext { listener.callCount }
        #expect(count == (failsAt < 4 ? 0 : 1))
    }
}

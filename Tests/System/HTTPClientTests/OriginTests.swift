import HTTPClient
import Testing
import WebWire

let get = HTTPRequest("GET", "/a?b=c")
let hello = "HTTP/1.1 200 OK\r\nRetry-After: 3\r\nContent-Length: 5\r\n\r\nhello"

func origin(
    _ url: HTTPURL, timeout: HTTPOrigin.Timeout = .total(.seconds(30)),
    bodyByteCountMax: Int = 100, _ change: (inout HTTPOrigin.Options) -> Void = { _ in }
) -> HTTPOrigin {
    var options = HTTPOrigin.Options(
        connectTimeout: .seconds(30), answerTimeout: timeout, bodyByteCountMax: bodyByteCountMax)
    change(&options)
    return HTTPOrigin(url, options)
}

@Suite("Requests to a server")
struct OriginTests {
    @Test("have the client's own framing, and get the whole answer") func exchange() async throws {
        let server = try ScriptedServer(hello)
        let request = HTTPRequest("GET", "/a?b=c", headers: [("host", "other"), ("X-A", "1")])
        let answer = try await origin(server.url).send(request)
        #expect(answer.status == 200 && answer.header("retry-after") == "3")
        #expect(answer.body == Array("hello".utf8))
        let head = [
            "GET /a?b=c HTTP/1.1", "Host: 127.0.0.1:\(server.port)", "Content-Length: 0",
            "Connection: close", "X-A: 1", "", "",
        ]
        #expect(server.requests == [head.joined(separator: "\r\n")])
    }

    @Test("go to the checked address, under the host's name") func pinned() async throws {
        let server = try ScriptedServer(hello)
        let url = HTTPURL(host: "shop.invalid", port: server.port)
        #expect(try await origin(url) { $0.address = [127, 0, 0, 1] }.status(of: get) == 200)
        #expect(server.requests.first?.contains("Host: shop.invalid:") == true)
    }

    @Test("share a connection where both sides keep it", arguments: [(0, 3), (1, 1)])
    func kept(idleCountMax: Int, connectionCount: Int) throws {
        let server = try ScriptedServer(hello)
        let client = origin(server.url) { $0.idleCountMax = idleCountMax }
        for _ in 0..<3 { #expect(try client.sendAndWait(get).status == 200) }
        #expect(server.connectionCount == connectionCount)
    }

    @Test(
        "for a status share a connection if the body came with the head",
        arguments: [(0, 1), (1, 3)])
    func keptForStatus(missingByteCount: Int, connectionCount: Int) async throws {
        let server = try ScriptedServer(String(hello.dropLast(missingByteCount)))
        let client = origin(server.url) { $0.idleCountMax = 1 }
        for _ in 0..<3 { #expect(try await client.status(of: get) == 200) }
        #expect(server.connectionCount == connectionCount)
    }

    @Test("are repeated after a stale connection only where that is set", arguments: [false, true])
    func stale(repeats: Bool) throws {
        let server = try ScriptedServer(hello, dropsSecond: true)
        let client = origin(server.url) { ($0.idleCountMax, $0.repeatsIfStale) = (1, repeats) }
        #expect(try client.sendAndWait(get).status == 200)
        #expect((try? client.sendAndWait(get))?.status == (repeats ? 200 : nil))
        #expect(server.requests.count == (repeats ? 3 : 2))
    }

    @Test("get a new connection after the server has ended one") func ended() throws {
        let server = try ScriptedServer("HTTP/1.1 200 OK\r\n\r\nhello", thenCloses: true)
        let client = origin(server.url) { $0.idleCountMax = 1 }
        for _ in 0..<3 { #expect(try client.sendAndWait(get).body == Array("hello".utf8)) }
        #expect(server.connectionCount == 3)
    }

    @Test("are unanswered when the answer is cut, and are not repeated") func cut() throws {
        let server = try ScriptedServer("", thenCloses: true)
        #expect(throws: HTTPFailure.unanswered(.closed)) { try origin(server.url).sendAndWait(get) }
        #expect(server.requests.count == 1)
        let half = try ScriptedServer(String(hello.dropLast()), thenCloses: true)
        let failure = #expect(throws: HTTPFailure.self) {
            try origin(half.url).stream(get) { _, _ in }
        }
        #expect(failure == failure.map { .unanswered($0.cause) } && half.requests.count == 1)
    }

    @Test(
        "are unanswered when the server falls silent",
        arguments: [HTTPOrigin.Timeout.total(.milliseconds(50)), .silence(.milliseconds(50))])
    func silent(_ timeout: HTTPOrigin.Timeout) throws {
        let server = try ScriptedServer(String(hello.dropLast()))
        defer { withExtendedLifetime(server) {} }
        #expect(throws: HTTPFailure.unanswered(.timeout)) {
            try origin(server.url, timeout: timeout).sendAndWait(get)
        }
    }

    @Test("bound the body, unless only the status is wanted") func long() async throws {
        let server = try ScriptedServer(hello)
        let client = origin(server.url, bodyByteCountMax: 4)
        await #expect(throws: HTTPFailure.unanswered(.tooLong)) { try await client.send(get) }
        #expect(try await client.status(of: get) == 200)
        #expect(server.requests.count == 2)
    }

    @Test("stream a body in parts") func stream() throws {
        let chunk = "10000\r\n" + String(repeating: "x", count: 0x10000) + "\r\n"
        let server = try ScriptedServer(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                + String(repeating: chunk, count: 64) + "0\r\n\r\n")
        var byteCount = 0
        let client = origin(server.url, timeout: .silence(.seconds(30)), bodyByteCountMax: 1 << 20)
        #expect(try client.stream(get) { byteCount += $1.count } == 200)
        #expect(byteCount == 4 << 20 && server.requests.count == 1)
    }
}

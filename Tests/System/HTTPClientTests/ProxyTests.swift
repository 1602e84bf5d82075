import HTTPClient
import Testing
import WebWire

@Suite("Requests through a proxy")
struct ProxyTests {
    private func send(through server: ScriptedServer, as credentials: String? = nil) throws
        -> Result<Int, HTTPFailure>
    {
        let client = origin(try #require(HTTPURL("http://shop.invalid:81"))) {
            $0.proxy = WebProxy(host: "127.0.0.1", port: server.port, credentials: credentials)
            $0.address = [127, 0, 0, 2]
        }
        return Result { () throws(HTTPFailure) in try client.sendAndWait(get).status }
    }

    @Test("go to the checked address, and only the proxy gets its credentials") func tunnel() throws
    {
        let server = try ScriptedServer("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        #expect(try send(through: server, as: "a:b") == .success(200))
        #expect(
            server.requests.first == "CONNECT 127.0.0.2:81 HTTP/1.1\r\nHost: 127.0.0.2:81\r\n"
                + "Proxy-Authorization: Basic YTpi\r\n\r\n")
        let request = try #require(server.requests.last)
        #expect(request.contains("Host: shop.invalid:81") && !request.contains("YTpi"))
    }

    @Test(
        "are not sent without a tunnel",
        arguments: [
            "HTTP/1.1 407 No\r\n\r\n", "HTTP/1.0 503\r\n\r\nlater", "SSH-2.0\r\n\r\n", "HT",
        ])
    func refused(answer: String) throws {
        let server = try ScriptedServer(answer, thenCloses: true)
        let failure = #expect(throws: HTTPFailure.self) { try send(through: server).get() }
        #expect(failure?.isUnconnected == true && server.requests.count == 1)
    }

    @Test("leave out its exceptions, and this machine") func bypass() {
        let proxy = WebProxy(host: "proxy", port: 1, bypass: ["bank.example"], credentials: "a:b")
        let hosts = [
            "bank.example", "API.Bank.example", "nobank.example", "127.0.0.9", "localhost",
        ]
        #expect(hosts.filter(proxy.carries) == ["nobank.example"])
        #expect("\(proxy) \(String(reflecting: proxy))" == "the proxy proxy:1 the proxy proxy:1")
    }

    @Test("have an answer that is read in any portions, within a bound") func answer() {
        var reader = TunnelReader()
        let bytes = Array("HTTP/1.1 100 Wait\r\n\r\nHTTP/1.0 200\r\nVia: a\r\n\r".utf8)
        #expect(bytes.compactMap { reader.receive([$0]) } == [])
        #expect(reader.receive([10, 7]) == .open([7]))
        reader = TunnelReader()
        #expect(reader.receive(repeatElement(65, count: 20_000)) == .refused("does not speak HTTP"))
    }
}

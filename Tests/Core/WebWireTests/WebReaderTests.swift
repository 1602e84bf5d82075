import Primitives
import Testing
import WebWire

/// All that a reader makes of a stream that ends after these portions.
private func read<Message: WebMessage>(
    _ type: Message.Type, _ portions: [[UInt8]], bodyCountMax: Int = 64
) -> [String] {
    var reader = WebReader<Message>(bodyCountMax: bodyCountMax)
    var found: [String] = []
    func note(_ message: Message) {
        let body = String(decoding: message.body, as: UTF8.self)
        found.append("\(message) \(body) \(reader.keepsAlive ? "keep" : "close")")
    }
    do {
        for portion in portions {
            reader.receive(portion)
            while let message = try reader.next() { note(message) }
        }
        if let message = try reader.end() { note(message) }
    } catch {
        found.append("\(error)")
    }
    return found
}

private func bytes(_ text: String) -> [UInt8] { Array(text.replacing("|", with: "\r\n").utf8) }

private let ok = "HTTP/1.1 200 OK|"
private let chunked = ok + "Transfer-Encoding: chunked||"

/// A bar stands for a line end.
private let responses: [(String, [String])] = [
    (ok + "Content-Length: 2||hi", ["200 hi keep"]),
    (ok + "content-length:\t2 ||hi" + "HTTP/1.1 204||", ["200 hi keep", "204  keep"]),
    (ok + "Connection: Upgrade, Close|Content-Length: 0||", ["200  close"]),
    ("HTTP/1.0 200 OK|Content-Length: 2||hi", ["200 hi close"]),
    (ok + "|until the end", ["200 until the end close"]),
    ("HTTP/1.1 100 Go||HTTP/1.1 103 |Link: a||" + ok + "Content-Length: 1||x", ["200 x keep"]),
    (chunked + "2;a=b|hi|A|0123456789|0|Sum: 1||", ["200 hi0123456789 keep"]),
    ("HTTP/1.1 304 Not Modified|Content-Length: 9||", ["304  keep"]),
    (ok + "Content-Length: 3||hi", ["cut"]),
    (chunked + "2|hi|", ["cut"]),
    ("HTTP/1.1 100 Go||", ["cut"]),
    ("HTT", ["cut"]),
    (ok + "Content-Length: 65||", ["bodyTooLarge"]),
    (chunked + "1|x|40|", ["bodyTooLarge"]),
    (ok + "|" + String(repeating: "x", count: 65), ["bodyTooLarge"]),
    (ok + "Content-Length: +2||hi", [#"malformed("length")"#]),
    (ok + "Content-Length: 2, 2||hi", [#"malformed("length")"#]),
    (ok + "Content-Length: 99999999999999999999||", [#"malformed("length")"#]),
    (chunked + "-1|", [#"malformed("length")"#]),
    (ok + "Content-Length: 2|Content-Length: 2||hi", [#"malformed("two lengths")"#]),
    (ok + "Content-Length: 2|Transfer-Encoding: chunked||", [#"malformed("two lengths")"#]),
    (ok + "Transfer-Encoding: gzip, chunked||", [#"malformed("transfer coding")"#]),
    (chunked + "1|xyz|", [#"malformed("chunk end")"#]),
    (ok + "A : b||", [#"malformed("header")"#]),
    (ok + "A: b| c: d||", [#"malformed("header")"#]),
    (ok + "A: b\rc||", [#"malformed("control character")"#]),
    ("HTTP/1.1 200 OK\n\n", [#"malformed("line end")"#]),
    ("HTTP/2 200||", [#"malformed("version")"#]),
    ("HTTP/1.1 101 Switching||", [#"malformed("start line")"#]),
    ("<html> is not HTTP|", [#"malformed("start line")"#]),
]

private let requests: [(String, [String])] = [
    ("GET /a?b HTTP/1.1||POST / HTTP/1.1|Content-Length: 2||hi", ["GET  keep", "POST hi keep"]),
    ("PUT / HTTP/1.1|Transfer-Encoding: Chunked|Connection: close||1|x|0||", ["PUT x close"]),
    ("GET  / HTTP/1.1||", [#"malformed("start line")"#]),
    ("GET a HTTP/1.1||", [#"malformed("start line")"#]),
]

@Suite("HTTP/1.1")
struct WebReaderTests {
    private func check<Message: WebMessage>(_ type: Message.Type, _ cases: [(String, [String])]) {
        for (text, expected) in cases {
            let whole = bytes(text)
            #expect(read(type, whole.map { [$0] }) == expected, "\(text)")
            for cut in 0...whole.count {
                let portions = [Array(whole[..<cut]), Array(whole[cut...])]
                #expect(read(type, portions) == expected, "\(text) split at \(cut)")
            }
        }
    }

    @Test("is read alike wherever it is split")
    func splits() {
        check(WebResponse.self, responses)
        check(WebRequest.self, requests)
    }

    @Test(
        "has no endless head",
        arguments: [(ok, "x"), (ok, "A: b|"), ("", "HTTP/1.1 100 ||"), (chunked + "0|", "A: b|")])
    func endless(start: String, repeated: String) {
        let flood = bytes(start + String(repeating: repeated, count: 40_000 / repeated.count))
        #expect(read(WebResponse.self, [flood]) == ["headTooLarge"])
    }

    @Test("with mutated bytes is read alike in any portions")
    func fuzz() {
        var random = SeededRandom(seed: 35)
        let alphabet = bytes("|\n\r 019af:;,-\0\u{FF}")
        for _ in 0..<5000 {
            var whole = bytes((responses + requests).randomElement(using: &random)!.0)
            for _ in 0..<Int.random(in: 1...3, using: &random) {
                let place = Int.random(in: 0..<whole.count, using: &random)
                let end = place + Int.random(in: 0...1, using: &random)
                whole.replaceSubrange(place..<end, with: [alphabet.randomElement(using: &random)!])
            }
            let cut = Int.random(in: 0...whole.count, using: &random)
            let portions = [Array(whole[..<cut]), Array(whole[cut...])]
            #expect(read(WebResponse.self, portions) == read(WebResponse.self, [whole]))
            #expect(read(WebRequest.self, portions) == read(WebRequest.self, [whole]))
        }
    }

    @Test("is written with its length, and read back")
    func written() throws {
        let request = WebRequest("POST", "/a?b=c", headers: [("Host", "h")], body: bytes("hi"))
        #expect(request.bytes == bytes("POST /a?b=c HTTP/1.1|Host: h|Content-Length: 2||hi"))
        #expect(WebRequest("GET", "/").bytes == bytes("GET / HTTP/1.1||"))
        #expect(WebResponse(200).bytes == bytes("HTTP/1.1 200 |Content-Length: 0||"))
        var reader = WebReader<WebRequest>(bodyCountMax: 2)
        reader.receive(try #require(request.bytes))
        let found = try #require(try reader.next())
        #expect(found.target == "/a?b=c" && found.header("host") == "h" && reader.isIdle)
    }

    @Test("is not written with a text that would end its line")
    func injection() {
        for header in [("A", "b\r\nC: d"), ("A", "b\n"), ("A b", "c"), ("content-Length", "1")] {
            #expect(WebRequest("GET", "/", headers: [header]).bytes == nil)
        }
        for target in ["/a b", "/a\r\n", "a", "/ü"] {
            #expect(WebRequest("GET", target).bytes == nil)
        }
    }
}

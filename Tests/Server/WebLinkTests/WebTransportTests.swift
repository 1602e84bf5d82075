import Connectors
import Environment
import Links
import Payments
import Primitives
import Resilience
import Simulator
import Telemetry
import Testing
import WebLink
import WebWire

private let call = WebCall("pay", "POST", "/pay")
private let shop = MerchantID("acct_0000000000000demo")!

extension LinkReply {
    fileprivate var word: String {
        switch self {
        case .answered(let message, _): "\(WebAnswer(message)?.status ?? 0)"
        case .notSent(let reason): "\(reason)"
        case .unanswered(let reason, _): "\(reason)"
        }
    }
}

extension LinkScene {
    fileprivate func words(_ calls: WebCall...) throws -> [String] { try send(calls).map(\.word) }

    fileprivate var troubles: [LinkTrouble?] {
        notices.flatMap { notice -> [LinkTrouble?] in
            if case .troubleChanged(_, _, _, let trouble) = notice { [trouble] } else { [] }
        }
    }

    fileprivate func onServer(after delay: Duration, _ action: @escaping @Sendable () -> Void) {
        guard let loop = server.incarnation?.loop else { return }
        loop.post { loop.schedule(after: delay, action) }
    }
}

@Suite("The transport over HTTP")
struct WebTransportTests {
    @Test("fills the gaps of a call, and adds the credential")
    func gaps() throws {
        try LinkScene.run { scene throws in
            let gapped = WebCall(
                "pay", "POST", "/{account}/pay", headers: ["Idempotency-Key: a:b"],
                body: [
                    .cardNumber, .verificationCode(before: "&cvc=", after: "&"), .account,
                    .ifNumber("4242424242424242", text: "!"), .ifNumber("4000", text: "?"),
                ])
            let number = Secret(Array("4242424242424242".utf8))
            for code in [Secret(Array("123".utf8)), nil] {
                _ = try scene.send([gapped], card: OpenCard(number: number, verificationCode: code))
            }
            #expect(
                scene.requests.map { String(decoding: $0.body, as: UTF8.self) }
                    == ["4242424242424242&cvc=123&Shop!", "4242424242424242Shop!"])
            let request = try #require(scene.requests.first)
            #expect(request.target == "/v1/Shop/pay" && request.header("host") == "processor")
            #expect(request.header("authorization") == "Bearer sk_test_own")
            #expect(request.header("idempotency-key") == "a:b")
            let injected = WebCall("pay", "POST", "/pay", headers: ["A: b\r\nC: d"])
            #expect(try scene.words(gapped, injected) == ["impossible", "impossible"])
            #expect(scene.requests.count == 2)
        }
    }

    @Test("keeps 2,000 calls of 3 s in flight, reuses their connections, and retires idle ones")
    func pool() throws {
        try LinkScene.run { scene throws in
            scene.answer = { _, stream in
                scene.onServer(after: .seconds(3)) { stream.write(LinkScene.response(200)) }
            }
            for _ in 0..<2 {
                let begun = scene.world.elapsed
                let replies = try scene.send(Array(repeating: call, count: 2000))
                #expect(replies.count { $0.word == "200" } == 2000)
                #expect(scene.world.elapsed - begun < .seconds(4))
                #expect(scene.streams.count == 2000)
            }
            try scene.world.run(for: .seconds(21))
            let count = scene.streams.count
            _ = try scene.send(Array(repeating: call, count: 10))
            #expect(scene.streams.count >= count + 9)
        }
    }

    @Test("does not write to a connection that the server has closed or spoken on")
    func closedWhileIdle() throws {
        try LinkScene.run { scene throws in
            for closes in [true, false] {
                let stream = try #require(scene.streams.last)
                scene.onServer(after: .zero) {
                    closes ? stream.close() : stream.write(LinkScene.response(408))
                }
                try scene.world.run(for: .seconds(1))
                #expect(try scene.words(call) == ["200"])
            }
            #expect(scene.streams.count == 3 && scene.requests.count == 2)
        }
    }

    @Test(
        "leaves a call without a whole answer unanswered, and never repeats it",
        arguments: [
            ("", "timedOut"), ("reset", "connectionLost"), ("close", "connectionLost"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{} close", "connectionLost"),
            ("HTTP/1.1 200 OK\r\n\r\n{} reset", "connectionLost"),
            ("HTTP/1.1 200 OK\r\n\r\n{} close", "200"),
            ("HTTP/1.1 200 OK\r\n\r\n drip", "timedOut"),
            ("HTTP/1.1 200 OK\r\n\r\n flood", "connectionLost"),
            ("<html>\r\n", "connectionLost"),
        ])
    func broken(script: String, word: String) throws {
        try LinkScene.run { scene throws in
            scene.answer = { _, stream in
                let words = script.split(separator: " ", omittingEmptySubsequences: false)
                let isOrder = ["reset", "close", "drip", "flood"].contains(words[words.count - 1])
                stream.write(Array(words.dropLast(isOrder ? 1 : 0).joined(separator: " ").utf8))
                switch words.last {
                case "reset": stream.abort()
                case "close": stream.close()
                case "flood": stream.write([UInt8](repeating: 32, count: 4 << 20))
                case "drip":
                    for second in 1...30 {
                        scene.onServer(after: .seconds(second)) { stream.write([32]) }
                    }
                default: break
                }
            }
            let begun = scene.world.elapsed
            #expect(try scene.words(call) == [word])
            #expect(scene.world.elapsed - begun < .seconds(15.1) && scene.requests.count == 1)
            scene.answer = { $1.write(LinkScene.response(402)) }
            #expect(try scene.words(call) == ["402"])
        }
    }

    @Test("checks the lease and the time after its waits")
    func leaseAndTime() throws {
        try LinkScene.run(perSecond: 1) { scene throws in
            // The second call waits for its turn, and the third would be late.
            scene.answer = { _, stream in
                scene.mayWrite = false
                stream.write(LinkScene.response(200))
            }
            #expect(try scene.words(call, call, call) == ["200", "elsewhere", "impossible"])
            scene.mayWrite = true
            try scene.world.run(for: .seconds(1))
            scene.world.schedule(after: .milliseconds(100)) {
                scene.world.process(named: "node")?.pause(for: .seconds(6))
            }
            #expect(try scene.words(call) == ["impossible"])
            #expect(scene.requests.count == 1)
        }
    }

    @Test("leaves calls in flight unanswered when it stops")
    func stops() throws {
        try LinkScene.run { scene throws in
            let transport = scene.caller.transport
            scene.answer = { _, _ in transport.loop.post { transport.onLoop { $0.stop() } } }
            #expect(try scene.words(call) + scene.words(call) == ["connectionLost", "elsewhere"])
        }
    }

    @Test("is down while no connection can be made, and comes up by itself")
    func downAndUp() throws {
        try LinkScene.run { scene throws in
            #expect(try scene.ask { $0.state } == .up)
            scene.server.crash(.kill)
            try scene.world.run(for: .seconds(1))
            #expect(try scene.words(call) == ["refused"])
            #expect(try scene.ask { $0.state } == .down)
            #expect(scene.notices.contains { if case .lost = $0 { true } else { false } })
            scene.server.restart()
            try scene.world.run(for: .seconds(11))
            #expect(try scene.ask { $0.state } == .up)
        }
    }

    @Test(
        "tells the facts of any refusal, without its values", arguments: ["move_read", "confirm"])
    func refusal(name: String) throws {
        try LinkScene.run { scene throws in
            let error: JSONValue = [
                "type": "invalid_request_error", "param": "expand",
                "message": "Key sk_test_own lacks 'rak_plan_read' for 'Ann B Lee', a@b.de or 4242.",
            ]
            var response = WebResponse(403, json: ["error": error])
            response.headers.append(("Request-Id", "req_7"))
            scene.answer = { $1.write(response.bytes ?? []) }
            _ = try scene.send([WebCall(name, "GET", "/customers/a%40b.de/cards?email=ann")])
            let texts = scene.notices.compactMap { notice -> String? in
                if case .callRefused(_, _, let call, false) = notice { call.text } else { nil }
            }
            let expected = """
                GET /customers/*/cards: HTTP 403, invalid_request_error, parameter expand, \
                request req_7, "Key * lacks 'rak_plan_read' for * * * * or *"
                """
            #expect(texts == [expected])
        }
    }

    @Test("keeps a setting that a refusal advises, and hides other values")
    func advice() {
        let advice = "Pass managed_payments[enabled]=false or `mode=setup`, not"
        let masked = RefusedCall.masked(advice + " name=ann a=b=true cXdl= cQ==", hiding: nil)
        #expect(masked == advice + " * * * *")
    }

    @Test("names a merchant's missing or refused key, which affects no other merchant")
    func keys() throws {
        try LinkScene.run { scene throws in
            let own = WebCall("pay", "POST", "/pay", merchant: shop)
            scene.answer = { request, stream in
                let isWrong = request.header("authorization") == "Bearer sk_test_wrong"
                stream.write(LinkScene.response(isWrong ? 401 : 200))
            }
            var words: [String] = []
            for key in [nil, "sk_live_other_mode", "sk_test_wrong"] {
                scene.keys[shop] = key
                words += try scene.words(own, call)
            }
            #expect(words == ["impossible", "200", "impossible", "200", "401", "200"])
            #expect(try scene.ask { $0.state == .up && $0.trouble == .keyRefused })
            scene.keys[shop] = "sk_test_right"
            #expect(try scene.words(own) == ["200"])
            #expect(scene.troubles == [.noCredential, .keyRefused, nil])
            #expect(scene.registry.value("sunny_link_troubles_total", "link", "key_refused") == 2)
            let outcomes = [
                (401, own), (429, own), (502, own), (401, call), (429, call), (402, call),
            ].map {
                scene.caller.transport.outcome(
                    of: WebAnswer(to: "pay", status: $0, body: []).message, to: $1.message)
            }
            #expect(outcomes == [nil, nil, .failure, .failure, .failure, .success])
        }
    }

    @Test("tries its own key until it works, and then no more")
    func probes() throws {
        try LinkScene.run { scene throws in
            scene.answer = { $1.write(LinkScene.response(scene.requests.count < 3 ? 401 : 200)) }
            try scene.world.run(for: .seconds(300))
            #expect(scene.requests.count == 3 && scene.troubles == [.keyRefused, nil])
        }
    }

    @Test("backs off through minutes of 429, and still sends urgent calls")
    func rateLimited() throws {
        try LinkScene.run { scene throws in
            let capture = WebCall("capture", "POST", "/capture", isUrgent: true)
            scene.answer = { $1.write(LinkScene.response(429)) }
            for _ in 0..<60 { #expect(try scene.words(capture) == ["429"]) }
            #expect(scene.world.elapsed > .seconds(110) && scene.troubles == [.rateLimited])
            scene.answer = { $1.write(LinkScene.response(200)) }
            #expect(try scene.words(call) == ["200"])
            #expect(scene.troubles == [.rateLimited, nil])
        }
    }

    @Test("a 429 of other work pauses no payment", arguments: ["move_read", "move_pass"])
    func otherWork(name: String) throws {
        try LinkScene.run { scene throws in
            scene.answer = { $1.write(LinkScene.response(429)) }
            for _ in 0..<6 { #expect(try scene.words(WebCall(name, "GET", "/a")) == ["429"]) }
            scene.answer = { $1.write(LinkScene.response(200)) }
            let begun = scene.world.elapsed
            #expect(try scene.words(call) == ["200"])
            #expect(begun > .seconds(5) && scene.world.elapsed - begun < .seconds(1))
            #expect(scene.troubles.isEmpty)
        }
    }

    @Test("a move leaves a fifth of an endpoint's rate free, whatever the ids")
    func endpoints() throws {
        try LinkScene.run(perSecond: 100) { scene throws in
            let begun = scene.world.elapsed
            _ = try scene.send((0..<60).map { WebCall("move_read", "GET", "/customers/\($0)/a") })
            #expect(scene.requests.count == 60 && scene.world.elapsed - begun >= .seconds(2))
        }
    }

    @Test("lets a close follow a finished request at once, and any other after the quiet period")
    func quiet() throws {
        try LinkScene.run { scene throws in
            try scene.world.run(for: .seconds(5))
            for status in [200, 504] {
                scene.answer = { $1.write(LinkScene.response(status)) }
                guard case .answered(_, let connection)? = try scene.send([call]).first else {
                    Issue.record("no answer")
                    return
                }
                let mayGo = try [false, true].map { isQuiet in
                    try scene.ask {
                        $0.timeToWait(behind: .init(connection: connection, isQuiet: isQuiet))
                            == nil
                    }
                }
                #expect(mayGo == [status == 200, true])
            }
        }
    }
}

import Connectors
import Environment
import Links
import PixConnector
import Simulator
import Testing
import WebLink
import WebWire

private let call = WebCall("pay", "POST", "/pay")

extension LinkScene {
    fileprivate var grantCount: Int { requests.count { $0.path == "/oauth/token" } }

    /// Grants numbered tokens that live ten seconds, to the requests that `takes`.
    fileprivate func serveTokens(
        status: Int = 200, takes: @escaping (WebRequest) -> Bool = { _ in true }
    ) {
        answer = { [self] request, stream in
            guard request.path == "/oauth/token" else { return stream.write(Self.response(status)) }
            let body: JSONValue = ["access_token": .string("t\(grantCount)"), "expires_in": 10]
            stream.write(WebResponse(takes(request) ? 200 : 401, json: body).bytes ?? [])
        }
    }

    /// The header with which the next call arrives; nil when it does not.
    fileprivate func nextBearer() throws -> String? {
        guard case .answered? = try send([call]).first else { return nil }
        return requests.last?.header("authorization")
    }
}

@Suite("Access tokens of OAuth")
struct AccessTokenTests {
    @Test("calls share a token until it is old, refused, or of an earlier secret")
    func life() throws {
        try LinkScene.run(PixConnector()) { scene throws in
            scene.serveTokens()
            _ = try scene.send(Array(repeating: call, count: 20))
            #expect(try scene.nextBearer() == "Bearer t1")
            try scene.world.run(for: .seconds(8))
            #expect(try scene.nextBearer() == "Bearer t2")
            scene.keys[nil] = "rolled"
            scene.serveTokens(status: 401)
            #expect(try scene.nextBearer() == "Bearer t3")
            #expect(try scene.nextBearer() == "Bearer t4")
            #expect(scene.requests.count { $0.path == "/pay" } == 24)
        }
    }

    @Test("a server that wants the secret in the body gets it there")
    func body() throws {
        try LinkScene.run(PixConnector()) { scene throws in
            scene.serveTokens { request in
                FormText.pairs(request.body).contains { $0 == ("client_secret", "sk_test_own") }
            }
            #expect(try scene.nextBearer() == "Bearer t2")
        }
    }

    @Test("a refused client sends no call, and does not ask again at once")
    func refused() throws {
        try LinkScene.run(PixConnector()) { scene throws in
            scene.serveTokens { _ in false }
            #expect(try [scene.nextBearer(), scene.nextBearer()] == [nil, nil])
            #expect(scene.requests.map(\.path) == ["/oauth/token", "/oauth/token"])
            #expect(try scene.ask { $0.trouble } == .keyRefused)
        }
    }
}

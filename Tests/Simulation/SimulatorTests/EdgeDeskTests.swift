import Cluster
import EdgeWire
import MerchantAPI
import Primitives
import Simulator
import Testing
import Vault

private struct Constant: RandomSource {
    let value: UInt64
    func next() -> UInt64 { value }
}

extension EdgeReply {
    fileprivate var summary: String {
        switch self {
        case .response(let id, let answer): "\(id) \(answer.response.status)"
        case .refused(let id, let refusal): "\(id) \(refusal.rawValue)"
        case .dismissed(let refusal): "dismissed \(refusal.rawValue)"
        default: String("\(self)".prefix { $0 != "(" })
        }
    }
}

extension ScriptedEdge {
    fileprivate func say(_ calls: EdgeCall..., for time: Duration = .seconds(3)) throws -> [String]
    {
        try exchange(calls.flatMap { EdgeFrames.frame($0) }, for: time).map(\.summary)
    }

    fileprivate func greet() throws -> IntakeSender {
        let hello = EdgeFrames.frame(EdgeCall.hello(instance: "a", release: "1"))
        var key: IntakeKey?
        for case .map(let map) in try exchange(hello, for: .milliseconds(200)) { key = map.key }
        return try sender(to: #require(key))
    }
}

private func sender(to key: IntakeKey) throws -> IntakeSender {
    try #require(IntakeSender(to: key, for: .edge, random: Constant(value: 1)))
}

private let cardForm =
    "type=card&card[number]=4242424242424242&card[exp_month]=1&card[exp_year]=2040"

private func post(
    _ id: UInt64, _ form: String = cardForm, to path: String = "/v1/payment_methods", key: String,
    by sender: IntakeSender
) -> EdgeCall {
    let now = MonotonicInstant(nanoseconds: 0)
    let request = APIRequest(
        method: "POST", path: path, headers: [("authorization", "Bearer \(key)")],
        body: SensitiveBytes(copying: form.utf8), receivedAt: now)
    return .request(id: id, ForwardedRequest(request, at: now, sealedBy: sender))
}

/// A member's side, against an edge that need not keep to the protocol.
struct EdgeDeskTests {
    private func play(_ body: @escaping @Sendable (PeerPortWorld) throws -> Void) throws {
        try World.simulate(seed: 1) { try body(PeerPortWorld($0)) }
    }

    @Test("A card travels sealed, and needs a merchant's key as at any node")
    func requests() throws {
        try play { cluster in
            let (edge, key) = (try cluster.dial(as: "lisbon"), cluster.secretKey)
            let sender = try edge.greet()
            let card = post(1, key: key, by: sender)
            #expect(!card.encoded.contains(Array("42424242".utf8)))
            let replies = try edge.say(
                card, post(2, key: "sk_test_guessed", by: sender),
                post(3, to: "/admin/cluster/revoke", key: key, by: sender),
                post(4, String(repeating: "a", count: 70_000), key: key, by: sender), .more(id: 5))
            #expect(
                replies.sorted() == ["1 200", "2 401", "3 404", "4 malformed", "5 download_ended"])
        }
    }

    @Test("A body under an unknown key is refused behind the present map")
    func oldKey() throws {
        try play { cluster in
            let (edge, key) = (try cluster.dial(as: "lisbon"), cluster.secretKey)
            let present = try edge.greet()
            var seed = [UInt8](repeating: 9, count: 32)
            let old = try sender(to: IntakeKey(publicKey: HPKEKeyPair(taking: &seed).publicKey))
            #expect(try edge.say(post(1, key: key, by: old)) == ["map", "1 old_key"])
            #expect(try edge.say(post(2, key: key, by: present)) == ["2 200"])
        }
    }

    @Test("Edges of another jurisdiction, revoked ones and silent ones lose their connections")
    func admission() throws {
        try play { cluster in
            let foreign = try cluster.dial(as: "boston", of: "us")
            #expect(try foreign.say() == ["dismissed other_jurisdiction"] && foreign.hasEnded)
            let edges = try ["porto", "lisbon", "lisbon"].map { try cluster.dial(as: $0) }
            for edge in edges { _ = try edge.greet() }
            try cluster.revoke("lisbon")
            #expect(try !edges[0].say(.poll).isEmpty && !edges[0].hasEnded)
            for edge in edges[1...] + [try cluster.dial(as: "lisbon")] {
                #expect(try edge.say() == ["dismissed revoked"] && edge.hasEnded)
            }
            #expect(edges[0].hasEnded)
        }
    }

    @Test("The ask by which a node joins or enrolls is not read, also under a member's name")
    func noGuest() throws {
        try play { cluster in
            let edge = try cluster.dial(as: "node2")
            let ask = PeerAsk(id: 1, group: ClusterNode.metaGroup, budget: .seconds(1), payload: [])
            let replies = try edge.exchange(PeerMessage.ask(ask).frame(), for: .seconds(3))
            #expect(replies.map(\.summary) == ["dismissed malformed"] && edge.hasEnded)
        }
    }

    @Test("A stopping member answers the calls that it has begun, and refuses later ones")
    func stopping() throws {
        try play { cluster in
            let (edge, key) = (try cluster.dial(as: "lisbon"), cluster.secretKey)
            let sender = try edge.greet()
            // The answer to the poll shows that the request before it has arrived.
            var replies = try edge.say(post(1, key: key, by: sender), .poll, for: .zero)
            while replies.isEmpty { replies = try edge.say(for: .microseconds(20)) }
            cluster.beginStop()
            replies = try edge.say(post(2, key: key, by: sender))
            #expect(replies.sorted() == ["1 200", "2 stopping", "dismissed stopping"])
            #expect(edge.hasEnded)
        }
    }

    @Test("A member takes 256 edges, and a further one once another has gone")
    func crowd() throws {
        try play { cluster in
            let edges = try cluster.dial(as: "lisbon", count: 300)
            let replies = try edges.flatMap { try $0.say(for: .zero) }
            #expect(replies == Array(repeating: "dismissed too_many_edges", count: 44))
            #expect(try edges[0].say(.poll, for: .milliseconds(100)) == ["dismissed malformed"])
            _ = try cluster.dial(as: "lisbon").greet()
        }
    }
}

import Environment
import NodeTLS
import Testing

struct EdgeCertificateTests {
    private let authority: ClusterAuthority
    private let edge: TLSChannels
    private let member: TLSChannels

    /// The edge has the name of a member, and its jurisdiction that of the member's region.
    init() throws {
        authority = try .testing()
        let identity = try #require(NodeIdentity(cluster: "test", jurisdiction: "eu", edge: "one"))
        edge = try TLSChannels(authority.issue(to: identity, now: noon)) { noon }
        member = try authority.channels(of: "two")
    }

    @Test("A member's peer port knows it for an edge")
    func peerPort() throws {
        var pair = Pair(client: edge.outer(to: "two"), server: member.outer(to: nil))
        pair.exchange()
        #expect(pair.serverEvents.peer?.uri == "spiffe://test/jurisdiction/eu/edge/one")
        #expect(try pair.serverEvents.peer != node("one"))
    }

    @Test("Any other listener, such as the signer, refuses it within the handshake")
    func otherListener() {
        var pair = Pair(client: edge.outer(to: "two"), server: member.server())
        pair.exchange()
        #expect(pair.serverEvents == [.failed(.noIdentity)])
    }

    @Test("It cannot listen in the place of a member")
    func listening() {
        for dialler in [member, edge] {
            var pair = Pair(client: dialler.outer(to: "one"), server: edge.outer(to: nil))
            pair.exchange()
            #expect(pair.clientEvents.peer == nil && pair.clientEvents.failure != nil)
        }
    }

    @Test("It signs for no operator, whatever its jurisdiction is called")
    func signing() throws {
        let identity = NodeIdentity(cluster: "test", jurisdiction: "operator", edge: "anna")
        let own = try authority.issue(to: #require(identity), now: noon)
        #expect(throws: OperatorRefusal.noOperator) {
            try OperatorSignature.verify(
                [1], OperatorSignature.sign([1], key: own.key), certificate: own.certificate,
                authorities: own.authorities, cluster: "test", now: noon)
        }
    }
}

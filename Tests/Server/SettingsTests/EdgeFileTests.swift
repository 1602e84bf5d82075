import ConfigText
import Environment
import Settings
import Testing

struct EdgeFileTests {
    private let text = EdgeFileTemplate(
        cluster: "shop", name: "lisbon", jurisdiction: "eu",
        members: [
            ("eu-1", SocketAddress(host: "fd00::1", port: 7400)),
            ("eu-2", SocketAddress(host: "eu-2.example", port: 7400)),
        ]
    ).text

    @Test("an edge's file is read as it was written, and as it is shown")
    func roundTrip() throws {
        let file = try RoleFile(path: "/edge/node.yaml", text: text)
        guard case .edge(let edge) = file else {
            Issue.record("it was read as a member's file")
            return
        }
        #expect(edge.members.map(\.address.host) == ["fd00::1", "eu-2.example"])
        #expect(try RoleFile(path: "shown", text: file.effective.yaml).effective == file.effective)
    }

    @Test(
        "a mistake in an edge's file is named",
        arguments: [
            ("role: edge", "role: proxy", "member or edge"),
            ("role: edge", "role: edge\n  data_directory: data", "node.data_directory"),
            ("listen:", "vault: {}\nlisten:", "only members have this setting"),
            ("folder: tls", "folder: tls\n    signer: signer:7100", "signer renews only"),
            ("name: eu-2", "name: eu-1", "two nodes are called eu-1"),
            ("name: shop", "name: Shop", "no certificate can name"),
            ("example:7400", "example:0", "port 0"),
            ("http: 127.0.0.1", "http: 0.0.0.0", "has no TLS"),
        ])
    func mistake(old: String, new: String, expected: String) throws {
        let failure = try #require(throws: CommandFailure.self) {
            try RoleFile(path: "node.yaml", text: text.replacing(old, with: new))
        }
        #expect("\(failure)".contains(expected))
    }

    @Test("a command for members refuses an edge's file")
    func notAMember() {
        let failure = #expect(throws: CommandFailure.self) {
            try NodeFile(path: "node.yaml", text: text)
        }
        #expect(failure?.what.contains("the file of an edge") == true)
    }
}

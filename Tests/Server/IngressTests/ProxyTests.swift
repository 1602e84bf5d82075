import Environment
import Ingress
import MerchantAPI
import Testing

@Suite("The client behind a proxy")
struct ProxyTests {
    private func client(from peer: String, _ fields: [String], sendHeader: Bool = false) -> String?
    {
        var options = IngressOptions(address: SocketAddress(host: "127.0.0.1", port: 0))
        options.proxies = Proxies(
            trusted: ["10.0.0.0/23", "fd00::1"].map { IPRange($0)! }, sendHeader: sendHeader)
        return ClientConnection(from: peer, to: ListenerConnections(options) { _ in })
            .client(forwardedFor: fields)
    }

    @Test(
        "is the rightmost untrusted entry of X-Forwarded-For",
        arguments: [
            (["198.51.100.7"], "198.51.100.7"),
            (["192.0.2.1, 198.51.100.7,10.0.1.9"], "198.51.100.7"),
            (["192.0.2.1", "198.51.100.7", "fd00::1"], "198.51.100.7"),
            (["198.51.100.7, 10.0.2.1"], "10.0.2.1"),
            (["nonsense, 198.51.100.7:4711 ,, "], "198.51.100.7"),
            (["[2001:DB8:0:0:0:0:0:1]:4711"], "2001:db8::1"),
            (["::ffff:198.51.100.7"], "198.51.100.7"),
            (["10.0.0.2, 10.0.0.3"], "10.0.0.2"),
            (["198.51.100.7, unknown, 10.0.0.3"], "10.0.0.3"),
            (["198.51.100.7, unknown"], "10.0.0.1"), (["["], "10.0.0.1"), ([], "10.0.0.1"),
        ] as [([String], String)])
    func forwarded(_ fields: [String], _ expected: String) {
        #expect(client(from: "10.0.0.1", fields) == expected)
        #expect(client(from: "::ffff:10.0.0.1", fields) == expected)
    }

    @Test("is not named by X-Forwarded-For of a stranger, or behind the PROXY protocol")
    func ignored() {
        #expect(client(from: "192.0.2.1", ["198.51.100.7"]) == "192.0.2.1")
        #expect(client(from: "10.0.0.1", ["198.51.100.7"], sendHeader: true) == "10.0.0.1")
    }

    private static func binary(_ command: UInt8, _ family: UInt8, _ rest: [UInt8]) -> [UInt8] {
        Array("\r\n\r\n\0\r\nQUIT\n".utf8) + [command, family]
            + [UInt8(rest.count >> 8), UInt8(rest.count & 255)] + rest
    }

    private static let fourth: [UInt8] = [198, 51, 100, 7, 10, 0, 0, 1, 18, 103, 1, 187]
    private static let sixth: [UInt8] = [0x20, 1, 0x0D, 0xB8] + Array(repeating: 0, count: 32)

    @Test(
        "is named by a PROXY header, however that is split",
        arguments: [
            (Array("PROXY TCP4 198.51.100.7 10.0.0.1 4711 443\r\n".utf8), "198.51.100.7"),
            (Array("PROXY TCP6 2001:db8::7 fd00::1 4711 443\r\n".utf8), "2001:db8::7"),
            (Array("PROXY UNKNOWN\r\n".utf8), nil),
            (binary(0x21, 0x11, fourth), "198.51.100.7"),
            (binary(0x21, 0x11, fourth + Array(repeating: 4, count: 300)), "198.51.100.7"),
            (binary(0x21, 0x21, sixth), "2001:db8::"),
            (binary(0x20, 0x00, []), nil), (binary(0x20, 0x11, fourth), nil),
        ] as [([UInt8], String?)])
    func header(_ bytes: [UInt8], _ client: String?) {
        for count in bytes.indices { #expect(ProxyHeader(bytes[..<count]) == .incomplete) }
        #expect(
            ProxyHeader(bytes + Array("GET / HTTP/1.1\r\n".utf8))
                == .complete(client: client.map { IPAddress($0)! }, byteCount: bytes.count))
    }

    @Test("is not guessed from a malformed header")
    func malformed() {
        let texts = [
            "GET / HTTP/1.1\r\n", "\u{16}\u{3}\u{1}", "PROXY \n", "PROXY \r\n", "PROXY TCP4\r\n",
            "PROXY TCP4 198.51.100.7 10.0.0.1 1 2\n", "PROXY TCP4 ::1 ::1 1 2\r\n",
            "PROXY TCP4 198.51.100.7 10.0.0.1 1 65536\r\n", "PROXY TCP4 a.example b 1 2\r\n",
            "PROXY UNKNOWN" + String(repeating: " ", count: 100),
        ]
        let binaries = [
            Self.binary(0x11, 0x11, Self.fourth), Self.binary(0x22, 0x11, Self.fourth),
            Self.binary(0x21, 0x41, Self.fourth), Self.binary(0x21, 0x21, Self.fourth),
            Self.binary(0x21, 0x11, Array(repeating: 0, count: 65_535)),
        ]
        for bytes in texts.map({ Array($0.utf8) }) + binaries {
            #expect(ProxyHeader(bytes) == .malformed, "\(bytes.prefix(50))")
        }
    }
}

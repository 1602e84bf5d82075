import Ingress
import MerchantAPI
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Synchronization
import Testing

import struct Environment.SocketAddress

@Suite("Slow connections")
struct ConnectionGateTests {
    private static let head = "GET / HTTP/1.1\r\nHost: a\r\n\r\n"

    /// A listener with room for eight connections, three of one address without a head.
    private final class Listener {
        private final class Drops: Sendable {
            let list = Mutex<[ConnectionDrop]>([])
        }

        let loop = EmbeddedEventLoop()
        private let connections: ListenerConnections
        private let dropped = Drops()
        var drops: [ConnectionDrop] { dropped.list.withLock { $0 } }

        init(_ proxies: Proxies = Proxies()) {
            var options = IngressOptions(
                address: Environment.SocketAddress(host: "127.0.0.1", port: 0))
            options.connectionCountMax = 8
            options.waitingCountMax = 3
            options.proxies = proxies
            connections = ListenerConnections(options) { [dropped] reason in
                dropped.list.withLock { $0.append(reason) }
            }
        }

        func accept(from address: String = "192.0.2.1", _ text: String = "") throws -> Client {
            let client = Client(
                channel: EmbeddedChannel(loop: loop),
                connection: ClientConnection(from: address, to: connections))
            let gate = ConnectionGate(client.connection)
            try client.channel.pipeline.syncOperations.addHandlers(
                gate, HTTPResponseEncoder(), ByteToMessageHandler(HTTPRequestDecoder()),
                ConnectionRules(gate: gate))
            // An embedded channel has no socket: this only makes it active.
            try client.channel.connect(to: .init(ipAddress: "127.0.0.1", port: 1)).wait()
            if !text.isEmpty { try client.send(text) }
            loop.run()
            return client
        }
    }

    private struct Client {
        let channel: EmbeddedChannel
        let connection: ClientConnection
        var isOpen: Bool { channel.isActive }

        func send(_ text: String) throws { try channel.writeInbound(ByteBuffer(string: text)) }

        func answer() throws {
            let head = HTTPResponseHead(version: .http1_1, status: .noContent)
            try channel.writeOutbound(HTTPServerResponsePart.head(head))
            try channel.writeOutbound(HTTPServerResponsePart.end(nil))
        }
    }

    @Test("bring no further bytes behind a request for an upgrade, and end with its answer")
    func upgrade() throws {
        let listener = Listener()
        let client = try listener.accept(
            "GET / HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n")
        let later = ByteBuffer(string: "more")
        try client.channel.writeInbound(later)
        #expect(later == ByteBuffer(repeating: 0, count: 4))
        try client.answer()
        listener.loop.advanceTime(by: .seconds(2))
        #expect(!client.isOpen)
    }

    @Test("have ten seconds for their first head, however often they send")
    func firstHead() throws {
        let listener = Listener()
        let clients = try ["", "GET / HT", Self.head].map { try listener.accept($0) }
        listener.loop.advanceTime(by: .seconds(9))
        try clients[1].send("TP/1.1\r\n")
        #expect(clients.map(\.isOpen) == [true, true, true])
        listener.loop.advanceTime(by: .seconds(1))
        #expect(clients.map(\.isOpen) == [false, false, true])
        #expect(listener.drops == [.slowHead, .slowHead])
    }

    @Test("have ten seconds for a later head from its first byte, and none while they are served")
    func laterHead() throws {
        let listener = Listener()
        let client = try listener.accept(Self.head)
        try client.answer()
        listener.loop.advanceTime(by: .seconds(60))
        try client.send(Self.head)
        try client.send("GET")
        listener.loop.advanceTime(by: .seconds(25))
        try client.answer()
        try client.send(" /")
        listener.loop.advanceTime(by: .seconds(9))
        #expect(client.isOpen)
        listener.loop.advanceTime(by: .seconds(1))
        #expect(!client.isOpen)
    }

    @Test("of one address evict its oldest, and no other client's")
    func addressLimit() throws {
        let listener = Listener()
        let other = try listener.accept(from: "2001:db8:0:1::1")
        let served = try listener.accept(from: "2001:db8::9", Self.head)
        let slow = try (1...5).map { try listener.accept(from: "2001:db8::\($0)") }
        #expect(slow.map(\.isOpen) == [false, false, true, true, true])
        #expect(other.isOpen && served.isOpen)
        #expect(listener.drops == [.addressLimit, .addressLimit])
    }

    @Test("of a trusted proxy are those of many clients")
    func trustedProxy() throws {
        let listener = Listener(Proxies(trusted: [IPRange("192.0.2.1")!]))
        let clients = try (1...5).map { _ in try listener.accept() }
        #expect(clients.map(\.isOpen) == [true, true, true, true, true])
    }

    @Test("at a full listener evict the oldest that has not authenticated")
    func full() throws {
        let listener = Listener()
        let shop = try listener.accept(Self.head)
        shop.connection.authenticate()
        let others = try (1...8).map { try listener.accept(from: "198.51.100.\($0)", Self.head) }
        #expect(shop.isOpen)
        #expect(others.map(\.isOpen) == [false, false, true, true, true, true, true, true])
        #expect(listener.drops == [.listenerFull, .listenerFull])
        // A connection that ends frees its place.
        try others[7].channel.close().wait()
        listener.loop.run()
        #expect(try listener.accept().isOpen && others[2].isOpen)
    }

    @Test("behind the PROXY protocol count against the address in their header")
    func relayed() throws {
        let listener = Listener(Proxies(sendHeader: true))
        let other = try listener.accept("PROXY TCP4 198.51.100.8 10.")
        try other.send("0.0.1 1 2\r\n")
        let slow = try (1...4).map { _ in
            try listener.accept("PROXY TCP4 198.51.100.7 10.0.0.1 1 2\r\nGET")
        }
        #expect(slow.map(\.isOpen) == [false, true, true, true])
        try other.send(Self.head)
        #expect(try other.channel.readInbound(as: HTTPServerRequestPart.self) != nil)
        #expect(other.connection.client(forwardedFor: ["192.0.2.9"]) == "198.51.100.8")
    }

    @Test("need the PROXY header, from a trusted proxy where some are listed")
    func required() throws {
        let listener = Listener(Proxies(trusted: [IPRange("192.0.2.1")!], sendHeader: true))
        #expect(try !listener.accept(Self.head).isOpen)
        #expect(try !listener.accept(from: "192.0.2.2").isOpen)
        let silent = try listener.accept("PROXY ")
        listener.loop.advanceTime(by: .seconds(10))
        #expect(!silent.isOpen)
        #expect(listener.drops == [.proxyHeader, .untrustedProxy, .slowHead])
    }
}

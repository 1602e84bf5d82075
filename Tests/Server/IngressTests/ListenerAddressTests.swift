import Environment
import Ingress
import Logging
import Telemetry
import Testing

struct ListenerAddressTests {
    private func listener(at address: String, allowsInsecure: Bool) throws -> IngressServer {
        let backend = AdminBackend(
            metrics: MetricRegistry(), supplement: { "" }, lagNanoseconds: { 0 },
            unreadyReasons: { [] })
        return try IngressServer(
            options: IngressOptions(address: try #require(SocketAddress(address))),
            role: .administration(backend), allowsInsecure: allowsInsecure,
            logger: Logger(label: "test"), onListening: { _ in })
    }

    @Test("requests cross a network in clear only where that is asked for")
    func loopback() throws {
        for address in ["127.0.0.1:0", "[::1]:0"] {
            _ = try listener(at: address, allowsInsecure: false)
        }
        let open = try #require(SocketAddress("0.0.0.0:0"))
        #expect(throws: IngressError.addressNotLoopback(open)) {
            try listener(at: "0.0.0.0:0", allowsInsecure: false)
        }
        _ = try listener(at: "0.0.0.0:0", allowsInsecure: true)
    }
}

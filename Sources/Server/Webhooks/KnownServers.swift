import HTTPClient
import Synchronization
import WebWire

/// The servers that were sent messages lately, with their checked addresses and open connections.
/// Without it each message would cost a look-up of the name, a connection and a TLS handshake.
final class KnownServers: Sendable {
    /// One address of a server.
    struct Way: Sendable {
        let address: [UInt8]
        let origin: HTTPOrigin
    }

    private struct Name: Hashable {
        let isSecure: Bool
        let authority: String

        init(_ url: HTTPURL) { (isSecure, authority) = (url.isSecure, url.authority) }
    }

    private let servers = Mutex<[Name: (ways: [Way], lookedUpAt: ContinuousClock.Instant)]>([:])

    /// A changed record of a name is followed within this time.
    private static let lifetime = Duration.seconds(5)
    /// Beyond, all are forgotten, and those in use come back.
    private static let countMax = 256

    /// Nil when the name has to be looked up.
    func ways(to url: HTTPURL) -> [Way]? {
        guard let known = servers.withLock({ $0[Name(url)] }),
            ContinuousClock.now - known.lookedUpAt < Self.lifetime
        else { return nil }
        return known.ways
    }

    /// Records a name's checked addresses. Those that it had before keep their connections.
    func learn(
        _ addresses: [[UInt8]], of url: HTTPURL, makeOrigin: ([UInt8]) -> HTTPOrigin
    ) -> [Way] {
        servers.withLock { servers in
            let old = servers[Name(url)]?.ways ?? []
            let ways = addresses.map { address in
                old.first { $0.address == address }
                    ?? Way(address: address, origin: makeOrigin(address))
            }
            if old.isEmpty, servers.count >= Self.countMax { servers.removeAll() }
            servers[Name(url)] = (ways, .now)
            return ways
        }
    }
}

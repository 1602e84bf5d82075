public import MerchantAPI

/// The proxies in front of a listener, and how they name their clients.
public struct Proxies: Sendable {
    private let trusted: [IPRange]
    /// Whether connections begin with a PROXY header. `X-Forwarded-For` is then never read: a
    /// balancer of TCP passes on whatever the client wrote there.
    let sendHeader: Bool

    public init(trusted: [IPRange] = [], sendHeader: Bool = false) {
        self.trusted = trusted
        self.sendHeader = sendHeader
    }

    func trusts(_ address: IPAddress?) -> Bool {
        address.map { address in trusted.contains { $0.contains(address) } } ?? false
    }

    /// Whether a peer may connect: a PROXY header can name any address.
    func admits(_ peer: IPAddress?) -> Bool { !sendHeader || trusted.isEmpty || trusts(peer) }

    /// The client of a request that came from a trusted proxy: the rightmost entry that is not
    /// trusted. Entries to the left of it are that client's own claims.
    ///
    /// - Parameter forwardedFor: The values of all `X-Forwarded-For` fields, in their order.
    /// - Returns: The last trusted hop where the entries end or one is no address; nil for the
    ///   proxy itself.
    package func client(forwardedFor: [String]) -> IPAddress? {
        var client: IPAddress?
        for entry in forwardedFor.flatMap({ $0.split(separator: ",") }).reversed() {
            let words = entry.split { $0 == " " || $0 == "\t" }
            if words.isEmpty { continue }
            guard words.count == 1, let hop = Self.address(in: words[0]) else { break }
            client = hop
            guard trusts(hop) else { break }
        }
        return client
    }

    /// Some balancers append the port: `192.0.2.1:4711`, `[2001:db8::1]:4711`.
    private static func address(in entry: Substring) -> IPAddress? {
        if entry.hasPrefix("[") { return IPAddress(String(entry.dropFirst().prefix { $0 != "]" })) }
        let hasPort = entry.count { $0 == ":" } == 1
        return IPAddress(String(hasPort ? entry.prefix { $0 != ":" } : entry))
    }
}

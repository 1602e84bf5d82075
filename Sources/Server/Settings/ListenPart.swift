import ConfigText
package import Environment
package import MerchantAPI

/// The listeners for merchants and operators, which members and edges have alike.
package struct ListenPart: Sendable {
    /// Where merchants connect.
    package let http: SocketAddress
    /// Nil without TLS.
    package let https: NodeFile.HTTPS?
    /// Where operators connect.
    package let admin: SocketAddress
    /// Whether the HTTP address may be other than the loopback although there is no TLS.
    package let allowsInsecure: Bool
    /// The balancers in front of the API, which may name their clients.
    package let trustedProxies: [IPRange]
    /// Whether connections to the API begin with a PROXY header.
    package let usesProxyProtocol: Bool

    static let keys = [
        "http", "admin", "https", "certificate", "key", "minimum_tls", "proxy_protocol",
    ]

    var addresses: [SocketAddress?] { [http, admin, https?.address] }

    init(
        _ root: ConfigurationSection, _ listen: ConfigurationSection, folder: String
    ) throws(CommandFailure) {
        allowsInsecure = try root.flag("insecure_listen", else: false)
        usesProxyProtocol = try listen.flag("proxy_protocol", else: false)
        trustedProxies = try Self.readTrustedProxies(root)
        http = try listen.address("http")
        admin = try listen.address("admin")
        https = try Self.readHTTPS(listen, folder, besides: [http, admin])
        try Self.check(listen, http, admin, allowsInsecure)
        guard !http.collides(with: admin) else {
            throw listen.failure(
                "admin", "\(admin) is also where merchants connect",
                remedy: "give one of them another port")
        }
    }

    /// The section `listen`.
    func tree(peers: SocketAddress?) -> ConfigurationTree {
        var tree: ConfigurationTree = ["http": "\(http)", "admin": "\(admin)"]
        if usesProxyProtocol { tree["proxy_protocol"] = .flag(true) }
        if let peers { tree["cluster"] = .text("\(peers)") }
        guard let https else { return tree }
        tree["https"] = .text("\(https.address)")
        tree["certificate"] = .text(https.certificate)
        tree["key"] = .text(https.key)
        tree["minimum_tls"] = .text(https.allowsTLS12 ? "1.2" : "1.3")
        return tree
    }

    private static func check(
        _ listen: ConfigurationSection, _ http: SocketAddress, _ admin: SocketAddress,
        _ allowsInsecure: Bool
    ) throws(CommandFailure) {
        guard http.isLoopback || allowsInsecure else {
            throw listen.failure(
                "http", "\(http) is not a loopback address, and http has no TLS",
                remedy: "listen on 127.0.0.1 and name a certificate for listen.https, or set "
                    + "insecure_listen: true where the network in front of it is trusted")
        }
        guard admin.isLoopback else {
            throw listen.failure(
                "admin",
                "\(admin) is not a loopback address, and this port has no authentication",
                remedy: "listen on 127.0.0.1")
        }
    }

    private static func readTrustedProxies(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> [IPRange] {
        guard root.has("trusted_proxies") else { return [] }
        return try root.list(
            "trusted_proxies", expecting: "an IP address or a range, such as 10.0.0.0/24"
        ) { IPRange($0) }
    }

    private static func readHTTPS(
        _ listen: ConfigurationSection, _ folder: String, besides others: [SocketAddress]
    ) throws(CommandFailure) -> NodeFile.HTTPS? {
        guard listen.has("https") else {
            for key in ["certificate", "key", "minimum_tls"] where listen.hasPath(key) {
                throw listen.failure(
                    key, "this setting needs an HTTPS listener",
                    remedy: "name its address under listen.https, or leave \(key) out")
            }
            return nil
        }
        let address = try listen.address("https")
        guard !others.contains(where: { $0.collides(with: address) }) else {
            throw listen.failure(
                "https", "\(address) is also the address of another listener",
                remedy: "give one of them another port")
        }
        let minimum =
            listen.has("minimum_tls")
            ? try listen.value("minimum_tls", expecting: "1.2 or 1.3") {
                ["1.2": true, "1.3": false][$0]
            } : false
        return NodeFile.HTTPS(
            address: address, certificate: try listen.path("certificate", from: folder),
            key: try listen.path("key", from: folder), allowsTLS12: minimum)
    }
}

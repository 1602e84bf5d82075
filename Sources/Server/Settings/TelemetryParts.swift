import ConfigText
package import Environment
import Payments
package import Telemetry

/// The section `monitoring`: health and metrics for the network.
package struct MonitoringPart: Hashable, Sendable {
    package let address: SocketAddress
    package let tokenFile: String?
    /// Both or neither.
    package let certificate: String?
    package let key: String?
    package let clientAuthorities: String?

    init?(_ root: ConfigurationSection, folder: String, besides others: [SocketAddress?])
        throws(CommandFailure)
    {
        guard root.has("monitoring") else { return nil }
        let section = try root.section(
            "monitoring",
            keys: ["listen", "token_file", "certificate", "key", "client_authorities"])
        let address = try section.address("listen")
        guard !others.contains(where: { $0?.collides(with: address) == true }) else {
            throw section.failure(
                "listen", "\(address) is also the address of another listener",
                remedy: "give one of them another port")
        }
        self.address = address
        tokenFile = try section.optionalPath("token_file", from: folder)
        clientAuthorities = try section.optionalPath("client_authorities", from: folder)
        let hasTLS = ["certificate", "key", "client_authorities"].contains(where: section.hasPath)
        certificate = hasTLS ? try section.path("certificate", from: folder) : nil
        key = hasTLS ? try section.path("key", from: folder) : nil
        guard tokenFile != nil || clientAuthorities != nil else {
            throw section.failure(
                "listen", "the metrics would have no authentication",
                remedy: "set token_file or client_authorities")
        }
    }

    var tree: ConfigurationTree {
        .texts([
            ("listen", "\(address)"), ("token_file", tokenFile), ("certificate", certificate),
            ("key", key), ("client_authorities", clientAuthorities),
        ])
    }
}

/// The section `traces`.
package struct TracePart: Hashable, Sendable {
    /// Nil where traces stay in memory.
    package let endpoint: String?
    package let tokenFile: String?
    package let headersFile: String?
    package let authorities: String?
    package private(set) var sampling = Sampling()

    init?(_ root: ConfigurationSection, folder: String) throws(CommandFailure) {
        guard root.has("traces") else { return nil }
        let section = try root.section(
            "traces",
            keys: [
                "endpoint", "token_file", "headers_file", "authorities", "percent", "slower_than",
                "rules",
            ])
        endpoint = try section.url("endpoint")
        tokenFile = try section.optionalPath("token_file", from: folder)
        headersFile = try section.optionalPath("headers_file", from: folder)
        authorities = try section.optionalPath("authorities", from: folder)
        sampling.percent = try section.integer("percent", in: 0...100, else: sampling.percent)
        sampling.slowerThan = try section.duration("slower_than", else: sampling.slowerThan)
        guard section.has("rules") else { return }
        for rule in try section.sections("rules", keys: ["route", "merchant", "percent"]) {
            let route = try rule.value(
                "route", expecting: "a route, such as POST /v1/refunds", else: ""
            ) { $0.contains(" /v1/") ? $0 : nil }
            let merchant = try rule.value(
                "merchant", expecting: "an account, acct_ and 17 characters", else: ""
            ) { MerchantID($0)?.description }
            sampling.rules.append(
                Sampling.Rule(
                    route: route.isEmpty ? nil : route, merchant: merchant.isEmpty ? nil : merchant,
                    percent: try rule.integer("percent", in: 0...100)))
        }
    }

    var tree: ConfigurationTree {
        let rules = sampling.rules.map {
            ConfigurationTree.texts(
                [("route", $0.route), ("merchant", $0.merchant)],
                and: ["percent": .number($0.percent)])
        }
        return .texts(
            [
                ("endpoint", endpoint), ("token_file", tokenFile), ("headers_file", headersFile),
                ("authorities", authorities), ("slower_than", NodeFile.text(sampling.slowerThan)),
            ], and: ["percent": .number(sampling.percent), "rules": .list(rules)])
    }
}

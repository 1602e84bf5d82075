public import Cluster
public import ConfigText
public import Environment
import Gateway
import Keyring
import Links
public import MerchantAPI
public import Node
public import NodeTLS
public import Payments
public import Records
import Routing
import Topology
public import Vault

/// The configuration file of a node, read and checked. `docs/reference/configuration.md` explains
/// every key, and `ClusterConfigs` has examples.
public final class NodeFile: Sendable {
    /// A merchant as the file describes it; its keys are in `configuration`.
    public struct Merchant: Hashable, Sendable {
        public let id: String
        public let name: String
        public let mode: String
        /// Where its cards stay: that of the account's shard.
        public let jurisdiction: String
        public let keyCount: Int
        public let publishableKey: String
        /// How far refunds may take the balance below zero; nil for no limit.
        public let balanceLimit: BalanceLimit?
        public let profile: MerchantProfile
    }

    /// Where events may be sent.
    public struct Webhooks: Hashable, Sendable {
        public let allowsPrivateAddresses: Bool
        /// A file with the certificates of further authorities; nil without one.
        public let authorities: String?
    }

    /// Where merchants connect with TLS.
    public struct HTTPS: Hashable, Sendable {
        public let address: SocketAddress
        /// The paths of the certificate and its key, in PEM.
        public let certificate: String
        public let key: String
        /// Whether clients without TLS 1.3 may come.
        public let allowsTLS12: Bool
    }

    /// How operators show who they are.
    public struct Operators: Hashable, Sendable {
        /// Whether every change needs an operator's certificate.
        public let areRequired: Bool
        /// Whether pages that show payments need one.
        public let signReads: Bool
        /// The file with the authorities of their certificates; nil where there is none.
        public let authorities: String?
    }

    /// The paths of a node's certificate, and the place in the file that sets them.
    public struct Credentials: Hashable, Sendable {
        public let files: CredentialFiles
        /// File and line.
        public let place: String
        /// The address of the signer; nil when only the operator renews the certificate.
        public let signer: SocketAddress?
    }

    /// The name of the cluster, which is in the certificates of its nodes.
    public let clusterName: String
    /// The node's certificate; nil for a node that is alone.
    public let credentials: Credentials?
    public let environment: DeploymentEnvironment
    package let listen: ListenPart
    /// Where other nodes connect, if it is not this node's address in the cluster.
    public let peerListener: SocketAddress?
    public let webhooks: Webhooks
    public let operators: Operators
    /// The domain that the console's passkeys belong to; nil where they are off.
    public let passkeyDomain: String?
    public let vault: VaultSetting
    package let proxy: ProxyPart?
    package let mail: MailPart?
    package let backup: BackupPart?
    package let lake: LakePart?
    package let pdf: PDFPart
    package let packFeeds: [PackFeedPart]
    package let monitoring: MonitoringPart?
    package let traces: TracePart?
    package let firewall: FirewallPart
    public let configuration: NodeConfiguration
    /// In the order of the file.
    public let merchants: [Merchant]

    /// The cluster as the file has it, and this node in it.
    public var plan: ClusterPlan { configuration.plan }
    public var httpAddress: SocketAddress { listen.http }
    public var https: HTTPS? { listen.https }
    public var adminAddress: SocketAddress { listen.admin }
    public var allowsInsecure: Bool { listen.allowsInsecure }
    public var trustedProxies: [IPRange] { listen.trustedProxies }
    public var usesProxyProtocol: Bool { listen.usesProxyProtocol }

    /// The environment as the software vault judges it. Only card numbers demand an HSM.
    public var vaultEnvironment: DeploymentEnvironment {
        configuration.takesCardNumbers ? environment : .development
    }

    static let keys = [
        "cluster", "environment", "node", "listen", "insecure_listen", "vault", "links",
        "merchants", "fees", "test_mode", "webhooks", "operators", "banks", "backup", "oauth",
        "monitoring", "traces", "console", "routing", "trusted_proxies", "firewall", "lake", "pdf",
        "pack_feeds", "proxy", "mail",
    ]

    enum Mode: String, CaseIterable {
        case test, live
    }

    /// Reads the text of the file at `path`. Relative paths in it count from its folder.
    ///
    /// - Throws: `CommandFailure` of `badConfiguration`, which names the line.
    public init(path: String, text: String) throws(CommandFailure) {
        let root = try ConfigurationSection(file: path, text: text, keys: Self.keys)
        let folder = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        let node = try root.section(
            "node",
            keys: [
                "name", "region", "jurisdiction", "data_directory", "shards", "cache_megabytes",
                "machine", "card_histories", "role",
            ])
        guard try node.choice("role", else: NodeRole.member) == .member else {
            throw node.failure(
                "role", "this is the file of an edge, which holds no data",
                remedy: "name the file of a member")
        }
        let cluster = try ClusterPart(root, node, folder: folder)
        clusterName = cluster.name
        credentials = cluster.credentials
        environment = try root.value("environment", expecting: "development or production") {
            DeploymentEnvironment(rawValue: $0)
        }
        let section = try root.section("listen", keys: ListenPart.keys + ["cluster"])
        listen = try ListenPart(root, section, folder: folder)
        try cluster.refuse(listen.http, "http", of: section)
        if let https = listen.https { try cluster.refuse(https.address, "https", of: section) }
        try cluster.refuse(listen.admin, "admin", of: section)
        peerListener = try Self.readPeerListener(section, cluster.plan, besides: listen.addresses)
        let vault = try VaultPart(
            root, needsHSM: environment == .production && cluster.takesCardNumbers, folder: folder,
            cluster: cluster.name, jurisdiction: cluster.plan.own.profile.jurisdiction,
            node: cluster.plan.own.profile.name)
        self.vault = vault.setting
        webhooks = try Self.readWebhooks(root, folder)
        operators = try Self.readOperators(root, folder, credentials)
        passkeyDomain = try Self.readPasskeyDomain(root)
        let shardCount = try Self.readShardCount(node, cluster.plan)
        let merchants = try Self.readMerchants(
            root, MerchantPlaces(plan: cluster.plan, shardCount: shardCount))
        self.merchants = merchants.list
        var configuration = try Self.readNode(
            root, node, cluster.plan, merchants.entries, folder, environment, vault.setting)
        configuration.api.takesCardNumbers = cluster.takesCardNumbers
        if !cluster.takesCardNumbers {
            try LinkPart.checkNoneTakesNumbers(configuration.links, root)
        }
        configuration.gateway.balanceLimits = merchants.limits
        for merchant in merchants.list {
            guard let id = MerchantID(merchant.id) else { continue }
            // Also one without a name: restores and splits know the file's merchants by these.
            if configuration.gateway.names[id, default: ""].isEmpty {
                configuration.gateway.names[id] = merchant.name
            }
            if !merchant.profile.isEmpty { configuration.gateway.profiles[id] = merchant.profile }
        }
        configuration.publishableKeys = merchants.list.compactMap { merchant in
            guard !merchant.publishableKey.isEmpty, let id = MerchantID(merchant.id) else {
                return nil
            }
            return MerchantDirectory.PublishableKey(
                merchant.publishableKey, merchant: id, isLive: merchant.mode == "live",
                jurisdiction: merchant.jurisdiction, name: merchant.name)
        }
        configuration.keyPolicy = vault.policy
        configuration.api.oauthOrigins = try OAuthPart.origins(root)
        configuration.cacheMegabytes = try node.integer(
            "cache_megabytes", in: 1...65_536, else: configuration.cacheMegabytes)
        // At least the rows of one shard. A larger table would stall the loop when it grows.
        let historyCount = configuration.gateway.cardHistoryCount
        configuration.gateway.cardHistoryCount = try node.integer(
            "card_histories", in: historyCount...1_048_576, else: historyCount)
        proxy = try ProxyPart(root, folder: folder)
        mail = try MailPart(root, folder: folder)
        configuration.api.mailOrigin = mail?.origin
        backup = try BackupPart(
            root, folder: folder, cluster: cluster.name, vault: vault,
            dataFolder: configuration.dataDirectory)
        configuration.backup = backup?.options ?? BackupOptions()
        if backup == nil { try LinkPart.checkNoneArchivesFirst(root) }
        lake = try LakePart(root, folder: folder)
        pdf = try PDFPart(root, folder: folder)
        packFeeds = try PackFeedPart.all(root, folder: folder)
        monitoring = try MonitoringPart(
            root, folder: folder,
            besides: listen.addresses + [peerListener ?? cluster.plan.own.address])
        traces = try TracePart(root, folder: folder)
        firewall = try FirewallPart(root, folder: folder)
        configuration.firewallMode = firewall.mode
        configuration.trustedProxies = listen.trustedProxies
        self.configuration = configuration
    }

    private static func readPeerListener(
        _ listen: ConfigurationSection, _ plan: ClusterPlan, besides others: [SocketAddress?]
    ) throws(CommandFailure) -> SocketAddress? {
        guard listen.has("cluster") else { return nil }
        guard !plan.isUnnamed else {
            throw listen.failure(
                "cluster", "the cluster has no nodes that would connect",
                remedy: "list them under cluster.nodes, or leave it out")
        }
        let address = try listen.addressWithPort("cluster")
        guard !others.contains(where: { $0?.collides(with: address) == true }) else {
            throw listen.failure(
                "cluster", "\(address) is also the address of another listener",
                remedy: "give one of them another port")
        }
        return address
    }

    private static func readWebhooks(
        _ root: ConfigurationSection, _ folder: String
    ) throws(CommandFailure) -> Webhooks {
        guard root.has("webhooks") else {
            return Webhooks(allowsPrivateAddresses: false, authorities: nil)
        }
        let section = try root.section(
            "webhooks", keys: ["allow_private_addresses", "authorities"])
        return Webhooks(
            allowsPrivateAddresses: try section.flag("allow_private_addresses", else: false),
            authorities: try section.optionalPath("authorities", from: folder))
    }

    private static func readOperators(
        _ root: ConfigurationSection, _ folder: String, _ credentials: Credentials?
    ) throws(CommandFailure) -> Operators {
        let usual = credentials?.files.authorities
        guard root.has("operators") else {
            return Operators(areRequired: false, signReads: false, authorities: usual)
        }
        let section = try root.section(
            "operators", keys: ["required", "signed_reads", "authorities"])
        let authorities = try section.optionalPath("authorities", from: folder) ?? usual
        let areRequired = try section.flag("required", else: false)
        let signReads = try section.flag("signed_reads", else: false)
        guard !(areRequired || signReads) || authorities != nil else {
            throw section.failure(
                areRequired ? "required" : "signed_reads",
                "this node has no authority to verify operators' certificates",
                remedy: "name one: operators.authorities")
        }
        return Operators(areRequired: areRequired, signReads: signReads, authorities: authorities)
    }

    private static func readPasskeyDomain(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> String? {
        guard root.has("console") else { return nil }
        return try root.section("console", keys: ["passkey_domain"]).value(
            "passkey_domain",
            expecting: "a domain in lower case, such as pay.example, and no address"
        ) { domain in
            let labels = domain.split(separator: ".", omittingEmptySubsequences: false)
            let isName = labels.allSatisfy { label in
                !label.isEmpty
                    && label.allSatisfy {
                        $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-")
                    }
            }
            return isName && labels.last?.allSatisfy(\.isNumber) == false ? domain : nil
        }
    }

    private static let shardCountDefault = 4

    private static func readNode(
        _ root: ConfigurationSection, _ node: ConfigurationSection, _ plan: ClusterPlan,
        _ merchants: [MerchantDirectory.Entry], _ folder: String,
        _ environment: DeploymentEnvironment, _ vault: VaultSetting
    ) throws(CommandFailure) -> NodeConfiguration {
        var configuration = NodeConfiguration(
            plan: plan, dataDirectory: try node.statePath("data_directory", from: folder),
            shardCount: try readShardCount(node, plan),
            links: try LinkPart.read(root, folder: folder, environment, vault), merchants: merchants
        )
        configuration.gateway.sources = try LinkPart.sources(root, folder: folder)
        configuration.gateway.identities = try IdentityPart.read(
            root, configuration.links, shardCount: configuration.shardCount)
        if root.has("routing") {
            var routing = try RoutingPart.read(
                root, links: configuration.links.map(\.name),
                unrivaled: MethodsPart.unrivaled(among: configuration.links))
            routing.jurisdiction = configuration.jurisdiction
            configuration.gateway.routing = routing
        }
        if root.has("fees") {
            let fees = try root.section("fees", keys: ["basis_points", "fixed_minor_units"])
            configuration.gateway.fees = FeeSchedule(
                basisPoints: Int64(try fees.integer("basis_points", in: 0...10_000)),
                fixedMinorUnits: Int64(try fees.integer("fixed_minor_units", in: 0...100_000)))
        }
        if root.has("test_mode") {
            configuration.gateway.testHoldSeconds = try readHoldPeriod(
                root.section("test_mode", keys: ["hold_period"]))
        }
        return configuration
    }

    private static func readShardCount(
        _ node: ConfigurationSection, _ plan: ClusterPlan
    ) throws(CommandFailure) -> Int {
        let sets = plan.hasPlacements ? plan.shardSets(shardCount: 0) : []
        let sum = sets.isEmpty ? nil : sets.reduce(0) { $0 + $1.shardCount }
        let count = try node.integer(
            "shards", in: 1...NodeConfiguration.shardCountMax, else: sum ?? shardCountDefault)
        if let sum, sum != count {
            throw node.failure(
                "shards", "cluster.placements have \(sum)",
                remedy: "make them agree, or leave node.shards out")
        }
        return count
    }

    private static func readHoldPeriod(
        _ section: ConfigurationSection
    ) throws(CommandFailure) -> UInt32 {
        let rule = Duration.seconds(Int64(Hold.lifetimeSeconds))
        let period = try section.duration("hold_period", else: rule)
        guard period >= .seconds(1) else {
            throw section.failure(
                "hold_period", "a hold must last at least one second",
                remedy: "write 1s to 60min, or leave it out for seven days")
        }
        return UInt32(period.components.seconds)
    }

    private typealias MerchantPart = (
        list: [Merchant], entries: [MerchantDirectory.Entry], limits: BalanceLimits
    )

    private static func readMerchants(
        _ root: ConfigurationSection, _ places: MerchantPlaces
    ) throws(CommandFailure) -> MerchantPart {
        var list: [Merchant] = []
        var entries: [MerchantDirectory.Entry] = []
        var limits = BalanceLimits()
        let sections = try root.sections(
            "merchants",
            keys: [
                "id", "name", "mode", "jurisdiction", "secret_key_digests", "publishable_key",
                balanceLimitKey,
            ] + ProfilePart.keys)
        for section in sections {
            let id = try section.value("id", expecting: "an account, acct_ and 17 characters") {
                MerchantID($0)
            }
            let mode = try section.choice("mode") as Mode
            let jurisdiction = try places.jurisdiction(of: id, section)
            let name = try section.value("name", expecting: "1 to 100 characters", else: "") {
                (1...100).contains($0.count) ? $0 : nil
            }
            let prefix = "pk_\(mode.rawValue)_"
            let publishable = try section.value(
                "publishable_key", expecting: "\(prefix)…", else: ""
            ) {
                $0.hasPrefix(prefix) ? $0 : nil
            }
            let digests = try section.list(
                "secret_key_digests", expecting: "the SHA-256 of a key: 64 hexadecimal digits",
                Hexadecimal.digest)
            for digest in digests {
                guard !entries.contains(where: { $0.keyDigest == digest }) else {
                    throw section.failure(
                        "secret_key_digests", "a key belongs to two merchants or modes",
                        remedy: "make a new key for one of them")
                }
                entries.append(
                    MerchantDirectory.Entry(
                        keyDigest: digest, merchant: id, isLive: mode == .live,
                        jurisdiction: jurisdiction, name: name))
            }
            let limit = try readBalanceLimit(section)
            let isTwin = list.contains { $0.id == "\(id)" && $0.mode == mode.rawValue }
            guard !isTwin || limits[id, isLive: mode == .live] == limit else {
                throw section.failure(
                    balanceLimitKey,
                    "another entry of this merchant and mode has a different limit",
                    remedy: "use the same limit in both entries, or merge them")
            }
            limits[id, isLive: mode == .live] = limit
            let profile = try ProfilePart.read(section)
            let others = list.filter { $0.id == "\(id)" && !$0.profile.isEmpty }
            guard profile.isEmpty || others.allSatisfy({ $0.profile == profile }) else {
                throw section.failure(
                    "id", "another entry of this merchant has another country, address or tax id",
                    remedy: "use the same values in both entries, or set them in only one")
            }
            list.append(
                Merchant(
                    id: "\(id)", name: name, mode: mode.rawValue, jurisdiction: jurisdiction,
                    keyCount: digests.count,
                    publishableKey: publishable, balanceLimit: limit, profile: profile))
        }
        return (list, entries, limits)
    }
}

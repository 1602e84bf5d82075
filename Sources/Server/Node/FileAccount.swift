import Cluster
import Environment
import Gateway
import Links
import MerchantAPI
package import Payments
import Primitives
package import Records
import Topology

// The merchants, fees and links of every node's file. Once all nodes agree, merchants
// become accounts of the cluster, which follow the files until an operator changes them there.

/// A merchant of the file, as its account would be.
package struct FileAccount: Sendable {
    package let merchant: MerchantID
    package let settings: AccountSettings
    let keys: [APIKeyDraft]

    static func all(in configuration: NodeConfiguration) -> [FileAccount] {
        let merchants = Dictionary(grouping: configuration.merchants, by: \.merchant)
        return merchants.sorted { $0.key < $1.key }.map { merchant, entries in
            let limits = configuration.gateway.balanceLimits
            return FileAccount(
                merchant: merchant,
                settings: AccountSettings(
                    name: entries.first { !$0.name.isEmpty }?.name ?? "",
                    fees: configuration.gateway.fees,
                    testBalanceLimit: limits[merchant, isLive: false],
                    liveBalanceLimit: limits[merchant, isLive: true],
                    profile: configuration.gateway.profiles[merchant] ?? MerchantProfile()),
                keys: entries.map { entry in
                    APIKeyDraft(
                        digest: entry.keyDigest, isLive: entry.isLive, access: .all,
                        name: "of the configuration", hint: "")
                })
        }
    }
}

extension SharedSettings {
    init(_ configuration: NodeConfiguration) {
        var merchants = StableHasher()
        for account in FileAccount.all(in: configuration) {
            merchants.add("\(account.merchant)")
            merchants.add(account.settings.name)
            merchants.add(account.settings.testBalanceLimit.map(\.encoded) ?? [])
            merchants.add(account.settings.liveBalanceLimit.map(\.encoded) ?? [])
            if !account.settings.profile.isEmpty { merchants.add(account.settings.profile.encoded) }
            let keys = account.keys.map { ($0.isLive ? [1] : [0]) + $0.digest }
            for key in keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) { merchants.add(key) }
        }
        var fees = StableHasher()
        fees.add(configuration.gateway.fees.encoded)
        var links = StableHasher()
        // Part of an existing digest, as nodes of older releases know no further one.
        if !configuration.takesCardNumbers { links.add("no card numbers") }
        for link in configuration.links {
            links.add("\(link.name) \(link.address) \(link.isLive) \(link.acquirerID ?? 0)")
            if let given = configuration.gateway.identities[link.name] {
                let own = given.merchants.sorted { $0.key < $1.key }.map { ("\($0)", $1) }
                for (name, identity) in [("\(given.stanMax)", given.common)] + own {
                    links.add(IdentityAssignment(link: name, identity: identity).encoded)
                }
            }
            if link.archivesFirst { links.add("archive_first") }
            if link.hasExternalSettlement == true { links.add("external_settlement") }
            // A file without the key keeps the digest that it has in older releases.
            if link.hasExternalSettlement == false, link.isLive, link.webKind == "adyen" {
                links.add("no external_settlement")
            }
            if link.methods != [.card] { links.add(link.methods.map(\.rawValue)) }
            if let kind = link.webKind {
                links.add("\(kind) \(link.payee) \(link.takesCardNumbers)")
            }
        }
        self.init(
            merchants: merchants.value, fees: fees.value, links: links.value,
            jurisdictions: configuration.plan.nodes.reduce(into: [:]) {
                $0[$1.profile.region] = $1.profile.jurisdiction
            })
    }
}

/// Makes accounts of the file's merchants, each at the leader of its shard, once all nodes agree.
actor FileAccountAdoption: NodePart {
    let node: Node

    init(_ node: Node) { self.node = node }

    /// The pause between two looks: files change by restarts only.
    private static let adoptionInterval = Duration.seconds(5)

    func run() async {
        var terms: [MerchantID: (GroupID, Term)] = [:]
        var hasProfiles = false
        while await !node.isStopping {
            if !hasProfiles, cluster.version.supports(.merchantProfiles) {
                (terms, hasProfiles) = ([:], true)
            }
            if cluster.version.supports(.accounts), cluster.settingsAgree {
                for account in node.fileAccounts {
                    // Each leader looks once: the one before may have had another file.
                    let host = node.hosts.host(of: account.merchant.stem.slot)
                    guard let term = host.servingTerm.map({ (host.group, $0) }),
                        terms[account.merchant].map({ $0 != term }) ?? true
                    else { continue }
                    var settings = account.settings
                    if !hasProfiles { settings.profile = MerchantProfile() }
                    var command: AccountCommand? = .adopt(settings, keys: account.keys)
                    let replica = node.hosts.replicas[Int(host.group.rawValue)]
                    if await replica.account(account.merchant) == nil {
                        command = await ControlStore(node).adoption(
                            of: settings, keys: account.keys)
                    }
                    if let command,
                        case .done = await MerchantAccounts(node).change(
                            command, of: account.merchant)
                    {
                        terms[account.merchant] = term
                    }
                }
            }
            await loop.sleep(for: Self.adoptionInterval)
        }
    }
}

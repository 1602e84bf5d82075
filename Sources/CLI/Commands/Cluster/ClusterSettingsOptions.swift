import ArgumentParser
import Cluster
import CommandKit
import ConfigText
import Environment
import Node
import NodeTLS
import Primitives
import Settings
import Transport

/// `NAME=HOST:PORT`, or for a processor `NAME=KIND` and `NAME=KIND@URL`.
struct AcquirerArgument: ExpressibleByArgument {
    let name: String
    let target: NodeFileTemplate.Link.Target

    init?(argument: String) {
        guard let equals = argument.firstIndex(of: "="), equals != argument.startIndex else {
            return nil
        }
        name = String(argument[..<equals])
        let value = String(argument[equals...].dropFirst())
        let kind = String(value.prefix { $0 != "@" })
        if ["stripe", "adyen"].contains(kind) {
            let url = kind == value ? nil : String(value.dropFirst(kind.count + 1))
            target = .processor(kind: kind, url: url)
        } else {
            guard let address = SocketAddress(value) else { return nil }
            target = .iso8583(address)
        }
    }

    static let usual = AcquirerArgument(argument: "acquirer=127.0.0.1:8583")!
}

/// The options of `sunny cluster init` that all nodes' files share. `--like` replaces them, so
/// each is nil or empty unless it was given.
struct ClusterSettingsOptions: ParsableArguments {
    @Option(help: "The cluster's name: a-z, digits, dots, dashes, underscores. [default: sunny]")
    var name: String?

    @Option(
        name: .customLong("acquirer"), parsing: .singleValue,
        help: """
            An acquirer in test mode: NAME=HOST:PORT, or NAME=stripe or NAME=adyen, each with an \
            optional @URL. May be repeated. [default: 127.0.0.1:8583, \
            unless there is a live one]
            """)
    var acquirers: [AcquirerArgument] = []

    @Option(
        name: .customLong("live-acquirer"), parsing: .singleValue,
        help: "An acquirer in live mode, in the same forms. May be repeated.")
    var liveAcquirers: [AcquirerArgument] = []

    @Flag(
        inversion: .prefixedNo, exclusivity: .exclusive,
        help: """
            Send card numbers to Stripe or Adyen, which must have cleared your account for them; \
            or refuse every card number, which needs no HSM. With neither flag, only ISO 8583 \
            acquirers get numbers, and cards for Stripe and Adyen are entered on their pages.
            """)
    var cardNumbers: Bool?

    @Flag(
        help: """
            Let Stripe or Adyen pay each merchant directly, through the merchant's own account \
            there. The cluster then needs no bank.
            """)
    var paidToMerchants = false

    @Option(
        name: .customLong("acquirer-folder"), parsing: .singleValue,
        help: ArgumentHelp(
            "The shared folder of an ISO 8583 acquirer's settlement files. May be repeated.",
            valueName: "name=folder"))
    var acquirerFolders: [NamedFolder] = []

    @OptionGroup var banks: BankOptions

    @Option(help: "The jurisdiction in which card data stays. [default: world]")
    var jurisdiction: String?

    @Option(help: "The number of shards. [default: 4]")
    var shards: Int?

    @Option(
        help: "The replicas of each shard, if there are enough nodes: 1, 3, 5 or 7. [default: 5]")
    var replicas: Int?

    @Flag(
        help: """
            Set up for real cards. Unless --no-card-numbers is given, the keys are then in an HSM, \
            which `sunny vault init` prepares.
            """)
    var production = false

    @Option(help: "The HOST:PORT of sunny cluster signer, which renews the nodes' certificates.")
    var signer: String?

    @Option(help: "The API's certificate and its chain, in PEM.", completion: .file())
    var httpsCertificate: String?

    @Option(help: "The key of that certificate, in PEM.", completion: .file())
    var httpsKey: String?

    @Option(help: "The API's port with TLS, on all addresses. [default: 8443]")
    var httpsPort: UInt16?

    @Option(
        name: .customLong("trusted-proxy"), parsing: .singleValue,
        help:
            "The IP address or range of a trusted load balancer. May be repeated.")
    var trustedProxies: [String] = []

    @Flag(help: "Expect a PROXY protocol header on connections to the API.")
    var proxyProtocol = false

    @Option(help: "The port of health and metrics, on all addresses. Makes a token for metrics.")
    var monitoringPort: UInt16?

    @Option(help: "Where backups go: a folder that the nodes share, or s3://BUCKET/PREFIX.")
    var backup: String?

    @Option(help: "The region of that bucket. [default: us-east-1]")
    var backupRegion: String?

    @Option(
        help: """
            Where the nodes copy the wrapped keyring: a shared folder apart from the backups, or \
            another bucket in their region. Without it, key rotations wait for sunny backup keyring.
            """)
    var keyring: String?

    private static let certificateFile = "https.crt"
    private static let keyFile = "https.key"
    private static let tokenFile = "monitoring.token"

    func validate() throws {
        guard replicas.map([1, 3, 5, 7].contains) ?? true else {
            throw ValidationError(
                "--replicas takes 1, 3, 5 or 7: an even number survives no more failures than one "
                    + "fewer")
        }
        guard signer == nil || signerAddress != nil else {
            throw ValidationError("--signer takes a host and a port, such as 10.0.8.1:7100")
        }
        guard NodeIdentity(cluster: clusterName, region: "r", name: "n") != nil else {
            throw ValidationError("--name takes a-z, digits, dots, dashes and underscores")
        }
        guard shards.map((1...NodeConfiguration.shardCountMax).contains) ?? true else {
            throw ValidationError("--shards takes 1 to \(NodeConfiguration.shardCountMax)")
        }
        guard (httpsCertificate == nil) == (httpsKey == nil), httpsPort == nil || httpsKey != nil
        else { throw ValidationError("TLS needs both --https-certificate and --https-key") }
        guard backupRegion == nil || backup != nil else {
            throw ValidationError("--backup-region needs --backup")
        }
        guard keyring == nil || backup != nil else {
            throw ValidationError("--keyring needs --backup")
        }
        try validateLinks()
    }

    private func validateLinks() throws {
        let hosts = links.filter { if case .iso8583 = $0.target { true } else { false } }
        guard cardNumbers != false || hosts.isEmpty else {
            throw ValidationError(
                "--no-card-numbers needs links to Stripe or Adyen only, such as --live-acquirer "
                    + "stripe=stripe; an ISO 8583 acquirer always gets card numbers")
        }
        guard cardNumbers != true || hosts.count < links.count else {
            throw ValidationError(
                "--card-numbers needs a link to Stripe or Adyen, such as --live-acquirer "
                    + "stripe=stripe; an ISO 8583 acquirer always gets card numbers")
        }
        guard !paidToMerchants || hosts.isEmpty else {
            throw ValidationError("--paid-to-merchants needs links to Stripe or Adyen only")
        }
        let names = acquirerFolders.map(\.name)
        guard Set(names).count == names.count, Set(names).isSubset(of: hosts.map(\.name)) else {
            throw ValidationError(
                "--acquirer-folder takes the name of an ISO 8583 acquirer, once for each; "
                    + "Stripe and Adyen need no folder")
        }
        for folder in acquirerFolders { try folder.validate("--acquirer-folder") }
    }

    /// Whether none of the options was given.
    var isEmpty: Bool {
        [name, jurisdiction, signer, httpsCertificate, backup].allSatisfy { $0 == nil }
            && shards == nil && replicas == nil && monitoringPort == nil
            && acquirers.isEmpty && liveAcquirers.isEmpty && trustedProxies.isEmpty
            && !production && !proxyProtocol && cardNumbers == nil && acquirerFolders.isEmpty
            && banks.all.isEmpty && !paidToMerchants
    }

    /// The port with TLS of a machine's first node; nil without a certificate.
    var firstHTTPSPort: UInt16? { httpsKey == nil ? nil : httpsPort ?? PortOption.https.usual }

    var links: [NodeFileTemplate.Link] {
        let tests = acquirers.isEmpty && liveAcquirers.isEmpty ? [.usual] : acquirers
        return tests.map { link(to: $0, isLive: false) }
            + liveAcquirers.map { link(to: $0, isLive: true) }
    }

    private func link(to acquirer: AcquirerArgument, isLive: Bool) -> NodeFileTemplate.Link {
        var link = NodeFileTemplate.Link(name: acquirer.name, acquirer.target, isLive: isLive)
        link.folder = acquirerFolders.first { $0.name == acquirer.name }?.path
        link.takesCardNumbers = cardNumbers == false ? nil : cardNumbers == true
        if paidToMerchants { link.settings = ["paid_to: merchant"] }
        return link
    }

    /// The files that every node's file names, by their names.
    func files() throws(CommandFailure) -> [String: [UInt8]] {
        var files: [String: [UInt8]] = [:]
        for case (let name, let path?) in [
            (Self.certificateFile, httpsCertificate), (Self.keyFile, httpsKey),
        ] { files[name] = try Files.contents(of: path) }
        if monitoringPort != nil {
            files[Self.tokenFile] = Array((Base62.random(32, from: SystemRandom()) + "\n").utf8)
        }
        return files
    }

    func text(
        of node: NodeArgument, in cluster: NewCluster, _ listeners: NodeListeners,
        _ merchant: MerchantKeys?
    ) -> String {
        let plan = ClusterPlan(
            cluster: cluster.id, ownName: node.name, nodes: cluster.founders(),
            replicaCount: replicas ?? ClusterPlan.replicaCountDefault)
        var template = NodeFileTemplate(
            heading: NodeDraft.heading(of: node, in: clusterName), clusterName: clusterName,
            plan: plan, jurisdiction: jurisdiction ?? "world",
            dataDirectory: cluster.dataDirectory, httpAddress: listeners.http,
            adminAddress: listeners.admin, vaultKeyFile: NodeDraft.vaultKeyFile,
            credentialFolder: "tls", signer: signerAddress, links: links,
            merchant: merchant?.section(name: "First shop"))
        if let shards { template.shardCount = shards }
        (template.isProduction, template.takesCardNumbers) = (production, cardNumbers != false)
        if production, cardNumbers != false { template.vaultFolder = "vault" }
        template.https = listeners.https.map { ($0, Self.certificateFile, Self.keyFile) }
        template.monitoring = listeners.monitoring.map { ($0, Self.tokenFile) }
        template.trustedProxies = trustedProxies
        template.usesProxyProtocol = proxyProtocol
        template.backup = backup.map { ($0, backupRegion) }
        template.keyring = keyring
        template.banks = banks.all
        return template.text
    }

    private var clusterName: String { name ?? "sunny" }

    private var signerAddress: SocketAddress? {
        signer.flatMap { SocketAddress($0) }.flatMap { $0.port > 0 ? $0 : nil }
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc
import NodeTLS
import Primitives
import Settings
import WebWire

/// Does on one machine what `cluster init`, `cluster operator create`, `cluster version --raise`
/// and `merchants create` do. A step that is done is skipped, so a failed run can be repeated.
struct SetupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup",
        abstract: "Set this machine up as a live gateway that takes no card numbers.",
        discussion: """
            EXAMPLE:
              sunny setup ./shop --name "Corner Shop" --url https://pay.example.com:8443 \\
                --https-certificate api.crt --https-key api.key

            Run it as root, after installing the Debian package. It creates a cluster of one node \
            in /etc/sunny, starts the service, and creates an operator and a merchant. Customers \
            enter their cards on the processor's page, and the processor pays the merchant \
            directly. The command replaces no existing node. After a failure, run it again.
            """)

    @Argument(
        help: "The folder to create, for the keys and certificates that you keep.",
        completion: .directory)
    var folder: String

    @Option(help: "The merchant's name.")
    var name: String

    @Option(help: "The API's public address. The node listens on its port, which is above 1023.")
    var url: String

    @Option(help: "The API's certificate and its chain, in PEM.", completion: .file())
    var httpsCertificate: String

    @Option(help: "The key of that certificate, in PEM.", completion: .file())
    var httpsKey: String

    @Option(help: "The processor: stripe, or stripe@URL or adyen@URL with its API's address.")
    var processor = "stripe"

    @Option(help: "The node and its peer address. Give a private address if more nodes will join.")
    var node = "eu-1@eu=127.0.0.1:7001"

    @Option(
        help: """
            A folder below /srv/sunny to which the node copies its wrapped keyring. Mount a volume \
            there that outlives this machine. Without it, key rotations wait for sunny backup \
            keyring.
            """, completion: .directory)
    var keyring: String?

    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let merchant: String
        let link: String
        let webhookUrl: String
        /// The file with the variables for further commands, among them the secret key.
        let variables: String
    }

    private var link: String { String(processor.prefix { $0 != "@" }) }
    private var nodeFolder: String { "\(folder)/\(node.prefix { $0 != "@" })" }
    private var origin: String { url.hasSuffix("/") ? String(url.dropLast()) : url }

    /// A node elects itself within seconds; a slow disk may take longer.
    private static let startSecondsMax = 60

    func validate() throws {
        guard let address = HTTPURL(url), address.isSecure, address.target == "/",
            address.port > 1023
        else {
            throw ValidationError(
                "--url takes https://HOST:PORT with a port above 1023, such as 8443: the service "
                    + "has no right to a lower one")
        }
        guard ["stripe", "adyen"].contains(link) else {
            throw ValidationError("--processor takes stripe, stripe@URL or adyen@URL")
        }
        guard let own = NodeArgument(argument: node), !["operator", "env"].contains(own.name) else {
            throw ValidationError(
                "--node takes NAME@REGION=HOST:PORT, such as eu-1@eu=10.0.0.1:7001")
        }
        guard keyring?.hasPrefix(PackagedService.sharedFolder + "/") ?? true,
            keyring?.split(separator: "/").contains("..") != true
        else {
            throw ValidationError(
                "--keyring takes a folder below /srv/sunny, where the service may write")
        }
        guard (1...100).contains(name.count) else {
            throw ValidationError("--name takes 1 to 100 characters")
        }
    }

    func run() throws {
        try hardenProcess()
        let variables = folder + "/env"
        guard !Files.exists(variables) else {
            throw CommandFailure(
                .usage, "this folder's setup is complete", at: folder,
                remedy: "source \(variables), and then run sunny doctor")
        }
        let service = try PackagedService(for: nodeFolder)
        if !Files.exists(nodeFolder + "/node.yaml") { try initialization().create() }
        let operators = OperatorFolder(path: Files.absolute(folder) + "/operator")
        if !Files.exists(operators.files.key) {
            try operators.issue(
                to: "admin", by: ClusterFiles.authority(of: "", in: folder + "/authority"),
                for: ValidityArgument.ofNodes.duration)
        }
        try service.start(keyringFolder: keyring)
        let address = try ConfigurationFile.read(PackagedService.configuration).adminAddress
        let admin = try AdminOption.parse(["--admin", "\(address)", "--operator", operators.path])
        let (merchant, key) = try createMerchant(at: admin)
        let lines = [
            ("SUNNY_ADMIN", "\(address)"), ("SUNNY_OPERATOR", operators.path),
            ("SUNNY_API", origin), ("SUNNY_API_KEY", key),
        ].map { "export \($0)='\($1.replacing("'", with: "'\\''"))'\n" }
        try Files.write(lines.joined(), to: variables)
        tell(merchant, variables)
    }

    private func initialization() throws -> ClusterInitCommand {
        var options = [
            ("node", node), ("live-acquirer", "\(link)=\(processor)"),
            ("data-directory", PackagedService.dataFolder),
            ("backup", PackagedService.sharedFolder + "/backups"),
            ("https-certificate", httpsCertificate), ("https-key", httpsKey),
            ("https-port", "\(HTTPURL(url)?.port ?? 0)"),
        ]
        if let keyring { options.append(("keyring", keyring)) }
        do {
            return try ClusterInitCommand.parse(
                ["--production", "--no-card-numbers", "--paid-to-merchants"]
                    + options.map { "--\($0)=\($1)" } + ["--", folder])
        } catch {
            throw CommandFailure(
                .usage, ClusterInitCommand.message(for: error), remedy: "correct --url or --node")
        }
    }

    /// Returns the merchant's id, and a new live key.
    private func createMerchant(at admin: AdminOption) throws -> (id: String, key: String) {
        // An earlier run may have got as far as the merchant.
        var merchant = try awaitMerchants(at: admin).first { $0.name == name }
        if merchant == nil {
            var input = MerchantInput()
            input.name = name
            merchant = try admin.changeMerchant(.create, input)
        }
        let id = merchant?.id ?? ""
        let key = try NewKey(of: id, mode: .live)
        _ = try admin.changeMerchant(.add, key.input(of: id, name: "first key"))
        return (id, key.text)
    }

    /// Waits until the cluster works in its newest version, and every shard answers.
    private func awaitMerchants(at admin: AdminOption) throws -> [MerchantsPage.Merchant] {
        Console.progress("waiting for the node")
        var reason = "the cluster version has not risen"
        for _ in 0..<Self.startSecondsMax * 2 {
            do throws(CommandFailure) {
                if try admin.page().version == ClusterVersion.newest.rawValue {
                    return try (admin.page("merchants") as MerchantsPage).merchants
                }
                try admin.change(.version, VersionInput(), remedy: "")
            } catch {
                reason = error.what
            }
            usleep(500_000)
        }
        throw CommandFailure(
            .tryAgain, "the node does not serve after \(Self.startSecondsMax) seconds: \(reason)",
            remedy: "see journalctl -u sunny -n 20, mend \(PackagedService.configuration) or the "
                + "files that it names, and run this command again")
    }

    private func tell(_ merchant: String, _ variables: String) {
        let webhook = "\(origin)/notices/\(link)/\(merchant)"
        output.tell(
            Report(merchant: merchant, link: link, webhookUrl: webhook, variables: variables),
            """
            The gateway runs at \(origin), and \(name) is its merchant \(merchant).

            1. In the processor's dashboard, add this webhook endpoint:
               \(webhook)
            2. Load the operator's certificate and the merchant's secret key into this shell:
               source \(variables)
            3. Store the processor's API key and the webhook's signing secret:
               sunny links credentials set \(link) --merchant \(merchant)

            Keep a copy of \(folder) off this machine: no backup can be restored without it.
            """)
    }
}

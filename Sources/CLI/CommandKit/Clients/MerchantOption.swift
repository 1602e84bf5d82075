package import ArgumentParser
package import ConfigText
package import Environment
import HTTPClient
import Synchronization
import WebWire

/// Names the API and the key with which a command acts as a merchant's program.
package struct MerchantOption: ParsableArguments {
    @Option(
        help: "The folder of a running demo. The command uses its key, and any running node.",
        completion: .directory)
    package var dir: String?

    @Option(
        help: ArgumentHelp(
            "The API's address, such as https://pay.example.com, or 127.0.0.1:8080 on this "
                + "machine. Several, separated by commas, are tried in turn. [default: $SUNNY_API]",
            valueName: "url"))
    var api: String?

    @Option(help: "The merchant's secret key. [default: the demo's, or $SUNNY_API_KEY]")
    package var key: String?

    @Option(help: MerchantOption.authorityHelp, completion: .file())
    var authority: String?

    @OptionGroup var expected: KeyExpectation

    /// By the options' values: a command loads the authorities once, and stays with its node.
    private static let clients = Mutex<[[String?]: APIClient]>([:])

    package static var authorityHelp: ArgumentHelp {
        ArgumentHelp(
            "A certificate authority (CA) to trust for HTTPS, besides the system's. "
                + "[default: $CURL_CA_BUNDLE, or $SSL_CERT_FILE]", valueName: "file")
    }

    package init() {}

    private var addresses: String? { api ?? (dir == nil ? environmentValue("SUNNY_API") : nil) }

    /// The scheme and authority of the API that has answered last.
    package func origin() throws(CommandFailure) -> String {
        let url = try client().url
        return "\(url.isSecure ? "https" : "http")://\(url.authority)"
    }

    package func validate() throws {
        guard (dir == nil) != (addresses == nil) else {
            throw ValidationError("name the node to ask: --dir DEMO or --api https://HOST")
        }
        do throws(CommandFailure) {
            if let addresses { _ = try Self.urls(in: addresses) }
        } catch {
            throw ValidationError("\(error.what): \(error.remedy)")
        }
    }

    /// Sends a request; returns the body of a successful answer.
    @discardableResult
    package func call(
        _ method: String, _ path: String, _ parameters: [(String, String)] = [],
        version: String? = nil
    ) throws(CommandFailure) -> [UInt8] {
        let answer = try client().send(method, path, parameters, version: version)
        if let refusal = answer.refusal { throw refusal }
        return answer.body
    }

    /// The address of a node that answers, for a relay of bytes.
    package func plainAddress() throws(CommandFailure) -> SocketAddress {
        try call("GET", "/v1/payment_intents", [("limit", "1")])
        let url = try client().url
        guard !url.isSecure else {
            throw CommandFailure(
                .usage, "this command relays plain HTTP, and cannot use HTTPS", at: url.place,
                remedy: "run it against a demo: --dir DEMO")
        }
        return SocketAddress(host: url.host, port: UInt16(url.port))
    }

    package func client() throws(CommandFailure) -> APIClient {
        let values = [dir, addresses, key, authority, expected.merchant, expected.mode?.rawValue]
        if let known = Self.clients.withLock({ $0[values] }) { return known }
        let demo = try dir.map { dir throws(CommandFailure) in
            try DemoFolder(path: dir).readDemo()
        }
        let urls = try Self.urls(
            in: addresses ?? demo?.nodes.map(\.http).joined(separator: ",") ?? "")
        let secret = try secretKey(demo)
        let client = APIClient(urls, key: secret, tls: try Self.tls(for: urls, authority))
        try expected.check(secret, of: client)
        Self.clients.withLock { $0[values] = client }
        return client
    }

    private func secretKey(_ demo: DemoFile?) throws(CommandFailure) -> String {
        let exported = environmentValue("SUNNY_API_KEY")
        guard let found = key ?? demo?.apiKey ?? exported else {
            throw CommandFailure(
                .usage, "no merchant's API key is given",
                remedy: "give a secret key: --key, or $SUNNY_API_KEY")
        }
        guard found.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) else {
            throw CommandFailure(
                .usage, "the secret key has a line break or another character that no key has",
                remedy: "copy it again, into --key or $SUNNY_API_KEY")
        }
        // With JSON, standard error has only the error.
        if key == nil, let exported, exported != found, !OutputOption.isJSONAsked {
            Console.complain(
                "sunny: warning: --dir uses the demo's key, and not $SUNNY_API_KEY; "
                    + "for that one, add --key \"$SUNNY_API_KEY\"")
        }
        return found
    }

    /// For a command that makes its own merchant, with the values of `--api` and `--authority`.
    package static func client(
        at addresses: String, key: String, authority: String?
    ) throws(CommandFailure) -> APIClient {
        let urls = try urls(in: addresses)
        return APIClient(urls, key: key, tls: try tls(for: urls, authority))
    }

    private static func tls(
        for urls: [HTTPURL], _ authority: String?
    ) throws(CommandFailure) -> ClientTLS? {
        guard urls.contains(where: \.isSecure) else { return nil }
        // In curl's order.
        let path =
            authority ?? environmentValue("CURL_CA_BUNDLE") ?? environmentValue("SSL_CERT_FILE")
        guard let tls = try? ClientTLS(authorities: path) else {
            throw CommandFailure(
                .badConfiguration, "the trusted authorities cannot be read", at: path,
                remedy: "name a PEM file with certificates: --authority FILE, $CURL_CA_BUNDLE "
                    + "or $SSL_CERT_FILE")
        }
        return tls
    }

    /// At least one.
    private static func urls(in list: String) throws(CommandFailure) -> [HTTPURL] {
        let parts = list.split(separator: ",", omittingEmptySubsequences: false)
        return try parts.map { part throws(CommandFailure) in
            let text = part.contains("://") ? String(part) : "http://\(part)"
            guard let url = HTTPURL(text), url.target == "/" else {
                throw CommandFailure(
                    .usage, "--api takes a host and a port, without a path or a user",
                    remedy: "write it like https://pay.example.com or 127.0.0.1:8080")
            }
            guard url.isSecure || WebProxy.isLoopback(url.host) else {
                throw CommandFailure(
                    .usage, "without HTTPS the key would be sent in clear to another machine",
                    remedy: "write --api https://\(url.authority)")
            }
            return url
        }
    }
}

import ConfigText
import WebWire

/// The section `proxy`: the way out for links, webhooks, buckets and feeds.
package struct ProxyPart: Hashable, Sendable {
    package let host: String
    package let port: Int
    package let credentialsFile: String?
    package let bypass: [String]

    init?(_ root: ConfigurationSection, folder: String) throws(CommandFailure) {
        guard root.has("proxy") else { return nil }
        let section = try root.section("proxy", keys: ["address", "credentials_file", "bypass"])
        // The message must not repeat the value, which may have a password.
        let text = try section.value("address", expecting: "http://HOST:PORT") { $0 }
        guard let url = HTTPURL(text), !url.isSecure, url.target == "/" else {
            throw section.failure(
                "address", "this is not the address of an HTTP proxy",
                remedy: "write http://HOST:PORT; a user and password belong in credentials_file")
        }
        (host, port) = (url.host, url.port)
        credentialsFile = try section.optionalPath("credentials_file", from: folder)
        bypass =
            section.has("bypass")
            ? try section.list(
                "bypass", expecting: "a name such as bank.example, or one address", Self.host) : []
    }

    /// A name stands for those below it too, so `.example` and `*.example` mean the same.
    private static func host(_ text: String) -> String? {
        let name = text.lowercased().trimmingPrefix("*.").trimmingPrefix(".")
        let isIPv6 = name.count { $0 == ":" } > 1
        let isPlain = name.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0) || isIPv6 && $0 == ":")
        }
        return isPlain && !name.isEmpty ? String(name) : nil
    }

    var tree: ConfigurationTree {
        let authority = HTTPURL(host: host, port: port).authority
        return .texts(
            [("address", "http://\(authority)"), ("credentials_file", credentialsFile)],
            and: ["bypass": .list(bypass.map { .text($0) })])
    }
}

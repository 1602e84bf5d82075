package import ConfigText
import Primitives
package import Settings
package import WebWire

extension ProxyPart {
    /// Reads the file of credentials. Blocks.
    package func open() throws(CommandFailure) -> WebProxy {
        var credentials: String?
        if let path = credentialsFile {
            let lines = TextDecoder.lenientText(Files.read(path) ?? [])
                .split(whereSeparator: \.isNewline)
            guard lines.count == 1, lines[0].contains(":"), lines[0].utf8.count <= 1024 else {
                throw CommandFailure(
                    .badConfiguration, "the proxy's credentials cannot be read", at: path,
                    remedy: "write one line USER:PASSWORD, or leave proxy.credentials_file out")
            }
            credentials = String(lines[0])
        }
        return WebProxy(host: host, port: port, bypass: bypass, credentials: credentials)
    }
}

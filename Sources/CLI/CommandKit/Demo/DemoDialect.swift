package import ConfigText
import Dialects
import Environment
import ISO8583
import Primitives
import Transport

/// The dialect of a demo's ISO 8583 hosts, and of the links to them.
package struct DemoDialect: Codable, Hashable, Sendable {
    /// A shipped dialect, or the absolute path of a file, which each start reads again.
    package let name: String

    /// Checks the dialect.
    package init(_ nameOrPath: String) throws(CommandFailure) {
        _ = try Dialect.load(nameOrPath)
        name = Dialect.shippedNames.contains(nameOrPath) ? nameOrPath : Files.absolute(nameOrPath)
    }

    /// The arguments of `sunny acquirer`.
    func arguments(in folder: DemoFolder) throws(CommandFailure) -> [String] {
        ["--dialect", name] + (try keyFile(in: folder).map { ["--mac-key-file", $0] } ?? [])
    }

    /// The lines of a link.
    func settings(in folder: DemoFolder) throws(CommandFailure) -> [String] {
        ["dialect: \(Self.quoted(name))"]
            + (try keyFile(in: folder).map { ["mac_key_file: \(Self.quoted($0))"] } ?? [])
    }

    /// Makes the key of the MAC if it is missing; nil for a dialect without one.
    private func keyFile(in folder: DemoFolder) throws(CommandFailure) -> String? {
        guard try Dialect.load(name).mac != nil else { return nil }
        let path = folder.path + "/mac.key"
        guard !Files.exists(path) else { return path }
        // Every algorithm takes 16 bytes.
        let random = SystemRandom()
        try Files.write(
            (0..<32).map { _ in String(random.next() % 16, radix: 16) }.joined(), to: path)
        return path
    }

    private static func quoted(_ text: String) -> String {
        "'" + text.flatMap { $0 == "'" ? "''" : String($0) } + "'"
    }
}

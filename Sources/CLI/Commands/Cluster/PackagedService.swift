import CommandKit
import ConfigText
import Glibc

/// The systemd service of the Debian package, for a new node's folder.
struct PackagedService {
    private static let folder = "/etc/sunny"
    static let configuration = folder + "/node.yaml"
    static let dataFolder = "/var/lib/sunny"
    static let sharedFolder = "/srv/sunny"

    /// The node's folder, from `sunny cluster init`.
    private let source: String

    /// Fails unless the package is installed, and has no node but that of `source`.
    init(for source: String) throws(CommandFailure) {
        self.source = source
        guard geteuid() == 0, getpwnam("sunny") != nil, Files.exists(Self.folder) else {
            throw CommandFailure(
                .unavailable, "this command needs root, and Sunny's Debian package",
                remedy: "install the package (docs/operate/install.md), and run it as root")
        }
        // The node's key is in no other cluster, and stays while an operator mends node.yaml.
        let key = Files.read(Self.folder + "/vault.key")
        if let key, key == Files.read(source + "/vault.key") { return }
        guard let used = [Self.folder, Self.dataFolder].first(where: Self.hasFiles) else { return }
        throw CommandFailure(
            .usage, "this machine has a node already, and nothing is overwritten", at: used,
            remedy:
                "use an empty machine; sunny doctor --config \(Self.configuration) checks that node"
        )
    }

    private static func hasFiles(_ folder: String) -> Bool { !Files.names(in: folder).isEmpty }

    func start(keyringFolder: String?) throws(CommandFailure) {
        // Only once: a second mark of the first start would let a lost disk begin again.
        if !Files.exists(Self.configuration) {
            try run("/bin/cp", "-R", "--", source + "/.", Self.folder)
            Files.remove(source + "/data")
        }
        try run("/bin/chown", "-R", "sunny:", Self.folder)
        for case let path? in [Self.sharedFolder, keyringFolder] {
            try run("/usr/bin/install", "-d", "-o", "sunny", "-g", "sunny", "-m", "2770", path)
        }
        guard ChildProcess.shell("systemctl enable --now sunny") == 0 else {
            throw CommandFailure(
                .unavailable, "the service cannot be started", remedy: "see systemctl status sunny")
        }
    }

    private func run(_ program: String, _ arguments: String...) throws(CommandFailure) {
        guard ChildProcess.run(program, arguments)?.code != 0 else { return }
        throw CommandFailure(
            .unavailable, "\(program) \(arguments.joined(separator: " ")) has failed",
            remedy: "run that command to see the reason")
    }
}

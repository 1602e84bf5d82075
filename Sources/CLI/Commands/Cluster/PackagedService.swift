import CommandKit
import ConfigText
import Glibc
import Node
import NodeTLS
import Settings

/// The systemd service of the Debian package, for a new node's folder.
struct PackagedService {
    static let folder = "/etc/sunny"
    static let configuration = folder + "/node.yaml"
    static let dataFolder = "/var/lib/sunny"
    static let sharedFolder = "/srv/sunny"
    static let manual = "docs/reference/cluster/one-machine.md"

    /// The node's folder, from `sunny cluster init`.
    private let source: String

    /// Fails unless the package is installed, and has no node but that of `source`.
    init(for source: String) throws(CommandFailure) {
        self.source = source
        try Self.requirePackage()
        // The node's key is in no other cluster, and stays while an operator mends node.yaml.
        let key = Files.read(Self.folder + "/vault.key")
        if let key, key == Files.read(source + "/vault.key") { return }
        guard let used = [Self.folder, Self.dataFolder].first(where: Self.hasFiles) else { return }
        throw CommandFailure(
            .usage, "this machine has a node already, and nothing is overwritten", at: used,
            remedy: "use an empty machine; to add a mode to that node, name the folder of its "
                + "setup, with the node's folder in it")
    }

    private static func requirePackage() throws(CommandFailure) {
        guard geteuid() == 0, getpwnam("sunny") != nil, Files.exists(folder) else {
            throw CommandFailure(
                .unavailable, "this command needs root, and Sunny's Debian package",
                remedy: "install the package (docs/operate/install.md), and run it as root")
        }
    }

    private static func hasFiles(_ folder: String) -> Bool { !Files.names(in: folder).isEmpty }

    /// - Parameter edit: changes the text of the node's file.
    func start(keyringFolder: String?, editing edit: (String) throws -> String) throws {
        let isInstalled = Files.exists(Self.configuration)
        // Only once: a second mark of the first start would let a lost disk begin again.
        if !isInstalled {
            try Self.run("/bin/cp", "-R", "--", source + "/.", Self.folder)
            Files.remove(source + "/data")
        }
        let text = try edit(Files.text(of: Self.configuration))
        for path in [source + "/node.yaml", Self.configuration] { try Files.write(text, to: path) }
        try Self.run("/bin/chown", "-R", "sunny:", Self.folder)
        for case let path? in [Self.sharedFolder, keyringFolder] {
            try Self.run("/usr/bin/install", "-d", "-o", "sunny", "-g", "sunny", "-m", "2770", path)
        }
        // Also without a change: an interrupted run may have made it.
        if isInstalled { try Self.control("restart") }
        try Self.control("enable --now")
    }

    /// Gives the installed node a new certificate. Returns its file, and the certificate's folder.
    static func renew(byAuthorityIn path: String, for validity: Duration) throws
        -> (file: NodeFile, folder: String)
    {
        try requirePackage()
        let (file, tls) = (try ConfigurationFile.read(configuration), folder + "/tls")
        // Another cluster's authority, as from before a restore, would lock all operators out.
        guard try Files.read(tls + "/authority.crt") == Files.contents(of: path + "/authority.crt")
        else {
            throw CommandFailure(
                .usage, "this authority differs from the one in \(tls)", at: path,
                remedy: "name the authority of this machine's setup, or of its last restore")
        }
        try ClusterFiles.issue(
            to: file.configuration.name, region: file.configuration.region,
            by: ClusterFiles.authority(of: file.clusterName, in: path), for: validity, into: tls)
        try run("/bin/chown", "-R", "sunny:", tls)
        // A stopped node stays stopped, and reads the certificate when it starts.
        try control("try-reload-or-restart")
        return (file, tls)
    }

    private static func control(_ verb: String) throws(CommandFailure) {
        guard ChildProcess.shell("systemctl \(verb) sunny") != 0 else { return }
        throw CommandFailure(
            .unavailable, "systemctl \(verb) sunny has failed", remedy: "see systemctl status sunny"
        )
    }

    private static func run(_ program: String, _ arguments: String...) throws(CommandFailure) {
        guard ChildProcess.run(program, arguments)?.code != 0 else { return }
        throw CommandFailure(
            .unavailable, "\(program) \(arguments.joined(separator: " ")) has failed",
            remedy: "run that command to see the reason")
    }
}

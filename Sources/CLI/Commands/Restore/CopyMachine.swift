import Cluster
import CommandKit
import ConfigText
import Environment
import Node
import Primitives
import Settings

/// The machine of one node of a guided restore. Each step is a shell script that may be repeated.
struct CopyMachine {
    private enum Place {
        /// The Debian package's service, on another machine or on this one.
        case remoteService, localService
        /// A process on this machine, which runs from the copy's folder.
        case folder
    }

    let name: String
    let file: NodeFile
    /// The node's folder in the copy's.
    private let source: String
    private let place: Place

    /// - Parameter node: as a value of `--node`.
    init(_ node: String, in copy: CopyFolder) throws(CommandFailure) {
        name = String(node.prefix { $0 != "@" })
        guard !name.hasPrefix("-") else {
            throw CommandFailure(
                .usage, "ssh would read the node's name \(name) as an option",
                remedy: "remove \(copy.path), and name other nodes with --node")
        }
        source = "\(copy.path)/\(name)"
        file = try ConfigurationFile.read(source + "/node.yaml")
        let isHere = file.plan.own.address.isLoopback
        place = !copy.progress.isPackaged ? .folder : isHere ? .localService : .remoteService
    }

    /// As `ClusterPage` has it.
    var clusterID: String { String(file.plan.cluster.rawValue, radix: 16) }

    /// The command that shows the node's log.
    var log: String {
        switch place {
        case .remoteService: "ssh \(name) journalctl -u sunny -n 20"
        case .localService: "journalctl -u sunny -n 20"
        case .folder: "tail \(source)/node.log"
        }
    }

    /// Whether its data is restored. Throws for a machine with another cluster's files.
    func hasData() throws(CommandFailure) -> Bool {
        let check = """
            [ "$(id -u)" = 0 ] || { echo 'this needs root'; exit 69; }
            for used in "$etc" "$data"; do
                if [ ! -e "$claim" ] && ls -A "$used" 2>/dev/null | grep -qvx lost+found; then
                    echo "$used is not empty, and nothing is overwritten"; exit 78
                fi
            done
            """
        // The lock waits for a step that has outlived its command.
        let answer = try run(
            "use this machine",
            """
            \(place == .folder ? "" : check)
            [ ! -e "$claim" ] || flock "$claim" true
            [ ! -e "$data/state.sqlite" ] || echo has-data
            """)
        return answer.contains("has-data")
    }

    /// Installs the package, the node's files and the keyring.
    func install(from safe: Safe) throws(CommandFailure) {
        if place == .remoteService, let package = safe.path(of: "sunny.deb") {
            try run(
                "install the package",
                """
                umask 022; work=$(mktemp -d); trap 'rm -r "$work"' EXIT; cd "$work"
                cat > sunny.deb; dpkg --configure -a || true
                apt-get update; apt-get install -y ./sunny.deb
                """, input: "cat -- \(DemoText.quoted(package))")
        }
        if place != .folder {
            try run(
                "install its files",
                """
                id sunny || { echo 'install the package sunny.deb on this machine'; exit 69; }
                mkdir -p "$etc" "$data"; touch "$claim"; tar -C "$etc" -x; own "$etc" "$data"
                """, input: "tar -C \(DemoText.quoted(source)) -c .")
        }
        if place == .localService, Files.exists(PackagedService.sharedFolder) {
            // The user sunny may have had another id on the lost machine.
            try run("take over its volumes", "own \(PackagedService.sharedFolder)")
        }
        guard let keyring = safe.path(of: "keyring") else { return }
        let folder = if case .pkcs11 = file.vault { "$etc/vault" } else { "$data" }
        try run(
            "install the keyring",
            #"keys="\#(folder)"; mkdir -p "$keys"; cat > "$keys/keyring"; own "$keys""#,
            input: "cat -- \(DemoText.quoted(keyring))")
    }

    /// The shares reach no disk and no command line.
    func recoverKey(from shares: [String]) throws(CommandFailure) {
        try run(
            "recover the key",
            """
            shares=$(mktemp -d /dev/shm/sunny-shares.XXXXXX)
            trap 'rm -r "$shares"' EXIT; trap exit HUP INT PIPE TERM
            while read -r line; do
                printf %s "$line" | base64 -d > "$shares/$#"; set -- "$@" "--share=$shares/$#"
            done
            own "$shares"; step vault enroll --config "$etc/node.yaml" "$@"
            """,
            input: shares.map { "base64 -w0 < \(DemoText.quoted($0)); echo" }.joined(
                separator: "; "))
    }

    /// Returns the lines of `sunny backup restore`.
    func restore(_ moment: String) throws(CommandFailure) -> [String] {
        try run(
            "restore its data", #"step backup restore \#(DemoText.quoted(moment)) "$etc/node.yaml""#
        )
    }

    /// Leaves a running node alone.
    func start() throws(CommandFailure) {
        let process = """
            exec 9>> "$etc/node.pid"; flock -n 9 || exit 0
            setsid \(Self.program) node --config "$etc/node.yaml" >> "$etc/node.log" 2>&1 &
            echo $! > "$etc/node.pid"
            """
        try run("start", place == .folder ? process : "systemctl enable --now sunny")
    }

    /// Returns an address for the node's admin port. A tunnel stays open for further commands.
    func connect() throws(CommandFailure) -> String {
        guard place == .remoteService else { return "\(file.adminAddress)" }
        guard let port = LocalSocket.freePorts(1)?.first,
            case let tunnel = "ssh -fN -L \(port):\(file.adminAddress) \(DemoText.quoted(name))",
            ChildProcess.shell(tunnel + " < /dev/null > /dev/null 2>&1") == 0
        else {
            throw CommandFailure(
                .unavailable, "no SSH tunnel to its admin port opens", at: name,
                remedy: "check that ssh \(name) logs in, and run the same command again")
        }
        return "127.0.0.1:\(port)"
    }

    private static var program: String { DemoText.quoted(Files.absolute(Program.sunny)) }

    /// The names that all scripts use. The claim marks a machine as this restore's.
    private var definitions: String {
        let (folder, sunny, own) =
            place == .folder
            ? (source, Self.program, "true")
            : (PackagedService.folder, "runuser -u sunny -- sunny", "chown -R sunny:")
        return """
            umask 077; etc=\(DemoText.quoted(folder))
            claim=$etc/restore-\(clusterID)-\(DemoText.quoted(name))
            data=\(DemoText.quoted(file.configuration.dataDirectory))
            step() { flock "$claim" \(sunny) "$@"; }
            own() { \(own) "$@"; }
            """
    }

    /// Enough for an error with its remedy, after a package manager's output.
    private static let errorLineCount = 6

    /// - Parameter input: a command on this machine, whose output the script reads.
    @discardableResult
    private func run(_ action: String, _ script: String, input: String = "true")
        throws(CommandFailure) -> [String]
    {
        var command = "sh -ec " + DemoText.quoted("\(definitions)\n\(script)")
        if place == .remoteService {
            command = "ssh \(DemoText.quoted(name)) \(DemoText.quoted(command))"
        }
        let result = ChildProcess.run("/bin/sh", ["-c", "exec 2>&1; { \(input); } | \(command)"])
        let lines = (result?.output ?? "").split(whereSeparator: \.isNewline).map {
            String($0.drop(while: \.isWhitespace))
        }
        if result?.code == 0 { return lines }
        throw CommandFailure(
            result.flatMap { ExitStatus(rawValue: $0.code) } ?? .unavailable,
            (["cannot \(action):"] + lines.suffix(Self.errorLineCount))
                .joined(separator: "\n         "), at: name,
            remedy: "mend that, and run the same command again; the node's files are in \(source)")
    }
}

import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Primitives

struct DebugCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "debug", abstract: "Collect facts for a bug report.",
        discussion: """
            EXAMPLE:
              sunny debug bundle --admin 127.0.0.1:8081
            """,
        subcommands: [DebugBundleCommand.self])
}

struct DebugBundleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bundle", abstract: "Write the nodes' status, logs and metrics to one file.",
        discussion: """
            EXAMPLE:
              sunny debug bundle --admin 127.0.0.1:8081
              sunny debug bundle --config /etc/sunny/node.yaml --log node.log

            Asks every node that answers. For a node that cannot start, run it on that machine \
            with --config: it then reads the node's data folder, and changes nothing there.

            The bundle has no keys, card data or personal data. It has ids, and the names and \
            addresses of nodes and links. See docs/reference/cluster/debug-bundle.md.

            Missing parts are listed. Exit code 69 when nothing could be collected.
            """)

    @Option(
        help: """
            A node's admin address. Give several, separated by commas, if nodes cannot reach each \
            other. [default: $SUNNY_ADMIN]
            """)
    var admin: String?

    @Option(help: "The configuration file of a node on this machine.", completion: .file())
    var config: String?

    @Option(help: "The folder of a demo, running or stopped.", completion: .directory)
    var dir: String?

    @Option(help: "A node's data folder, if its configuration is broken.", completion: .directory)
    var data: String?

    @Option(help: "A file with a node's standard error.", completion: .file())
    var log: String?

    @Option(help: "The file to write. [default: sunny-debug-TIME.tar]", completion: .file())
    var into: String?

    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let file: String
        let nodes: [String]
        let missing: [String]
    }

    private var hasLocalSource: Bool { [config, dir, data, log].contains { $0 != nil } }

    private var adminList: String? {
        admin ?? (hasLocalSource ? nil : environmentValue("SUNNY_ADMIN"))
    }

    func validate() throws {
        guard hasLocalSource || adminList != nil else {
            throw ValidationError(
                "name a node: --admin HOST:PORT, --config FILE, --data FOLDER, or --dir DEMO; "
                    + "or set SUNNY_ADMIN")
        }
    }

    func run() throws {
        let now = CivilClock.now
        let path = into ?? "sunny-debug-\(now.seconds).tar"
        guard !Files.exists(path) else {
            throw CommandFailure(
                .usage, "the file exists", at: path, remedy: "name a new file with --into")
        }
        let locals = try localNodes()
        let named = try adminList.map { try AddressArgument.list($0, of: "--admin") } ?? []
        var bundle = DebugBundle()
        let nodes = try RunningNodes.collect(named + locals.compactMap(\.admin), into: &bundle)
        for local in locals { local.collect(into: &bundle, answers: nodes.contains(local.name)) }
        guard !bundle.files.isEmpty else {
            throw CommandFailure(
                .unavailable, "nothing was collected: " + bundle.missing.joined(separator: "; "),
                remedy: "on a node's machine, give --config FILE or --data FOLDER")
        }
        try Files.write(bundle.archive(at: now), to: path)
        let summary =
            "Wrote \(path): \(Plural.text(nodes.count, "node")) answered. "
            + "Look through it before you share it."
        output.tell(
            Report(file: path, nodes: nodes, missing: bundle.missing),
            ([summary] + bundle.missing.map { "missing: \($0)" }).joined(separator: "\n"))
    }

    private func localNodes() throws -> [LocalNode] {
        for case let path? in [config, dir, data, log] where !Files.exists(path) {
            throw CommandFailure(
                .unavailable, "there is no such file or folder", at: path,
                remedy: "check the path, and run the command as the node's user")
        }
        var nodes: [LocalNode] = []
        if (config ?? data ?? log) != nil {
            nodes.append(LocalNode(config: config, data: data, log: log))
        }
        guard let dir else { return nodes }
        let demo = DemoFolder(path: dir)
        guard let settings = try demo.readSettings() else {
            throw CommandFailure(
                .usage, "this is not the folder of a demo", at: dir,
                remedy: "name a node's data folder with --data")
        }
        let running = (try? demo.readDemo())?.nodes ?? []
        for id in settings.nodes.map(\.id) {
            var node = LocalNode(
                config: demo.configuration(of: id), data: nil, log: demo.log(of: id))
            node.name = id
            node.admin = running.first { $0.id == id }?.adminAddress
            nodes.append(node)
        }
        return nodes
    }
}

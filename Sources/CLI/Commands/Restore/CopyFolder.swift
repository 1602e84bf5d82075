import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc
import Node
import Primitives
import Settings

/// The folder of a guided restore: that of `sunny cluster init`, with an operator, the variables
/// for further commands, and the progress.
final class CopyFolder {
    /// Never has the word that the original is off, which may be wrong by the next run.
    struct Progress: Codable {
        enum Stage: String, Codable {
            case created
            /// Nodes may have run, so an empty one is not restored again: it would vote twice.
            case restored
            case open
        }

        /// As values of `--node`.
        let nodes: [String]
        /// False where the nodes run from this folder.
        let isPackaged: Bool
        var stage = Stage.created
        /// As an option of `sunny backup restore`.
        var moment: String?
        /// The address at which the first node's admin port was last reached.
        var admin: String?
        var dropped: [String] = []
        var conflicts: [String] = []
    }

    let path: String
    private(set) var progress: Progress
    private let lock: FileLock

    private static let progressFile = "restore.json"
    private static let variableFiles = ["env", "sandbox.env"]

    var operatorFolder: String { path + "/operator" }

    init(_ given: String) throws(CommandFailure) {
        let (path, file) = (Files.absolute(given), "\(given)/\(Self.progressFile)")
        let foreign = CommandFailure(
            .usage, "this folder has no readable \(Self.progressFile), and nothing is overwritten",
            at: given, remedy: "name a new folder: --into FOLDER")
        guard Files.exists(file) else { throw foreign }
        guard let lock = try FileLock(path + "/restore.lock") else {
            throw CommandFailure(
                .tryAgain, "another sunny restore works in this folder", at: given,
                remedy: "wait for it, or stop it")
        }
        guard let progress = JSON.decode(Progress.self, try Files.contents(of: file)),
            !progress.nodes.isEmpty
        else { throw foreign }
        (self.path, self.progress, self.lock) = (path, progress, lock)
    }

    func record(_ change: (inout Progress) -> Void) throws(CommandFailure) {
        change(&progress)
        try Files.write(JSON.page(progress), to: "\(path)/\(Self.progressFile)")
    }

    /// Points the files of variables at the copy. Their other lines stay.
    func writeVariables(admin: String) throws(CommandFailure) {
        let own = [("export SUNNY_ADMIN=", admin), ("export SUNNY_OPERATOR=", operatorFolder)]
        for name in Self.variableFiles where name == "env" || Files.exists("\(path)/\(name)") {
            let kept = TextDecoder.lenientText(Files.read("\(path)/\(name)") ?? [])
                .split(separator: "\n").filter { line in !own.contains { line.hasPrefix($0.0) } }
            let lines = own.map { "\($0)\(DemoText.quoted($1))\n" } + kept.map { "\($0)\n" }
            try Files.write(lines.joined(), to: "\(path)/\(name)")
        }
    }

    /// The folder gets its name once it is whole.
    static func create(_ path: String, nodes: [String], from safes: [Safe], operator name: String)
        throws
    {
        let draft = String(path.reversed().drop { $0 == "/" }.reversed()) + ".unfinished-restore"
        let (model, places) = (safes[0].model.file, nodes.compactMap { NodeArgument(argument: $0) })
        let isPackaged =
            !places.allSatisfy(\.address.isLoopback)
            || nodes.count == 1 && model.configuration.dataDirectory == PackagedService.dataFolder
        var options = nodes.map { "--node=\($0)" } + safes.map { "--like=\($0.model.path)" }
        if isPackaged { options.append("--data-directory=\(PackagedService.dataFolder)") }
        for (kind, address) in [("http", model.httpAddress), ("admin", model.adminAddress)]
        where address.port > 0 {
            options.append("--\(kind)-port=\(address.port)")
        }
        let initialization: ClusterInitCommand
        do { initialization = try .parse(options + ["--", draft]) } catch {
            throw CommandFailure(
                .usage, ClusterInitCommand.message(for: error),
                remedy: "name other nodes: --node NAME@REGION=HOST:PORT")
        }
        Files.remove(draft)
        defer { Files.remove(draft) }
        // With the mark of a first start, a node could found an empty cluster before its restore.
        for node in try initialization.create().0 { Files.remove(node.folder + "/data") }
        guard !Files.exists(draft + "/operator"), !Files.exists(draft + "/env") else {
            throw CommandFailure(
                .usage, "a node cannot be called operator or env", remedy: "rename it with --node")
        }
        try OperatorFolder(path: draft + "/operator").issue(
            to: name, by: ClusterFiles.authority(of: "", in: draft + "/authority"),
            for: ValidityArgument.ofNodes.duration)
        try Files.write(
            safes.flatMap(\.authorities) + Files.contents(of: draft + "/authority/authority.crt"),
            to: draft + "/authorities.crt")
        // Those of `sunny setup` have the shop's keys.
        for file in variableFiles {
            guard let old = safes[0].path(of: "shop/" + file) else { continue }
            try Files.copy(old, to: "\(draft)/\(file)")
        }
        try Files.write(
            JSON.page(Progress(nodes: nodes, isPackaged: isPackaged)),
            to: "\(draft)/\(progressFile)")
        guard rename(draft, path) == 0 else {
            throw CommandFailure(
                .unavailable, "the folder cannot be made: \(String(cString: strerror(errno)))",
                at: path, remedy: "name another: --into FOLDER")
        }
    }
}

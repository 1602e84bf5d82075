import Admin
import Cluster
import CommandKit
import ConfigText
import Journal
import Node
import Primitives
import Recovery
import Settings
import StateStore
import Transport

/// A founder of a new cluster, whose data folder is empty and locked.
struct RestoreTarget {
    struct Report: Encodable {
        let node: String
        let shards: Int
        let bytes: Int
        /// Nil for a node without replicas.
        let restoredTo: String?
        /// Later fraud rules and settings that its shards lack; nil where they are not known.
        var dropped: [String]?

        static func text(_ reports: [Report]) -> String {
            let dropped = DroppedText.lines(reports.flatMap { $0.dropped ?? [] })
            return reports.map {
                "\($0.node): \(Plural.text($0.shards, "shard")), \(ByteProgress.text($0.bytes)), "
                    + "as of \($0.restoredTo ?? "-")\n"
            }.joined() + """
                \(dropped.joined(separator: "\n"))
                \(RestoreTasksPage.lostHolds);
                \(RestoreTasksPage.pauseRemedy)

                The cluster starts closed: it answers reads, and sends nothing.
                Once the original has stopped, sunny reconcile --adopt opens it.
                """
        }
    }

    let file: NodeFile
    let vault: NodeVault
    private let lock: FileLock

    /// All are checked before the first is written.
    static func all(_ paths: [String]) throws(CommandFailure) -> [RestoreTarget] {
        try hardenProcess()
        return try paths.map(RestoreTarget.init)
    }

    private init(_ path: String) throws(CommandFailure) {
        file = try ConfigurationFile.read(path)
        let folder = file.configuration.dataDirectory
        try Files.makeFolder(folder)
        guard let lock = try FileLock(folder + "/lock"),
            !["state.sqlite", "journal", "seat"].contains(where: { Files.exists("\(folder)/\($0)") }
            )
        else {
            throw CommandFailure(
                .badConfiguration,
                "the data folder is not empty, and nothing is restored over data", at: folder,
                remedy: "restore into a new cluster: sunny cluster init")
        }
        self.lock = lock
        vault = try VaultFiles.open(file)
    }

    /// The state gets its name once it is whole: a restore that fails leaves an empty folder.
    func fill(
        from source: any RestoreSource, dropped: (RestoredState) -> [String]? = { _ in nil }
    ) throws -> Report {
        let (name, folder, disk) = (
            file.configuration.name, file.configuration.dataDirectory, PosixFileSystem()
        )
        let draft = folder + "/restoring"
        Files.remove(draft)
        try Files.makeFolder(draft)
        defer { Files.remove(draft) }
        let store = try StateStore.open(path: draft + "/state.sqlite")
        var state = try RestoredState(
            RestoringNode(file.configuration, vault), from: source, into: store,
            random: SystemRandom())
        var progress = ByteProgress()
        let scratch = try StateStore.open(path: draft + "/ancestors.sqlite")
        try state.restore(scratch: scratch) { progress.add($1, "\(name), shard \($0.rawValue)") }
        try scratch.close()
        let lines = dropped(state)
        try state.finish()
        try store.close()
        try ClusterFiles.allowFirstStart(in: folder)
        try disk.rename(draft + "/state.sqlite", to: folder + "/state.sqlite")
        try disk.synchronizeDirectory(folder)
        return Report(
            node: name, shards: state.groups.count, bytes: progress.count,
            restoredTo: state.stamp.map(CivilText.text), dropped: lines)
    }
}

import Archive
import ArgumentParser
import CommandKit
import Primitives
import Recovery
import Settings

struct BackupRestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore a backup into the empty data folders of a new cluster.",
        discussion: """
            EXAMPLE:
              sunny backup restore --latest ./copy/*/node.yaml
              sunny backup restore --at "2026-12-24 18:00" /etc/sunny/node.yaml

            The new cluster needs the original's name, shards, keys and backup.destination. It has \
            its own id and addresses. Restore every node to the same point in time before you \
            start any of them. Newer keys are taken from backup.keyring.destination.
            """)

    @Argument(help: "The configuration files of new nodes.", completion: .file())
    var files: [String]
    @Option(help: "The id of the backup to restore.")
    var backup: String?
    @Option(help: "The point in time to restore, in UTC. It may be between backups.")
    var at: TimeArgument?
    @Flag(help: "Restore the latest archived state. Stop the cluster and its copies first.")
    var latest = false
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard [backup != nil, at != nil, latest].count(where: { $0 }) == 1 else {
            throw ValidationError("name the point in time: --latest, --at TIME, or --backup ID")
        }
    }

    func run() throws {
        let point: RestorePoint =
            backup.map { .backup(id: $0) } ?? at.map { .time($0.time) } ?? .latest
        // By shard: its replicas lack the same.
        var dropped: [GroupID: [String]] = [:]
        let reports = try RestoreTarget.all(files).map { target in
            target.file.fetchKeys(into: target.vault, stores: true)
            return try target.file.withShelf(target.vault) { shelf in
                try target.fill(from: shelf.plan(to: point)) { state in
                    for group in state.groups where dropped[group] == nil {
                        dropped[group] = state.dropped(in: group, on: shelf)
                    }
                    return DroppedText.merged(state.groups.flatMap { dropped[$0] ?? [] })
                }
            }
        }
        output.tell(reports, RestoreTarget.Report.text(reports))
    }
}

/// A day with a time, in UTC unless it has an offset.
struct TimeArgument: ExpressibleByArgument {
    let time: Timestamp

    init?(argument: String) {
        guard let written = try? WrittenTime(argument), written.clock != nil,
            written.zone != .unknown
        else { return nil }
        time = written.instant()
    }
}

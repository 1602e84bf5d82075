import Admin
import Archive
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Node
import Primitives
import Recovery
import Settings

struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "Create, list, verify and restore backups.",
        discussion: """
            EXAMPLE:
              sunny backup create --config /etc/sunny/node.yaml
              sunny backup verify --config /etc/sunny/node.yaml
              sunny backup restore --at "2026-12-24 18:00" ./copy/*/node.yaml
            """,
        subcommands: [
            BackupCreateCommand.self, BackupListCommand.self, BackupVerifyCommand.self,
            BackupRestoreCommand.self, BackupKeyringCommand.self, BackupWindowCommand.self,
            BackupCloseWindowCommand.self, BackupConfirmIdentityCommand.self,
            BackupResumeCommand.self,
        ])
}

struct BackupCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Back up all shards to one point in time, without pausing payments.",
        discussion: """
            EXAMPLE:
              sunny backup create --admin 127.0.0.1:8081
              sunny backup create --full --keep 7d --admin 127.0.0.1:8081

            The nodes write the backup to their backup.destination. The backup is incremental if a \
            recent full backup exists. Exit code 75 when it fails.
            """)

    @Flag(help: "Make a full backup, even if an incremental one is possible.")
    var full = false
    @Option(help: "The backup's retention period, such as 7d. [default: vault.backup_days]")
    var keep: ValidityArgument?
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws { try create(retryCount: 2) }

    private func create(retryCount: Int) throws {
        let input = BackupInput(full: full, keep: keep?.duration.wholeMilliseconds)
        let id = try node.change(
            .create, input, remedy: "try again when the running backup has ended"
        ).line
        var progress = ByteProgress()
        while true {
            let page: BackupPage = try node.page("backups")
            // An older cluster does not tell the cause.
            if retryCount > 0, let run = page.run, run.id == id, let failure = run.failure,
                run.isInterrupted ?? true
            {
                Console.progress("backup \(id) failed: \(failure); retrying")
                return try create(retryCount: retryCount - 1)
            }
            guard let run = page.run, run.id == id, run.failure == nil else {
                throw CommandFailure(
                    .tryAgain,
                    "backup \(id) failed: \(page.run?.failure ?? "the node has restarted")",
                    remedy: "payments and earlier backups are not affected")
            }
            if let time = run.at {
                return output.tell(
                    run,
                    "backup \(id) of \(time): "
                        + (run.copiedBytes == 0
                            ? "incremental" : "\(ByteProgress.text(run.copiedBytes)) copied"))
            }
            progress.add(run.copiedBytes - progress.count, "copying")
            usleep(200_000)
        }
    }
}

struct BackupResumeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Resume the work that waits for the backup archive after a restart.",
        discussion: """
            EXAMPLE:
              sunny backup resume --admin 127.0.0.1:8081

            After all nodes have restarted, the cluster reads the backup archive to check that no \
            restored copy has taken over. Until then, deferred payments, captures, refunds, \
            reversals, payouts, timers and webhooks wait. This command skips the check. If a copy \
            has taken over, money then moves twice.
            """)

    @Flag(help: "Also archive to this node's destination although it is empty.")
    var newDestination = false
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let action: ResumptionInput.Action = newDestination ? .newDestination : .resume
        let line = try node.change(action, ResumptionInput(), remedy: "try again").line
        output.tell(["result": line], line)
    }
}

/// Names a destination, and the keys that open it.
struct ShelfOption: ParsableArguments {
    @Option(help: "A node's configuration file. The node need not be running.", completion: .file())
    var config: String

    func read<Value>(_ body: (BackupShelf, KeptKeyring) throws -> Value) throws(CommandFailure)
        -> Value
    {
        try hardenProcess()
        let file = try ConfigurationFile.read(config)
        let vault = try VaultFiles.open(file)
        file.fetchKeys(into: vault, stores: false)
        let kept = try file.withDestination {
            KeptKeyring($0, cluster: file.configuration.backup.cluster, vault: vault)
        }
        return try file.withShelf(vault) { try body($0, kept) }
    }
}

private struct BackupReport: Encodable {
    let id: String
    let at: String?
    let expires: String?
    let isFull: Bool
    /// Of its base copies, which backups share.
    let bytes: Int
    let problem: String?
    /// The moment that `--latest` would restore; only of a verification without an id.
    var latest: String?
    /// Whether a copy of the present keyring is recorded; only of a verification.
    var isKeyringKept: Bool?

    init(_ backup: BackupShelf.Backup) {
        id = backup.id
        at = backup.record.map { CivilText.text($0.stamp) }
        expires = backup.record.map { CivilText.text($0.expires) }
        isFull = backup.manifests.values.allSatisfy { $0.base.name.hasPrefix(backup.id) }
        bytes = backup.manifests.values.reduce(0) { $0 + Int(clamping: $1.base.byteCount) }
        problem = backup.problem
    }
}

struct BackupListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the backups at a node's destination, oldest first.",
        discussion: """
            EXAMPLE:
              sunny backup list --config /etc/sunny/node.yaml

            A backup that lacks an object is marked as unusable. This command reads only names and \
            manifests. sunny backup verify also finds truncated or modified objects.
            """)

    @OptionGroup var shelf: ShelfOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let backups = try shelf.read { shelf, _ in try shelf.list().map(BackupReport.init) }
        var table = TextTable("BACKUP", "OF", "EXPIRES", "BASE", "KIND")
        for one in backups {
            table.add(
                one.id, one.at ?? "-", one.expires ?? "-", ByteProgress.text(one.bytes),
                one.problem.map { "unusable: \($0)" } ?? (one.isFull ? "full" : "incremental"))
        }
        output.tell(
            backups, backups.isEmpty ? "no backups: sunny backup create makes one" : table.text)
    }
}

struct BackupVerifyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Check that a backup can be read and decrypted.",
        discussion: """
            EXAMPLE:
              sunny backup verify --config /etc/sunny/node.yaml

            Without an id, the command reads the newest backup and the log after it, as restore \
            --latest would. The cluster may be running. Exit code 1 when an object is missing, \
            truncated or modified. The error names the first such object. Exit code 1 also when \
            no saved keyring has the key that a restore needs.
            """)

    private static let missingCopy =
        "no copy of the present keyring is recorded: run sunny backup keyring"

    @Argument(help: "The backup's id. [default: the newest]")
    var id: String?
    @OptionGroup var shelf: ShelfOption
    @OptionGroup var output: OutputOption

    func run() throws {
        var progress = ByteProgress()
        var recovery = KeptKeyring.Recovery.unknown
        let report = try shelf.read { [config = shelf.config] shelf, kept in
            let backup = try shelf.backup(id: id ?? shelf.list().last?.id ?? "")
            var report = BackupReport(backup)
            report.isKeyringKept = try kept.isCurrent()
            // An operator's copy is enough, also while the keyring's destination fails.
            recovery = try kept.recovery(with: [])
            if recovery != .possible {
                recovery = try kept.recovery(
                    with: ConfigurationFile.read(config).savedKeyrings())
            }
            guard id != nil else {
                let end = try shelf.verifyLatest(with: backup) { progress.add($0, "reading") }
                report.latest = end.map(CivilText.text)
                return report
            }
            for group in backup.manifests.keys.sorted() {
                try shelf.verify(backup, group) { progress.add($0, "reading") }
            }
            return report
        }
        guard recovery != .impossible else {
            throw CommandFailure(
                .failed, "backup \(report.id) is undamaged, but no saved keyring can restore it",
                remedy: "run sunny backup keyring, or check backup.keyring.destination")
        }
        let verdict = recovery == .possible ? "whole" : "readable with this node's keys"
        output.tell(
            report,
            "backup \(report.id) is \(verdict): \(ByteProgress.text(progress.count))"
                + (report.latest.map { "; so is the log after it, up to \($0)" } ?? ""),
            warning: report.isKeyringKept == true ? nil : Self.missingCopy)
    }
}

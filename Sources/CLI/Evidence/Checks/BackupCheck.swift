import Admin
import Archive
import CommandKit
import ConfigText
import Node
import Primitives
import Recovery
import Settings
import Transport

/// Decrypts every row and entry of a jurisdiction's last backup, as `sunny backup verify` does.
struct BackupCheck {
    let survey: Survey
    let nodeFiles: [NodeFile]

    /// The time that a large backup takes.
    private static let graceHours = 2

    func observations(in jurisdiction: String) -> [Fact] {
        let pages = survey.pages.values.filter { $0.vault.jurisdiction == jurisdiction }
        guard !pages.isEmpty else { return [.unknown("no node answers")] }
        guard let (id, age) = Self.last(among: pages, now: survey.now) else {
            return [.failed("has no backup: sunny backup create")]
        }
        return [age, read(id, in: jurisdiction)]
    }

    /// The newest backup that these nodes have recorded, and whether it is recent.
    static func last(among pages: [SafeguardsPage], now: Timestamp) -> (id: String, age: Fact)? {
        guard let last = pages.compactMap(\.backups).max(by: { $0.lastAt ?? 0 < $1.lastAt ?? 0 }),
            let id = last.lastId, let time = last.lastAt
        else { return nil }
        let hours = max(0, now.seconds &- time) / 3600
        let limit = max(last.everyHours, 24) &+ graceHours
        let age = "the last backup is \(hours) hours old, of at most \(limit)"
        return (id, .require(hours <= limit, age, else: age))
    }

    private func read(_ id: String, in jurisdiction: String) -> Fact {
        let file = nodeFiles.first {
            $0.configuration.jurisdiction == jurisdiction && $0.backup != nil
                && $0.clusterName == survey.cluster.cluster
        }
        guard let file, let destination = file.backup else {
            return .unknown("backup \(id) was not read: run this at a node, with --config")
        }
        var progress = ByteProgress()
        do {
            try hardenProcess()
            let shelf = try BackupShelf(
                destination.open(dataFolder: file.configuration.dataDirectory, isNode: false),
                RestoringNode(file.configuration, VaultFiles.open(file)), random: SystemRandom(),
                now: survey.now)
            let backup = try shelf.backup(id: id)
            for group in backup.manifests.keys.sorted() {
                try shelf.verify(backup, group) { progress.add($0, "reading backup \(id)") }
            }
            return .passed("all of backup \(id) decrypts: \(ByteProgress.text(progress.count))")
        } catch let error as ArchiveError {
            return .failed("\(error)")
        } catch {
            let reason = (error as? CommandFailure)?.what ?? "\(error)"
            return .unknown("backup \(id) was not read: \(reason)")
        }
    }
}

import Archive
import ArgumentParser
import CommandKit
import ConfigText
import Gateway
import Journal
import Node
import Primitives
import Recovery
import Settings

struct ClusterRecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Rebuild a cluster from its surviving nodes after a loss of quorum.",
        discussion: """
            EXAMPLE:
              sunny cluster recover --from /var/lib/sunny ./copy/*/node.yaml

            Use this command only if the other nodes' disks are permanently lost. Without \
            --accept-loss, it shows what may be lost, changes nothing, and exits with 1. It never \
            changes the surviving nodes.
            """)

    @Argument(
        help: "The configuration files of new nodes, as for sunny backup restore.",
        completion: .file())
    var files: [String]
    @Option(
        parsing: .singleValue, help: "The data folder of a stopped node that has survived.",
        completion: .directory)
    var from: [String]
    @Flag(help: "Recover the cluster, and accept the possible loss of data.")
    var acceptLoss = false
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        struct Shard: Encodable {
            let shard: UInt32
            let survivor: String
            let lastIndex: LogIndex
            /// Nil for a shard without data.
            let mayBeLostAfter: String?
        }

        let shards: [Shard]
        var nodes: [RestoreTarget.Report] = []
    }

    func run() throws {
        let locks = try from.map { folder in
            guard let lock = try FileLock(folder + "/lock") else {
                throw CommandFailure(
                    .tryAgain, "the node is still running", at: folder,
                    remedy: "stop all surviving nodes first"
                )
            }
            return lock
        }
        defer { withExtendedLifetime(locks) {} }
        let targets = try RestoreTarget.all(files)
        let report: Report
        do { report = try recover(targets) } catch {
            throw error as? CommandFailure
                ?? CommandFailure(
                    .badConfiguration, "\(error)",
                    remedy: "name other survivors, or restore a backup: sunny backup restore")
        }
        var table = TextTable("SHARD", "SURVIVOR", "LAST ENTRY", "MAY BE LOST: ALL AFTER")
        for one in report.shards {
            table.add(
                "\(one.shard)", one.survivor, "\(one.lastIndex)",
                one.mayBeLostAfter ?? "the beginning")
        }
        output.tell(
            report,
            """
            \(table.text)

            Sunny adopts later payments from acquirers and banks. It loses their ids, metadata and
            keys, and later customers and fraud rules. Without a backup archive, it also loses later
            revocations and erasures.

            \(acceptLoss ? RestoreTarget.Report.text(report.nodes) : "Add --accept-loss to begin.")
            """)
        guard acceptLoss else { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func recover(_ targets: [RestoreTarget]) throws -> Report {
        let survivors = try from.map {
            try Survivor(
                folder: $0, PosixFileSystem(), shardCount: targets[0].file.configuration.shardCount)
        }
        let salvage = try Salvage(
            survivors, for: targets.map { RestoringNode($0.file.configuration, $0.vault) })
        var report = Report(
            shards: salvage.copies.sorted { $0.key < $1.key }.map { group, copy in
                let stamp = copy.restoration.stamp
                return Report.Shard(
                    shard: group.rawValue, survivor: copy.node, lastIndex: copy.end.index,
                    mayBeLostAfter: stamp.milliseconds > 0 ? CivilText.text(stamp) : nil)
            })
        for target in targets where acceptLoss {
            report.nodes.append(try target.fill(from: salvage))
        }
        return report
    }
}

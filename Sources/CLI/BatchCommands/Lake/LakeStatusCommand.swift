import ArgumentParser
import CommandKit
import ConfigText
import Gateway
import Insight
import Lake
import Primitives
import Topology

struct LakeStatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the data lake's tables and the export lag.",
        discussion: """
            EXAMPLE:
              sunny lake status --config /etc/sunny/node.yaml
            """)

    @OptionGroup var lake: LakeSourceOption
    @OptionGroup var output: OutputOption

    private struct Status: Encodable {
        struct Table: Encodable {
            let name: String
            let rows: Int64
            let files: Int
            let bytes: Int64
        }

        struct Shard: Encodable {
            let slots: String
            let state: String
            var changesBehind: UInt64?
        }

        let lake: String
        /// In seconds since 1970.
        let lastCommit: Int64?
        let tables: [Table]
        let shards: [Shard]
    }

    func run() throws {
        let source = try LakeSource(lake.node, lake.part())
        let state: LakeState?
        do { state = try source.site.state() } catch { throw source.failure(error) }
        let tables = LakeTable.allCases.map { table in
            let files = state?.files(of: table) ?? []
            return Status.Table(
                name: table.rawValue, rows: files.reduce(0) { $0 &+ Int64($1.rowCount) },
                files: files.count,
                bytes: files.reduce(0) { $0 &+ Int64($1.byteCount) })
        }
        let status = Status(
            lake: source.site.place, lastCommit: state?.time.seconds, tables: tables,
            shards: try shards(of: source, at: state?.position ?? []))
        output.tell(status, text(of: status))
    }

    private func shards(of source: LakeSource, at position: [UInt8]) throws -> [Status.Shard] {
        var progress = try source.progress(position)
        var (shards, place) = ([Status.Shard](), 0)
        while place < progress.count {
            let reply = try source.advance(&progress, at: place, isProbe: true)
            place += 1
            let state: String
            switch reply.result {
            case .success(let batch):
                state =
                    batch.position.isScanning
                    ? "first_export" : batch.isComplete ? "current" : "behind"
            case .failure(.abroad): continue
            case .failure(.otherHistory): throw source.otherHistory
            case .failure(.notBegun): state = "not_exported"
            case .failure(.expired): state = "expired"
            case .failure(.unavailable): state = "unavailable"
            }
            shards.append(
                Status.Shard(
                    slots: "\(reply.slots)", state: state,
                    changesBehind: try? reply.result.get().behindCount))
        }
        return shards
    }

    private func text(of status: Status) -> String {
        var (tables, shards) = (
            TextTable("TABLE", "ROWS", "FILES", "SIZE"),
            TextTable("SLOTS", "STATE", "CHANGES BEHIND")
        )
        for one in status.tables {
            tables.add(one.name, "\(one.rows)", "\(one.files)", ByteProgress.text(Int(one.bytes)))
        }
        for one in status.shards {
            shards.add(one.slots, one.state, one.changesBehind.map { "\($0)" } ?? "-")
        }
        let age = status.lastCommit.map {
            "last commit \(max(0, CivilClock.now.seconds - $0)) s ago"
        }
        return "\(status.lake): \(age ?? "nothing is exported")\n\n\(tables.text)\n\n\(shards.text)"
    }
}

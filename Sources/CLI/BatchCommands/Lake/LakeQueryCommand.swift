import ArgumentParser
import CommandKit
import ConfigText
import Lake
import Node
import Primitives
import Settings
import WebWire

struct LakeQueryCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "query", abstract: "Run an SQL query on the data lake with DuckDB.",
        discussion: """
            EXAMPLE:
              sunny lake query --dir /tmp/shop "SELECT status, count(*) FROM charges GROUP BY ALL"
              sunny lake query --from /srv/sunny/lake --jurisdiction eu "DESCRIBE refunds"

            SHOW TABLES lists the tables. They hold the latest version of each object. The tables \
            in the schema raw hold every version. The command needs no running node.
            """)

    @Argument(help: "One SELECT in DuckDB's dialect.")
    var sql: String

    @Option(help: "The configuration file of a node with a lake.", completion: .file())
    var config: String?

    @Option(help: "The folder of a demo with a lake.", completion: .directory)
    var dir: String?

    @Option(help: "The lake: a folder, or s3://BUCKET/PREFIX.", completion: .directory)
    var from: String?

    @Option(help: "The jurisdiction to read. [default: the node's, or the folder's only one]")
    var jurisdiction: String?

    @Option(
        help: "A CSV file of sunny books journal, as the table postings. It needs no lake.",
        completion: .file())
    var journal: String?

    @Option(help: "The time limit, such as 10s or 1h.")
    var timeout = DurationArgument.seconds(300)

    @Option(help: "The memory limit in megabytes. [default: lake.query_megabytes]")
    var megabytes: Int?

    @OptionGroup var output: OutputOption

    private var lakeCount: Int { [config, dir, from].count { $0 != nil } }

    func validate() throws {
        if let journal, !Files.exists(journal) {
            throw ValidationError("there is no file \(journal); write it with sunny books journal")
        }
        guard lakeCount == 1 || lakeCount == 0 && journal != nil else {
            throw ValidationError("name the lake: --config FILE, --dir DEMO, or --from DESTINATION")
        }
        let counts = LakePart.Engine.megabyteCounts
        if let megabytes, !counts.contains(megabytes) {
            throw ValidationError("--megabytes takes \(counts.lowerBound) to \(counts.upperBound)")
        }
    }

    func run() throws {
        var query = LakeQuery(typed: sql, tables: lakeCount == 0 ? [] : LakeTable.allCases)
        query.journal = journal.map(Files.absolute)
        if let journal, lakeCount == 0 {
            do {
                return tell(try DuckDB.run(withoutLake: query, limited(LakePart.Engine())))
            } catch { throw Self.explained(error, at: journal) }
        }
        let (part, usual) = try lake()
        guard let name = jurisdiction ?? usual else {
            throw CommandFailure(
                .usage, "no single jurisdiction was found", at: from,
                remedy: "name the destination of the export, and add --jurisdiction NAME")
        }
        let site = try LakeSite(part, jurisdiction: name)
        let cache =
            environmentValue("XDG_CACHE_HOME") ?? (environmentValue("HOME") ?? ".") + "/.cache"
        let copy = "\(cache)/sunny/lake-\(CRC32C.checksum(site.place.utf8))"
        do {
            tell(try DuckDB(site, limited(part.engine), copy: copy).run(query))
        } catch { throw Self.explained(error, at: site.place) }
    }

    private func limited(_ engine: LakePart.Engine) -> LakePart.Engine {
        var options = engine
        options.timeout = timeout.duration
        options.megabytes = megabytes ?? options.megabytes
        return options
    }

    private func lake() throws(CommandFailure) -> (LakePart, jurisdiction: String?) {
        if let from {
            let names = Files.names(in: from).filter { Files.exists("\(from)/\($0)/charges") }
            return (try LakePart(destination: from), names.count == 1 ? names[0] : nil)
        }
        var path = config ?? ""
        if let folder = dir.map(DemoFolder.init) {
            let node = try folder.readSettings()?.nodes.first?.id
            path = node.map(folder.configuration) ?? folder.settingsFile
        }
        let file = try ConfigurationFile.read(path)
        guard let part = file.lake else {
            throw CommandFailure(
                .badConfiguration, "the node has no lake", at: path,
                remedy: "set lake.destination, start a demo with --lake, or name one with --from")
        }
        return (part, file.configuration.jurisdiction)
    }

    private func tell(_ answer: LakeAnswer) {
        func text(_ value: JSONValue) -> String { String(decoding: value.bytes, as: UTF8.self) }
        guard output.format == .text else {
            let rows = answer.rows.map {
                JSONValue.object(zip(answer.columns, $0).map { JSONValue.Member($0, $1) })
            }
            let exported = lakeCount == 0 ? .null : JSONValue(answer.exported.seconds)
            return Console.print(text(["exported": exported, "rows": .array(rows)]))
        }
        var table = TextTable(row: answer.columns)
        for row in answer.rows { table.add(row: row.map { $0.text ?? text($0) }) }
        Console.print(answer.rows.isEmpty ? "No rows." : table.text)
    }

    private static func explained(_ failure: QueryFailure, at place: String) -> CommandFailure {
        let (status, remedy): (ExitStatus, String) =
            switch failure {
            case .noEngine:
                (.unavailable, "pip install duckdb-cli, or set lake.engine or SUNNY_DUCKDB")
            case .noLake: (.unavailable, "run sunny lake export")
            case .busy: (.tryAgain, "wait until your other query on this bucket ends")
            case .timeout: (.failed, "narrow the query, or raise --timeout")
            case .outOfMemory: (.failed, "narrow the query, or raise --megabytes")
            case .tooLarge: (.failed, "add a LIMIT, or read the tables with an engine of your own")
            case .rejected: (.usage, "write one SELECT; SHOW TABLES and DESCRIBE give the names")
            case .unavailable: (.unavailable, "check the lake's address, permissions and engine")
            }
        return CommandFailure(status, "\(failure)", at: place, remedy: remedy)
    }
}

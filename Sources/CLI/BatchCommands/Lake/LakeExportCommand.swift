import ArgumentParser
import CommandKit
import ConfigText
import Lake
import Logging
import Settings

struct LakeExportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Export a jurisdiction's changes to the data lake continuously.",
        discussion: """
            EXAMPLE:
              sunny lake export --config /etc/sunny/node.yaml
              sunny lake export --once --into /tmp/lake --dir /tmp/shop

            Writes Parquet files with a Delta log, until Ctrl-C. The first export includes all \
            earlier payments. You can kill an exporter at any moment, or run several at once: each \
            change is exported exactly once.
            """)

    @Option(help: "The pause between two commits, from 1s to 1h.")
    var every = DurationArgument.seconds(10)

    @Flag(help: "Exit once the lake has every change from before this command.")
    var once = false

    @Flag(
        help:
            "Replace all rows of the lake with the cluster's current data. Use it after a restore.")
    var rebuild = false

    @OptionGroup var lake: LakeSourceOption
    @OptionGroup var supervision: SupervisionOptions
    @OptionGroup var output: OutputOption

    private struct Done: Encodable {
        let lake: String
        let rows: Int
    }

    /// Commits that a single export loses to others before it gives up.
    private static let conflictCountMax = 20

    func validate() throws {
        try every.check("--every", from: .seconds(1), to: .hours(1))
    }

    func run() throws {
        let (part, logger) = (try lake.part(), supervision.logger("lake"))
        supervision.followSupervisor(logger)
        supervision.tell([:])
        if !once { logger.info("exporter started", metadata: ["every": "\(every.seconds)s"]) }
        var tally = LakeExporter.Tally(rebuilds: rebuild)
        var (conflictCount, told) = (0, String?.none)
        while true {
            do {
                return try export(LakeSource(lake.node, part), &tally, logger) {
                    if told.take() != nil { logger.info("export resumed") }
                }
            } catch LakeError.conflict {
                logger.debug("commit lost to another exporter")
                conflictCount += 1
                guard !once || conflictCount < Self.conflictCountMax else {
                    throw CommandFailure(
                        .tryAgain, "another exporter keeps writing to the lake",
                        remedy: "wait for it: sunny lake status")
                }
            } catch let failure as CommandFailure
                where !once && [.unavailable, .tryAgain].contains(failure.status)
            {
                if told != failure.what {
                    logger.warning("export interrupted", metadata: ["reason": "\(failure.what)"])
                }
                told = failure.what
            }
            if !once { LakeExporter.sleep(until: .now + .seconds(min(every.seconds, 10))) }
        }
    }

    private func export(
        _ source: LakeSource, _ tally: inout LakeExporter.Tally, _ logger: Logger,
        onRound: () -> Void
    ) throws {
        do {
            var exporter = try LakeExporter(source, tally, logger)
            defer { tally = exporter.tally }
            while !once {
                try exporter.runRound(of: .seconds(every.seconds))
                onRound()
            }
            try exporter.catchUp()
            let done = Done(lake: source.site.place, rows: exporter.tally.rowCount)
            output.tell(done, "Exported \(Plural.text(done.rows, "row")) to \(done.lake).")
        } catch LakeError.conflict {
            throw LakeError.conflict
        } catch {
            throw source.failure(error)
        }
    }
}

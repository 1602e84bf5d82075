import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Lake
import Primitives
import Remote
import Settings

struct LakeBenchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lake", abstract: "Measure writing synthetic payments to a new data lake.",
        discussion: """
            EXAMPLE:
              sunny bench lake --into /tmp/lake --jurisdiction eu --count 1000000

            The files are written, compacted and removed as an exporter would over those days.
            """)

    @Option(help: "A folder, or s3://BUCKET/PREFIX.", completion: .directory)
    var into: String

    @Option(help: "The jurisdiction of the lake.")
    var jurisdiction: String

    @Option(help: "The number of payments.")
    var count = 1_000_000

    @Option(help: "The period that the payments cover, ending now.")
    var period = DurationArgument.days(365)

    @Option(help: "The number of payments in each commit.")
    var batch = 10_000

    @Option(help: "A merchant that gets a share of the payments; may be repeated.")
    var merchant: [String] = []

    @Option(help: "The mode of the payments.")
    var mode = ModeArgument.test

    @OptionGroup var output: OutputOption

    func validate() throws {
        try period.check("--period", from: .days(1), to: .days(3650))
        guard (1...1_000_000_000).contains(count), (1...LakeFile.rowCountMax).contains(batch)
        else {
            throw ValidationError(
                "--count takes 1 to 1000000000, and --batch 1 to \(LakeFile.rowCountMax)")
        }
    }

    func run() throws {
        let site = try LakeSite(LakePart(destination: into), jurisdiction: jurisdiction)
        var writer = try site.openWriter()
        guard writer.state.sequence == 0 else {
            throw CommandFailure(
                .usage, "a lake exists here", at: site.place, remedy: "name an empty destination")
        }
        var source = SyntheticLake(
            accounts: merchant.isEmpty ? ["acct_bench"] : merchant, isLive: mode.isLive,
            payerCount: count / 3 + 1)
        let (end, step) = (CivilClock.now, Double(period.milliseconds) / Double(count))
        for done in 1...count {
            // Some days of the week are busier than others.
            let (even, turn) = (Double(done - count) * step, 7 * 86_400_000 / (2 * Double.pi))
            let now = end.advanced(byMilliseconds: Int64(even + sin(even / turn) * turn / 4))
            try source.pay(at: now)
            if done % 1_000_000 == 0 { Console.progress("\(done) of \(count) payments") }
            guard done % batch == 0 || done == count else { continue }
            // No exporter can read this position, so none adds real rows to these.
            try writer.commit(source.take(), position: [0xFF], now: now)
            try writer.tidy(now: now)
        }
        let files = LakeTable.allCases.flatMap(writer.state.files)
        let byteCount = files.reduce(0) { $0 + $1.byteCount }
        let (bytes, nanoseconds) = (byteCount / count, clock() * 1000 / count)
        output.tell(
            [
                "payments": count, "files": files.count, "bytes_per_payment": bytes,
                "nanoseconds_per_payment": nanoseconds,
            ],
            "\(count) payments in \(files.count) files; each took \(bytes) bytes "
                + "and \(nanoseconds) ns of CPU, including its generation")
    }
}

import ArgumentParser
import CommandKit
import ConfigText
import Glibc

struct SubscriptionsBenchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "subscriptions",
        abstract: "Measure renewals at one moment, and subscriptions that are not due.",
        discussion: """
            EXAMPLE:
              sunny bench subscriptions
              sunny bench subscriptions --renewals 10000 --waiting 0

            Each part starts a cluster of one shard, and fills it through the API. While one \
            merchant's subscriptions renew, another merchant takes payments at a steady rate.
            """)

    @Option(help: "The subscriptions that renew at the same moment; 0 skips this part.")
    var renewals = 100_000

    @Option(help: "The subscriptions that are not due; 0 skips this part.")
    var waiting = 1_000_000

    @Option(help: "The number of nodes: 1, 3 or 5.")
    var nodes = 3

    @Option(help: "The other merchant's payments a second; 0 for an idle cluster.")
    var rate = 100

    @Option(help: "The length of each measurement without renewals.")
    var period = DurationArgument.seconds(90)

    @Flag(help: "The renewals have automatic tax.")
    var tax = false

    @Flag(help: "Each renewal mails a receipt, to an SMTP server in this process.")
    var mail = false

    @Option(help: "Another build of sunny, to run as nodes and acquirers.", completion: .file())
    var binary: String?

    @OptionGroup var place: BenchFolderOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        try period.check("--period", from: .seconds(1), to: .seconds(3600))
        guard DemoSettings.nodeCounts.contains(nodes) else {
            throw ValidationError("--nodes takes 1, 3 or 5")
        }
        guard [renewals, waiting].allSatisfy((0...10_000_000).contains) else {
            throw ValidationError("--renewals and --waiting take 0 to 10000000")
        }
        guard (0...10_000).contains(rate) else { throw ValidationError("--rate takes 0 to 10000") }
    }

    func run() throws {
        try SunnyCluster.check(binary: binary)
        try BenchCleanup.around { cleanup in
            let temporary = environmentValue("TMPDIR") ?? "/tmp"
            let folder = place.dir ?? "\(temporary)/sunny-bench-\(getpid())"
            if place.dir == nil { cleanup.add { Files.remove(folder) } }
            let sink = mail ? try MailSink() : nil
            func bench(_ name: String) throws -> SubscriptionsBench {
                let cluster = try SunnyCluster(
                    binary ?? Program.sunny, nodeCount: nodes, shardCount: 1, processor: nil,
                    mailRelay: sink?.url, usesHsm: false,
                    in: "\(folder)/\(name)", keepsFiles: place.dir != nil, cleanup)
                return SubscriptionsBench(
                    cluster: cluster, seconds: Double(period.milliseconds) / 1000, output: output)
            }
            var report = SubscriptionsBench.Report()
            if renewals > 0 {
                report.payments = try bench("renewals").measureRenewals(
                    renewals, beside: rate, hasTax: tax, mailsTo: sink)
            }
            if waiting > 0 { report.waiting = try bench("waiting").measureWaiting(waiting) }
            // As text, each figure was printed when it was measured.
            if output.format == .json { output.tell(report, "") }
        }
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Topology

struct ReleaseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "release", abstract: "Move the cluster to a second set of nodes, and back.",
        discussion: """
            EXAMPLE:
              sunny release begin
              sunny release canary --percent 10
              sunny release switch
              sunny release finish

            Start the green nodes after begin. The cluster takes each step by itself: a command \
            that was interrupted can be run again.
            """,
        subcommands: [
            Begin.self, StartCanary.self, Switch.self, Rollback.self, Finish.self, Abort.self,
            Status.self,
        ])

    struct Begin: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "begin", abstract: "Name the present nodes blue, and hold the version.",
            discussion: """
                EXAMPLE:
                  sunny release begin --admin 127.0.0.1:8081

                Each node that joins afterwards under a new name is green, and gets no shard yet.
                """)

        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let driver = ReleaseDriver(node: node, output: output)
            try driver.take(.begin)
            driver.tell(try driver.page())
        }
    }

    struct StartCanary: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "canary", abstract: "Let green nodes serve a share of the merchants.",
            discussion: """
                EXAMPLE:
                  sunny release canary --percent 10 --observe 10min

                Green leads whole shards, so the real share is printed. The cluster takes them \
                back when they do worse than before and than the rest, also after this command has \
                ended. Exit code 1 when that happens meanwhile, and 75 when --observe saw too few \
                payments.
                """)

        @Option(help: "The share of merchants, 1 to \(ReleaseInput.percentMax).")
        var percent: Int?
        @Option(help: "A shard, in place of a share. Can be repeated.")
        var shard: [UInt32] = []
        @Option(help: "How long to wait for a verdict.")
        var observe = DurationArgument.seconds(0)
        @Option(help: "The rise of failed requests that ends it, in percentage points.")
        var maxErrors = CanaryLimits().errorPoints
        @Option(help: "The rise of declined payments that ends it, in percentage points.")
        var maxDeclines = CanaryLimits().declinePoints
        @Option(help: "The factor on the usual p90 at which a payment is slow.")
        var maxSlowdown = CanaryLimits().slowdown
        @OptionGroup var green: GreenCheck
        @OptionGroup var waiting: ReleaseWaiting
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func validate() throws {
            guard (percent == nil) != shard.isEmpty else {
                throw ValidationError("name --percent or --shard")
            }
        }

        func run() throws {
            let driver = ReleaseDriver(node: node, output: output)
            let shards = shard.map { "\($0)" }.joined(separator: ",")
            try green.run(driver.page(), at: node)
            try driver.take(
                .canary,
                ReleaseInput(
                    percent: percent, shard: shard.isEmpty ? nil : shards,
                    maxErrors: Int(maxErrors), maxDeclines: Int(maxDeclines),
                    maxSlowdown: Int(maxSlowdown)))
            var page = try driver.settle(.canary, waiting)
            if observe.seconds > 0 {
                page = try driver.watch(seconds: UInt32(observe.seconds)) { $0.stage != .canary }
                    .page
            }
            try driver.conclude(page, .canary)
            guard observe.seconds > 0, let missing = page.canary?.missingPayments, missing > 0
            else {
                return
            }
            throw CommandFailure(
                .tryAgain, "the canary needs \(missing) more payments to be judged",
                remedy: "it goes on: observe it for longer, or give it a larger share")
        }
    }

    struct Switch: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "switch", abstract: "Move all shards and links to green.",
            discussion: """
                EXAMPLE:
                  sunny release switch --admin 127.0.0.1:8081

                Refused unless green can keep every placement, and has blue's backups, links and \
                banks. Blue stays, and passes requests on.
                """)

        @Flag(help: "Also when the last canary went back.")
        var force = false
        @OptionGroup var green: GreenCheck
        @OptionGroup var waiting: ReleaseWaiting
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let driver = ReleaseDriver(node: node, output: output)
            try green.run(driver.page(), at: node)
            try driver.take(.switch, ReleaseInput(force: force))
            try driver.conclude(driver.settle(.green, waiting), .green)
        }
    }

    struct Rollback: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "rollback", abstract: "Move all shards and links back to blue.",
            discussion: """
                EXAMPLE:
                  sunny release rollback --admin 127.0.0.1:8081

                Ends a canary or a switch, with everything that was paid meanwhile. Green stays.
                """)

        @OptionGroup var waiting: ReleaseWaiting
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let driver = ReleaseDriver(node: node, output: output)
            try driver.take(.rollback)
            try driver.conclude(driver.settle(.blue, waiting), .blue)
        }
    }

    struct Finish: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "finish", abstract: "Remove blue, and let the version rise.",
            discussion: """
                EXAMPLE:
                  sunny release finish --admin 127.0.0.1:8091

                There is no way back afterwards. The blue processes end: take them out of your \
                load balancer first, and ask a green node. Exit code 1 after an abort.
                """)

        @OptionGroup var green: GreenCheck
        @OptionGroup var waiting: ReleaseWaiting
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let driver = ReleaseDriver(node: node, output: output)
            try green.run(driver.page(), at: node)
            try driver.end(removing: .blue, waiting)
        }
    }

    struct Abort: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "abort", abstract: "Move everything back to blue, and remove green.",
            discussion: """
                EXAMPLE:
                  sunny release abort --admin 127.0.0.1:8081

                The green processes end, so ask a blue node. Exit code 1 after a finish.
                """)

        @OptionGroup var waiting: ReleaseWaiting
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            try ReleaseDriver(node: node, output: output).end(removing: .green, waiting)
        }
    }

    struct Status: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status", abstract: "Show the two sets, and the figures of a canary.",
            discussion: """
                EXAMPLE:
                  sunny release status --admin 127.0.0.1:8081
                """)

        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let driver = ReleaseDriver(node: node, output: output)
            driver.tell(try driver.page())
        }
    }
}

struct ReleaseWaiting: ParsableArguments {
    @Flag(inversion: .prefixedNo, help: "Wait until the shards have moved.")
    var wait = true
    @Option(help: "How long to wait. The cluster goes on afterwards.")
    var timeout = DurationArgument.hours(1)
}

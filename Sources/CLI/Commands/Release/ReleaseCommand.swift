import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Topology

struct ReleaseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "release",
        abstract: "Run a blue-green release: move the cluster to new nodes, or back.",
        discussion: """
            EXAMPLE:
              sunny release begin
              sunny release canary --percent 10
              sunny release switch
              sunny release finish

            The existing nodes are blue, and the new nodes are green. Start the green nodes after \
            begin. The cluster carries out each step itself, so you can repeat an interrupted \
            command.
            """,
        subcommands: [
            Begin.self, StartCanary.self, Switch.self, Rollback.self, Finish.self, Abort.self,
            Status.self,
        ])

    struct Begin: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "begin",
            abstract: "Mark the existing nodes as blue, and hold the cluster version.",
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

                Green nodes lead whole shards, so the command prints the actual share. The cluster \
                rolls the canary back if its shards do worse than before and worse than the other \
                shards. It keeps watching after this command has ended. Exit code 1 after a \
                rollback during the command, and 75 when --observe saw too few payments.
                """)

        @Option(help: "The share of merchants in percent, 1 to \(ReleaseInput.percentMax).")
        var percent: Int?
        @Option(help: "A shard's number, instead of --percent. Can be repeated.")
        var shard: [UInt32] = []
        @Option(help: "How long to wait for a verdict.")
        var observe = DurationArgument.seconds(0)
        @Option(help: "The rise in failed requests that causes a rollback, in percentage points.")
        var maxErrors = CanaryLimits().errorPoints
        @Option(help: "The rise in declines that causes a rollback, in percentage points.")
        var maxDeclines = CanaryLimits().declinePoints
        @Option(help: "The multiple of the usual p90 latency at which a payment counts as slow.")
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
                .tryAgain, "the canary needs more payments to be judged: \(missing) missing",
                remedy: "the canary continues: observe it for longer, or give it a larger share")
        }
    }

    struct Switch: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "switch", abstract: "Move all shards and links to green.",
            discussion: """
                EXAMPLE:
                  sunny release switch --admin 127.0.0.1:8081

                The green nodes must satisfy every placement rule, and have blue's backup \
                destination, links and banks. The blue nodes keep running, and forward requests.
                """)

        @Flag(help: "Switch even if the last canary was rolled back.")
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

                Undoes a canary or a switch. All payments made in the meantime are kept. The green \
                nodes keep running.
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
            commandName: "finish",
            abstract: "Remove the blue nodes, and let the cluster version rise.",
            discussion: """
                EXAMPLE:
                  sunny release finish --admin 127.0.0.1:8091

                You cannot roll back afterwards. The blue nodes exit, so take them out of your \
                load balancer first. Send this command to a green node. Exit code 1 after an \
                abort.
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

                The green nodes exit, so send this command to a blue node. Exit code 1 after a \
                finish.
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
            commandName: "status",
            abstract: "Show the blue and green nodes, and a canary's statistics.",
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
    @Option(help: "How long to wait. The release continues after the timeout.")
    var timeout = DurationArgument.hours(1)
}

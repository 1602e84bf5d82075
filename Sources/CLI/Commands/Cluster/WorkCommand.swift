import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Primitives
import Settings

struct WorkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "work", abstract: "Retry work that is set aside, and pause timers.",
        discussion: """
            EXAMPLE:
              sunny work list --admin 127.0.0.1:8081

            A timer, job or request that has crashed a node is set aside for the whole cluster, so \
            that it crashes no other. See docs/reference/cluster/traps.md.
            """,
        subcommands: [List.self, Retry.self, Pause.self, Resume.self])

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List the work that is set aside or paused.",
            discussion: """
                EXAMPLE:
                  sunny work list --admin 127.0.0.1:8081
                """)

        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let page: WorkPage = try node.page("work")
            var table = TextTable("ID", "STATE", "SINCE", "NODE", "WORK")
            for row in page.work {
                let notes = [row.detail, row.holdsFamily ? "holds all of its kind" : ""]
                table.add(
                    row.id, row.state, CivilText.text(Timestamp(milliseconds: row.since &* 1000)),
                    row.node, ([row.name] + notes.filter { !$0.isEmpty }).joined(separator: "; "))
            }
            output.tell(
                page, page.work.isEmpty ? "no work is set aside" : table.text,
                warning: page.areTimersPaused ? "this node was started with --pause-timers" : nil)
        }
    }

    struct Retry: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "retry", abstract: "Let work that is set aside run again.",
            discussion: """
                EXAMPLE:
                  sunny work retry work_5f3a9c1e --admin 127.0.0.1:8081

                Install a release with the fix first. Otherwise the work crashes a node once more, \
                and is set aside again.
                """)

        @Argument(help: "The id from sunny work list, or all.")
        var id: String

        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let remedy = "sunny work list has the ids"
            output.tell(of: try node.change(.retry, RetryInput(work: id), remedy: remedy))
        }
    }

    struct Pause: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "pause",
            abstract: "Pause a merchant's renewals, payouts and other timers.",
            discussion: """
                EXAMPLE:
                  sunny work pause --merchant acct_… --dir ./demo

                Its requests, webhooks, reversals, advices and recovery go on.
                """)

        @OptionGroup var timers: Timers

        func run() throws { try timers.change(.pause) }
    }

    struct Resume: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "resume", abstract: "Run a merchant's timers again, overdue ones first.",
            discussion: """
                EXAMPLE:
                  sunny work resume --merchant acct_… --dir ./demo
                """)

        @OptionGroup var timers: Timers

        func run() throws { try timers.change(.resume) }
    }

    struct Timers: ParsableArguments {
        @Option(help: "The merchant's id.")
        var merchant: String

        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func change(_ action: TimersInput.Action) throws {
            let remedy = "sunny merchants list has the ids"
            output.tell(
                of: try node.change(action, TimersInput(merchant: merchant), remedy: remedy))
        }
    }
}

extension OutputOption {
    private struct WorkReport: Encodable {
        let result: String
        let warning: String?
    }

    fileprivate func tell(of answer: ChangeAnswer) {
        let report = WorkReport(result: answer.line, warning: answer.warning)
        tell(report, answer.line, warning: answer.warning)
    }
}

import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Dialects
import Glibc
import Primitives

struct ReportsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reports", abstract: "Get a merchant's financial reports as CSV.",
        discussion: """
            EXAMPLE:
              sunny reports types --dir /tmp/shop
              sunny reports run balance.summary.1 --month 2026-11 --dir /tmp/shop
            """,
        subcommands: [Types.self, Run.self])

    struct Types: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "types", abstract: "List the types of reports.",
            discussion: """
                EXAMPLE:
                  sunny reports types --dir /tmp/shop
                """)

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let types = try TypeAnswer.all(merchant)
            output.tell(
                ["types": types], types.map { "\($0.id)  \($0.name)" }.joined(separator: "\n"))
        }
    }

    struct Run: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "run", abstract: "Run a report, wait for it, and print or save it.",
            discussion: """
                If the interval has not ended yet, the report ends at the present time.

                EXAMPLE:
                  sunny reports run payouts.itemized.3 --month 2026-11 --dir /tmp/shop
                """)

        @Argument(help: "The report type, from `sunny reports types`.")
        var type: String

        @Option(help: "A whole month, such as 2026-11.")
        var month: String?

        @Option(help: "The first day, such as 2026-11-01.")
        var from: String?

        @Option(help: "The last day. [default: today]")
        var through: String?

        @Option(help: "The id of an automatic payout, for report types with by_id in their name.")
        var payout: String?

        @Option(
            help: "The time zone of the dates and of the report's times, such as Europe/Berlin.")
        var timezone = "UTC"

        @Option(help: "The currency to which the report is limited.")
        var currency: String?

        @Option(help: "The reporting category to which the report is limited, such as refund.")
        var category: String?

        @Option(help: "The columns, comma-separated. [default: the report type's default columns]")
        var columns: String?

        @Option(help: "The file to write. [default: standard output]", completion: .file())
        var into: String?

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func validate() throws {
            guard [month, from, payout].count(where: { $0 != nil }) == 1,
                through == nil || from != nil
            else { throw ValidationError("give one of --month, --from [--through] and --payout") }
        }

        func run() throws {
            let names = (columns ?? "").split(separator: ",")
            var run: RunAnswer = try merchant.object(
                "POST", "/v1/reporting/report_runs",
                [
                    "report_type": type, "parameters[payout]": payout,
                    "parameters[timezone]": timezone, "parameters[currency]": currency,
                    "parameters[reporting_category]": category,
                ], try interval() + names.map { ("parameters[columns][]", String($0)) })
            let begun = CivilClock.now.seconds
            while run.status == "pending" {
                Console.progress("\(run.id) has run for \(CivilClock.now.seconds - begun) s")
                usleep(250_000)
                run = try merchant.object("GET", "/v1/reporting/report_runs/\(run.id)", [:])
            }
            Console.progress("")
            guard let file = run.result else {
                throw CommandFailure(
                    .failed, run.error ?? "the result was removed", at: run.id,
                    remedy: "docs/reference/api/reports.md has the limits of a run")
            }
            guard into != nil || !OutputOption.isJSONAsked else { return output.tell(run, "") }
            let bytes = try merchant.call("GET", "/v1/files/\(file.id)/contents")
            if let into {
                try Files.write(bytes, to: into)
                output.tell(run, "Wrote \(file.size) bytes to \(into).")
            } else if !Console.write(bytes, to: STDOUT_FILENO) {
                throw CommandFailure(
                    .failed, "the report was not written completely to standard output",
                    remedy: "write it to a file with --into")
            }
        }

        private func interval() throws -> [(String, String)] {
            guard payout == nil else { return [] }
            guard let zone = TimeZones.named(timezone) else {
                throw ValidationError("--timezone takes UTC, or a name such as Europe/Berlin")
            }
            var last = through.flatMap { CivilDay(written: $0) }
            let day = from.map { CivilDay(written: $0) } ?? CivilDay("\(month ?? "")-01")
            guard let first = day, through == nil || last != nil
            else { throw ValidationError("write a month as 2026-11, and a day as 2026-11-30") }
            if let month { last = (28...31).compactMap { CivilDay("\(month)-\($0)") }.last }
            // The present second is included: the run waits for its end.
            let now = (try TypeAnswer.all(merchant).first?.dataAvailableEnd ?? 0) + 1
            let start = zone.start(of: first).seconds
            let end = min(now, last.map { zone.start(of: $0.advanced(by: 1)).seconds } ?? now)
            guard start < end else {
                throw ValidationError("the first day is in the future, or after the last")
            }
            return [
                ("parameters[interval_start]", "\(start)"), ("parameters[interval_end]", "\(end)"),
            ]
        }
    }
}

private struct TypeAnswer: Codable {
    private struct List: Decodable { let data: [TypeAnswer] }

    let id: String
    let name: String
    let defaultColumns: [String]
    let dataAvailableEnd: Int64

    static func all(_ merchant: MerchantOption) throws -> [TypeAnswer] {
        (try merchant.object("GET", "/v1/reporting/report_types", [:]) as List).data
    }
}

private struct RunAnswer: Codable {
    struct File: Codable {
        let id: String
        let size: Int
        let url: String?
    }

    let id: String
    let status: String
    let error: String?
    let result: File?
}

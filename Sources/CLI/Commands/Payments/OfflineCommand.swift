import ArgumentParser
import CommandKit

private let settingsPath = "/v1/offline_settings"

struct OfflineCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "offline",
        abstract: "Set a merchant's terms for offline payments (store and forward).",
        discussion: """
            EXAMPLE:
              sunny offline limit usd --max-amount 5000 --max-sum 100000 --dir /tmp/shop
              sunny offline enable --accept-liability --dir /tmp/shop
            """,
        subcommands: [Show.self, Limit.self, Enable.self, Disable.self],
        defaultSubcommand: Show.self)

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show the offline terms, and the total of the queued payments.",
            discussion: """
                EXAMPLE:
                  sunny offline show --dir /tmp/shop
                """)

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let report: OfflineReport = try merchant.object("GET", settingsPath, [:])
            output.tell(report, report.text)
        }
    }

    struct Limit: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "limit", abstract: "Set or remove the offline limits of a currency.",
            discussion: """
                EXAMPLE:
                  sunny offline limit usd --max-amount 5000 --max-sum 100000 --dir /tmp/shop
                """)

        @Argument(help: "The currency, as an ISO 4217 code.")
        var currency: String

        @Option(help: "The largest payment, in minor units.")
        var maxAmount: Int64?

        @Option(
            help: "The largest total in the gateway's queue or in one device's, in minor units.")
        var maxSum: Int64?

        @Flag(help: "Take no offline payments in this currency.")
        var remove = false

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func validate() throws {
            guard (maxAmount == nil) == remove, (maxSum == nil) == remove else {
                throw ValidationError("give both --max-amount and --max-sum, or only --remove")
            }
        }

        func run() throws {
            let name = "limits[\(currency.lowercased())]"
            let report: OfflineReport = try merchant.post(
                settingsPath,
                [
                    name: remove ? "" : nil, "\(name)[max_amount]": maxAmount?.description,
                    "\(name)[max_sum]": maxSum?.description,
                ])
            output.tell(report, report.text)
        }
    }

    struct Enable: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "enable",
            abstract: "Take offline payments in the currencies that have limits.",
            discussion: """
                EXAMPLE:
                  sunny offline enable --accept-liability --max-age 2h --dir /tmp/shop
                """)

        @Flag(help: "Agree that the merchant bears the loss if an issuer declines later.")
        var acceptLiability = false

        @Option(help: "The time after which a queued payment fails, such as 2h.")
        var maxAge: DurationArgument?

        @Flag(
            inversion: .prefixedNo,
            help: """
                Let the gateway queue payments too. Otherwise only devices take offline payments.
                """)
        var deferPayments: Bool?

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func validate() throws {
            guard acceptLiability else {
                throw ValidationError(
                    "the merchant bears the loss of a later decline: agree with --accept-liability")
            }
        }

        func run() throws {
            let report: OfflineReport = try merchant.post(
                settingsPath,
                [
                    "enabled": "true", "accept_liability": "true",
                    "max_age_seconds": maxAge?.seconds.description,
                    "defer_payments": deferPayments?.description,
                ])
            output.tell(report, report.text)
        }
    }

    struct Disable: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "disable",
            abstract: "Reject new offline payments, including sales that devices have queued.",
            discussion: """
                EXAMPLE:
                  sunny offline disable --dir /tmp/shop
                """)

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let report: OfflineReport = try merchant.post(settingsPath, ["enabled": "false"])
            output.tell(report, report.text)
        }
    }
}

private struct OfflineReport: Codable {
    struct Limit: Codable {
        let maxAmount: Int64
        let maxSum: Int64
    }

    struct Waiting: Codable {
        let count: Int64
        let sums: [String: Int64]
    }

    let enabled: Bool
    let livemode: Bool
    let deferPayments: Bool
    let maxAgeSeconds: Int64
    let limits: [String: Limit]
    let waiting: Waiting

    var text: String {
        let state = enabled ? deferPayments ? "on" : "on for devices only" : "off"
        var lines = ["offline payments in \(livemode ? "live" : "test") mode are \(state)"]
        for (currency, limit) in limits.sorted(by: { $0.key < $1.key }) {
            lines.append("  \(currency): up to \(limit.maxAmount) each, \(limit.maxSum) in a queue")
        }
        if limits.isEmpty { lines.append("  no currency has limits: sunny offline limit --help") }
        lines.append("  queued payments expire after \(maxAgeSeconds) s")
        let sums = waiting.sums.sorted { $0.key < $1.key }.map { ", \($0.value) \($0.key)" }
        lines.append("  waiting: \(waiting.count)" + sums.joined())
        return lines.joined(separator: "\n")
    }
}

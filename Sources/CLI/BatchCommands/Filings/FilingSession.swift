import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Filings
import Glibc
import Packs
import Payments
import Primitives
import Requests

/// The options of every report to an authority.
struct FilingOptions: ParsableArguments {
    @Option(help: "Report on test or live payments. [default: live]")
    var mode: ModeArgument?

    @Flag(help: "Preview a period that has not ended yet.")
    var soFar = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    var isLive: Bool { mode != .test }

    /// A second apart: a long report outlasts an election, or a restart of its node.
    private static let attemptCountMax = 10

    func page(_ name: String, attempt: Int = 1) throws(CommandFailure) -> FilingsPage {
        let page: FilingsPage
        do { page = try node.page(name) } catch {
            guard error.status == .unavailable, attempt < Self.attemptCountMax else { throw error }
            sleep(1)
            return try self.page(name, attempt: attempt + 1)
        }
        guard let refusal = page.refusal else { return page }
        throw CommandFailure(.tryAgain, refusal, remedy: "see sunny cluster status")
    }
}

/// One report's reading of a node's jurisdiction.
struct FilingSession {
    let options: FilingOptions
    let period: FilingPeriod
    let cluster: String
    let page: FilingsPage

    /// After a period's end, for the entries that are in flight and for clocks that differ.
    private static let marginMilliseconds: Int64 = 60_000

    private struct Report: Encodable {
        let period: String
        let jurisdiction: String
        let livemode: Bool
        let result: String
        let files: [String]
        let ledger: [LedgerTie.Row]
        let warnings: [String]
    }

    init(_ period: FilingPeriod, _ options: FilingOptions) throws {
        (self.period, self.options) = (period, options)
        cluster = try options.node.page().cluster
        page = try options.page(FilingsPage.name(isLive: options.isLive, period.days))
        let end = period.days.upperBound
        guard options.soFar || page.now >= end.start.milliseconds + Self.marginMilliseconds else {
            throw CommandFailure(
                .tryAgain, "\(period.name) is not over",
                remedy: "report from \(end) 00:01 UTC on, or preview it with --so-far")
        }
    }

    var scope: String {
        "jurisdiction \(page.jurisdiction), \(options.isLive ? "live" : "test") mode"
            + (options.soFar ? ", preview" : "")
    }

    func read<Result>(_ body: (FilingLedger) throws -> Result) throws -> Result {
        var (count, toldAt) = (0, ContinuousClock.now)
        let ledger = FilingLedger(period, try page.merchants()) { merchant, cursor in
            let portion = try options.page(
                FilingsPage.name(isLive: options.isLive, period.days, of: merchant, from: cursor)
            ).portion()
            count += portion.lines.count
            if ContinuousClock.now - toldAt >= .seconds(1) {
                toldAt = .now
                Console.progress("\(count) transactions read; reading \(merchant)")
            }
            return portion
        }
        do { return try body(ledger) } catch let refusal as FilingRefusal {
            throw CommandFailure(.badConfiguration, refusal.what, remedy: refusal.remedy)
        }
    }

    func write(_ sheet: FilingSheet, to path: String) throws {
        var csv = CSVWriter()
        csv.header(sheet.columns + ["currency"])
        for row in sheet.rows {
            for cell in row + [.text(sheet.currency.code)] {
                switch cell {
                case .text(let text): csv.text(text)
                case .amount(let units): csv.amount(Int64(clamping: units), sheet.currency)
                }
            }
            csv.endRow()
        }
        try Files.write(csv.bytes, to: path)
        tell("\(sheet.rows.count) rows", files: [path], sheet.summary)
    }

    func tell(_ result: String, files: [String], _ summary: FilingSummary) {
        var table = TextTable("CURRENCY", "CLASS", "TRANSACTIONS", "GROSS", "FEES")
        for row in summary.tie.rows {
            let places = Currency(code: row.currency)?.apiExponent ?? 0
            table.add(
                row.currency, row.class?.rawValue ?? "= ledger", "\(row.count)",
                decimalText(row.gross, places: places), decimalText(row.fees, places: places))
        }
        let lines = ["\(period.name), \(scope): \(result)"] + files.map { "  " + $0 }
        options.output.tell(
            Report(
                period: period.name, jurisdiction: page.jurisdiction, livemode: options.isLive,
                result: result, files: files, ledger: summary.tie.rows, warnings: summary.warnings),
            lines.joined(separator: "\n") + "\n\n" + table.text,
            warning: summary.warnings.isEmpty
                ? nil : summary.warnings.joined(separator: "\nsunny: warning: "))
        if options.mode == nil { ModeArgument.live.warnIfWithoutLink(at: options.node) }
    }
}

/// Reference rates, for payments that were neither made nor settled in a report's currency.
struct FilingRatesOption: ParsableArguments {
    @Option(
        help: "The period's daily rates, such as the ECB's eurofxref-hist.csv; may be repeated.",
        completion: .file())
    var rates: [String] = []

    func read(to currency: Currency, over period: FilingPeriod, isAveraged: Bool) throws
        -> FilingRates
    {
        let days = period.days
        let count = days.upperBound.number - days.lowerBound.number + EuroRate.lifetimeDays
        let found = try rates.flatMap { path in
            do {
                let file = try RateFile(
                    Files.contents(of: path), through: days.upperBound.advanced(by: -1),
                    earlierRowCount: Int(count))
                return file.earlier + file.rates
            } catch let fault as CSVFault {
                throw CommandFailure(
                    .badConfiguration, fault.what, at: path + (fault.line.map { ":\($0)" } ?? ""),
                    remedy: fault.remedy)
            }
        }
        return FilingRates(to: currency, found, over: days, isAveraged: isAveraged)
    }
}

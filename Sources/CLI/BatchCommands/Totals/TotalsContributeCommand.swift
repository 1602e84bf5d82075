import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Paillier
import Primitives

struct TotalsContributeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "contribute", abstract: "Encrypt a jurisdiction's counters of a past period.",
        discussion: """
            EXAMPLE:
              sunny totals contribute 2026-11 --mode live --folder jurisdiction-eu --into eu.json

            Run it at a node of that jurisdiction. It counts the period's balance transactions \
            once: a second call gives the same file.
            """)

    @Argument(help: "A month such as 2026-11, or a day if the ceremony chose daily periods.")
    var period: String

    @OptionGroup var modeOption: ModeOption

    @Option(help: "The jurisdiction's folder from the ceremony.", completion: .directory)
    var folder: String

    @Option(help: "The file for the contribution.", completion: .file())
    var into: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    /// After a period's end, for the entries that are in flight and for clocks that differ.
    private static let marginSeconds: Int64 = 60
    /// A second apart: a long count outlasts an election, or a restart of its node.
    private static let attemptCountMax = 10

    private struct Report: Encodable {
        let contribution: String
        let jurisdiction: String
        let period: TotalsPeriod
        let isSmall: Bool
        let file: String
    }

    private var mode: String { modeOption.value.rawValue }

    func run() throws {
        try hardenProcess()
        let own = TotalsFolder(path: folder)
        let secret: TotalsContributor = try TotalsFile.read(
            own.secretPath, "a jurisdiction's secret")
        let period = TotalsPeriod(period, isLive: modeOption.value.isLive)
        let days = try TotalsCommand.explained(.usage) { try secret.key.days(of: period) }
        let made: TotalsContribution = try TotalsCommand.explained {
            try own.once(
                for: period, isSame: { $0.label.key == secret.key.id },
                make: { try secret.contribute(count(days, for: secret), to: period) })
        }
        let line = try TotalsCommand.send(
            TotalsRequest([made], under: secret.key), as: .contribute, to: node,
            remedy: "run the command again: the contribution is kept")
        try TotalsFile.write(made, to: into)
        let small = "it says in clear that it has fewer than \(secret.key.terms.chargesMin) charges"
        output.tell(
            Report(
                contribution: made.id.short, jurisdiction: secret.jurisdiction, period: period,
                isSmall: made.label.isSmall, file: into),
            "The \(line) is in \(into).", warning: made.label.isSmall ? small : nil)
        modeOption.warnIfDefaultHasNoLink(at: node)
    }

    private func merchants(of jurisdiction: String, after end: CivilDay) throws -> [String] {
        let page: TotalsPage = try node.page("totals?mode=\(mode)")
        guard page.jurisdiction == jurisdiction else {
            throw CommandFailure(
                .usage,
                "this node is in \(page.jurisdiction), and the folder belongs to \(jurisdiction)",
                at: folder, remedy: "run the command at a node in \(jurisdiction)")
        }
        guard page.now >= end.start.seconds + Self.marginSeconds else {
            throw CommandFailure(
                .tryAgain, "\(period) is not over in \(mode) mode",
                remedy: "contribute from \(end) 00:01 UTC on")
        }
        return page.merchants
    }

    private func count(
        _ days: Range<CivilDay>, for secret: TotalsContributor
    ) throws -> TotalsCounters {
        let merchants = try merchants(of: secret.jurisdiction, after: days.upperBound)
        var (counters, rates) = (TotalsCounters(), Set<String>())
        var (count, toldAt) = (0, ContinuousClock.now)
        for (number, merchant) in zip(1..., merchants) {
            var cursor: String?
            repeat {
                let portion = try portion([
                    ("mode", mode), ("merchant", merchant), ("from", "\(days.lowerBound)"),
                    ("until", "\(days.upperBound)"), ("currency", secret.key.terms.currency),
                    ("after", cursor),
                ])
                if let used = portion.rates, rates.insert(used).inserted, rates.count > 1 {
                    throw CommandFailure(
                        .tryAgain, "other rates were installed meanwhile",
                        remedy: "run the command again")
                }
                try counters.add(portion.counters)
                (cursor, count) = (portion.next, count + portion.transactions)
                if ContinuousClock.now - toldAt >= .seconds(1) {
                    toldAt = .now
                    Console.progress(
                        "\(count) transactions counted, merchant \(number) of \(merchants.count)")
                }
            } while cursor != nil
        }
        return counters
    }

    private func portion(
        _ query: [(String, String?)], attempt: Int = 1
    ) throws(CommandFailure) -> TotalsPortion {
        let found: TotalsPortion
        do {
            found = try node.page("totals?" + PercentCoding.query(query))
        } catch {
            guard error.status == .unavailable, attempt < Self.attemptCountMax else { throw error }
            sleep(1)
            return try portion(query, attempt: attempt + 1)
        }
        guard let refusal = found.refusal else { return found }
        throw CommandFailure(
            .badConfiguration, refusal,
            remedy: "nothing was contributed; for a missing rate see sunny rates --help")
    }
}

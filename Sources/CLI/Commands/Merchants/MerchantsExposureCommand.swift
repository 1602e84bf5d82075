import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Payments

struct MerchantsExposureCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exposure", abstract: "Rank the merchants by exposure.",
        discussion: """
            EXAMPLE:
              sunny merchants exposure --mode live --dir /tmp/shop
              sunny merchants exposure --mode live --warned --dir /tmp/shop

            Exposure is your loss if a merchant's sales of the last 30 days all came back: those \
            sales less refunds and chargebacks, plus its debt, less its reserve. See \
            docs/reference/money/exposure.md.
            """)

    @Option(help: "Show only this merchant: acct_… from `sunny merchants list`.")
    var merchant: String?

    @Flag(help: "Show only merchants with a high dispute rate or a jump in volume.")
    var warned = false

    @Option(help: "Show the next page. The last line of a page has this value.")
    var after: String?

    @OptionGroup var mode: ModeOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let query = PercentCoding.query([
            ("mode", mode.value.rawValue), ("merchant", merchant), ("after", after),
            ("only", warned ? "warned" : nil),
        ])
        let page: ExposurePage = try node.page("exposure?" + query)
        // Names the nearest id of an unknown merchant.
        if let merchant, page.merchants.isEmpty { _ = try node.merchant(merchant) }
        if let refusal = page.refusal {
            guard after == nil else { throw ValidationError(refusal) }
            throw CommandFailure(.unavailable, refusal, remedy: "see sunny cluster status")
        }
        output.tell(page, text(page))
        mode.warnIfDefaultHasNoLink(at: node)
    }

    private func text(_ page: ExposurePage) -> String {
        let all = page.merchants.flatMap { one in one.funds.map { (one, $0) } }
        guard !all.isEmpty else {
            return
                "There are no \(warned ? "warnings" : "sales or balances") in \(mode.value) mode."
        }
        var table = TextTable(
            "MERCHANT", "NAME", "EXPOSURE", "BALANCE", "RESERVE", "VOLUME", "REFUNDS", "DISPUTES",
            "NOTES")
        for (one, funds) in all {
            guard let currency = Currency(code: funds.currency) else { continue }
            let amounts = [
                funds.exposure, funds.pending &+ funds.available, funds.reserve, funds.volume,
            ].map { Money(minorUnits: $0, currency: currency).formatted }
            let rates = [funds.refundRate, funds.disputeRate].map {
                $0.map(PercentText.text) ?? "-"
            }
            var notes = one.warnings.map { $0.replacing("_", with: " ") }
            if one.holdsPayouts { notes.append("payouts held") }
            if one.isClosed { notes.append("closed") }
            if let day = one.countedFrom { notes.append("counted from \(day)") }
            let note = notes.isEmpty ? "-" : notes.joined(separator: ", ")
            table.add(row: [[one.id, one.name], amounts, rates, [note]].flatMap { $0 })
        }
        var parts = [table.text, "Volume and rates are of the last \(page.days) days."]
        let unrated = Set(all.filter { !$0.1.hasRate }.map { $0.1.currency }).sorted()
        if !unrated.isEmpty {
            parts.append(
                "There is no exchange rate for \(unrated.joined(separator: ", ")): the ranking "
                    + "counts one unit as a euro. See sunny rates.")
        }
        if let next = page.next { parts.append("For the next page, add --after \(next)") }
        return parts.joined(separator: "\n\n")
    }
}

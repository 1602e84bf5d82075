import Admin
import CommandKit
import Primitives
import Reconciliation
import Settings

/// A reconciliation as people and programs read it.
enum ReconcileText {
    private struct Document: Encodable {
        let status: ReconciliationReport.Verdict
        let payments: Int
        let attempts: Int
        let transactions: Int
        let breaks: [ReconciliationReport.Break]
        let inFlight: [ReconciliationReport.InFlight]
        let totals: [ReconciliationReport.Totals]
        let payouts: Int
        let flows: [ReconciliationReport.Flows]
        let losses: [ReconciliationReport.Loss]
        let breakCount: Int
        let inFlightCount: Int
        let fileSources: [ReconciliationReport.FileSource]
        let doubts: [String]
        let differences: [Difference]
        let notCompared: [String]
    }

    static func json(_ report: ReconciliationReport) -> String {
        JSON.text(
            Document(
                status: report.verdict, payments: report.paymentCount,
                attempts: report.attemptCount, transactions: report.transactionCount,
                breaks: report.breaks, inFlight: report.inFlight, totals: report.totals,
                payouts: report.payoutCount, flows: report.flows, losses: report.losses,
                breakCount: report.breakCount,
                inFlightCount: report.inFlightCount, fileSources: report.fileSources,
                doubts: report.doubts, differences: report.differences,
                notCompared: notCompared(report)))
    }

    static func metrics(_ report: ReconciliationReport, at now: Timestamp) -> String {
        let unexplainedCount = report.differences.count { $0.reason == .unexplained }
        let gauges = [
            ("sunny_reconcile_breaks", "Breaks that the reconciliation found.", report.breakCount),
            (
                "sunny_reconcile_in_flight", "Movements of money with an open outcome.",
                report.inFlightCount
            ),
            (
                "sunny_reconcile_unexplained", "Differences between sums that have no reason.",
                unexplainedCount
            ),
            ("sunny_reconcile_payments", "Payments compared.", report.paymentCount),
            (
                "sunny_reconcile_completed_seconds", "When the reconciliation completed.",
                Int(now.seconds)
            ),
        ]
        return gauges.map { name, help, value in
            "# HELP \(name) \(help)\n# TYPE \(name) gauge\n\(name) \(value)\n"
        }.joined()
    }

    static func table(_ report: ReconciliationReport) -> String {
        var parts = [
            "\(report.paymentCount) payments with \(report.attemptCount) attempts, "
                + (report.transactionCount == 0 && !report.fileSources.isEmpty
                    ? "compared by files"
                    : "\(report.transactionCount) transactions of the acquirers"
                        + " (including refunds)")
        ]
        if !report.totals.isEmpty { parts.append(totals(report)) }
        if !report.flows.isEmpty { parts.append(flows(report, hasBank: report.comparesBank)) }
        if !report.differences.isEmpty { parts.append(differences(report)) }
        if report.flows.contains(where: { $0.converted != 0 }) { parts.append(conversions(report)) }
        if !report.fileSources.isEmpty { parts += [fileSources(report), limitsOfFiles] }
        if !report.losses.isEmpty { parts.append(losses(report)) }
        if !report.breaks.isEmpty { parts.append(breaks(report)) }
        if !report.inFlight.isEmpty {
            let lines = report.inFlight.map { "  \($0.payment)  \($0.detail)" }
            parts.append("In flight, \(lines.count):\n" + lines.joined(separator: "\n"))
        }
        let omitted = notCompared(report)
        if !omitted.isEmpty { parts.append("Not compared: \(omitted.joined(separator: "; ")).") }
        switch report.verdict {
        case .balanced: parts.append(agreement(report))
        case .inFlight: parts.append("No break; \(report.inFlightCount) in flight.")
        case .broken: parts.append("BREAKS: \(report.breakCount)")
        }
        return parts.joined(separator: "\n\n")
    }

    /// The last line of a report without breaks.
    private static func agreement(_ report: ReconciliationReport) -> String {
        let differences = report.differences
        let count = report.fileSources.reduce(0) { $0 + $1.awaited }
        let awaited = count > 0 ? " \(count) await a file." : ""
        let start = report.fileSources.isEmpty ? "No break." : "No break in the files so far."
        if differences.contains(where: { $0.reason == .unexplained }) {
            return start + " A difference between the sums is UNEXPLAINED."
        }
        if !differences.isEmpty { return "\(start) The sums differ as listed above.\(awaited)" }
        guard report.fileSources.isEmpty, report.flows.allSatisfy({ $0.adjusted == 0 }) else {
            return start + awaited
        }
        return "Both sides say the same."
            + (report.comparesBank ? " So do the bank's transfers and payouts." : "")
    }

    private static func notCompared(_ report: ReconciliationReport) -> [String] {
        var omitted = report.hasProcessors ? ["holds at processors"] : []
        if report.isOfPeriod {
            omitted.append("transfers and payouts, which cut across periods")
        } else if !report.comparesBank {
            omitted.append("the sums that the bank has received")
        } else {
            omitted.append("the bank's balance and its other entries, such as repaid debts")
        }
        if report.flows.contains(where: { $0.adjusted != 0 }) {
            omitted.append("payments, payouts and transfers with an operator's booking")
        }
        return omitted
    }

    private static func differences(_ report: ReconciliationReport) -> String {
        var table = TextTable("CURRENCY", "DIFFERENCE", "AMOUNT", "REASON")
        for part in report.differences {
            let name =
                switch part.sum {
                case .held, .captured, .refunded: "\(part.sum.rawValue): theirs - ours"
                case .settled: "settled: acquirers - ledger"
                case .received: "settled: bank - acquirers"
                case .paidOut: "paid out: bank - ledger"
                }
            table.add(part.currency, name, "\(part.amount)", part.reason.text)
        }
        return table.text
    }

    private static let limitsOfFiles = """
        These are compared by their files, line by line as the nodes have read them. Not compared:
        money that no file has yet, which is a break once it is overdue, and holds and reversals.
        """

    private static func fileSources(_ report: ReconciliationReport) -> String {
        var table = TextTable("WITHOUT JOURNAL", "FILES", "CLOSED", "CONFIRMED", "AWAITED", "HOLDS")
        for source in report.fileSources {
            table.add(
                source.name, source.files.map { "\($0)" } ?? "no folder", source.closedDay ?? "-",
                "\(source.confirmed)", "\(source.awaited)", source.isBank ? "-" : "\(source.holds)")
        }
        return table.text
    }

    private static func totals(_ report: ReconciliationReport) -> String {
        var table = TextTable("CURRENCY", "SIDE", "HELD", "CAPTURED", "REFUNDED")
        for total in report.totals {
            for (side, sums) in [("ours", total.ours), ("theirs", total.theirs)] {
                table.add(
                    total.currency, side, "\(sums.held)", "\(sums.captured)", "\(sums.refunded)")
            }
        }
        return table.text
    }

    private static func flows(_ report: ReconciliationReport, hasBank: Bool) -> String {
        var table = TextTable("CURRENCY", "SIDE", "SETTLED", "PAID OUT")
        for flow in report.flows {
            table.add(
                flow.currency, "ledger", "\(flow.settledInLedger)",
                hasBank ? "\(flow.paidOutInLedger)" : "-")
            table.add(flow.currency, "acquirers", "\(flow.settledByAcquirers)", "-")
            // With a bank, they are among the differences.
            if flow.keptByAcquirers != 0, !hasBank {
                table.add(flow.currency, "their fees", "\(-flow.keptByAcquirers)", "-")
            }
            for (side, sum) in [
                ("operators' bookings", flow.adjusted), ("written off", flow.writtenOff),
            ]
            where sum != 0 { table.add(flow.currency, side, "\(sum)", "-") }
            if hasBank {
                table.add(flow.currency, "bank", "\(flow.receivedByBank)", "\(flow.paidOutByBank)")
            }
        }
        return table.text
    }

    private static func conversions(_ report: ReconciliationReport) -> String {
        var table = TextTable("CURRENCY", "CONVERTED")
        for flow in report.flows where flow.converted != 0 {
            table.add(flow.currency, "\(flow.converted)")
        }
        return table.text
    }

    private static func losses(_ report: ReconciliationReport) -> String {
        var table = TextTable("GATEWAY'S LOSS", "MERCHANT", "CURRENCY", "AMOUNT")
        for loss in report.losses {
            table.add(loss.payment, loss.merchant, loss.currency, "\(loss.amount)")
        }
        for flow in report.flows where flow.lostByGateway > 0 {
            table.add("all", "-", flow.currency, "\(flow.lostByGateway)")
        }
        return table.text
    }

    private static func breaks(_ report: ReconciliationReport) -> String {
        var table = TextTable(
            "BREAK", "ACQUIRER", "TERMINAL", "STAN", "REFERENCE", "PAYMENT", "WHAT")
        for item in report.breaks {
            table.add(
                item.kind.rawValue, item.acquirer, item.terminal, "\(item.stan)", item.reference,
                item.payment ?? "-", item.detail)
        }
        return table.text
    }
}
